import { expect, test } from 'vitest'
import { readAccounts } from '../../../src/main/record/traffic/credentials.ts'

test.each(['ada,"a,b"\nbob,c\n', 'ada\ta,b\r\nbob\tc', 'Role;Password;Username\nx;a,b;ada\ny;c;bob'])(
  'reads the accounts in %j',
  (text) => {
    expect(readAccounts(text)).toEqual([
      { name: 'ada', password: 'a,b' },
      { name: 'bob', password: 'c' },
    ])
  },
)

test.each(['bob secret', 'bob,sec,ret', 'bob,"secret'])('refuses the line %j without showing it', (line) => {
  expect(() => readAccounts(`ada,a\n\n${line}`)).toThrow(/^Line 3 does not consist of a name and a password\.$/)
})
