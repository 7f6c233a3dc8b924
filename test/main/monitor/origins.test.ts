import { describe, expect, it } from 'vitest'
import { readAll, valuesOf } from './exporters/scrapes.ts'

const PROMETHEUS = { type: 'prometheus' } as const
const cells = (length: number, valueAt: (second: number) => number | string): string =>
  Array.from({ length }, (_, second) => valueAt(second)).join(' ')

function overTime(name: string, ...read: Parameters<typeof readAll>): { values: unknown[]; problem?: string } {
  const readings = readAll(...read)
  const problem = readings.at(-1)!.problem?.key
  return { values: readings.map((reading) => valuesOf(reading)[name]), ...(problem && { problem }) }
}

describe('services that have a job and no instance', () => {
  const table = (labels: (job: string) => string): string => `
    http_server_request_duration_seconds_count{${labels('pages')}} 0 100 200
    http_server_request_duration_seconds_sum{${labels('pages')}} 0 1 2
    http_server_request_duration_seconds_count{${labels('pay')}} 0 2 4
    http_server_request_duration_seconds_sum{${labels('pay')}} 0 4 8`

  it.each([
    ['a collector', 'job="JOB"', {}, ''],
    ['Prometheus behind a collector', 'job="otel",instance="c",exported_job="JOB"', PROMETHEUS, 'c '],
    ['Prometheus to which they push', 'job="JOB"', PROMETHEUS, ''],
  ])('stay apart in %s', (_, labels, spec, prefix) => {
    const readings = readAll(
      table((job) => labels.replace('JOB', job)),
      spec,
    )
    expect(valuesOf(readings[2]!)).toMatchObject({
      [`${prefix}pages server.time`]: 10,
      [`${prefix}pay server.time`]: 2000,
    })
  })

  it("divide the user's series, unlike background jobs", () => {
    const spec = { series: [{ name: 'Waiting', query: 'waiting' }] }
    const waiting = 'waiting{job="a"} 1\nwaiting{job="b"} 2'
    expect(valuesOf(readAll(waiting, spec)[0]!)).toEqual({ Waiting: 3 })
    expect(valuesOf(readAll(`${waiting}\ntarget_info{job="a"} 1\ntarget_info{job="b"} 1`, spec)[0]!)).toEqual({
      'a Waiting': 1,
      'b Waiting': 2,
    })
  })
})

describe('values that a collector repeats', () => {
  /** 0.2 cores, pushed at 3 s, 13 s and so on. */
  const pushed = (second: number): number => 2 * Math.floor((second + 7) / 10)
  const cpu = (values: string): string => `process_cpu_seconds_total{job="shop"} ${values}`

  it('give the rate between two pushes, and a warning', () => {
    expect(overTime('shop process.cpu', cpu(cells(35, pushed)))).toEqual({
      values: [...Array(13).fill(null), ...Array(22).fill(0.2)],
      problem: 'scrape.repeated',
    })
  })

  it('give that rate also if Prometheus has scraped them', () => {
    const values = cells(35, (second) => `${pushed(second - (second % 2))}@${second - (second % 2)}`)
    const table = `process_cpu_seconds_total{job="otel",instance="c",exported_job="shop"} ${values}`
    expect(new Set(overTime('c shop process.cpu', table, PROMETHEUS).values)).toEqual(new Set([null, 0.2]))
  })

  it('are timed for each service by itself', () => {
    const table = `${cpu(cells(25, pushed))}\nprocess_cpu_seconds_total{job="pay"} ${cells(25, (second) => pushed(second + 4))}`
    expect(valuesOf(readAll(table).at(-1)!)).toEqual({ 'shop process.cpu': 0.2, 'pay process.cpu': 0.2 })
  })

  it('give 0 while the service is idle, and no peak afterwards', () => {
    const values = cells(50, (second) => pushed(second) - (second >= 23 ? 2 : 0) - (second >= 33 ? 2 : 0))
    const rates = overTime('shop process.cpu', cpu(values)).values
    expect([rates[20], rates[30], rates[40], rates[43]]).toEqual([0.2, 0, 0, 0.2])
  })

  it('need no warning if the service pushes every second, even if it stalls', () => {
    expect(overTime('shop process.cpu', cpu('0 1 2 3 3 3 3 3 3 3'))).toEqual({
      values: [null, null, 1, 1, 1, 0, 0, 0, 0, 0],
    })
  })

  it('keep their own timestamps', () => {
    expect(overTime('shop process.cpu', cpu('0@0 0@0 2@10'))).toEqual({ values: [null, null, 0.2] })
  })

  it('are not assumed of an exporter that is read directly', () => {
    expect(overTime('process.cpu', 'process_cpu_seconds_total 0 0 0 0 0 0 2')).toEqual({
      values: [null, 0, 0, 0, 0, 0, 2],
    })
  })
})

describe('several processes behind one address', () => {
  const read = (starts: string, cpu: string): unknown =>
    overTime('process.cpu', `process_start_time_seconds ${starts}\nprocess_cpu_seconds_total ${cpu}`)
  const problem = 'scrape.severalProcesses'

  it.each([
    ['the later has used more CPU', '-100 -99 -100 -99', '10 40 12 42'],
    ['the later has used less CPU', '-100 -99 -100 -99', '40 10 42 12'],
    ['they started at once', '-100', '40 10 42 12'],
    ['they are idle', '-100 -50 -100 -50', '1'],
  ])('give a warning and no peak if %s', (_, starts, cpu) => {
    expect(read(starts, cpu)).toEqual({ values: [null, null, null, null], problem })
  })

  it('are not assumed after restarts', () => {
    expect(read('-100 -100 1.5 1.5 3.5', '50 51 0.5 1.5 0.5')).toEqual({ values: [null, 1, null, 1, null] })
  })

  it('are not assumed if the start time moves with the clock', () => {
    expect(read('-100 -101 -101', '50 51 52')).toEqual({ values: [null, null, 1] })
  })

  it('leave the other instances of a Prometheus server alone', () => {
    const table = `process_start_time_seconds{instance="a"} -100 -50 -100
                   process_cpu_seconds_total{instance="a"} 10 40 12
                   process_cpu_seconds_total{instance="b"} 1 2 3`
    expect(valuesOf(readAll(table, PROMETHEUS)[2]!)).toEqual({ 'a process.cpu': null, 'b process.cpu': 1 })
  })
})
