import { expect, it } from 'vitest'
import { parseTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { runFlow } from '../../../support/flow-run.ts'
import { runScript } from '../../../support/script-run.ts'
import { ALL, LIMITS, runUsers, simulateUsers, step } from '../../../support/simulated-users.ts'
import { startSite } from '../../../support/site.ts'

const steps = [step('login', { once: 'user' }), step('exam', { thinkTime: '100ms' })]
const countsOf = (list: { user: number }[]): number[] =>
  [...Map.groupBy(list, ({ user }) => user).values()].map(({ length }) => length)

it.each([1, 3])('lets each user of a ramp log in and execute %i iterations', async (iterationsPerUser) => {
  const { of, aggregate, samples } = await runUsers({ load: { users: 10, iterationsPerUser, ramp: '20s' }, steps })
  expect(of('login').map(({ at }) => at / 1000)).toEqual([1, 3, 5, 7, 9, 11, 13, 15, 17, 19])
  expect(countsOf(of('exam'))).toEqual(Array(10).fill(iterationsPerUser))
  expect([aggregate.figures.sent().unstartedUsers, samples.length]).toEqual([undefined, 20])
})

it('counts the users for whom a shared total has left nothing', async () => {
  const { of, aggregate } = await runUsers({ load: { users: 10, iterations: 10, ramp: '5s' }, steps })
  expect([of('login').length, aggregate.figures.sent().unstartedUsers]).toEqual([2, 8])
})

it('counts after the warm-up', async () => {
  const { of } = await runUsers({ load: { users: 2, iterationsPerUser: 3, warmup: '1s' }, steps })
  expect(countsOf(of('exam').filter(({ at }) => at >= 1000))).toEqual([3, 3])
})

it('ends when the warm-up has used the unique rows', async () => {
  const { of, addNode, finish, samples } = await simulateUsers({
    load: { users: 2, iterationsPerUser: 2, warmup: '1s' },
    steps,
  })
  await addNode(ALL, { lastRow: 5 })
  finish()
  expect([
    of('exam')
      .map(({ n }) => n)
      .sort(),
    samples.at(-1)!.last,
  ]).toEqual([[1, 2, 3, 4, 5], true])
})

it('continues the count of users that move to another node', async () => {
  const { of, addNode, finish, timers, samples } = await simulateUsers({
    load: { users: 4, iterationsPerUser: 30 },
    steps,
  })
  const [from, to] = [await addNode([{ from: 0, to: 0.5 }]), await addNode([{ from: 0.5, to: 1 }])]
  from.setShare([], 500, LIMITS)
  timers.advanceTo(1000)
  to.setShare(
    ALL,
    1100,
    LIMITS,
    samples.flatMap(({ users }) => users!.progress),
  )
  finish()
  expect(countsOf(of('exam'))).toEqual([30, 30, 30, 30])
  expect([new Set(of('exam').map(({ n }) => n)).size, of('login').length]).toEqual([120, 6])
})

it('applies to a single request on two threads, as far as its unique rows last', async () => {
  const seen: string[] = []
  const site = await startSite(({ path }) => ({ json: seen.push(path) }))
  const file = (mode: string) => ({ csv: 'ids.csv', mode, content: 'id\n1\n2\n3\n4\n5' })
  const task = {
    load: { users: 3, iterationsPerUser: 2, ramp: '200ms' },
    data: { users: file('user'), rows: file('unique') },
    request: { url: `${site}/{{users.id}}/{{rows.id}}` },
  }
  await runFlow(task, { threads: 2 })
  expect(seen.sort()).toEqual(['/1/1', '/1/4', '/2/2', '/2/5', '/3/3'])
})

it('applies to a script', async () => {
  const seen: { user: number }[] = []
  await runScript({ users: 3, iterationsPerUser: 2, ramp: '200ms' }, async (_, one) => void seen.push(one))
  expect(countsOf(seen)).toEqual([2, 2, 2])
})

it.each([{ rate: 5 }, { stages: ['1s:5users'] }, { users: 2, iterations: 4 }])('is refused with %j', (load) => {
  const parsed = parseTaskSpec({ load: { ...load, iterationsPerUser: 2 }, steps: steps.slice(1) })
  expect(parsed).toMatchObject({ problems: [{ path: 'load.iterationsPerUser' }] })
})
