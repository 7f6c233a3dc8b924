import { expect, test } from 'vitest'
import { parseCheck } from '../../../../src/shared/task/expressions/check.ts'
import { parseExpectation } from '../../../../src/shared/task/expressions/expect.ts'

test.each([
  ['a(?=b)', false],
  ['(?<!a)b', false],
  [String.raw`(a)\1`, false],
  [String.raw`(a)\\\1`, false],
  [String.raw`(?<x>a)\k<x>`, false],
  [String.raw`C:\\1`, true],
  [String.raw`\(?=`, true],
  [String.raw`(?<x>\d)`, true],
])('checks and expectations agree on whether %s is allowed', (source, isAllowed) => {
  const quoted = JSON.stringify(source)
  expect([parseCheck(`body matches ${quoted}`).ok, parseExpectation(`matches ${quoted}`).ok]).toEqual([
    isAllowed,
    isAllowed,
  ])
})
