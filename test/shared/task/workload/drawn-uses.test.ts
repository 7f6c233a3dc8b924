import { expect, test } from 'vitest'
import { parseTaskSpec, requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const load = { users: 2, duration: '1s' }
const reading = (name: string, more = {}) => ({ request: { url: `http://shop.test/{{draw.${name}}}` }, ...more })
const KEPT = { value: '{{uuid}}', once: 'user' }

test.each([
  ['the same value', { a: '{{uuid}}', b: '' }, 'a', ['draw.a']],
  ['a value that is made from it', { a: '{{int 1 9}}', b: 'x{{draw.a}}' }, 'b', ['draw.a']],
  ['another value', { a: '{{uuid}}', b: '{{uuid}}' }, 'b', []],
  ['a fixed value', { a: 'x' }, 'a', []],
  ['a value of the user', { id: KEPT, a: 'x{{draw.id}}' }, 'a', []],
])('warns if the login and the iterations read a value that changes: %s', (_, draw, later, paths) => {
  const { warnings } = parseTaskSpec({ load, draw, steps: [reading('a', { once: 'user' }), reading(later)] })
  expect(warnings.map(({ path }) => path)).toEqual(paths)
  for (const { hint } of warnings) expect(hint).toContain('a: { value: …, once: user }')
})

test('a value for each user stays as it is when the task is parsed again', () => {
  const spec = requireTaskSpec({ load, draw: { a: KEPT, b: { value: 7, once: 'user' } }, steps: [reading('a')] })
  expect(requireTaskSpec(spec).draw).toEqual({ a: KEPT, b: { value: '7', once: 'user' } })
})

test.each([
  [{ draw: { a: { ...KEPT, once: 'setup' } }, steps: [reading('a')] }, 'once: user'],
  [{ draw: { a: { value: '{{uuid}}' } }, steps: [reading('a')] }, 'once: user'],
  [{ draw: { a: { ...KEPT, value: '{{step.a}}' } }, steps: [reading('a')] }, 'step'],
  [{ draw: { a: KEPT }, ...reading('a') }, 'with steps'],
])('refuses %j', (task, text) => {
  const { problems } = parseTaskSpec({ load, ...task })
  expect(problems).toContainEqual(expect.objectContaining({ path: 'draw.a', message: expect.stringContaining(text) }))
})
