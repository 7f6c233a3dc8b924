import { expect, test } from 'vitest'
import { unsupportedByMaster, unsupportedByWorker } from '../../../../src/shared/task/running/unsupported.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const url = 'http://shop.test/'
const load = { rate: 10, duration: '1s' }
const specOf = (task) => requireTaskSpec({ load, ...('steps' in task ? {} : { request: { url } }), ...task })
const featureOf = (task) => unsupportedByWorker(specOf(task), 0)
const step = (fields) => ({
  steps: [
    { name: 'a', request: { url }, ...fields },
    { name: 'b', request: { url } },
  ],
})

test.each([
  {},
  { load: { stages: ['10s:5'], warmup: '1s', arrivals: 'poisson', maxInFlight: 5 } },
  { load: { ...load, ramp: '1s' } },
  { load: { connections: 5, requests: 10 } },
  { request: { url: `${url}{{seq}}/{{int 1 5}}/{{uuid}}/{{now iso}}/{{vars.a}}/{{'{{'}}` }, vars: { a: '1' } },
  { checks: ['status in 2xx', 'header etag exists', '$.items[*].id == 5', '$["a b"][-1] exists', 'size < 1kb'] },
  { thresholds: ['p99 < 1s', 'requests > 5'], abortOnFail: true, tags: { a: 'b' } },
  { transport: { follow: true, insecure: true, proxy: 'http://proxy.test:3128' } },
  { auth: { type: 'bearer', token: '{{env.T}}' }, env: { T: 'secret' } },
  { data: { users: { csv: 'users.csv', content: 'id\n1\n', mode: 'unique' } }, request: { url: `${url}{{users.id}}` } },
  { ...step({ thinkTime: '1s-2s', onFailure: 'continue' }), cookies: false },
  step({ extract: { a: '$.a[0]', b: 'body "a(b)"', c: 'header location "/(.*)"', d: 'cookie sid', e: 'status' } }),
])('the first release knows %j', (task) => {
  expect(featureOf(task)).toBeNull()
})

test.each([
  ['flow', { ...step({}), flow: ['a', { repeat: 2, do: ['b'] }] }],
  ['draw', { draw: { id: '{{int 1 5}}' } }],
  ['cookies: user', { ...step({}), load: { connections: 5, duration: '1s' }, cookies: 'user' }],
  ['stages: users', { load: { stages: ['10s:5users'] } }],
  ['ramp', { load: { connections: 5, duration: '2s', ramp: '1s' } }],
  ['connectionAge', { transport: { connectionAge: '30s' } }],
  ['once', step({ once: 'setup' })],
  ['embedded', step({ embedded: true })],
  ['onFailure: fail-at-end', step({ onFailure: 'fail-at-end' })],
  ['secret', { data: { users: { csv: 'users.csv', content: 'id\n1\n', secret: ['id'] } } }],
  ['encoding: big5', { data: { users: { csv: 'users.csv', content: 'id\n1\n', encoding: 'big5' } } }],
  ['{{pick …}}', { request: { url: `${url}{{pick a b}}` } }],
  ['{{int 001 …}}', { request: { url: `${url}{{int 001 500}}` } }],
  ['{{raw …}}', { request: { url: `${url}{{raw vars.a}}` }, vars: { a: '1' } }],
  ['{{base64 …}}', { auth: { type: 'bearer', token: '{{base64 "password" vars.a}}' }, vars: { a: '1' } }],
])('the first release does not know %s', (feature, task) => {
  expect(featureOf(task)).toBe(feature)
})

test.each(['$.id is number', '$.items length > 0', '$..id exists', 'header * contains "a"'])(
  'the first release does not know the check %s',
  (check) => {
    expect(featureOf({ checks: [check] })).toBe(check)
    expect(featureOf(step({ checks: [check] }))).toBe(check)
  },
)

test.each(['input csrf', '$.a random', '$.a as json', '$.a or "b"', '$..a', 'cookie a decoded', 'header * "a(b)"'])(
  'the first release does not know the extraction %s',
  (extraction) => {
    expect(featureOf(step({ extract: { a: extraction } }))).toBe(extraction)
  },
)

test('a master of the first release knows only thresholds for the whole run, on times, errors, rate and checks', () => {
  const known = ['p99<1s', 'service.mean<1s', 'lag.max<1s', 'errors<1%', 'rate>=95%', 'checks>99%']
  const newer = ['a: p95<1s', 'iteration_duration: p95<1s', 'firstByte.p99<1s', 'requests>5', 'dropped<1']
  expect(
    [...known, ...newer].filter((text) => unsupportedByMaster({ ...specOf({}), thresholds: [text] }, 0) !== null),
  ).toEqual(newer)
})
