import { expect, test } from 'vitest'
import { labelledSeriesName } from '../../../src/shared/results/counting/series/series-names.ts'
import { MAX_OTHER_SERIES } from '../../../src/main/monitor/limits.ts'
import { LabelSets } from '../../../src/main/monitor/label-sets.ts'
import { mayBeOther, OtherSeriesReader } from '../../../src/main/monitor/other-series.ts'
import { TextParser } from '../../../src/main/monitor/text-parser.ts'

/** The figures after reading these pages, one second apart. */
function figuresOf(...pages: string[]): Record<string, number> {
  const [reader, labelSets] = [new OtherSeriesReader(), new LabelSets()]
  const readings = pages.map((page, second) => {
    const parser = new TextParser(new Set(), labelSets, false, mayBeOther)
    parser.write(Buffer.from(page))
    reader.read({ at: 1000 * second, ...parser.end() })
    return reader.take()
  })
  const named = readings.flatMap(({ added }) => added)
  return Object.fromEntries(named.map((series, i) => [labelledSeriesName(series), readings.at(-1)!.values[i]!]))
}

const gauge = (line: string): string => `# TYPE ${line.split(/[{ ]/)[0]} gauge\n${line}\n`

test('a gauge is watched from its first value other than 0', () => {
  expect(figuresOf(gauge('a 0') + gauge('b 0'), gauge('a 0') + gauge('b 3'))).toEqual({ b: 3 })
})

test('a time counter gives seconds per second, also added up over its labels', () => {
  const page = (n: number): string => `a_milliseconds_sum{c="1"} ${2000 * n}\na_milliseconds_sum{c="2"} ${500 * n}\n`
  expect(figuresOf(page(1), page(2))).toEqual({
    'rate(a_milliseconds_sum{c="1"}) / 1000': 2,
    'rate(a_milliseconds_sum{c="2"}) / 1000': 0.5,
    'sum(rate(a_milliseconds_sum)) / 1000': 2.5,
  })
})

test('of other counters, only those of failures are watched', () => {
  const page = (n: number): string => `a_total{code="200"} ${n}\na_total{code="503"} ${n}\nb_rejected_total ${n}\n`
  expect(Object.keys(figuresOf(page(1), page(5)))).toEqual(['rate(a_total{code="503"})', 'rate(b_rejected_total)'])
})

test('a series without a type is a gauge only once it has fallen', () => {
  expect(figuresOf('a 1\nb 1', 'a 5\nb 5', 'a 9\nb 4')).toEqual({ b: 4 })
})

test('limits, sizes, buckets, idle things, CPU time and invalid lines are left out', () => {
  const page = (n: number): string =>
    ['queue_max', 'queue_bytes', 'workers{state="idle"}', 'last_seconds']
      .map((name) => gauge(`${name} ${n}`))
      .join('') + `wait_seconds_bucket{le="1"} ${n}\nprocess_cpu_seconds_total ${n}\nbroken{a=} 1\n`
  expect(figuresOf(page(1), page(2))).toEqual({})
})

test('labels lose the parameters and credentials of URLs', () => {
  expect(figuresOf(gauge('a{url="https://me:secret@shop/x?token=secret"} 1'))).toEqual({ 'a{url="https://shop/x"}': 1 })
})

test('labels that keep changing do not make the list grow without a limit', () => {
  const page = (n: number): string =>
    `# TYPE a gauge\n${Array.from({ length: 3000 }, (_, i) => `a{id="${n}-${i}"} 1\n`).join('')}`
  expect(Object.keys(figuresOf(...[1, 2, 3, 4, 5].map(page)))).toHaveLength(MAX_OTHER_SERIES)
})

test.each([
  [MAX_OTHER_SERIES - 1, 1, false],
  [MAX_OTHER_SERIES + 1, 1, true],
  [2 * MAX_OTHER_SERIES + 1, 0, true],
])('of %d series with the value %d, some are left out: %s', (length, value, isPartial) => {
  const parser = new TextParser(new Set(), new LabelSets(), false, mayBeOther)
  parser.write(Buffer.from(Array.from({ length }, (_, i) => gauge(`a${i} ${value}`)).join('')))
  const reader = new OtherSeriesReader()
  reader.read({ at: 0, ...parser.end() })
  expect(reader.take().isPartial).toBe(isPartial)
})
