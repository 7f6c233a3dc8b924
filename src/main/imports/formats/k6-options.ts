import { formatDuration, parseDuration } from '../../../shared/duration.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import { exact } from '../../../shared/quantity.ts'
import { GROUP_DURATION } from '../../../shared/task/thresholds/group-duration.ts'
import { parseK6Threshold } from '../../../shared/task/thresholds/k6-threshold.ts'
import { totalIterations, isClosed, userStages } from '../../../shared/task/load/load.ts'
import type { LoadSpec, StageSpec, TransportSpec } from '../../../shared/task/task.ts'
import { ITERATION_DURATION } from '../../../shared/task/thresholds/k6-metrics.ts'
import { formatThreshold } from '../../../shared/task/thresholds/threshold.ts'
import { list, number, record, text, type Foreign } from '../common/foreign.ts'
import type { ImportNotes } from '../common/notes.ts'
import { k6Duration } from '../../../shared/task/k6-duration.ts'
import { scriptThresholds } from '../../../shared/task/thresholds/written-thresholds.ts'
import { rulesIn } from '../../../shared/task/thresholds/abort-rules.ts'
import { usesOtherProtocols, type ScriptSpec } from '../../../shared/task/script.ts'

/** Converts k6 options, from a script or from JSON, to the load, thresholds and connection settings of a task. */

const DEFAULT_ITERATIONS_DURATION = '10m'

/**
 * Converts the load settings of k6. Arrival rates stay rates; virtual users become `connections`, or stages if their
 * number changes. Null if the options contain no load settings.
 */
export function k6Load(options: Foreign, notes: ImportNotes): LoadSpec | null {
  const scenarios = Object.entries(record(options['scenarios']))
  const [first, ...others] = scenarios
  for (const [name] of others) notes.skip(`scenarios.${name}`, 'one-scenario')
  const load = first === undefined ? shortcut(options) : scenario(first[0], record(first[1]), notes)
  const rps = number(options['rps'])
  return load === null || rps === undefined || rps <= 0 || !isClosed(load) ? load : withRateOf(rps, load, notes)
}

/**
 * Converts k6's rate limit `rps` to a target rate. A load with a rate needs either a duration or a number of requests,
 * and cannot have stages of virtual users.
 */
function withRateOf(rps: number, load: LoadSpec, notes: ImportNotes): LoadSpec {
  const maxUsers = Math.max(...userStages(load).map(({ users }) => users))
  if (load.stages !== undefined) notes.skip('stages', 'ramping-users', { most: maxUsers })
  const { duration, connections } =
    load.stages === undefined ? load : { duration: lengthOf(load.stages), connections: maxUsers }
  return {
    rate: rps,
    ...(connections === undefined ? {} : { connections }),
    ...(duration === undefined ? { requests: totalIterations(load) ?? 1 } : { duration }),
  }
}

/** Whether the options say how long the users go on. */
export function hasLoad({ stages, duration, iterations, scenarios }: Foreign): boolean {
  return isSet(stages) || isSet(scenarios) || [duration, iterations].some((value) => (value ?? '') !== '')
}

/** As in k6, `vus` alone is also the number of iterations. */
export function withIterations(options: Foreign): Foreign {
  return hasLoad(options) || !options['vus'] ? options : { ...options, iterations: options['vus'] }
}

/** Reads `vus`, `duration`, `iterations` and `stages` outside of scenarios. */
function shortcut({ vus, duration, iterations, stages }: Foreign): LoadSpec | null {
  const users = number(vus) ?? 1
  const ramps = stagesOf(stages)
  if (ramps.length > 0) return rampingUsers(ramps, users)
  const [length, total] = [k6Duration(duration), number(withIterations({ vus, duration, iterations })['iterations'])]
  return length === undefined && total === undefined ? null : closed(users, length, total)
}

function scenario(name: string, options: Foreign, notes: ImportNotes): LoadSpec | null {
  const at = `scenarios.${name}`
  for (const key of ['startTime', 'exec', 'env', 'gracefulStop', 'gracefulRampDown', 'options'])
    if (isSet(options[key])) notes.skip(`${at}.${key}`, 'unsupported')
  const vus = number(options['vus']) ?? 1
  const iterations = number(options['iterations']) ?? 1
  switch (options['executor']) {
    case 'externally-controlled':
      // Stampede has no equivalent of k6's REST API for changing the users, so this executor needs a duration.
      if (k6Duration(options['duration']) === undefined) break
      return closed(vus, k6Duration(options['duration']), undefined)
    case 'constant-vus':
      return closed(vus, k6Duration(options['duration']), undefined)
    case 'shared-iterations':
      return closed(vus, k6Duration(options['maxDuration']), iterations)
    case 'per-vu-iterations': {
      const duration = k6Duration(options['maxDuration'])
      return { connections: vus, ...(duration === undefined ? {} : { duration }), iterationsPerUser: iterations }
    }
    case 'ramping-vus':
      return rampingUsers(stagesOf(options['stages']), number(options['startVUs']) ?? 1)
    case 'constant-arrival-rate':
      return {
        rate: perSecond(number(options['rate']) ?? 1, options),
        duration: k6Duration(options['duration']) ?? '1m',
        ...periodOf(options),
        ...bound(options),
      }
    case 'ramping-arrival-rate':
      return rampingRate(options)
  }
  notes.skip(at, 'executor', { executor: text(options['executor']) ?? '?' })
  return null
}

function closed(connections: number, duration: string | undefined, requests: number | undefined): LoadSpec {
  const end = duration ?? (requests === undefined ? DEFAULT_ITERATIONS_DURATION : undefined)
  return {
    connections,
    ...(end === undefined ? {} : { duration: end }),
    ...(requests === undefined ? {} : { requests }),
  }
}

function rampingUsers(stages: readonly StageSpec[], startVus: number): LoadSpec {
  if (stages.every(({ target }) => target === startVus))
    return { connections: Math.max(1, startVus), duration: lengthOf(stages) }
  const users = stages.map(({ duration, target }) => ({ duration, users: target }))
  return { stages: [...(startVus > 0 ? [{ duration: '0s', users: startVus }] : []), ...users] }
}

function lengthOf(stages: readonly Pick<StageSpec, 'duration'>[]): string {
  return formatDuration(
    Math.max(
      1,
      stages.reduce((sum, { duration }) => sum + (parseDuration(duration) ?? 0), 0),
    ),
  )
}

function rampingRate(options: Foreign): LoadSpec {
  const start = perSecond(number(options['startRate']) ?? 0, options)
  const stages = stagesOf(options['stages']).map(({ duration, target }) => ({
    duration,
    target: perSecond(target, options),
  }))
  return {
    stages: [...(start > 0 ? [{ duration: '0s', target: start }] : []), ...stages],
    ...periodOf(options),
    ...bound(options),
  }
}

/** A virtual user of k6 runs one iteration at a time, so their maximum number limits the iterations in flight. */
function bound(options: Foreign): Pick<LoadSpec, 'maxInFlight'> {
  const maxUsers = number(options['maxVUs']) ?? number(options['preAllocatedVUs'])
  return maxUsers === undefined || maxUsers < 1 ? {} : { maxInFlight: maxUsers }
}

function perSecond(rate: number, options: Foreign): number {
  const converted = rate / unitSeconds(options)
  return unitSeconds(options) < 60 ? exact(converted) : converted
}

function periodOf(options: Foreign): Pick<LoadSpec, 'shownPer'> {
  const seconds = unitSeconds(options)
  return seconds < 60 ? {} : { shownPer: seconds === 60 ? 'm' : 'h' }
}

function unitSeconds(options: Foreign): number {
  return Math.max(1, parseDuration(k6Duration(options['timeUnit']) ?? '1s') ?? 1000) / 1000
}

function stagesOf(value: unknown): StageSpec[] {
  return list(value)
    .map(record)
    .map(({ duration, target }) => ({ duration: k6Duration(duration) ?? '0s', target: number(target) ?? 0 }))
}

/**
 * Converts k6 thresholds (`http_req_duration: ['p(95)<500']`). Metrics without an equivalent are reported. So is
 * `abortOnFail` if only some thresholds have it, because in a task without a script it applies to all or none.
 * @param script set if the task runs the script. If not, thresholds on a single request, a group or a custom metric
 * are reported too, because the task has none of these.
 */
export function k6Thresholds(
  thresholds: unknown,
  notes: ImportNotes,
  script?: ScriptSpec,
): { thresholds: string[]; abortOnFail?: true } {
  const [ofScript, isMixed] = [script !== undefined, usesOtherProtocols(script)]
  const taken = new Set<string>()
  /** The thresholds with `abortOnFail`. Maps each converted threshold to its original text. */
  const aborting = new Map<string, string>()
  for (const [metric, conditions] of Object.entries(record(thresholds))) {
    for (const condition of [conditions].flat()) {
      const expression = (text(condition) ?? text(record(condition)['threshold']) ?? '').replace(/\s+/g, '')
      const shown = `${metric}: ${expression}`
      const isNamed = ofScript || metric === ITERATION_DURATION
      const parsed = isNamed
        ? scriptThresholds(metric, expression, isMixed)
        : [parseK6Threshold(`${metric}:${expression}`)]
      const equivalents = parsed.flatMap((one) => (one?.ok === true ? [one.threshold] : []))
      const [first] = equivalents
      if (first === undefined || equivalents.length < parsed.length)
        notes.skip(shown, metric.includes('{') ? 'submetric' : 'metric')
      else if (first.step !== undefined && !isNamed)
        notes.skip(shown, 'step-threshold', {
          threshold: metric.startsWith(GROUP_DURATION) ? shown : formatThreshold(first),
        })
      else {
        for (const threshold of equivalents) taken.add(formatThreshold(threshold))
        if (record(condition)['abortOnFail'] === true)
          for (const threshold of equivalents) aborting.set(formatThreshold(threshold), shown)
        if (!ofScript && isSet(record(condition)['delayAbortEval']))
          notes.skip(`${shown} delayAbortEval`, 'unsupported')
      }
    }
  }
  if (ofScript && rulesIn(thresholds).isDetailed) return { thresholds: [...taken] }
  if (aborting.size > 0 && aborting.size === taken.size) return { thresholds: [...taken], abortOnFail: true }
  for (const shown of new Set(aborting.values())) notes.skip(`${shown} abortOnFail`, 'abort')
  return { thresholds: [...taken] }
}

/** Reports how many thresholds were read. */
export function noteThresholds(n: number, notes: ImportNotes): void {
  if (n > 0) notes.take(n === 1 ? 'threshold' : 'thresholds', { n })
}

export function k6Transport(options: Foreign, notes: ImportNotes): Partial<TransportSpec> {
  const insecure = options['insecureSkipTLSVerify'] === true
  if (insecure) notes.take('insecure')
  // k6 follows redirects by default; here only an explicit maxRedirects switches that on.
  const follow =
    options['maxRedirects'] !== undefined && options['maxRedirects'] !== null && options['maxRedirects'] !== 0
  if (follow) notes.take('follow')
  const connectTo = hostsOf(options['hosts'], notes)
  return {
    ...(connectTo.length > 0 ? { connectTo } : {}),
    ...(insecure ? { insecure } : {}),
    ...(options['noConnectionReuse'] === true ? { keepAlive: false } : {}),
    ...(options['noVUConnectionReuse'] === true ? { connectionScope: 'iteration' } : {}),
    ...(follow ? { follow } : {}),
    ...certificateOf(options['tlsAuth'], notes),
  }
}

/** Takes the first certificate of `tlsAuth`. As in k6, it is sent to any server that asks, whatever `domains` says. */
function certificateOf(tlsAuth: unknown, notes: ImportNotes): Partial<TransportSpec> {
  const [first, ...others] = list(tlsAuth)
  if (first === undefined) return {}
  if (others.length > 0) notes.skip('tlsAuth', 'further-certificates')
  const [cert = '', key = '', passphrase = ''] = ['cert', 'key', 'password'].map((name) => text(record(first)[name]))
  return { cert, key, ...(passphrase === '' ? {} : { passphrase }) }
}

/**
 * Converts `hosts: { 'api.test': '10.0.0.1', 'api.test:443': '10.0.0.1:8443' }` to `api.test::10.0.0.1:`, the format of
 * curl's --connect-to. The first rule that matches is used, so the most specific ones come first.
 */
function hostsOf(hosts: unknown, notes: ImportNotes): string[] {
  const rank = (name: string): number => (name.includes(':') ? 0 : 2) + (name.startsWith('*') ? 1 : 0)
  const ordered = Object.entries(record(hosts)).sort(([a], [b]) => rank(a) - rank(b) || b.length - a.length)
  return ordered.flatMap(([name, to]) => {
    const from = /^(\*|\*?[\w.-]+)(?::(\d+))?$/.exec(name)
    const target = /^(\[[\da-f:.]+\]|[\w.-]+)(?::(\d+))?$/i.exec(text(to) ?? '')
    if (from === null || target === null) notes.skip(msg('k6.hosts', { name }), 'unsupported')
    return from === null || target === null ? [] : [`${from[1]}:${from[2] ?? ''}:${target[1]}:${target[2] ?? ''}`]
  })
}

/** Whether an option is set. `k6 inspect` prints unset options as null, false or empty values. */
export function isSet(value: unknown): boolean {
  if (value === undefined || value === null || value === false || value === '' || value === 0) return false
  return typeof value !== 'object' || Object.keys(value).length > 0
}

export function k6Tags(tags: unknown): Record<string, string> {
  return Object.fromEntries(
    Object.entries(record(tags)).flatMap(([name, value]) =>
      text(value)?.trim() ? [[name, text(value)!.slice(0, 200)]] : [],
    ),
  )
}
