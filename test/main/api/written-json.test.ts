import { expect, test } from 'vitest'
import { jsonOf, withWritten } from '../../../src/main/api/written-json.ts'

const plain = { events: [{ atMs: 1, detail: { node: '"a"' } }], known: true, points: [{ atMs: 1000, p99: null }, 2] }

test('a result with a pre-serialized field is the same when read directly, cloned or sent as JSON', () => {
  const { points, ...rest } = plain
  const result = withWritten('points', JSON.stringify(points), rest)
  expect(JSON.parse(jsonOf(result))).toEqual(plain)
  expect(structuredClone(result)).toEqual(plain)
  expect(result).toEqual(plain)
})

test('sends a pre-serialized field without parsing it', () => {
  expect(jsonOf(withWritten('points', '[ 1 ]', {}))).toBe('{"points":[ 1 ]}')
})

test('writes other results as JSON', () => {
  expect([jsonOf(plain), jsonOf(null), jsonOf([])]).toEqual([JSON.stringify(plain), 'null', '[]'])
})
