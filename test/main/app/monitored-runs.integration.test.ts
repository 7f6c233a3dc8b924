import { expect, onTestFinished, test } from 'vitest'
import { createApp, type App } from '../../../src/main/app/app.ts'
import { monitorWatcher } from '../../../src/main/app/nodes/monitor-watcher.ts'
import type { Reading } from '../../../src/main/monitor/readings.ts'
import { parseRunBundle } from '../../../src/shared/result-files/run-bundle.ts'
import { parseSummary } from '../../../src/shared/result-files/summary-schema.ts'
import type { Summary } from '../../../src/shared/results/summary.ts'
import { serve } from '../../support/answering-server.ts'
import { temporaryFolder } from '../../support/folder.ts'
import { entries } from '../../support/entries.ts'
import { monitoredTask } from '../../support/monitored-task.ts'
import { TIMEOUT, until } from '../../support/until.ts'

async function open(): Promise<App['api']> {
  const folder = temporaryFolder()
  const app = await createApp({ entries, dataDir: folder.path, allowSaturated: true })
  onTestFinished(() => app.close().finally(() => folder.remove()))
  return app.api
}

async function run(api: App['api'], spec: object): Promise<Summary> {
  const { id } = await api['task.create']({ spec: { name: 'shop', ...spec } })
  const { runId } = await api['task.start']({ id })
  await until('the end', async () => (await api['run.get']({ id: runId })).run.endedAt)
  return api['run.summary']({ id: runId })
}

test(
  'scenarios are watched as one run, which a series can stop, and whose series survive export and import',
  TIMEOUT,
  async () => {
    const [api, other, { url }, exporter] = await Promise.all([open(), open(), serve(), serve('process_open_fds 7\n')])
    const scenario = { request: { url }, load: { rate: 5, duration: '10m' } }
    const summary = await run(api, {
      scenarios: { a: scenario, b: scenario },
      monitors: [exporter.url],
      thresholds: ['monitor.process.files.max<5'],
      abortOnFail: true,
    })
    expect(summary).toMatchObject({ verdict: 'failed', thresholds: [{ value: 7 }] })
    expect(summary.scenarios?.filter((one) => 'monitoring' in one)).toEqual([])
    expect(summary.points.map(({ monitored }) => monitored)).toContainEqual([7])

    const text = JSON.stringify(await api['run.export']({ id: summary.run.id }))
    const { id } = await other['run.import']({ text })
    expect((await other['run.get']({ id })).monitoring?.series).toMatchObject([{ name: 'process.files' }])
    const json = JSON.stringify(await other['run.summary']({ id }))
    expect(parseSummary(json, 'a.json').points).toEqual(summary.points)
    const damaged = (file: string): string => file.replace('"monitored":[7]', '"monitored":["<b>"]')
    expect(() => parseSummary(damaged(json), 'a.json')).toThrow('monitored')
    expect(() => parseRunBundle(damaged(text))).toThrow(expect.objectContaining({ code: 'bad-input' }))
  },
)

test('a monitor that never answers gives one warning, and ends a capacity search that needs it', TIMEOUT, async () => {
  const [api, { url }, hanging] = await Promise.all([open(), serve(), serve(() => new Promise(() => undefined))])
  const thresholds = ['monitor.host.cpu.max<80%', 'rate>=0%']
  const spec = {
    name: 'shop',
    request: { url },
    load: { rate: 10, duration: '1s' },
    monitors: [hanging.url],
    thresholds,
  }
  await api['capacity.start']({ id: (await api['task.create']({ spec })).id, holdMs: 2000 })
  const search = await until('the end', async () =>
    (await api['capacity.list']({})).find(({ status }) => status !== 'running'),
  )
  expect(search).toMatchObject({ status: 'failed', holds: [{ outcome: 'failed' }] })
  const { ending } = await api['run.summary']({ id: search.holds[0]!.runId })
  expect(ending?.warnings.filter(({ kind }) => kind === 'monitor')).toHaveLength(1)
})

test('a master does not read a monitor whose host it may not reach', async () => {
  const [url, reading] = ['http://203.0.113.1/metrics', Promise.withResolvers<Reading>()]
  // This thread connects to nothing. It only reports that it was started.
  const thread = new URL('data:text/javascript,throw new Error()')
  const watch = monitorWatcher(thread, async () => ['other.test'])
  const watching = watch({ ...monitoredTask([]), monitors: [{ name: 'db', url }] }, 'run', reading.resolve)
  expect((await reading.promise).text).toContain('--allow-host 203.0.113.1')
  await watching.stop()
})

test('the queue of an unknown service is stored and named, for two scenarios of users who pause', TIMEOUT, async () => {
  const waiting: (() => void)[] = []
  const next = setInterval(() => waiting.shift()?.(), 100)
  onTestFinished(() => clearInterval(next))
  const [api, { url }, exporter] = await Promise.all([
    open(),
    serve(() => new Promise<string>((resolve) => waiting.push(() => resolve('')))),
    serve(async () => `# TYPE gate_queued gauge\ngate_queued{lane="a"} ${waiting.length}\n`),
  ])
  const scenario = {
    steps: [{ name: 'order', request: { url }, thinkTime: '200ms' }],
    load: { connections: 15, duration: '14s' },
  }
  const { diagnosis, monitoring, ending } = await run(api, {
    scenarios: { a: scenario, b: scenario },
    monitors: [{ name: 'gate', url: exporter.url }],
  })
  expect(diagnosis?.findings[0]?.text).toContain('Requests wait in "gate": gate_queued{lane="a"}')
  expect(monitoring?.series[diagnosis!.findings[0]!.series[0]!]).toMatchObject({ name: 'gate_queued', usual: 0 })
  expect(ending?.warnings.filter(({ kind }) => kind === 'monitor')).toEqual([])
})

test('the result says that a monitor has more series than are watched', TIMEOUT, async () => {
  const gauges = Array.from({ length: 5001 }, (_, i) => `queue{id="${i}"} 1\n`).join('')
  const [api, { url }, exporter] = await Promise.all([open(), serve(), serve(`# TYPE queue gauge\n${gauges}`)])
  const summary = await run(api, { request: { url }, load: { rate: 5, duration: '1s' }, monitors: [exporter.url] })
  expect(summary.monitoring?.monitors).toMatchObject([{ watched: 5000, partlyWatched: true }])
})
