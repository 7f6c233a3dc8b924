import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { keepingUsers, threadPlans, threadsFor, warmConnections } from '../../../src/main/engine/thread-plans.ts'
import type { EnginePlan } from '../../../src/main/engine/plan.ts'
import { compileLoad } from '../../../src/shared/task/load/load.ts'
import { measure } from '../../../src/shared/cluster/split.ts'
import type { LoadSpec } from '../../../src/shared/task/task.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { OF_SCRIPT } from '../../../src/shared/task/scenarios/user-numbers.ts'
import { compileSpec } from '../../../src/main/script/load/compile-spec.ts'

const planOf = (load: LoadSpec, threads = 0): EnginePlan => ({
  runId: 'run',
  spec: { ...requireTaskSpec({ request: { url: 'http://shop/' }, load: { rate: 1, duration: '1s' } }), load },
  load: compileLoad(load),
  share: [{ from: 0, to: 1 }],
  threads,
  seed: 1,
})
const open = (rate: number, connections = 4000): EnginePlan => planOf({ rate, duration: '10s', connections })

const threadsOn = (plan: EnginePlan, cores: number): number =>
  threadsFor(plan, plan.spec.script && compileSpec(plan.spec.script).work, cores)

describe('threadsFor', () => {
  it('starts one thread per 25,000 arrivals per second, but leaves one core free', () => {
    expect(threadsOn(open(1000), 8)).toBe(1)
    expect(threadsOn(open(60_000), 8)).toBe(3)
    expect(threadsOn(open(1_000_000), 8)).toBe(7)
    expect(threadsOn(open(1_000_000), 1)).toBe(1)
    expect(threadsOn({ ...open(60_000), share: [{ from: 0, to: 0.1 }] }, 8)).toBe(1)
  })

  it('never starts more threads than connections, even if more are requested', () => {
    expect(threadsOn(open(100_000, 2), 8)).toBe(2)
    expect(threadsOn(planOf({ connections: 3, duration: '1s' }, 8), 8)).toBe(3)
  })

  it('starts one thread per 50 virtual users who do not pause', () => {
    expect(threadsOn(planOf({ connections: 50, duration: '1s' }), 8)).toBe(1)
    expect(threadsOn(planOf({ connections: 120, duration: '1s' }), 8)).toBe(3)
  })
})

describe('on eight cores, the threads follow the work', () => {
  const users = (connections: number) => ({ connections, duration: '1m' })
  const threadsOfTask = (task: object, change = (load) => load): number => {
    const spec = requireTaskSpec(task)
    return threadsOn({ ...planOf(spec.load), spec, load: change(compileLoad(spec.load)) }, 8)
  }
  const step = (name: string, more = {}) => ({ name, request: { url: `https://shop/${name}` }, ...more })
  const script = (body: string, top = '', more = {}) => {
    const code = `import http from 'k6/http'; import { sleep } from 'k6'; ${top}\nexport default () => { ${body} }`
    return { file: 'a.js', modules: { 'a.js': code }, ...more }
  }
  const VISIT = `http.post('/login'); http.get('/items').json(); http.post('/orders');`

  it.each([
    ['who pause', 1, script(`${VISIT} sleep(1 + 2 * Math.random())`)],
    ['who pause shortly', 4, script(`${VISIT} sleep(0.2)`)],
    ['who do not pause', 6, script(VISIT)],
    ['whose iterations have a least duration', 1, script(VISIT, '', { options: { minIterationDuration: '3s' } })],
    ['who parse a page', 2, script(`http.get('/').html(); sleep(1.5)`)],
    ['who compute much', 7, script(`let n = 0; for (let i = 0; i < 1e6; i++) n += i; sleep(1)`)],
    ['whose work has no bound', 6, script(`while (Math.random() < 0.9999); sleep(5)`)],
    ['whose pause is a default', 1, script(`${VISIT} sleep(__ENV.PAUSE || 5)`)],
    ['whose pause is set from outside', 6, script(`${VISIT} sleep(__ENV.PAUSE || 5)`, '', { env: { PAUSE: '0' } })],
    ['with a large file each', 6, script('sleep(5)', `JSON.parse(open('a'))`, { files: { a: 'A'.repeat(400_000) } })],
  ])('300 users of a script %s get %d', (_, threads, script) => {
    expect(threadsOfTask({ script, load: users(300) })).toBe(threads)
  })

  it('a thread has at most 500 users', () => {
    expect(threadsOfTask({ script: script(`${VISIT} sleep(600)`), load: users(2000) })).toBe(4)
  })

  it('the pauses and the pacing of a task count, and the files of its pages', () => {
    const login = step('login', { once: 'user' })
    const threadsOf = (more: object, task = {}) =>
      threadsOfTask({ steps: [login, step('home', more)], load: users(300), ...task })
    expect(threadsOf({})).toBe(6)
    expect(threadsOf({ thinkTime: '1s-3s' })).toBe(1)
    expect(threadsOf({}, { pacing: '2s' })).toBe(1)
    expect(threadsOf({ thinkTime: '1s-3s', embedded: true })).toBe(3)
    expect(threadsOf({ thinkTime: '1s-3s', request: { url: 'wss://shop/', send: 'hello' } })).toBe(6)
  })

  it('the code of steps counts, and its requests', () => {
    const threadsOf = (code: object) =>
      threadsOfTask({ steps: [step('home', code)], load: { rate: 2000, duration: '1m' } })
    expect(threadsOf({})).toBe(1)
    expect(threadsOf({ before: 'sign()', after: 'test()' })).toBe(3)
    expect(threadsOf({ before: 'pm.sendRequest(url)' })).toBe(2)
    expect(threadsOf({ before: "crypto.subtle.sign('RSA-PSS', key, text)" })).toBe(7)
  })

  it('at a rate, the requests of an iteration count, and their handshakes', () => {
    const load = { rate: 2000, duration: '1m' }
    const request = { url: 'https://shop/' }
    expect(threadsOfTask({ request, load })).toBe(1)
    expect(threadsOfTask({ request, load, transport: { keepAlive: false } })).toBe(4)
    expect(threadsOfTask({ steps: [...'abcde'].map((name) => step(name)), load })).toBe(3)
    expect(threadsOfTask({ script: script(VISIT), load })).toBe(3)
  })

  it('scenarios with the same users get the same number', () => {
    const scenarios = { slow: { executor: 'constant-vus' }, fast: { executor: 'constant-vus', exec: 'fast' } }
    const reuse = { offset: 0, count: 100, group: 0, groupUsers: 300, groupHasRate: false, earlier: [] }
    const numberings = { [OF_SCRIPT]: { counts: [], index: 0, planned: 300, reuse } }
    const top = `export const fast = () => http.get('/')`
    const threadsOf = (exec: string) =>
      threadsOfTask(
        { script: script('sleep(5)', top, { exec, options: { scenarios } }), load: users(100) },
        (load) => ({ ...load, numberings }),
      )
    expect(['default', 'fast'].map(threadsOf)).toEqual([6, 6])
  })
})

describe('threadPlans', () => {
  it('divides shares and limits without a remainder', () => {
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 8 }), fc.integer({ min: 8, max: 5000 }), (threads, connections) => {
        const parts = threadPlans(open(1000, connections), threads, 'http1')
        expect(parts.reduce((sum, { share }) => sum + measure(share), 0)).toBeCloseTo(1, 9)
        expect(parts.reduce((sum, { maxConnections }) => sum + maxConnections, 0)).toBe(connections)
        expect(parts.every(({ maxConnections, maxInFlight }) => maxConnections > 0 && maxInFlight > 0)).toBe(true)
      }),
    )
  })

  it('keeps the in-flight limit of the node, even if the task allows more', () => {
    const bounded = (maxInFlight: number | null, threads: number): number[] =>
      threadPlans({ ...open(1000, 100), maxInFlight }, threads, 'http1').map((part) => part.maxInFlight)
    expect(bounded(7, 2)).toEqual([4, 3])
    expect(bounded(1_000_000, 2)).toEqual(bounded(null, 2))
    expect(threadsOn({ ...open(1_000_000), maxInFlight: 2 }, 8)).toBe(2)
  })

  it('gives every virtual user a connection', () => {
    const parts = threadPlans(planOf({ connections: 7, duration: '1s' }), 3, 'http1')
    expect(parts.reduce((sum, { maxConnections }) => sum + maxConnections, 0)).toBe(7)
    expect(parts.map((part) => warmConnections(part))).toEqual(parts.map(({ maxInFlight }) => maxInFlight))
  })
})

describe('warmConnections', () => {
  it('opens a connection for each virtual user of the start', () => {
    const warm = (load: LoadSpec): number => warmConnections(threadPlans(planOf(load), 1, 'http1')[0]!)
    expect(
      warm({
        stages: [
          { duration: '0s', users: 5 },
          { duration: '9s', users: 50 },
        ],
      }),
    ).toBe(5)
    expect(warm({ connections: 50, duration: '9s', ramp: '9s' })).toBe(0)
  })

  it('follows the peak rate within limits', () => {
    const warm = (rate: number, connections?: number): number =>
      warmConnections(threadPlans(open(rate, connections), 1, 'http1')[0]!)
    expect([warm(1), warm(1000), warm(1000, 5), warm(100_000)]).toEqual([1, 20, 5, 200])
  })

  it('opens no connection for a load that begins later', () => {
    const later = planOf({ rate: 1000, duration: '1s', startAfter: '1m' })
    expect(warmConnections(threadPlans(later, 1, 'http1')[0]!)).toBe(0)
  })
})

describe('keepingUsers', () => {
  it('leaves users on their threads, and divides new ones among the threads that have not ended', () => {
    const part = (from, to) => ({ from: from / 16, to: to / 16 })
    const shares = [[part(0, 2)], [part(2, 4)], [part(4, 6)]]
    expect(keepingUsers(shares, [part(1, 6), part(8, 12)], [false, true])).toEqual([
      [part(1, 2), part(8, 10)],
      [part(2, 4)],
      [part(4, 6), part(10, 12)],
    ])
  })
})
