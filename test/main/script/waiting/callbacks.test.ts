import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { awaiting } from '../../../../src/main/script/waiting/callbacks.ts'
import { blocking } from '../../../../src/main/script/waiting/current-wait.ts'

/** Makes a function block like a request. */
const slow =
  (callback) =>
  (...args) =>
    blocking(
      {},
      Promise.resolve().then(() => callback(...args)),
    )

/** Lists with empty slots, as `[1, , 3]`. */
const lists = fc
  .array(fc.option(fc.integer({ min: 0, max: 9 }), { nil: undefined }), { maxLength: 6 })
  .map((values) => {
    const list = new Array(values.length)
    for (const [i, value] of values.entries()) if (value !== undefined) list[i] = value
    return list
  })

describe('an awaiting method does the same as that of an array:', () => {
  const METHODS =
    'forEach map flatMap filter some every find findIndex findLast findLastIndex reduce reduceRight toSorted'.split(' ')

  test.each(METHODS)('%s', async (method) => {
    const outcomeOf = async (run) => {
      const calls = []
      const callback = (...args) => {
        calls.push(args)
        return method.startsWith('reduce') ? args[0] + args[1] : args[0] % 3 === 1
      }
      try {
        return { calls, result: await run(callback) }
      } catch (error) {
        return { calls, error: error.name }
      }
    }
    await fc.assert(
      fc.property(lists, fc.boolean(), async (list, withStart) => {
        const rest = withStart ? [5] : []
        const expected = await outcomeOf((callback) => list[method](callback, ...rest))
        const actual = await outcomeOf((callback) => {
          return awaiting(list, method)[method](slow(callback), ...rest)
        })
        expect(actual).toEqual(expected)
      }),
      { seed: 7, numRuns: 50 },
    )
  })
})

test('an awaiting method leaves out elements that a callback adds', async () => {
  const list = [1, 2]
  expect(await awaiting(list, 'map').map(slow((i) => list.push(i)))).toEqual([3, 4])
})
