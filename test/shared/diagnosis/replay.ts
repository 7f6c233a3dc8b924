import { readFileSync } from 'node:fs'
import type { Second, Timeline } from '../../../src/shared/diagnosis/evidence/timeline.ts'
import { FoundSeries } from '../../../src/shared/results/counting/series/found-series.ts'
import { LabelSets } from '../../../src/main/monitor/label-sets.ts'
import { mayBeOther, OtherSeriesReader } from '../../../src/main/monitor/other-series.ts'
import { TextParser } from '../../../src/main/monitor/text-parser.ts'
import { heatOf } from '../../../src/shared/results/heat.ts'
import { Histogram } from '../../../src/shared/results/histogram.ts'
import type { SeriesInfo } from '../../../src/shared/results/monitoring.ts'
import type { Point } from '../../../src/shared/results/summary.ts'

/** Every series of the exporters of a recorded run that changed: its value before the run, and after each second. */
interface Scraped {
  fastestMs: number[]
  series: { name: string; type: string; values: (number | null)[] }[]
}

const read = <T>(path: string): T => JSON.parse(readFileSync(new URL(path, import.meta.url), 'utf8')) as T

export const recorded = (name: string): Timeline => read(`recorded/${name}.json`)

/** A recorded run with the series that a master finds among all those of its exporters. */
export function replayed(name: string): Timeline {
  const timeline = recorded(name)
  const { fastestMs, series } = read<Scraped>(`scraped/${name}.json`)
  const steps = Object.keys(timeline.seconds[5]!.steps ?? { '': 0 })
  const byMonitor = Map.groupBy(series, (one) => one.name.split(': ')[0]!)
  const textsAt = (second: number): [string, string][] =>
    [...byMonitor].map(([monitor, ofMonitor]) => [
      monitor,
      ofMonitor
        .flatMap(({ name: whole, type, values }) => {
          const sample = whole.slice(monitor.length + 2)
          return values[second] === null ? [] : `# TYPE ${sample.split('{')[0]} ${type}\n${sample} ${values[second]}\n`
        })
        .join(''),
    ])
  const fastest = Object.fromEntries(steps.map((step, i) => [step, fastestMs[i]!]))
  return withFound({ ...timeline, fastestMs: fastest }, textsAt)
}

/** Passes the texts of each second through the code that a run uses, and adds the series that it finds. */
export function withFound(
  timeline: Timeline,
  textsAt: (second: number) => [monitor: string, text: string][],
): Timeline {
  const series: SeriesInfo[] = [...timeline.series]
  const found = new FoundSeries([], () => false)
  const readers = new Map<string, [OtherSeriesReader, LabelSets]>()
  const readAt = (second: number): Map<string, Float32Array> =>
    new Map(
      textsAt(second).map(([monitor, text]) => {
        const [reader, labelSets] = readers.get(monitor) ?? [new OtherSeriesReader(), new LabelSets()]
        readers.set(monitor, [reader, labelSets])
        const parser = new TextParser(new Set(), labelSets, false, mayBeOther)
        parser.write(Buffer.from(text))
        reader.read({ at: 1000 * second, ...parser.end() })
        const reading = reader.take()
        found.name(monitor, reading)
        return [monitor, reading.values]
      }),
    )
  readAt(0)
  const seconds = timeline.seconds.map((second) => {
    const monitored = timeline.series.map((_, i) => second.monitored?.[i] ?? null)
    for (const [info, value] of found.closeSecond(pointOf(second), readAt(second.atMs / 1000))) {
      if (!series.includes(info)) series.push(info)
      monitored[series.indexOf(info)] = value
    }
    return { ...second, monitored }
  })
  return { ...timeline, series, seconds }
}

/** The same run, as if the table knew none of its exporters. */
export function withoutKnown(timeline: Timeline): Timeline {
  const kept = timeline.series.flatMap(({ usual }, i) => (usual === undefined ? [] : [i]))
  return {
    ...timeline,
    series: kept.map((i) => timeline.series[i]!),
    seconds: timeline.seconds.map((second) => ({
      ...second,
      monitored: kept.map((i) => second.monitored?.[i] ?? null),
    })),
  }
}

function pointOf(second: Second): Point {
  const parts = Object.values(second.steps ?? { second })
  const times = new Histogram()
  for (const { completed, p50, p95 } of parts)
    for (let i = 0; i < completed && p50 !== null; i++) {
      const slope = Math.min((p95! - p50) / 0.45, 2 * i < completed ? 2 * p50 : Infinity)
      times.record(Math.round(1000 * (p50 + ((i + 0.5) / completed - 0.5) * slope)))
    }
  const requests = second.steps && times.count + (second.unanswered ?? 0)
  return {
    ...second,
    heat: heatOf(times),
    started: Math.round(second.load),
    cancelled: 0,
    requests,
  } as unknown as Point
}
