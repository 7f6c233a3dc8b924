import { describe, expect, test } from 'vitest'
import { RunAggregate } from '../../../../../src/shared/results/counting/aggregate.ts'
import type { Summary } from '../../../../../src/shared/results/summary.ts'
import { summarize } from '../../../../../src/shared/results/verdict/summarize.ts'
import { shownResult } from '../../../../../src/shared/results/counting/figures/threshold-value.ts'
import { newRun } from '../../../../../src/shared/results/views/run-view.ts'
import { SIGNALS, type Signal } from '../../../../../src/shared/task/signals.ts'
import type { TaskSpec } from '../../../../../src/shared/task/task.ts'
import { taskLoad } from '../../../../../src/shared/task/workload/task-load.ts'
import { monitoredTask } from '../../../../support/monitored-task.ts'
import type { MonitorReading } from '../../../../../src/shared/results/monitoring.ts'

/** By `name` or `name/subject`. */
type Values = Record<string, number | null>

class Watched {
  readonly spec: TaskSpec
  aggregate: RunAggregate

  constructor(...task: Parameters<typeof monitoredTask>) {
    this.spec = monitoredTask(...task)
    this.aggregate = new RunAggregate(this.spec, taskLoad(this.spec).load)
  }

  read(atMs: number, written: Values, more: Partial<MonitorReading> = {}): void {
    const values = Object.entries(written).map(([key, value]) => {
      const [name = '', subject = ''] = key.split('/')
      return { name, subject, value, unit: SIGNALS[name as Signal] ?? '' }
    })
    this.aggregate.gauges.monitored!.add({ monitor: 'app', values, recognized: [], failed: false, ...more }, atMs)
  }

  close(seconds = 1): ((number | null)[] | undefined)[] {
    return Array.from({ length: seconds }, () => this.aggregate.closeSecond(this.aggregate.nextSecond).monitored)
  }

  second(values: Values): (number | null)[] | undefined {
    this.read(this.aggregate.atMs + 700, values)
    return this.close()[0]
  }

  end(): Summary {
    this.aggregate.end(this.aggregate.atMs)
    const run = newRun({ id: 'task', spec: this.spec }, 'run', 0)
    return summarize(this.aggregate, {
      version: '',
      run,
      lane: '',
      status: 'finished',
      nodes: [],
      events: [],
      points: [],
    })
  }
}

const APP = [{ name: 'app' }]

function many(name: string, length: number, value: number | null = 1): Values {
  return Object.fromEntries(Array.from({ length }, (_, i) => [`${name}/${i}`, value]))
}

describe('points', () => {
  test('get the reading of their own second, also if they are closed late, and gaps stay gaps', () => {
    const run = new Watched(APP)
    run.read(700, { a: 1, b: null })
    run.read(1700, { a: Number.NaN, b: 1 / 3 })
    run.read(4200, { a: 4 })
    expect(run.close(4)).toEqual([[1, null], [null, 0.333333], undefined, [4, null]])
  })

  test('repeat a value for the interval of its monitor and no longer', () => {
    const run = new Watched([{ name: 'app', interval: '3s' }])
    run.read(700, { a: 1 })
    run.read(3700, { a: 2 })
    expect(run.close(7)).toEqual([[1], [1], [1], [2], [2], [2], undefined])
  })

  test('keep their indexes, and thresholds their values, when the state is restored', () => {
    const run = new Watched(APP, ['monitor.a.mean<9'])
    run.second({ a: 10, b: 2 })
    run.aggregate = RunAggregate.restore(run.spec, run.aggregate.load, run.aggregate.serialize())
    expect(run.second({ c: 5, b: 3, a: 4 })).toEqual([4, 3, 5])
    expect(run.end()).toMatchObject({ thresholds: [{ value: 7, ok: true }], monitoring: { monitors: [{ reads: 2 }] } })
  })
})

describe('the limit for series', () => {
  test('is shared equally, whichever monitor answers first, and nothing is wasted', () => {
    const run = new Watched([{ name: 'a' }, { name: 'b' }, { name: 'c' }])
    for (const atMs of [700, 1700])
      for (const [monitor, length] of Object.entries({ a: 500, b: 300, c: 10 }))
        run.read(atMs, many('x', length), { monitor })
    const stored = Map.groupBy(run.end().monitoring!.series, ({ monitor }) => monitor)
    expect([...stored.values()].map(({ length }) => length)).toEqual([95, 95, 10])
  })

  test('leaves room for rates, own series and those of thresholds, which may appear late', () => {
    const run = new Watched(
      [{ name: 'app', series: [{ name: 'own', query: 'own' }] }],
      ['monitor.x.max{subject:299}<2'],
    )
    run.second({ ...many('x', 300), rate: null })
    run.second({ ...many('x', 300), rate: 1, own: 1 })
    const names = run.end().monitoring!.series.map(({ name, subject }) => name + subject)
    expect(names).toHaveLength(200)
    expect(names).toEqual(expect.arrayContaining(['x299', 'rate', 'own']))
  })

  test('does not let a threshold pass on only some of its series', () => {
    const run = new Watched(APP, ['monitor.x.max<2'])
    run.second({ ...many('x', 200), 'x/last': 5 })
    expect(run.end().thresholds).toMatchObject([{ value: null, ok: false }])
  })
})

test('each monitor with problems gives exactly one warning', () => {
  const run = new Watched(['app', 'down', 'silent', 'late', 'large'].map((name) => ({ name })))
  for (const atMs of [700, 1700, 2700, 3700, 4700]) {
    run.read(atMs, { a: 1 })
    run.read(atMs, {}, { monitor: 'down', failed: true, problem: { key: 'k', params: {} }, text: `down at ${atMs}` })
    run.read(atMs, many('x', 300), { monitor: 'large' })
  }
  run.read(4700, { a: 1 }, { monitor: 'late' })
  run.close(5)
  const warnings = run.end().ending!.warnings.filter(({ kind }) => kind === 'monitor')
  expect(warnings.map(({ text }) => text)).toEqual(
    ['down at 700', 'silent did not answer', 'late was not read in time for 4 of 5 seconds', 'large were left out'].map(
      (part) => expect.stringContaining(part) as unknown,
    ),
  )
})

describe('thresholds', () => {
  test.each([
    ['monitor.host.cpu.max<80%', '90%', false],
    ['monitor.host.cpu.mean{subject:a}<=30%', '30%', true],
    ['monitor.host.cpu.min>25%', '20%', false],
    ['app: monitor.process.memory.last<0.5GB', '0.48 GB', true],
    ['monitor.pool.waiting.p50<5', '3', true],
    ['monitor.db.lock_waits.max<1', '–', false],
    ['other: monitor.host.cpu.max<100%', '–', false],
  ])('%s judges the worst series after the warm-up: %s', (expression, shown, ok) => {
    const run = new Watched([...APP, { name: 'other' }], [expression], { warmup: '1s' })
    run.second({ 'host.cpu/a': 1, 'db.lock_waits': 0 })
    run.second({ 'host.cpu/a': 0.2, 'host.cpu/b': 0.9, 'process.memory': 9e8, 'pool.waiting': 3 })
    run.second({ 'host.cpu/a': 0.4, 'host.cpu/b': 0.5, 'process.memory': 4.8e8, 'pool.waiting': 9 })
    const [result] = run.end().thresholds
    expect([shownResult(result!), result!.ok, result!.withoutDelay]).toEqual([shown, ok, undefined])
  })

  test('fail live and can stop the run, unless only the end decides them', () => {
    const run = new Watched(APP, ['monitor.a.last<1', 'monitor.a.max>9', 'monitor.b.max<1', 'monitor.a.max<5'])
    run.second({ a: 2 })
    expect(run.aggregate.figures.failingThreshold).toBeNull()
    run.second({ a: 6 })
    expect(run.aggregate.figures.failingThreshold).toBe('monitor.a.max<5')
    expect(run.aggregate.takeEvents().filter(({ kind }) => kind === 'threshold-crossed')).toMatchObject([
      { atMs: 2000 },
    ])
    expect(run.end().thresholds.map(({ ok }) => ok)).toEqual([false, false, false, false])
  })
})
