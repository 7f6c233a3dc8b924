import { expect, test } from 'vitest'
import { MASK, maskSpec, unmasked } from '../../../../src/shared/task/secrets/mask-spec.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const bearer = (token) => ({ type: 'bearer', token })
const scenario = (path, token) => ({
  load: { rate: 1, duration: '1s' },
  request: { url: `http://h/${path}` },
  auth: bearer(token),
})

/** The stored task and its scenarios as a screen gets them. */
function opened(scenarios) {
  const stored = requireTaskSpec({ auth: bearer('of the task'), scenarios })
  return { stored, ...maskSpec(stored).scenarios }
}
const tokensOf = (scenarios, stored) =>
  Object.values(unmasked({ scenarios }, stored).scenarios).map(({ auth }) => auth.token)

test('a scenario keeps its secret when it is renamed, duplicated or left as the only one', () => {
  const { stored, a, b } = opened({ a: scenario('a', 'first'), b: scenario('b', 'second') })
  expect(tokensOf({ renamed: a, b, copy: b }, stored)).toEqual(['first', 'second', 'second'])
  expect(unmasked(b, stored).auth.token).toBe('second')
})

test('a scenario never gets the secret of another', () => {
  const { stored, a, b } = opened({ a: scenario('same', 'first'), b: scenario('same', 'second') })
  expect(tokensOf({ a, renamed: b }, stored)).toEqual(['first', 'second'])
  expect(tokensOf({ a, b, copy: b }, stored)).toEqual(['first', 'second', MASK])
  expect(tokensOf({ a, other: scenario('other', MASK) }, stored)).toEqual(['first', MASK])
  expect(unmasked(b, stored).auth.token).toBe(MASK)
})
