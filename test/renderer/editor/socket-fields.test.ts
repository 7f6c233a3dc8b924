import { expect, it } from 'vitest'
import { specInput, taskForm } from '../../../src/renderer/src/editor/draft/task-form.ts'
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
