import { expect, test } from 'vitest'
import { specInput, taskForm } from '../../../src/renderer/src/editor/task-form.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'

test('keeps large files and streams of steps when a task is opened and saved', () => {
  const [url, upload] = ['http://127.0.0.1/', { path: '/a.bin', bytes: 1e8, hash: '0'.repeat(64) }]
  const spec = requireTaskSpec({
    load: { rate: 1, duration: '1s' },
    steps: [
      { name: 'body', request: { url, upload, stream: 'sse', expect: 'events 2' } },
      { name: 'form', request: { url, multipart: [{ name: 'file', filename: 'a.bin', upload }] } },
    ],
    thresholds: ['stream.firstText.p95<500ms', 'body: stream.tokensPerSecond.p5>20', 'stream.tokens>100'],
  })
  const { steps, thresholds } = requireTaskSpec(specInput(taskForm(spec)))
  expect([steps, thresholds]).toEqual([spec.steps, spec.thresholds])
})
