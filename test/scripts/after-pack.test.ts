import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { afterPack } from '../../scripts/after-pack.mjs'
import { temporaryFolder } from '../support/folder.ts'

test('the app for macOS gets a signature without an identity, which needs no certificate', async () => {
  const { path, remove } = temporaryFolder()
  onTestFinished(remove)
  onTestFinished(() => void vi.unstubAllEnvs())
  writeFileSync(join(path, 'codesign'), `#!/bin/sh\necho "$@" > "${path}/arguments"`, { mode: 0o755 })
  vi.stubEnv('PATH', path)
  const packager = { appInfo: { productFilename: 'Stampede' } }
  await afterPack({ electronPlatformName: 'darwin', appOutDir: 'dist/mac', packager })
  expect(readFileSync(join(path, 'arguments'), 'utf8')).toBe('--force --deep --sign - dist/mac/Stampede.app\n')
})
