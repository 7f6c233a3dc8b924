import { beforeEach, expect, test, vi } from 'vitest'
import { currentRecording, recordCommands } from '../../../src/main/api/record-commands.ts'
import type { Visit } from '../../../src/main/api/parts.ts'
import type { RecordingView } from '../../../src/shared/contract/recording.ts'
import { AppError } from '../../../src/shared/errors.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import type { TaskSpec } from '../../../src/shared/task/task.ts'
import { MemoryTaskStore } from '../../cluster/memory-task-store.ts'

const URL = 'http://shop.example/'
const users = { csv: 'users.csv', secret: ['password'], content: 'name,password\nada,geheim\n' }
const SPEC = requireTaskSpec({
  name: 'shop',
  load: { rate: 1, duration: '1s' },
  request: { url: URL },
  data: { users },
})

let published: (RecordingView | null)[]
let tasks: MemoryTaskStore
let change: () => void
let visit: Visit

beforeEach(() => {
  published = []
  tasks = new MemoryTaskStore(() => 0)
  visit = {
    view: { url: URL, state: 'recording', requests: [], isFull: false, user: null, sent: 0 },
    origins: ['http://shop.example', 'http://api.shop.example'],
    switchCheck: vi.fn(),
    setAccounts: vi.fn(),
    stop: vi.fn(async () => undefined),
    correlate: vi.fn(),
    choose: vi.fn(),
    task: () => SPEC,
    responses: vi.fn(),
    close: vi.fn(async () => undefined),
  }
})

function commands(admit: (spec: TaskSpec) => Promise<void> = async () => undefined) {
  const open = async (_: string, { changed }: { changed: () => void }) => {
    change = changed
    return visit
  }
  // A delayed event must not end up in the list of a later test.
  const ofThisTest = published
  return recordCommands(
    {
      recordings: { canOpen: async () => true, open, read: open },
      tasks,
      recording: currentRecording((view) => ofThisTest.push(view)),
    },
    admit,
  )
}

test('stores the task with its data, returns it with masked passwords, and discards the recording', async () => {
  const api = commands()
  expect(await api['record.start']({ url: URL })).toBe(visit.view)
  const task = await api['record.save']({})
  expect(task.spec.data!['users']!.content).toBe('name,password\nada,•••\n')
  expect((await tasks.task(task.id))!.spec).toEqual(SPEC)
  expect(visit.close).toHaveBeenCalledOnce()
  expect(await api['record.get']({})).toBeNull()
  await expect(api['record.stop']({})).rejects.toThrow('There is no recording.')
})

test('refuses a second recording until the first is closed', async () => {
  const api = commands()
  const first = api['record.start']({ url: URL })
  await expect(api['record.read']({ text: '{}' })).rejects.toMatchObject({ code: 'conflict' })
  await first
  await expect(api['record.start']({ url: URL })).rejects.toMatchObject({ code: 'conflict' })
  await api['record.close']({})
  await api['record.read']({ text: '{}' })
})

test('asks for permission before a site is opened, and before requests are sent again', async () => {
  const asked: string[][] = []
  let isAllowed = true
  const api = commands(async ({ steps = [] }) => {
    asked.push(steps.map(({ request }) => request.url))
    if (!isAllowed) throw new AppError('target-not-allowed', 'shop.example is a public host.')
  })
  await api['record.start']({ url: 'shop.example/a' })
  await api['record.correlate']({})
  expect(asked).toEqual([['https://shop.example/a'], visit.origins])
  isAllowed = false
  await expect(api['record.correlate']({})).rejects.toMatchObject({ code: 'target-not-allowed' })
  expect(visit.correlate).toHaveBeenCalledOnce()
  await api['record.close']({})
  await expect(api['record.start']({ url: URL })).rejects.toMatchObject({ code: 'target-not-allowed' })
  expect(await api['record.get']({})).toBeNull()
})

test('publishes at most four changes a second, and always the last', async () => {
  vi.useFakeTimers()
  try {
    await commands()['record.start']({ url: URL })
    expect(published).toHaveLength(1)
    for (let sent = 1; sent <= 100; sent++) {
      Object.assign(visit.view, { sent })
      change()
      await vi.advanceTimersByTimeAsync(10)
    }
    await vi.advanceTimersByTimeAsync(250)
    expect(published.length).toBeLessThanOrEqual(6)
    expect(published.at(-1)).toMatchObject({ sent: 100 })
  } finally {
    vi.useRealTimers()
  }
})
