import { execFileSync } from 'node:child_process'
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { temporaryFolder } from './folder.ts'

const ROOT = fileURLToPath(new URL('../../', import.meta.url))
/** The commit of the released version 0.1.0. */
const RELEASED = '00ce4e2'
/** The threads that its build puts next to the command line, and their sources. */
const THREADS = { engine: 'engine/engine-thread', ticker: 'engine/ticker-thread', importer: 'imports/import-thread' }

/** False in a checkout without its history. */
export function hasReleased(commit = RELEASED): boolean {
  try {
    execFileSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: ROOT, stdio: 'ignore' })
    return true
  } catch {
    return false
  }
}

/**
 * Creates the command line of the released version in a temporary folder. Node runs its sources directly, with the
 * installed packages, so it needs no build.
 */
export function releasedCli(commit = RELEASED): { path: string; remove(): void } {
  const folder = temporaryFolder()
  const archive = execFileSync('git', ['archive', commit, 'package.json', 'src/main', 'src/shared'], {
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
