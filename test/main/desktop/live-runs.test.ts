import { EventEmitter } from 'node:events'
import { expect, test, vi } from 'vitest'
import { type LiveRunList, showRunsInSystem } from '../../../src/main/desktop/live-runs.ts'
import type { Settings } from '../../../src/shared/contract/contract.ts'
import { msg } from '../../../src/shared/messages/en/capacity.ts'
import type { RunView } from '../../../src/shared/results/run.ts'

const window = Object.assign(new EventEmitter(), {
  isFocused: () => false,
  setTitle: vi.fn(),
  setProgressBar: vi.fn(),
  flashFrame: vi.fn(),
})
vi.mock('../../../src/main/desktop/window.ts', () => ({ mainWindow: () => window, showMainWindow: vi.fn() }))
// A real Electron on Linux never refuses a notification.
vi.mock('electron', async () => {
  const events = await import('node:events')
  class Notification extends events.EventEmitter {
    static isSupported = (): boolean => true
    show = (): boolean => this.emit('failed')
  }
  return { Notification, app: { getAppPath: () => process.cwd(), getLocale: () => 'en' } }
})

test('if the system refuses the notification of a run, the window asks for attention until it has the focus', () => {
  const ended = { run: { endedAt: 1, tags: {} }, sentence: msg('capacity.ended') } as unknown as RunView
  const runs: Pick<LiveRunList, 'onChange'> = { onChange: (listener) => listener([], ended) }
  showRunsInSystem(runs as LiveRunList, () => ({ notifications: true, language: 'en' }) as Settings)
  expect(window.flashFrame.mock.calls).toEqual([[true]])
  window.emit('focus')
  expect(window.flashFrame.mock.calls).toEqual([[true], [false]])
})
