import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { textAfterChanges } from '../../../src/shared/changes/apply-change.ts'
import { editsBetween, withEdits } from '../../../src/shared/changes/byte-edits.ts'
import { JsonText } from '../../../src/shared/changes/change.ts'
import { Edition, textOfState } from '../../../src/shared/changes/edition.ts'
import { Histogram } from '../../../src/shared/results/histogram.ts'
import { ValueHistogram } from '../../../src/shared/results/value-histogram.ts'
import { randomOf } from '../../main/node/virtual-time.ts'

/** Parses the JSON inside the field `inner` too, because the order of keys may differ. */
function parsed(text: string): unknown {
  const { inner, ...rest } = JSON.parse(text) as { inner?: string }
  return { ...rest, inner: inner === undefined ? null : (JSON.parse(inner) as unknown) }
}

/** Saves a value before and after `change`, checks that the change gives the second one, and returns its length. */
function lengthOfChange<T extends object>(value: T, change: (value: T) => T | void): number {
  const first = new Edition(value)
  const next = change(value) ?? value
  const text = new Edition(next, first).changeSince(first.id)!
  expect(parsed(textAfterChanges(textOfState(first), [text]))).toEqual(parsed(JSON.stringify(next)))
  return text.length
}

describe('the changes of editions', () => {
  // Few keys and texts, so that values have common parts. Some are words of the format.
  const key = fc.constantFrom('a', 'b', '0', 'length', 'from', '__proto__', 'constructor')
  const leaf = fc.constantFrom(0, 1, -0, NaN, 'from', 'bytes', 'json', 'é', '', true, null, undefined)
  const encoded = fc.base64String({ minLength: 48, maxLength: 80 })
  const treeOf = (...leaves: fc.Arbitrary<unknown>[]): fc.Arbitrary<unknown> =>
    fc.letrec((tie) => ({
      tree: fc.oneof(
        { maxDepth: 3 },
        fc.oneof(...leaves),
        fc.array(tie('tree'), { maxLength: 4 }),
        fc.array(fc.tuple(key, tie('tree')), { maxLength: 3 }).map((entries) => Object.fromEntries(entries)),
      ),
    })).tree
  const inner = treeOf(leaf, fc.uint8Array({ maxLength: 80, size: 'max' })).map((tree) => new JsonText([tree]))
  const state = fc.record({ outer: treeOf(leaf, encoded), inner }, { requiredKeys: [] })

  test('lead from the first of any values to each later one', async () => {
    await fc.assert(
      fc.property(fc.array(state, { minLength: 2, maxLength: 6 }), ([first, ...later]) => {
        let edition = new Edition(first!)
        const changes: string[] = []
        for (const value of later) {
          const { id } = edition
          edition = new Edition(value, edition)
          changes.push(edition.changeSince(id)!)
          const expected = parsed(JSON.stringify(value))
          expect(parsed(textAfterChanges(JSON.stringify(first), changes))).toEqual(expected)
          expect(parsed(textOfState(edition))).toEqual(expected)
        }
      }),
      { numRuns: 1000 },
    )
  })

  test('are known only from the edition before', () => {
    const first = new Edition({ n: 1 })
    const second = new Edition({ n: 2 }, first)
    const third = new Edition({ n: 3 }, second)
    expect([first.changeSince(undefined), third.changeSince(first.id)]).toEqual([null, null])
    expect(third.changeSince(second.id)).toBe('{"n":3}')
  })

  test('include what was modified in place', () => {
    const value = { counts: { started: 1, failed: 0 }, rows: [{ n: 1 }] }
    const first = new Edition(value)
    value.counts.started = value.rows[0]!.n = 2
    expect(first.value).toEqual({ counts: { started: 1, failed: 0 }, rows: [{ n: 1 }] })
    expect(new Edition(value, first).changeSince(first.id)).toBe('{"counts":{"started":2},"rows":{"0":{"n":2}}}')
  })

  test('do not repeat the elements of a list that shifts, or is sorted in another way', () => {
    const second = (n: number): object => ({ heat: Array.from({ length: 200 }, (_, i) => n * i) })
    const shifted = lengthOfChange({ recent: [1, 2, 3, 4, 5].map(second) }, ({ recent }) => void recent.shift())
    const group = (message: string, count: number): object => ({ message, count, samples: [message.repeat(1000)] })
    const sorted = lengthOfChange({ errors: [group('x', 2), group('y', 1)] }, () => ({
      errors: [group('y', 3), group('x', 2)],
    }))
    expect(Math.max(shifted, sorted)).toBeLessThan(100)
  })

  test.each([
    ['times', new Histogram()],
    ['any values', new ValueHistogram()],
  ])('of a histogram of %s hold only its new values, also as base64', (_, histogram) => {
    const random = randomOf(3)
    const recorded = (count: number): { text: string; inner: JsonText } => {
      for (let i = 0; i < count; i++) histogram.record(1000 * Math.exp(6 * random()))
      return { text: histogram.encode().toBase64(), inner: new JsonText({ bytes: histogram.encode() }) }
    }
    for (const count of [500, 5000, 50_000])
      expect(lengthOfChange(recorded(count), () => recorded(10))).toBeLessThan(400)
    expect(histogram.encode().length).toBeGreaterThan(10_000)
  })
})

test('an edition inside another one is not compared again where it has not changed', () => {
  const read = new Set<number>()
  const second = (n: number) =>
    Object.freeze(Object.defineProperty({ n }, 'more', { enumerable: true, get: () => read.add(n) && 0 }))
  const seconds = [0, 1, 2, 3, 4, 5].map(second)
  const inner = new Edition({ recent: seconds.slice(0, 5) })
  const outer = new Edition({ scenario: inner.value })
  const later = new Edition({ recent: seconds.slice(1) }, inner)
  read.clear()
  const change = new Edition({ scenario: later.value }, outer).changeSince(outer.id)!

  expect(read).toEqual(new Set())
  expect(JSON.parse(textAfterChanges(textOfState(outer), [change]))).toEqual({ scenario: { recent: seconds.slice(1) } })
})

test('the edits between any two byte arrays give the second, if there are any', async () => {
  const splice = fc.tuple(fc.nat(300), fc.nat(3), fc.array(fc.nat(255), { maxLength: 3 }))
  const bytes = fc.array(fc.constantFrom(0, 1, 2, 3, 128, 255), { maxLength: 300, size: 'max' })
  let edited = 0
  await fc.assert(
    fc.property(bytes, fc.array(splice, { maxLength: 3 }), (before, splices) => {
      const after = splices.reduce((all, [at, count, added]) => all.toSpliced(at, count, ...added), before)
      const edits = editsBetween(Uint8Array.from(before), Uint8Array.from(after))
      if (edits === null) return
      edited++
      expect([...withEdits(Uint8Array.from(before), edits)]).toEqual(after)
    }),
    { numRuns: 1000 },
  )
  expect(edited).toBeGreaterThan(100)
})

test('an edition inside another one hands over the change that it has found', () => {
  const inner = new Edition({ counts: { started: 1, failed: 0 } })
  const outer = new Edition({ scenario: inner.value })
  const later = new Edition({ counts: { started: 2, failed: 0 } }, inner)
  let reads = 0
  Object.defineProperty(later.value.counts, 'failed', { get: () => reads++ && 0 })
  const change = new Edition({ scenario: later.value }, outer).changeSince(outer.id)!

  expect(reads).toBe(0)
  expect(JSON.parse(change)).toEqual({ scenario: { counts: { started: 2 } } })
})

test('an edition inside another one is compared if that has missed one of its changes', () => {
  const inner = new Edition({ started: 1, failed: 0 })
  const outer = new Edition({ scenario: inner.value })
  const last = new Edition({ started: 2, failed: 1 }, new Edition({ started: 2, failed: 0 }, inner))
  const change = new Edition({ scenario: last.value }, outer).changeSince(outer.id)!

  expect(JSON.parse(change)).toEqual({ scenario: { started: 2, failed: 1 } })
})
