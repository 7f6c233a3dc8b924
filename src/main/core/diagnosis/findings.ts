import { count, latency, percent, rate, significant, unitPer } from '../../../shared/format.ts'
import { msg } from '../../../shared/messages/en/findings.ts'
import type { Message } from '../../../shared/messages/message.ts'
import type { Finding } from '../../../shared/results/diagnosis.ts'
import { lastPart } from './evidence/knee.ts'
import type { Overload } from './evidence/overload.ts'
import type { Cause, Rule } from './rules/rule.ts'
import { connectionLimit } from './rules/connection-limit.ts'
import { cpuLimit } from './rules/cpu-limit.ts'
import { database } from './rules/database.ts'
import { disk } from './rules/disk.ts'
import { downstream } from './rules/downstream.ts'
import { eventLoop } from './rules/event-loop.ts'
import { hostCpu } from './rules/host-cpu.ts'
import { locks } from './rules/locks.ts'
import { memory } from './rules/memory.ts'
import { oneCore } from './rules/one-core.ts'
import { openFiles } from './rules/open-files.ts'
import { pool } from './rules/pool.ts'
import { queue } from './rules/queue.ts'
import { lateRefusals, refusals } from './rules/refusals.ts'
import { serverTiming } from './rules/server-timing.ts'
import { unknown } from './rules/unknown.ts'
import { workers } from './rules/workers.ts'
import { mean, median } from './evidence/statistics.ts'
import type { Second, Timeline } from './evidence/timeline.ts'
import { busiestCore } from './rules/busiest-core.ts'

type Units = Pick<Timeline, 'unit' | 'shownPer'>

export const MAX_FINDINGS = 3

/** Queues spread towards the caller, so each rule comes before those that would match its effects. */
const RULES: readonly Rule[] = [
  refusals,
  memory,
  cpuLimit,
  oneCore,
  hostCpu,
  disk,
  eventLoop,
  openFiles,
  locks,
  database,
  connectionLimit,
  pool,
  workers,
  queue,
  downstream,
  serverTiming,
  busiestCore,
  lateRefusals,
  unknown,
]

/** The first finding begins with the knee. */
export function findingsOf(overload: Overload, units: Units): Finding[] {
  const found: (Cause & { name: string })[] = []
  for (const { name, independentOf = [], find } of RULES) {
    const [cause] = found.every((earlier) => independentOf.includes(earlier.name)) ? find(overload) : []
    if (cause !== undefined) found.push({ ...cause, name })
  }
  return found.slice(0, MAX_FINDINGS).map(({ name, sentence, evidence }, i) =>
    finding(
      name,
      i === 0 ? msg('finding.sentences', { first: kneeText(overload, units), second: sentence }) : sentence,
      overload.knee.after,
      evidence.map(({ index }) => index).filter((index) => index >= 0),
    ),
  )
}

export function finding(rule: string, sentence: Message, seconds: readonly Second[], series: number[] = []): Finding {
  return { rule, text: sentence.text, sentence, series, fromMs: seconds[0]!.atMs - 1000, toMs: seconds.at(-1)!.atMs }
}

export function loadText(load: number, { unit, shownPer }: Units): Message | string {
  return unit === 'users'
    ? msg('finding.users', { count: count(load) })
    : rate(shownPer === undefined ? significant(load) : load, unitPer(unit, shownPer))
}

function kneeText({ knee: { symptom, at, before, after, isFirst } }: Overload, units: Units): Message {
  const from = loadText(at.load, units)
  const { step } = symptom
  const load =
    step === undefined ? from : msg(isFirst === true ? 'finding.firstIn' : 'finding.alsoIn', { load: from, step })
  const worst = lastPart(after).map(symptom.valueOf)
  if (symptom.kind === 'silence') return msg('finding.knee.silence', { load })
  if (symptom.kind === 'errors') return msg('finding.knee.errors', { load, share: percent(mean(worst)) })
  const usual = median(before.map(symptom.valueOf))
  return msg('finding.knee.slow', {
    load,
    percentile: symptom.kind,
    before: latency(usual),
    after: latency(median(worst)),
  })
}
