import { formatDuration } from '../../duration.ts'
import { count, rate } from '../../format.ts'
import { msg } from '../../messages/en/start.ts'
import type { Message, Text } from '../../messages/message.ts'
import { variantName, variantOf } from '../load/load-variant.ts'
import { isClosed, durationInMs, totalIterations } from '../load/load.ts'
import { workloadsIn } from '../scenarios/scenarios.ts'
import type { RateLimit, TaskSpec } from '../task.ts'
import { shownUnit } from '../workload/visit-length.ts'
import { peakOfLimit, usedLimits } from '../steps/rate-limits.ts'
import { endOf } from './profiles.ts'
import { peakOf } from '../load/scaled-load.ts'
import { atPlannedStarts } from '../load/scenario-order.ts'

/** The load of a prepared task in words: a title, and a line for the task or for each of its scenarios. */
export function planText(task: TaskSpec): Message[] {
  const parts = workloadsIn(task)
  const ends = atPlannedStarts(parts).map(({ spec: { load } }) =>
    totalIterations(load) === undefined ? endOf(load) : null,
  )
  const title = variantName(variantOf(task))
  return [
    ends.includes(null) ? title : msg('plan.title', { title, duration: formatDuration(Math.max(...ends.map(Number))) }),
    ...parts.map(({ name, spec }) =>
      name === '' ? loadText(spec) : msg('text.placed', { place: name, problem: loadText(spec) }),
    ),
  ]
}

function loadText(spec: TaskSpec): Message {
  const { stages, after, startAfter, warmup, userPool } = spec.load
  return [
    ...(after === undefined ? [] : [msg('plan.after', { names: after.join(', ') })]),
    ...(durationInMs(startAfter) === 0 ? [] : [msg('plan.wait', { duration: startAfter! })]),
    ...(durationInMs(warmup) === 0 ? [] : [msg('plan.warmup', { duration: warmup! })]),
    ...(stages === undefined ? steadyText(spec) : stageTexts(spec)),
    ...(userPool === undefined ? [] : [msg('plan.pool', { n: count(userPool) })]),
    ...usedLimits(spec).map((name) => limitText(name, spec.rateLimits![name]!)),
  ].reduce((first, second) => msg('plan.next', { first, second }))
}

function limitText(name: string, limit: RateLimit): Message {
  const written = typeof limit.rate === 'string' ? limit.rate : `${peakOfLimit(limit)}/s`
  return msg(limit.per === 'user' ? 'plan.userLimit' : 'plan.limit', { name, rate: written })
}

function steadyText(spec: TaskSpec): Message[] {
  const { duration, ramp } = spec.load
  const requests = totalIterations(spec.load)
  const load = amountText(peakOf(spec.load), spec)
  return [
    requests === undefined
      ? msg('plan.steady', { load, duration: duration! })
      : msg(requests === 1 ? 'plan.once' : 'plan.counted', { load, n: count(requests) }),
    ...(durationInMs(ramp) === 0 ? [] : [msg('plan.withRamp', { duration: ramp! })]),
  ]
}

const MAX_STAGES = 8

function stageTexts(spec: TaskSpec): Message[] {
  const { stages = [] } = spec.load
  if (stages.length > MAX_STAGES)
    return [msg('plan.stages', { n: stages.length, load: amountText(peakOf(spec.load), spec) })]
  const levels = stages.map((stage) => ('users' in stage ? stage.users : stage.target))
  return stages.map(({ duration }, i) => {
    if (levels[i] === levels[i - 1]) return msg('plan.hold', { duration })
    const load = amountText(levels[i]!, spec)
    return durationInMs(duration) === 0 ? msg('plan.jump', { load }) : msg('plan.ramp', { load, duration })
  })
}

function amountText(amount: number, spec: TaskSpec): Text {
  if (!isClosed(spec.load)) return rate(amount, shownUnit(spec))
  return amount === 1 ? msg('plan.user') : msg('plan.users', { n: count(amount) })
}
