import { parseTaggedMetric } from '../../../../shared/task/thresholds/tagged-metric.ts'
import { cell } from './csv-cell.ts'
import type { MetricTally } from '../../../../shared/results/sample.ts'

type Metric = Pick<MetricTally, 'name' | 'type'> & { isTime: boolean }

/** The files that k6 writes for `--out json` and `--out csv`: one line for each measured value. */

export type Tags = Record<string, string>

/** Values that were measured together. */
export interface Measurement {
  /** ISO 8601. */
  time: string
  values: readonly (readonly [metric: Metric, value: number])[]
  tags: Tags
}

export interface MeasurementFormat {
  write: (measurement: Measurement) => string
  /** Returns the line that precedes the first value of a metric. @param thresholds as in the options of a script. */
  declare?: (metric: Metric, thresholds: unknown) => string
}

export const K6_JSON: MeasurementFormat = {
  write({ time, values, tags }) {
    const end = `,"tags":${JSON.stringify(tags)}}}\n`
    return values
      .map(
        ([{ name }, value]) =>
          `{"metric":${JSON.stringify(name)},"type":"Point","data":{"time":"${time}","value":${value}${end}`,
      )
      .join('')
  },
  declare({ name, type, isTime }, written) {
    const all = new Map(Object.entries(Object(written) as Record<string, unknown>))
    const submetrics = [...new Set([...all.keys(), 'http_req_duration{expected_response:true}'])]
      .filter((key) => key.startsWith(`${name}{`))
      .map((key) => ({
        name: key,
        suffix: key.slice(name.length + 1, -1),
        tags: Object.fromEntries(parseTaggedMetric(key)?.tags ?? []),
      }))
    const contains = isTime ? 'time' : /^data_(sent|received)$/.test(name) ? 'data' : 'default'
    const thresholds = [all.get(name) ?? []].flat()
    const data = { name, type, contains, thresholds, submetrics: submetrics.length === 0 ? null : submetrics }
    return `${JSON.stringify({ type: 'Metric', data, metric: name })}\n`
  },
}

/** The metric that a line declares, if it does. */
export function declaredIn(line: string): string | undefined {
  return /^\{"type":"Metric","data":\{"name":"([^"]{1,200})"/.exec(line)?.[1]
}

const COLUMNS =
  'check error error_code expected_response group method name proto scenario service status subproto tls_version url'.split(
    ' ',
  )
export const K6_CSV_HEADER: string = `metric_name,timestamp,metric_value,${COLUMNS.join(',')},extra_tags,metadata\n`

export const K6_CSV: MeasurementFormat = {
  write({ time, values, tags }) {
    const seconds = Math.floor(Date.parse(time) / 1000)
    const extra = Object.entries(tags).flatMap(([name, value]) => (COLUMNS.includes(name) ? [] : `${name}=${value}`))
    const end = [...COLUMNS.map((name) => cell(tags[name] ?? null)), cell(extra.join('&')), '\n'].join(',')
    return values.map(([{ name }, value]) => `${cell(name)},${seconds},${value.toFixed(6)},${end}`).join('')
  },
}
