import { describe, expect, test } from 'vitest'
import { CONSTRUCTS, IMPORTS } from './constructs.ts'
import { runAsWritten, runCompiled } from './run-both-ways.ts'

/**
 * Each script runs twice: compiled, with functions of k6 that return promises, and as it is written, with functions that
 * return results at once, as in k6. Both must do the same in the same order, on the same lines.
 */
describe('a compiled script does the same as in k6:', () => {
  test.each(CONSTRUCTS)('%s', async (_title, script) => {
    const expected = await runAsWritten(script)
    expect(expected.filter((event) => Array.isArray(event)).length).toBeGreaterThan(1)
    expect(expected.flat(9).filter((value) => String(value).includes('not a function'))).toEqual([])
    expect(await runCompiled(script)).toEqual(expected)
  })
})

test('keeps the line numbers of errors', async () => {
  const script = `${IMPORTS}\nexport default function () {\n  http.get(BASE)\n  throw new Error('here')\n}`
  expect(await runCompiled(script, { iterations: 1 })).toContainEqual(['threw', 'here', '4'])
})
