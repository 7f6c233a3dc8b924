import { expect, test } from 'vitest'
import { ifTrueExpression } from '../../../../src/main/imports/artillery/if-true.ts'

test.each([
  ['n > 1 and not done', 'vars.n > 1 && !vars.done'],
  ['(a+1)*2 <= -3 or kind=="a b"', '(vars.a + 1) * 2 <= - 3 || vars.kind == "a b"'],
  [`user.id != 'first name'`, 'vars["user.id"] != vars["first name"]'],
  ['order == android', 'vars.order == vars.android'],
])('translates %s', (written, expression) => expect(ifTrueExpression(written)).toBe(expression))

test.each(['', '!a', 'a === 1', 'a && b', 'max(a)', 'a in (1, 2)', 'a >', '(a', 'a) or (b', 'a b', 'a; b()'])(
  'does not guess at %j',
  (written) => expect(ifTrueExpression(written)).toBeNull(),
)
