import { expect, test } from 'vitest'
import { summarize } from '../../../../src/shared/results/verdict/summarize.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { simulateUsers, step } from '../../../support/simulated-users.ts'
import { endingText } from '../ending-text.ts'

const limited = (name: string, more: object = {}) => step(name, { rateLimit: 'api', ...more })

async function resultOf(task: object) {
  const { addNode, timers, aggregate, samples } = await simulateUsers(task)
  await addNode()
  const seconds = (): number => Math.max(0, ...samples.map(({ second }) => second + 1))
  for (let second = 0; !samples.some(({ last }) => last); second++) {
    timers.advanceTo(1000 * second + 1500)
    aggregate.closeSecond(second)
  }
  aggregate.end(1000 * seconds())
  const run = { id: 'R', taskId: 'T', taskName: 'shop', spec: requireTaskSpec(task), startedAt: 0 }
  const meta = { version: '1', lane: 'http1', status: 'finished' as const, nodes: [], events: [], points: [], run }
  const summary = summarize(aggregate, meta)
  return { ...summary, text: endingText(summary), kinds: summary.ending!.warnings.map(({ kind }) => kind) }
}

test.each([
  ['3s', 2, 2, ['cut-short']],
  ['6s', 4, 2, []],
  ['30s', 16, 2, []],
])('with cutOff, visits of 4 s in %s: %i completed, %i cut short, warnings %j', async (duration, all, cut, kinds) => {
  const steps = [step('browse', { thinkTime: '4s' }), step('pay')]
  const result = await resultOf({ load: { users: 2, duration, cutOff: true }, steps })
  expect(result).toMatchObject({ ledger: { completed: all }, requests: { cutShort: cut }, kinds })
})

test('a run warns if a rate limit has cut most iterations short', async () => {
  const task = { rateLimits: { api: { rate: '1/m' } }, load: { users: 5, duration: '2s' } }
  expect((await resultOf({ ...task, steps: [step('a'), limited('b')] })).text).toContain('5 of 6 iterations were cut')
})

test.each([
  [{ users: 2, duration: '6s' }, 'run', true],
  [{ users: 2, duration: '6s' }, 'user', true],
  [{ users: 2, duration: '6s', warmup: '3s' }, 'run', true],
  [{ users: 2, iterations: 50 }, 'run', true],
  [{ users: 2, iterations: 5 }, 'run', false],
  [{ users: 20, duration: '4s', cutOff: true }, 'run', false],
  [{ users: 20, duration: '4s', cutOff: true }, 'user', false],
])('the load %j at a limit per %s with 4 s of stages warns: %s', async (load, per, warns) => {
  const rateLimits = { api: { stages: ['0s:10', '2s:10', '2s:0'], per } }
  const { kinds } = await resultOf({ rateLimits, load, steps: [limited('a')] })
  expect(kinds.includes('rate-limit')).toBe(warns)
})

test.each([
  ['its first step', { duration: '10s' }, [limited('a')]],
  ['its second step', { duration: '10s' }, [step('a'), limited('b')]],
  ['a step after a pause', { duration: '10s' }, [step('a', { thinkTime: '2s' }), limited('b')]],
  ['a number of iterations', { iterations: 200 }, [limited('a')]],
])('a rate of 20/s with a limit of 10/s on %s names the limit and its rate', async (_, end, steps) => {
  const { text, rate } = await resultOf({ rateLimits: { api: { rate: 10 } }, load: { rate: 20, ...end }, steps })
  expect(text).toContain('because iterations waited at the rate limit api')
  expect(rate.achieved).toBeCloseTo(10, 0)
})

test('a limit above the rate costs none of it, although visits reach it after the end', async () => {
  const steps = [step('a', { thinkTime: '2s' }), limited('b')]
  const result = await resultOf({ rateLimits: { api: { rate: 50 } }, load: { rate: 20, duration: '10s' }, steps })
  expect(result).toMatchObject({ kinds: [], rate: { achieved: 20 } })
})

test('users who get no turn are no requests without a response', async () => {
  const rateLimits = { api: { stages: ['0s:0', '5s:0', '1s:5'] } }
  const { text } = await resultOf({ rateLimits, load: { users: 2, duration: '2s' }, steps: [limited('a')] })
  expect(text).toBe('No request was sent, because nobody got a turn at the rate limit api.')
})
