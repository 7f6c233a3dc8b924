import type { Message } from '../messages/message.ts'
import type { Finding } from '../results/diagnosis.ts'
import type { Overload } from './evidence/overload.ts'
import { joined, type Cause, type Rule } from './rules/rule.ts'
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
import { outage } from './rules/outage.ts'
import { pool } from './rules/pool.ts'
import { proxy } from './rules/proxy.ts'
import { queue } from './rules/queue.ts'
import { lateRefusals, refusals } from './rules/refusals.ts'
import { serverTiming } from './rules/server-timing.ts'
import { unknown } from './rules/unknown.ts'
import { workers } from './rules/workers.ts'
import { failureCounter, place, waitingPlaceCause } from './rules/place.ts'
import { symptomText } from './symptom-text.ts'
import type { Second } from './evidence/timeline.ts'
import { busiestCore } from './rules/busiest-core.ts'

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
  proxy,
  queue,
  downstream,
  serverTiming,
  busiestCore,
  lateRefusals,
  outage,
  place,
  unknown,
]

/** The rules whose sentence names the queue. */
const PLACES: ReadonlySet<string> = new Set([place, pool, workers, proxy, queue].map(({ name }) => name))

/** The first finding says what was seen, then where the requests waited, then why. */
export function findingsOf(overload: Overload): Finding[] {
  const { slowdown, timeline } = overload
  const found: (Cause & { name: string })[] = []
  for (const { name, independentOf = [], worksFromStart = false, find } of RULES) {
    if (slowdown.shape === 'constant' && !worksFromStart) continue
    const [cause] = found.every((earlier) => independentOf.includes(earlier.name)) ? find(overload) : []
    if (cause !== undefined) found.push({ ...cause, name })
  }
  return found.slice(0, MAX_FINDINGS).map((cause, i) => {
    const parts = i === 0 ? withPlace(overload, cause) : [cause]
    const [first, ...others] = [
      ...(i === 0 ? [symptomText(slowdown, timeline)] : []),
      ...parts.map((one) => one.sentence),
    ]
    const series = parts.flatMap(({ evidence }) => evidence.map(({ index }) => index)).filter((index) => index >= 0)
    return finding(cause.name, joined(first!, ...others), slowdown.after, [...new Set(series)])
  })
}

/** Most causes are a place as well. A queue in front of them, or the counter of refusals, is named besides. */
function withPlace(overload: Overload, cause: Cause & { name: string }): Cause[] {
  if (cause.name === 'refusals') return [cause, ...failureCounter(overload)]
  const queue = overload.holders.find(({ meaning }) => meaning === 'queue')
  if (queue === undefined || PLACES.has(cause.name)) return [cause]
  return cause.evidence.some(({ index }) => index === queue.index)
    ? [cause]
    : [waitingPlaceCause(overload, queue), cause]
}

export function finding(rule: string, sentence: Message, seconds: readonly Second[], series: number[] = []): Finding {
  return { rule, text: sentence.text, sentence, series, fromMs: seconds[0]!.atMs - 1000, toMs: seconds.at(-1)!.atMs }
}
