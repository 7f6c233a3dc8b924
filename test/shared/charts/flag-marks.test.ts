import { expect, test } from 'vitest'
import { flagMarks, flagsOf } from '../../../src/shared/charts/flag-marks.ts'
import type { RunEvent } from '../../../src/shared/results/summary.ts'

/** One pixel per second. */
const xOf = (ms: number): number => ms / 1000
const flags = (...events: [second: number, kind: RunEvent['kind']][]) =>
  flagsOf(events.map(([second, kind]) => ({ atMs: second * 1000, kind, detail: {} })))

test('events are numbered by their time, even if they were added later', () => {
  const marks = flagMarks(flags([200, 'rate-changed'], [300, 'threshold-crossed'], [100, 'generator-problem']), xOf)
  expect(marks.map(({ label, kinds }) => [label, ...kinds])).toEqual([
    ['1', 'generator-problem'],
    ['2', 'rate-changed'],
    ['3', 'threshold-crossed'],
  ])
})

test('close events have one mark', () => {
  const marks = flagMarks(
    flags([10, 'rate-changed'], [100, 'node-lost'], [101, 'shares-moved'], [105, 'rate-changed'], [160, 'gap']),
    xOf,
  )
  expect(marks.map(({ label, atMs }) => [label, atMs / 1000])).toEqual([
    ['1', 10],
    ['2–4', 100],
    ['5', 160],
  ])
})

test('marks never overlap, and events about nodes are marked among many frequent ones', () => {
  const crowd = Array.from({ length: 122 }, (_, i): [number, RunEvent['kind']] => [100 + i, 'generator-problem'])
  const crowded = flags(...crowd, [150, 'master-changed'])
  const marks = flagMarks(crowded, xOf)
  expect(marks.find(({ label }) => label === '52')).toMatchObject({ atMs: 150_000 })
  expect(marks.length).toBeLessThan(6)
  marks.slice(1).forEach(({ atMs }, i) => expect(atMs - marks[i]!.atMs).toBeGreaterThan(20_000))
})
