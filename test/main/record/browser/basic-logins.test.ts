import { expect, test } from 'vitest'
import { BasicLogins, type HarEntry } from '../../../../src/main/record/browser/basic-logins.ts'

const ADA = `Basic ${btoa('ada:right')}`

function entry(address: string, { status = 200, type = 'document', sent = '' } = {}): HarEntry {
  const headers = sent === '' ? [] : [{ name: 'authorization', value: sent }]
  return { _resourceType: type, request: { url: `http://${address}`, headers }, response: { status } }
}

function loginsOf(entries: HarEntry[], ...typed: string[]): string[] {
  const logins = new BasicLogins()
  for (const password of typed) logins.add({ url: 'http://a.test/#top', username: 'ada', password })
  logins.complete(entries)
  return entries.map(({ request }) => request.headers.map(({ value }) => value).join())
}

test('the last typed login is added to the requests of its origin that have none', () => {
  const entries = [entry('a.test/'), entry('a.test/b'), entry('a.test/c', { sent: 'Bearer x' }), entry('a.test:81/')]
  expect(loginsOf(entries, 'wrong', 'right')).toEqual([ADA, ADA, 'Bearer x', ''])
})

test('a refused login is added nowhere', () => {
  expect(loginsOf([entry('a.test/public'), entry('a.test/', { status: 401 })], 'wrong')).toEqual(['', ''])
})

test.each([
  ['stylesheet', ADA],
  ['fetch', ''],
])('a later login is added to the first page only if no script can have sent it: %s', (type, first) => {
  expect(loginsOf([entry('a.test/'), entry('a.test/b', { type, sent: ADA })])).toEqual([first, ADA])
})
