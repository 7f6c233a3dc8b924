import { execFileSync } from 'node:child_process'
import { cpSync, realpathSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { temporaryFolder } from '../support/folder.ts'

test('in Git Bash, the launcher runs the command line on Stampede.exe', () => {
  const { path, remove } = temporaryFolder()
  onTestFinished(remove)
  const launcher = join(path, 'resources', 'bin', 'stampede')
  cpSync(new URL('../../resources/bin/stampede', import.meta.url), launcher)
  writeFileSync(join(path, 'Stampede.exe'), '#!/bin/sh\necho "$ELECTRON_RUN_AS_NODE" "$@"', { mode: 0o755 })
  expect(execFileSync('sh', [launcher, 'errors<1%'], { encoding: 'utf8' })).toBe(
    `1 ${realpathSync(path)}/resources/app.asar/out/main/cli.js errors<1%\n`,
  )
})
