import { describe, expect, it } from 'vitest'
import { SkippedSleeps } from '../../../../src/main/engine/script/script-lane.ts'
import { runUsers, step } from '../../../support/simulated-users.ts'

const ERROR = { status: 500 }
const open = step('open', { extract: { ids: '$.ids or "[]"' } })
const read = step('read', { thinkTime: '5s' })
const save = step('save', { thinkTime: '2s' })
const login = step('login', { once: 'user' })

/** The seconds from the start of each iteration of one user to the next. */
async function lengths(task: object, answer: Parameters<typeof runUsers>[1], requests = 2): Promise<number[]> {
  const { seen } = await runUsers({ load: { connections: 1, requests }, ...task }, answer)
  const starts = [...Map.groupBy(seen, ({ n }) => n).values()].map(([first]) => first!.at)
  return starts.slice(1).map((at, i) => Math.round((at - starts[i]!) / 1000))
}

describe('a user who fails', () => {
  it.each([ERROR, null])('keeps the pace after the answer %j', async (answer) => {
    const load = { connections: 2, duration: '10s', requests: 200 }
    const { seen, aggregate } = await runUsers({ load, steps: [open, read] }, () => answer)
    expect(seen.map(({ at }) => at)).toEqual([0, 0, 5010, 5010])
    expect(aggregate.ledger()).toMatchObject({ failed: 4, cancelled: 0 })
  })

  it.each([
    ['a step', ['open', 'read', 'save']],
    ['parallel steps', [{ parallel: ['open', 'read'] }, 'save']],
  ])('skips the remaining pauses after %s with onFailure: next-iteration', async (_, parts) => {
    const steps = [{ ...open, thinkTime: '3s', onFailure: 'next-iteration' }, read, save]
    const answer = (seen) => (seen.step === 'open' ? ERROR : {})
    expect(await lengths({ steps, flow: [{ pause: '1s' }, ...parts] }, answer)).toEqual([1])
  })

  it.each<[string, unknown[], number]>([
    ['a repetition', ['open', { repeat: 3, do: ['read'] }, 'save'], 17],
    ['the repetitions around it', [{ repeat: 2, do: ['save', { repeat: 3, do: ['open', 'read'] }] }], 34],
    ['parallel steps', ['open', { transaction: 't', do: [{ parallel: ['read', 'save'] }] }], 5],
    ['one choice', ['open', { choose: [{ do: ['read'] }, { do: ['read'] }] }, 'save'], 7],
    ['the longer branch', ['open', { if: 'step.ids exists', do: ['save'], else: ['read'] }], 5],
    ['the loop around it', [{ until: 'step.ids exists', do: ['open', 'read'] }, 'save'], 7],
  ])('waits out %s', async (_, flow, seconds) => {
    const answer = (seen) => (seen.step === 'open' ? ERROR : {})
    expect(await lengths({ steps: [open, read, save], flow }, answer)).toEqual([seconds])
  })

  it.each([ERROR, { body: '{"ids":7}' }])('counts loops and branches as they went before %j', async (failure) => {
    const flow = ['open', { forEach: 'step.ids', as: 'id', do: ['save'] }, { if: 'step.ids == "x"', do: ['read'] }]
    const answer = ({ n }) => (n === 1 ? { body: '{"ids":[1,2,3,4]}' } : failure)
    expect(await lengths({ steps: [open, read, save], flow }, answer, 3)).toEqual([8, 8])
  })

  it.each([{}, { flow: ['read'] }, { stepOrder: 'weighted' }])(
    'waits a whole visit after its login: %j',
    async (order) => {
      expect(await lengths({ steps: [login, { ...save, once: 'user' }, read], ...order }, () => ERROR)).toEqual([7])
    },
  )

  it.each([{}, { flow: ['read', 'save'] }])('waits from the refused step on after a new login: %j', async (order) => {
    const task = { steps: [login, read, save], relogin: { status: 401 }, ...order }
    expect(await lengths(task, ({ at }) => (at === 0 ? {} : { status: 401 }))).toEqual([7])
  })

  it('does not add the pauses to its pacing', async () => {
    expect(await lengths({ steps: [open, read], pacing: '8s' }, () => ERROR)).toEqual([8])
  })
})

it('notices the iterations of a script that fail before a sleep', () => {
  const script = new SkippedSleeps({ modules: { main: 'if (x) sleep(1); else sleep(2)' } })
  expect(script.ended({ sleeps: 0, failed: false }, true)).toBe(true)
  expect(script.ended({ sleeps: 1, failed: false }, false)).toBe(false)
  expect(script.ended({ sleeps: 1, failed: true }, true)).toBe(false)
  expect(script.ended({ sleeps: 0, failed: true }, false)).toBe(true)
  expect(new SkippedSleeps({ modules: { main: '' } }).ended({ sleeps: 0, failed: true }, true)).toBe(false)
})
