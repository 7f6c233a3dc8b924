import { expect, test } from 'vitest'
import { flagMarks, flagsOf, flagsWithin } from '../../../src/shared/charts/flag-marks.ts'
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
  expect(marks.find(({ label }) => label === '2')).toMatchObject({ atMs: 150_000 })
  expect(marks.length).toBeLessThan(6)
  marks.slice(1).forEach(({ atMs }, i) => expect(atMs - marks[i]!.atMs).toBeGreaterThan(20_000))
})

test('an event that keeps recurring is one band with its count, and other events keep their flag', () => {
  const again = Array.from({ length: 21 }, (_, i): [number, RunEvent['kind']] => [10 + 8 * i, 'generator-problem'])
  const all = flags(...again, [90, 'users-changed'], [900, 'generator-problem'])
  expect(flagMarks(all, xOf).map(({ label, atMs, repeats }) => [label, atMs, repeats?.toMs])).toEqual([
    ['1 ×21', 10_000, 170_000],
    ['2', 90_000, undefined],
    ['3', 900_000, undefined],
  ])
  expect(flagsWithin(all, { fromMs: 100_000, toMs: 120_000 })).toMatchObject([
    { number: 1, event: { atMs: 100_000 }, repeats: { toMs: 120_000 } },
  ])
})

test('equal events of different nodes are listed apart, and share a band', () => {
  const events = ['a', 'b', 'a', 'b', 'a', 'b'].map((node, i): RunEvent => ({
    atMs: i * 9000,
    kind: 'gap',
    detail: { node },
  }))
  expect(flagsOf(events).map(({ event, repeats }) => [event.detail.node, repeats?.count])).toEqual([
    ['a', 3],
    ['b', 3],
  ])
  expect(flagMarks(flagsOf(events), xOf)).toMatchObject([{ label: '1, 2 ×6', repeats: { toMs: 45_000 } }])
})
