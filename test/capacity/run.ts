// `npm run test:capacity [-- NAME …]`: searches the capacity of servers whose limit can be computed, all at once.
// It fails if an answer is above the limit, or over 15 % below it. It takes about 10 minutes because of the visits of 50 s.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { translate } from '../../src/shared/locales/translate.ts'
import { runCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startSlotServer } from '../support/slot-server.ts'

const GOAL_S = 0.5
const thresholds = [`p95<${GOAL_S}s`]
const load = (users) => ({ users, duration: '5m' })
const visit = (url, ...pauses) =>
  pauses.map((seconds, i) => ({ name: `page ${i + 1}`, request: { url }, thinkTime: `${seconds}s` }))
const login = (url) => ({ name: 'login', once: 'user', request: { url: `${url}/free/login?id={{accounts.id}}` } })

/**
 * At the limit, the server is saturated and each request takes as long as the goal allows. So a user sends one request
 * per mean pause and goal. `mix`: the share of the users and the mean pause of each scenario.
 * Without thresholds, the limit is the load that just fills the slots. Without `mix`, it is a rate.
 */
const CASES = {
  short: { slots: 4, serviceMs: 40, mix: [[1, 1]], task: (url) => ({ load: load(20), steps: visit(url, 1, 1) }) },
  long: { slots: 2, serviceMs: 200, mix: [[1, 25]], task: (url) => ({ load: load(40), steps: visit(url, 20, 30) }) },
  scenarios: {
    slots: 3,
    serviceMs: 50,
    mix: [
      [0.7, 2],
      [0.3, 4],
    ],
    task: (url) => ({
      data: { accounts: { csv: 'accounts.csv', mode: 'user' } },
      scenarios: {
        browse: { load: load(14), steps: [login(url), ...visit(url, 2, 2)] },
        write: { load: load(6), steps: [login(url), ...visit(url, 3, 5)] },
      },
    }),
  },
  script: {
    slots: 2,
    serviceMs: 50,
    mix: [[1, 2]],
    script: (url) => `import http from 'k6/http'
      import { sleep } from 'k6'
      export const options = { vus: 10, duration: '5m', thresholds: { http_req_duration: ['p(95)<${1000 * GOAL_S}'] } }
      export default function () { for (const pause of [1, 3]) { http.get('${url}'); sleep(pause) } }`,
  },
  rate: {
    slots: 4,
    serviceMs: 100,
    goals: [],
    task: (url) => ({ load: { rate: 23, duration: '5m' }, request: { url } }),
  },
  accounts: {
    slots: 3,
    serviceMs: 100,
    goals: [],
    mix: [[1, 3]],
    task: (url) => ({
      load: load(20),
      data: { accounts: { csv: 'accounts.csv' } },
      steps: [login(url), { name: 'page', request: { url }, thinkTime: '2s-4s' }],
    }),
  },
  unlimited: {
    slots: 1,
    serviceMs: 0,
    mix: [[1, 5]],
    task: (url) => ({ load: load(100), steps: visit(`${url}/free`, 5) }),
  },
}

async function check(name, { slots, serviceMs, mix, task, script, goals = thresholds }) {
  using server = await startSlotServer(slots, serviceMs)
  const folder = temporaryFolder()
  const file = join(folder.path, script ? 'test.js' : 'test.json')
  writeFileSync(file, script?.(server.url) ?? JSON.stringify({ ...task(server.url), thresholds: goals }))
  writeFileSync(join(folder.path, 'accounts.csv'), ['id', ...Array.from({ length: 1000 }, (_, i) => i)].join('\n'))
  const startedAt = performance.now()
  const ended = await runCli(
    ['capacity', file, '--by', mix ? 'users' : 'rate', '--ceiling', '1000', '--allow-saturated', '--json'],
    { dataDir: folder.path },
  )
  folder.remove()
  if (ended.stdout === '') throw new Error(ended.stderr)
  const { bounds, holds, sentence } = JSON.parse(ended.stdout)
  const responseS = goals.length > 0 ? GOAL_S : serviceMs / 1000
  const perLevel = mix?.reduce((sum, [share, pause]) => sum + share / (pause + responseS), 0) ?? 1
  const limit = (1000 * slots) / serviceMs / perLevel
  const logins = server.seen.filter((url) => url.includes('login'))
  const isRight =
    (limit === Infinity
      ? bounds.limitedBy === 'ceiling'
      : bounds.limitedBy === 'target' && bounds.holds <= limit && bounds.holds >= 0.85 * limit) &&
    new Set(logins).size === logins.length
  console.log(`${isRight ? '✓' : '✕'} ${name}: ${bounds.holds}, computed ${Math.round(limit)}`)
  const minutes = ((performance.now() - startedAt) / 60_000).toFixed(1)
  const estimates = ended.stderr.match(/(?<=search takes about )\w+/g)
  console.log(`  ${holds.length} levels in ${minutes} minutes, estimated ${estimates?.join(', then ')}`)
  console.log(
    `  ${holds.map(({ rate, outcome, isBrief }) => `${rate} ${outcome}${isBrief ? ' briefly' : ''}`).join(', ')}\n  ${translate('en', sentence)}`,
  )
  return isRight
}

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(CASES)
const passed = (await Promise.all(names.map((name) => check(name, CASES[name])))).filter(Boolean).length
console.log(`${passed} passed, ${names.length - passed} failed`)
process.exitCode = passed === names.length ? 0 : 1
