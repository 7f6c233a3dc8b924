import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { afterAll, expect, test } from 'vitest'
import { runCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startRedis } from '../support/redis.ts'
import { holdRefusingPort } from '../support/refusing-port.ts'

const folder = temporaryFolder()
afterAll(() => folder.remove())

/** Writes the URL of every loaded module to a file. */
const RECORDER = `
import { appendFileSync } from 'node:fs'
import { registerHooks } from 'node:module'
registerHooks({ load: (url, context, next) => { appendFileSync(process.env.LOADED, url + '\\n'); return next(url, context) } })
`

/** Returns the modules of the product that a command has loaded. */
async function loadedBy(args: string[]): Promise<string[]> {
  const [recorder, list] = [join(folder.path, 'recorder.mjs'), join(folder.path, 'loaded.txt')]
  writeFileSync(recorder, RECORDER)
  writeFileSync(list, '')
  await runCli(args, {
    dataDir: folder.path,
    env: {
      LOADED: list,
      NODE_OPTIONS: `--import=${pathToFileURL(recorder).href}`,
      // Files that are loaded from the compile cache bypass the hook.
      NODE_DISABLE_COMPILE_CACHE: '1',
      STAMPEDE_REDIS_URL: '',
    },
  })
  return [...new Set(readFileSync(list, 'utf8').trim().split('\n'))].filter((url) => url.includes('/out/main/'))
}

const speaksRedis = (url: string): boolean => readFileSync(fileURLToPath(url), 'utf8').includes('enableOfflineQueue')

test('a local run loads no Redis client', async () => {
  const target = await holdRefusingPort()
  const loaded = await loadedBy(['run', target.url, '-r', '10', '-d', '1s'])
  await target.release()
  expect(loaded.length).toBeGreaterThan(5)
  expect(loaded.filter(speaksRedis)).toEqual([])
})

test('a command on a cluster loads the Redis client, which shows that the check above works', async () => {
  const redis = await startRedis()
  try {
    expect((await loadedBy(['nodes', '--redis', redis.url])).filter(speaksRedis)).not.toEqual([])
  } finally {
    await redis.stop()
  }
})

const CHUNKS = fileURLToPath(new URL('../../out/main/chunks', import.meta.url))

/** Returns the names of a built file and of all files that it imports, directly or through others. */
function importedBy(file: string): string[] {
  const files = [file]
  for (const each of files) {
    const text = readFileSync(join(CHUNKS, each), 'utf8')
    for (const [, name] of text.matchAll(/^(?:import|export) [^\n]*"\.\/([^"]+)"/gm))
      if (!files.includes(name!)) files.push(name!)
  }
  return files
}

test.each(['given-script', 'call-script', 'create-script-lane'])(
  'the processes of a script do not load the command line or the app with %s',
  (name) => {
    const files = importedBy(readdirSync(CHUNKS).find((file) => file.startsWith(`${name}-`))!)
    expect(files.filter((file) => file.startsWith('engine-parts-'))).toHaveLength(1)
    expect(files.filter((file) => /^(command|app|reading)-parts-/.test(file))).toEqual([])
  },
)

test('the files that a run loads at its start are ASCII, which V8 keeps at one byte per character', () => {
  const files = readdirSync(CHUNKS).filter((file) =>
    /^(engine|process|command|app|user|script|reading)-parts-/.test(file),
  )
  expect(files).toHaveLength(14)
  for (const file of files)
    expect(readFileSync(join(CHUNKS, file), 'utf8').match(/^.*\P{ASCII}.*$/gmu) ?? [], file).toEqual([])
})

test('the cache is in the home folder if that of Node cannot be used', async () => {
  const home = join(folder.path, 'home')
  mkdirSync(home)
  writeFileSync(join(home, 'node-compile-cache'), '')
  await runCli(['--version'], { dataDir: home, env: { HOME: home, TMPDIR: home, NODE_COMPILE_CACHE: undefined } })
  expect(readdirSync(join(home, '.cache', 'stampede'), { recursive: true }).join()).toContain('.cjs.main')
})

test('a run saves the code that its threads have compiled, and the next run reuses it', async () => {
  const target = await holdRefusingPort()
  const cache = join(folder.path, 'cache')
  const launch = async () => {
    await runCli(['run', target.url, '-c', '1', '-n', '1'], {
      dataDir: folder.path,
      env: { NODE_COMPILE_CACHE: cache },
    })
    const files = readdirSync(cache, { recursive: true, encoding: 'utf8' }).filter((file) => file.includes('.cjs.'))
    return files
      .sort()
      .map((file) => ({
        name: basename(file).replace(/-parts-.*\.cjs/, ''),
        purposes: /^\d+ (.*)/.exec(readFileSync(join(cache, file), 'latin1'))?.[1],
        inode: statSync(join(cache, file)).ino,
      }))
  }
  const [first, second] = [await launch(), await launch()]
  await target.release()
  expect(first.map(({ name, purposes }) => `${name}: ${purposes}`)).toEqual([
    'app.main: load run',
    'command.main: load run',
    'engine.main: load run',
    'engine.thread: load closed',
    'process.main: load run',
    'summary.main: load run',
  ])
  expect(second).toEqual(first)
})

test('the second run with code caches its libraries, which the restricted process cannot do', async () => {
  const target = await holdRefusingPort()
  const [cache, task] = [join(folder.path, 'code-cache'), join(folder.path, 'code.json')]
  const steps = [{ request: { url: target.url }, before: 'CryptoJS.MD5("a")' }]
  writeFileSync(task, JSON.stringify({ load: { connections: 1, requests: 1 }, steps }))
  const launch = async (): Promise<string[]> => {
    await runCli(['run', task], { dataDir: folder.path, env: { NODE_COMPILE_CACHE: cache } })
    const files = readdirSync(cache, { recursive: true, encoding: 'utf8' })
    return files
      .filter((file) => /package-crypto-js|chai-/.test(file))
      .map((file) => `${statSync(join(cache, file)).ino}`)
  }
  const [first, second, third] = [await launch(), await launch(), await launch()]
  await target.release()
  expect([first.length, second.length]).toEqual([0, 2])
  expect(third).toEqual(second)
})

test('a thread for code loads neither rare libraries nor the tables of HTML, and none of the command line', () => {
  const files = readdirSync(CHUNKS)
    .filter((file) => /^(coded-steps|iteration-recorder)-.*\.js$/.test(file))
    .flatMap(importedBy)
  expect(files.join()).toContain('chai-')
  expect(files.filter((file) => /^(package-|decode-|(command|app|summary)-parts-)/.test(file))).toEqual([])
})

test('the threads of a script do not load the compiler, and those of steps nothing for scripts', () => {
  const loadedWith = (name: string): string[] =>
    readdirSync(CHUNKS)
      .filter((file) => file.startsWith(name) && file.endsWith('.js'))
      .flatMap(importedBy)
  expect(loadedWith('compile-spec-').join()).toContain('source-module')
  expect(loadedWith('script-parts-').join()).not.toContain('source-module')
  expect(loadedWith('iteration-recorder-').join()).not.toContain('script-parts')
})

test.each([
  ['', false],
  ['export const login = { auth: "digest" }', true],
])('with the line %j in a script, its thread has loaded the hashes of Node before the load: %s', async (line, is) => {
  const script = join(folder.path, 'hashes.js')
  // The script must not name the module, because that would load it.
  const loaded = `Function('return process')().moduleLoadList.some((name) => /^NativeModule cry.to$/.test(name))`
  writeFileSync(script, `${line}\nexport default () => console.log('loaded: ' + ${loaded})`)
  const { stderr } = await runCli(['run', script], { dataDir: folder.path })
  expect(stderr).toContain(`loaded: ${is}`)
})

test('RE2 is not in the files that every process and thread loads', () => {
  const files = readdirSync(CHUNKS).filter((file) =>
    readFileSync(join(CHUNKS, file), 'utf8').includes('RE2JSSyntaxException'),
  )
  expect(files).not.toEqual([])
  expect(files.filter((file) => file.includes('-parts-'))).toEqual([])
})

test('every thread and process of a task starts without the schemas', () => {
  const textOf = (name: RegExp): string =>
    readdirSync(CHUNKS)
      .filter((file) => name.test(file))
      .map((file) => readFileSync(join(CHUNKS, file), 'utf8'))
      .join()
  expect(textOf(/^command-parts-/).includes('$ZodType')).toBe(true)
  expect(textOf(/^(engine|process|user)-parts-/).includes('$ZodType')).toBe(false)
})
