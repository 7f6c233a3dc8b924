import { expect, test } from 'vitest'
import { mergeTexts, mergeValues } from '../../../../src/renderer/src/stores/documents/merge.ts'
import { MASK } from '../../../../src/shared/task/masking.ts'

const row = (name, value = '') => ({ name, value })

test.each([
  ['distant lines', 'a\nb\nc', 'A\nb\nc', 'a\nb\nc\nd', 'A\nb\nc\nd'],
  ['lines next to each other', 'a\nb', 'A\nb', 'a\nB', 'A\nB'],
  ['one line', 'a', 'b', 'c', null],
  ['the same place', 'a', 'a\nb', 'a\nc', null],
])('changes of a text at %s', (_, base, mine, theirs, merged) => {
  expect(mergeTexts(base, mine, theirs)).toBe(merged)
})

test.each([
  ['other fields', { a: 1, b: 1 }, { a: 2, b: 1 }, { a: 1, c: 3 }, { a: 2, c: 3 }],
  ['one field', { a: 1 }, { a: 2 }, { a: 3 }, null],
  ['a field that one side removes', { a: 1 }, {}, { a: 3 }, null],
  [
    'other items',
    [row('a'), row('b')],
    [row('a', '1'), row('b')],
    [row('a'), row('b', '2')],
    [row('a', '1'), row('b', '2')],
  ],
  [
    'an item that one side moves',
    [row('a'), row('b')],
    [row('b'), row('a')],
    [row('a', '1'), row('b')],
    [row('b'), row('a', '1')],
  ],
  ['the end of a list', ['a'], ['a', 'b'], ['a', 'c'], ['a', 'c', 'b']],
  ['an item and its neighbour', ['a'], ['b', 'a'], ['A'], ['b', 'A']],
  ['an item that one side removes', [row('a'), row('b')], [row('b')], [row('a', '1'), row('b')], null],
  ['an item that one side renames', [row('a')], [row('b')], [row('a', '1')], null],
  ['two new items of one name', [], [row('a', '1')], [row('a', '2')], null],
  ['a mask, which may hide a new secret', { a: MASK, b: 1 }, { a: 'typed', b: 1 }, { a: MASK, b: 2 }, null],
  [
    'fields beside a mask',
    { a: MASK, b: 1, c: 1 },
    { a: MASK, b: 2, c: 1 },
    { a: MASK, b: 1, c: 2 },
    { a: MASK, b: 2, c: 2 },
  ],
])('changes of a value at %s', (_, base, mine, theirs, merged) => {
  expect(mergeValues(base, mine, theirs)).toEqual(merged)
})

test('only one side may change a field whose parts depend on each other', () => {
  const [base, mine, theirs] = [
    { user: 'a', password: 'a' },
    { user: 'b', password: 'a' },
    { user: 'a', password: 'c' },
  ]
  expect(mergeValues({ auth: base }, { auth: mine }, { auth: theirs }, ['auth'])).toBeNull()
})
