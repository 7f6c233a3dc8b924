import { expect, test } from 'vitest'
import { shallowRef } from 'vue'
import { createRunCharts } from '../../../src/renderer/src/charts/run-charts.ts'
import { packSeconds } from '../../../src/renderer/src/stores/packed-seconds.ts'
import { plannedUsersAt } from '../../../src/shared/charts/plan-line.ts'
import { plannedUsers } from '../../../src/shared/results/views/planned-users.ts'
import { viewOfEnded } from '../../../src/shared/results/views/run-view.ts'
import { spec } from '../../shared/samples.ts'
import { shopWithSteps } from '../../shared/stepped-run.ts'

test('any step of a scenario can be charted, also from packed seconds', () => {
  const { run, summary } = shopWithSteps(25, (second) => 100 + second)
  const charts = createRunCharts(shallowRef(packSeconds(summary.points)), shallowRef(viewOfEnded(run.run, summary)))
  charts.select({ scenario: 1, step: 24 })
  expect(charts.part.value).toEqual({ scenario: 'buy', step: 's25' })
  expect(charts.inView.value[3]).toMatchObject({ completed: 10, p95: 103, target: 0 })
  charts.select({ scenario: 1 })
  expect(charts.inView.value[3]).toMatchObject({ p95: 20, target: 10 })
})

test('the line of the users adds up the scenarios that have users, each until its end', () => {
  const scenarios = {
    browse: { load: { rate: 5, duration: '60s' } },
    buy: { load: { connections: 5, duration: '30s' } },
    admin: { load: { connections: 2, duration: '10s' } },
  }
  const task = { ...spec(scenarios.browse.load), scenarios }
  const users = (scenario?: string): number[] =>
    [5000, 20_000, 50_000].map((ms) => plannedUsersAt(plannedUsers(task, scenario), ms))
  expect([users(), users('admin'), plannedUsers(task, 'browse')]).toEqual([[7, 5, 0], [2, 0, 0], []])
})

test('the users of a scenario leave the line after their last iteration', () => {
  const load = { connections: 4, requests: 4 }
  const ended = [
    { name: 'read', elapsedMs: 200 },
    { name: 'write', elapsedMs: 9000 },
  ]
  const line = plannedUsers({ ...spec(load), scenarios: { read: { load }, write: { load } } }, undefined, ended)
  expect([100, 5000].map((ms) => plannedUsersAt(line, ms))).toEqual([8, 4])
})
