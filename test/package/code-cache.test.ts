import { execFile, execFileSync } from 'node:child_process'
import { cpSync, globSync, mkdtempSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { promisify } from 'node:util'
import { crc32 } from 'node:zlib'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { root } from '../../scripts/process.mjs'
import { temporaryFolder } from '../support/folder.ts'
import { holdRefusingPort } from '../support/refusing-port.ts'

const work = temporaryFolder()
const main = join(work.path, 'installed', 'out', 'main')
const target = await holdRefusingPort()
const [CACHED, WRITTEN] = ['Code can require', 'Code may require']

beforeAll(() => {
  const packed = join(work.path, 'packed')
  cpSync(join(root, 'out', 'main'), join(packed, 'out', 'main'), { recursive: true })
  cpSync(join(root, 'package.json'), join(packed, 'package.json'))
  const script = join(root, 'scripts', 'release', 'ship-code-cache.ts')
  execFileSync(process.execPath, [script, process.execPath, join(packed, 'out', 'main', 'cli.js')])
  renameSync(packed, join(work.path, 'installed'))
  changeSourceBehindCache()
})
afterAll(async () => {
  await target.release()
  work.remove()
})

/** A message of the libraries for code then tells whether they ran from the cache or from their source. */
function changeSourceBehindCache(): void {
  const path = globSync(join(main, 'chunks', 'libraries-*.cjs')).find((file) =>
    readFileSync(file, 'utf8').includes(CACHED),
  )!
  const source = readFileSync(path, 'utf8').replace(CACHED, WRITTEN)
  writeFileSync(path, source)
  const cache = join(main, 'compiled', `${basename(path)}.main`)
  const bytes = readFileSync(cache)
  const data = bytes.subarray(bytes.indexOf('\n') + 1)
  writeFileSync(cache, Buffer.concat([Buffer.from(`${crc32(data, crc32(source))} load\n`), data]))
}

/** Runs a task with code as a new user. Returns its log, and the files that it has added to that user's cache. */
async function firstRun(flags: string[] = [], more: NodeJS.ProcessEnv = {}): Promise<{ log: string; saved: string[] }> {
  const home = mkdtempSync(join(work.path, 'home-'))
  const before = "try { require(['no', 'module'].join('-')) } catch (error) { console.log(error.stack) }"
  const task = { load: { connections: 1, requests: 1 }, steps: [{ request: { url: target.url }, before }] }
  writeFileSync(join(home, 'task.json'), JSON.stringify(task))
  const env = { HOME: home, TMPDIR: home, STAMPEDE_DATA_DIR: home, ...more }
  const args = [...flags, join(main, 'cli.js'), 'run', 'task.json', '--local']
  // The run fails, because the target refuses.
  const { stderr } = await promisify(execFile)(process.execPath, args, { cwd: home, env }).catch(
    (error: { stderr: string }) => error,
  )
  return { log: stderr, saved: globSync('node-compile-cache/*/stampede/*', { cwd: home }) }
}

test('the first run of a moved package takes all its code from the shipped cache, also in the restricted process', async () => {
  const { log, saved } = await firstRun()
  expect(log).toContain(CACHED)
  expect(saved).toEqual([])
})

test('the shipped cache is used where the user can have none', async () => {
  expect((await firstRun([], { NODE_COMPILE_CACHE: join(main, 'cli.js', 'no-folder') })).log).toContain(CACHED)
})

test('NODE_DISABLE_COMPILE_CACHE turns the shipped cache off', async () => {
  expect((await firstRun([], { NODE_DISABLE_COMPILE_CACHE: '1' })).log).toContain(WRITTEN)
})

test('where V8 refuses the shipped cache, the command runs and fills that of the user', async () => {
  const { log, saved } = await firstRun(['--no-opt'])
  expect(log).toMatch(/Code (can|may) require/)
  expect(saved.join()).toMatch(/command-parts-[\w-]+\.cjs\.main/)
})
