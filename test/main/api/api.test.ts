import { expect, test } from 'vitest'
import { createClientApi } from '../../../src/main/api/api.ts'
import { MemoryClusterState } from '../../../src/main/backend/memory/cluster-state.ts'
import { AppError } from '../../../src/shared/errors.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { specOf } from '../../contract/fixtures.ts'
import { MemoryTaskStore } from '../../cluster/memory-task-store.ts'
import { prepared } from '../../support/prepared.ts'

/** The API commands on stores in memory. No node runs, so commands are only stored. */
function createCommands(isAllowed: boolean) {
  const setups: string[] = []
  const [tasks, cluster] = [new MemoryTaskStore(() => 0), new MemoryClusterState()]
  const commands = createClientApi({
    tasks,
    cluster,
    live: { view: () => null, views: () => [] },
    thisNode: { id: '', mode: 'redis', address: 'redis://here', namespace: 'default', secured: true },
    admit: async () => {
      if (!isAllowed) throw new AppError('target-not-allowed', 'Not from here.')
    },
    place: async (task) => task,
    startProblems: async () => [],
    startAfterSetup: async ({ spec }, _runId, start) => {
      setups.push(spec.script?.file ?? '')
      await start({ ...spec, script: { ...spec.script!, setupData: '{"token":"abc"}' } })
    },
    newId: () => 'run-1',
  })
  const start = async (id: string) => commands.start(id, await prepared((await tasks.task(id))!.spec))
  return { tasks, start, commands, setups }
}

test('task.start refuses a target that may not be loaded from this machine', async () => {
  const { tasks, start } = createCommands(false)
  const { id } = await tasks.create(specOf())
  await expect(start(id)).rejects.toMatchObject({ code: 'target-not-allowed' })
  expect((await tasks.task(id))?.status).toBe('draft')
})

test('commands validate their input and are stored for the master', async () => {
  const { tasks, start, commands } = createCommands(true)
  const { id } = await tasks.create(specOf())
  expect(await start(id)).toEqual({ runId: 'run-1' })
  expect((await tasks.task(id))?.status).toBe('pending-run')
  await expect(commands['task.setRate']({ id, rate: -1 })).rejects.toMatchObject({ code: 'bad-input' })
  expect(await commands['task.stop']({ id })).toEqual({ queued: false })
  expect((await tasks.task(id))?.status).toBe('pending-stop')
})

test('task.setRate changes all scenarios in proportion, or one of them', async () => {
  const { tasks, start, commands } = createCommands(true)
  const scenarios = {
    browse: { load: { rate: 30, duration: '1m' } },
    buy: { load: { rate: 10, duration: '1m' } },
    admin: { load: { connections: 2, duration: '1m' } },
  }
  const { id } = await tasks.create(requireTaskSpec({ request: specOf().request, scenarios }))
  await start(id)
  await tasks.change(id, { type: 'started' })
  await commands['task.setRate']({ id, rate: 80 })
  expect((await tasks.task(id))?.wantedRates).toMatchObject({ browse: { rate: 60 }, buy: { rate: 20 } })
  await commands['task.setRate']({ id, rate: 5, scenario: 'buy' })
  expect(await tasks.task(id)).toMatchObject({
    wantedRate: 65,
    wantedRates: { browse: { rate: 60 }, buy: { rate: 5 } },
  })
  await expect(commands['task.setRate']({ id, rate: 5, scenario: 'admin' })).rejects.toMatchObject({ code: 'conflict' })
})

test('task.start executes setup() of a script once, and gives its result to the run', async () => {
  const { tasks, start, setups } = createCommands(true)
  const script = { file: 'a.js', modules: { 'a.js': '' } }
  const { id } = await tasks.create(requireTaskSpec({ load: { connections: 1, requests: 1 }, script }))
  await start(id)
  expect(await tasks.task(id)).toMatchObject({
    status: 'pending-run',
    spec: { script: { setupData: '{"token":"abc"}' } },
  })
  await expect(start(id)).rejects.toMatchObject({ code: 'conflict' })
  expect(setups).toEqual(['a.js'])
})
