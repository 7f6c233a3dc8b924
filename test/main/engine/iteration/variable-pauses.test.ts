import { expect, onTestFinished, test, vi } from 'vitest'
import { ThinkQueue } from '../../../../src/main/engine/iteration/flow/think-queue.ts'
import { tryOnce } from '../../../../src/main/engine/try/try-once.ts'
import { longestIterationMs } from '../../../../src/shared/task/steps/steps.ts'
import { accepted, problemsOf } from '../../../shared/task/parse-spec.ts'
import { runCode } from '../../../support/code-run.ts'
import { startSite } from '../../../support/site.ts'

const load = { users: 1, iterations: 1 }

async function stepsWaiting(wait: string, fields: object = {}): Promise<object[]> {
  const url = await startSite(() => ({ json: { wait } }))
  return [
    { name: 'a', request: { url }, extract: { wait: '$.wait' }, ...fields },
    { name: 'b', request: { url } },
  ]
}

/** Ends each pause at once, and collects its length in whole minutes. */
function skipPauses(): number[] {
  const minutes: number[] = []
  const add = Reflect.get(ThinkQueue.prototype, 'add')
  const spy = vi.spyOn(ThinkQueue.prototype, 'add').mockImplementation(function (this: ThinkQueue, slot, until) {
    minutes.push(Math.round((until - performance.now()) / 60_000))
    add.call(this, slot, performance.now())
  })
  onTestFinished(() => spy.mockRestore())
  return minutes
}

test.each([
  ['180', 3],
  ['600', 10],
])('a think time and a pause with the value %s last %i minutes', async (wait, length) => {
  const minutes = skipPauses()
  const thinkTime = '{{step.wait}}s'
  await runCode({ steps: await stepsWaiting(wait, { thinkTime }) })
  await runCode({ steps: await stepsWaiting(wait), flow: ['a', { pause: thinkTime }, 'b'] })
  await runCode({ steps: await stepsWaiting(wait, { thinkTime, checks: ['status == 201'], onFailure: 'continue' }) })
  const after = "pm.environment.set('own', pm.response.json().wait)"
  await runCode({ steps: await stepsWaiting(wait, { thinkTime: '{{step.own}}', after }) })
  expect(minutes).toEqual([length, length, length, length])
})

test('a value that is no duration fails the step or the iteration', async () => {
  const message = 'the pause {{step.wait}}s is "soons", which is no duration'
  const steps = await stepsWaiting('soon', { thinkTime: '{{step.wait}}s' })
  expect(await runCode({ steps })).toMatchObject({ steps: [{ failure: message }], iterations: [false] })
  expect(await tryOnce(accepted({ load, steps }))).toMatchObject({ ok: false, steps: [{ error: { message } }] })
  const flow = ['a', { pause: '{{step.wait}}s' }, 'b']
  expect((await runCode({ steps: await stepsWaiting('soon'), flow })).iterations).toEqual([message])
  const long = await stepsWaiting('601', { thinkTime: '{{step.wait}}s' })
  expect((await runCode({ steps: long })).steps).toMatchObject([{ failure: expect.stringContaining('10 minutes') }])
  const unset = await stepsWaiting('1', { thinkTime: '{{step.own}}', after: "if (false) pm.variables.set('own', 1)" })
  expect((await runCode({ steps: unset })).steps).toMatchObject([{ failure: expect.stringContaining('is missing') }])
})

test('the variables of a pause are checked, and it counts as the longest one', () => {
  const task = (thinkTime: string, more = {}) => ({
    load,
    steps: [{ name: 'a', request: { url: 'a.test' }, thinkTime }],
    ...more,
  })
  expect(longestIterationMs(accepted(task('{{vars.a}}ms-{{int 5 9}}s', { vars: { a: 1 } })))).toBe(610_000)
  expect(problemsOf(task('{{step.a}}s', { flow: ['a', { pause: '{{vars.b}}' }] }))).toEqual({
    'steps[0].thinkTime': expect.stringContaining('extract'),
    'flow[1].pause': expect.stringContaining('b'),
  })
  expect(problemsOf(task('{{int 1 2}} minutes'))).toEqual({
    'steps[0].thinkTime': expect.stringContaining('not a valid'),
  })
})
