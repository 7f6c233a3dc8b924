import { execFile, execFileSync, spawnSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, onTestFinished, test as anyTest } from 'vitest'
import type { Summary } from '../../src/shared/results/summary.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startRedis } from '../support/redis.ts'
import { ownDisplay } from '../support/display.ts'
import { ELECTRON, ELECTRON_FLAGS } from '../support/electron.ts'
import { CAN_BUILD_DEB, packForLinux, type Packed } from './packed.ts'

const out = fileURLToPath(new URL('../../out', import.meta.url))
const canPack = ELECTRON !== null && process.platform === 'linux'
const test = anyTest.runIf(canPack)
let packed: Packed

beforeAll(() => {
  packed = packForLinux(ELECTRON!)
})
afterAll(() => packed.remove())

/** Runs the command line of the installed product without a display. */
function installed(args: string[], dataDir: string): ReturnType<typeof spawnSync> {
  const { DISPLAY: _, WAYLAND_DISPLAY: __, ...env } = process.env
  return spawnSync(join(packed.folder, 'resources', 'bin', 'stampede'), args, {
    env: { ...env, STAMPEDE_DATA_DIR: dataDir },
    encoding: 'utf8',
    timeout: 120_000,
  })
}

test('the archive contains only the built files and package.json', () => {
  const built = readdirSync(out, { recursive: true, encoding: 'utf8' }).filter(
    (path) =>
      path !== '.stamp' && !path.endsWith('.map') && !path.startsWith('types/') && statSync(join(out, path)).isFile(),
  )
  expect(packed.files.sort()).toEqual(['/package.json', ...built.map((path) => `/out/${path}`)].sort())
})

test('the package contains only the supported languages', () => {
  expect(readdirSync(join(packed.folder, 'locales')).sort()).toEqual(['en-US.pak', 'zh-CN.pak'])
})

test('the program has the fuses of a release', () => {
  const program = readFileSync(join(packed.folder, 'stampede-app'))
  // After this marker come a version, a count, and one digit per fuse.
  const marker = 'dL7pKGdnNz796PbbjQWNKmHXBZaB9tsX'
  const start = program.indexOf(marker) + marker.length + 2
  const [runAsNode, cookies, nodeOptions, inspect, integrity, onlyArchive] = program.toString(
    'latin1',
    start,
    start + 6,
  )
  expect([runAsNode, nodeOptions, integrity, onlyArchive].join('')).toBe('1111')
  // The app stores no cookies, and for their key macOS would ask for the keychain at the start.
  expect([cookies, inspect]).toEqual(['0', '0'])
})

anyTest.runIf(canPack && CAN_BUILD_DEB)(
  'the deb has icons in the sizes that desktops look for, and one for the app itself',
  () => {
    const listed = execFileSync('dpkg-deb', ['--contents', packed.deb!], { encoding: 'utf8' })
    const sizes = [...listed.matchAll(/icons\/hicolor\/(\d+)x\1\/apps\/stampede-app\.png/g)].map(([, size]) =>
      Number(size),
    )
    expect(sizes.sort((a, b) => a - b)).toEqual([16, 24, 32, 48, 64, 128, 256, 512])
    expect(existsSync(join(packed.folder, 'resources', 'icon.png'))).toBe(true)
  },
)

test('the installed command runs a load test without a display', () => {
  const folder = temporaryFolder()
  const { status, stdout, stderr } = installed(
    ['demo', '--duration', '1s', '-r', '50', '--json', '--allow-saturated'],
    folder.path,
  )
  folder.remove()
  expect([0, 99], String(stderr)).toContain(status)
  expect((JSON.parse(String(stdout)) as Summary).ledger).toMatchObject({
    planned: 50,
    started: 50,
    dropped: 0,
    lost: 0,
  })
})

test('the installed command starts from the code cache of the package', () => {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  const env = { ...process.env, NODE_COMPILE_CACHE: folder.path }
  execFileSync(join(packed.folder, 'resources', 'bin', 'stampede'), ['--version'], { env })
  // It would have saved each file that the shipped cache lacks.
  expect(readdirSync(folder.path, { recursive: true }).join()).toMatch(/^(?!.*\.cjs).*stampede/)
})

test('the installed command prints its version, and refuses unknown flags', () => {
  const folder = temporaryFolder()
  expect(installed(['--version'], folder.path)).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/^\d+\.\d+\.\d+\n$/),
  })
  expect(installed(['run', '--frobnicate'], folder.path)).toMatchObject({ status: 2 })
  folder.remove()
})

test('the installed command has the manual and the examples', () => {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  expect(installed(['docs', 'csrf'], folder.path).stdout).toContain('input csrf_token')
  installed(['init', join(folder.path, 'mine.yaml'), '--example', 'login'], folder.path)
  expect(readdirSync(folder.path)).toEqual(expect.arrayContaining(['mine.yaml', 'accounts.csv']))
})

/** Runs a check of the release workflow. */
async function check(script: string, ...args: string[]): Promise<{ stdout: string }> {
  const path = fileURLToPath(new URL(`../../scripts/release/${script}`, import.meta.url))
  return promisify(execFile)(process.execPath, [path, ...args], { env: { ...process.env, ...(await ownDisplay()) } })
}

test('the program that an AppImage starts passes its self-test, and is a worker without a display', async () => {
  const redis = await startRedis()
  onTestFinished(() => redis.stop())
  const { stdout } = await check(
    'check-command.ts',
    join(packed.folder, 'stampede-app'),
    redis.url,
    ...ELECTRON_FLAGS.filter((flag) => flag === '--no-sandbox'),
  )
  expect(stdout).toContain('The worker sent all 50 requests.')
})

test('the packaged desktop app opens with the first screen', async () => {
  const { stdout } = await check('check-window.ts', join(packed.folder, 'stampede-app'), ...ELECTRON_FLAGS)
  expect(stdout).toContain('The first screen is shown.')
  expect(stdout).toContain('The manual is shown.')
})

test('the checks of the release fail for a program that does nothing', async () => {
  await expect(check('check-command.ts', 'true', 'unused')).rejects.toThrow('ended before it printed')
  await expect(check('check-window.ts', 'true')).rejects.toThrow('ended before it printed')
})
