import { z } from 'zod'
import { changingResult, problem, type Problem } from '../../../errors.ts'
import { msg } from '../../../messages/en/flow.ts'
import { joinPath } from '../../../plain-input.ts'
import { defined } from '../../../records.ts'
import { didYouMean, show } from '../../../suggest.ts'
import { MIN_RATE, periodIn, writtenRate } from '../../load/rate-text.ts'
import { withoutShortForm } from '../../load/written-load.ts'
import { blocksIn } from '../../steps/flow.ts'
import { hasSeveralStarts, LIMIT_MODES, LIMIT_SCOPES, limitsOf } from '../../steps/rate-limits.ts'
import type { RateLimit, TaskSpec } from '../../task.ts'
import { isVariableName } from './names-schema.ts'
import { durationMeta, field, rateMeta, readDuration, readRate, type Refuse } from './task-fields.ts'

/** Reads `rateLimits`, and the names of them in steps and flows. */

const MAX_LIMITS = 100
const MAX_STAGES = 1000

const limitStageObject = z.strictObject({
  duration: field(readDuration(0), durationMeta('Length of the stage. 0s changes the rate at once.', ['30s', '0s'])),
  target: field((value, refuse) => readRate(value, refuse, 0), rateMeta('The rate at the end of the stage.', 0)),
})

export const limitObject = z.strictObject({
  rate: field(
    (value, refuse) => {
      const perSecond = readRate(value, refuse)
      return perSecond === undefined ? undefined : writtenRate(perSecond, periodIn(value))
    },
    rateMeta('How often users may pass, on all machines together: per second, or with /m or /h.', MIN_RATE),
  ).optional(),
  stages: z
    .array(z.preprocess(withoutShortForm, limitStageObject))
    .min(1)
    .max(MAX_STAGES)
    .meta({ description: 'Instead of rate: stages as in a load, from its start. After the last, nobody passes.' })
    .optional(),
  per: z
    .enum(LIMIT_SCOPES)
    .meta({ description: 'The rate is for all users of the run (the default), for each scenario, or for each user.' })
    .optional(),
  mode: z
    .enum(LIMIT_MODES)
    .meta({
      description:
        'steady (the default): users pass at equal intervals. catch-up: unused turns are made up later. lenient: the time since a user has last passed is deducted from its wait. equal-parts: each active user has the same part of the rate.',
    })
    .optional(),
  disabled: z.boolean().meta({ description: 'Keep it in the task, but let all users pass at once.' }).optional(),
})

export const limitRecord = z
  .record(z.string(), limitObject)
  .meta({
    maxProperties: MAX_LIMITS,
    description: 'Limits on the rate, by name. Users wait at the steps and the parts of a flow that name one.',
    examples: [{ api: { rate: '240/m' } }],
  })

export const LIMIT_NAMES_META = {
  type: ['string', 'array'],
  items: { type: 'string' },
  description: 'The name of an entry of rateLimits, or several. The user waits for its turn; that is a pause.',
}

export function readLimitNames(value: unknown, refuse: Refuse): string | string[] | undefined {
  const names = [value].flat().map((name) => (typeof name === 'string' ? name.trim() : ''))
  if (names.length === 0 || names.length > MAX_LIMITS || !names.every(isVariableName))
    return refuse(msg('rateLimit.noName', { value: show(value) }), msg('rateLimit.example'))
  return names.length === 1 ? names[0]! : names
}

export function canonicalLimits(limits: z.output<typeof limitRecord> = {}): Record<string, RateLimit> {
  return Object.fromEntries(
    Object.entries(limits).map(([name, { disabled, ...limit }]) => [
      name,
      defined<RateLimit>({ ...limit, disabled: disabled === true || undefined }),
    ]),
  )
}

/** Problems of the limits themselves. */
export function limitProblems({ rateLimits = {} }: TaskSpec): Problem[] {
  const all = Object.entries(rateLimits)
  if (all.length > MAX_LIMITS) return [problem('rateLimits', msg('rateLimit.tooMany', { most: MAX_LIMITS }))]
  return all.flatMap(([name, { rate, stages, per, mode }]) => {
    const at = joinPath('rateLimits', name)
    const found = [
      !isVariableName(name) && problem(at, msg('rateLimit.noName', { value: show(name) }), msg('rateLimit.example')),
      (rate === undefined) === (stages === undefined) && problem(at, msg('rateLimit.rate'), msg('rateLimit.example')),
      stages?.every(({ target }) => target === 0) === true && problem(`${at}.stages`, msg('rateLimit.onlyZero')),
      per === 'user' && mode !== undefined && problem(`${at}.mode`, msg('rateLimit.modeOfUser')),
    ]
    return found.filter((one) => one !== false)
  })
}

/** Problems of the names in a task without scenarios. */
export function limitUseProblems(spec: TaskSpec): Problem[] {
  const known = Object.keys(spec.rateLimits ?? {})
  const ofOnce = (spec.steps ?? []).flatMap(({ once = '', rateLimit }, i) =>
    rateLimit !== undefined && ['setup', 'teardown', 'leave'].includes(once)
      ? problem(`steps[${i}].rateLimit`, msg('rateLimit.outsideLoad', { once }))
      : [],
  )
  const unknown = usesIn(spec).filter(({ name }) => !known.includes(name))
  return [
    ...ofOnce,
    ...unknown.map(({ name, path }) =>
      problem(
        path,
        msg('rateLimit.unknown', { name: show(name) }),
        known.length > 0 ? didYouMean(name, known) : msg('rateLimit.example'),
      ),
    ),
  ]
}

/** @param workloads the scenarios of the task, or the task itself. */
export function limitWarnings({ rateLimits = {} }: TaskSpec, workloads: readonly TaskSpec[]): Problem[] {
  const used = new Set(workloads.flatMap(usesIn).map(({ name }) => name))
  return Object.entries(rateLimits).flatMap(([name, { stages, mode }]) => {
    const at = joinPath('rateLimits', name)
    if (!used.has(name)) return problem(at, msg('rateLimit.unused', { name }))
    const countsTime = stages !== undefined || mode === 'catch-up'
    return countsTime && hasSeveralStarts(name, workloads)
      ? changingResult(problem(at, msg('rateLimit.starts', { name })))
      : []
  })
}

function usesIn({ steps = [], flow }: TaskSpec): { name: string; path: string }[] {
  const ofFlow = blocksIn(flow).flatMap((block) => ('rateLimit' in block ? limitsOf(block) : []))
  return [
    ...steps.flatMap((step, i) => limitsOf(step).map((name) => ({ name, path: `steps[${i}].rateLimit` }))),
    ...ofFlow.map((name) => ({ name, path: 'flow' })),
  ]
}
