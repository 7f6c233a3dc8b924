import fc from 'fast-check'
import { expect, test } from 'vitest'
import { colourScript } from '../../../../src/renderer/src/editor/script/script-colours.ts'
import { scriptVariables } from '../../../../src/renderer/src/editor/script/script-variables.ts'

const coloured = (text: string) =>
  colourScript(text).flatMap(({ text: part, kind }) => (kind === 'plain' ? [] : [`${kind} ${part}`]))

test('colours the keywords, strings, numbers and comments of a script', () => {
  expect(coloured("import http from 'k6/http' // requests\nconst n = a / 2 / 3\nhttp.get(`${__ENV.HOST}/x`)")).toEqual([
    'keyword import',
    'keyword from',
    "string 'k6/http'",
    'comment // requests',
    'keyword const',
    'number 2',
    'number 3',
    'string `',
    'variable __ENV',
    'string /x',
    'string `',
  ])
})

test('colours the lines after a syntax error', () => {
  expect(coloured("const a = 'unfinished\nlet b = 1\n/* open")).toEqual(['keyword const', 'keyword let', 'number 1'])
})

test('loses no character of any text', () => {
  const part = fc.constantFrom(
    '`',
    '${',
    '}',
    "'",
    '"',
    '/',
    '//',
    '/*',
    '*/',
    '\n',
    ' ',
    'a',
    '1',
    '#!',
    '\\',
    '{',
    '(',
    ')',
  )
  fc.assert(
    fc.property(
      fc.oneof(
        fc.string({ unit: 'binary' }),
        fc.array(part).map((parts) => parts.join('')),
      ),
      (text) => {
        expect(
          colourScript(text)
            .map((token) => token.text)
            .join(''),
        ).toBe(text)
      },
    ),
  )
})

test('finds the values of __ENV that a script and its modules name', () => {
  expect(
    scriptVariables({
      'a.js':
        "const { USER: user = 'ada', TOKEN } = __ENV\nget(__ENV.HOST || __ENV['BASE-URL'], __ENV.TOKEN, my__ENV.NO)",
      'b.js': 'export const region = __ENV?.REGION',
    }),
  ).toEqual(['USER', 'TOKEN', 'HOST', 'BASE-URL', 'REGION'])
})
