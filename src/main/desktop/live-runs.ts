import { onScreen } from '../../shared/locales/screen-texts.ts'
import { messageOfField, type Language } from '../../shared/messages/message.ts'
import { join } from 'node:path'
import type { BrowserWindow } from 'electron'
import { app, Menu, nativeImage, Notification, powerSaveBlocker, Tray, type MenuItemConstructorOptions } from 'electron'
import type { Api, Settings } from '../../shared/contract/contract.ts'
import { overviewText } from '../../shared/locales/overview.ts'
import { wordsIn } from '../../shared/locales/words.ts'
import type { RunView } from '../../shared/results/run.ts'
import type { On } from '../api/events.ts'
import { menuLanguage } from './settings.ts'
import { OUT } from './files.ts'
import { mainWindow, showMainWindow } from './window.ts'
import type { Words } from './words.ts'
import { liveLoadText } from '../../shared/overview/listed-load.ts'
import { SEARCH_TAG } from '../../shared/task/workload/task-load.ts'
import { msg } from '../../shared/messages/en/capacity.ts'

/** The live runs, for the parts of the desktop app that react to them. */
export class LiveRunList {
  readonly #live = new Map<string, RunView>()
  /** The run that has ended last. */
  #ended: RunView | null = null
  readonly #listeners = new Set<(live: readonly RunView[], changed: RunView) => void>()

  /** @param mayTakePartIn other runs do not keep the machine awake, and quitting does not stop them. */
  constructor(on: On, mayTakePartIn: (runId: string) => boolean) {
    on('run:changed', (view) => {
      // A script can still add results to a run that has ended. That matters here only if it changes how the run ended.
      const isKnown = this.#ended?.run.id === view.run.id && this.#ended.cause === view.cause
      if (isKnown || view.inOtherProcess === true) return
      if (!this.#live.has(view.run.id) && !mayTakePartIn(view.run.id)) return
      if (view.run.endedAt !== null) this.#ended = view
      if (view.run.endedAt === null) this.#live.set(view.run.id, view)
      else this.#live.delete(view.run.id)
      for (const listener of this.#listeners) listener(this.all(), view)
    })
  }

  all(): readonly RunView[] {
    return [...this.#live.values()]
  }

  onChange(listener: (live: readonly RunView[], changed: RunView) => void): void {
    this.#listeners.add(listener)
  }
}

/** After a run longer than this, a notification is shown even if the window has the focus. */
const LONG_RUN_MS = 60_000

/**
 * While a run is live, keeps the machine awake (the screen may sleep) and shows the progress in the title and the task
 * bar. Shows a notification when the run ends. Keeping awake and notifications can be turned off in the settings.
 */
export function showRunsInSystem(runs: LiveRunList, settings: () => Settings): void {
  let blocker: number | null = null
  runs.onChange((live, changed) => {
    const awake = live.length > 0 && settings().keepAwake
    if (awake && blocker === null) blocker = powerSaveBlocker.start('prevent-app-suspension')
    if (!awake && blocker !== null) {
      powerSaveBlocker.stop(blocker)
      blocker = null
    }
    const window = mainWindow()
    if (window !== null) showProgress(window, live, menuLanguage(settings()))
    if (changed.run.endedAt !== null && settings().notifications) notify(changed, menuLanguage(settings()))
  })
}

function showProgress(window: BrowserWindow, live: readonly RunView[], language: Language): void {
  const [first] = live
  window.setTitle(first === undefined ? 'Stampede' : `● ${lineOf(first, language)}`)
  // The run of a search is extended level by level, so its planned end means nothing.
  const plannedMs = first === undefined || SEARCH_TAG in first.run.tags ? null : first.plannedMs
  // −1 removes the bar, and 2 shows an indeterminate bar.
  window.setProgressBar(first === undefined ? -1 : plannedMs === null ? 2 : Math.min(1, first.elapsedMs / plannedMs))
}

function notify({ run, sentence, elapsedMs }: RunView, language: Language): void {
  const isWatched = mainWindow()?.isFocused() === true
  if ((isWatched && elapsedMs <= LONG_RUN_MS) || !Notification.isSupported()) return
  // The teardown has only just begun.
  const warnings = run.ending?.warnings.filter(({ kind }) => kind !== 'teardown-missing') ?? []
  const lines = [sentence, ...warnings.map((one) => messageOfField(one, 'text'))].map((text) =>
    onScreen(language, text),
  )
  // The verdict on all levels of a search together means nothing.
  const body = SEARCH_TAG in run.tags ? onScreen(language, msg('capacity.ended')) : lines.join('\n')
  const notification = new Notification({ title: run.taskName, body })
  notification.on('click', showMainWindow)
  // macOS refuses the notifications of an app that is not signed.
  notification.on('failed', drawAttention)
  notification.show()
}

/** Bounces the icon in the Dock, or flashes the button in the task bar, until the window has the focus. */
function drawAttention(): void {
  const window = mainWindow()
  if (window === null || window.isFocused()) return
  window.once('focus', () => window.flashFrame(false))
  window.flashFrame(true)
}

interface TrayParts {
  runs: LiveRunList
  api: Pick<Api, 'task.stop'>
  words: () => Words
  language: () => Language
  /** Brings the window to the front. */
  open: () => void
}

/** Drawn by scripts/icon.mjs. Electron finds the version for high-resolution displays next to it. */
const ICON = join(OUT, 'renderer', 'tray.png')

/** The tray icon while a run is live: shows its progress, and offers to stop it, to open the window, and to quit. */
export class RunTray {
  readonly #parts: TrayParts
  #tray: Tray | null = null
  #hinted = false
  /** A new menu would close the one that is open. */
  #isMenuOpen = false

  constructor(parts: TrayParts) {
    this.#parts = parts
    parts.runs.onChange((live) => (live.length === 0 ? this.#remove() : this.#show(live)))
  }

  /**
   * Shows the user once where a hidden window can be found. Only Windows has balloons; elsewhere the tooltip is enough.
   */
  hint(): void {
    if (this.#hinted || this.#tray === null) return
    this.#hinted = true
    if (process.platform === 'win32')
      this.#tray.displayBalloon({ title: 'Stampede', content: this.#parts.words().hidden })
  }

  #show(live: readonly RunView[]): void {
    this.#tray ??= this.#create()
    this.#tray.setToolTip(live.map((view) => lineOf(view, this.#parts.language())).join('\n'))
    if (this.#isMenuOpen) return
    const menu = Menu.buildFromTemplate(this.#items(live))
    // On Linux, another process shows the menu, and need not report that it has closed.
    if (process.platform !== 'linux')
      menu.on('menu-will-show', () => (this.#isMenuOpen = true)).on('menu-will-close', () => (this.#isMenuOpen = false))
    this.#tray.setContextMenu(menu)
  }

  #create(): Tray {
    const tray = new Tray(nativeImage.createFromPath(ICON))
    // On macOS, a click opens the menu.
    if (process.platform !== 'darwin') tray.on('click', this.#parts.open)
    return tray
  }

  #items(live: readonly RunView[]): MenuItemConstructorOptions[] {
    const { open, stopRun, quit } = this.#parts.words()
    const stop = (taskId: string): void => void this.#parts.api['task.stop']({ id: taskId }).catch(() => undefined) // the run has just ended
    return [
      ...live.map((view) => ({ label: lineOf(view, this.#parts.language()), enabled: false })),
      ...live.map(({ run }) => ({
        id: `stop:${run.taskId}`,
        label: stopRun(run.taskName),
        click: () => stop(run.taskId),
      })),
      { type: 'separator' },
      { id: 'open', label: open, click: this.#parts.open },
      { id: 'quit', label: quit, click: () => app.quit() },
    ]
  }

  #remove(): void {
    this.#tray?.destroy()
    this.#tray = null
    this.#isMenuOpen = false
  }
}

/** `20 users · checkout` */
function lineOf(view: RunView, language: Language): string {
  return `${liveLoadText(view, wordsIn(language, overviewText))} · ${view.run.taskName}`
}
