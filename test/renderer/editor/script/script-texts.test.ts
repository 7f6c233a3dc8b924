import { expect, test } from 'vitest'
import { scriptVariables } from '../../../../src/renderer/src/editor/script/script-variables.ts'

test('finds the values of __ENV that a script and its modules name', () => {
  expect(
    scriptVariables({
      'a.js':
        "const { USER: user = 'ada', TOKEN } = __ENV\nget(__ENV.HOST || __ENV['BASE-URL'], __ENV.TOKEN, my__ENV.NO)",
      'b.js': 'export const region = __ENV?.REGION',
    }),
  ).toEqual(['USER', 'TOKEN', 'HOST', 'BASE-URL', 'REGION'])
})
