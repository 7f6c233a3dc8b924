import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseJsonPath, valuesAtPath } from '../../../../src/shared/task/expressions/json-path.ts'
import { formatJson, jsonFault, withoutComma } from '../../../../src/renderer/src/editor/fields/json-text.ts'
import { jsonPieces } from '../../../../src/renderer/src/editor/try/body-view.ts'

test('finds a comma before a closing bracket, and removes it on request', () => {
  const text = '{\n  "a": 1,\n  "b": [2],\n}'
  const fault = jsonFault(text)
  expect(fault).toMatchObject({ line: 3, kind: 'comma' })
  expect(fault === null ? '' : withoutComma(text, fault)).toBe('{\n  "a": 1,\n  "b": [2]\n}')
})

test('reports the line of other faults, and none in valid and empty texts', () => {
  expect(jsonFault('{\n  "a" 1\n}')).toMatchObject({ line: 2, kind: 'syntax' })
  expect(jsonFault('{"a":1')).toMatchObject({ line: 1 })
  expect(jsonFault('{"a":1}')).toBeNull()
  expect(jsonFault('  ')).toBeNull()
})

test('recognises variables inside and outside of strings, and accepts them as valid', () => {
  const text = '{"user": "{{users.id}}!", "n": {{int 1 5}}}'
  expect(jsonFault(text)).toBeNull()
})

test('keeps variables with quotes inside a string', () => {
  const text = '{"colour":"{{pick red "dark blue"}}","n":1}'
  expect(jsonFault(text)).toBeNull()
  expect(formatJson(text)).toBe('{\n  "colour": "{{pick red "dark blue"}}",\n  "n": 1\n}')
})

test('changes only the white space when formatting', () => {
  expect(formatJson('{"id":12345678901234567890,"n":{{int 1 5}},"x":1.0,"s":"{{seq}}"}')).toBe(
    '{\n  "id": 12345678901234567890,\n  "n": {{int 1 5}},\n  "x": 1.0,\n  "s": "{{seq}}"\n}',
  )
})

test('gives each value of a response its path and its original text', () => {
  const text = formatJson(
    '{"id":12345678901234567890,"items":[{"sku":"A-1","tags":["x","y"]},{"sku":"B {{2}}"}],"odd key":{"ok":true},"list":[[1],[]],"end":null}',
  )
  const values = jsonPieces(text).flatMap(({ path, text: value }) => (path === undefined ? [] : [[path, value]]))
  expect(values).toEqual([
    ['$.id', '12345678901234567890'],
    ['$.items[0].sku', '"A-1"'],
    ['$.items[0].tags[0]', '"x"'],
    ['$.items[0].tags[1]', '"y"'],
    ['$.items[1].sku', '"B {{2}}"'],
    ['$["odd key"].ok', 'true'],
    ['$.list[0][0]', '1'],
    ['$.end', 'null'],
  ])
  expect(jsonPieces('"alone"')).toMatchObject([{ path: '$' }])
})

test('gives each value a path that leads to it', async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      const text = JSON.stringify(value)
      expect(
        jsonPieces(text)
          .map((piece) => piece.text)
          .join(''),
      ).toBe(text)
      for (const { path, text: shown } of jsonPieces(text)) {
        if (path === undefined) continue
        const parsed = parseJsonPath(path)
        expect(parsed.ok && JSON.stringify(valuesAtPath(JSON.parse(text), parsed.path)[0])).toBe(
          JSON.stringify(JSON.parse(shown)),
        )
      }
    }),
  )
})
