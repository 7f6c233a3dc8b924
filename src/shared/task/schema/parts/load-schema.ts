import { msg } from '../../../messages/en/task.ts'
import { problem, type Problem } from '../../../errors.ts'
import { z } from 'zod'
import { formatDuration } from '../../../duration.ts'
import {
  countMeta,
  durationMeta,
  rateMeta,
  field,
  readCount,
  readDuration,
  readRate,
  type Refuse,
} from './task-fields.ts'
import { show } from '../../../suggest.ts'
import { durationInMs, excludedRampMs, isClosed, rateStages, userStages } from '../../load/load.ts'
import type { LoadSpec, StageSpec, UserStage } from '../../task.ts'
import { synonymsIn, withoutShortForm } from '../../load/written-load.ts'
import { MIN_RATE } from '../../load/rate-text.ts'
import { rate as rateText } from '../../../format.ts'

/**
 * Reads the `load` of a task: its fields, which of them exclude each other, and whether any iteration would be due at
 * all.
 */

const MAX_STAGES = 1000
export const MAX_USERS = 1_000_000

const stageObject = z
  .strictObject({
    duration: field(readDuration(0), durationMeta('Length of the stage. 0s changes the load at once.', ['30s', '0s'])),
    target: field(
      (value, refuse) => readRate(value, refuse, 0),
      rateMeta(
        'Iterations per second at the end of the stage. The rate changes evenly from the previous stage; the first stage starts at 0.',
        0,
      ),
    ).optional(),
    users: field(readCount(0, MAX_USERS), {
      ...countMeta(
        'Instead of target: number of virtual users at the end of the stage. It changes evenly.',
        MAX_USERS,
        [50],
      ),
      minimum: 0,
    }).optional(),
  })
  .meta({ oneOf: [{ required: ['target'] }, { required: ['users'] }] })

/** Accepts a stage in the short form of the command line too: `30s:500`, `30s:50users`. */
const stage = z.preprocess(withoutShortForm, stageObject)

export const loadShape = {
  rate: field(
    (value, refuse) => readRate(value, refuse),
    rateMeta('Iterations of all nodes together (open model): per second, or with /m or /h; at least 1/h.', MIN_RATE),
  ).optional(),
  shownPer: z
    .enum(['m', 'h'])
    .meta({
      description: 'Follows from a rate such as 600/h. Only for display: a rate without a unit is always per second.',
    })
    .optional(),
  stages: z
    .array(stage)
    .min(1)
    .max(MAX_STAGES)
    .meta({ description: 'Instead of rate and duration: stages with different rates or numbers of virtual users.' })
    .transform((stages) => stages as StageSpec[] | UserStage[])
    .optional(),
  users: field(
    readCount(1, MAX_USERS),
    countMeta(
      'Number of virtual users, each with one iteration at a time. With a rate, they take turns and stay logged in.',
      MAX_USERS,
      [10],
    ),
  ).optional(),
  connections: field(
    readCount(1, MAX_USERS),
    countMeta('With a rate: highest number of open connections. Without a rate: the same as users.', MAX_USERS, [10]),
  ).optional(),
  duration: field(readDuration(1), durationMeta('Length of the run.', ['30s', '5m', '1h30m'])).optional(),
  iterations: field(
    readCount(1, 1e12),
    countMeta('Number of iterations of all users together. With a rate, use it instead of duration.', 1e12, [1000]),
  ).optional(),
  requests: field(readCount(1, 1e12), countMeta('The same as iterations.', 1e12, [1000])).optional(),
  iterationsPerUser: field(
    readCount(1, 1e9),
    countMeta('Instead of iterations: each virtual user executes this many, and then leaves.', 1e9, [3]),
  ).optional(),
  ramp: field(
    readDuration(0),
    durationMeta(
      'Start at 0, and reach the rate or all virtual users after this time, which is part of the duration.',
      ['5s'],
    ),
  ).optional(),
  warmup: field(
    readDuration(0),
    durationMeta('Send load for this time before the measurement starts.', ['10s']),
  ).optional(),
  excludeRamp: z
    .boolean()
    .meta({ description: 'Leave the ramp, or the first stage, out of the result. A warm-up then follows it.' })
    .optional(),
  cutOff: z
    .boolean()
    .meta({ description: 'With steps: send no further step after the duration. By default, iterations are completed.' })
    .optional(),
  arrivals: z
    .enum(['uniform', 'poisson'])
    .meta({ description: 'Start iterations at equal intervals (uniform, the default) or at random times (poisson).' })
    .optional(),
  maxInFlight: field(
    readCount(1, 10_000_000),
    countMeta('Most iterations that wait or are in flight. Further ones are dropped and counted.', 10_000_000, [1000]),
  ).optional(),
  userPool: field(readCount(1, MAX_USERS), countMeta('With a rate: the same as users.', MAX_USERS, [200])).optional(),
}

/** The JSON Schema says which fields go together; {@link loadConflicts} reports violations with advice. */
const LOAD_META = {
  description: 'How much to send: a rate, stages, or a number of virtual users.',
  examples: [
    { rate: '500/s', duration: '30s' },
    { users: 50, iterations: 10_000 },
  ],
  oneOf: [
    {
      title: 'A rate',
      required: ['rate'],
      not: {
        anyOf: [
          { required: ['stages'] },
          { required: ['iterationsPerUser'] },
          { required: ['duration', 'iterations'] },
          { required: ['duration', 'requests'] },
        ],
      },
      anyOf: [{ required: ['duration'] }, { required: ['iterations'] }, { required: ['requests'] }],
    },
    {
      title: 'Stages',
      required: ['stages'],
      not: {
        anyOf: ['rate', 'duration', 'iterations', 'requests', 'iterationsPerUser', 'ramp'].map((key) => ({
          required: [key],
        })),
      },
    },
    {
      title: 'Virtual users',
      oneOf: [{ required: ['users'] }, { required: ['connections'] }],
      not: { anyOf: ['rate', 'stages', 'arrivals', 'maxInFlight', 'userPool'].map((key) => ({ required: [key] })) },
      anyOf: [
        { required: ['duration'] },
        { required: ['iterations'] },
        { required: ['requests'] },
        { required: ['iterationsPerUser'] },
      ],
    },
  ],
}

export const loadObject = z.strictObject(loadShape).meta(LOAD_META)

/** The load of a scenario. */
export const scenarioLoadObject = z
  .strictObject({
    ...loadShape,
    after: field(readScenarioNames, {
      description: 'The scenario, or a list of scenarios, that must have ended before this load begins.',
      anyOf: [{ type: 'string' }, { type: 'array', items: { type: 'string' }, minItems: 1 }],
      examples: ['create'],
    }).optional(),
    startAfter: field(
      readDuration(0),
      durationMeta('Time until this load begins: from the start of the run, or from the end of `after`.', ['1m']),
    ).optional(),
  })
  .meta(LOAD_META)
export const stageKeys = Object.keys(stageObject.shape)

function readScenarioNames(value: unknown, refuse: Refuse): string[] | undefined {
  return writtenNames(value) ?? refuse(msg('after.invalid', { value: show(value) }), msg('after.example'))
}

/** The names in `load.after`; null if it is neither a name nor a list of names. YAML reads a name like 1 as a number. */
export function writtenNames(value: unknown): string[] | null {
  const names: unknown[] = [value].flat()
  const areNames = names.length > 0 && names.every((name) => typeof name === 'string' || typeof name === 'number')
  return areNames ? [...new Set(names.map(String))] : null
}

/**
 * Reports fields that exclude or require each other. Tests only which fields are present, so that it also works if
 * their values are wrong.
 */
export function loadConflicts(load: Record<string, unknown>): Problem[] {
  const has = (key: keyof LoadSpec): boolean => Object.hasOwn(load, key)
  const found: (Problem | false)[] = has('stages')
    ? stageConflicts(has, load['stages'])
    : has('rate')
      ? rateConflicts(has)
      : closedConflicts(has)
  // In an excluded ramp, users would execute further iterations that do not count.
  const other = load['excludeRamp'] === true ? 'excludeRamp' : (['rate', 'stages', 'requests'] as const).find(has)
  if (has('iterationsPerUser') && other !== undefined) {
    const message = msg('load.perUserConflict', { field: other === 'requests' ? 'iterations' : other })
    return [problem('load.iterationsPerUser', message, msg('load.perUserExample'))]
  }
  const twice = synonymsIn(load)
    .filter((names) => names.every((name) => Object.hasOwn(load, name)))
    .map(([name, other]) => problem(`load.${other}`, msg('load.synonyms', { name, other }), msg('hint.remove')))
  return [...twice, ...found.filter((problem) => problem !== false)]
}

function stageConflicts(has: (key: keyof LoadSpec) => boolean, stages: unknown): (Problem | false)[] {
  const kinds = (Array.isArray(stages) ? stages : []).map(kindOf)
  const unclear = kinds.indexOf('unclear')
  const isMixed = kinds.includes('target') && kinds.includes('users')
  const withoutRate = (key: keyof LoadSpec): Problem | false =>
    !isMixed && kinds.includes('users') && has(key) && needsRate(key)
  return [
    unclear >= 0 && problem(`load.stages[${unclear}]`, msg('load.stageUnclear'), msg('load.targetOrUsers')),
    isMixed && problem('load.stages', msg('load.stagesMixed'), msg('load.keepTargetOrUsers')),
    !isMixed &&
      kinds.includes('users') &&
      has('connections') &&
      problem('load.connections', msg('load.stagesGiveUsers'), msg('hint.remove')),
    withoutRate('arrivals'),
    withoutRate('maxInFlight'),
    withoutRate('userPool'),
    has('rate') && problem('load.rate', msg('load.rateOrStages'), msg('load.keepRateOrStages')),
    has('duration') && problem('load.duration', msg('load.stagesHaveDurations'), msg('hint.remove')),
    has('requests') && problem('load.requests', msg('load.stagesGiveCount'), msg('hint.remove')),
    has('ramp') && problem('load.ramp', msg('load.stagesAreRamps'), msg('load.addStage')),
  ]
}

/** What a stage sets, as the user wrote it: a rate, or virtual users. Null: it is not a stage at all. */
function kindOf(written: unknown): 'target' | 'users' | 'unclear' | null {
  const stage = withoutShortForm(written)
  if (typeof stage !== 'object' || stage === null) return null
  const [target, users] = [Object.hasOwn(stage, 'target'), Object.hasOwn(stage, 'users')]
  return target === users ? 'unclear' : target ? 'target' : 'users'
}

function needsRate(key: keyof LoadSpec): Problem {
  return problem(`load.${key}`, msg('load.needsRate', { field: key }), msg('load.addRate', { field: key }))
}

function rateConflicts(has: (key: keyof LoadSpec) => boolean): (Problem | false)[] {
  return [
    !has('duration') && !has('requests') && problem('load.duration', msg('load.endMissing'), msg('load.endExample')),
    has('duration') &&
      has('requests') &&
      problem('load.requests', msg('load.countGiven'), msg('load.requestsOrDuration')),
    has('ramp') &&
      !has('duration') &&
      has('requests') &&
      problem('load.ramp', msg('load.rampNeedsDuration'), msg('load.durationInstead')),
  ]
}

function closedConflicts(has: (key: keyof LoadSpec) => boolean): (Problem | false)[] {
  if (!has('connections')) return [problem('load', msg('load.empty'), msg('load.exampleOrStages'))]
  return [
    !has('duration') &&
      !has('iterationsPerUser') &&
      !has('requests') &&
      problem('load.duration', msg('load.endMissing'), msg('load.endExample')),
    has('arrivals') && needsRate('arrivals'),
    has('maxInFlight') && needsRate('maxInFlight'),
    has('userPool') && needsRate('userPool'),
  ]
}

/** Reports values that are valid on their own but not together. @param phase see `LoadProfile`. */
export function loadInconsistencies(load: LoadSpec, phase = 0.5): Problem[] {
  const length = load.duration === undefined ? Infinity : durationInMs(load.duration)
  if (load.ramp !== undefined && durationInMs(load.ramp) > length)
    return [
      problem(
        'load.ramp',
        msg('load.rampTooLong', { ramp: load.ramp, duration: load.duration ?? '' }),
        msg('load.shortenRamp'),
      ),
    ]
  const wholeMs = load.stages?.reduce((sum, { duration }) => sum + durationInMs(duration), 0) ?? length
  if (wholeMs > 0 && excludedRampMs(load) >= wholeMs)
    return [problem('load.excludeRamp', msg('load.onlyRamp'), msg('load.holdAfterRamp'))]
  if (isClosed(load))
    return load.stages === undefined || hasUsers(userStages(load))
      ? []
      : [problem('load.stages', msg('load.noUser'), msg('load.userStageExample'))]
  const planned =
    load.stages !== undefined
      ? dueInStages(rateStages(load))
      : ((load.rate ?? 0) * (length - durationInMs(load.ramp) / 2)) / 1000
  if (planned >= Math.min(0.5, phase)) return []
  const path = load.stages === undefined ? 'load.duration' : 'load.stages'
  return [
    problem(
      path,
      msg('load.noIteration'),
      load.stages === undefined
        ? msg('load.lengthen', {
            rate: rateText(load.rate ?? 0, `/${load.shownPer ?? 's'}`),
            time: formatDuration(Math.round(1000 / (load.rate ?? 1))),
          })
        : msg('load.stageExample'),
    ),
  ]
}

/** Whether any virtual user is ever active. */
function hasUsers(stages: readonly UserStage[]): boolean {
  return stages.some(
    ({ duration, users }, i) => durationInMs(duration) > 0 && Math.max(users, stages[i - 1]?.users ?? 0) > 0,
  )
}

function dueInStages(stages: readonly StageSpec[]): number {
  let from = 0
  let due = 0
  for (const { duration, target } of stages) {
    due += ((from + target) / 2) * (durationInMs(duration) / 1000)
    from = target
  }
  return due
}

/** Parses a rate that a screen, the command line or a script passes as a number or text. `problem.path` is empty. */
export function parseRate(value: unknown): { ok: true; rate: number } | { ok: false; problem: Problem } {
  let found: Problem = problem('', msg('load.rateInvalid', { value: show(value) }), msg('load.rateExample'))
  const refuse: Refuse = (message, hint) => void (found = problem('', message, hint))
  const rate = readRate(value, refuse)
  return rate === undefined ? { ok: false, problem: found } : { ok: true, rate }
}
