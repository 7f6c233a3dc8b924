// Scripts and freshly built bundles give the same requests, checks, thresholds and exit code as in k6.
import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { installPackages, writeFiles, type Cases } from '../programs.ts'
import { BUNDLES, PROJECT } from './bundles.ts'
import { FILES, SCRIPTS, SINCE } from './scripts.ts'
import { assertSameResult, requireK6 } from './tools.ts'

export const cases: Cases = {}

for (const [name, script] of Object.entries(SCRIPTS)) {
  cases[name] = (folder) => {
    if (name in SINCE) requireK6(SINCE[name])
    writeFiles(folder, { ...FILES, 'script.js': script })
    return assertSameResult(folder, 'script.js')
  }
}

for (const [name, bundle] of Object.entries(BUNDLES)) {
  cases[name] = async (folder) => {
    writeFiles(folder, PROJECT)
    symlinkSync(installPackages(join(import.meta.dirname, 'bundlers')), join(folder, 'node_modules'), 'junction')
    await bundle(folder, 'bundle.js')
    return assertSameResult(folder, 'bundle.js')
  }
}
