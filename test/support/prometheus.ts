import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { endWithTests } from './end-with-tests.ts'
import { freePort, untilListens } from './ports.ts'
import { otherProgram } from './programs.ts'

export interface MetricsProgram {
  url: string
  port: number
  stop(): Promise<void>
}

export interface Prometheus extends MetricsProgram {
  /** The first result of a query, or NaN. @param at seconds since the epoch. */
  evaluate(query: string, at?: number): Promise<number>
}

async function start(program: string, flags: string[], path: string, givenPort?: number): Promise<MetricsProgram> {
  const port = givenPort ?? (await freePort())
  const child = endWithTests(
    spawn(otherProgram(program), [`--web.listen-address=127.0.0.1:${port}`, ...flags], { stdio: 'ignore' }),
  )
  await untilListens(child, port)
  const ended = once(child, 'exit')
  return {
    url: `http://127.0.0.1:${port}${path}`,
    port,
    async stop() {
      child.kill('SIGKILL')
      await ended
    },
  }
}

export function startNodeExporter(port?: number): Promise<MetricsProgram> {
  const flags = ['disable-defaults', 'cpu', 'meminfo'].map((name) => `--collector.${name}`)
  return start('prometheus-node-exporter', flags, '/metrics', port)
}

export function startRedisExporter(redisUrl: string): Promise<MetricsProgram> {
  return start('prometheus-redis-exporter', [`--redis.addr=${redisUrl}`], '/metrics')
}

/** Prometheus begins after 5 s, and then scrapes every second. @param jobs the URL of each job. */
export async function startPrometheus(jobs: Record<string, string>): Promise<Prometheus> {
  const folder = mkdtempSync(join(tmpdir(), 'stampede-prometheus-'))
  const file = join(folder, 'prometheus.yml')
  const configs = Object.entries(jobs).map(([name, url]) => ({
    job_name: name,
    metrics_path: new URL(url).pathname,
    static_configs: [{ targets: [new URL(url).host] }],
  }))
  writeFileSync(file, JSON.stringify({ global: { scrape_interval: '1s' }, scrape_configs: configs }))
  const server = await start('prometheus', [`--config.file=${file}`, `--storage.tsdb.path=${folder}/data`], '')
  return {
    ...server,
    stop: () => server.stop().then(() => rmSync(folder, { recursive: true, force: true })),
    async evaluate(query, at) {
      const body = new URLSearchParams({ query, time: String(at ?? '') })
      const response = await fetch(`${server.url}/api/v1/query`, { method: 'POST', body })
      const { data } = (await response.json()) as { data: { result: { value: [number, string] }[] } }
      return Number(data.result[0]?.value[1])
    },
  }
}
