import { expect, test } from 'vitest'
import { Collector, type SampleSource, type Result } from '../../../../src/main/node/run/collector.ts'
import { RunResults } from '../../../../src/main/node/run/run-results.ts'
import { ActiveRun } from '../../../../src/main/node/run/active-run.ts'
import { WHOLE } from '../../../../src/shared/cluster/share.ts'
import { sampleOf, specOf, tallyOf } from '../../../contract/fixtures.ts'
import { runningTask, runOf } from './run-fixtures.ts'

const result = (nodeId: string, second: number, boot = 'boot', changes: Partial<Result> = {}): Result => ({
  runId: 'run',
  nodeId,
  boot,
  seq: second + 1,
  sample: sampleOf('run', second),
  gapBefore: false,
  acceptedAt: 0,
  ...changes,
})
const part = (nodeId: string, changes: Partial<SampleSource> = {}): SampleSource => ({
  source: `${nodeId}#boot`,
  done: false,
  fromSecond: 0,
  ...changes,
})
const parts = (...nodeIds: string[]) => nodeIds.map((nodeId) => part(nodeId))

test('a second is complete when all nodes have sent it', () => {
  const collector = new Collector()
  collector.accept(result('a', 0), 0)
  expect(collector.complete(parts('a', 'b'), 0)).toEqual([])
  collector.accept(result('b', 0), 0)
  expect(collector.complete(parts('a', 'b'), 0)).toEqual([0])
  expect(collector.complete(parts('a', 'b'), 0)).toEqual([])
})

test('nodes that have sent their last sample are not waited for', () => {
  const collector = new Collector()
  collector.accept(result('a', 0), 0)
  expect(collector.complete([part('a'), part('b', { done: true })], 0)).toEqual([0])
})

test('a second is complete 3 s after the first node sent it, even if another node is late', () => {
  const collector = new Collector()
  collector.accept(result('a', 0), 1000)
  collector.accept(result('a', 1), 2000)
  expect(collector.complete(parts('a', 'b'), 3999)).toEqual([])
  expect(collector.complete(parts('a', 'b'), 4000)).toEqual([0])
  expect(collector.complete(parts('a', 'b'), 5000)).toEqual([1])
})

test('a second that no node has sent is never complete', () => {
  const collector = new Collector()
  expect(collector.complete(parts('a'), 1e9)).toEqual([])
  collector.accept(result('a', 0), 0)
  expect(collector.complete(parts('a'), 1e9)).toEqual([0])
  expect(collector.complete([part('a', { done: true })], 1e9)).toEqual([])
})

test('a sample is counted once, also by the next master that reads it again', () => {
  const collector = new Collector()
  expect(collector.accept(result('a', 0), 0)).toEqual({ gap: null })
  expect(collector.accept(result('a', 0), 0)).toBeNull()
  expect(collector.complete(parts('a'), 0)).toEqual([0])
  const successor = new Collector(collector.save())
  expect(successor.accept(result('a', 0), 0)).toBeNull()
  expect(successor.accept(result('a', 1), 0)).toEqual({ gap: null })
  expect(successor.complete(parts('a'), 0)).toEqual([1])
})

test('skipped samples are read again, and reported as a gap only if they are still missing', () => {
  const collector = new Collector()
  collector.accept(result('a', 0), 0)
  expect([collector.accept(result('a', 3), 0), collector.accept(result('a', 4), 0)]).toEqual(['hole', 'hole'])
  collector.readAgain()
  expect(collector.accept(result('a', 0), 0)).toBeNull()
  expect(collector.accept(result('a', 1), 0)).toEqual({ gap: null })
  expect(collector.accept(result('a', 3), 0)).toBe('hole')
  collector.readAgain()
  expect(collector.accept(result('a', 3), 0)).toEqual({ gap: { from: 2, to: 3 } })
  expect(collector.accept(result('a', 4), 0)).toEqual({ gap: null })
})

test('a gap that the node has reported itself is not read again', () => {
  const collector = new Collector()
  collector.accept(result('a', 0), 0)
  expect(collector.accept(result('a', 3, 'boot', { gapBefore: true }), 0)).toEqual({ gap: { from: 1, to: 3 } })
})

test('samples that are missing before the first one are reported as a gap', () => {
  const collector = new Collector()
  collector.accept(result('a', 12, 'boot', { seq: 3 }), 0)
  collector.readAgain()
  expect(collector.accept(result('a', 12, 'boot', { seq: 3 }), 0)).toEqual({ gap: { from: 10, to: 12 } })
})

test('samples from different processes of a node are numbered separately', () => {
  const collector = new Collector()
  expect(collector.accept(result('a', 0, 'first'), 0)).not.toBeNull()
  expect(collector.accept(result('a', 0, 'second'), 0)).not.toBeNull()
})

test('a node that joined later is not waited for in earlier seconds', () => {
  const collector = new Collector()
  const joined = [part('a'), part('b', { fromSecond: 2 })]
  for (const second of [0, 1, 2]) collector.accept(result('a', second), 0)
  expect(collector.complete(joined, 0)).toEqual([0, 1])
  collector.accept(result('b', 2, 'boot', { seq: 1 }), 0)
  expect(collector.complete(joined, 0)).toEqual([2])
})

test('seconds that a node never sends are reported as a gap with its first and last second', () => {
  const collector = new Collector()
  collector.accept(result('a', 0), 0)
  expect(collector.accept(result('a', 4, 'boot', { gapBefore: true }), 0)).toEqual({ gap: { from: 1, to: 4 } })
  expect(collector.accept(result('a', 5), 0)).toEqual({ gap: null })
  expect(
    collector.accept(result('a', 9, 'boot', { seq: 7 }), 0),
    'not measured, because the engine was replaced',
  ).toEqual({ gap: { from: 6, to: 9 } })
  expect(collector.accept(result('late', 7, 'boot', { seq: 1 }), 0)).toEqual({ gap: null })
})

test.each([
  { requests: 3, stoppedDirectly: true, wasStopped: false, lost: 0 },
  { requests: 4, stoppedDirectly: true, wasStopped: true, lost: 0 },
  { requests: 4, stoppedDirectly: undefined, wasStopped: false, lost: 1 },
])('virtual users end after 3 of $requests iterations: stopped $wasStopped, $lost lost', (expected) => {
  const { requests, stoppedDirectly, wasStopped, lost } = expected
  const task = runningTask({ spec: specOf({ load: { connections: 2, requests, duration: '60s' } }) })
  const results = new RunResults(new ActiveRun({ ...runOf({ a: WHOLE }, 0, task), phase: 'run', startAt: 1 }))
  const { tally, ...sample } = sampleOf('run', 0)
  const counts = { planned: 3, started: 3, completed: 3 }
  const last = { ...sample, tally: { ...tally, ...counts }, last: true, stoppedDirectly }
  results.add(result('a', 0, 'a-boot', { sample: last }), 0)
  results.closeSeconds(0, true)
  expect(results.end()).toBe(wasStopped)
  expect(results.aggregate.ledger().lost).toBe(lost)
})

test('a second contains the requests of the last node that left in it, and of the next one that joined', () => {
  const run = new ActiveRun({ ...runOf({ a: WHOLE }), phase: 'run', startAt: 1 })
  const results = new RunResults(run)
  run.releaseDrained(() => true, 100)
  results.add(result('a', 0, 'a-boot', { sample: sampleOf('run', 0, { tally: tallyOf(20), last: true }) }), 200)
  const { points } = results.closeSeconds(200, run.isOver(200))

  run.invite([{ node: { id: 'b', boot: 'b-boot', name: 'b' }, plannedShare: WHOLE, goal: null }], 300)
  run.assign(run.state.participants, [{ index: 1, share: WHOLE, fromMs: 700 }], 400)
  results.add(result('b', 0, 'b-boot', { sample: sampleOf('run', 0, { tally: tallyOf(30) }) }), 1000)
  points.push(...results.closeSeconds(1000, run.isOver(1000)).points)
  expect(points.map(({ started }) => started)).toEqual([50])
})

test('seconds after the end of the load have a point as long as iterations are in progress', () => {
  const results = new RunResults(new ActiveRun({ ...runOf({ a: WHOLE }), phase: 'run', startAt: 1, stopAtMs: 1000 }))
  const seconds = [
    { tally: tallyOf(1), inFlight: 1 },
    { tally: { ...tallyOf(1), planned: 0, started: 0, completed: 0 }, inFlight: 1 },
    { tally: tallyOf(0), inFlight: 1 },
    { tally: { ...tallyOf(1), planned: 0, started: 0 }, inFlight: 0 },
    { tally: tallyOf(0), inFlight: 0, last: true },
  ]
  for (const [second, sample] of seconds.entries())
    results.add(result('a', second, 'a-boot', { sample: sampleOf('run', second, sample) }), 0)
  expect(results.closeSeconds(0, true).points.map(({ atMs }) => atMs)).toEqual([1000, 2000, 3000, 4000])
})
