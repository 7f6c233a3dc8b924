import { latency } from '../../../../shared/format.ts'
import { msg } from '../../../../shared/messages/en/findings.ts'
import type { Message } from '../../../../shared/messages/message.ts'
import type { Signal } from '../../../../shared/task/signals.ts'
import type { Change, Overload, Watched } from '../evidence/overload.ts'
import type { Rule } from './rule.ts'
import { TOTAL_TIME } from './server-timing.ts'

/** For each area its signal, and when a series is clearly fine. Between that and a finding, nothing is claimed. */
const AREAS = [
  [
    'hostCpu',
    'host.cpu',
    (cpu, overload) => cpu.after < 0.75 && !(overload.beside(cpu, 'host.busiest_core').after > 0.9),
  ],
  ['processCpu', 'process.cpu', ({ after }) => after < 0.2],
  ['pool', 'pool.waiting', ({ max }) => max < 1],
  ['workers', 'workers.busy', (busy, overload) => busy.max < 0.8 * overload.beside(busy, 'workers.size').after],
  ['database', 'db.query_time', isSteady],
  ['locks', 'db.lock_waits', ({ max }) => max < 1],
  ['downstream', 'downstream.time', isSteady],
  ['disk', 'host.disk', ({ after }) => after < 0.5],
  ['gc', 'runtime.gc', ({ after }) => after < 0.1],
] as const satisfies [string, Signal, (series: Watched, overload: Overload) => boolean][]

const MAX_SUGGESTIONS = 4

/** No rule holds. Says where the time was spent, what is ruled out, and what to watch next. */
export const unknown: Rule = {
  name: 'unknown',
  find: (overload) => {
    const areas = AREAS.map(([name, signal, isFine]) => {
      const series = overload.all(signal)
      const isWatched = series.length > 0
      return {
        name: msg(`finding.area.${name}`),
        isWatched,
        isFine: isWatched && series.every((one) => isFine(one, overload)),
      }
    })
    const sentence = [
      msg('finding.unknown'),
      ...placeOfDelay(overload),
      ...listed(
        'finding.ruledOut',
        areas.filter(({ isFine }) => isFine),
      ),
      ...listed(
        'finding.notRuledOut',
        areas.filter(({ isWatched, isFine }) => isWatched && !isFine),
      ),
      ...listed('finding.watchNext', areas.filter(({ isWatched }) => !isWatched).slice(0, MAX_SUGGESTIONS)),
    ].reduce((first, second) => msg('finding.sentences', { first, second }))
    return [{ sentence, evidence: [] }]
  },
}

function isSteady({ before, after }: Change): boolean {
  return after <= 1.5 * before + 1
}

function listed(key: `finding.${'ruledOut' | 'notRuledOut' | 'watchNext'}`, areas: { name: Message }[]): Message[] {
  const names = areas.map(({ name }) => name)
  return names.length === 0
    ? []
    : [msg(key, { list: names.reduce((first, second) => msg('finding.list', { first, second })) })]
}

function placeOfDelay(overload: Overload): Message[] {
  const times = [...overload.timings().filter(({ name }) => TOTAL_TIME.test(name)), ...overload.all('server.time')]
  const slow = times.find((time) => overload.explains(time))
  if (slow !== undefined) return [msg('finding.inside', { before: latency(slow.before), after: latency(slow.after) })]
  const isOutside = overload.knee.symptom.kind === 'p50' && times.every(isSteady)
  return isOutside ? times.slice(0, 1).map(({ after }) => msg('finding.outside', { time: latency(after) })) : []
}
