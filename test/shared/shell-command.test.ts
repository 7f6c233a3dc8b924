import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { shellCommand, shellsOf } from '../../src/shared/shell-command.ts'
import { DIFFICULT_WORDS } from '../support/shell-words.ts'

// `npm run test:windows` gives the same words to cmd and PowerShell.
test.skipIf(process.platform === 'win32')('sh passes every word on unchanged', () => {
  const command = shellCommand([['printf', '%s\\n'], DIFFICULT_WORDS], 'posix')!
  expect(execFileSync('sh', ['-c', command], { encoding: 'utf8' })).toBe(`${DIFFICULT_WORDS.join('\n')}\n`)
})

test.each([
  ['cmd', 'errors<1%', 'x "errors<1%"'],
  ['cmd', '{"a":"b"}', 'x "{""a"":""b""}"'],
  ['cmd', '%PATH%', 'x "%"P"ATH%"'],
  ['cmd', 'a b\\', 'x "a b\\\\"'],
  ['cmd', 'a\nb', null],
  ['powershell', "it's $5", "x 'it''s $5'"],
  ['powershell', '1d', "x '1d'"],
  ['powershell', '{"a":1}', `& { $PSNativeCommandArgumentPassing = 'Legacy'; x '"{""a"":1}"' }`],
  ['powershell', '"\\"a b\\""', null],
] as const)('for %s, %j is written as %j', (shell, word, command) => {
  expect(shellCommand([['x', word]], shell)).toBe(command)
})

test('only users of Windows choose between shells', () => {
  expect(['Win32', 'MacIntel', 'Linux x86_64'].map(shellsOf)).toEqual([['powershell', 'cmd'], ['posix'], ['posix']])
})
