import { expect, test, vi } from 'vitest'
import { answerOf } from '../../../src/main/record/traffic/recorded-request.ts'
import { correlateRecording, readRecording, taskOf } from '../../../src/main/record/recorded-task.ts'
import { visitLength } from '../../../src/shared/task/workload/visit-length.ts'

interface Extra {
  status?: number
  json?: unknown
  body?: unknown
  sent?: Record<string, string>
  received?: Record<string, string>
  /** How long it takes in the replay. */
  liveMs?: number
}
type Row = [asked: string, at: number, ms: number, extra?: Extra]

const START = Date.parse('2026-01-01T10:00:00Z')
const TOKEN = 'x7Kq2mZp9RtB4wLc'
const pairs = (headers = {}) => Object.entries(headers).map(([name, value]) => ({ name, value }))

/** The task of a visit with a click at each of the given times. The site responds as in the recording, with a new token. */
async function taskFrom(rows: Row[], clicks = [0]) {
  const entries = rows.map(([asked, at, time, { status = 200, json = {}, body, sent, received } = {}]) => ({
    startedDateTime: new Date(START + at).toISOString(),
    time,
    _resourceType: 'fetch',
    request: {
      method: asked.split(' ')[0],
      url: `http://app.test${asked.split(' ')[1]}`,
      headers: pairs(sent),
      postData: body && { mimeType: 'application/json', text: JSON.stringify(body) },
    },
    response: { status, headers: pairs(received), content: { text: JSON.stringify(json) } },
  }))
  const _actions = clicks.map((at, i) => ({ at: START + at, label: `Click ${i + 1}`, action: 'click' }))
  vi.useFakeTimers({ toFake: ['Date'] })
  const correlated = await correlateRecording(readRecording({ log: { entries, _actions } }), {
    play: async ({ method, url }) => {
      const row = rows.find(([asked]) => asked === `${method} ${url.slice('http://app.test'.length)}`)!
      const { status = 200, json = {}, received = {}, liveMs = 0 } = row[3] ?? {}
      vi.setSystemTime(Date.now() + liveMs)
      return answerOf(status, Object.entries(received), JSON.stringify(json).replace(TOKEN, 'p3Vn8sYd1GhJ6fTa'))
    },
  }).finally(() => vi.useRealTimers())
  return taskOf(correlated)
}

/** Such as `a, b + c`: first a, then b and c at once. */
async function orderOf(...rows: Row[]) {
  const [{ do: parts }] = (await taskFrom(rows)).spec.flow as [{ do: (string | { parallel: string[] })[] }]
  const text = parts.map((part) => (typeof part === 'string' ? part : part.parallel.join(' + '))).join(', ')
  return text.replace(/[A-Z]+ \/|[()]/g, '')
}

test.each<[string, string, ...Row[]]>([
  [
    'reads after a login, whose end was noted late',
    'login, a + b + c',
    ['POST /login', 0, 19.7],
    ['GET /a', 15, 19],
    ['GET /b', 16, 324],
    ['GET /c', 17, 330],
  ],
  ['reads that followed each other', 'a, b', ['GET /a', 0, 100], ['GET /b', 101, 100]],
  [
    'two chains, whose slow requests go together',
    'c, a + d, b',
    ['GET /a', 0, 300],
    ['GET /c', 1, 10],
    ['GET /d', 12, 300],
    ['GET /b', 301, 10],
  ],
  [
    'a value from a response that seemed to be open',
    'a, b',
    ['GET /a', 0, 300, { json: { token: TOKEN } }],
    ['GET /b', 100, 300, { sent: { 'x-token': TOKEN } }],
  ],
  [
    'a value that parallel responses repeat',
    'me, a + b',
    ['GET /me', 0, 10, { json: { team: TOKEN } }],
    ['GET /a', 20, 300, { json: { teamId: TOKEN } }],
    ['GET /b', 21, 300, { sent: { teamId: TOKEN } }],
  ],
  [
    'a new cookie',
    'a, b',
    ['GET /a', 0, 300, { received: { 'set-cookie': 's=1; Path=/' } }],
    ['GET /b', 100, 300, { sent: { cookie: 's=1' } }],
  ],
  [
    'a cookie that each response renews',
    'a + b',
    ['GET /a', 0, 300, { sent: { cookie: 's=1' }, received: { 'set-cookie': 's=1' } }],
    ['GET /b', 1, 300, { sent: { cookie: 's=1' }, received: { 'set-cookie': 's=2' } }],
  ],
  [
    'a redirect',
    'a, b + c',
    ['GET /a', 0, 100, { status: 302, received: { location: '/c' } }],
    ['GET /b', 1, 300],
    ['GET /c', 50, 300],
  ],
  [
    'a page that is still arriving',
    'a, b',
    ['GET /a', 0, 300, { sent: { 'sec-fetch-dest': 'document' } }],
    ['GET /b', 50, 300],
  ],
  ['a read after a write', 'a, b', ['PUT /a', 0, 300], ['GET /b', 1, 300]],
  ['a deletion after a read', 'a, b', ['GET /a', 0, 300], ['DELETE /b', 1, 300]],
  ['deletions of several rows', 'a + b', ['DELETE /a', 0, 300], ['DELETE /b', 1, 300]],
  ['a POST below the path of a read', 'cart/add, cart', ['POST /cart/add', 0, 300], ['GET /cart', 1, 300]],
  [
    'queries and a mutation of GraphQL',
    'api + api 2, api 3',
    ['POST /api', 0, 300, { body: { query: '{ a }' } }],
    ['POST /api', 1, 300, { body: { query: '{ b }' } }],
    ['POST /api', 2, 300, { body: { query: 'mutation { c }' } }],
  ],
])('sends at once what overlapped and is independent: %s', async (_, order, ...rows) => {
  expect(await orderOf(...rows)).toBe(order)
})

test('numbers the steps in the order of the flow, and extracts in a parallel block for later steps', async () => {
  const { spec, outline, review } = await taskFrom([
    ['GET /a', 0, 300, { json: { token: TOKEN } }],
    ['GET /c', 1, 10],
    ['GET /d', 12, 300],
    ['GET /b', 320, 10, { sent: { 'x-token': TOKEN } }],
  ])
  const names = ['GET /c', 'GET /a', 'GET /d', 'GET /b']
  expect([spec.steps!.map(({ name }) => name), outline.map(({ name }) => name)]).toEqual([names, names])
  expect(review).toMatchObject([{ from: { step: 2 }, places: [{ step: 4 }] }])
})

test('pauses from the end of the slowest request, varies each pause, and ends the visit with one', async () => {
  const { spec } = await taskFrom(
    [
      ['GET /slow', 0, 1000],
      ['GET /fast', 1, 10],
      ['GET /a', 3000, 10],
      ['GET /b', 7010, 10],
    ],
    [0, 3000, 7010],
  )
  expect(spec.steps!.map(({ thinkTime }) => thinkTime)).toEqual([undefined, '1s-3s', '2s-6s', '1.5s-4.5s'])
  expect(visitLength(spec)!.pausesMs).toBe(9000)
})

test('leaves out a long poll, but not a slow request that the user has not waited for', async () => {
  const { spec, leftOutRequests } = await taskFrom(
    [
      ['GET /a', 0, 10],
      ['GET /events', 1, 5000, { liveMs: 5000 }],
      ['GET /report', 2, 4000, { liveMs: 4000 }],
      ['GET /b', 3000, 10],
      ['GET /events', 5005, 0, { status: 0 }],
    ],
    [0, 3000],
  )
  expect(spec.flow).toEqual([
    { transaction: 'Click 1', do: [{ parallel: ['GET /a', 'GET /report'] }] },
    { transaction: 'Click 2', do: ['GET /b'] },
  ])
  expect(leftOutRequests).toContainEqual({ request: 'GET /events', reason: 'waits' })
})

test('the name of a step has readable brackets, while its address stays encoded', async () => {
  const { spec } = await taskFrom([
    ['GET /a?filter%5Bid%5D=1', 0, 10],
    ['GET /b', 20, 10],
  ])
  expect(spec.steps![0]).toMatchObject({
    name: 'GET /a?filter[id]={}',
    request: { url: 'http://app.test/a?filter%5Bid%5D=1' },
  })
})
