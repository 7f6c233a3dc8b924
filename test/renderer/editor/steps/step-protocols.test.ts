import { expect, test } from 'vitest'
import { proposalsFor } from '../../../../src/renderer/src/editor/hourly-goal.ts'
import { setHoldKind } from '../../../../src/renderer/src/editor/request/hold-form.ts'
import { setProtocol } from '../../../../src/renderer/src/editor/steps/step-form.ts'
import { addStep } from '../../../../src/renderer/src/editor/steps/step-order.ts'
import { firstShown, statusText } from '../../../../src/renderer/src/editor/try/tried-response.ts'
import { editedTree, load, step } from '../tree/edited-tree.ts'

const call = { url: 'grpc://localhost:1/a.B/C', message: '{}', proto: 'a.proto', descriptor: 'AAAA' }
const held = { hold: '5s', maxSilence: '1s' }

test('a single gRPC request becomes a step, and the next step gets its files', () => {
  const { form, saved } = editedTree({ load, request: call, checks: ['grpc-status == NOT_FOUND'] })
  addStep(form)
  form.steps[1]!.request.url += 'a.B/D'
  expect(saved()).toMatchObject({
    checks: ['grpc-status == NOT_FOUND'],
    steps: [{ request: call }, { request: { descriptor: 'AAAA' } }],
  })
})

test.each([
  ['grpc', { request: { url: 'http://localhost:1/a.B/C', body: 'a' }, follow: false, embedded: true }],
  ['grpc', { request: { url: 'ws://localhost:1/a.B/C', send: 'a', expect: 'echo', close: true } }],
  ['http', { request: { ...call, expect: 'events 2', ...held } }],
] as const)('a step that changes to %s keeps no field of its former protocol', (protocol, former) => {
  const { form, saved } = editedTree({ load, steps: [step('a', former)] })
  setProtocol(form.steps[0]!, protocol)
  const plain = editedTree({ load, steps: [{ name: 'a', request: { url: `${protocol}://localhost:1/a.B/C` } }] })
  expect(saved().steps).toEqual(plain.opened.steps)
})

test('the longest silence and the details of a retry are saved only while they are shown', () => {
  const request = { url: 'http://localhost/', stream: 'sse' }
  const { form, saved } = editedTree({ load, steps: [{ request: { ...request, ...held }, retry: { times: 2 } }] })
  setHoldKind(form.steps[0]!.request, 'off')
  form.steps[0]!.retry.isOn = false
  expect(saved().steps).toEqual(editedTree({ load, steps: [{ request }] }).opened.steps)
})

test.each([
  { retry: true },
  { extract: { db: 'timing db' }, metrics: { db: 'time' } },
  { request: { url: 'ws://localhost/', hold: 'end' } },
])('the last step stays a step if it has %j', (fields) => {
  const { at, saved, opened } = editedTree({ load, steps: [step('a', fields), step('b')] })
  at('b').remove()!()
  expect(saved().steps).toEqual(opened.steps!.slice(0, 1))
})

test('a plan for a target per hour has enough users for the time that they stay connected', () => {
  const { opened } = editedTree({ load, steps: [{ request: { ...call, hold: '30s-59s' } }] })
  expect(proposalsFor(opened, { perSecond: 1, counted: null, users: 10 })).toMatchObject([
    { users: 60, pauseFactor: 1 },
  ])
})

test('Try once opens the response that decided a step, and names the status of a gRPC call', () => {
  const refused = { ok: false, retryInMs: 1000 }
  expect(firstShown([refused, { ok: true }, { ok: true }])).toBe(1)
  expect(firstShown([refused, { ok: true }, { ok: false }])).toBe(2)
  expect(statusText({ ok: false, status: 200, grpcStatus: '5 NOT_FOUND' })).toBe('NOT_FOUND')
  expect(statusText({ ok: false, status: 200, grpcStatus: '0 OK' })).toBeUndefined()
})
