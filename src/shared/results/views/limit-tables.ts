import { count, latency, percent } from '../../format.ts'
import { searchText } from '../../locales/capacity.ts'
import { wordsIn } from '../../locales/words.ts'
import type { Language } from '../../messages/message.ts'
import { maskUrl } from '../../task/masking.ts'
import type { CapacityHold, CapacityView } from '../capacity.ts'
import type { Summary } from '../summary.ts'
import { levelMark, levelName } from './capacity-levels.ts'
import { seriesFigures } from './series-figures.ts'
import { seriesName, seriesSource, seriesValue } from './series-text.ts'
import { stepRowsOf } from './step-rows.ts'

/** The steps and monitors of the two levels on either side of the limit of a search. */

export interface LimitTable {
  id: string
  title: string
  heads: string[]
  rows: string[][]
}

/** The level that is the answer, and the lowest one that has failed, as far as they exist. */
export function limitLevels({ holds, bounds }: Pick<CapacityView, 'holds' | 'bounds'>): CapacityHold[] {
  return [bounds.holds, bounds.failsAt].flatMap((level) => holds.findLast(({ rate }) => rate === level) ?? [])
}

/** What a search keeps of such a level, so that its report needs no run. */
export function levelDetails(summary: Summary): Pick<CapacityHold, 'steps' | 'monitored'> {
  // Logins are over before a level is measured.
  const executed = stepRowsOf(summary).filter((row) => row.count > 0)
  const steps = executed.map(({ scenario, step, count: requests, errors, times: { p50, p95 } }) => ({
    // A script names its requests by their URLs.
    name: [scenario ?? [], step?.replace(/https?:\/\/\S+/, (url) => maskUrl(url)) ?? []].flat().join(' › '),
    requests,
    errorRate: errors,
    p50,
    p95,
  }))
  const monitored = (summary.monitoring?.series ?? []).flatMap((series, i) => {
    const figures = seriesFigures(summary.points, i)
    return figures === null ? [] : { ...series, ...figures }
  })
  return { ...(steps.length > 0 && { steps }), ...(monitored.length > 0 && { monitored }) }
}

/** Each step or series has a row for each level, so that its figures stand one below the other. */
export function limitTables(view: CapacityView, language: Language): LimitTable[] {
  const words = wordsIn(language, searchText)
  const rowsOf = (cellsOf: (hold: CapacityHold) => string[][] | undefined): string[][] => {
    const rows = limitLevels(view).flatMap((hold) => {
      const load = `${levelMark(view, hold).shape} ${levelName(view, hold.rate, words)}`
      return (cellsOf(hold) ?? []).map(([name = '', ...figures]) => [name, load, ...figures])
    })
    return [...Map.groupBy(rows, ([name]) => name).values()].flat()
  }
  const heads = (...keys: ('step' | 'metric' | 'load' | 'number' | 'errors' | 'mean' | 'max')[]): string[] =>
    keys.map((key) => words(`capacity.${key}`))
  return [
    {
      id: 'steps',
      title: words('capacity.steps'),
      heads: [...heads('step', 'load', 'number', 'errors'), 'p50', 'p95'],
      rows: rowsOf(({ steps }) =>
        steps?.map((one) => [
          one.name,
          count(one.requests),
          percent(one.errorRate),
          latency(one.p50),
          latency(one.p95),
        ]),
      ),
    },
    {
      id: 'monitors',
      title: words('capacity.monitors'),
      heads: heads('metric', 'load', 'mean', 'max'),
      rows: rowsOf(({ monitored }) =>
        monitored?.map((one) => [
          `${seriesName(one, language)} (${seriesSource(one)})`,
          ...[one.mean, one.max].map((value) => seriesValue(value, one.unit, language)),
        ]),
      ),
    },
  ].filter(({ rows }) => rows.length > 0)
}
