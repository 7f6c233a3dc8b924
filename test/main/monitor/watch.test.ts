import { expect, onTestFinished, test, vi } from 'vitest'
import { keepReading } from '../../../src/main/monitor/monitor.ts'
import { failedReading, type Reading } from '../../../src/main/monitor/readings.ts'
import { probeMonitor, watchMonitors } from '../../../src/main/monitor/watch.ts'
import { serve } from '../../support/answering-server.ts'
import { entries } from '../../support/entries.ts'
import { refusingUrl } from '../../support/refusing-port.ts'
import { until, wait } from '../../support/until.ts'
import { listen, valuesOf } from './monitored.ts'

test('a monitor that is down has a problem, and one that hangs does not hold up the others', async () => {
  const urls = {
    hanging: await listen(() => {}),
    down: await refusingUrl(),
    up: (await serve('process_open_fds 7\n')).url,
  }
  const monitors = Object.entries(urls).map(([name, url]) => ({ name, url, interval: '20ms' }))
  const readings: Reading[] = []
  const of = (name: string): Reading[] => readings.filter(({ monitor }) => monitor === name)
  const watching = watchMonitors(entries.monitor, monitors, (reading) => readings.push(reading))
  onTestFinished(() => watching.stop())
  await until('readings', async () => of('down').length > 2 && of('up').length > of('hanging').length + 2)
  const count = readings.length
  await watching.stop()
  expect(readings).toHaveLength(count)
  expect(of('up').map(valuesOf)).toContainEqual({ 'process.files': 7 })
  expect(of('down').every(({ failed }) => failed)).toBe(true)
  expect(of('down')[0]!.problem).toMatchObject({ params: { monitor: 'down' } })
})

test('a probe reads twice, so that counters have a rate', async () => {
  const { url } = await serve('process_cpu_seconds_total 3\n')
  expect(valuesOf(await probeMonitor(entries.monitor, { name: 'shop', url }))).toEqual({ 'process.cpu': 0 })
})

test('a thread that fails becomes a problem of its monitors', async () => {
  const { text } = await probeMonitor(new URL('missing.js', import.meta.url), {
    name: 'shop',
    url: await refusingUrl(),
  })
  expect(text).toContain('The thread that reads the monitors has ended')
})

test('reads keep their rhythm until they are aligned, and those that a slow one has missed are left out', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance', 'Date'] })
  onTestFinished(() => void vi.useRealTimers())
  const began = performance.now()
  const starts: number[] = []
  const read = async (): Promise<Reading> => {
    await wait(starts.push(performance.now() - began) === 2 ? 2500 : 30)
    return failedReading('shop', '')
  }
  const schedule = keepReading({ intervalMs: 1000, read }, () => {})
  await vi.advanceTimersByTimeAsync(5500)
  expect(starts).toEqual([0, 1000, 4000, 5000])
  schedule.align(Date.now() - 2800)
  await vi.advanceTimersByTimeAsync(1500)
  expect(starts.slice(4)).toEqual([5700, 6700])
})
