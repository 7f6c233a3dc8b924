import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { JsonReader, textOfValue } from '../../../../src/main/engine/json/json-reader.ts'
import { parseJsonPath } from '../../../../src/shared/task/expressions/json-path.ts'
import type { JsonPath } from '../../../../src/shared/task/expressions/json-path.ts'
import { differenceOn, jsonLike, jsonPaths } from '../../../support/json-like.ts'

const pathOf = (text: string): JsonPath => {
  const parsed = parseJsonPath(text)
  if (!parsed.ok) throw new Error(parsed.message)
  return parsed.path
}

const PATHS = [
  '$.a',
  '$.b.c',
  '$.items[0].id',
  '$.items[-1]',
  '$.items[*].id',
  "$['a b']",
  '$.é',
  '$.__proto__',
  '$.b',
].map(pathOf)
const WHOLE =
  '{"a":-1.5e+3,"b":{"c":"x\\u00e9\\n"},"items":[{"id":1},{"id":[null,true,false]}],"a b":"\\"","é":"😀","__proto__":{"x":0}, "z" : [ ] , "y" :{ } }'

describe('JsonReader', () => {
  it('finds the same values as JSON.parse in any document', async () => {
    const sameAs = (bodies: Buffer[], paths: JsonPath[]): void => expect(differenceOn(bodies, paths)).toBeNull()
    await fc.assert(
      fc.property(
        fc.array(jsonLike, { minLength: 1, maxLength: 3 }),
        jsonPaths,
        (bodies, paths) => void sameAs(bodies, paths),
      ),
      { numRuns: 600 },
    )
  })

  it('finds the same values as JSON.parse in truncated documents and after any bit error', () => {
    const whole = Buffer.from(WHOLE)
    const cuts = Array.from({ length: whole.length + 1 }, (_, length) => whole.subarray(0, length))
    const flips = Array.from({ length: whole.length * 8 }, (_, bit) => {
      const bytes = Buffer.from(whole)
      bytes[bit >> 3]! ^= 1 << (bit & 7)
      return bytes
    })
    expect(differenceOn([...cuts, ...flips], PATHS)).toBeNull()
    for (const path of PATHS) expect(differenceOn([whole, ...cuts, ...flips], [path])).toBeNull()
  })

  it.each([
    ['duplicate member names', '{"a":1,"b":{"c":1},"b":{"d":2},"a":2}'],
    ['escapes in a member name', '{"\\u0061":1,"a":2,"b":{"\\u0063":3}}'],
    ['a byte order mark', '\ufeff{"a":1}'],
    ['text after the document', '{"a":1} x'],
    ['a second document', '{"a":1}{"a":2}'],
    ['an empty body', ''],
    ['only white space', ' \n'],
    ['numeric member names in descending order', '{"items":{"2":{"id":"b"},"1":{"id":"a"}}}'],
    ['a syntax error far behind the requested values', `{"a":1,"z":[${'1,'.repeat(1000)}]}`],
    ['a control character in a long string', `{"a":1,"z":"${'x'.repeat(1001)}\u0001"}`],
  ])('finds the same values as JSON.parse with %s', (_, body) => {
    expect(differenceOn([Buffer.from(body)], PATHS)).toBeNull()
  })

  it('finds the same values as JSON.parse in long strings with escapes and special characters', () => {
    for (const length of [2046, 2047, 2048, 2049, 2052, 5000]) {
      const texts = [
        '',
        '\\n',
        '\\"',
        '\\\\',
        '\\\\\\"',
        '\\u00e9',
        '\\x',
        '\\u12',
        'é',
        '\n',
        '\u0001',
        '"',
        '",',
        '\\',
      ].flatMap((odd) => [
        `${odd}${'x'.repeat(length)}`,
        `${'x'.repeat(length)}${odd}`,
        `${'x'.repeat(length)}${odd}${'y'.repeat(9)}`,
      ])
      const bodies = texts.flatMap((text) => [
        `{"z":"${text}","a":1}`,
        `{"a":1,"z":"${text}"}`,
        `{"a":"${text}"}`,
        `{"a":1,"z":"${text}`,
      ])
      expect(
        differenceOn(
          bodies.map((body) => Buffer.from(body)),
          PATHS,
        ),
      ).toBeNull()
    }
  })

  it('reads documents with 200,000 nested arrays', () => {
    const nested = `${'['.repeat(200_000)}${']'.repeat(200_000)}`
    const objects = `${'{"a":'.repeat(50_000)}1${'}'.repeat(50_000)}`
    const reader = new JsonReader()
    const places = ['$.n', '$.deep', '$.deep.a.a'].map((path) => reader.add(pathOf(path)))
    for (const [deep, counts] of [
      [nested, [1, 1, 0]],
      [objects, [1, 1, 1]],
      [nested.slice(1), [null, null, null]],
    ] as const) {
      const body = Buffer.from(`{"deep":${deep},"n":7}`)
      reader.turn()
      expect(places.map((place) => reader.count(body, place))).toEqual(counts)
      expect(reader.values(body, places[0]!)).toEqual(counts[0] === null ? null : [7])
      if (counts[1] !== null) expect(textOfValue(reader.values(body, places[1]!)![0])).toBe(deep)
    }
  })

  it('reads a new body only after turn()', () => {
    const reader = new JsonReader()
    const place = reader.add(pathOf('$.a'))
    expect(reader.values(Buffer.from('{"a":1}'), place)).toEqual([1])
    reader.turn()
    expect([reader.values(null, place), reader.count(null, place)]).toEqual([null, null])
    reader.turn()
    expect(reader.values(Buffer.from('{"a":2}'), place)).toEqual([2])
  })
})
