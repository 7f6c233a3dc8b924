import { describe, expect, it } from 'vitest'
import { bytesFromJson, bytesToJson } from '../../../../src/shared/bytes-json.ts'
import { Histogram, readCells } from '../../../../src/shared/results/histogram.ts'
import {
  type MergedSecond,
  type SavedSecond,
  OpenSeconds,
} from '../../../../src/shared/results/counting/totals/open-second.ts'
import type { Sample, StepTally } from '../../../../src/shared/results/sample.ts'
import { MAX_NODES_PER_POINT, MAX_STEPS_PER_POINT } from '../../../../src/shared/results/summary.ts'
import { cpu, sample, tally, times } from '../../samples.ts'

const frame = { second: 4, warmup: false, target: 10 }

function add(seconds: OpenSeconds, nodeId: string, one: Sample): void {
  const { response, service, lag } = one.tally
  seconds
    .of(one.second)
    .add(nodeId, one, { response: readCells(response), service: readCells(service), lag: readCells(lag) })
}

function closeWith(samples: [nodeId: string, sample: Sample][], seconds = new OpenSeconds()): MergedSecond {
  for (const [nodeId, one] of samples) add(seconds, nodeId, one)
  return seconds.close(frame)
}

describe('OpenSeconds', () => {
  it('merges the tally with the warm-up if the warm-up ends within the second', () => {
    const { point, response } = closeWith([
      ['a', sample(4, { response: times(3, 1000) }, { warmup: tally({ response: times(2, 5000) }) })],
    ])
    expect(point).toMatchObject({ atMs: 5000, completed: 5, p50: 1, max: 5, statuses: { 200: 5 } })
    expect(Histogram.decode(response).count).toBe(5)
  })

  it('counts due and answered iterations before the second is closed', () => {
    const seconds = new OpenSeconds()
    add(seconds, 'a', sample(4, { response: times(3, 1000) }, { warmup: tally({ response: times(2, 5000) }) }))
    add(seconds, 'a', sample(5, { response: times(4, 1000) }))
    expect([seconds.dueIn(4), seconds.dueIn(5), seconds.dueIn(6), seconds.answered]).toEqual([5, 4, 0, 7])
  })

  it('needs histograms for only a few seconds while one node is minutes ahead of another', () => {
    const seconds = new OpenSeconds()
    const histograms = new Set<object>()
    const sampleAt = (second: number): Sample =>
      sample(second, { response: times(3, 1000 + second), steps: [stepTally(3, 500 + second)] })
    for (const node of ['a', 'b'])
      for (let second = 0; second < 100; second++) {
        add(seconds, node, sampleAt(second))
        histograms.add(seconds.of(second).times)
      }
    expect(histograms.size).toBeLessThan(10)
    expect([seconds.has(4), seconds.dueIn(4), seconds.due, seconds.save().length]).toEqual([true, 6, 600, 100])
    expect(seconds.close(frame)).toEqual(
      closeWith([
        ['a', sampleAt(4)],
        ['b', sampleAt(4)],
      ]),
    )
  })

  it('does not mix values with the previous second', () => {
    const seconds = new OpenSeconds()
    closeWith([['a', sample(4, { response: times(3, 900_000) })]], seconds)
    expect(closeWith([], seconds).point).toMatchObject({ p99: null, lagP99: null, heat: [], completed: 0, nodes: [] })
  })

  const stepTally = (requests: number, us: number, failed = 0): StepTally => {
    const histogram = new Histogram()
    for (let i = 0; i < requests; i++) histogram.record(us)
    return { requests, failed, response: histogram.encode(), service: histogram.encode() }
  }
  const withSteps = (...steps: StepTally[]): Sample => ({ ...sample(4), tally: { ...tally(), steps } })

  it('merges each step over nodes and warm-up, up to a maximum number of steps', () => {
    const warm = {
      ...withSteps(stepTally(1, 2000), stepTally(3, 9000)),
      warmup: { ...tally(), steps: [stepTally(2, 2000, 1)] },
    }
    const { point } = closeWith([
      ['a', warm],
      ['b', withSteps(stepTally(4, 2000), stepTally(1, 9000, 1))],
    ])
    expect(point.steps).toMatchObject([
      { completed: 7, failed: 1, p50: 2, max: 2, serviceP99: 2 },
      { completed: 4, failed: 1, p99: 9 },
    ])
    expect(point.steps?.map(({ heat }) => Array.from(heat)[1])).toEqual([7, 4])
    expect(
      closeWith([['a', withSteps(...Array.from({ length: 40 }, () => stepTally(1, 1000)))]]).point.steps,
    ).toHaveLength(MAX_STEPS_PER_POINT)
  })

  it('does not mix steps with the previous second, and leaves them out if there are none', () => {
    const seconds = new OpenSeconds()
    closeWith([['a', withSteps(stepTally(5, 900_000), stepTally(5, 900_000))]], seconds)
    expect(closeWith([['a', withSteps(stepTally(1, 1000))]], seconds).point.steps).toMatchObject([
      { completed: 1, failed: 0, max: 1 },
    ])
    expect(closeWith([['a', sample(4, { response: times(1, 1000) })]], seconds).point).not.toHaveProperty('steps')
  })

  it('continues with its steps after saving and restoring', () => {
    const first = new OpenSeconds()
    add(first, 'a', withSteps(stepTally(2, 1000), stepTally(2, 3000)))
    const resumed = closeWith(
      [['b', withSteps(stepTally(1, 1000, 1))]],
      OpenSeconds.restore(bytesFromJson(bytesToJson(first.save())) as [number, SavedSecond][]),
    )
    expect(resumed.point.steps).toMatchObject([
      { completed: 3, failed: 1 },
      { completed: 2, failed: 0, p50: 3 },
    ])
  })

  it('limits the number of error groups without losing counts', () => {
    const errors = Array.from({ length: 120 }, (_, n) => ({
      kind: 'protocol' as const,
      status: 0,
      message: `bad line ${n}`,
      count: n + 1,
    }))
    const { point } = closeWith([
      ['a', sample(4, { errors })],
      ['b', sample(4, { errors: errors.slice(0, 1) })],
    ])
    expect(point.errors).toHaveLength(51)
    expect(point.errors.at(-1)).toMatchObject({ kind: 'other', message: 'other' })
    expect(point.errors.reduce((sum, { count }) => sum + count, 0)).toBe(121 * 60 + 1)
  })

  it('lists each kind of generator problem once, with the values of the worst node', () => {
    const { point } = closeWith([
      ['a', sample(4, {}, { problems: [cpu] })],
      [
        'b',
        sample(
          4,
          {},
          {
            problems: [cpu, { kind: 'ports', detail: 'none left' }],
            vitals: { processCpuPercent: 99, threadCpuPercent: 98, loopLagMs: 30, scheduleLagMs: 9, threads: 1 },
          },
        ),
      ],
    ])
    expect(point).toMatchObject({ problems: ['cpu', 'ports'], cpuPercent: 98, loopLagMs: 30 })
  })

  it('lists a limited number of nodes, including those with problems', () => {
    const hot = { processCpuPercent: 99, threadCpuPercent: 99, loopLagMs: 0, scheduleLagMs: 0, threads: 1 }
    const fleet = Array.from({ length: 1000 }, (_, n): [string, Sample] => [
      `node-${String(n).padStart(4, '0')}`,
      sample(4, { response: times(1, 1000) }, n === 777 ? { vitals: hot } : {}),
    ])
    const { point } = closeWith(fleet)
    expect(point.completed).toBe(1000)
    expect(point.nodes).toHaveLength(MAX_NODES_PER_POINT)
    expect(point.nodes.slice(0, 2).map(({ id }) => id)).toEqual(['node-0777', 'node-0000'])
    expect(JSON.stringify(point).length).toBeLessThan(20_000)
  })

  it('continues after saving and restoring, with a size independent of the number of nodes', () => {
    const samples = Array.from({ length: 200 }, (_, n): [string, Sample] => [
      `n${n}`,
      sample(4, { response: times(10, 1000 + 7 * n) }, { problems: [cpu] }),
    ])
    const whole = closeWith(samples)
    const first = new OpenSeconds()
    for (const [nodeId, one] of samples.slice(0, 120)) add(first, nodeId, one)
    const text = bytesToJson(first.save())
    expect(text.length).toBeLessThan(20_000)
    const resumed = closeWith(samples.slice(120), OpenSeconds.restore(bytesFromJson(text) as [number, SavedSecond][]))
    expect(resumed.response).toEqual(whole.response)
    expect({ ...resumed.point, nodes: [] }).toEqual({ ...whole.point, nodes: [] })
  })
})
