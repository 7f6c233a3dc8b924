import { expect, test } from 'vitest'
import { createProgram } from '../../../../src/main/script/api/program.ts'
import { compileScript } from '../../../../src/main/script/compile/compile-script.ts'
import { ScriptedHost } from '../api/scripted-host.ts'

const FILES = { 'users.csv': 'name\nann\nbo\n' }

/** Compiles a script and executes it once. */
async function run(text, answer) {
  const script = compileScript('shop.js', { read: () => text, resolve: () => null })
  const host = new ScriptedHost(answer)
  const program = await createProgram(script, {
    env: { HOST: 'http://shop.test' },
    options: {},
    readFile: (path) => Buffer.from(FILES[path]),
  })
  const user = await program.createUser(1, host)
  const { error } = await user.iterate({ ofUser: 0, ofRun: 0 })
  return { events: host.events, error }
}

test('libraries that send requests wait for the responses', async () => {
  const { events, error } = await run(`
    import { Httpx, Get } from 'https://jslib.k6.io/httpx/0.1.0/index.js'
    import { describe, expect } from 'https://jslib.k6.io/k6chaijs/4.3.4.3/index.js'
    const session = new Httpx({ baseURL: __ENV.HOST })
    export default function () {
      const isOk = describe('cart', () => {
        expect(session.get('/cart').status, 'status').to.equal(200)
        expect(session.execute(new Get('/items')).status, 'status').to.equal(404)
      })
      console.log(isOk, session.batch([new Get('/a')])[0].status)
    }`)
  expect({ events, error }).toEqual({
    events: [
      'enter cart',
      'GET http://shop.test/cart',
      'check expected status to equal 200: true',
      'GET http://shop.test/items',
      'check expected status to equal 404: false',
      'leave',
      'GET http://shop.test/a',
      'info: false 200',
    ],
    error: null,
  })
})

test('functions for the elements of a page can send requests', async () => {
  const { events } = await run(
    `
    import http from 'k6/http'
    export default function () {
      const page = http.get('http://shop.test/')
      page.html('a').each((i, link) => { http.get(link.href()) })
      page.submitForm({ fields: { q: 'x' } })
    }`,
    () => ({ body: '<a href="/b">b</a><a href="c">c</a><form action="/find"><input name="q"></form>' }),
  )
  expect(events).toEqual([
    'GET http://shop.test/',
    'GET http://shop.test/b',
    'GET http://shop.test/c',
    'GET http://shop.test/find?q=x',
  ])
})

test('a script reads files and secrets, but can open files only in init code', async () => {
  const { events, error } = await run(`
    import { open } from 'k6/experimental/fs'
    import csv from 'k6/experimental/csv'
    import secrets from 'k6/secrets'
    const users = await csv.parse(await open('users.csv'), { asObjects: true })
    export default async function () {
      console.log(users.length, users[1].name, await secrets.get('HOST'), typeof globalThis.crypto.randomUUID())
      await open('users.csv')
    }`)
  expect(events).toEqual(['info: 2 bo http://shop.test string'])
  expect(error).toContain('shop.js:8: Files can only be opened outside of functions.')
})

test('an iteration ends after the calls of crypto that it started', async () => {
  const { events } = await run(`
    import encoding from 'k6/encoding'
    export default function () {
      const data = new Uint8Array([97])
      crypto.subtle.digest('SHA-256', data).then((hash) => console.log(encoding.b64encode(hash)))
      globalThis.crypto.subtle.digest('SHA-1', data).then((hash) => console.log(encoding.b64encode(hash)))
      console.log(crypto.randomUUID().length, crypto.getRandomValues(data) === data)
    }`)
  expect(events.toSorted()).toEqual([
    'info: 36 true',
    'info: hvfkN/qlp/zhXR3cuerq6jd2Z7g=',
    'info: ypeBEsobvcr6wjGzmiPcTaeG7/gUfE5yuYB3ha/uSLs=',
  ])
})

test('describe() ends if the script aborts the run', async () => {
  const { events } = await run(`
    import exec from 'k6/execution'
    import { describe } from 'https://jslib.k6.io/k6chaijs/4.3.4.3/index.js'
    export default function () {
      describe('cart', () => exec.test.abort('enough'))
      console.log('never')
    }`)
  expect(events).toEqual(['enter cart', 'leave'])
})

test('an assertion outside of describe() ends the iteration, with its line', async () => {
  const { error } = await run(`
    import { expect } from 'https://jslib.k6.io/k6chaijs/4.3.4.3/index.js'
    export default function () {
      expect('x').to.be.above(1)
    }`)
  expect(error).toBe("shop.js:4: AssertionError: expected 'x' to be a number or a date")
})

test('k6-utils and globalThis use the function that the script has put in place of Math.random', async () => {
  const { events } = await run(`
    import { randomIntBetween } from 'https://jslib.k6.io/k6-utils/1.4.0/index.js'
    const original = Math.random
    Math.random = () => Math.floor(original()) + 0.25
    export default () => console.log(randomIntBetween(0, 999999), globalThis.Math.random())`)
  expect(events).toEqual([expect.stringMatching(/: 250000 0\.25$/)])
})
