import { expect, it } from 'vitest'
import { tryOnce } from '../../../../../src/main/engine/try/try-once.ts'
import { withRunValues } from '../../../../../src/main/task-files/prepare-run.ts'
import { flowForm, flowInput } from '../../../../../src/renderer/src/editor/steps/flow-form.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../../../src/shared/task/schema/task-schema.ts'
import { longestIterationMs } from '../../../../../src/shared/task/steps/steps.ts'
import { visitLength } from '../../../../../src/shared/task/workload/visit-length.ts'
import { runFlow } from '../../../../support/flow-run.ts'
import { startSite } from '../../../../support/site.ts'

const load = { users: 2, iterationsPerUser: 2 }
const data = { codes: { csv: 'codes.csv', content: 'code\nA\nB\nC\n' } }
const twice = (...parts: unknown[]): object[] => [{ repeat: 2, do: [...parts, 'send'] }]
const taskOf = (flow: unknown[], site = 'http://127.0.0.1:1') => ({
  load,
  data,
  flow,
  steps: [{ name: 'send', request: { url: `${site}/{{step.n}}` } }],
})

async function sentBy(flow: unknown[], more: object = {}, threads = 2): Promise<string[]> {
  const sent: string[] = []
  const site = await startSite(({ path }) => ({ json: sent.push(path.slice(1)) }))
  const { aggregate } = await runFlow(
    { ...taskOf(flow, site), ...more },
    { threads: JSON.stringify(flow).includes('shared') ? threads : 1 },
  )
  expect(aggregate.ledger()).toMatchObject({ started: 4, completed: 4, failed: 0 })
  return sent.sort()
}

it.each([
  [twice({ count: 'n' }), '1 1 2 2 3 3 4 4'],
  [twice({ pause: '1ms' }, { count: 'n', shared: true }), '1 2 3 4 5 6 7 8'],
  [twice({ count: 'n', from: 0, by: 5, to: 12, digits: 2 }), '00 00 00 00 05 05 10 10'],
  [[{ set: 'n', value: '' }, ...twice({ count: 'n' })], '1 1 1 1 2 2 2 2'],
  [twice({ count: 'row', rowOf: 'codes' }, { set: 'n', value: '{{codes.code}}' }), 'A A A A B B C C'],
  [[{ repeat: 3, nextRow: 'codes', do: [{ set: 'n', value: '{{codes.code}}' }] }, 'send'], 'C C C C'],
  [[{ pause: '0s' }, { count: 'n' }, { if: 'step.n == 2', do: ['send'] }], '2 2'],
])('two users execute %j', async (flow, expected) => {
  expect((await sentBy(flow)).join(' ')).toBe(expected)
})

it('a shared counter in a loop of varying length leaves no gaps on one thread, and repeats nothing on two', async () => {
  const flow = [{ until: 'step.n exists', limit: 1000, do: twice({ count: 'n', shared: true }) }]
  expect((await sentBy(flow, {}, 1)).join(' ')).toBe('1 2 3 4 5 6 7 8')
  expect(new Set(await sentBy(flow)).size).toBe(8)
})

it('draws a value each time that it is set, and keeps it for the user', async () => {
  const set = { set: 'n', value: '{{string 12}}' }
  expect(new Set(await sentBy(twice(set))).size).toBe(8)
  expect(new Set(await sentBy(twice({ if: 'step.n not exists', do: [set] }))).size).toBe(2)
})

const list = (value: string) => ({ set: 'n', value })
const append = (value: string) => ({ append: 'step.n', value })

it.each([
  [[list('[ ]'), append('a "b"'), append('{{int 7 7}}'), append('[true]')], '["a \\"b\\"",7,[true]]'],
  [
    [list('[1]'), { set: 'text', value: '"ä\n' }, append('{"a":"{{text}}","b":{{json text}}}')],
    '[1,{"a":"\\"ä\\n","b":"\\"ä\\n"}]',
  ],
])('appends to a list: %j', async (flow, expected) => {
  expect(new Set((await sentBy([...flow, 'send'])).map(decodeURIComponent))).toEqual(new Set([expected]))
})

it('keeps a list that is set only once, and draws new words for each item', async () => {
  const sent = await sentBy([{ if: 'step.n not exists', do: [list('[]')] }, ...twice(append('{{words 5}}'))])
  const lists: string[][] = sent.map((one) => JSON.parse(decodeURIComponent(one)))
  expect(lists.map(({ length }) => length).sort((a, b) => a - b)).toEqual([1, 1, 2, 2, 3, 3, 4, 4])
  expect(new Set(lists.flat()).size).toBe(8)
})

it.each([
  ['is none', [list('text'), append('a')]],
  ['gets too long', [list('[]'), { repeat: 5, do: [append('{{words 200000 shared}}')] }]],
])('sends nothing with a list that %s', async (_, flow) => {
  expect(await tryOnce(requireTaskSpec(taskOf([...flow, 'send'])))).toMatchObject({
    ok: false,
    steps: [{ error: { message: 'not sent: step.n has no value' } }],
  })
})

it('begins anew in each iteration at a rate', async () => {
  expect(await sentBy([{ count: 'n' }, 'send'], { load: { rate: 50, requests: 4 } })).toEqual(['1', '1', '1', '1'])
})

it('counts pauses in the length of a visit, and leaves them out when it is tried', async () => {
  const spec = requireTaskSpec(taskOf(twice({ pause: '1m-3m' }, { count: 'n' }), await startSite(() => ({ json: 1 }))))
  expect([visitLength(spec)!.ms, longestIterationMs(spec)]).toEqual([240_000, 380_000])
  expect(await tryOnce(spec)).toMatchObject({ ok: true, steps: { length: 2 } })
})

it.each([
  [{ pause: 'soon' }, 'pause'],
  [{ set: 'a b', value: '' }, 'set'],
  [{ set: 'n' }, 'value'],
  [{ set: 'n', value: '{{step.n}}' }, 'value'],
  [{ append: 'n', value: 'a' }, 'append'],
  [{ count: 'n', by: 0 }, 'by'],
  [{ count: 'n', from: 5, to: 1 }, 'to'],
  [{ count: 'n', rowOf: 'other' }, 'rowOf'],
])('refuses %j', (action, field) => {
  expect(parseTaskSpec(taskOf([action, 'send']))).toMatchObject({ problems: [{ path: `flow[0].${field}` }] })
})

it('comes back unchanged from the editor', () => {
  const flow = [{ pause: '1s' }, { set: 'a', value: '' }, { count: 'n', from: 0, shared: true, rowOf: 'codes' }, 'send']
  const steps = [{ name: 'send', once: 'iterations' as const }]
  expect(requireTaskSpec(taskOf(flowInput(flowForm(steps, flow), steps))).flow).toEqual(flow)
})

it('draws {{once …}} in vars anew for each run', () => {
  const spec = requireTaskSpec({ ...taskOf(twice({ count: 'n' })), vars: { run: 'r{{once digits 12}}' } })
  expect(withRunValues(spec).vars!['run']).toMatch(/^r\d{12}$/)
  expect(withRunValues(spec)).not.toEqual(withRunValues(spec))
  expect(() => withRunValues({ ...spec, vars: { run: '{{once uid}}' } })).toThrow('uid')
})

it('does not warn of the variables that it replaces', () => {
  const task = { ...taskOf(twice({ set: 'n', value: '{{vars.run}}' })), vars: { run: '{{once uuid}}' } }
  expect(parseTaskSpec(task).warnings).toEqual([])
})
