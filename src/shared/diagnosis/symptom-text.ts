import { count, elapsed, latencyAbout, percent, rate, significant, unitPer } from '../format.ts'
import { msg } from '../messages/en/findings.ts'
import type { Message } from '../messages/message.ts'
import { periodOf } from './evidence/episodes.ts'
import { recoveryOf, type Recovery } from './evidence/recovery.ts'
import { lastPart, type Slowdown } from './evidence/slowdown.ts'
import { highest, median, split, sum } from './evidence/statistics.ts'
import { responsesIn } from './evidence/symptoms.ts'
import { errorShareOf, stepResponsesOfSecond, type Second, type Timeline } from './evidence/timeline.ts'
import { isComplete } from './evidence/waiting.ts'
import { joined } from './rules/rule.ts'

/** The beginning of a finding: what the load generator saw. The rules then add the place and the cause. */

type Units = Pick<Timeline, 'unit' | 'shownPer'>

const MIN_STEP_SHARE = 0.12

export function loadMessage(load: number, { unit, shownPer }: Units): Message | string {
  return unit === 'users'
    ? msg('finding.users', { count: count(load) })
    : rate(shownPer === undefined ? significant(load) : load, unitPer(unit, shownPer))
}

export function symptomText(slowdown: Slowdown, timeline: Timeline): Message {
  if (slowdown.shape === 'constant') return constantText(slowdown, timeline)
  if (slowdown.shape === 'episodes') return episodesText(slowdown, timeline)
  const recovery = isComplete(timeline.seconds) ? recoveryOf(slowdown, timeline.seconds) : null
  return joined(kneeText(slowdown, timeline, recovery), ...handledText(slowdown, timeline), ...recoveryText(recovery))
}

function kneeText({ symptom, at, before, after, isFirst }: Slowdown, units: Units, recovery: Recovery | null): Message {
  const from = loadMessage(at.load, units)
  const { step } = symptom
  const load =
    step === undefined ? from : msg(isFirst === true ? 'finding.firstIn' : 'finding.alsoIn', { load: from, step })
  if (symptom.kind === 'silence') return msg('finding.knee.silence', { load })
  const worst = (seconds: readonly Second[]): number => symptom.typical(seconds.map(symptom.valueOf))
  if (symptom.kind === 'errors') {
    const isOneLevel = after.every((second) => second.load === after[0]!.load)
    return msg('finding.knee.errors', { load, share: percent(worst(isOneLevel ? after : lastPart(after))) })
  }
  // The requests at the end of a backlog are answered after the load has fallen.
  const later = (recovery?.seconds ?? []).map(symptom.valueOf)
  const peak = highest([worst(lastPart(after)), ...later.map((_, i) => median(later.slice(Math.max(0, i - 2), i + 1)))])
  const usual = median(before.map(symptom.valueOf))
  return msg('finding.knee.slow', {
    load,
    percentile: symptom.kind,
    before: latencyAbout(usual),
    after: latencyAbout(peak),
  })
}

/** The throughput that the target reached, which the load that was offered does not tell. The step has just been named. */
function handledText({ symptom, after: all, isFirst = true, levels = [] }: Slowdown, units: Units): Message[] {
  if (symptom.kind === 'silence') return []
  const after = units.unit === 'users' ? withoutEnd(all) : all
  // The rate of one of several slow steps, or of a rare one such as a login, says little about what the target can handle.
  const isFrequent = successesIn(after, symptom.step) >= MIN_STEP_SHARE * successesIn(after, undefined)
  const step = isFirst && isFrequent ? symptom.step : undefined
  const [early, , late] = split(after, 3).map((part) => successesIn(part, step)) as [number, number, number]
  const text = (perSecond: number): Message | string => {
    const figure = throughputText(perSecond, units)
    return step === undefined ? figure : msg('finding.ofThatStep', { figure })
  }
  const most = Math.max(...levels.map((level) => successesIn(level, step)))
  if (most > 1.15 * successesIn(after, step))
    return [msg('finding.handledAtMost', { rate: text(most), then: throughputText(successesIn(after, step), units) })]
  if (after.length >= 9 && late < 0.6 * early)
    return [msg('finding.handledLess', { first: text(early), then: throughputText(late, units) })]
  const handled = late > 1.2 * early ? late : successesIn(after, step)
  return handled > 0 ? [msg('finding.handled', { rate: text(handled) })] : []
}

/** Leaves out the last seconds of a run, in which the users only finish their iterations. */
function withoutEnd(seconds: readonly Second[]): Second[] {
  const usual = median(seconds.map(({ inFlight }) => inFlight))
  return seconds.slice(0, seconds.findLastIndex(({ inFlight }) => inFlight >= 0.8 * usual) + 1)
}

function successesIn(seconds: readonly Second[], step: string | undefined): number {
  const parts = seconds.flatMap(stepResponsesOfSecond).filter(([name]) => step === undefined || name === step)
  return sum(parts.map(([, { completed, failed }]) => completed - failed)) / seconds.length
}

function throughputText(perSecond: number, { shownPer }: Units): Message | string {
  return loadMessage(perSecond, { unit: 'req/s', ...(shownPer && { shownPer }) })
}

function recoveryText(recovery: Recovery | null): Message[] {
  if (recovery === null) return []
  const seconds = Math.round(recovery.tookMs / 1000)
  if (!recovery.isOver) return [msg('finding.notRecovered', { seconds })]
  return [seconds <= 1 ? msg('finding.recoveredAtOnce') : msg('finding.recovered', { seconds })]
}

function constantText({ symptom, after }: Slowdown, units: Units): Message {
  const { step } = symptom
  const figure = throughputText(successesIn(after, step), units)
  return msg('finding.constant', {
    rate: step === undefined ? figure : msg('finding.ofStep', { figure, step }),
    time: latencyAbout(median(after.map(symptom.valueOf))),
  })
}

function episodesText(slowdown: Slowdown, timeline: Timeline): Message {
  const { symptom, before, after, episodes = [after] } = slowdown
  const when = whenText(episodes, timeline)
  if (symptom.kind === 'errors') return msg('finding.episodes.errors', { when, share: percent(errorShareOf(after)) })
  const tail = highest(after.map((second) => responsesIn(second, symptom.step)?.p95))
  const usual = median(before.map((second) => responsesIn(second, symptom.step)?.p50))
  if (!(tail > 2 * usual)) return msg('finding.episodes.silence', { when })
  const responses =
    symptom.step === undefined ? msg('finding.responses') : msg('finding.responsesOf', { step: symptom.step })
  const slow = msg('finding.episodes.slow', { when, responses, after: latencyAbout(tail), before: latencyAbout(usual) })
  if (episodes.length > 1) return slow
  // A spike that was too short for a knee.
  const peak = highest(around(after, timeline.seconds).map(({ load }) => load))
  const isSpike = peak >= 1.5 * median(before.map(({ load }) => load)) && peak >= 1.5 * after.at(-1)!.load
  if (!isSpike)
    return joined(
      slow,
      ...(after.length >= 10 && after.every(({ p50 }) => p50 !== null) ? handledText(slowdown, timeline) : []),
    )
  const recovery = recoveryOf({ ...slowdown, after: around(after, timeline.seconds) }, timeline.seconds)
  return joined(slow, msg('finding.peak', { load: loadMessage(peak, timeline) }), ...recoveryText(recovery))
}

/** With the seconds just before it, whose load may have caused it. */
function around(episode: readonly Second[], all: readonly Second[]): Second[] {
  return all.slice(Math.max(0, all.indexOf(episode[0]!) - 2), all.indexOf(episode.at(-1)!) + 1)
}

function whenText(episodes: readonly Second[][], { seconds }: Timeline): Message {
  const from = elapsed(episodes[0]![0]!.atMs - 1000)
  if (episodes.length === 1) return msg('finding.when.once', { from, to: elapsed(episodes[0]!.at(-1)!.atMs) })
  const times = count(episodes.length)
  // Of a long run, only a sample was read.
  if (!isComplete(seconds)) return msg('finding.when.atLeast', { times, from })
  const periodMs = periodOf(episodes)
  return periodMs === null
    ? msg('finding.when.often', { times, from })
    : msg('finding.when.regularly', { times, seconds: count(Math.round(periodMs / 1000)) })
}
