import { otherField } from '../../records.ts'
import { shellCommand, type Shell } from '../../shell-command.ts'
import { formPairs, partText } from '../request/form-text.ts'
import { rateStages, userStages, isClosed } from '../load/load.ts'
import type { RequestSpec, TaskSpec } from '../task.ts'
import { CONNECTION_FLAGS, flagsOfTransport } from './connection-flags.ts'
import { writtenRate } from '../load/rate-text.ts'
import { withDefaultHeaders } from '../users/common-headers.ts'

/** The fields that a command can express. A task with any other field gets no command, so that nothing is lost. */
const SUPPORTED = {
  // The command reads `env` from its environment. `cookies` and `stepOrder` have no effect without steps.
  task: new Set(
    'schema name request headers load transport checks thresholds abortOnFail tolerances tags vars env cookies stepOrder monitors tracing imported'.split(
      ' ',
    ),
  ),
  request: new Set('method url headers body form multipart send sendHex stream expect'.split(' ')),
  monitor: new Set(['name', 'url']),
  load: new Set(
    'rate shownPer stages userPool connections duration requests iterationsPerUser ramp excludeRamp warmup arrivals maxInFlight'.split(
      ' ',
    ),
  ),
  transport: new Set(['noProxy', ...CONNECTION_FLAGS.map(({ field }) => field)]),
}

/**
 * The task as a `stampede run` command for a shell. Null if the task has a part for which there is no flag, or
 * whose flag needs a file, such as steps, data or a certificate, or a value that the shell cannot pass.
 */
export function taskCommand(spec: TaskSpec, shell: Shell = 'posix'): string | null {
  const { request, load, transport, checks, thresholds, vars, name } = spec
  const parts = request.multipart?.map(partText) ?? []
  const fields = formPairs(request.form ?? {})
  const hasNoFlags =
    spec.tracing?.sampled !== undefined ||
    (transport.proxy !== undefined && (transport.noProxy ?? []).length > 0) ||
    fields.some(([name]) => name === '' || name.includes('=')) ||
    (request.form !== undefined && fields.length === 0) ||
    [request.body, request.send].some((text) => text?.includes('\0'))
  if (hasOtherFields(spec) || parts.includes(null) || hasNoFlags) return null
  const flags: (readonly string[])[] = [
    ...(request.method === 'GET' ? [] : [['-X', request.method] as const]),
    ...headerFlags(withDefaultHeaders(request, spec.headers)),
    ...valued('-b', request.body),
    ...fields.map(([name, value]) => ['--data-urlencode', `${name}=${value}`] as const),
    ...parts.map((part) => ['-F', part!] as const),
    ...valued('--send', request.send),
    ...valued('--send-hex', request.sendHex),
    ...valued('--stream', request.stream),
    ...valued('--expect', request.expect),
    ...valued('-r', load.rate && writtenRate(load.rate, load.shownPer)),
    ...valued(isClosed(load) ? '--users' : '-c', load.connections),
    ...valued('--users', load.userPool),
    ...valued('-d', load.duration),
    ...valued('--iterations', load.requests),
    ...valued('--iterations-per-user', load.iterationsPerUser),
    ...rateStages(load).map(
      ({ duration, target }) => ['-s', `${duration}:${writtenRate(target, load.shownPer)}`] as const,
    ),
    ...userStages(load).map(({ duration, users }) => ['-s', `${duration}:${users}users`] as const),
    ...valued('--ramp', load.ramp),
    ...(load.excludeRamp === true ? [['--exclude-ramp']] : []),
    ...valued('--warmup', load.warmup),
    ...valued('--arrivals', load.arrivals),
    ...valued('--max-in-flight', load.maxInFlight),
    ...flagsOfTransport(transport),
    ...Object.entries(vars ?? {}).map(([key, value]) => ['--var', `${key}=${value}`] as const),
    ...Object.entries(spec.tags).map(([key, value]) => ['--tag', `${key}=${value}`] as const),
    ...(spec.monitors ?? []).map((one) => ['--monitor', `${one.name}=${one.url}`] as const),
    ...(spec.tracing === undefined ? [] : [['--traceparent'] as const]),
    ...valued('--trace-link', spec.tracing?.link),
    ...checks.map((check) => ['--check', check] as const),
    ...thresholds.map((threshold) => ['--threshold', threshold] as const),
    ...(spec.abortOnFail === true ? [['--abort-on-fail'] as const] : []),
    ...(spec.tolerances ?? []).map((tolerance) => ['--tolerance', tolerance] as const),
    ['--name', name],
  ]
  return shellCommand([['stampede', 'run', request.url], ...flags], shell)
}

function hasOtherFields(spec: TaskSpec): boolean {
  const other =
    otherField(spec, SUPPORTED.task) ??
    otherField(spec.request, SUPPORTED.request) ??
    otherField(spec.load, SUPPORTED.load) ??
    otherField(spec.transport, SUPPORTED.transport)
  return other !== undefined || (spec.monitors ?? []).some((one) => otherField(one, SUPPORTED.monitor) !== undefined)
}

function headerFlags({ headers }: RequestSpec): (readonly [string, string])[] {
  return Object.entries(headers).flatMap(([name, value]) =>
    [value].flat().map((one) => ['-H', `${name}: ${one}`] as const),
  )
}

function valued(flag: string, value: string | number | undefined): (readonly [string, string])[] {
  return value === undefined ? [] : [[flag, String(value)]]
}
