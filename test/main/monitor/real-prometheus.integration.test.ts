import { createServer } from 'node:http'
import { Redis } from 'ioredis'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import type { Reading } from '../../../src/main/monitor/readings.ts'
import type { MonitorSpec } from '../../../src/shared/task/monitor.ts'
import { serve } from '../../support/answering-server.ts'
import { portOf } from '../../support/closing.ts'
import { type Prometheus, startNodeExporter, startPrometheus, startRedisExporter } from '../../support/prometheus.ts'
import { startRedis } from '../../support/redis.ts'
import { until } from '../../support/until.ts'
import { monitorOf, valuesOf } from './monitored.ts'

/** How Prometheus computes our series, by job. */
const EXPECTED = {
  node: {
    'host.cpu': 'sum(irate(node_cpu_seconds_total{mode!~"idle|iowait"}[5m])) / sum(irate(node_cpu_seconds_total[5m]))',
    'host.memory': '1 - node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes',
    'host.cores': 'count(count by (cpu) (node_cpu_seconds_total))',
  },
  redis: {
    'db.rate': 'irate(redis_commands_processed_total[5m])',
    'db.connections': 'redis_connected_clients',
    'db.query_time':
      '1000 * sum(irate(redis_commands_duration_seconds_total{cmd="eval"}[5m])) / sum(irate(redis_commands_total{cmd="eval"}[5m]))',
    'process.cpu':
      'irate(redis_cpu_user_main_thread_seconds_total[5m]) + irate(redis_cpu_sys_main_thread_seconds_total[5m])',
  },
}
const MARKUP = '<img src="x" onerror=alert(1)>} \\ 池'
const POOL = `hikaricp_connections_pending{pool=${JSON.stringify(MARKUP)}} 85\n`

const jobs: Record<string, () => Promise<string>> = {
  pool: async () => POOL,
  ending: async () => POOL,
  gate: async () => `${POOL}gate_waiting{lane="a"} 7\n`,
}
const exporters: Record<string, string> = {}
const started: { stop(): Promise<void> }[] = []
let prometheus: Prometheus

/** No two responses of an exporter are equal. To compare exactly, those that Prometheus gets are numbered and kept. */
const pages: string[] = []
const relay = createServer((request, response) => {
  jobs[request.url!.slice(1)]!().then(
    (page) => response.writeHead(200, { 'content-type': 'text/plain' }).end(`${page}page ${pages.push(page) - 1}\n`),
    () => response.destroy(),
  )
})

beforeAll(async () => {
  const redis = await startRedis()
  const client = new Redis(redis.url)
  started.push({ stop: async () => client.disconnect() }, redis)
  const work = (): Promise<unknown> => client.eval('for i = 1, 10000 do end', 0)
  await work()
  for (const [job, exporter] of Object.entries({
    node: await startNodeExporter(),
    redis: await startRedisExporter(redis.url),
  })) {
    started.push(exporter)
    exporters[job] = exporter.url
    jobs[job] = () => work().then(async () => (await fetch(exporter.url)).text())
  }
  const origin = `http://127.0.0.1:${await portOf(relay)}`
  prometheus = await startPrometheus(Object.fromEntries(Object.keys(jobs).map((job) => [job, `${origin}/${job}`])))
  started.push(prometheus)
})

afterAll(async () => {
  await Promise.all(started.map((program) => program.stop()))
  relay.close().closeAllConnections()
})

/** The first reading of a new monitor of Prometheus that has a value for `name`. */
function readJob(job: string, name: string, more: Partial<MonitorSpec> = {}): Promise<Reading> {
  return until(
    `${name} of ${job}`,
    async () => {
      const reading = await monitorOf(prometheus.url, {
        type: 'prometheus',
        ...more,
        labels: { job, ...more.labels },
      }).read()
      return typeof valuesOf(reading)[name] === 'number' && reading
    },
    { everyMs: 250 },
  )
}

/** When Prometheus scraped which page, in seconds. */
async function scrapesOf(job: string): Promise<{ at: number; page: number }[]> {
  const response = await fetch(`${prometheus.url}/api/v1/query?query=${encodeURIComponent(`page{job="${job}"}[1h]`)}`)
  const { data } = (await response.json()) as { data: { result: { values: [number, string][] }[] } }
  return (data.result[0]?.values ?? []).map(([at, page]) => ({ at, page: Number(page) }))
}

test('a restart of node_exporter gives a gap, and then the rate of the new process', async () => {
  let exporter = await startNodeExporter()
  onTestFinished(() => exporter.stop())
  const series = [{ name: 'scrapes', query: 'promhttp_metric_handler_requests_total{code="200"}' }]
  const monitor = monitorOf(exporter.url, { series })
  const clock = vi.spyOn(performance, 'now')
  onTestFinished(() => clock.mockRestore())
  const rates = []
  for (let second = 0; second < 7; second++) {
    if (second === 4) await exporter.stop()
    if (second === 5) exporter = await startNodeExporter(exporter.port)
    clock.mockReturnValue(second * 1000)
    const reading = await monitor.read()
    rates.push(reading.failed ? 'gap' : valuesOf(reading)['scrapes'])
  }
  expect(rates).toEqual([null, 1, 1, 1, 'gap', null, 1])
})

describe.each(Object.entries(EXPECTED))(
  'the values of the %s exporter agree with those of Prometheus',
  (job, queries) => {
    const names = Object.keys(queries)

    async function expectAgreement(reading: Reading, at: number): Promise<void> {
      for (const [name, query] of Object.entries(queries))
        expect(valuesOf(reading), name).toMatchObject({
          [name]: expect.closeTo(await prometheus.evaluate(query, at), 6),
        })
    }

    test('when they are read from the exporter', async () => {
      expect(Object.keys(valuesOf(await monitorOf(exporters[job]!).read()))).toEqual(expect.arrayContaining(names))
      await until('two scrapes', async () => (await scrapesOf(job)).length >= 2)
      const [first, second] = await scrapesOf(job)
      const waiting = [first!, second!]
      const clock = vi.spyOn(performance, 'now')
      onTestFinished(() => clock.mockRestore())
      const { url } = await serve(() => {
        const { at, page } = waiting.shift()!
        clock.mockReturnValue(Math.round((at - first!.at) * 1000))
        return pages[page]!
      })
      const monitor = monitorOf(url)
      await monitor.read()
      await expectAgreement(await monitor.read(), second!.at)
    })

    test('when they are read from Prometheus', async () => {
      const reading = await readJob(job, names[0]!, { series: [{ name: 'page', query: 'page' }] })
      expect(reading.recognized).toHaveLength(1)
      const scrape = (await scrapesOf(job)).find(({ page }) => page === valuesOf(reading)['page'])
      await expectAgreement(reading, scrape!.at)
    })
  },
)

test('markup in a label stays text both ways, and can be selected', async () => {
  const labels = { pool: MARKUP }
  const expected = [{ subject: expect.stringContaining(MARKUP), name: 'pool.waiting', value: 85 }]
  expect((await monitorOf((await serve(POOL)).url, { labels }).read()).values).toMatchObject(expected)
  expect((await readJob('pool', 'pool.waiting', { labels })).values).toMatchObject(expected)
})

test.each([
  ['sum(', 'parse error'],
  ['up[1m]', 'one number per series'],
])('PromQL is evaluated, and the query %s loses only its own series', async (query, reason) => {
  const series = [
    { name: 'wrong', query },
    { name: 'doubled', query: '2 * max(hikaricp_connections_pending)' },
    { name: 'scalar', query: '6 * 7' },
  ]
  const reading = await readJob('pool', 'doubled', { series })
  expect(valuesOf(reading)).toMatchObject({ doubled: 170, scalar: 42 })
  expect(reading.text).toMatch(new RegExp(`^The series wrong of the monitor shop .*${reason}`))
})

test('the series of a target that Prometheus cannot reach are gaps', async () => {
  await readJob('ending', 'pool.waiting')
  jobs['ending'] = () => Promise.reject(new Error('down'))
  const since = Date.now() / 1000
  const failed = `up{job="ending"} == 0 and timestamp(up) > ${since}`
  await until('a failed scrape', async () => (await prometheus.evaluate(failed)) === 0)
  // The series `up` of the job is still current.
  const reading = await readJob('ending', 'up', { series: [{ name: 'up', query: 'up' }] })
  expect(valuesOf(reading)).toEqual({ up: 0 })
})

test('Prometheus also returns unknown series that may hold waiting requests', async () => {
  const { others } = await until('the series', async () => {
    const reading = await readJob('gate', 'pool.waiting')
    return reading.others!.added.length > 1 && reading
  })
  const index = others!.added.findIndex(({ name }) => name === 'gate_waiting')
  expect(others!.added[index]!.subject).toContain('lane="a"')
  expect(others!.values[index]).toBe(7)
})
