import { describe, expect, it } from 'vitest'
import { seriesCharts, seriesRange } from '../../../src/shared/charts/series-charts.ts'
import type { SeriesInfo } from '../../../src/shared/results/monitoring.ts'
import { seriesTick, seriesValue } from '../../../src/shared/results/views/series-text.ts'
import { SIGNALS, type Signal } from '../../../src/shared/task/signals.ts'

const info = (signal: Signal, subject = ''): SeriesInfo => ({
  monitor: 'shop',
  subject,
  name: signal,
  signal,
  unit: SIGNALS[signal],
})

describe('the charts of the target', () => {
  it('show use, waiting and size of each pool together', () => {
    const series = [info('pool.size', 'a'), info('pool.waiting', 'a'), info('pool.used', 'a'), info('pool.used', 'b')]
    expect(seriesCharts(series, 'en')).toMatchObject([
      {
        title: 'Connection pool',
        subject: 'a',
        lines: [{ index: 2, isLimit: false }, { index: 1 }, { index: 0, name: 'Pool size', isLimit: true }],
      },
      { subject: 'b', lines: [{ index: 3 }] },
    ])
  })

  it('show every signal once', () => {
    const series = (Object.keys(SIGNALS) as Signal[]).map((signal) => info(signal))
    const indexes = seriesCharts(series, 'zh-CN').flatMap(({ lines }) => lines.map(({ index }) => index))
    expect(indexes.sort((a, b) => a - b)).toEqual([...series.keys()])
  })

  it('keep the names of the user and of signals of a newer version', () => {
    const series = [info('host.cpu'), { ...info('queue.length'), name: 'mails' }, info('gpu.busy' as Signal)]
    expect(seriesCharts(series, 'zh-CN').map(({ title }) => title)).toEqual(['mails', 'gpu.busy', '主机 CPU'])
  })

  it('leave a far limit off the axis, and include negative values', () => {
    const used = { isLimit: false, values: [-10, null, 100] }
    expect(seriesRange('', [used, { isLimit: true, values: [1e6] }]).max).toBeCloseTo(110)
    expect(seriesRange('', [used, { isLimit: true, values: [200] }]).max).toBeCloseTo(220)
    expect(seriesRange('', [used]).min).toBeCloseTo(-11)
  })

  it.each([
    [0.5, 'share', '50%', '50%'],
    [1, 'cores', '1 core', '1'],
    [0.25, 'cores', '0.25 cores', '0.25'],
    [2.5e9, 'bytes', '2.50 GB', '2.5 GB'],
    [-2e7, 'bytes/s', '−20.0 MB/s', '−20 MB'],
    [1500, 'ms', '1.50 s', '1.5 s'],
    [1500, '/s', '1,500/s', '1.5k'],
  ] as const)('write %d %s as %s', (value, unit, text, tick) => {
    expect([seriesValue(value, unit), seriesTick(value, unit), seriesValue(null, unit)]).toEqual([text, tick, '–'])
  })
})
