// Each virtual user of Artillery has its own connection, which tells the users apart.
import assert from 'node:assert/strict'
import { runIn, STAMPEDE, writeFiles, type Case, type Cases } from '../programs.ts'
import { record } from '../recording-server.ts'
import { assertSameLoad } from '../same-load.ts'
import { describeFully, shop } from '../shop.ts'
import { runArtillery } from './artillery.ts'

const get = (url: string, more = {}) => ({ get: { url, ...more } })
const capture = (...names: string[]) => ({ capture: names.map((as) => ({ json: `$.${as}`, as })) })
const LIMITED = { plugins: { ensure: {} }, ensure: { maxErrorRate: 1 } }

function same(flow: object[], { config = {}, files = {}, around = {}, fails = false, toleranceMs = 400 } = {}): Case {
  return async (folder) => {
    const visit = (run: () => ReturnType<typeof runIn>) =>
      record((target) => {
        const phases = [{ duration: 3, arrivalRate: 1 }]
        const script = { config: { target, phases, ...config }, scenarios: [{ flow }], ...around }
        writeFiles(folder, { 'script.json': JSON.stringify(script), ...files })
        return run()
      }, shop())
    const theirs = await visit(() => runArtillery(folder, ['script.json']))
    const ours = await visit(() => runIn(folder, [...STAMPEDE, 'script.json']))
    assert.deepEqual([ours.result.code, theirs.result.code !== 0], [fails ? 99 : 0, fails], ours.result.output)
    assert.doesNotMatch(ours.result.output, /^warning:/m)
    return assertSameLoad(ours.requests, theirs.requests, { describe: describeFully, toleranceMs })
  }
}

export const cases: Cases = {
  'values of each user': same(
    [
      get('/login', capture('token', 'id', 'zip', 'isAdmin')),
      get('/admin', { ifTrue: 'isAdmin' }),
      get('/guest', { ifTrue: 'not isAdmin', capture: { json: '$.none', as: 'none', strict: false } }),
      get('/find/{{ none }}?old=1', { qs: { q: '{{ name }}' }, gzip: false }),
      {
        post: {
          url: '/orders',
          headers: { authorization: 'Bearer {{ token }}' },
          json: { id: '{{ id }}', zip: '{{ zip }}', age: '{{ age }}', shop: '{{ shop.address.zip }}' },
        },
      },
    ],
    {
      config: {
        payload: { path: 'users.csv', fields: ['name', 'age'], order: 'sequence' },
        variables: { shop: [{ address: { zip: '12345' } }] },
      },
      // The first user of Artillery needs time to compile its conditions.
      toleranceMs: 900,
      files: { 'users.csv': 'Ada,36\nBen B,7\n' },
    },
  ),
  'loops and pauses': same([
    get('/items', capture('items')),
    { over: 'items', loop: [{ post: { url: '/buy/{{ $loopElement.id }}', json: { sku: '{{ $loopElement.sku }}' } } }] },
    { think: 1 },
    { count: 2, loop: [{ think: '700ms' }, get('/poll')] },
    { count: 2, loop: [get('/page/{{ $loopCount }}')] },
    { parallel: [get('/slow/600'), get('/slow/601')] },
  ]),
  // Artillery changes the rate of a ramp once per second.
  phases: same([get('/a')], {
    config: { phases: [{ duration: 2, arrivalCount: 6 }, { pause: 2 }, { duration: 3, arrivalRate: 2, rampTo: 6 }] },
    toleranceMs: 600,
  }),
  'a pool': same([get('/a'), get('/b')], { config: { http: { pool: 1 } } }),
  'a login before the test': same([get('/{{ token }}')], {
    around: { before: { flow: [get('/login', capture('token'))] } },
    toleranceMs: 20_000,
  }),
  'an error status ends no user': same([get('/status/500', capture('token')), get('/after')], { config: LIMITED }),
  'a missing value ends its user': same([get('/a', capture('unused')), get('/after')], {
    config: LIMITED,
    fails: true,
  }),
  'a timeout ends its user': same([get('/a'), get('/slow/2000'), get('/after')], {
    config: { ...LIMITED, http: { timeout: 1 } },
    fails: true,
  }),
  'a failed expect': same(
    ['/status/404', '/after'].map((url) => get(url, { expect: [{ statusCode: 200 }] })),
    { config: { plugins: { expect: {} } }, fails: true },
  ),
}
