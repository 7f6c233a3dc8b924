import { execFileSync } from 'node:child_process'
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { temporaryFolder } from './folder.ts'

const ROOT = fileURLToPath(new URL('../../', import.meta.url))
/** The commit of the last release. */
export const RELEASED = '3575751e7'
/** The threads that its build puts next to the command line, and their sources. */
const THREADS = { engine: 'engine/engine-thread', ticker: 'engine/ticker-thread', importer: 'task-files/import-thread' }

/** False in a checkout without its history. */
export function hasReleased(): boolean {
  try {
    execFileSync('git', ['cat-file', '-e', `${RELEASED}^{commit}`], { cwd: ROOT, stdio: 'ignore' })
    return true
  } catch {
    return false
  }
}

/**
 * Creates the command line of the released version in a temporary folder. Node runs its sources directly, with the
 * installed packages, so it needs no build.
 */
export function releasedCli(): { path: string; remove(): void } {
  const folder = temporaryFolder()
  const archive = execFileSync('git', ['archive', RELEASED, 'package.json', 'src/main', 'src/shared'], {
    cwd: ROOT,
    maxBuffer: 2 ** 28,
  })
  execFileSync('tar', ['x', '-C', folder.path], { input: archive })
  symlinkSync(join(ROOT, 'node_modules'), join(folder.path, 'node_modules'))
  const main = join(folder.path, 'src', 'main')
  mkdirSync(join(folder.path, 'src', 'renderer'))
  for (const [name, source] of Object.entries(THREADS))
    writeFileSync(join(main, `${name}.js`), `import './${source}.ts'`)
  return { path: join(main, 'cli.ts'), remove: () => folder.remove() }
}
