import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join, relative } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Summary } from '../../src/shared/results/summary.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startCountingTarget } from '../support/counting-target.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))
const work = temporaryFolder()
const COMMAND = join('node_modules', '.bin', 'stampede')

/** The environment of a user's terminal: the same Node, without the variables that configure npm. */
const env: NodeJS.ProcessEnv = {
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(?:npm_|PREFIX$)/i.test(name))),
  STAMPEDE_DATA_DIR: join(work.path, 'data'),
}

function inFolder(folder: string, command: string, ...args: string[]): string {
  return execFileSync(command, args, {
    cwd: folder,
    env,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
    shell: process.platform === 'win32',
  })
}

/** Creates an empty project and installs the package in it. Returns the exit code and the output of npm. */
async function installInto(project: string, what: string): Promise<{ code: number | null; output: string }> {
  rmSync(project, { recursive: true, force: true })
  mkdirSync(project)
  writeFileSync(join(project, 'package.json'), '{ "name": "theirs", "private": true, "type": "module" }')
  const child = spawn('npm', ['install', '--prefer-offline', '--no-audit', '--no-fund', what], {
    cwd: project,
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
    shell: process.platform === 'win32',
  })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += String(chunk)))
  const [code] = (await once(child, 'close')) as [number | null]
  return { code, output }
}

async function expectLoadTest(project: string): Promise<void> {
  const target = await startCountingTarget()
  const child = spawn(COMMAND, ['run', `${target.url}/`, '-r', '100', '-d', '3s', '--json', '--allow-saturated'], {
    cwd: project,
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
    shell: process.platform === 'win32',
  })
  const output: Buffer[] = []
  child.stdout.on('data', (chunk: Buffer) => output.push(chunk))
  const [code] = (await once(child, 'close')) as [number]
  const counted = await target.count()
  await target.stop()
  expect(code).toBe(0)
  const { ledger } = JSON.parse(Buffer.concat(output).toString()) as Summary
  expect(ledger).toMatchObject({ planned: 300, completed: 300 })
  expect(counted).toBe(300)
}

/** Checks that only the package and its command were installed: no development packages, and no other Node. */
function expectOnlyPackage(project: string): void {
  const modules = join(project, 'node_modules')
  expect(readdirSync(modules).sort()).toEqual(['.bin', '.package-lock.json', 'stampede'])
  expect(readdirSync(join(modules, '.bin')).filter((name) => !/\.(cmd|ps1)$/.test(name))).toEqual(['stampede'])
  expect(inFolder(project, 'npm', 'exec', '--', 'node', '--version').trim()).toBe(process.version)
}

/** The example in docs/reference/library.md, with a short run and limits that do not depend on the speed of this machine. */
function documentedTest(url: string): string {
  const [, example = ''] =
    /```ts\n([^]*?)```/.exec(readFileSync(join(root, 'docs', 'reference', 'library.md'), 'utf8')) ?? []
  const changes = [
    ['http://127.0.0.1:8080/', url],
    ["'10s'", "'2s'"],
    ['p99<200ms', 'p99<30s'],
    ['    { signal },', '    { signal, allowSaturated: true },'],
  ] as const
  return changes.reduce((text, [from, to]) => {
    expect(text).toContain(from)
    return text.replace(from, to)
  }, example)
}

/** Development packages that the build does not need. Without them, npm needs two thirds of the time. */
const NOT_FOR_BUILD = [
  '@electron/asar',
  '@grpc/grpc-js',
  '@grpc/reflection',
  'axe-core',
  'electron-builder',
  'eslint',
  'eslint-plugin-vue',
  'fast-check',
  'oxfmt',
  'oxlint',
  'oxlint-tsgolint',
  'playwright-core',
  'typescript-eslint',
  'typescript-native',
  'vitest',
  'vue-tsc',
]

function removeUnneededPackages(repository: string): void {
  for (const name of ['package.json', 'package-lock.json']) {
    const path = join(repository, name)
    const content = JSON.parse(readFileSync(path, 'utf8')) as { packages?: Record<string, object> }
    const { devDependencies } = (content.packages?.[''] ?? content) as { devDependencies: Record<string, string> }
    for (const unneeded of NOT_FOR_BUILD) delete devDependencies[unneeded]
    writeFileSync(path, JSON.stringify(content))
  }
}

/** Copies the checkout into a new repository and installs it from there. */
function installFromGit(project: string): ReturnType<typeof installInto> {
  const repository = join(work.path, 'repository')
  const madeHere = ['node_modules', 'out', 'dist', '.git', '.bench', '.artifacts', 'coverage']
  cpSync(root, repository, { recursive: true, filter: (path) => !madeHere.includes(relative(root, path)) })
  removeUnneededPackages(repository)
  inFolder(repository, 'git', 'init', '--quiet')
  inFolder(repository, 'git', 'add', '--all')
  inFolder(
    repository,
    'git',
    '-c',
    'user.name=test',
    '-c',
    'user.email=test@example.invalid',
    'commit',
    '--quiet',
    '--message',
    'as it is',
  )
  return installInto(project, `git+${pathToFileURL(repository).href}`)
}

let tarball: string
/** The installation from Git takes longer than all other tests together, mostly on one core, so it runs in parallel. */
let fromGit: ReturnType<typeof installInto>
beforeAll(() => {
  tarball = join(
    work.path,
    inFolder(root, 'npm', 'pack', '--silent', '--pack-destination', work.path).trim().split('\n').at(-1)!,
  )
  fromGit = installFromGit(join(work.path, 'from-git'))
}, 900_000)
afterAll(async () => {
  await fromGit
  work.remove()
}, 900_000)

test('the tarball installs the command and the library in an empty project, without another Node', async () => {
  const project = join(work.path, 'from-tarball')
  const { code, output } = await installInto(project, tarball)
  expect(code, output).toBe(0)
  expect(output).not.toMatch(/warn/i)
  expectOnlyPackage(project)
  await expectLoadTest(project)
  writeFileSync(
    join(project, 'theirs.js'),
    "import { registeredNames } from 'stampede'\nconsole.log(registeredNames().masters.join())\n",
  )
  expect(inFolder(project, 'node', 'theirs.js').trim()).toBe('stress')
})

test('a project tests its server with run() in vitest, and TypeScript accepts the types', async () => {
  const project = join(work.path, 'from-tarball')
  const target = await startCountingTarget()
  symlinkSync(join(root, 'node_modules', 'vitest'), join(project, 'node_modules', 'vitest'), 'junction')
  writeFileSync(join(project, 'load.test.ts'), documentedTest(`${target.url}/`))
  writeFileSync(
    join(project, 'tsconfig.json'),
    JSON.stringify({ compilerOptions: { strict: true, noEmit: true, module: 'nodenext', skipLibCheck: true } }),
  )
  try {
    inFolder(project, 'node', join(root, 'node_modules', 'typescript-native', 'bin', 'tsc'))
    inFolder(project, 'node', join(root, 'node_modules', 'vitest', 'vitest.mjs'), 'run')
    expect(await target.count()).toBe(400)
  } finally {
    await target.stop()
  }
})

test('a script that calls run() prints only its own output, stores nothing, and ends by itself', async () => {
  const project = join(work.path, 'from-tarball')
  const target = await startCountingTarget()
  writeFileSync(
    join(project, 'load.js'),
    "import { run } from 'stampede'\n" +
      `const { ledger } = await run({ url: '${target.url}/', connections: 2, requests: 50 })\n` +
      'console.log(ledger.completed)\n',
  )
  try {
    const data = join(work.path, 'data of run')
    const { status, stdout, stderr } = spawnSync('node', ['load.js'], {
      cwd: project,
      env: { ...env, STAMPEDE_DATA_DIR: data },
      encoding: 'utf8',
      timeout: 50_000,
    })
    expect({ status, stdout, stderr }).toEqual({ status: 0, stdout: '50\n', stderr: '' })
    expect(existsSync(data)).toBe(false)
  } finally {
    await target.stop()
  }
})

test('the tarball contains the built files, types and licences of bundled packages, in less than 10 MB', () => {
  const installed = join(work.path, 'from-tarball', 'node_modules', 'stampede')
  expect(statSync(tarball).size).toBeLessThan(10_000_000)
  expect(readdirSync(installed).sort()).toEqual([
    'LICENSE',
    'README.md',
    'README.zh-CN.md',
    'deploy',
    'out',
    'package.json',
    'resources',
  ])
  expect(readdirSync(join(installed, 'resources'))).toEqual(['pm.d.ts', 'task.schema.json'])
  expect(readdirSync(join(installed, 'out')).sort()).toEqual(['main', 'preload', 'renderer', 'types'])
  expect(existsSync(join(installed, 'out', 'types', 'main', 'kit.d.ts'))).toBe(true)
  const licences = (bundle: string): string => readFileSync(join(installed, 'out', bundle, 'licenses.md'), 'utf8')
  expect(licences('main')).toMatch(/## undici - .*\(MIT\)\n\nMIT License\n\nCopyright/)
  expect(licences('renderer')).toMatch(/## @vue\/runtime-core - .*\(MIT\)\n\nThe MIT License/)
})

test('the installed package has the manual and the examples', () => {
  const project = join(work.path, 'from-tarball')
  expect(inFolder(project, COMMAND, 'docs', 'csrf')).toContain('input csrf_token')
  expect(inFolder(project, COMMAND, 'init', '--example', 'login')).toContain('login.yaml and accounts.csv')
  const [, schema] = /\$schema=(\S+)/.exec(readFileSync(join(project, 'login.yaml'), 'utf8'))!
  expect(join(project, schema!)).toBe(join(project, 'node_modules', 'stampede', 'resources', 'task.schema.json'))
})

test('an installation from git builds the package', { timeout: 900_000 }, async () => {
  const { code, output } = await fromGit
  expect(code, output).toBe(0)
  expect(output).not.toMatch(/warn/i)
  const project = join(work.path, 'from-git')
  expectOnlyPackage(project)
  await expectLoadTest(project)
})
