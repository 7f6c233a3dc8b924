import { spawnSync, type SpawnSyncReturns } from 'node:child_process'
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { temporaryFolder } from '../support/folder.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))
const clone = temporaryFolder()
afterAll(() => clone.remove())

const terminal = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(npm_|INIT_CWD)/i.test(name)))

function run(command: string, args: string[], env: NodeJS.ProcessEnv = {}): SpawnSyncReturns<string> {
  return spawnSync(command, args, { cwd: clone.path, env: { ...terminal, ...env }, encoding: 'utf8' })
}

function write(name: string, content: string | object): void {
  const path = join(clone.path, name)
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content), { mode: 0o755 })
}

const remove = (name: string): void => rmSync(join(clone.path, name), { recursive: true, force: true })

// A clone with the real scripts. Its only development package is a bundler that copies src/, so it builds at once.
beforeAll(() => {
  const { name, version, files, scripts, engines } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const devDependencies = { 'electron-vite': 'file:bundler' }
  cpSync(join(root, 'scripts'), join(clone.path, 'scripts'), { recursive: true })
  write('package.json', { name, version, files, scripts, engines, devDependencies })
  write('bundler/package.json', { name: 'electron-vite', version: '1.0.0' })
  write(
    'bundler/bin/electron-vite.js',
    `if (process.env.BROKEN) process.exit(1)
    require('fs').cpSync('src', process.env.STAMPEDE_OUT, { recursive: true })`,
  )
  write('scripts/kit-types.mjs', 'export const writeKitTypes = () => true')
  write(
    'scripts/manual/build.ts',
    `import { cpSync } from 'node:fs'
    cpSync('docs', process.argv[2], { recursive: true })`,
  )
  for (const empty of [
    'electron.vite.config.ts',
    ...['topic', 'search', 'index', 'question', 'synonyms', 'words'].map(
      (name) => `src/main/cli/input/manual-${name}.ts`,
    ),
    'resources/pm.d.ts',
    'deploy/stampede-redis.service',
    'deploy/stampede-worker.service',
    'docs/index.md',
    'examples/a.yaml',
    'CHANGELOG.md',
  ])
    write(empty, '')
  write('src/main/cli.js', 'console.log(process.argv.slice(2).join(" "))')
  write('.npmrc', 'offline=true\nupdate-notifier=false\naudit=false')
  expect(run('npm', ['install', '--package-lock-only', '--ignore-scripts']).status).toBe(0)
}, 60_000)

describe('npm pack', { timeout: 120_000 }, () => {
  test('installs the build tools and builds, whatever npm passes on to its scripts', () => {
    remove('node_modules')
    remove('out')
    const { stdout, stderr } = run('npm', ['pack', '--dry-run', '--json'], { NODE_ENV: 'production' })
    expect(stdout, stderr).toContain('"out/main/cli.js"')
  })

  test('fails and leaves no package if the build fails', () => {
    remove('out')
    expect(run('npm', ['pack'], { BROKEN: '1' })).toMatchObject({
      status: 1,
      stderr: expect.stringContaining('The build failed'),
    })
    expect(readdirSync(clone.path).filter((name) => name.endsWith('.tgz'))).toEqual([])
  })
})

test('a build leaves out the product or the manual if only the other has changed', () => {
  const build = () => run(process.execPath, ['scripts/up.mjs', 'build']).stderr.match(/Building.*/g)
  const built = (name: string) => readFileSync(join(clone.path, 'out', name), 'utf8')
  build()
  write('out/main/mark', 'of the first build')
  write('docs/index.md', '# New')
  expect(build()).toEqual(['Building the manual …'])
  expect([built('renderer/manual/index.md'), built('main/mark')]).toEqual(['# New', 'of the first build'])
  write('src/main/added.js', '// added')
  expect(build()).toEqual(['Building the product …'])
  expect([built('renderer/manual/index.md'), built('main/added.js')]).toEqual(['# New', '// added'])
  expect(build()).toBeNull()
})

describe('npm start', { timeout: 120_000 }, () => {
  function startWith(electron: string): SpawnSyncReturns<string> {
    write('binary/electron', `#!/bin/sh\nulimit -c 0\n${electron}\n`)
    const env = { DISPLAY: ':99', ELECTRON_OVERRIDE_DIST_PATH: join(clone.path, 'binary') }
    return run(process.execPath, ['scripts/up.mjs', 'start'], env)
  }

  test.each([
    ['echo "The SUID sandbox helper binary was found" >&2; kill -TRAP $$', /sandbox.*docs\/guide\/troubleshooting.md/],
    ['echo "error while loading shared libraries: libnss3.so: cannot open" >&2; exit 127', /library libnss3.so is/],
    ['exit 9', /exit code 9/],
  ])('says why Electron cannot start, and opens the console: %s', (electron, reason) => {
    const { status, stdout, stderr } = startWith(electron)
    expect({ status, stdout }).toEqual({ status: 0, stdout: 'serve --open\n' })
    expect(stderr).toMatch(reason)
  })

  test.each([
    ['exit 0', 0],
    ['exit 3', 3],
    ['kill -TERM $$', 143],
  ])('opens no console if the app or the user has ended it: %s', (electron, status) => {
    expect(startWith(electron)).toMatchObject({ status, stdout: '' })
  })
})
