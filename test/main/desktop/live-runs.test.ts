import { EventEmitter } from 'node:events'
import { expect, onTestFinished, test, vi } from 'vitest'
import { type LiveRunList, RunTray, showRunsInSystem } from '../../../src/main/desktop/live-runs.ts'
import { words } from '../../../src/main/desktop/words.ts'
import type { Settings } from '../../../src/shared/contract/contract.ts'
import { msg } from '../../../src/shared/messages/en/capacity.ts'
import type { RunView } from '../../../src/shared/results/run.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'

const window = Object.assign(new EventEmitter(), {
  isFocused: () => false,
  setTitle: vi.fn(),
  setProgressBar: vi.fn(),
  flashFrame: vi.fn(),
})
const tray = Object.assign(new EventEmitter(), { setToolTip: vi.fn(), setContextMenu: vi.fn() })
vi.mock('../../../src/main/desktop/window.ts', () => ({ mainWindow: () => window, showMainWindow: vi.fn() }))
// A real Electron on Linux never refuses a notification.
vi.mock('electron', async () => {
  const events = await import('node:events')
  class Notification extends events.EventEmitter {
    static isSupported = (): boolean => true
    show = (): boolean => this.emit('failed')
  }
  return {
    Notification,
    app: { getAppPath: () => process.cwd(), getLocale: () => 'en' },
    Menu: { buildFromTemplate: () => new events.EventEmitter() },
    nativeImage: { createFromPath: vi.fn() },
    Tray: vi.fn(function () {
      return tray
    }),
  }
})

test('if the system refuses the notification of a run, the window asks for attention until it has the focus', () => {
  const ended = { run: { endedAt: 1, tags: {} }, sentence: msg('capacity.ended') } as unknown as RunView
  const runs: Pick<LiveRunList, 'onChange'> = { onChange: (listener) => listener([], ended) }
  showRunsInSystem(runs as LiveRunList, () => ({ notifications: true, language: 'en' }) as Settings)
  expect(window.flashFrame.mock.calls).toEqual([[true]])
  window.emit('focus')
  expect(window.flashFrame.mock.calls).toEqual([[true], [false]])
})

test('on macOS, a click on the tray icon opens only its menu, which stays open while the run goes on', () => {
  const { platform } = process
  onTestFinished(() => void Object.defineProperty(process, 'platform', { value: platform }))
  Object.defineProperty(process, 'platform', { value: 'darwin' })
  const [onChange, open] = [vi.fn(), vi.fn()]
  new RunTray({ runs: { onChange }, open, words: () => words('en'), language: () => 'en' }).hint()
  const run = {
    taskName: 'shop',
    spec: requireTaskSpec({ request: { url: 'http://a/' }, load: { rate: 5, duration: '1m' } }),
  }
  const live = { run, events: [], elapsedMs: 0, recent: { achievedRate: 5 }, totals: {} }
  const nextSecond = () => onChange.mock.lastCall![0]([live])
  nextSecond()
  const [menu] = tray.setContextMenu.mock.lastCall!
  tray.emit('click')
  menu.emit('menu-will-show')
  nextSecond()
  expect([open.mock.calls.length, tray.setContextMenu.mock.calls.length]).toEqual([0, 1])
  menu.emit('menu-will-close')
  nextSecond()
  expect(tray.setContextMenu).toHaveBeenCalledTimes(2)
})
