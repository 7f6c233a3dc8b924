import { expect, test } from 'vitest'
import { taskOfScript } from '../../../../src/main/task-files/scripts/script-task.ts'
import { RunAggregate } from '../../../../src/shared/results/counting/aggregate.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { mayAbort } from '../../../../src/shared/task/thresholds/abort-rules.ts'
import { sample, times } from '../../../shared/samples.ts'

function specOf(options) {
  const script = { file: 'a.js', modules: { 'a.js': '' } }
  const read = { script, options: { vus: 3, duration: '9s', ...options }, functions: ['default'], metrics: [] }
  const { task, notes } = taskOfScript(read, { name: 'a.js' })
  expect(notes.skipped).toEqual([])
  return requireTaskSpec(task)
}

/** After how many seconds a run stops in which two users get responses of 50 ms; null if it does not. */
function stopOf(thresholds) {
  const spec = specOf({ thresholds })
  const run = new RunAggregate(spec, compileLoad(spec.load))
  for (let second = 0; second < 9; second++) {
    run.add('a', { ...sample(second, { response: times(10, 50_000) }), inFlight: 2 })
    run.closeSecond(second)
    if (mayAbort(spec) && run.figures.failingThreshold !== null) return second + 1
  }
  return null
}

const abort = (threshold, delayAbortEval?) => ({ threshold, abortOnFail: true, delayAbortEval })

test('only a threshold with abortOnFail stops the run', () => {
  expect(stopOf({ http_req_duration: [abort('max<10'), 'p(95)<5000'] })).toBe(2)
  expect(stopOf({ http_req_duration: ['max<10', abort('p(95)<5000')] })).toBeNull()
})

test('delayAbortEval postpones the stop', () => {
  expect(stopOf({ http_req_duration: [abort('max<10', '5s')] })).toBe(5)
  expect(stopOf({ http_req_duration: [abort('max<10', '1m')] })).toBeNull()
  expect(stopOf({ iterations: [abort('count>1000', '4s')] })).toBe(4)
})

test('thresholds can limit vus and vus_max', () => {
  expect(stopOf({ vus: [abort('value==2')], vus_max: [abort('value==3')] })).toBeNull()
  expect([stopOf({ vus: [abort('value<2')] }), stopOf({ vus_max: [abort('value<3')] })]).toEqual([2, 2])
})

test('a rate per second of one scenario refers to the whole run', () => {
  const one = { executor: 'shared-iterations' }
  const spec = specOf({ scenarios: { a: one, b: one }, thresholds: { 'http_reqs{scenario:a}': ['rate>1', 'count>1'] } })
  expect([spec.thresholds, spec.scenarios.a.thresholds]).toEqual([['"http_reqs{scenario:a}": rate>1'], ['requests>1']])
})

test('rps leaves the load as it is', () => {
  expect(specOf({ rps: 50 }).load).toEqual({ connections: 3, duration: '9s' })
})
