import { readFileSync } from 'node:fs'

/** Files that the scripts import or open. */
export const FILES = {
  'lib/setting.js': `export const setting = (name, otherwise) => __ENV[name] || otherwise`,
  'users.json': JSON.stringify([{ name: 'ada' }, { name: 'bob' }]),
}

const IMPORTS = `import http from 'k6/http'; import exec from 'k6/execution'; import { check, fail, group, sleep } from 'k6'
  const BASE = __ENV.BASE`

const BODIES = {
  accounts: `import { SharedArray } from 'k6/data'
    const users = new SharedArray('users', () => JSON.parse(open('./users.json')))
    export const options = { scenarios: { work: { executor: 'per-vu-iterations', vus: 2, iterations: 3 } } }
    let token
    export default function () {
      const { name } = users[__VU - 1]
      if (__ITER === 0) token = http.post(BASE + '/login', { name }).json('token')
      http.put(BASE + '/notes/' + name, JSON.stringify({ n: __ITER }), { headers: { Authorization: token } })
    }`,
  variables: `import { setting } from './lib/setting.js'
    export default () => { http.get(BASE + '/' + setting(['STA', 'GE'].join(''), 'production')) }`,
  'redirects-and-batches': `export default function () {
      check(http.post(BASE + '/status/302', 'a'), { followed: (r) => r.url.endsWith('/login') })
      check(http.batch([BASE + '/a', ['POST', BASE + '/status/404', 'b']]), { statuses: ([a, b]) => b.status > a.status })
    }`,
  thresholds: `import { Counter, Rate, Trend } from 'k6/metrics'
    const [orders, even, size] = [new Counter('orders'), new Rate('even'), new Trend('size')]
    export const options = { iterations: 4, thresholds: {
      orders: ['count==8', 'count>8'], even: ['rate>0.6'], size: ['max<4', 'avg<1'], 'http_reqs{step:pay}': ['count>3'],
      'checks{kind:hard}': ['rate==1'], http_req_duration: ['p(95)<50000'], 'http_req_duration{step:pay}': [] } }
    export default function () {
      orders.add(2); even.add(__ITER % 2 === 0); size.add(__ITER)
      group('pay', () => check(http.get(BASE + '/pay', { tags: { step: 'pay' } }), { early: () => __ITER < 3 }, { kind: 'hard' }))
    }`,
  'setup-and-teardown': `export const options = { iterations: 2, thresholds: { http_reqs: ['count==4'] } }
    export const setup = () => http.post(BASE + '/create').json()
    export default ({ token }) => { http.get(BASE + '/' + token) }
    export const teardown = ({ items }) => { check(http.del(BASE + '/' + items), { deleted: (r) => r.status === 200 }) }`,
  scenarios: `const one = (i) => ['s' + i, { executor: 'shared-iterations', iterations: 2, env: { PAGE: 'p' + i } }]
    export const options = { scenarios: Object.fromEntries(Array.from({ length: 25 }, (_, i) => one(i))),
      thresholds: { 'http_reqs{scenario:s3}': ['count==2'], iterations: ['count==50'] } }
    export default () => { http.get([BASE, exec.scenario.name, __ENV.PAGE, exec.scenario.iterationInTest].join('/')) }`,
  'vus-alone': `export const options = { vus: 3 }
    export default () => { http.get([BASE, __VU, exec.test.options.scenarios.default.iterations].join('/')); sleep(1) }`,
  'unresolved-promise': `export const options = { iterations: 2, thresholds: { iterations: ['count==2'] } }
    export default async () => { http.get(BASE + '/before'); await new Promise(() => {}); http.get(BASE + '/after') }`,
  rps: `export const options = { vus: 2, iterations: 4, rps: 50 }
    export default () => { http.get(BASE); sleep(0.1) }`,
  'delayed-abort': `export const options = { iterations: 12, thresholds: {
      http_req_failed: [{ threshold: 'rate<0.5', abortOnFail: true, delayAbortEval: '1m' }] } }
    export default () => { http.get(BASE + '/status/' + (__ITER < 4 ? 503 : 200)); sleep(__ITER < 4 ? 1 : 0) }`,
  exceptions: `export const options = { iterations: 3 }
    export default () => { http.get(BASE + '/before'); if (__ITER === 1) fail('no stock'); http.get(BASE + '/after') }`,
  aborted: `export const options = { iterations: 5 }
    export default () => { http.get(BASE + '/' + __ITER); if (__ITER === 1) exec.test.abort('enough') }
    export const teardown = () => { http.get(BASE + '/teardown') }`,
  'unused-browser': `import { browser } from 'k6/browser'
    export default () => { http.get(BASE) }`,
}

/** The first release of k6 that runs a script this way. */
export const SINCE: Record<string, string> = { 'vus-alone': '2.1' }

const manual = readFileSync(new URL('../../../docs/guide/k6-scripts.md', import.meta.url), 'utf8')

/** Each script has a fixed number of iterations, so both tools must send the same requests. */
export const SCRIPTS: Record<string, string> = {
  manual: /^```js\n([^]*?)^```/m.exec(manual)![1]!.replace("duration: '30s'", 'iterations: 10'),
  ...Object.fromEntries(Object.entries(BODIES).map(([name, body]) => [name, `${IMPORTS}\n${body}`])),
}
