import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'vite'
import { expect, onTestFinished, test } from 'vitest'
import { CachedFile } from '../../../src/main/system/code-cache.ts'
import { temporaryFolder } from '../../support/folder.ts'

let files = 0

/** A file whose function returns `answer`. Each has its own text, because V8 remembers texts that it has compiled. */
function setUp() {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  const [path, cache] = [join(folder.path, 'part.cjs'), join(folder.path, 'part.cache')]
  const id = files++
  const write = (answer) =>
    writeFileSync(path, `module.exports = (function () { return function later${id}() { return [${answer}] } });`)
  write(1)
  return { folder: folder.path, path, cache, write, load: () => new CachedFile(path, cache) }
}

const purposesIn = (cache) => readFileSync(cache, 'latin1').split('\n')[0].split(' ').slice(1)

test('functions that were called are added to the cache', () => {
  const { cache, load } = setUp()
  const file = load()
  const later = file.run()()
  const before = statSync(cache).size
  expect(later()).toEqual([1])
  file.save('run')
  expect(statSync(cache).size).toBeGreaterThan(before + ' run'.length)
  expect(purposesIn(cache)).toEqual(['load', 'run'])
})

test('a later launch writes the cache only for a new purpose', () => {
  const { cache, load } = setUp()
  const first = load()
  first.run()()()
  first.save('run')
  const { ino } = statSync(cache)
  const second = load()
  expect(second.run()()()).toEqual([1])
  second.save('run')
  expect(statSync(cache).ino).toBe(ino)
  second.save('other')
  expect(purposesIn(cache)).toEqual(['load', 'run', 'other'])
})

test('a changed file does not run with the old code, even if its length is the same', () => {
  const { cache, load, write } = setUp()
  const first = load()
  first.run()()()
  first.save('run')
  write(2)
  expect(load().run()()()).toEqual([2])
  expect(purposesIn(cache)).toEqual(['load'])
})

test.each([
  ['empty', () => Buffer.alloc(0)],
  ['cut off', (bytes) => bytes.subarray(0, -20)],
  ['partly overwritten', (bytes) => bytes.fill(0xff, bytes.length - 60, bytes.length - 20)],
])('a cache that is %s is replaced', (_, damage) => {
  const { cache, load } = setUp()
  const first = load()
  first.run()
  first.save('run')
  writeFileSync(cache, damage(readFileSync(cache)))
  expect(load().run()()()).toEqual([1])
  expect(purposesIn(cache)).toEqual(['load'])
})

test('a file runs although its cache cannot be written', () => {
  const { folder, path } = setUp()
  expect(new CachedFile(path, join(path, 'no-folder')).run()()()).toEqual([1])
  expect(readdirSync(folder)).toEqual(['part.cjs'])
})

test('restricted processes and their threads accept the cache of the program that starts them', async () => {
  const { folder, write } = setUp()
  const ssr = join(import.meta.dirname, '../../support/cache-readers.ts')
  await build({
    configFile: false,
    logLevel: 'error',
    ssr: { noExternal: true },
    build: { ssr, outDir: folder, emptyOutDir: false },
  })
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }')
  write(1)
  const { stdout } = spawnSync(process.execPath, [join(folder, 'cache-readers.js')], {
    env: { ...process.env, NODE_COMPILE_CACHE: join(folder, 'cache') },
    encoding: 'utf8',
  })
  const { heapMb, ...accepted } = JSON.parse(stdout)
  expect(accepted).toEqual({ first: false, stage: true, run: true, thread: true })
  // The young generation comes on top of the 100 MB.
  expect(heapMb).toBeLessThan(500)
})
