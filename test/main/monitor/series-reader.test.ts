import { describe, expect, it } from 'vitest'
import { SeriesReader } from '../../../src/main/monitor/series-reader.ts'
import { readAll, valuesOf } from './exporters/scrapes.ts'

const overTime = (name: string, table: string): unknown[] => readAll(table).map((reading) => valuesOf(reading)[name])

describe('rates', () => {
  it('see the reset of one counter although the sum grows', () => {
    const table = `pg_stat_database_xact_commit{datname="a"} 10 20 3
                   pg_stat_database_xact_commit{datname="b"} 0 100 200`
    expect(overTime('db.rate', table)).toEqual([null, 110, 103])
  })

  it.each(['before', 'after'])('stay within 10 %% if a busy target delays its answers %s measuring', (when) => {
    const reader = new SeriesReader({ name: 'shop', url: 'http://shop.test/metrics' })
    const rates = [...Array(10).fill(5), 450, 20, 700, 300, 800, 5, 5].map((tookMs, second) => {
      const value = second + (when === 'before' ? tookMs / 1000 : 0)
      const samples = new Map([['process_cpu_seconds_total', [{ labels: {}, value }]]])
      return reader.read({ at: second * 1000 + tookMs, tookMs, samples, types: new Map() }).values[0]!.value!
    })
    expect(rates.slice(1).filter((cores) => Math.abs(cores - 1) > 0.1)).toEqual([])
  })

  it('do not take a small step back for a reset', () => {
    expect(overTime('process.cpu', 'process_cpu_seconds_total 5000 4999 5000')).toEqual([null, null, 1])
  })

  it('have no peak when a series appears or disappears', () => {
    const table = `pg_stat_database_xact_commit{datname="a"} 0 10 20 30
                   pg_stat_database_xact_commit{datname="b"} - 9000 9005 -`
    expect(overTime('db.rate', table)).toEqual([null, 10, 15, 10])
  })

  it('use the timestamps of samples, and stay until the next sample', () => {
    expect(overTime('process.cpu', 'process_cpu_seconds_total 0@0 0@0 3@15 3@15 18@30')).toEqual([
      null,
      null,
      0.2,
      0.2,
      1,
    ])
  })

  it('end when a timestamp stands still for two minutes', () => {
    expect(overTime('process.cpu', `process_cpu_seconds_total 0@0${' 3@15'.repeat(122)}`).slice(-2)).toEqual([
      0.2,
      null,
    ])
  })
})

describe('gaps', () => {
  it('stand for NaN and infinity', () => {
    expect(overTime('runtime.loop_lag', 'nodejs_eventloop_lag_mean_seconds NaN Infinity 1')).toEqual([null, null, 1000])
    expect(overTime('process.cpu', 'process_cpu_seconds_total 1 NaN 3 4')).toEqual([null, null, null, 1])
  })

  it('stand for the mean of no operations', () => {
    expect(overTime('server.time', 'apache_duration_ms_total 0 8 8\napache_accesses_total 0 2 2')).toEqual([
      null,
      4,
      null,
    ])
  })

  it('replace what an exporter reports while its target is down, and leave no peak behind', () => {
    const table = 'pg_up 1 1 0 1 1\npg_stat_database_xact_commit 900 910 0 930 940'
    expect(overTime('db.rate', table)).toEqual([null, 10, null, null, 10])
    expect(readAll(table).map(({ down }) => down)).toEqual([[], [], ['PostgreSQL'], [], []])
  })
})

describe('subjects', () => {
  it.each(['pg_up 0', 'redis_up 1', 'blackbox_exporter_build_info 1'])('leave out the exporter itself: %s', (mark) => {
    expect(readAll(`${mark}\nprocess_open_fds 9\ngo_threads 5`)[0]!.values).toEqual([])
  })

  it('are the instances of a Prometheus server, also if jobs share their name', () => {
    const [reading] = readAll(`
      process_open_fds{job="shop",instance="a"} 1
      process_open_fds{job="cart",instance="a"} 2
      process_open_fds{job="pg",instance="a"} 3
      pg_up{job="pg",instance="a"} 1
      hikaricp_connections_max{job="otel",instance="c",exported_instance="b",pool="p"} 4`)
    expect(valuesOf(reading!)).toEqual({ 'a process.files': 1, 'a cart process.files': 2, 'b p pool.size': 4 })
  })

  it("are limited by the monitor's labels", () => {
    const [reading] = readAll('go_threads{instance="a"} 1\ngo_threads{instance="b"} 2', { labels: { instance: 'b' } })
    expect(valuesOf(reading!)).toEqual({ 'b process.threads': 2 })
  })

  it('are short and without control characters, but stay distinct', () => {
    const lines = [1, 2].map((end) => `hikaricp_connections_max{pool="\u001b${'x'.repeat(5000)}${end}"} 1`)
    const subjects = readAll(lines.join('\n'))[0]!.values.map(({ subject }) => subject)
    expect(new Set(subjects).size).toBe(2)
    for (const subject of subjects) expect(subject).toMatch(/^ x{119}…\w{6}$/)
  })

  it('have a signal only once', () => {
    expect(readAll('process_open_fds 1\nprocess_files_open_files 2')[0]!.values).toMatchObject([{ value: 1 }])
  })

  it("come after the user's series, and many of one kind come last", () => {
    const table = 'go_threads{instance="a"} 1\ngo_threads{instance="b"} 1\njetty_threads_jobs{instance="c"} 1\njobs 1'
    const [reading] = readAll(table, { series: [{ name: 'own', query: 'jobs' }] })
    expect(Object.keys(valuesOf(reading!))).toEqual([
      'own',
      'a process.threads',
      'c workers.waiting',
      'b process.threads',
    ])
  })

  it('of PromQL are the labels that tell its results apart', () => {
    const query = 'rate(a[1m]) / rate(b[1m])'
    const reader = new SeriesReader({ name: 'p', url: '', series: [{ name: 'pay', query, role: 'downstream' }] })
    const read = (...results: Record<string, string>[]): unknown =>
      valuesOf(
        reader.read({
          at: 0,
          types: new Map(),
          samples: new Map([[query, results.map((labels) => ({ labels, value: 0.2 }))]]),
        }),
      )
    expect(reader.queries).toEqual([query])
    expect(read({ bank: 'x', instance: 'a', job: 'j' })).toEqual({ 'a x pay': 200 })
    expect(read({ instance: 'a', job: 'j' }, { instance: 'a', job: 'k' })).toEqual({ 'a j pay': 200, 'a k pay': 200 })
  })
})
