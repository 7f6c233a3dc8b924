import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { root } from '../../scripts/process.mjs'
import { temporaryFolder } from '../support/folder.ts'

test('the output has the details of every kind of failure, and only the number of passed tests', () => {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  writeFileSync(join(folder.path, 'broken.test.js'), "throw new Error('cannot load')")
  writeFileSync(
    join(folder.path, 'cart.test.js'),
    `test('sums', () => expect({ total: 1 }).toEqual({ total: 2 }))
    describe('orders', () => { beforeAll(() => { throw new Error('no database') }); test('lists', () => {}) })
    test('is ' + 'fine', () => void Promise.reject(new Error('not awaited')))`,
  )
  const reporter = `--reporter=${join(root, 'scripts', 'progress-reporter.mjs')}`
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [join(root, 'node_modules', 'vitest', 'vitest.mjs'), 'run', '--globals', reporter],
    { cwd: folder.path, encoding: 'utf8', env: { NO_COLOR: '1' } },
  )
  expect(status).toBe(1)
  expect(stdout.trim()).toMatch(/^\[.*\] 2 of 2 files in \d+ s \(passed: 1, failed: 1, skipped: 1\)$/m)
  expect(stdout).not.toContain('is fine')
  expect(stderr).toMatch(/FAIL cart.test.js > sums\n[^]*- +"total": 2[^]*cart.test.js:1:/)
  expect(stderr).toContain('FAIL cart.test.js > orders\nError: no database')
  expect(stderr).toContain('FAIL broken.test.js\nError: cannot load')
  expect(stderr).toContain('Error: not awaited')
})
