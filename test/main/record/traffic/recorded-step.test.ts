import { expect, test } from 'vitest'
import { answerOf, recordedEntries, recordedRequests } from '../../../../src/main/record/traffic/recorded-request.ts'
import { redirectOf } from '../../../../src/main/record/traffic/recorded-step.ts'
import { RequestPlaces } from '../../../../src/main/record/traffic/request-places.ts'

const stepWith = (location: string) => {
  const [request] = recordedRequests(
    recordedEntries({
      log: {
        entries: [
          {
            request: { method: 'POST', url: 'http://wiki.test/save', headers: [] },
            response: { status: 302, headers: [{ name: 'location', value: location }], content: {} },
          },
        ],
      },
    }),
  )
  return {
    request: request!,
    places: new RequestPlaces(request!),
    values: [],
    extract: new Map(),
    live: answerOf(302, [['location', location]], ''),
    namesPage: false,
    isLeftOut: false,
  }
}

test.each([
  ['/notes/1000', '/notes/'],
  ['/ada/notes', null],
  ['/users/ada/notes', '/users/'],
  ['/wiki/User:Ada', '/wiki/User:'],
  ['/wiki/Canada', '/wiki/Canada'],
  ['/wiki/2024-notes', '/wiki/2024-notes'],
])('the redirect to %s is the same for all users up to %s', (location, common) =>
  expect(redirectOf(stepWith(location), 'ada')).toBe(common),
)

test('the login for the proxy of the browser stays out of the task', () => {
  const places = new RequestPlaces({
    ...stepWith('/').request,
    headers: [
      ['Proxy-Authorization', 'Basic YWRhOng='],
      ['Proxy-Connection', 'keep-alive'],
      ['X-Team', 'blue'],
    ],
  })
  const written = JSON.stringify(places.write(() => undefined))
  expect(written).toContain('blue')
  expect(written).not.toMatch(/proxy/i)
})
