import { describe, expect, test } from 'vitest'
import { awaitsTeardown } from '../../src/shared/results/outcome.ts'
import type { Fleet } from './fleet.ts'
import { brokenBy, FAULTS, playStart, RUN_ID, STARTS, stopRedis, type Call, type Play } from './stage-faults.ts'
import { WITHIN_MS } from './stage-points.ts'

const COMMAND = STARTS['a command with steps']

const isStart = ({ name, input }: Call): boolean => name === 'change' && (input[1] as { type: string }).type === 'start'

/** Injects a fault once, when Redis has executed the first call of this kind. */
function after(isWanted: (call: Call) => boolean, fault: NonNullable<Play['onSetup']>): Play {
  let isDone = false
  return {
    onCall(call, fleet, starter) {
      if (isDone || !call.isExecuted || !isWanted(call)) return
      isDone = true
      fault(fleet, starter)
    },
  }
}

const isOpening = ({ name }: Call): boolean => name === 'openRun'
const isPoint = ({ name, input }: Call): boolean => name === 'appendPoints' && (input[1] as unknown[]).length > 0
const killMaster = (fleet: Fleet): void => FAULTS['the master dies'](fleet)

describe.each(['a command with steps', 'a command with a script'] as const)('%s', (name) => {
  test.each(['Redis is away for a second', 'Redis comes back empty'] as const)(
    'runs its whole load if %s as the setup ends',
    async (fault) => {
      const ending = await playStart(STARTS[name], { onSetup: FAULTS[fault] })
      expect([ending.exitCode, ending.load.length, brokenBy(ending, WITHIN_MS)]).toEqual([0, 10, []])
    },
  )
})

test('a start whose answer is lost is executed once', async () => {
  const ending = await playStart(COMMAND, after(isStart, FAULTS['Redis is away for a second']))
  expect([ending.exitCode, ending.summary?.ledger.planned, brokenBy(ending, WITHIN_MS)]).toEqual([0, 10, []])
})

test('a start that Redis loses before a master has seen it ends after the teardown, and names the cause', async () => {
  const lose = after(isStart, (fleet) => fleet.time.after(500, () => stopRedis(fleet, 1000, true), null))
  const ending = await playStart(COMMAND, { ...lose, onSetup: (fleet) => fleet.stop(fleet.master!, 3000) })
  expect([ending.exitCode, ending.load, brokenBy(ending, 25_000)]).toEqual([3, [], []])
  expect(ending.error?.message).toMatch(/^Redis has lost the run/)
})

test('a task that is deleted during its setup stays deleted, and the exit code is not that of invalid input', async () => {
  const ending = await playStart(COMMAND, { onSetup: ({ redis }) => void redis.tasks.delete('task-1') })
  expect([ending.exitCode, ending.load, brokenBy(ending, 1000)]).toEqual([3, [], []])
})

test('a stop ends the wait for Redis after the setup', async () => {
  const ending = await playStart(COMMAND, {
    onSetup(fleet, starter) {
      stopRedis(fleet, Infinity)
      fleet.time.after(3000, () => void starter.stop(), null)
    },
  })
  expect([ending.error?.message, brokenBy(ending, 5000)]).toEqual([expect.stringContaining('was stopped'), []])
})

test('a task that is stopped while it waits for a master gets its teardown, and ends with that reason', async () => {
  const stop = after(isStart, ({ time }, starter) => time.after(500, () => void starter.stop(), null))
  const ending = await playStart(COMMAND, { ...stop, onSetup: killMaster })
  expect([ending.error?.message, brokenBy(ending, 20_000)]).toEqual(['The run was stopped before it began.', []])
})

test('without a node that may lead, the start is withdrawn, so that no later master executes it', async () => {
  const afterwards = async (fleet: Fleet): Promise<void> => (fleet.node('late'), fleet.pass(20_000))
  const ending = await playStart({ ...COMMAND, priority: 0 }, { onSetup: killMaster, afterwards })
  expect([ending.error?.message, ending.load, brokenBy(ending, WITHIN_MS)]).toEqual([
    'No node has become master.',
    [],
    [],
  ])
})

describe('a long run', () => {
  const long = { spec: { ...COMMAND.spec, load: { rate: 1, duration: '60s' } } }

  test('is torn down only after its planned end if its starter is cut off before it has heard of it', async () => {
    const cutOff = after(isOpening, ({ nodes }) => nodes.get('starter')!.link.worsen({ refused: true }))
    const ending = await playStart(long, cutOff)
    expect([ending.exitCode, ending.load.length > 50, brokenBy(ending, 90_000)]).toEqual([3, true, []])
  })

  test('has the teardown in its result if an app regains its cluster later', async () => {
    await playStart(
      { ...long, stays: true },
      {
        ...after(isPoint, ({ nodes }) => nodes.get('starter')!.link.worsen({ refused: true })),
        async afterwards(fleet, { ending }) {
          const stored = async () => (await fleet.redis.tasks.summary(RUN_ID))!
          expect([ending.teardowns.length, awaitsTeardown(await stored())]).toEqual([1, true])
          fleet.nodes.get('starter')!.link.heal()
          await fleet.pass(3000)
          expect([ending.teardowns.length, awaitsTeardown(await stored())]).toEqual([1, false])
        },
      },
    )
  })

  test.each([
    ['a command stops it, and executes the teardown', false, 1],
    ['an app leaves it to the other nodes', true, 0],
  ])('when its starter is closed: %s', async (_, stays, teardowns) => {
    const close = after(isPoint, (fleet, { stages }) =>
      fleet.time.after(2000, () => void stages.close(), fleet.nodes.get('starter')!),
    )
    const { teardowns: executed, load } = await playStart({ ...long, stays }, close)
    expect([executed.length, load.length < 10]).toEqual([teardowns, true])
  })
})
