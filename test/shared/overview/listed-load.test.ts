import { expect, test } from 'vitest'
import { upgradeRun } from '../../../src/shared/upgrade/run.ts'
import { overviewText } from '../../../src/shared/locales/overview.ts'
import { wordsIn } from '../../../src/shared/locales/words.ts'
import { listedLoadText, liveLoadText } from '../../../src/shared/overview/listed-load.ts'
import { newRun, viewWithoutResults } from '../../../src/shared/results/views/run-view.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'

const words = wordsIn('en', overviewText)
const request = { url: 'http://a/' }
const steps = [
  { name: 'a', request, thinkTime: '1s' },
  { name: 'b', request },
]
const users = (n: number) => ({ load: { users: n, ramp: '10s', duration: '90s' }, steps })
const runOf = (task) => newRun({ id: 'task', spec: requireTaskSpec(task) }, 'run', 0)
const HELPDESK = { scenarios: { writers: users(5), readers: users(15) } }

test.each([
  [HELPDESK, '20 users', '20 users'],
  [
    { scenarios: { a: users(5), b: { request, load: { rate: 500, duration: '90s' } } } },
    '5 users',
    '5 users · 498 iter/s',
  ],
  [{ request, load: { rate: 500, duration: '90s' } }, '498 req/s', '498 / 500 req/s'],
  [{ steps, load: { rate: 500, duration: '90s' } }, '498 iter/s', '498 / 500 iter/s'],
])('a run is listed with its users, or with a rate that says of what (%#)', (task, live, ended) => {
  const view = viewWithoutResults(runOf(task))
  expect(liveLoadText({ ...view, elapsedMs: 55_000, recent: { ...view.recent, achievedRate: 498 } }, words)).toBe(live)
  const ofOlderVersion = { achievedRate: 498, targetRate: 500, p99: 1, errorRate: 0, durationMs: 90_000 }
  expect(listedLoadText(upgradeRun({ ...view.run, headline: ofOlderVersion }), words)).toBe(ended)
})
