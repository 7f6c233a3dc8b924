import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { events, pairs } from '../main/imports/postman/collections.ts'
import { serve } from '../support/answering-server.ts'
import { bru, bruFiles, bruRequest } from '../support/bruno-collections.ts'
import { runCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'

/** Runs the folder `c`, or the file `c.json`, with one user. */
async function run(files: (base: string) => Record<string, string>, flags: string[] = [], iterations = 1) {
  const { url, seen } = await serve('{"length":3}')
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  const all = files(url.slice(0, -1))
  for (const [name, text] of Object.entries(all)) {
    const path = join(folder.path, name === 'c.json' ? '' : 'c', name)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, text)
  }
  const load = ['--users', '1', '-n', `${iterations}`, '--threshold', 'failures < 1']
  const options = { cwd: folder.path, dataDir: join(folder.path, 'data') }
  const ended = await runCli(['run', 'c.json' in all ? 'c.json' : 'c', ...load, ...flags], options)
  return { ...ended, seen, paths: seen.map(({ path }) => path) }
}

const postman =
  (request: object, scripts = {}) =>
  (base: string) => ({
    'c.json': JSON.stringify({ item: [{ name: 'order', event: events(scripts), request: { url: base, ...request } }] }),
  })

test('a test of Postman reads a field called length', async () => {
  const script = "pm.test('has a length', () => pm.expect(pm.response.json().length).to.be.above(0))"
  expect(await run(postman({}, { test: script }))).toMatchObject({ code: 0, paths: ['/'] })
})

test.each([{}, { test: ';' }])('a form is encoded as by newman, with the scripts %j', async (scripts) => {
  const body = { mode: 'urlencoded', urlencoded: pairs({ say: 'hi!' }) }
  expect((await run(postman({ method: 'POST', body }, scripts))).seen[0].body).toBe('say=hi%21')
})

test('an upload of Postman without its file refuses the run until it is dropped', async () => {
  const formdata = [{ key: 'photo', type: 'file', src: 'gone.png' }, ...pairs({ album: '4' })]
  const files = postman({ method: 'POST', body: { mode: 'formdata', formdata } })
  expect(await run(files)).toMatchObject({ code: 2, paths: [], stderr: expect.stringContaining('--drop') })
  expect(await run(files, ['--drop', 'order: gone.png'])).toMatchObject({ code: 0, paths: ['/'] })
})

test('an upload of Bruno without its file fails, and the next request is sent', async () => {
  const upload = bruRequest('post /upload body: multipartForm', { 'body:multipart-form': 'photo: @file(gone.png)' })
  const { code, paths, stderr } = await run(bruFiles({ upload, list: bruRequest('get /list') }))
  expect([code, paths]).toEqual([99, ['/list']])
  expect(stderr).toMatch(/upload: gone\.png: .*is not sent/)
})

test('a request whose server has no value fails, and the others are sent', async () => {
  const requests = { a: bruRequest('get /a'), health: bruRequest('get {{bsae}}/health'), b: bruRequest('get /b') }
  const files = bruFiles({ ...requests, 'environments/prod.bru': bru({ vars: 'base: http://127.0.0.1:1' }) })
  const { code, paths, stderr } = await run(files, ['--env', 'local'])
  expect([code, paths]).toEqual([99, ['/a', '/b']])
  expect(stderr).toMatch(/health: .*--env bsae=VALUE/)
  expect(stderr).not.toContain('prod')
})

test('once an environment is chosen, a refusal asks for the value and names no other', async () => {
  const files = bruFiles({
    login: bruRequest('post /login body: json', { 'body:json': '{"password":"{{password}}"}' }),
    'environments/prod.bru': `${bru({ vars: 'base: http://127.0.0.1:1' })}vars:secret [\n  password\n]\n`,
  })
  const { code, paths, stderr } = await run(files, ['--env', 'local'])
  expect([code, paths]).toEqual([2, []])
  expect(stderr).toContain('--env password=VALUE')
  expect(stderr).not.toMatch(/prod|--env ""|--env FILE/)
})

test('only the environments that have the server are offered', async () => {
  const { stderr } = await run(bruFiles({ a: bruRequest('get /a'), 'environments/empty.bru': bru({ vars: 'a: 1' }) }))
  expect(stderr).toContain('an environment of the collection (--env local)')
})

test('a script of Bruno loads a package of the collection, in the restricted process', async () => {
  const files = bruFiles({
    a: bruRequest('get /a', { 'script:pre-request': "req.setHeader('X-Tag', require('tag-maker')('books'))" }),
    'node_modules/tag-maker/package.json': '{"main":"lib/main"}',
    'node_modules/tag-maker/lib/main.js': `let disk = 'closed'
try { require('fs'); disk = 'open' } catch {}
module.exports = (name) => [require('prefix'), name, disk].join('-')`,
    'node_modules/prefix/index.js': "module.exports = 'tag'",
  })
  const { code, seen } = await run(files)
  expect([code, seen[0].headers['x-tag']]).toEqual([0, 'tag-books-closed'])
})

test('Bruno adds a boundary to a multipart type without a body', async () => {
  const { seen } = await run(bruFiles({ a: bruRequest('get /a', { headers: 'Content-Type: multipart/form-data' }) }))
  expect(seen[0].headers['content-type']).toMatch(/^multipart\/form-data; boundary=-{26}[\da-f]{24}$/)
})

test('a body that Bruno sends in quotes is named by its request', async () => {
  const { seen, stderr } = await run(bruFiles({ rename: bruRequest('post /a body: json', { 'body:json': '"a": 1' }) }))
  expect(seen[0].body).toBe(JSON.stringify('"a": 1'))
  expect(stderr).toMatch(/rename: .*in quotes/)
  expect(stderr).not.toMatch(/steps\[0\]|as written/)
})

test('stopExecution() of Bruno ends all iterations of its user', async () => {
  const a = bruRequest('get /a', { tests: 'if (bru.runner.iterationIndex === 1) bru.runner.stopExecution()' })
  expect(await run(bruFiles({ a, b: bruRequest('get /b') }), [], 5)).toMatchObject({
    code: 0,
    paths: ['/a', '/b', '/a'],
  })
})
