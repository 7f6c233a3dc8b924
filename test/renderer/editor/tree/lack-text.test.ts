import { expect, test } from 'vitest'
import { lackText } from '../../../../src/renderer/src/editor/tree/row-text.ts'
import { parseTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

test('the tree asks for the path of a new upload per row', () => {
  const request = { url: 'http://shop.test', multipart: [{ name: 'file', file: '' }] }
  const { problems } = parseTaskSpec({ load: { users: 1, iterations: 1 }, request })
  expect(lackText(problems[0], (key) => key)).toBe('body.rowColumn')
})
