import { expect, test } from 'vitest'
import { figuresOf, reachedLimit } from '../../../src/shared/capacity/level-result.ts'
import { spec, times } from '../samples.ts'
import { ScenarioRun } from '../scenario-run.ts'

test.each(['errors<1%', 'stopped<1%'])('a level that misses %s only by exceptions is limited by its script', (goal) => {
  const task = spec({ rate: 100, duration: '5s' }, [goal])
  const errors = [{ kind: 'script' as const, status: 0, message: 'No account is left.', count: 20 }]
  const each = () => ({ response: times(100, 5000), errors })
  const summary = new ScenarioRun({ shop: { load: task.load, request: task.request, each } }, [goal]).until(5).end()
  expect(reachedLimit({ summary, limits: [] }, task)).toBe('script')
})

test('a level whose connections are all refused has no responses', () => {
  const { load, request } = spec({ rate: 10, duration: '5s' })
  const errors = [{ kind: 'refused' as const, status: 0, message: 'refused', count: 10 }]
  const each = () => ({ response: times(10, 5000), requests: 0, errors })
  const summary = new ScenarioRun({ shop: { load, request, each } }, []).until(5).end()
  expect(figuresOf(summary, {}).responses).toBe(0)
})

test.each([
  [['iterations'], 'pool'],
  [['connections', 'iterations'], 'target'],
])('a level that has dropped load at the limits %j is limited by the %s', (limits, by) => {
  const task = spec({ rate: 100, duration: '5s' }, ['dropped<1'])
  const each = () => ({ response: times(60, 5000), dropped: 40 })
  const summary = new ScenarioRun({ shop: { load: task.load, request: task.request, each } }, task.thresholds)
    .until(5)
    .end()
  expect(reachedLimit({ summary, limits }, task)).toBe(by)
})
