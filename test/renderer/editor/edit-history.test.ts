import { expect, onTestFinished, test, vi } from 'vitest'
import { nextTick, reactive } from 'vue'
import { createEditHistory, snapshotOf } from '../../../src/renderer/src/editor/draft/form-history.ts'

test('typing in one field is one edit until the user pauses, and a new edit ends redo', async () => {
  vi.useFakeTimers({ toFake: ['Date'] })
  onTestFinished(() => void vi.useRealTimers())
  const form = reactive({ name: '' })
  const history = createEditHistory(
    form,
    () => 'field',
    () => null,
  )
  for (const pauseMs of [0, 100, 5000, 100]) {
    vi.advanceTimersByTime(pauseMs)
    form.name += 'a'
    await nextTick()
  }
  history.undo()
  expect(form.name).toBe('aa')
  form.name = 'b'
  history.redo()
  expect(form.name).toBe('b')
})

test('a snapshot copies only the items that have changed', () => {
  const form = reactive({ steps: [{ request: { url: 'a' } }, { request: { url: 'b' } }] })
  const before = snapshotOf(form)
  form.steps[1]!.request.url = 'c'
  const after = snapshotOf(form)
  expect(after.steps[0]).toBe(before.steps[0])
  expect([before, after].map(({ steps }) => steps[1]!.request.url)).toEqual(['b', 'c'])
})
