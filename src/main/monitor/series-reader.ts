import type { Message } from '../../shared/messages/message.ts'
import { parseMetricSelector } from '../../shared/task/metric-selector.ts'
import type { CustomSeries, MonitorSpec } from '../../shared/task/monitor.ts'
import { SIGNALS } from '../../shared/task/signals.ts'
import { queryValues, SelectedSeries } from './custom-series.ts'
import { Instances } from './exporters/instances.ts'
import { labelFilter } from './exporters/label-filter.ts'
import type { Labels } from './exporters/raw-series.ts'
import { KNOWN_NAMES, recognize } from './exporters/recognize.ts'
import { ORIGIN_NAMES, Origins } from './origins.ts'
import { OtherSeriesReader } from './other-series.ts'
import { plainSubject } from './plain-subject.ts'
import { RateTracker } from './rate-tracker.ts'
import type { Scrape, SeriesValue } from './samples.ts'

export interface SeriesReading {
  /** The most useful first. */
  values: SeriesValue[]
  recognized: string[]
  /** Those of `recognized` whose exporter says that it cannot reach them. */
  down: string[]
  /** Why some values are missing or coarse. */
  problem?: Message | undefined
}

/** Turns the successive scrapes of one monitor into the values of its series. */
export class SeriesReader {
  /** The samples to keep of a scrape. */
  readonly names: ReadonlySet<string>
  /** PromQL for the server to evaluate. A scrape holds each result under the text of its query. */
  readonly queries: string[]
  /** All series of the last scrape, whatever their names. */
  readonly others = new OtherSeriesReader()
  private readonly selected: SelectedSeries[] = []
  private readonly queried: CustomSeries[] = []
  private readonly hasLabels: (labels: Labels) => boolean
  private readonly rates = new RateTracker()
  private readonly instances: Instances
  private readonly origins: Origins

  /** Throws if a selector has an invalid regular expression. */
  constructor(spec: MonitorSpec) {
    for (const series of spec.series ?? []) {
      const selector = parseMetricSelector(series.query)
      if (selector) this.selected.push(new SelectedSeries(series, selector))
      else this.queried.push(series)
    }
    this.names = new Set([...this.selected.flatMap(({ names }) => names), ...KNOWN_NAMES, ...ORIGIN_NAMES])
    this.instances = new Instances(spec.type === 'prometheus')
    this.origins = new Origins(spec, this.instances)
    this.queries = [...new Set(this.queried.map(({ query }) => query))]
    this.hasLabels = labelFilter(
      Object.entries(spec.labels ?? {}).map(([label, value]) => ({ label, operator: '=', value })),
    )
  }

  read(scrape: Scrape): SeriesReading {
    const marked = this.origins.mark(scrape)
    this.others.read(marked)
    const samples = new Map([...marked.samples].filter(([name]) => this.names.has(name)))
    const all = this.rates.next({ ...marked, samples }, (_, labels) => this.hasLabels(labels))
    const own = this.queried.flatMap((series) => queryValues(series, scrape.samples.get(series.query) ?? []))
    const known: SeriesValue[] = []
    const recognized = new Set<string>()
    const down = new Set<string>()
    for (const [instance, metrics] of this.instances.split(all)) {
      own.push(...this.selected.flatMap((series) => series.read(instance, metrics, scrape.types)))
      for (const { name, names, isDown, values } of recognize(metrics)) {
        recognized.add(name)
        if (isDown) {
          down.add(name)
          this.rates.discard(names.flatMap((sample) => metrics.get(sample) ?? []))
        }
        for (const { subject, signal, value } of values) {
          known.push({ subject: `${instance} ${subject}`.trim(), name: signal, signal, unit: SIGNALS[signal], value })
        }
      }
    }
    const values = ordered([...own, ...known].map((series) => ({ ...series, subject: plainSubject(series.subject) })))
    return { values, recognized: [...recognized], down: [...down], problem: this.origins.problem }
  }
}

/**
 * Lists the first subject of every name, then the second, and so on. A limit on the series then cuts off the hundredth
 * container, and not the only database. Removes duplicates.
 */
function ordered(values: SeriesValue[]): SeriesValue[] {
  const subjects = new Map<string, Set<string>>()
  const rounds: SeriesValue[][] = []
  for (const series of values) {
    const seen = subjects.get(series.name) ?? new Set()
    if (seen.has(series.subject)) continue
    const round = (rounds[seen.size] ??= [])
    round.push(Number.isFinite(series.value) ? series : { ...series, value: null })
    subjects.set(series.name, seen.add(series.subject))
  }
  return rounds.flat()
}
