import { beforeEach, expect, test, vi } from 'vitest'
import { openSqliteTaskStore } from '../../../../src/main/backend/sqlite/task-store.ts'
import type { LocalTaskStore } from '../../../../src/main/backend/task-store.ts'
import { findRun, readBaseline, onlyOne } from '../../../../src/main/cli/input/stored.ts'
import type { Api } from '../../../../src/shared/contract/contract.ts'
import { openRunOf, summaryOf } from '../../../contract/fixtures.ts'

let store: LocalTaskStore
const idOf = (number: number): string => `01MA3B0FT8K0NS44PREP${String(100_000 + number)}`

beforeEach(async () => {
  store = openSqliteTaskStore(':memory:')
  for (let i = 0; i < 120; i++) {
    const run = openRunOf(idOf(i), 'task', { startedAt: 1000 + i, taskName: i === 5 ? 'old' : 'new' })
    await store.openRun(run)
    await store.closeRun(
      run.id,
      summaryOf(run.id, 'task', {
        run: { ...summaryOf(run.id, 'task').run, startedAt: new Date(run.startedAt).toISOString() },
      }),
    )
  }
})

test('findRun finds a run by its id without reading the list of runs', async () => {
  const runs = vi.spyOn(store, 'runs')
  expect((await findRun(store, idOf(7))).id).toBe(idOf(7))
  expect((await findRun(store, idOf(7).slice(-8).toLowerCase())).id).toBe(idOf(7))
  expect(runs).not.toHaveBeenCalled()
})

test('findRun finds the newest run of a task name, and refuses unknown and too short names', async () => {
  expect((await findRun(store, 'old')).id).toBe(idOf(5))
  expect((await findRun(store, 'new')).id).toBe(idOf(119))
  await expect(findRun(store, 'nobody')).rejects.toMatchObject({ code: 'not-found' })
  await expect(findRun(store, '1')).rejects.toMatchObject({ code: 'bad-input' })
})

test('readBaseline finds a run by its task name', async () => {
  const api = {
    'run.list': (filter) => store.runs(filter),
    'run.get': async ({ id }) => ({ run: await store.run(id) }),
    'run.summary': ({ id }) => store.summary(id),
  } as Pick<Api, 'run.get' | 'run.list' | 'run.summary'>
  expect((await readBaseline('old', 'new', api))?.summary.run.id).toBe(idOf(5))
  expect((await readBaseline('last', 'new', api))?.summary.run.id).toBe(idOf(119))
  await expect(readBaseline('nobody', 'new', api)).rejects.toMatchObject({ code: 'not-found' })
})

test('the last run is one against the same servers, or else the other servers are named', async () => {
  const runs = ['http://theirs', 'http://mine'].map((server, i) =>
    openRunOf(idOf(i), 'task', { taskName: 'new', status: 'finished', servers: [server] }),
  )
  const api = {
    'run.list': async () => runs,
    'run.get': async ({ id }) => ({ run: await store.run(id) }),
    'run.summary': ({ id }) => store.summary(id),
  } as Pick<Api, 'run.get' | 'run.list' | 'run.summary'>
  const said = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  const last = async (server: string) =>
    (await readBaseline('last', 'new', api, '', {}, { servers: [server] }))?.summary.run.id
  expect([await last('http://mine'), await last('http://preview')]).toEqual([idOf(1), idOf(0)])
  expect(said.mock.calls).toEqual([[expect.stringMatching(/against http:..preview\. .* against http:..theirs\./)]])
  said.mockRestore()
})

test('an empty id matches nothing, and a name takes precedence over an id suffix', () => {
  const [first, second] = [
    { id: '01B', name: 'a' },
    { id: '01C', name: 'b' },
  ]
  const lookup = { idOf: ({ id }) => id, names: ({ name }) => [name], kind: 'task', list: '' }
  expect(() => onlyOne([first], '', lookup)).toThrow('There is no task "".')
  expect(onlyOne([first, second], 'b', lookup)).toBe(second)
  expect(onlyOne([first, second], '1b', lookup)).toBe(first)
})
