import { expect, it } from 'vitest'
import { specInput, taskForm } from '../../../src/renderer/src/editor/draft/task-form.ts'
import { archivedSpec } from '../../../src/shared/task/secrets/mask-spec.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'

it('the editor keeps the fields of WebSocket steps, and the HTTP settings of later steps', () => {
  const spec = requireTaskSpec({
    load: { connections: 1, requests: 1 },
    transport: { follow: true },
    steps: [
      { request: { url: 'ws://chat.test/', socketio: { auth: { a: 1 }, emit: 'b', ack: true }, close: true } },
      { request: { url: 'http://chat.test/' } },
    ],
  })
  expect(requireTaskSpec(specInput(taskForm(spec)))).toEqual(spec)
})

it('secrets in a heartbeat are masked', () => {
  const send = '{"token":"s3cr3t-value"}'
  const heartbeat = { every: 5, send, reply: { to: 'contains ping', send } }
  const spec = requireTaskSpec({
    load: { users: 1, duration: 9 },
    request: { url: 'ws://a.test/', hold: 'end', heartbeat },
  })
  expect(JSON.stringify(archivedSpec(spec))).not.toContain('s3cr3t')
})
