import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/store.ts'
import type { Message } from '../../../shared/messages/message.ts'
import type { RunFlags } from '../../task-files/sources/run-flags.ts'

/** Outputs of k6 whose databases also take metrics from an OpenTelemetry collector. */
const THROUGH_OTLP = /^((xk6-)?influxdb|(experimental-|xk6-)?prometheus-rw|(output-)?statsd|datadog|kafka|timescaledb)$/

/** What an output of k6 becomes. */
interface Meaning {
  out?: string
  log?: { file: string; format: string }
  warning?: Message
}

/**
 * Turns the outputs of k6, from `--out`, `K6_OUT` and `K6_WEB_DASHBOARD_EXPORT`, into our outputs and request logs.
 * Throws AppError `bad-input` if `--out` names one that cannot work.
 */
export function withK6Outputs(
  flags: RunFlags,
  environment: NodeJS.ProcessEnv,
  isScript: boolean,
): { flags: RunFlags; warnings: Message[] } {
  const env = isScript ? environment : {}
  const meanings =
    flags.out?.map((output) => meaningOfFlag(output, env, isScript)) ??
    (env['K6_OUT'] ?? '')
      .split(',')
      .filter(Boolean)
      .map((output) => meaningOfVariable(output.trim(), env))
  if (flags.out !== undefined && env['K6_OUT']) meanings.push({ warning: msg('output.replaced') })
  const hasDashboard = /^(true|1)$/i.test(env['K6_WEB_DASHBOARD'] ?? '')
  if (hasDashboard || env['K6_WEB_DASHBOARD_EXPORT']) {
    const wanted = dashboard('', env)
    if (!meanings.some(({ out }) => out !== undefined && [out, `html=${out}`].includes(wanted.out ?? '')))
      meanings.push(wanted)
  }
  return {
    flags: {
      ...flags,
      out: meanings.flatMap(({ out }) => out ?? []),
      readsK6Outputs: isScript,
      measurementLogs: meanings.flatMap(({ log }) => log ?? []),
    },
    warnings: meanings.flatMap(({ warning }) => warning ?? []),
  }
}

/** `json=FILE` and `csv=FILE` are also formats of Stampede, and those win unless the file is compressed. */
function meaningOfFlag(output: string, env: NodeJS.ProcessEnv, isScript: boolean): Meaning {
  const [name, file] = partsOf(output)
  if (THROUGH_OTLP.test(name))
    throw new AppError('bad-input', msg('output.unknown', { name }), { hint: msg('output.useOtlp') })
  if ((name === 'json' || name === 'csv') && file !== '' && !/\.gz$/i.test(file))
    return { out: output, ...(isScript && file !== '-' && { warning: msg('output.ownFormat', { name, file }) }) }
  return meaningInK6(output, env) ?? { out: output }
}

/** A variable may be set for a whole pipeline, so it never prevents a run. */
function meaningOfVariable(output: string, env: NodeJS.ProcessEnv): Meaning {
  const [name] = partsOf(output)
  return meaningInK6(output, env) ?? { warning: msg('output.ignored', { name, hint: msg('output.useOtlp') }) }
}

function meaningInK6(output: string, env: NodeJS.ProcessEnv): Meaning | null {
  const [name, target] = partsOf(output)
  if (/^(experimental-)?opentelemetry$/.test(name)) return { out: 'opentelemetry=K6_OTEL' }
  if (name === 'web-dashboard') return dashboard(target, env)
  const format = /^(?:k6-)?(json|csv)$/.exec(name)?.[1]
  const file = target || (name === 'csv' ? env['K6_CSV_FILENAME'] : undefined)
  return format === undefined || !file || file === '-' ? null : { log: { file, format: `k6-${format}` } }
}

function dashboard(query: string, env: NodeJS.ProcessEnv): Meaning {
  const file = new URLSearchParams(query).get('export') || env['K6_WEB_DASHBOARD_EXPORT']
  return file ? { out: `html=${file}` } : { warning: msg('output.noDashboard') }
}

function partsOf(output: string): [name: string, target: string] {
  const [name = '', ...rest] = output.split('=')
  return [name, rest.join('=')]
}
