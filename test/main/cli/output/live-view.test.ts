import { PassThrough } from 'node:stream'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { LiveView } from '../../../../src/main/cli/output/live-view.ts'
import { runView } from '../../../renderer/synthetic-run.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** Draws the view once in a terminal of this size, closes it, and returns what was written for each. */
function drawnIn(size: { columns: number; rows: number }): { view: string; erasure: string } {
  const written: string[] = []
  const out = { ...size, write: (text: string) => written.push(text) } as unknown as NodeJS.WriteStream
  const actions = { setRate: () => Promise.resolve(), stop: () => Promise.resolve() }
  const live = new LiveView(out, new PassThrough() as unknown as NodeJS.ReadStream, {
    color: false,
    language: 'en',
    ...actions,
  })
  live.show(runView(0))
  written.length = 0
  vi.advanceTimersByTime(250)
  const view = written.splice(0).join('')
  live.close()
  return { view, erasure: written.join('') }
}

test('long lines do not wrap in a narrow terminal, so that the whole view is erased', () => {
  const { view, erasure } = drawnIn({ columns: 40, rows: 50 })
  expect([view.slice(0, 5), view.slice(-5)]).toEqual(['\x1b[?7l', '\x1b[?7h'])
  expect(erasure).toContain(`\x1b[${view.split('\n').length - 1}A`)
})

test.each([3, 6, 10])('the view and the cursor leave one of %i rows free, and the keys stay visible', (rows) => {
  const lines = drawnIn({ columns: 80, rows }).view.split('\n')
  expect(lines).toHaveLength(rows - 1)
  expect(lines.at(-2)).toContain('q stop')
})
