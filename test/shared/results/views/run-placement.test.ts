import { expect, test } from 'vitest'
import { runEvent } from '../../../../src/main/node/run/active-run-state.ts'
import { mayTryHere, stayedOut, wasKeptHere } from '../../../../src/shared/results/views/run-placement.ts'
import { msg } from '../../../../src/shared/messages/en/cluster.ts'
import { msg as startMsg } from '../../../../src/shared/messages/en/start.ts'
import { texts } from '../../../../src/shared/messages/message.ts'
import { withReason } from '../../../../src/shared/results/views/labels.ts'

test('names the nodes that stay out of a run with their reasons, but not those that are late or lost', () => {
  const refusal = msg('node.refuses', { name: 'w1', reason: msg('admission.ownRunsOnly') })
  const events = [
    runEvent(0, 'node-lost', { node: 'w1' }, refusal),
    runEvent(0, 'node-lost', { node: 'w2' }, msg('node.drained')),
    runEvent(0, 'node-lost', { node: 'w3' }, msg('node.joinsLater')),
    runEvent(5000, 'node-lost', { node: 'w4' }),
  ]
  expect(stayedOut({ events }).map((event) => withReason('out', event, ({ reason }) => reason))).toEqual([
    expect.stringMatching(/^w1 rejects the task: It is the machine of a tester/),
    'out: The node is drained.',
  ])
})

test('offers this machine for a refused run, unless it has refused it too', () => {
  const refusedFor = (reason: 'admission.noCode' | 'admission.foreignCode') =>
    msg('node.refuses', { name: 'w1', reason: msg(reason) })
  expect(mayTryHere({ sentence: refusedFor('admission.noCode') })).toBe(true)
  expect(mayTryHere({ sentence: refusedFor('admission.noCode'), machine: 'desk' })).toBe(false)
  expect(mayTryHere({ sentence: refusedFor('admission.foreignCode') })).toBe(false)
})

test('knows whether a run was kept on this machine by choice', () => {
  const warnings = [texts({ text: startMsg('start.keptHere') })]
  expect(wasKeptHere({ preparation: { servers: [], warnings } })).toBe(true)
  expect(wasKeptHere({ preparation: { servers: [], warnings: [] } })).toBe(false)
})
