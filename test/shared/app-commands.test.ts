import { expect, test } from 'vitest'
import { APP_COMMANDS } from '../../src/shared/app-commands.ts'

const commands = Object.values(APP_COMMANDS)

test('a key has one meaning', () => {
  const keys = commands.flatMap((command) => command.keys ?? [])
  expect(keys.filter((key, i) => keys.indexOf(key) !== i)).toEqual([])
})

test.each(['en', 'zh-CN'] as const)('no two commands have the same label in %s', (language) => {
  expect(new Set(commands.map((command) => command[language])).size).toBe(commands.length)
})
