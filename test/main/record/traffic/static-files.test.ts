import { expect, test } from 'vitest'
import { readRecording } from '../../../../src/main/record/recorded-task.ts'

interface Fetch {
  path: string
  type?: string
  resource?: string
  sent?: Record<string, string>
  received?: Record<string, string>
}

const pairs = (headers: object) => Object.entries(headers).map(([name, value]) => ({ name, value }))
const entry = ({ path, type = 'text/plain', resource = 'fetch', sent = {}, received = {} }: Fetch, method = 'GET') => ({
  startedDateTime: '2026-01-01T10:00:00Z',
  _resourceType: resource,
  request: { method, url: `http://app.test${path}`, headers: pairs({ accept: '*/*', 'x-proxy': '1', ...sent }) },
  response: {
    status: 200,
    headers: pairs({ 'last-modified': 'Thu, 01 Jan 2026 09:00:00 GMT', ...received }),
    content: { mimeType: type, text: '{"created":"Untitled 1.txt"}' },
  },
})

function recordingWith(fetch: Fetch) {
  const page = entry({ path: '/', type: 'text/html', resource: 'document' })
  const write = entry({ path: '/documents', type: 'application/json' }, 'POST')
  return readRecording({ log: { entries: [page, write, entry(fetch)], _typed: [{ value: 'Garden plan' }] } })
}

test.each<[string, Fetch]>([
  ['a typed name', { path: '/files/Garden%20plan.md' }],
  ['a name that a write has returned', { path: '/files/Untitled%201.txt' }],
  ['a token', { path: '/files/a.md', sent: { Authorization: 'token 1' } }],
  ['a header of the page', { path: '/files/a.png', type: 'image/png', sent: { 'X-XSRFToken': '1' } }],
  ['JSON about a file', { path: '/contents/a.md', type: 'application/json' }],
  ['JSON about a script, without the kind of request', { path: '/c/a.js', type: 'application/json', resource: '' }],
  ['the path of an API', { path: '/api/settings.json', type: 'application/json' }],
  ['a private response', { path: '/me.xml', received: { 'Cache-Control': 'private' } }],
])('a fetch is a call of the API if it has %s', (_, fetch) => {
  const { requests, unsent } = recordingWith(fetch)
  expect([requests.at(-1)!.url.pathname, unsent]).toEqual([fetch.path, []])
})

test.each<Fetch>([
  { path: '/i18n/en.json', type: 'application/json' },
  { path: '/icons.svg', type: 'image/svg+xml', sent: { 'X-Requested-With': 'XMLHttpRequest' } },
  { path: '/view.html', sent: { Authorization: 'Basic YTpi' } },
])('the static file $path, which a script fetches, is left out and named', (fetch) => {
  const { requests, unsent } = recordingWith(fetch)
  expect([requests.length, unsent]).toEqual([2, [{ request: `GET ${fetch.path}`, reason: 'file' }]])
})
