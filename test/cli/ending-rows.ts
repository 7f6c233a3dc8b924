import { vi } from 'vitest'
import { LateResults } from '../../src/main/app/lifecycle/late-results.ts'
import { ScriptLifecycle } from '../../src/main/app/lifecycle/script-lifecycle.ts'
import { AppError } from '../../src/shared/errors.ts'
import { ActiveRun } from '../../src/main/node/run/active-run.ts'
import { RunFigures } from '../../src/shared/results/counting/figures/run-figures.ts'
import type { Cause } from '../../src/shared/results/ending.ts'

/** A run, and how every output must show its ending. */
export interface Row {
  /** Path on the test server, or `refused` for a port without one. Default: `/`. */
  path?: string
  /** Further fields of the task file. */
  task?: object
  /** A script instead of a task file. It can use `http`, `exec` and `url`. */
  script?: string
  /** The library has no flags, so it cannot execute these rows. */
  flags?: string[]
  /** Changes what the master measures, for problems that a test cannot cause reliably. */
  fault?: () => void
  /** Whether delays of the generator count. */
  isStrict?: true
  code: number
  label: string
  verdict: string
  /** The result and the type of each JUnit test that does not pass. */
  junit: string[]
  says: RegExp
  /** The error code with which the library rejects. */
  rejects?: string
}

const measured = RunFigures.prototype
const problem = (kind) =>
  vi.spyOn(measured, 'health').mockReturnValue([{ node: 'n', kind, detail: '', atMs: 0, untilMs: 9000 }])
const heldBack = (unsent) => vi.spyOn(measured, 'heldBack').mockReturnValue({ unsent, saturated: 0 })
/** A stall in a short run at a rate would add the warning that the rate was not reached. */
const keptUp = () => vi.spyOn(measured, 'keptUp', 'get').mockReturnValue(true)
const outcome = (type) =>
  vi.spyOn(ActiveRun.prototype, 'outcome').mockReturnValue({ type, reason: 'no node was ready' })

/** Records an interruption when the run begins. `test/cluster/processes/cut-short.test.ts` has the real causes. */
const interrupted = (cause, reason?) => {
  const { begin } = ActiveRun.prototype
  vi.spyOn(ActiveRun.prototype, 'begin').mockImplementation(function (...args) {
    begin.apply(this, args)
    this.interrupt({ atMs: 1000, cause, machine: 'w2', reason })
  })
}

const GET = 'export default function () { http.get(url) }\n'
const options = (more = {}) =>
  `export const options = ${JSON.stringify({ iterations: 2, thresholds: { http_req_duration: ['p(95)<60000'] }, ...more })}\n`
const LONG = { load: { rate: 20, duration: '2m' } }

const passed = { code: 0, label: 'Passed', verdict: 'passed' }
const failed = { code: 99, label: 'Failed', verdict: 'failed' }
const untrusted = { code: 98, label: 'Not trustworthy', verdict: 'not-trustworthy', junit: ['error not trustworthy'] }
const notRun = {
  label: 'Could not run',
  verdict: 'no-thresholds',
  junit: ['error could not run'],
  rejects: 'cannot-start',
}
const teardown = { ...failed, junit: ['failure script'] }
const unanswered = {
  path: 'refused',
  label: 'No response',
  junit: ['error no response'],
  says: /Is the server running/,
}

export const BY_CAUSE: Record<Cause, Row> = {
  'thresholds-met': {
    ...passed,
    script: `${options()}${GET}export function teardown() {}`,
    junit: [],
    says: /(is|was) met/,
  },
  'no-thresholds': {
    task: { thresholds: [] },
    code: 0,
    label: 'Finished',
    verdict: 'no-thresholds',
    junit: [],
    says: /No thresholds|no thresholds/,
  },
  'threshold-failed': {
    ...failed,
    path: '/500',
    task: { thresholds: ['errors<1%'] },
    junit: ['failure threshold'],
    says: /error rate was 100%/,
  },
  'threshold-stopped-run': {
    ...failed,
    task: { ...LONG, abortOnFail: true },
    fault: () => vi.spyOn(measured, 'failingThreshold', 'get').mockReturnValue('p95<60s'),
    junit: ['failure run'],
    says: /met again only with the last responses/,
  },
  'error-limit': {
    ...failed,
    task: LONG,
    flags: ['--stop-at-errors', '50%'],
    fault: () => vi.spyOn(measured, 'recentErrorRate').mockReturnValue(0.9),
    junit: ['failure error limit'],
    says: /more than the limit of 50%/,
  },
  'no-response': { ...unanswered, task: { thresholds: [] }, code: 4, verdict: 'no-thresholds' },
  'script-no-response': { ...unanswered, script: GET, code: 0, verdict: 'no-thresholds' },
  'script-marked-failed': {
    ...failed,
    script: `${GET}export function teardown() { exec.test.fail('rows are left') }`,
    code: 110,
    junit: ['failure run'],
    says: /as failed: .*rows are left/,
  },
  'script-aborted': {
    ...failed,
    script: `export default function () { http.get(url); exec.test.abort('enough') }`,
    code: 108,
    junit: ['failure run'],
    says: /ended the run: .*enough/,
  },
  'teardown-error': {
    ...teardown,
    script: `${options()}${GET}export function teardown() { throw new Error('locked') }`,
    code: 107,
    says: /teardown.*locked/,
    rejects: 'script-failed',
  },
  'teardown-timeout': {
    ...teardown,
    script: `${options({ teardownTimeout: '200ms' })}${GET}export function teardown() { http.get(url + 'hang') }`,
    code: 101,
    says: /teardown/,
    rejects: 'teardown-timeout',
  },
  'teardown-could-not-run': {
    ...teardown,
    script: `${options()}${GET}export function teardown() {}`,
    fault: () =>
      vi
        .spyOn(ScriptLifecycle.prototype, 'tearDown')
        .mockResolvedValue({ stages: null, error: new AppError('cannot-start', 'The process has crashed.') }),
    code: 3,
    says: /has crashed/,
    rejects: 'cannot-start',
  },
  'worse-than-baseline': {
    ...passed,
    // The baseline has no errors. Its response times would depend on the machine.
    path: '/?unreliable',
    task: { load: { rate: 20, duration: '7s' }, thresholds: ['errors<100%'] },
    flags: ['--baseline', 'fast.json', '--fail-on', 'worse'],
    fault: keptUp,
    code: 97,
    label: 'Worse than the baseline',
    junit: ['failure baseline'],
    says: /worse than (the baseline: |before\.).*0(\.0+)?% → 50/,
  },
  'not-compared': {
    ...passed,
    task: { load: { rate: 20, iterations: 2 }, thresholds: ['errors<100%'] },
    flags: ['--baseline', 'fast.json', '--fail-on', 'worse'],
    fault: keptUp,
    code: 97,
    label: 'Failed',
    junit: ['failure baseline'],
    says: /too little data/,
  },
  'counts-differ': {
    ...untrusted,
    fault: () =>
      vi
        .spyOn(measured, 'ledger')
        .mockReturnValue({ planned: 20, started: 19, completed: 19, dropped: 0, lost: 0, failed: 0, cancelled: 0 }),
    says: /counts do not add up/,
  },
  'load-differs': {
    ...untrusted,
    fault: () => vi.spyOn(measured, 'missingUsers', 'get').mockReturnValue(0.5),
    says: /did not run for 50%/,
  },
  'generator-cpu': {
    ...untrusted,
    isStrict: true,
    fault: () => [problem('cpu'), heldBack(10)],
    says: /ran out of CPU/,
  },
  'generator-late': {
    ...untrusted,
    isStrict: true,
    fault: () => [problem('schedule-lag'), heldBack(10)],
    says: /sent too late/,
  },
  'delayed-figures': {
    ...untrusted,
    task: { thresholds: [], load: { rate: 20, duration: '1200ms' } },
    isStrict: true,
    fault: () => [
      problem('loop-lag'),
      heldBack(0),
      vi.spyOn(measured, 'ownDelay').mockReturnValue({ p50: 900, p90: 900, p95: 900, p99: 900 }),
    ],
    says: /900 ms may be the generator/,
  },
  aborted: {
    ...untrusted,
    fault: () => outcome('aborted'),
    label: 'Aborted',
    junit: ['error aborted'],
    says: /was aborted at/,
  },
  'stopped-by-other': {
    ...untrusted,
    fault: () => interrupted('stopped-by-other'),
    label: 'Aborted',
    junit: ['error aborted'],
    says: /w2 stopped the run at 00:01/,
  },
  'endless-code': {
    ...untrusted,
    fault: () => [interrupted('endless-code', 'It did not return from buy:3.'), outcome('failed')],
    code: 3,
    label: 'Aborted',
    junit: ['error aborted'],
    says: /by code on w2\. It did not return from buy:3/,
    rejects: 'cannot-start',
  },
  'not-stored': {
    ...untrusted,
    fault: () => interrupted('not-stored'),
    label: 'Aborted',
    junit: ['error aborted'],
    says: /could not be stored, because the disk was full/,
  },
  'could-not-run': {
    ...notRun,
    task: { thresholds: [] },
    fault: () => outcome('failed'),
    code: 3,
    says: /no node was ready/,
  },
  'script-error-at-start': {
    ...notRun,
    script: `if (__VU > 0) throw new Error('no account')\n${GET}`,
    code: 107,
    says: /could not be executed/,
  },
  'script-aborted-at-start': {
    ...notRun,
    script: `if (__VU > 0) exec.test.abort('no account')\n${GET}`,
    code: 108,
    says: /could not be executed/,
  },
}

const warned = { ...passed, label: 'Passed with warnings', junit: ['skipped'] }

/** Runs that meet their thresholds, by the kind of their only warning, which further words can follow. `says` is the text of the warning. */
export const BY_WARNING: Record<string, Row> = {
  errors: { ...warned, path: '/500', says: /error rate was 100%/ },
  interrupted: { ...warned, fault: () => interrupted('redis-disk'), says: /could not write to its disk/ },
  queue: {
    ...warned,
    task: {
      request: undefined,
      load: { connections: 1, requests: 1 },
      steps: [{ name: 'a', request: { url: 'URL' } }],
      flow: ['a', { put: 'q', value: 1 }, { repeat: 2, do: [{ take: 'q', as: 'n', wait: '0s' }] }],
    },
    says: /Users gave up 1 of 2 times, because the queue .+ was empty/,
  },
  'users-late': {
    ...warned,
    task: {
      request: undefined,
      load: { connections: 1, requests: 1 },
      steps: [{ name: 'a', request: { url: 'URL' } }],
      flow: [{ pause: '5ms' }, { pauseUntil: '1ms' }, 'a'],
    },
    says: /Users came too late for pauseUntil 1 of 1 times/,
  },
  'cut-short': {
    ...warned,
    task: {
      request: undefined,
      load: { users: 1, duration: '5s', cutOff: true },
      steps: [{ request: { url: 'URL' }, thinkTime: '10m' }, { request: { url: 'URL' } }],
    },
    says: /1 of 1 iterations were cut short/,
  },
  'rate-limit': {
    ...warned,
    task: {
      request: undefined,
      rateLimits: { api: { stages: ['0s:0.02', '40s:0.02'], per: 'user' } },
      load: { connections: 1, requests: 2 },
      steps: [{ request: { url: 'URL' }, rateLimit: 'api' }],
    },
    says: /stages of the rate limit .+ end after 00:40/,
  },
  'pacing-missed': {
    ...warned,
    task: {
      request: undefined,
      load: { connections: 1, requests: 2 },
      pacing: '1ms',
      steps: [{ request: { url: 'URL' }, thinkTime: '5ms' }],
    },
    says: /2 of 2 iterations took longer than their pacing/,
  },
  'cleanup-missed': {
    ...warned,
    path: '/500',
    task: {
      request: undefined,
      load: { connections: 1, requests: 2 },
      steps: [{ name: 'delete', request: { url: 'URL' }, cleanup: true, onFailure: 'continue' }],
      thresholds: ['delete: errors<=100%'],
    },
    says: /Cleanup steps failed or could not run \(2\)/,
  },
  'load-raised': {
    ...warned,
    path: '/500',
    script: `import { sleep } from 'k6'
      ${options({ thresholds: { http_req_failed: ['rate<=1'] } })}
      export default function () { http.get(url).json().a.b; sleep(5) }`,
    says: /Failures raised the load: 2 of 2/,
  },
  'users-added': {
    ...warned,
    script: `import { sleep } from 'k6'
      export const options = { thresholds: { dropped_iterations: ['count<1'] }, scenarios: {
        buy: { executor: 'constant-arrival-rate', rate: 3, duration: '1s', preAllocatedVUs: 1, maxVUs: 3 },
      } }
      export default function () { http.get(url); sleep(0.8) }`,
    fault: keptUp,
    says: /more than the users in preAllocatedVUs/,
  },
  'users-idle': {
    ...warned,
    task: { load: { users: 2, iterations: 1, ramp: '8s' } },
    says: /1 of 2 users never started/,
  },
  'failed-steps': {
    ...warned,
    task: {
      request: undefined,
      load: { users: 1, iterations: 2 },
      steps: [
        { request: { url: 'URL' } },
        { name: 'out', once: 'leave', request: { url: 'URL' }, checks: ['status == 204'] },
      ],
    },
    says: /out failed for 1 of 1 users who left/,
  },
  'users-held-back': {
    ...warned,
    task: { load: { users: 10, iterations: 5 } },
    flags: ['--max-rate', '5'],
    says: /limit of 5(\.0+)? req.s .--max-rate. held the users back/,
  },
  'slow-part': {
    ...warned,
    task: {
      request: undefined,
      load: { users: 1, iterations: 1 },
      steps: [
        { name: 'list', request: { url: 'URL' } },
        { name: 'post', request: { url: 'URL?slow' } },
      ],
      flow: [
        { repeat: 5, do: ['list'] },
        { transaction: 'Save', do: ['post'] },
      ],
      thresholds: ['p50<600ms'],
    },
    says: /is met overall, but Save misses it/,
  },
  'only-redirects': { ...warned, path: '/302', says: /All responses were redirects/ },
  'threshold-not-measured': {
    ...warned,
    script: `${options({ thresholds: { 'http_req_duration{page:typo}': ['p(95)<1'] } })}${GET}`,
    says: /Nothing was measured/,
  },
  'nothing-sent': {
    ...warned,
    script: `${options({ thresholds: { iterations: ['count>0'] } })}export default function () {}`,
    says: /sent no request/,
  },
  'failed-steps of the teardown': {
    ...warned,
    task: {
      request: undefined,
      steps: [
        { name: 'get', request: { url: 'URL' } },
        { name: 'clean', once: 'teardown', request: { url: 'URL500' } },
      ],
    },
    says: /clean.*500/,
  },
  'teardown-missing': {
    ...warned,
    script: `${options()}${GET}export function teardown() {}`,
    fault: () => vi.spyOn(LateResults.prototype, 'completed').mockImplementation(async (summary) => summary),
    says: /teardown has not been completed/,
  },
  paused: {
    ...warned,
    fault: () =>
      vi
        .spyOn(measured, 'health')
        .mockReturnValue([{ node: 'n', kind: 'schedule-lag', detail: '', atMs: 0, untilMs: 9000, paused: true }]),
    says: /was paused for 9s/,
  },
  'request-log': {
    ...warned,
    task: { steps: [{ once: 'setup', request: { url: 'URL' } }, { request: { url: 'URL' } }], request: undefined },
    fault: () => {
      const { completed } = LateResults.prototype
      const nodes = [{ id: 'n', name: 'w1', lines: 15, missing: { 'slow-link': 5 }, isExact: true }]
      vi.spyOn(LateResults.prototype, 'completed').mockImplementation(function (summary, after, ...rest) {
        return completed.call(this, summary, { ...after, requestLog: [{ file: 'log.csv', nodes }] }, ...rest)
      })
    },
    says: /link to Redis was too slow\. Missing lines: 5 \(w1: 5\)/,
  },
  monitor: { ...warned, task: { monitors: [{ name: 'app', url: 'URL', type: 'prometheus' }] }, says: /monitor app/i },
  baseline: {
    ...warned,
    flags: ['--name', 'first run', '--baseline', 'last', '--fail-on', 'worse'],
    says: /no baseline yet/,
  },
}
