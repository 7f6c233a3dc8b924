import { describe, expect, test } from 'vitest'
import { generatorRemedy, generatorRows } from '../../../../src/renderer/src/run/common/generators.ts'
import { bandsOf } from '../../../../src/shared/charts/bands.ts'
import type { NodeRow } from '../../../../src/shared/contract/contract.ts'
import type { RunNode, RunView } from '../../../../src/shared/results/run.ts'
import type { Point } from '../../../../src/shared/results/summary.ts'
import { scriptedNode } from '../../cluster-scenes.ts'
import { points, runView } from '../../synthetic-run.ts'

const seconds = points(20)
const view = runView(0)
const IDS = ['desk', 'w1', 'w2', 'w3']

/** The row of one node of the run, after applying the given changes. */
function rowOf(
  id: string,
  { part = {}, node, recent = seconds }: { part?: Partial<RunNode>; node?: NodeRow; recent?: Point[] } = {},
) {
  const nodes = view.nodes.map((one) => (one.id === id ? { ...one, ...part } : one))
  return generatorRows({ ...view, nodes }, recent, node === undefined ? [] : [node], IDS).find((row) => row.id === id)
}

describe('row of a generator', () => {
  test('shows the values of its last seconds while it keeps up', () => {
    expect(rowOf('w1')).toMatchObject({ name: 'w1', state: 'ok', share: 0.3, cpuPercent: 61 })
  })

  test('shows the rate at which it was sending after the run has ended', () => {
    const sent = seconds.slice(0, 10)
    const ended = { ...view, elapsedMs: 11_400, run: { ...view.run, endedAt: 1 } }
    const rateAfter = (points: Point[]) =>
      generatorRows(ended, points, [], IDS).find(({ id }) => id === 'w1')?.perSecond
    const part = { ...seconds[10]!, nodes: seconds[10]!.nodes.map((node) => ({ ...node, completed: 1 })) }
    const awaiting = { ...part, atMs: 13_000, planned: 0 }
    expect(rateAfter(sent)).toBeGreaterThan(100)
    expect(rateAfter([...sent, { ...part, atMs: 12_000 }, awaiting])).toBe(rateAfter(sent))
  })

  test('is marked as drained after the end, with the share that it had of the whole run', () => {
    const nodes = view.nodes.map((node) => ({ ...node, phase: 'stop' as const, drainedAtMs: 5000 }))
    const rows = generatorRows({ ...view, nodes, run: { ...view.run, endedAt: 1 } }, seconds, [], IDS)
    expect(rows.find(({ id }) => id === 'w1')).toMatchObject({ state: 'drained', share: 0.3 })
  })

  test('stays at the end of the list when it is lost, with the time and without values', () => {
    const rows = generatorRows(
      { ...view, nodes: view.nodes.map((node, i) => (i === 0 ? { ...node, share: 0, lostAtMs: 140_000 } : node)) },
      seconds,
      [],
      IDS,
    )
    expect(rows.at(-1)).toMatchObject({
      id: 'desk',
      state: 'lost',
      lostAtMs: 140_000,
      share: 0,
      perSecond: null,
      cpuPercent: null,
    })
  })

  test('has different states when it is disconnected, silent or drained', () => {
    expect(rowOf('w1', { node: scriptedNode('w1', { state: 'parked' }) })?.state).toBe('parked')
    expect(rowOf('w1', { node: scriptedNode('w1', { state: 'lost', silentMs: 6000 }) })?.state).toBe('silent')
    expect(
      rowOf('w1', { part: { share: 0 }, node: scriptedNode('w1', { state: 'drained' }, { drained: true }) })?.state,
    ).toBe('drained')
    expect(
      rowOf('w1', {
        recent: seconds.map((point) => ({ ...point, nodes: point.nodes.filter(({ id }) => id !== 'w1') })),
      })?.state,
    ).toBe('silent')
  })

  test('is not marked as slow when the target causes the lag', () => {
    const waiting = seconds.map((point) => ({
      ...point,
      nodes: point.nodes.map((node) => ({ ...node, lagP99: 3600 })),
    }))
    expect(rowOf('w1', { recent: waiting })).toMatchObject({ state: 'ok', lagP99: 3600, hot: { lag: false } })
    expect(
      rowOf('w1', { recent: waiting.map((point): Point => ({ ...point, problems: ['schedule-lag'] })) }),
    ).toMatchObject({ state: 'hot', hot: { lag: true } })
  })

  test('shows before the start whether it is ready', () => {
    expect(rowOf('w1', { part: { phase: null }, recent: [] })?.state).toBe('preparing')
    expect(rowOf('w1', { part: { phase: 'armed' }, recent: [] })?.state).toBe('ready')
    expect(rowOf('w1', { recent: [] })?.state).toBe('ok')
  })

  test('is built from the points when the run has no summary', () => {
    const rows = generatorRows({ ...view, nodes: [] }, seconds, [], IDS)
    expect(rows.map(({ id }) => id)).toEqual(['desk', 'w1', 'w2', 'w3'])
    expect(rows.reduce((sum, { share }) => sum + share, 0)).toBeCloseTo(1, 9)
  })
})

/** w3 has not kept up since 02:31. */
const ill = points(192, true)

function remedyOf(seconds: Point[], change: (view: RunView) => RunView = (view) => view) {
  const view = change(runView(0))
  return generatorRemedy(view, generatorRows(view, seconds.slice(-10), [], IDS), seconds.slice(-10), bandsOf(seconds))
}
const sending =
  (achievedRate: number, targetRate: number | null) =>
  (view: RunView): RunView => ({ ...view, recent: { ...view.recent, achievedRate, targetRate } })

test('names the generators that do not keep up, since when, and what helps', () => {
  expect(remedyOf(ill, sending(9870, 12_000))).toMatchObject({
    nodes: [{ id: 'w3' }],
    sinceMs: 151_000,
    movable: { id: 'w3' },
    lowerTo: 9800,
  })
})

test('reports whether the result is unreliable, and whether other programs use the CPU', () => {
  expect(remedyOf(ill, (view) => ({ ...view, cause: 'thresholds-met' }))).toMatchObject({
    unreliable: false,
    others: false,
  })
  const detail = { node: 'w3', kind: 'schedule-lag', detail: 'late', others: true }
  expect(
    remedyOf(ill, (view) => ({
      ...view,
      cause: 'generator-late',
      events: [{ atMs: 151_000, kind: 'generator-problem', detail }],
    })),
  ).toMatchObject({ unreliable: true, others: true })
})

test('suggests nothing while all keep up, after a single bad second, or after the end', () => {
  expect(remedyOf(points(192))).toBeNull()
  expect(remedyOf(ill.slice(0, 153))).toBeNull()
  expect(remedyOf(ill.map((point, i) => (i === 190 ? { ...point, problems: [] } : point)))).toBeNull()
  expect(remedyOf(ill, (view) => ({ ...view, run: { ...view.run, status: 'stopping' } }))).toBeNull()
})

test('suggests no other node if none keeps up', () => {
  const alone = ill.map((point) => ({ ...point, nodes: point.nodes.filter(({ id }) => id === 'w3') }))
  expect(remedyOf(alone, (view) => ({ ...view, nodes: view.nodes.filter(({ id }) => id === 'w3') }))).toMatchObject({
    movable: null,
  })
})

test.each([
  [800, 800, 720],
  [11_107, 12_000, 10_000],
  [950_000, 1_000_000, 900_000],
  [3, 10, 3],
  [0.34, 10, 0.34],
  [0, 10, null],
  [500, null, null],
])('suggests a lower rate for %d sent of %s per second: %s', (achieved, target, lower) => {
  expect(remedyOf(ill, sending(achieved, target))?.lowerTo).toBe(lower)
})
