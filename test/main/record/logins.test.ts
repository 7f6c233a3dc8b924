import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { createPlayer } from '../../../src/main/record/traffic/player.ts'
import { correlateRecording, readRecording } from '../../../src/main/record/recorded-task.ts'
import { portOf } from '../../support/closing.ts'

const START = 1_700_000_000_000

/**
 * Replays a recording as bob, and returns the requests that the site receives.
 * @param requests each as `path` or `path body`. @param typed each as `field value`.
 */
async function replayed(requests: string[], typed: string[] = []): Promise<string[]> {
  const received: string[] = []
  const statusOf = (body = ''): number => (body.includes('wrong') ? 401 : 200)
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      received.push(`${request.url} ${body}`.trim())
      response.writeHead(statusOf(body)).end('{"orderId":2234567890123456789}')
    })
  })
  const port = await portOf(server)
  onTestFinished(() => void server.close())
  const entries = requests.map((line, i) => {
    const [path, body] = line.split(' ')
    const mimeType = body?.startsWith('{') ? 'application/json' : 'application/x-www-form-urlencoded'
    const sent = body === undefined ? { method: 'GET' } : { method: 'POST', postData: { mimeType, text: body } }
    return {
      startedDateTime: new Date(START + 1000 * (i + 1)).toISOString(),
      request: { url: `http://127.0.0.1:${port}${path}`, ...sent },
      response: {
        status: statusOf(body),
        content: { mimeType: 'application/json', text: '{"orderId":1234567890123456789}' },
      },
    }
  })
  const _typed = typed.map((line, i) => {
    const [name, value] = line.split(' ')
    return { at: START + i, name, value, type: name === 'password' ? name : 'text' }
  })
  const credentials = { name: 'bob', password: 'bobsecret' }
  await correlateRecording(readRecording({ log: { entries, _typed } }), { credentials, play: createPlayer() })
  return received
}

const AS_ADA = '/login user=ada&password=adasecret'
const AS_BOB = '/login user=bob&password=bobsecret'

test('takes the password that was sent, not a longer one with a typo', async () => {
  expect(await replayed([AS_ADA], ['user ada', 'password adasecrett', 'password adasecret'])).toEqual([AS_BOB])
})

test('takes the password of the login that has succeeded', async () => {
  expect((await replayed(['/login user=ada&password=wrong', AS_ADA])).at(-1)).toBe(AS_BOB)
})

test.each([[[]], [['user admin', 'password admin']]])(
  'replaces only the password if other values equal it (%j)',
  async (typed) => {
    expect(await replayed(['/admin/login user=admin&password=admin'], typed)).toEqual([`/admin${AS_BOB}`])
  },
)

test('finds a login in nested JSON, and does not take "passengers" for a password', async () => {
  const search = '/search to=Paris&passengers=2'
  expect(await replayed([search, '/login {"user":{"email":"ada","password":"adasecret"}}'])).toEqual([
    search,
    '/login {"user":{"email":"bob","password":"bobsecret"}}',
  ])
})

test('keeps the digits of 64-bit numbers, and finds them in responses', async () => {
  const order = '/orders {"sku":9007199254740993}'
  expect(await replayed([order, '/pay {"orderId":1234567890123456789}'])).toEqual([
    order,
    '/pay {"orderId":2234567890123456789}',
  ])
})

test('sends searches and filters unchanged', async () => {
  const requests = ['/search?q=shoes', '/products?category=3fa85f64-5717-4562-b3fc-2c963f66afa6']
  expect(await replayed(requests, ['q Shoes'])).toEqual(requests)
})
