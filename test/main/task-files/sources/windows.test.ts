import type { Command } from 'commander'
import { expect, test } from 'vitest'
import { environmentValue, singleQuoteWarning } from '../../../../src/main/task-files/sources/windows.ts'
import { buildProgram } from '../../../../src/main/cli/program.ts'

test('the variables of Windows itself are found only by their exact names', () => {
  const values: NodeJS.ProcessEnv = { USERNAME: 'ann', PATH: 'C:\\', TOKEN: 't' }
  const env = new Proxy(values, { get: (_, name: string) => values[name.toUpperCase()] })
  const found = ['username', 'path', 'USERNAME', 'token'].map((name) => environmentValue(name, env))
  expect(found).toEqual([undefined, undefined, 'ann', 't'])
})

test.each([
  [['run', '-H', "'x-key:secret'"], 'The value of -H'],
  [['run', "--header='x-key:", "secret'"], 'The value of --header'],
  [['run', "'http://a.test/secret'"], 'Argument 2'],
])('single quotes in %j get a warning on Windows, without the value', (args, what) => {
  expect(singleQuoteWarning(args, 'win32')).toContain(`${what} begins with '`)
  expect(singleQuoteWarning(args, 'win32')).not.toContain('secret')
  expect(singleQuoteWarning(args, 'linux')).toBeNull()
})

test('single quotes inside an argument get no warning', () => {
  expect(singleQuoteWarning(['run', '--check', "body contains 'ok'"], 'win32')).toBeNull()
})

test('no example in the help has single quotes, which cmd does not know', () => {
  let help = ''
  const print = (command: Command): void => {
    command.configureOutput({ writeOut: (text) => (help += text) }).outputHelp()
    command.commands.forEach(print)
  }
  print(buildProgram({} as never, () => undefined))
  expect(help).toContain('--threshold "p99<200ms"')
  expect(help.match(/\s'.*/g)).toBeNull()
})
