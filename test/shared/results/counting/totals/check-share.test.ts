import { describe, expect, test } from 'vitest'
import { RunAggregate } from '../../../../../src/shared/results/counting/aggregate.ts'
import { decisiveChecks } from '../../../../../src/shared/results/counting/totals/check-share.ts'
import { ScenarioResults } from '../../../../../src/shared/results/scenarios/scenario-results.ts'
import { compileLoad } from '../../../../../src/shared/task/load/load.ts'
import type { TaskSpec } from '../../../../../src/shared/task/task.ts'
import { sample, spec, times } from '../../../samples.ts'

const base = spec({ rate: 100, duration: '1m' }, ['checks>99%'])
const load = compileLoad(base.load)
const step = (name: string, more: object = {}) => ({ name, request: base.request, ...more })

/** One second of 100 iterations, as nodes of all releases report it. @param found the names of the last checks. */
function runOf(task: Partial<TaskSpec>, failures: number[], found: string[] = []): RunAggregate {
  const checks = failures.map((failed) => ({ passed: 100 - failed, failed }))
  const one = sample(0, { response: times(100, 1000), checks })
  if (found.length > 0)
    one.tally.names = { steps: [], checks: found, declared: { steps: 0, checks: checks.length - found.length } }
  const run = new RunAggregate({ ...base, ...task }, load)
  run.add('a', one)
  run.closeSecond(0)
  return run
}

describe('the figure `checks`', () => {
  const checks = ['$.ok == true']
  const grpc = { ...base.request, url: 'grpc://127.0.0.1:1/shop.Shop/Buy' }

  test.each([
    ['is not lifted by the default check', { checks }, [4, 0], 96],
    ['is not lifted by that of gRPC', { checks, request: grpc }, [4, 0], 96],
    ['is not lifted by further steps', { steps: [step('a'), step('b', { checks })] }, [0, 4, 0], 96],
    ['is lowered by the default check', { checks }, [0, 4], 98],
    ['is the share of the default check without any other', {}, [4], 96],
    ['includes `status < 400` if the task has written it', { checks: [...checks, 'status < 400'] }, [4, 0], 98],
  ])('%s', (_, task, failures, value) => {
    expect(runOf(task, failures).figures.thresholds()).toMatchObject([{ value, ok: false }])
  })

  test('is not lifted by the default check that follows code, also after a change of the master', () => {
    const steps = [step('a', { after: '1' }), step('b', { after: '1', checks: ['status == 200'] })]
    const run = runOf({ steps }, [0, 0, 6, 0], ['a: status < 400', 'a: paid', 'b: status < 400'])
    for (const one of [run, RunAggregate.restore({ ...base, steps }, load, run.serialize())]) {
      expect(one.figures.thresholds()).toMatchObject([{ value: 98 }])
      expect(one.checks().filter(({ isDefault }) => isDefault)).toMatchObject([{ expression: 'a: status < 400' }])
    }
  })

  test('is not lifted by a scenario without checks', () => {
    const scenarios = [runOf({}, [0]), runOf({ checks }, [2, 0])].map((aggregate, i) => ({ name: `s${i}`, aggregate }))
    const whole = new ScenarioResults(base, scenarios)
    whole.closeSeconds()
    expect(whole.figures.thresholds()).toMatchObject([{ value: 98, ok: false }])
  })

  test('stops a run with abortOnFail', () => {
    const steps = [step('a'), step('b'), step('c', { checks })]
    expect(runOf({ steps, abortOnFail: true }, [0, 0, 2, 0]).figures.failingThreshold).toBe('checks>99%')
  })
})

test('the worse share is chosen after failures are excused', () => {
  const checks = [
    { passed: 90, failed: 10 },
    { passed: 98, failed: 2, isDefault: true as const },
  ]
  expect([0, 5, 10].map((excused) => decisiveChecks(checks, excused))).toEqual([
    { passed: 90, failed: 10 },
    { passed: 95, failed: 5 },
    { passed: 198, failed: 2 },
  ])
})
