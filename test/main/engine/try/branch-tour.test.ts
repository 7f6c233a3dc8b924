import { expect, it } from 'vitest'
import { tryOnce } from '../../../../src/main/engine/try/try-once.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { stepsIn } from '../../../../src/shared/task/steps/flow.ts'
import type { FlowPart } from '../../../../src/shared/task/task.ts'
import { startSite } from '../../../support/site.ts'

const choose = (...branches: FlowPart[][]): FlowPart => ({ choose: branches.map((parts) => ({ do: parts })) })

/** Each step asks for its name, and gets it as `id`. Those named `bad…` fail. */
async function tried(flow: FlowPart[], fields: Record<string, object> = {}, more: object = {}) {
  const asked: string[] = []
  const url = await startSite(({ path, query }) => {
    asked.push(path.slice(1) + [...query.values()].join(''))
    return { status: path.startsWith('/bad') ? 500 : 200, json: { id: path.slice(1) } }
  })
  const steps = [...new Set([...stepsIn(flow), ...Object.keys(fields)])].map((name) => {
    const { query = '', ...own } = (fields[name] ?? {}) as { query?: string }
    return { name, request: { url: `${url}/${name}${query}` }, ...own }
  })
  const result = await tryOnce(requireTaskSpec({ load: { users: 5, duration: '1m' }, steps, flow, ...more }))
  return { ...result, asked: asked.join(' ') }
}

const session = { login: { once: 'user' }, logout: { once: 'leave' } }
const id = { extract: { id: '$.id' } }

it('takes every branch, also nested ones, with one login', async () => {
  const flow = ['home', choose(['a', choose(['x'], ['y'], [])], ['b'], ['c']), 'end']
  const { asked, ok, unreached, steps, visits } = await tried(flow, session, { pacing: '1h' })
  expect(asked).toBe('login home a x end home b end home c end home a y end logout')
  expect([ok, unreached, visits!['flow[1].choose[0].do']]).toEqual([true, undefined, 2])
  expect(steps!.find(({ name }) => name === 'y')).toMatchObject({
    iteration: 4,
    place: 'flow[1].choose[0].do[1].choose[1].do[0]',
  })
})

it('logs in for each branch at a rate without users, as a run does', async () => {
  const { asked } = await tried([choose(['a'], ['b'])], session, { load: { rate: 1, duration: '1m' } })
  expect(asked).toBe('login a logout login b logout')
})

it.each(['stop', 'stop-user'])(
  'goes on after a failure with %s, and names what that has skipped',
  async (onFailure) => {
    const flow = [choose(['bad', 'after', choose(['x'], ['y'])], ['b']), choose(['p'], ['q'])]
    const result = await tried(flow, { bad: { onFailure }, after: { thinkTime: '10m' } })
    expect(result).toMatchObject({ asked: 'bad b p b q', ok: false, unreached: ['after', 'x', 'y'] })
  },
)

it('returns to a choice by the branch that has led to it', async () => {
  const flow = [choose(['a'], ['b']), { if: 'step.id == "b"', do: [choose(['x'], ['y'], ['z'])], else: ['other'] }]
  expect((await tried(flow, { a: id, b: id })).asked).toBe('a other b x b y b z')
})

it('gives up a choice that is not reached again', async () => {
  const flow = ['a', { if: 'step.id == "a1"', do: [choose(['x'], ['y'], ['z'])] }]
  const result = await tried([{ set: 'id', value: 'a{{seq}}' }, ...flow])
  expect(result).toMatchObject({ asked: 'a x a', ok: true, unreached: ['y', 'z'] })
})

it('does not repeat a failure before the choice', async () => {
  expect(await tried(['bad', choose(['a'], ['b'])])).toMatchObject({ asked: 'bad', unreached: ['a', 'b'] })
})

it('names the steps behind a false condition, and leaves no block to chance', async () => {
  const result = await tried(['a', { if: 'step.id == "b"', do: ['b'] }, { repeat: '0-1', do: ['c'] }], { a: id })
  expect(result).toMatchObject({ asked: 'a c', ok: true, unreached: ['b'] })
})

it('keeps the failure of a loop with its branch', async () => {
  const { ok, steps } = await tried([choose([{ until: 'step.id == "b"', limit: 1, do: ['a'] }], ['b'])], { a: id })
  expect([ok, ...steps!.map((step) => step.ok)]).toEqual([false, false, true])
})

const remove = { cleanup: true, query: '?id={{step.id}}' }

it('cleans up in each branch, at the place of the step', async () => {
  const { asked, steps } = await tried([choose(['a', 'bad', 'remove'], ['b', 'remove'])], { a: id, b: id, remove })
  expect([asked, steps![2]!.place]).toEqual(['a bad removea b removeb', 'flow[0].choose[0].do[2]'])
})

it('cleans up after the last step that it tries', async () => {
  const { asked, ...result } = await tried(['a', { repeat: 600, do: ['b'] }, 'c', 'remove'], { a: id, remove })
  expect(asked).toMatch(/^a (b ){499}removea$/)
  expect(result).toMatchObject({ ok: true, stoppedAfter: 500, unreached: ['c'] })
})
