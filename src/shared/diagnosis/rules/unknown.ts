import { latency } from '../../format.ts'
import { msg } from '../../messages/en/findings.ts'
import type { Message } from '../../messages/message.ts'
import type { Signal } from '../../task/signals.ts'
import type { Change, Overload, Watched } from '../evidence/overload.ts'
import type { Unaffected } from '../evidence/place.ts'
import { known, median } from '../evidence/statistics.ts'
import { slowConnectMs } from './generator.ts'
import { joined, type Rule } from './rule.ts'
import { TOTAL_TIME } from './server-timing.ts'

/** For each area its signal, and when a series is clearly fine. Between that and a finding, nothing is claimed. */
const AREAS = [
  [
    'hostCpu',
    'host.cpu',
    (cpu, overload) => cpu.after < 0.75 && !(overload.beside(cpu, 'host.busiest_core').after > 0.9),
  ],
  ['processCpu', 'process.cpu', isFarFromLimit],
  ['pool', 'pool.waiting', ({ max }) => max < 1],
  ['workers', 'workers.busy', (busy, overload) => busy.max < 0.8 * overload.beside(busy, 'workers.size').after],
  ['database', 'db.query_time', isSteady],
  ['locks', 'db.lock_waits', hasNoLockWaits],
  ['downstream', 'downstream.time', isSteady],
  ['disk', 'host.disk', ({ after }) => after < 0.5],
  ['gc', 'runtime.gc', ({ after }) => after < 0.1],
] as const satisfies [string, Signal, (series: Watched, overload: Overload) => boolean][]

const MAX_SUGGESTIONS = 4

/** No rule holds. Says where the time was spent, what is ruled out, and what to watch next. */
export const unknown: Rule = {
  name: 'unknown',
  worksFromStart: true,
  find: (overload) => {
    const areas = AREAS.map(([name, signal, isFine]) => {
      const series = overload.all(signal)
      const isWatched = series.length > 0
      return {
        name: msg(`finding.area.${name}`),
        isWatched,
        isFine: isWatched && series.every((one) => wasReadOften(one, overload) && isFine(one, overload)),
      }
    })
    const unaffected = overload.places.unaffected()
    const sentence = joined(
      msg('finding.unknown'),
      ...placeOfDelay(overload, unaffected),
      ...listed(
        'finding.ruledOut',
        areas.filter(({ isFine }) => isFine),
      ),
      ...listed(
        'finding.notRuledOut',
        areas.filter(({ isWatched, isFine }) => isWatched && !isFine),
      ),
      ...(overload.timeline.partlyWatched ?? []).map((monitor) => msg('finding.partlyWatched', { monitor })),
      ...listed('finding.watchNext', areas.filter(({ isWatched }) => !isWatched).slice(0, MAX_SUGGESTIONS)),
    )
    return [{ sentence, evidence: unaffected.slice(0, 1).map(({ index }) => overload.at(index)) }]
  },
}

/** A series that was hardly read while the target was slow, or repeats an older reading, could not have shown anything. */
function wasReadOften(series: Watched, overload: Overload): boolean {
  const { after, episodes = [after] } = overload.slowdown
  const intervalMs = overload.timeline.intervalsMs?.[series.monitor] ?? 1000
  const lengthMs = 1000 * median(episodes.map(({ length }) => length))
  return overload.valuesOf(series, after).length >= 0.7 * after.length && lengthMs >= 3 * intervalMs
}

function isFarFromLimit(cpu: Watched, overload: Overload): boolean {
  const [limit, throttled] = [overload.beside(cpu, 'process.cpu_limit'), overload.beside(cpu, 'process.throttled')]
  return cpu.after < 0.2 && !(cpu.after > limit.after / 2) && !(throttled.after > 0.05)
}

/** Without waits for tables, a database counts only some kinds of locks. A session that waits for any other is still active. */
function hasNoLockWaits(waits: Watched, overload: Overload): boolean {
  const active = overload.beside(waits, 'db.active')
  return (
    waits.max < 1 && (overload.beside(waits, 'db.table_lock_waits').max < 1 || active.after <= 2 * active.before + 1)
  )
}

/** A time is the mean of the operations that ended, so a stall shows only in its last second. */
function isSteady({ before, after, max }: Change, { slowdown }: Overload): boolean {
  return (slowdown.shape === 'episodes' ? max : after) <= 1.5 * before + 1
}

function listed(key: `finding.${'ruledOut' | 'notRuledOut' | 'watchNext'}`, areas: { name: Message }[]): Message[] {
  const names = areas.map(({ name }) => name)
  return names.length === 0
    ? []
    : [msg(key, { list: names.reduce((first, second) => msg('finding.list', { first, second })) })]
}

function placeOfDelay(overload: Overload, unaffected: readonly Unaffected[]): Message[] {
  const connectMs = slowConnectMs(overload)
  if (connectMs !== null) return [msg('finding.connecting', { time: latency(connectMs) })]
  const times = [...overload.timings().filter(({ name }) => TOTAL_TIME.test(name)), ...overload.all('server.time')]
  const slow = times.find((time) => overload.explains(time))
  if (slow !== undefined) return [msg('finding.inside', { before: latency(slow.before), after: latency(slow.after) })]
  if (overload.slowdown.symptom.kind !== 'p50' || !times.every((time) => isSteady(time, overload))) return []
  const [ms] = known([...times.map(({ after }) => after), ...unaffected.map((one) => one.ms)])
  if (ms !== undefined) return [msg('finding.outside', { time: latency(ms) })]
  return unaffected.slice(0, 1).map(({ info: { monitor } }) => msg('finding.place.before', { monitor }))
}
