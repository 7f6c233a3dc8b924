import { expect, test } from 'vitest'
import { singular } from '../../../../src/main/imports/common/names.ts'
import { isWord } from '../../../../src/main/record/traffic/text.ts'

test.each([
  ['queries', 'query'],
  ['movies', 'movie'],
  ['orders', 'order'],
  ['classes', 'class'],
  ['access', 'access'],
])('the singular of %s is %s', (word, one) => expect(singular(word)).toBe(one))

test.each(['published', 'separate', 'isArchived', 'in-progress'])('%s is a word', (value) =>
  expect(isWord(value)).toBe(true),
)

test.each(['xkqzvbnmtr', 'AbCdEfGh', 'a1b2c3d4', 'JFAFEqLweYyf', 'qwrtpsdfghjklzxc'])('%s is not a word', (value) =>
  expect(isWord(value)).toBe(false),
)
