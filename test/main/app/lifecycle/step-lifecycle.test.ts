import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { setImmediate } from 'node:timers/promises'
import { describe, expect, onTestFinished, test } from 'vitest'
import { parse } from 'yaml'
import { createApp, type App } from '../../../../src/main/app/app.ts'
import { tryForScreen } from '../../../../src/main/app/lifecycle/try-for-screen.ts'
import { entries } from '../../../support/entries.ts'
import { prepared } from '../../../support/prepared.ts'

/** A shop that creates and deletes accounts. `refuses`: the path that it answers with 503. */
async function shop(refuses = '', beforeAnswer = async (): Promise<unknown> => null) {
  const seen: { request: string; authorization: string | undefined }[] = []
  const server = createServer((request, response) => {
    void text(request).then(async () => {
      const { method = '', url = '', headers } = request
      seen.push({ request: `${method} ${url}`, authorization: headers.authorization })
      await beforeAnswer()
      if (url === '/login') return response.writeHead(302, { 'set-cookie': 'sid=s%3A12345678', location: '/' }).end()
      if (url === '/me') return response.writeHead(headers.cookie === 'sid=s%3A12345678' ? 200 : 401).end()
      response.statusCode = refuses !== '' && url.startsWith(refuses) ? 503 : 200
      response.end('{"id":"a7","token":"t-a7"}')
    })
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void server.close())
  return { seen, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` }
}

async function open(): Promise<App> {
  return createApp({ entries, memoryStore: true })
}

/** Runs a task to its end, and closes the app. */
async function run(spec: unknown) {
  const app = await open()
  try {
    const { id } = await app.api['task.create']({ spec })
    const notices: string[] = []
    app.on('notice', ({ sentence }) => notices.push(String(sentence.params['text'])))
    const { promise: ended, resolve } = Promise.withResolvers<void>()
    app.on('run:changed', (view) => view.run.endedAt !== null && resolve())
    const { runId } = await app.api['task.start']({ id })
    await ended
    const task = await app.api['task.get']({ id })
    return { summary: await app.api['run.summary']({ id: runId }), task, notices }
  } finally {
    await app.close()
  }
}

/** The example of docs/reference/steps.md. */
function documented(url: string): Record<string, unknown> {
  const docs = readFileSync(new URL('../../../../docs/reference/steps.md', import.meta.url), 'utf8')
  const section = docs.slice(docs.indexOf('\n## Setup and teardown\n'))
  return parse(/^```yaml\n([\s\S]*?)^```/m.exec(section)![1]!.replaceAll('https://shop.example', url)) as Record<
    string,
    unknown
  >
}

const load = { rate: 20, duration: '1s' }

test('the setup is executed once before the run, its values reach all iterations, and the teardown follows', async () => {
  const { seen, url } = await shop()
  const { summary, task } = await run({ ...documented(url), load })
  expect(summary).toMatchObject({ status: 'finished', ledger: { completed: 20, failed: 0 } })
  expect(summary.steps.map(({ name, requests }) => [name, requests])).toEqual([['order', 20]])
  expect(seen.map(({ request }) => request)).toEqual([
    'POST /accounts',
    ...Array.from({ length: 20 }, () => 'POST /orders'),
    'DELETE /accounts/a7',
  ])
  expect(new Set(seen.slice(1).map(({ authorization }) => authorization))).toEqual(new Set(['Bearer t-a7']))
  expect(JSON.stringify(task)).not.toContain('t-a7')
})

test('scenarios have a setup of their own', async () => {
  const { seen, url } = await shop()
  const { load: _, steps } = documented(url)
  const { summary } = await run({
    scenarios: { one: { load, steps }, two: { load, request: { url: `${url}/other` } } },
  })
  expect(summary).toMatchObject({ status: 'finished', ledger: { completed: 40, failed: 0 } })
  expect([seen[0]?.request, seen.at(-1)?.request]).toEqual(['POST /accounts', 'DELETE /accounts/a7'])
})

test('a warning names the cookies of the setup, and how to send them; trying the task agrees with the run', async () => {
  const { url } = await shop()
  const taskWith = (extract: object, headers: object): object => ({
    load: { connections: 1, requests: 2 },
    transport: { follow: true },
    steps: [
      { name: 'login', once: 'setup', request: { url: `${url}/login` }, ...extract },
      { name: 'me', request: { url: `${url}/me`, headers } },
    ],
  })
  const plain = await run(taskWith({}, {}))
  expect(plain.summary.statusCodes).toEqual({ 401: 2 })
  expect(plain.notices).toEqual([
    expect.stringMatching(/: sid\. .*"session: cookie sid".*"Cookie: sid={{step.session}}"/),
  ])
  expect(await tryForScreen(await prepared(taskWith({}, {})), entries.process, [])).toMatchObject({
    ok: false,
    status: 401,
  })

  const shared = await run(taskWith({ extract: { session: 'cookie sid' } }, { Cookie: 'sid={{step.session}}' }))
  expect([shared.summary.statusCodes, shared.notices]).toEqual([{ 200: 2 }, []])
  expect(JSON.stringify([plain, shared])).not.toContain('12345678')
})

test('nothing is sent after a failed setup, and the message names the step', async () => {
  const { seen, url } = await shop('/accounts')
  const app = await open()
  onTestFinished(() => app.close())
  const { id } = await app.api['task.create']({ spec: { ...documented(url), load } })
  await expect(app.api['task.start']({ id })).rejects.toMatchObject({
    code: 'cannot-start',
    message: 'The setup failed in step create account: status < 400 (503)',
  })
  expect(seen).toHaveLength(1)
})

test('the result names failed steps of the setup and the teardown that let them go on', async () => {
  const { url } = await shop('/accounts')
  const stages = ['setup', 'teardown'].map((once) => ({
    name: once,
    once,
    onFailure: 'continue',
    request: { url: `${url}/accounts` },
  }))
  const app = await open()
  onTestFinished(() => app.close())
  const steps = [stages[0], { name: 'home', request: { url } }, stages[1]]
  const { id } = await app.api['task.create']({ spec: { steps, load: { connections: 1, requests: 1 } } })
  const { runId } = await app.api['task.start']({ id })
  await expect
    .poll(async () => JSON.stringify((await app.api['run.summary']({ id: runId })).ending), { timeout: 60_000 })
    .toMatch(/The setup failed in step setup: status < 400 \(503\).*The teardown failed in step teardown/)
})

describe('the teardown follows a setup whose run never begins', () => {
  const SETUP_AND_TEARDOWN = ['POST /accounts', 'DELETE /accounts/a7']

  /** Starts the task, and calls `interrupt` while the shop handles the request of the setup. */
  async function interruptedBy(interrupt: (app: App, id: string) => Promise<unknown>) {
    const [asked, answer] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    const { seen, url } = await shop('', () => (asked.resolve(), answer.promise))
    const app = await open()
    const { id } = await app.api['task.create']({ spec: { ...documented(url), load } })
    const refusal = app.api['task.start']({ id }).catch((error: unknown) => error)
    await asked.promise
    const interrupted = interrupt(app, id)
    await setImmediate()
    answer.resolve()
    await interrupted
    return { app, refusal, requests: () => seen.map(({ request }) => request) }
  }

  test('because the app is closed, as after Ctrl-C', async () => {
    const { refusal, requests } = await interruptedBy((app) => app.close())
    expect(requests()).toEqual(SETUP_AND_TEARDOWN)
    expect(await refusal).toMatchObject({ code: 'conflict' })
  })

  test('because the task is deleted', async () => {
    const { app, refusal, requests } = await interruptedBy((app, id) => app.api['task.delete']({ id }))
    onTestFinished(() => app.close())
    expect(await refusal).toMatchObject({ code: 'not-found' })
    expect(requests()).toEqual(SETUP_AND_TEARDOWN)
  })
})
