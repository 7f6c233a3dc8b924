// Each executor sends the same load as in k6: requests and pauses per user, connections, and their course over time.
import assert from 'node:assert/strict'
import { writeFiles, type Cases } from '../programs.ts'
import { assertSameLoad } from '../same-load.ts'
import { runInBoth } from './tools.ts'

const rate = (more: object) => ({ executor: 'constant-arrival-rate', preAllocatedVUs: 1, ...more })
const each = (more: object) => ({ executor: 'per-vu-iterations', vus: 2, maxDuration: '1s', ...more })
const stages = (...pairs: number[][]) => pairs.map(([seconds, target]) => ({ duration: `${seconds}s`, target }))
const AT_ONCE = { gracefulStop: '0s' }
const DOWN_AND_UP = { executor: 'ramping-vus', startVUs: 2, stages: stages([1, 2], [0, 0], [2, 0], [0, 2], [1, 2]) }

/** No iteration begins or ends near the end of a stage, where either tool may or may not start another. */
const LOADS: Record<string, [scenarios: object, iteration?: string, options?: object]> = {
  'shared-iterations': [{ a: { executor: 'shared-iterations', vus: 3, iterations: 7 } }, 'visit(); sleep(0.6)'],
  'per-vu-iterations': [{ a: each({ iterations: 3, maxDuration: '1m' }) }, 'visit(); sleep(0.5)'],
  'constant-vus': [{ a: { executor: 'constant-vus', vus: 3, duration: '2500ms' } }, 'visit(); sleep(1)'],
  'externally-controlled': [
    { a: { executor: 'externally-controlled', vus: 2, maxVUs: 4, duration: '2500ms' } },
    'visit(); sleep(1); visit()',
  ],
  'ramping-vus': [
    { a: { executor: 'ramping-vus', startVUs: 0, stages: stages([3, 3], [0.5, 3], [3, 0]) } },
    'visit(); sleep(1)',
  ],
  'constant-arrival-rate': [{ a: rate({ rate: 10, duration: '3950ms', preAllocatedVUs: 20 }) }],
  'ramping-arrival-rate': [
    { a: { executor: 'ramping-arrival-rate', preAllocatedVUs: 4, stages: stages([3, 3], [1, 3], [1.5, 0]) } },
  ],
  'slow-rates': [
    {
      a: rate({ rate: 20, timeUnit: '1m', duration: '4s' }),
      b: rate({ rate: 1, timeUnit: '1h', duration: '2s', startTime: '1s' }),
    },
  ],
  'dropped-at-a-rate': [
    { a: rate({ rate: 2, duration: '3900ms' }) },
    "visit('/row/' + exec.scenario.iterationInTest); sleep(1.1)",
  ],
  'dropped-by-maxDuration': [{ a: each({ iterations: 5, maxDuration: '1500ms' }) }, 'visit(); sleep(1)'],
  minIterationDuration: [
    { a: each({ iterations: 3, maxDuration: '1m' }) },
    'visit()',
    { minIterationDuration: '700ms' },
  ],
  gracefulStop: [
    { a: { executor: 'constant-vus', vus: 2, duration: '1s', gracefulStop: '1500ms' } },
    'for (let i = 0; i < 5; i++) { visit(); sleep(1) }',
  ],
  'back-after-a-ramp': [{ a: DOWN_AND_UP }, 'visit(); sleep(0.7)'],
  'back-after-a-cancelled-iteration': [
    { a: { ...DOWN_AND_UP, gracefulRampDown: '0s' } },
    "visit(); sleep(3.5); http.get(__ENV.BASE + '/end', { headers: { user: String(__VU) } })",
  ],
  'later-scenarios': [
    {
      a: each({ ...AT_ONCE, env: { PART: 'a' } }),
      b: rate({ ...AT_ONCE, rate: 2, duration: '1900ms', preAllocatedVUs: 2, startTime: '1500ms' }),
      c: each({ iterations: 2, startTime: '4s', env: { PART: 'c' } }),
    },
    "visit('/login'); visit('/' + __ENV.PART + '/' + exec.vu.tags.scenario)",
    { noCookiesReset: true },
  ],
  'later-scenario-after-a-cancelled-request': [
    { a: each(AT_ONCE), b: each({ startTime: '1s' }) },
    "if (__ITER === 0) visit('/slow/1500'); else sleep(1); visit()",
  ],
  'later-scenario-within-gracefulStop': [{ a: each({}), b: each({ startTime: '1500ms' }) }],
  'later-scenarios-of-other-sizes': [
    { a: each(AT_ONCE), b: each({ ...AT_ONCE, startTime: '1500ms' }), c: each({ vus: 5, startTime: '3s' }) },
  ],
}

/** The scenarios that k6 runs instead, because k6 2 has removed the executor. */
const IN_K6: Record<string, object> = {
  'externally-controlled': { a: { ...AT_ONCE, executor: 'constant-vus', vus: 2, duration: '2500ms' } },
}

const scriptOf = (options: object, iteration: string) => `
import { sleep } from 'k6'
import exec from 'k6/execution'
import http from 'k6/http'
export const options = ${JSON.stringify(options)}
let visits = 0
function visit(path = '/') {
  const state = [exec.scenario.name, __ITER, exec.vu.iterationInScenario, exec.vu.iterationInInstance, visits++]
  http.post(__ENV.BASE + path, state.join(), { headers: { user: String(__VU) } })
}
export default function () { ${iteration} }`

/** `http_reqs` is left out, because here it includes requests that were cancelled in flight. */
const countsIn = ({ metrics: { iterations, dropped_iterations: dropped, http_req_failed: failed } }) => ({
  iterations: iterations?.count ?? 0,
  dropped: dropped?.count ?? 0,
  endedRequests: failed.passes + failed.fails,
})

export const cases: Cases = {}

for (const [name, [scenarios, iteration = 'visit()', options]] of Object.entries(LOADS)) {
  cases[name] = async (folder) => {
    const thresholds = { dropped_iterations: ['count<1'] }
    const script = (own = scenarios): string => scriptOf({ scenarios: own, thresholds, ...options }, iteration)
    writeFiles(folder, { 'script.js': script(), 'k6.js': script(IN_K6[name]) })
    const { ours, theirs } = await runInBoth(folder, 'script.js', 'k6.js')
    const load = assertSameLoad(ours.requests, theirs.requests, {
      userOf: ({ headers }) => headers.user,
      // k6 gives the first turn at a rate to any of its users.
      toleranceMs: name === 'later-scenarios' ? 750 : 250,
    })
    assert.deepEqual(countsIn(ours), countsIn(theirs))
    return `${load}, exit code ${theirs.verdict.code}`
  }
}
