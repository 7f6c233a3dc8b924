import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { afterAll, describe, expect, test, vi } from 'vitest'
import { closing, portOf } from '../../support/closing.ts'
import { runCommand } from '../../support/command.ts'
import { temporaryFolder } from '../../support/folder.ts'
import { group, http, plan } from './jmeter/plan-text.ts'

const folder = temporaryFolder()
afterAll(() => folder.remove())

function saved(name: string, content: string): string {
  writeFileSync(join(folder.path, name), content)
  return join(folder.path, name)
}

/** Runs one iteration against a server that answers `/N` with that status, and hangs up at `/none`. */
async function run(file: string | object, ...flags: string[]) {
  const sent: string[] = []
  const server = createServer(({ url, socket, headers }, response) => {
    sent.push(url + (headers.cookie ?? ''))
    if (url === '/login') response.setHeader('set-cookie', 's=1')
    if (url === '/none') socket.end('no HTTP\r\n\r\n')
    else response.writeHead(Number(url!.slice(1)) || 200).end('{"id":7}')
  })
  const base = `http://127.0.0.1:${await portOf(closing(server))}`
  const path = saved(
    'file.txt',
    (typeof file === 'string' ? file : JSON.stringify(file))
      .replaceAll('BASE', base)
      .replaceAll('PORT', new URL(base).port),
  )
  const args = ['run', path, '-c', '1', '-n', '1', ...flags]
  return { sent, ...(await runCommand(args, { dataDir: folder.path })) }
}

const URLS = ['BASE/500', 'BASE/503']
const artillery = (...requests: object[]) => ({
  config: { target: 'BASE', plugins: { ensure: { maxErrorRate: 1 } } },
  scenarios: [{ flow: requests.map((get) => ({ get })) }],
})
const har = (urls: string[], status: number) => ({
  log: { entries: urls.map((url) => ({ request: { url }, response: { status } })) },
})

describe('the threshold on errors', () => {
  test.each(
    Object.entries({
      Postman: { item: URLS.map((request) => ({ request })) },
      Insomnia: { type: 'collection.insomnia.rest/5.0', collection: URLS.map((url) => ({ url })) },
      Artillery: artillery(...URLS.map((url) => ({ url }))),
      HAR: har(URLS, 200),
      cURL: URLS.map((url) => `curl ${url}`).join('\n'),
      'a list': URLS.join('\n'),
    }),
  )('fails for the error statuses of %s', async (_, file) => {
    expect(await run(file, '-l', 'errors<1%')).toMatchObject({ code: 99 })
  })

  test.each([har(['BASE/404', 'BASE/a'], 404), artillery({ url: '/404', expect: { statusCode: 404 } }, { url: '/a' })])(
    'passes if the file expects the status',
    async (file) => {
      expect(await run(file, '-l', 'errors<1%')).toMatchObject({ code: 0, sent: ['/404', '/a'] })
    },
  )
})

test.each([
  [{ url: '/500', capture: { json: '$.id', as: 'id' } }, 0, ['/500', '/b']],
  [{ url: '/500', capture: { json: '$.missing', as: 'id' } }, 99, ['/500']],
  [{ url: '/none' }, 99, ['/none']],
])('maxErrorRate counts only the users that end, as in Artillery: %j', async (request, code, sent) => {
  expect(await run(artillery({ url: '/a' }, request, { url: '/b' }))).toMatchObject({ code, sent: ['/a', ...sent] })
})

test('values and data that an import does not use are named', async () => {
  const flags = [
    '--env',
    'id=1',
    '--env',
    'typo=2',
    '--csv',
    saved('rows.csv', 'a\n1\n'),
    '--env',
    saved('other.json', '{"name":"o","values":[{"key":"nobody","value":"3"}]}'),
  ]
  const ran = await run({ item: [{ request: 'BASE/a/{{id}}' }] }, ...flags)
  const converted = await runCommand(['import', join(folder.path, 'file.txt'), ...flags], { dataDir: folder.path })
  for (const { stderr } of [ran, converted]) {
    for (const name of [/--env: .* use (?:env\.)?typo/, /--env: .*other\.json/, /--csv: .* use rows/])
      expect(stderr).toMatch(name)
    expect(stderr).not.toMatch(/use .*\bid\b/)
  }
})

test('a user of a collection keeps its cookies, but each iteration at a rate is a new user', async () => {
  const collection = { item: [{ request: 'BASE/a?' }, { request: 'BASE/login' }] }
  expect((await run(collection, '-n', '2')).sent.join()).toContain('s=1')
  const { code, sent } = await run(collection, '-n', '2', '-r', '20')
  expect([code, sent.length, sent.join().includes('s=1')]).toEqual([0, 4, false])
})

test('run sends the requests of an .http file', async () => {
  const { code, sent } = await run('@host = BASE\n\nGET {{host}}/a\n', '-n', '1')
  expect([code, sent.length]).toEqual([0, 1])
})

test.each(['plan', 'saved import'])(
  'a property without a value is sent as JMeter sends it, from a %s',
  async (from) => {
    const server = { 'HTTPSampler.domain': '127.0.0.1', 'HTTPSampler.port': '65001' }
    let file = plan({}, group({}, http('a', 'GET /${__P(trace)}/${__property(tag)}', server)))
    if (from !== 'plan') file = (await runCommand(['import', saved('a.jmx', file)], { dataDir: folder.path })).stdout
    file = file.replace('65001', 'PORT')
    expect(await run(file)).toMatchObject({ sent: ['/1/tag'], stderr: expect.not.stringContaining('is sent') })
    vi.stubEnv('tag', 'b')
    const given = await run(file, '-e', 'trace=a').finally(() => vi.unstubAllEnvs())
    expect(given).toMatchObject({ sent: ['/a/b'] })
  },
)

test('a missing value points to the code that was left out', async () => {
  const { code, stderr } = await run(artillery({ url: 'BASE/{{ id }}', beforeRequest: 'setId' }))
  expect([code, stderr]).toEqual([2, expect.stringMatching(/no value: id\.[^]*set by code of the file/)])
})
