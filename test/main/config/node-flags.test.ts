import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { joinCodePath, storedCodePath } from '../../../src/main/config/node-flags.ts'
import { temporaryFolder } from '../../support/folder.ts'

test.runIf(process.platform === 'linux')(
  "commands use the code of the host's worker, unless the user has a code or a data folder of their own",
  () => {
    const { path, remove } = temporaryFolder()
    vi.stubEnv('XDG_DATA_HOME', path).stubEnv('STAMPEDE_DATA_DIR', '')
    onTestFinished(() => (vi.unstubAllEnvs(), remove()))
    const [own, ofHost] = [joinCodePath(undefined), join(path, 'of-host')]
    expect(storedCodePath(undefined, {}, ofHost)).toBe(own)
    writeFileSync(ofHost, '')
    expect(storedCodePath(undefined, {}, ofHost)).toBe(ofHost)
    expect(storedCodePath(path, {}, ofHost)).toBe(join(path, 'join-code'))
    expect(storedCodePath(undefined, { STAMPEDE_DATA_DIR: path }, ofHost)).not.toBe(ofHost)
    mkdirSync(dirname(own))
    writeFileSync(own, '')
    expect(storedCodePath(undefined, {}, ofHost)).toBe(own)
  },
)
