import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { readStatuses, ResponseTimes } from '../../../../../src/shared/results/counting/totals/response-times.ts'
import { Histogram, readCells } from '../../../../../src/shared/results/histogram.ts'
import { histogramOf } from '../../../samples.ts'

const response = fc.record({ us: fc.nat(5_000_000), status: fc.constantFrom(0, 200, 200, 200, 429) })

it('keeps the times of each status, however they are divided among seconds', async () => {
  await fc.assert(
    fc.property(fc.array(fc.array(response, { maxLength: 5 })), (seconds) => {
      const [live, received, merged] = [new ResponseTimes(), new ResponseTimes('sparse'), new ResponseTimes()]
      for (const second of seconds) {
        for (const { us, status } of second) live.record(us, status)
        received.mergeCells(readCells(live.encode()), readStatuses(live.encodeStatuses()))
        merged.merge(live)
        live.clear()
      }
      const encoded = (some: { us: number }[]): Uint8Array => histogramOf(some.map(({ us }) => us)).encode()
      const groups = [...Map.groupBy(seconds.flat(), ({ status }) => status)]
      for (const total of [received, merged]) {
        expect(total.encode()).toEqual(encoded(seconds.flat()))
        expect(new Map(total.byStatus().map(([status, times]) => [status, times.encode()]))).toEqual(
          new Map(groups.map(([status, some]) => [status, encoded(some)])),
        )
      }
    }),
  )
})

it('encodes only the status if there is just one', () => {
  const times = new ResponseTimes()
  for (const us of [10, 20]) times.record(us, 200)
  expect(times.encodeStatuses()).toBe(200)
})

it.each([0, 1, 100, 200, 20_000])('gives the same results in both layouts for %i values', (length) => {
  const values = Array.from({ length }, (_, i) => (i * 7919) % 100_003)
  const [recorded, merged] = [new Histogram('sparse'), new Histogram('sparse')]
  for (const us of values) recorded.record(us)
  for (const half of [0, 1]) merged.mergeEncoded(histogramOf(values.filter((_, i) => i % 2 === half)).encode())
  const results = (one: Histogram): unknown[] => [one.encode(), one.above(7919), one.percentile(50), one.percentile(99)]
  expect(results(recorded)).toEqual(results(histogramOf(values)))
  expect(results(merged)).toEqual(results(histogramOf(values)))
})
