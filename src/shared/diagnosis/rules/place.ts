import { count, rate } from '../../format.ts'
import { msg } from '../../messages/en/findings.ts'
import type { Message } from '../../messages/message.ts'
import { recognizedSignal } from '../../results/views/series-text.ts'
import { seriesSource, type Overload, type Watched } from '../evidence/overload.ts'
import type { Holder } from '../evidence/place.ts'
import { areKeptLonger, fullSlots, IN_USE, SLOT_KINDS, type SlotKind } from '../evidence/slots.ts'
import { lastPart } from '../evidence/slowdown.ts'
import { mean } from '../evidence/statistics.ts'
import { labelledSeriesName } from '../../results/counting/series/series-names.ts'
import { joined, type Cause, type Rule } from './rule.ts'

const FULL_CACHE = 0.9

/** A series shows where the requests waited, or who turned them away, but no rule says why. */
export const place: Rule = {
  name: 'place',
  worksFromStart: true,
  find: (overload) => {
    const { symptom, shape } = overload.slowdown
    const waiting = overload.holders.slice(0, 1).map((holder) => withSurroundings(overload, holder))
    if (symptom.kind === 'errors') return [...failureCounter(overload), ...waiting]
    const silent = shape === 'episodes' ? overload.places.silentMonitors() : []
    return [
      ...waiting,
      ...silent.map((monitor) => ({ sentence: msg('finding.place.silent', { monitor }), evidence: [] })),
    ]
  },
}

/** Says where requests waited, and nothing about why. */
export function waitingPlaceCause(overload: Overload, { index, info, meaning, count: waiting }: Holder): Cause {
  const series = overload.at(index)
  const figures = { source: seriesSource(info), count: count(Math.max(1, Math.round(waiting))) }
  const kind = slotKindOf(info)
  if (kind !== undefined) {
    const slots = [overload.beside(series, IN_USE[kind]), overload.beside(series, `${kind}.size`)]
    return { sentence: msg(`finding.place.${kind}`, figures), evidence: [series, ...slots] }
  }
  switch (recognizedSignal(info)) {
    case 'queue.length':
      return { sentence: msg('finding.place.knownQueue', figures), evidence: [series] }
    case 'model.waiting':
      return modelQueueCause(overload, series, figures)
    case 'db.lock_waits':
    case 'db.active':
      return { sentence: msg('finding.place.database', figures), evidence: [series] }
    case null: {
      const named = { monitor: info.monitor, series: labelledSeriesName(info), count: figures.count }
      return {
        sentence: msg(meaning === 'queue' ? 'finding.place.queue' : 'finding.place.behind', named),
        evidence: [series],
      }
    }
    default:
      return { sentence: msg('finding.place.knownBehind', figures), evidence: [series] }
  }
}

/** A model admits requests as long as it has a free slot and room in its KV cache. */
function modelQueueCause(overload: Overload, waiting: Watched, figures: { source: string; count: string }): Cause {
  const [running, cache] = [overload.beside(waiting, 'model.running'), overload.beside(waiting, 'model.cache')]
  const more = [
    ...(running.max >= 1 ? [msg('finding.model.running', { count: count(running.max) })] : []),
    ...(cache.after >= FULL_CACHE ? [msg('finding.model.cache')] : []),
  ]
  return { sentence: joined(msg('finding.place.model', figures), ...more), evidence: [waiting, running, cache] }
}

function slotKindOf({ signal }: Holder['info']): SlotKind | undefined {
  return SLOT_KINDS.find((kind) => signal === `${kind}.waiting`)
}

/** Adds what narrows the place down, or leads on to the cause. */
function withSurroundings(overload: Overload, holder: Holder): Cause {
  const { sentence, evidence } = waitingPlaceCause(overload, holder)
  const { monitor } = holder.info
  const kind = slotKindOf(holder.info)
  const more: Message[] = []
  if (kind !== undefined) {
    const slots = fullSlots(overload, kind).find(({ waiting }) => waiting.index === holder.index)
    if (slots !== undefined && areKeptLonger(overload, slots)) more.push(msg(`finding.heldLonger.${kind}`))
    if (kind === 'pool' && !watchesDatabase(overload)) more.push(msg('finding.watchDatabase'))
  }
  if (holder.meaning === 'queue') return { sentence: joined(sentence, ...more), evidence }
  const holding = new Set(overload.holders.map(({ info }) => info.monitor))
  const unaffected = overload.places.unaffected().find(({ info }) => !holding.has(info.monitor))
  const silent = overload.places.silentMonitors().find((other) => other !== monitor)
  if (silent !== undefined) more.push(msg('finding.place.silent', { monitor: silent }))
  else if (unaffected !== undefined) more.push(msg('finding.place.before', { monitor: unaffected.info.monitor }))
  return { sentence: joined(sentence, ...more), evidence: [...evidence, overload.at(unaffected?.index ?? -1)] }
}

/** Adds the queue to the words for a full pool or busy workers. */
export function withQueue(overload: Overload, full: Message, waiting: Watched): Message {
  if (!(waiting.max >= 1)) return full
  // Some pools count a wait only when it ends. The highest of those values is no number of requests, but their mean is.
  const values = overload.valuesOf(waiting, lastPart(overload.slowdown.after))
  return values.every(Number.isInteger)
    ? msg('finding.andWaited', { full, count: count(waiting.max) })
    : msg('finding.andAboutWaited', { full, count: count(Math.max(1, Math.round(mean(values)))) })
}

export function watchesDatabase(overload: Overload): boolean {
  return overload.all('db.query_time', 'db.active').length > 0
}

/** The counter of the target that counted the failures. */
export function failureCounter(overload: Overload): Cause[] {
  if (overload.slowdown.symptom.kind !== 'errors') return []
  return overload.places
    .failureCounters()
    .filter(({ info }) => recognizedSignal(info) === null)
    .slice(0, 1)
    .map(({ index, info, count: perSecond }) => ({
      sentence: msg('finding.place.failures', {
        monitor: info.monitor,
        series: labelledSeriesName(info),
        rate: rate(perSecond, '/s'),
      }),
      evidence: [overload.at(index)],
    }))
}
