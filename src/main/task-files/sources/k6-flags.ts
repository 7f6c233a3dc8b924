/**
 * Flags and environment variables that only k6 has. Stampede accepts them, so that the command line of a pipeline works
 * unchanged. `k6-settings.ts` applies them.
 */

/** The unparsed values of k6 flags, keyed by setting name. */
export type K6Flags = Record<string, string[]>

export interface K6Setting {
  /** The name of the option in a script, where there is one. */
  name: string
  /** The values of a `list` are separated by commas, or given by repeating the flag. */
  kind: 'switch' | 'number' | 'text' | 'list'
  flags?: string
  variable?: string
  /** Set if Stampede ignores the setting. `warning` is for those that users would miss. */
  ignored?: 'silently' | 'warning'
}

export const K6_SETTINGS: readonly K6Setting[] = [
  { name: 'config', kind: 'text', flags: '--config', variable: 'K6_CONFIG' },
  { name: 'batch', kind: 'number', flags: '--batch', variable: 'K6_BATCH' },
  { name: 'batchPerHost', kind: 'number', flags: '--batch-per-host', variable: 'K6_BATCH_PER_HOST' },
  { name: 'blacklistIPs', kind: 'list', flags: '--blacklist-ip', variable: 'K6_BLACKLIST_IPS' },
  { name: 'blockHostnames', kind: 'list', flags: '--block-hostnames', variable: 'K6_BLOCK_HOSTNAMES' },
  {
    name: 'discardResponseBodies',
    kind: 'switch',
    flags: '--discard-response-bodies',
    variable: 'K6_DISCARD_RESPONSE_BODIES',
  },
  { name: 'dns', kind: 'text', flags: '--dns', variable: 'K6_DNS' },
  { name: 'httpDebug', kind: 'switch', flags: '--http-debug', variable: 'K6_HTTP_DEBUG' },
  {
    name: 'includeSystemEnvVars',
    kind: 'switch',
    flags: '--include-system-env-vars',
    variable: 'K6_INCLUDE_SYSTEM_ENV_VARS',
  },
  {
    name: 'insecureSkipTLSVerify',
    kind: 'switch',
    flags: '--insecure-skip-tls-verify',
    variable: 'K6_INSECURE_SKIP_TLS_VERIFY',
  },
  { name: 'maxRedirects', kind: 'number', flags: '--max-redirects', variable: 'K6_MAX_REDIRECTS' },
  {
    name: 'minIterationDuration',
    kind: 'text',
    flags: '--min-iteration-duration',
    variable: 'K6_MIN_ITERATION_DURATION',
  },
  { name: 'noConnectionReuse', kind: 'switch', flags: '--no-connection-reuse', variable: 'K6_NO_CONNECTION_REUSE' },
  { name: 'noCookiesReset', kind: 'switch', variable: 'K6_NO_COOKIES_RESET' },
  { name: 'noSetup', kind: 'switch', flags: '--no-setup', variable: 'K6_NO_SETUP' },
  { name: 'noSummary', kind: 'switch', flags: '--no-summary', variable: 'K6_NO_SUMMARY' },
  { name: 'noTeardown', kind: 'switch', flags: '--no-teardown', variable: 'K6_NO_TEARDOWN' },
  { name: 'noThresholds', kind: 'switch', flags: '--no-thresholds', variable: 'K6_NO_THRESHOLDS' },
  {
    name: 'noVUConnectionReuse',
    kind: 'switch',
    flags: '--no-vu-connection-reuse',
    variable: 'K6_NO_VU_CONNECTION_REUSE',
  },
  { name: 'once', kind: 'switch', flags: '--once' },
  { name: 'features', kind: 'list', flags: '--features', variable: 'K6_FEATURES' },
  { name: 'handleSummaryTimeout', kind: 'text', variable: 'K6_HANDLE_SUMMARY_TIMEOUT' },
  { name: 'rps', kind: 'number', variable: 'K6_RPS' },
  { name: 'setupTimeout', kind: 'text', variable: 'K6_SETUP_TIMEOUT' },
  { name: 'summaryMode', kind: 'text', flags: '--summary-mode', variable: 'K6_SUMMARY_MODE' },
  { name: 'summaryTimeUnit', kind: 'text', flags: '--summary-time-unit', variable: 'K6_SUMMARY_TIME_UNIT' },
  { name: 'summaryTrendStats', kind: 'list', flags: '--summary-trend-stats', variable: 'K6_SUMMARY_TREND_STATS' },
  { name: 'teardownTimeout', kind: 'text', variable: 'K6_TEARDOWN_TIMEOUT' },
  { name: 'throw', kind: 'switch', flags: '-w, --throw', variable: 'K6_THROW' },
  { name: 'userAgent', kind: 'text', flags: '--user-agent', variable: 'K6_USER_AGENT' },
  { name: 'address', kind: 'text', flags: '-a, --address', ignored: 'warning' },
  { name: 'compatibilityMode', kind: 'text', flags: '--compatibility-mode', ignored: 'silently' },
  { name: 'consoleOutput', kind: 'text', flags: '--console-output', variable: 'K6_CONSOLE_OUTPUT' },
  // The output of `httpDebug` is always masked.
  {
    name: 'httpDebugRedact',
    kind: 'switch',
    flags: '--http-debug-redact',
    variable: 'K6_HTTP_DEBUG_REDACT',
    ignored: 'silently',
  },
  { name: 'logFormat', kind: 'text', flags: '--log-format', variable: 'K6_LOG_FORMAT' },
  { name: 'logOutput', kind: 'text', flags: '--log-output', variable: 'K6_LOG_OUTPUT' },
  { name: 'logNsTimestamps', kind: 'switch', flags: '--log-ns-timestamps', ignored: 'warning' },
  {
    name: 'newMachineReadableSummary',
    kind: 'switch',
    flags: '--new-machine-readable-summary',
    variable: 'K6_NEW_MACHINE_READABLE_SUMMARY',
    ignored: 'warning',
  },
  { name: 'noUsageReport', kind: 'switch', flags: '--no-usage-report', ignored: 'silently' },
  { name: 'out', kind: 'text', variable: 'K6_OUT' },
  { name: 'profilingEnabled', kind: 'switch', flags: '--profiling-enabled', ignored: 'silently' },
  { name: 'secretSource', kind: 'text', flags: '--secret-source', variable: 'K6_SECRET_SOURCE' },
  { name: 'systemTags', kind: 'list', flags: '--system-tags', variable: 'K6_SYSTEM_TAGS' },
  { name: 'tracesOutput', kind: 'text', flags: '--traces-output', ignored: 'warning' },
  { name: 'type', kind: 'text', flags: '-t, --type', ignored: 'silently' },
  { name: 'verbose', kind: 'switch', flags: '-v, --verbose' },
]

/** `-w, --throw` → `--throw`. */
export function longFlag(flags: string): string {
  return flags.slice(flags.indexOf('--'))
}
