import { expect, test } from 'vitest'
import { Unsupported } from '../../../../src/main/java/runtime/errors.ts'
import { fromStored, toStored } from '../../../../src/main/java/runtime/stored.ts'
import { groovyText } from '../../../../src/main/java/runtime/text.ts'
import { javaTypeOf } from '../../../../src/main/java/runtime/values.ts'
import { evaluate } from './library-table.ts'

test('a stored value keeps its type, digits and order', () => {
  const values = evaluate(`
    def wide = new HashMap(64); wide.putAll([q: 1, b: 2, A: 3])
    [null, 'a', 1, true, Long.MAX_VALUE, -0.0d, 0d / 0, 1.50, 'a' as char, 'é'.bytes, 'é'.bytes[0], 'a,b'.split(','),
     ['Long', [1L]], [2: 'b', 1: [c: 1.0]], wide, wide.keySet(), new TreeMap(wide), [2, 1] as Set, [2, 1].toSet(),
     UUID.randomUUID(), java.time.ZonedDateTime.now(), new groovy.json.JsonSlurper().parseText('{"a":[]}')]`) as unknown[]
  const described = (value: unknown) => [javaTypeOf(value), groovyText(value)]
  const copies = fromStored(JSON.parse(JSON.stringify(toStored(values)))) as unknown[]
  expect(copies.map(described)).toEqual(values.map(described))
})

test('a value that would lose something is not stored', () => {
  for (const text of ['[{ it }]', 'new Random(1)']) expect(() => toStored(evaluate(text))).toThrow(Unsupported)
})
