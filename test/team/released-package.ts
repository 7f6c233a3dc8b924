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

/** The release packs the Node that builds it, and came with Node 24. */
function build(folder: string, to: string): void {
  const [checkout, prefix] = [join(folder, 'checkout'), join(folder, 'node')]
  mkdirSync(checkout)
  const archive = execFileSync('git', ['archive', RELEASED], { cwd: root, maxBuffer: 2 ** 30 })
  execFileSync('tar', ['x', '-C', checkout], { input: archive })
  const env = { ...process.env, PATH: [join(prefix, 'bin'), process.env['PATH']].join(':') }
  const run = (program: string, ...words: string[]) =>
    execFileSync(program, words, { cwd: checkout, env, stdio: ['ignore', 'ignore', 'inherit'] })
  run('micromamba', 'create', '-y', '-q', '-p', prefix, '-c', 'conda-forge', 'nodejs=24')
  run('npm', 'ci', '--ignore-scripts', '--no-audit', '--no-fund')
  run('node', 'node_modules/electron-vite/bin/electron-vite.js', 'build', '--logLevel', 'error')
  const pack = `(await import('./scripts/release/server-package.ts')).packServer(${JSON.stringify(to)}, 'none')`
  run('node', '--input-type=module', '--eval', pack)
}
