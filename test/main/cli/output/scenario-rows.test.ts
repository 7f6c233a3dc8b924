import { expect, test } from 'vitest'
import { exitCodeOf, EXIT } from '../../../../src/main/cli/output/exit-codes.ts'
import { plainLines } from '../../../../src/main/cli/output/progress.ts'
import { liveScenarioLines } from '../../../../src/main/cli/output/scenario-rows.ts'
import { renderSummary } from '../../../../src/main/cli/output/summary.ts'
import { viewOfEnded } from '../../../../src/shared/results/views/run-view.ts'
import { ScenarioRun, steady } from '../../../shared/scenario-run.ts'

const shop = new ScenarioRun({
  browse: { load: { rate: 100, duration: '10s' }, thresholds: ['p99<20ms'], each: steady(100, 10) },
  buy: { load: { rate: 10, duration: '10s' }, thresholds: ['p95<100ms'], each: steady(10, 500) },
}).until(10)
const summary = shop.end()
const view = viewOfEnded(shop.run, summary)

test('a run whose scenario fails a threshold has exit code 99', () => {
  expect(exitCodeOf(summary, null)).toBe(EXIT.thresholdFailed)
})

test('the summary in the terminal has a row for each scenario, and names it at its thresholds', () => {
  const text = renderSummary(summary, 'en', false)
  expect(text).toContain(
    '✕ FAILED   A threshold was missed at 110 req/s: “buy” took 500 ms (p95), the threshold is under 100 ms.',
  )
  expect(text).toMatch(/ shop {2}2 scenarios {2}00:10/)
  expect(text).toMatch(/✓ browse +100 req\/s +100 req\/s +1,000 +0%( +10\.0 ms){3}\n/)
  expect(text).toMatch(/✕ buy +10 req\/s +10 req\/s +100 +0%( +500 ms){3}\n/)
  expect(text).toMatch(/✓ browse: p99 < 20 ms +10\.0 ms\n/)
  expect(text).toMatch(/✕ buy: p95 < 100 ms +500 ms\n/)
  expect(renderSummary(summary, 'zh-CN', false)).toContain('2 个场景')
})

test('of an aborted run, only a scenario that has missed a threshold is marked as failed', () => {
  const ending = { cause: 'aborted' as const, outcome: 'aborted' as const, warnings: [] }
  const scenarios = summary.scenarios!.map((one) => ({ ...one, ending }))
  expect(renderSummary({ ...summary, ending, scenarios }, 'en', false)).toMatch(/▲ browse +100 .*\n +✕ buy +10 /)
})

test('the progress has a line for each scenario that sends', () => {
  const scenarios = view.scenarios!.map((scenario) => ({ ...scenario, status: 'running' as const }))
  const running = { ...view, run: { ...view.run, status: 'running' as const }, scenarios }
  expect(plainLines(running, { atMs: 5000, warmup: false })).toEqual([
    expect.stringMatching(/^00:05 run 110\/110 req\/s p50 10\.0 ms/),
    expect.stringMatching(/^00:05 browse 100\/100 req\/s p50 10\.0 ms/),
    expect.stringMatching(/^00:05 buy 10\/10 req\/s p50 500 ms/),
  ])
})

test('the live view shows at most 8 scenarios, first those with problems', () => {
  const plain = (_: unknown, text: string): string => text
  const [browse, buy] = view.scenarios!
  const lines = liveScenarioLines([...Array.from({ length: 10 }, () => browse!), buy!], 'scenario', plain)
  expect(lines).toHaveLength(9)
  expect(lines[0]).toMatch(/^ scenario {2}✕ buy +10\/10 req\/s +p50 500 ms {2}p99 500 ms {2}0%$/)
  expect(lines.at(-1)).toMatch(/\+ 3$/)
})
