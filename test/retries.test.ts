import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'

// A second attempt hides a fault that shows only sometimes, such as a lost request.

const read = (path: string): string => readFileSync(join(import.meta.dirname, path), 'utf8')

test('no project and no command repeats failed tests', () => {
  for (const path of ['vitest.config.ts', 'package.json', 'scripts/gates.mjs'])
    expect(read(`../${path}`)).not.toMatch(/\bretry\b/)
})

test('no test repeats itself', () => {
  const paths = globSync('**/*.ts', { cwd: import.meta.dirname })
  expect(paths.length).toBeGreaterThan(1000)
  // The options of a test stand between its title and its function. A step of a task has a field of that name too.
  const inOptions = /['`],\s*\{[^{}]*\bretry:(?:[^{}]|\{[^{}]*\})*\},\s*(?:async\s*)?\(/
  expect(`it('x', { ${'retry'}: 2 }, () => {})`).toMatch(inOptions)
  expect(paths.filter((path) => inOptions.test(read(path)))).toEqual([])
})
