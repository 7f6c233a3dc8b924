import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { root, say } from '../../scripts/process.mjs'
import { temporaryFolder } from '../support/folder.ts'
import { RELEASED } from '../support/released-cli.ts'

/** The path of the last release's package for servers. The first call builds it with its own scripts and libraries. */
export function releasedDeb(): string {
  const cache = join(root, 'node_modules', '.cache', `server-deb-${RELEASED}`)
  if (!existsSync(cache)) {
    say(`Building the package of ${RELEASED} …`)
    const folder = temporaryFolder()
    try {
      mkdirSync(`${cache}.draft`, { recursive: true })
      build(folder.path, `${cache}.draft`)
      renameSync(`${cache}.draft`, cache)
    } finally {
      folder.remove()
    }
  }
  return join(cache, readdirSync(cache)[0]!)
}

function build(checkout: string, to: string): void {
  const archive = execFileSync('git', ['archive', RELEASED], { cwd: root, maxBuffer: 2 ** 30 })
  execFileSync('tar', ['x', '-C', checkout], { input: archive })
  execFileSync('npm', ['ci', '--ignore-scripts', '--no-audit', '--no-fund'], { cwd: checkout, stdio: 'pipe' })
  const node = (...words: string[]) => execFileSync(process.execPath, words, { cwd: checkout, stdio: 'pipe' })
  node('node_modules/electron-vite/bin/electron-vite.js', 'build', '--logLevel', 'warn')
  const pack = `(await import('./scripts/release/server-package.ts')).packServer(${JSON.stringify(to)}, 'none')`
  node('--input-type=module', '--eval', pack)
}
