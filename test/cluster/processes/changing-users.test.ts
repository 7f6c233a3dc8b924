import { expect } from 'vitest'
import { startAccountSite, type AccountSite } from '../../support/account-site.ts'
import { resultOf, startRun } from '../../support/cluster-runs.ts'
import { test } from '../../support/cluster-test.ts'
import { expectBalanced } from '../../support/run-expectations.ts'

const EVEN = { args: ['--strategy', 'even'] }

/** It goes on until the test stops it. */
function thirtyUsers(site: AccountSite): object {
  const scenario = (name: string, users: number) => ({ load: { users, duration: '10m' }, steps: site.steps(name) })
  return {
    name: 'users',
    data: site.accounts(90),
    scenarios: { read: scenario('read', 20), write: scenario('write', 10) },
  }
}

test('users go from 30 to 90 to 45 on three workers, and the master is killed in between', async ({ cluster }) => {
  const site = await startAccountSite()
  const first = await cluster.serve('first', EVEN)
  await cluster.masterOtherThan()
  const [second] = await Promise.all([
    cluster.serve('second', EVEN),
    cluster.worker('third', { args: ['--threads', '2'] }),
  ])
  await cluster.joined(first, 'first', 'second', 'third')
  const { taskId: id, runId } = await startRun(first, thirtyUsers(site))
  const planned = await site.untilActive({ read: 20, write: 10 })

  await first.call('task.setLoad', { id, users: 90 })
  const raised = await site.untilActive({ read: 60, write: 30 })
  expect(raised).toEqual(expect.arrayContaining(planned))
  expect(site.logins).toHaveLength(90)

  await first.kill()
  await cluster.untilMaster('second')
  const moved = await site.untilActive({ read: 60, write: 30 })
  const stayed = moved.filter((session) => raised.includes(session)).length
  // Each node has a third of the users, apart from rounding.
  expect(Math.abs(stayed - 60)).toBeLessThanOrEqual(6)

  await second.call('task.setLoad', { id, users: 45 })
  // The users of one node alone would look like the lower load.
  const changesNow = async () =>
    (await second.call('run.get', { id: runId })).events.filter(({ kind }) => kind === 'users-changed')
  await expect.poll(changesNow).toHaveLength(4)
  expect(moved).toEqual(expect.arrayContaining(await site.untilActive({ read: 30, write: 15 })))
  await second.call('task.stop', { id })
  const summary = await resultOf(second, runId)

  expect(site.faults).toEqual([])
  expect(site.logins).toHaveLength(90 + 90 - stayed)
  expectBalanced(summary)
  const changes = summary.events.filter(({ kind }) => kind === 'users-changed')
  expect(changes.map(({ detail }) => `${detail.scenario} ${detail.from} ${detail.to}`).sort()).toEqual([
    'read 20 60',
    'read 60 30',
    'write 10 30',
    'write 30 15',
  ])
  expect(summary.events.map(({ kind }) => kind)).toContain('master-changed')
  const { users } = await second.call('run.get', { id: runId })
  expect([...new Set(users!.map(([, count]) => count))]).toEqual([30, 90, 45])
}, 240_000)
