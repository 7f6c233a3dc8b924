import { expect, test } from 'vitest'
import { specInput, taskForm } from '../../../src/renderer/src/editor/draft/task-form.ts'
import { parseWrittenTask } from '../../../src/shared/environments/written-task.ts'
import { requireParsed } from '../../../src/shared/task/schema/task-schema.ts'

test.each([
  ['http://127.0.0.1:1', { method: 'POST', body: 'hello' }],
  ['ws://127.0.0.1:1', { send: 'hello' }],
  ['tcp://127.0.0.1:1', { sendHex: 'ff' }],
  ['grpc://127.0.0.1:1/shop.Cart/Add', { message: '{"id":1}' }],
])('the editor keeps a request whose URL is a variable with the value %s', (base, fields) => {
  const task = { load: { rate: 1, duration: '1s' }, vars: { base }, request: { url: '{{vars.base}}', ...fields } }
  const spec = requireParsed(parseWrittenTask(task))
  expect(requireParsed(parseWrittenTask(specInput(taskForm(spec))))).toEqual(spec)
})
