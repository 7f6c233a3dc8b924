import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { awaiting } from '../../../../src/main/script/compile/support.ts'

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
    'forEach map flatMap filter some every find findIndex findLast findLastIndex reduce reduceRight'.split(' ')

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
      fc.asyncProperty(lists, fc.boolean(), async (list, withStart) => {
        const rest = withStart ? [5] : []
        const expected = await outcomeOf((callback) => list[method](callback, ...rest))
        const actual = await outcomeOf((callback) => {
          return awaiting(list)[method](async (...args) => callback(...args), ...rest)
        })
        expect(actual).toEqual(expected)
      }),
      { seed: 7, numRuns: 50 },
    )
  })
})

describe('an awaiting method', () => {
  test('waits for one callback before it calls the next', async () => {
    const events = []
    await awaiting([1, 2]).forEach(async (i) => {
      events.push(`start ${i}`)
      await null
      events.push(`end ${i}`)
    })
    expect(events).toEqual(['start 1', 'end 1', 'start 2', 'end 2'])
  })

  test('leaves out elements that a callback adds', async () => {
    const list = [1, 2]
    expect(await awaiting(list).map(async (i) => list.push(i))).toEqual([3, 4])
  })

  test('goes through the elements of an HTML page until the callback returns false', async () => {
    const visited = []
    const selection = { size: () => 3, get: (i) => `element ${i}` }
    await awaiting(selection).each(async (i, element) => visited.push(element) < 2)
    expect(visited).toEqual(['element 0', 'element 1'])
  })

  test('delegates to a custom method of an object that awaits the callback itself', async () => {
    const pages = { map: async (visit) => [await visit(1), await visit(2)] }
    expect(await awaiting(pages).map(async (i) => i * 2)).toEqual([2, 4])
  })

  test('refuses an async callback if the custom method is synchronous', async () => {
    const library = { times: (count, visit) => Array.from({ length: count }, (_, i) => visit(i)) }
    expect(await awaiting(library).times(2, (i) => i)).toEqual([0, 1])
    await expect(awaiting(library).times(2, async (i) => i)).rejects.toThrow('times() cannot wait')
  })
})
