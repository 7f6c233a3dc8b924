import { isRecord } from '../records.ts'

type Fields = Readonly<Record<string, unknown>>

/** The options of k6, except those for its cloud and its outputs. */
export const K6_OPTION_NAMES: readonly string[] =
  'batch batchPerHost blacklistIPs blockHostnames discardResponseBodies dns duration executionSegment handleSummaryTimeout hosts httpDebug httpDebugRedact insecureSkipTLSVerify iterations localIPs maxRedirects minIterationDuration noConnectionReuse noCookiesReset noSetup noSummary noTeardown noVUConnectionReuse rps scenarios setupTimeout stages summaryTimeUnit summaryTrendStats systemTags tags teardownTimeout throw thresholds tlsAuth tlsCipherSuites tlsVersion userAgent vus'.split(
    ' ',
  )

/** Whether a field of `options` is probably misspelt. `k6 run` has no use for those of its cloud either. */
export function isUnknownOption(name: string): boolean {
  return !K6_OPTION_NAMES.includes(name) && !/^(?:cloud|ext|noUsageReport|noColor)$/.test(name)
}

const SCENARIO =
  'duration env exec executor gracefulRampDown gracefulStop iterations maxDuration maxVUs options preAllocatedVUs rate stages startRate startTime startVUs tags timeUnit vus'.split(
    ' ',
  )
const STAGE = ['duration', 'target']
/** k6 also accepts these as text, as in `vus: __ENV.VUS`. */
const NUMBERS = new Set(
  'batch batchPerHost iterations maxRedirects maxVUs preAllocatedVUs rate rps startRate startVUs target vus'.split(' '),
)

/**
 * Normalizes the names and types of options. k6 ignores case, so it accepts `startvus`, and it also accepts numbers
 * written as text.
 */
export function withUsualNames(options: Fields): Record<string, unknown> {
  const named = renamed(options, K6_OPTION_NAMES)
  if (isRecord(named.scenarios)) {
    named.scenarios = Object.fromEntries(
      Object.entries(named.scenarios).map(([name, scenario]) => [
        name,
        isRecord(scenario) ? withStages(renamed(scenario, SCENARIO)) : scenario,
      ]),
    )
  }
  return withStages(named)
}

function withStages(options: Record<string, unknown>): Record<string, unknown> {
  const { stages } = options
  if (Array.isArray(stages)) {
    options.stages = stages.map((stage: unknown) => (isRecord(stage) ? renamed(stage, STAGE) : stage))
  }
  return options
}

function renamed(fields: Fields, names: readonly string[]): Record<string, unknown> {
  const usual = new Map(names.map((name) => [name.toLowerCase(), name]))
  return Object.fromEntries(
    Object.entries(fields).map(([name, value]) => {
      const known = usual.get(name.toLowerCase()) ?? name
      const isNumber = NUMBERS.has(known) && typeof value === 'string' && /^\d+$/.test(value)
      return [Object.hasOwn(fields, known) ? name : known, isNumber ? Number(value) : value]
    }),
  )
}
