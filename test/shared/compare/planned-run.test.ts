import { expect, test } from 'vitest'
import { whyNotPlannedAlike } from '../../../src/shared/compare/planned-run.ts'
import { ScenarioRun, steady } from '../scenario-run.ts'

const browse = { load: { rate: 100, duration: '20s' }, each: steady(100, 50) }
const buy = { load: { rate: 50, duration: '20s' }, each: steady(50, 50) }
const base = { summary: new ScenarioRun({ browse, buy }, []).until(20).end(), spec: null }
const reasonFor = (scenarios) => whyNotPlannedAlike(base, new ScenarioRun(scenarios, []).run.spec)?.text

test('a task with the load of its baseline may run, also for longer', () => {
  expect(reasonFor({ browse, buy })).toBeUndefined()
  expect(reasonFor({ buy: { ...buy, load: { rate: 51, duration: '2m' } }, browse })).toBeUndefined()
})

test('a scenario that starts later has the load of its own earlier run', () => {
  const load = { startAfter: '10s', startRate: 5, stages: [{ duration: '10s', target: 50 }] }
  const run = new ScenarioRun({ browse, buy: { ...buy, load } }, [])
  expect(whyNotPlannedAlike({ summary: run.until(20).end(), spec: null }, run.run.spec)).toBeNull()
})

test.each([
  [{ rate: 80, duration: '20s' }, /buy.*50 req\/s and 80 req\/s/],
  [{ connections: 5, duration: '20s' }, /buy.*the other has virtual users/],
  [{ startRate: 0, stages: [{ duration: '20s', target: 100 }] }, /buy.*rises and falls/],
])('a scenario with the load %j cannot be compared', (load, reason) => {
  expect(reasonFor({ browse, buy: { ...buy, load } })).toMatch(reason)
})

test('other scenarios cannot be compared', () => {
  expect(reasonFor({ browse, pay: buy })).toMatch(/\[browse, buy\] and \[browse, pay\]/)
})
