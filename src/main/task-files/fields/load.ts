import { parseDuration } from '../../../shared/duration.ts'
import { problem, type Problem } from '../../../shared/errors.ts'
import { ratesIn, shortStage, withoutShortForm } from '../../../shared/task/load/written-load.ts'
import { isRecord } from '../../../shared/records.ts'
import type { RunFlags } from '../sources/run-flags.ts'
import { assignDefined, type Fields, type RawTask } from '../sources/task-source.ts'
import { msg as flowMsg } from '../../../shared/messages/en/flow.ts'
import { msg } from '../../../shared/messages/en/start.ts'

const DEFAULT_DURATION = '10s'
const COUNTS = ['iterations', 'requests', 'iterationsPerUser']

const LOAD_FLAGS = [
  ['rate', '--rate'],
  ['users', '--users'],
  ['connections', '--connections'],
  ['duration', '--duration'],
  ['requests', '--iterations'],
  ['iterationsPerUser', '--iterations-per-user'],
  ['stage', '--stage'],
  ['ramp', '--ramp'],
  ['excludeRamp', '--exclude-ramp'],
  ['warmup', '--warmup'],
  ['arrivals', '--arrivals'],
  ['maxInFlight', '--max-in-flight'],
] as const satisfies [keyof RunFlags, string][]

/** Changes the load of a task, or of the scenario that `--scenario` has chosen. */
export function applyLoadFlags(raw: RawTask, flags: RunFlags, problems: Problem[], notes: Problem[]): void {
  const { scenarios } = raw
  const given = LOAD_FLAGS.filter(([flag]) => flags[flag] !== undefined).map(([, name]) => name)
  let changed: unknown = raw
  if (scenarios !== undefined) {
    if (given.length === 0) return
    if (flags.scenario === undefined) return void problems.push(...given.map(unclearScenario))
    // An imported task repeats its first scenario's load at the top level. That copy would now be out of date.
    delete raw.load
    changed = new Map(Object.entries(Object(scenarios) as Fields)).get(flags.scenario)
  }
  if (!isRecord(changed)) return
  const { duration, iterations, requests = iterations } = isRecord(changed['load']) ? changed['load'] : {}
  if (
    flags.users !== undefined &&
    (flags.rate ?? flags.stage ?? flags.hold) === undefined &&
    isRateAlone(changed['load'])
  )
    notes.push(problem('--users', msg('start.rateStays'), msg('start.removeRate')))
  if (raw['script'] === undefined) notes.push(...stagesAsRates(changed['load'], flags))
  const hadUsers = isRecord(changed['load']) && ratesIn(changed['load']).length === 0
  changeLoad(changed, flags, problems)
  if (
    flags.rate !== undefined &&
    (flags.duration ?? flags.requests ?? flags.stage ?? flags.hold ?? flags.profile) === undefined
  )
    notes.push(...lostLength(duration, requests))
  const { rate, stages, users, userPool = users } = changed['load'] as Fields
  const isRate = rate !== undefined || (stages !== undefined && !hasUserStages(stages))
  if (!isRate || (flags.rate ?? flags.stage) === undefined) return
  delete changed['pacing']
  if (hadUsers) disableLimits(raw, notes)
  if (userPool === undefined) notes.push(...newUserNotes(changed))
}

/** Like pacing, they have set the rate of the users. */
function disableLimits(raw: RawTask, notes: Problem[]): void {
  const limits = Object.entries(isRecord(raw['rateLimits']) ? raw['rateLimits'] : {})
  if (limits.length === 0) return
  const disabled = (limit: unknown): unknown => (isRecord(limit) ? { ...limit, disabled: true } : limit)
  raw['rateLimits'] = Object.fromEntries(limits.map(([name, limit]) => [name, disabled(limit)]))
  notes.push(problem('rateLimits', flowMsg('rateLimit.replaced', { names: limits.map(([name]) => name).join(', ') })))
}

/** Whether the task has a rate without a pool of users. */
function isRateAlone(load: unknown): boolean {
  return isRecord(load) && ratesIn(load).length > 0 && (load['users'] ?? load['userPool']) === undefined
}

/** For a script, `-s 30s:50` sets the number of users, as in k6. That may be meant for a task with users too. */
function stagesAsRates(load: unknown, flags: RunFlags): Problem[] {
  const stage = flags.stage?.find((one) => /:\s*[\d.,]+k?$/i.test(one))
  if (stage === undefined || !isRecord(load) || (flags.users ?? flags.hold) !== undefined) return []
  const hasUsers = (load['users'] ?? load['connections']) !== undefined || hasUserStages(load['stages'])
  return hasUsers && ratesIn(load).length === 0
    ? [problem('--stage', msg('start.stageIsRate', { stage }), msg('start.addUnit', { stage }))]
    : []
}

/** Returns a note that `--rate` has also replaced the task's duration or number of iterations. */
function lostLength(duration: unknown, requests: unknown): Problem[] {
  const [flag, length] = duration === undefined ? ['--iterations', requests] : ['--duration', duration]
  if ((typeof length !== 'string' && typeof length !== 'number') || length === DEFAULT_DURATION) return []
  const message = msg('start.lengthReplaced', { duration: DEFAULT_DURATION })
  return [problem('--rate', message, msg('start.keepLength', { flag, length }))]
}

function unclearScenario(flag: string): Problem {
  return {
    path: flag,
    message: 'This flag cannot be used here, because each scenario of the task has its own load.',
    hint: 'Set it in the scenarios of the task file, or choose one with --scenario.',
  }
}

/**
 * `--rate` and `--stage` replace the rate and the length of the task file. `--users` replaces stages of virtual users. A
 * ramp that is longer than the new duration is left out.
 */
function changeLoad(raw: RawTask, flags: RunFlags, problems: Problem[]): void {
  const load = isRecord(raw.load) ? { ...raw.load } : {}
  const replacesUsers = (flags.users ?? flags.connections) !== undefined && hasUserStages(load['stages'])
  const replacesLoad = flags.rate !== undefined || flags.stage !== undefined || replacesUsers
  if (replacesLoad) for (const key of ['rate', 'shownPer', 'stages', 'duration']) delete load[key]
  const count = flags.requests ?? flags.iterationsPerUser
  const duration = flags.duration ?? (replacesLoad && count === undefined ? DEFAULT_DURATION : undefined)
  if (flags.stage !== undefined || isLonger(load['ramp'], duration)) delete load['ramp']
  if ((duration ?? count) !== undefined) for (const key of COUNTS) delete load[key]
  if (count !== undefined) delete load['duration']
  const stages = flags.stage?.flatMap((stage) => parseStage(stage, problems))
  if (hasUserStages(stages))
    for (const key of ['users', 'connections', 'arrivals', 'maxInFlight', 'userPool']) delete load[key]
  for (const key of replacedUsers(raw, flags, ratesIn({ rate: flags.rate, stages, ...load }).length > 0))
    delete load[key]
  assignDefined(load, {
    rate: flags.rate,
    users: flags.users,
    connections: flags.connections,
    duration: flags.duration,
    requests: flags.requests,
    iterationsPerUser: flags.iterationsPerUser,
    ramp: flags.ramp,
    excludeRamp: flags.excludeRamp,
    warmup: flags.warmup,
    arrivals: flags.arrivals,
    maxInFlight: flags.maxInFlight,
  })
  if (stages !== undefined && stages.length > 0) load['stages'] = stages
  applyDefaults(load)
  raw.load = load
}

/** The fields of the task that give the number of users under another name than a flag does. */
function replacedUsers(raw: RawTask, flags: RunFlags, isRate: boolean): string[] {
  const wasRate = isRecord(raw.load) && ratesIn(raw.load).length > 0
  if (flags.users !== undefined) return [wasRate ? 'userPool' : 'connections']
  // At a rate, a script starts as many users as it needs.
  if (isRate && !wasRate && raw['script'] !== undefined) return ['users']
  return isRate || flags.connections === undefined ? [] : ['users']
}

function isLonger(ramp: unknown, duration = ''): boolean {
  return (parseDuration(String(ramp)) ?? 0) > (parseDuration(duration) ?? Infinity)
}

function hasUserStages(stages: unknown): boolean {
  return Array.isArray(stages) && stages.map(withoutShortForm).some((stage) => isRecord(stage) && 'users' in stage)
}

/** Without a rate, the default is 10 virtual users (closed model). Without a duration or a count, it is 10 s. */
function applyDefaults(load: Fields): void {
  if (['rate', 'stages', 'users'].every((key) => load[key] === undefined)) load['connections'] ??= 10
  if (['stages', ...COUNTS].every((key) => load[key] === undefined)) load['duration'] ??= DEFAULT_DURATION
}

/** Returns an empty list for an invalid stage, so that its parts are not reported as further problems. */
function parseStage(stage: string, problems: Problem[]): ReturnType<typeof shortStage>[] {
  const at = stage.lastIndexOf(':')
  if (at > 0) return [shortStage(stage.slice(0, at), stage.slice(at + 1))]
  problems.push({
    path: '--stage',
    message: `"${stage}" is not a valid stage.`,
    hint: 'Write duration:rate, e.g. 30s:500 to reach 500/s within 30 s, or 30s:50users.',
  })
  return []
}

/** Says what the users of a task no longer keep at a rate, where each iteration is a new user. */
function newUserNotes({ steps, cookies }: RawTask): Problem[] {
  if (!Array.isArray(steps) || !steps.every(isRecord)) return []
  const logsIn = steps.some(({ once }) => once === 'user')
  const keepsFiles = steps.some(({ embedded }) => isRecord(embedded) && embedded['cache'] === 'user')
  if (!logsIn && !keepsFiles && cookies !== 'user') return []
  return [problem('load', msg(logsIn ? 'start.newLogins' : 'start.newUsers'), msg('start.usePool'))]
}
