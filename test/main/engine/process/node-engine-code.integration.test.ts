import { createHmac } from 'node:crypto'
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { createSecureServer } from 'node:http2'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { WebSocketServer } from 'ws'
import { onceInProcess } from '../../../../src/main/engine/process/node-once.ts'
import { restrictedProcess } from '../../../../src/main/system/restricted-process.ts'
import { serve } from '../../../support/answering-server.ts'
import { certificates } from '../../../support/certificates.ts'
import { summaryOf } from '../../../support/cli.ts'
import { closing, portOf } from '../../../support/closing.ts'
import { runCommand } from '../../../support/command.ts'
import { entries, PATIENT } from '../../../support/entries.ts'
import { runFlow } from '../../../support/flow-run.ts'
import { temporaryFolder } from '../../../support/folder.ts'
import { useProxy } from '../../../support/http-proxy.ts'
import { executed } from '../../../support/prepared.ts'

const proxy = useProxy()
const LARGE = 5 * 2 ** 20
const ONCE = { users: 1, iterations: 1 }

/** Writes the files into a new folder, and returns a function that executes a command for the task there. */
function project(task: object, files: Record<string, string | Buffer> = {}) {
  const { path, remove } = temporaryFolder()
  onTestFinished(remove)
  for (const [name, content] of Object.entries({ ...files, 'task.json': JSON.stringify(task) }))
    writeFileSync(join(path, name), content)
  const stampede = (command: string, ...flags: string[]) =>
    runCommand([command, join(path, 'task.json'), ...flags], {
      dataDir: join(path, 'data'),
      env: { API_KEY: 'open-sesame' },
    })
  return { path, stampede }
}

/** Demands a client certificate, and notes each request with its protocol, token, signature and size. */
async function secureSite(): Promise<{ host: string; seen: string[] }> {
  const { good, ca } = certificates()
  const seen: string[] = []
  const options = { ...good, ca, allowHTTP1: true, requestCert: true, rejectUnauthorized: true }
  const server = createSecureServer(options, async (request, response) => {
    const { url, httpVersion, headers } = request
    const { length } = await buffer(request)
    if (url === '/token') return void response.end('{"access_token":"abc","expires_in":3600}')
    seen.push([httpVersion, url, headers.authorization, headers['x-sign'], length].filter(Boolean).join(' '))
    response.setHeader('content-type', 'text/html')
    response.end('<html><h1>Tea</h1><p>green</p><img src="/cup.png"></html>')
  })
  new WebSocketServer({ server: server as never }).on('connection', (socket) =>
    socket.on('message', (text) => (seen.push(`message ${text}`), socket.send(String(text)))),
  )
  return { host: `localhost:${await portOf(closing(server))}`, seen }
}

test('in a run and in a try, steps with code can do all that plain steps can', async () => {
  const { host, seen } = await secureSite()
  const { ca, client } = certificates()
  const url = `https://${host}`
  const task = {
    load: ONCE,
    code: { after: "pm.environment.set('count', (pm.environment.get('count') ?? 0) + 1)" },
    data: { users: { csv: 'link/users.csv' } },
    auth: { type: 'oauth2', tokenUrl: `${url}/token`, clientId: 'me', clientSecret: 'secret' },
    transport: { timeout: PATIENT, protocol: 'http2', proxy: proxy.url, cacert: ca, ...client },
    steps: [
      {
        request: { url: `${url}/page/{{users.name}}`, headers: { 'x-sign': '{{hmac-sha256 env.API_KEY "text"}}' } },
        extract: { title: 'css "h1"', colour: 'xpath "//p"' },
        embedded: true,
      },
      {
        request: { url: `${url}/{{step.title}}/{{step.colour}}/{{step.count}}`, method: 'POST', bodyFile: 'large.bin' },
      },
      { request: { url: `wss://${host}/chat`, send: '{{step.title}}', expect: 'echo' } },
    ],
  }
  const files = {
    'users.csv': `name,note\n${`ann,${'x'.repeat(1020)}\n`.repeat(LARGE / 1024)}`,
    'large.bin': Buffer.alloc(LARGE),
  }
  const { path, stampede } = project(task, files)
  // The data folder of a worker's service is a link too.
  symlinkSync(path, join(path, 'link'), 'junction')
  const expected = [
    `2.0 /page/ann Bearer abc ${createHmac('sha256', 'open-sesame').update('text').digest('hex')}`,
    expect.stringMatching(/^2.0 \/cup.png/),
    `2.0 /Tea/green/1 Bearer abc ${LARGE}`,
    'message Tea',
  ]
  const ran = await stampede('run', '--json', '--request-log', join(path, 'log.jsonl'))
  expect(summaryOf(ran)).toMatchObject({ errors: [], ledger: { completed: 1, failed: 0 } })
  expect(seen.splice(0)).toEqual(expected)
  expect(readFileSync(join(path, 'log.jsonl'), 'utf8')).toContain('/page/ann')
  expect(proxy.seen.map(({ line }) => line)).toContain(`CONNECT ${host}`)
  const tried = await stampede('try')
  expect(tried.code, tried.stdout + tried.stderr).toBe(0)
  expect(seen).toEqual(expected)
})

test('scenarios with and without code run together, and only the command prints the log', async () => {
  const { url, seen } = await serve()
  const step = (path: string, code = {}) => ({ name: path, request: { url: url + path }, ...code })
  const log = (text: string) => ({ before: `console.log('${text}', pm.environment.get('API_KEY'))` })
  const { stampede } = project({
    headers: { 'x-api-key': '{{env.API_KEY}}' },
    scenarios: {
      plain: { load: ONCE, steps: [step('plain')] },
      coded: {
        load: ONCE,
        steps: [
          step('create', { once: 'setup', ...log('setup') }),
          step('coded', log('iteration')),
          step('delete', { once: 'teardown', ...log('teardown') }),
        ],
      },
    },
  })
  const ended = await stampede('run', '--json')
  expect(seen.map(({ path }) => path).sort()).toEqual(['/coded', '/create', '/delete', '/plain'])
  expect(ended.stderr.match(/^\w+ •••$/gm)).toEqual(['setup •••', 'iteration •••', 'teardown •••'])
  expect(summaryOf(ended).scriptLog).toBeUndefined()
})

test('the bundled libraries can be used like their packages', async () => {
  const { url, seen } = await serve()
  const values = [
    "require('moment').utc(0).year()",
    "require('lodash').sum([1, 2])",
    "_.pluck([{ a: 'b' }], 'a')",
    "CryptoJS.MD5('a').toString().slice(0, 4)",
    "new (require('ajv'))().validate({ type: 'string' }, 1)",
    "tv4.validate(1, { type: 'number' })",
    "xml2Json('<a>c</a>').a",
    "require('chai').assert.isTrue.name",
    "new (require('postman-collection').Url)('http://d/').getHost()",
    "pm.variables.replaceIn('{{$randomBoolean}}').at(-1)",
  ]
  const before = `pm.request.url.addQueryParams([${values.join(', ')}].join())`
  await project({ load: ONCE, steps: [{ request: { url }, before }] }).stampede('try')
  expect(seen.map(({ path }) => path)).toEqual([expect.stringMatching(/\?1970,3,b,0cc1,false,true,c,\w*,d,e$/)])
})

const endless = (url: string) => ({
  load: { rate: 10, duration: '1m' },
  code: 'function spin() {\n  for (;;) {}\n}',
  steps: [{ name: 'Log in', request: { url }, before: '\n\nspin()' }],
})

test('an endless loop in a run is ended, and the error names step and line', async () => {
  const { url } = await serve()
  await expect(runFlow(endless(url), { stop: { atMs: 500, graceMs: 100 } })).rejects.toThrow(
    /did not return from shared code:2, called from Log in \(before\):3, for \d+ s/,
  )
})

test('so it is outside of a run, also if the loop awaits', async () => {
  const { url } = await serve()
  const steps = [{ name: 'Log in', request: { url }, after: '\nfor (;;) await null' }]
  const call = { spec: await executed({ load: ONCE, steps }), allowedHosts: [] }
  await expect(onceInProcess(entries.process, call, { silenceMs: 4000 })).rejects.toMatchObject({
    message: expect.stringMatching(/did not return from Log in (\(after\):[12] )?for/),
  })
})

test('an endless loop in the code of every step names the step that has led to it', async () => {
  const { url } = await serve()
  const code = { before: "\nif (pm.info.requestName === 'Pay')\n  for (;;) {}" }
  const steps = ['Look', 'Pay'].map((name) => ({ name, request: { url } }))
  const call = { spec: await executed({ load: ONCE, code, steps }), allowedHosts: [] }
  await expect(onceInProcess(entries.process, call, { silenceMs: 4000 })).rejects.toMatchObject({
    message: expect.stringMatching(/did not return from task \(before\):[23] \(Pay\) /),
  })
})

test('code that needs too much memory is ended with a message', async () => {
  const { url } = await serve()
  const steps = [{ request: { url }, before: 'const all = []; for (;;) all.push({ at: all.length })' }]
  const call = { spec: await executed({ load: ONCE, steps }), allowedHosts: [] }
  const process = restrictedProcess({ entry: entries.process, threads: true })
  onTestFinished(() => process.kill())
  process.send({ type: 'once', call, readable: [], heapMb: 100, memoryMb: 2000 })
  expect(await new Promise((resolve) => process.onMessage(resolve))).toMatchObject({
    error: { message: 'The script needs more than 100 MB of memory in one thread.' },
  })
})
