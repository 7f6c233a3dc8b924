import { setTimeout as sleep } from 'node:timers/promises'
import { app, BrowserWindow } from 'electron'
import type { Api, NodeRow } from '../../shared/contract/contract.ts'
import { isSuccessor, lacksSuccessor } from '../../shared/contract/successors.ts'
import { onScreen } from '../../shared/locales/screen-texts.ts'
import { msg } from '../../shared/messages/en/cluster.ts'
import type { CapacityView } from '../../shared/results/capacity.ts'
import type { On } from '../api/events.ts'
import type { Dialogs, Question } from './dialogs.ts'
import type { LiveRunList } from './live-runs.ts'
import { mainWindow } from './window.ts'
import type { Words } from './words.ts'

interface ClosingParts {
  runs: LiveRunList
  api: Api
  on: On
  dialogs: Dialogs
  noteShutdown: () => void
  /** Closes the app cleanly. */
  close: () => Promise<void>
  /** Called when the window was hidden instead of closed, because a run is live. */
  onHidden: () => void
  words: () => Words
}

/** What happens to live runs: they are stopped, left to other nodes, or the app stays without its window. */
type Choice = 'stop' | 'leave' | 'hide'

/** How long the app waits for the results of stopped runs, ms. Scripts finish their iterations for up to 30 s. */
const STOPPING_MS = 45_000
/** A page that hangs must not keep the app open. */
const PAGE_CLOSING_MS = 3000

/**
 * Loses no work when the user closes the window or quits. During a run, the window is only hidden until the run has
 * ended, and quitting asks first. So does anything that would discard a recording.
 */
export class Closing {
  readonly #parts: ClosingParts
  /** The task names of live searches for capacity, by id. Between two tests, a search has no live run. */
  readonly #searches = new Map<string, string>()
  /** Aborted when nothing runs any more. */
  #running = new AbortController()
  #isHidden = false
  #isAsking = false
  #state: 'open' | 'closing' | 'closed' = 'open'

  constructor(parts: ClosingParts) {
    this.#parts = parts
    parts.runs.onChange(() => this.#noteEnd())
    parts.on('capacity:changed', (search) => this.#noteSearch(search))
    app.on('before-quit', (event) => {
      if (this.#state === 'closed') return
      event.preventDefault()
      this.#oneAtATime(() => this.#quit())
    })
    app.on('window-all-closed', () => {
      if (process.platform !== 'darwin') app.quit()
    })
  }

  guard(window: BrowserWindow): void {
    let mayClose = false
    window.on('close', (event) => {
      if (mayClose || this.#state !== 'open') return
      event.preventDefault()
      if (this.#liveNames().length > 0) return this.#hide()
      if (process.platform !== 'darwin') return app.quit()
      // On macOS, an app stays without its window.
      this.#oneAtATime(async () => {
        mayClose = await this.#mayDiscardRecording()
        if (!mayClose) return
        await this.#parts.api['record.close']({})
        window.close()
      })
    })
  }

  #oneAtATime(work: () => Promise<void>): void {
    if (this.#isAsking) return
    this.#isAsking = true
    void work().finally(() => (this.#isAsking = false))
  }

  #liveNames(): string[] {
    return [...new Set([...this.#searches.values(), ...this.#parts.runs.all().map(({ run }) => run.taskName)])]
  }

  #hide(): void {
    mainWindow()?.hide()
    this.#isHidden = true
    this.#parts.onHidden()
  }

  #noteSearch({ id, taskName, status }: CapacityView): void {
    if (status === 'running') this.#searches.set(id, taskName)
    else this.#searches.delete(id)
    this.#noteEnd()
  }

  #noteEnd(): void {
    if (this.#liveNames().length > 0) return
    this.#running.abort()
    this.#running = new AbortController()
    if (this.#isHidden && this.#state === 'open' && mainWindow()?.isVisible() === false) mainWindow()?.showInactive()
    this.#isHidden = false
  }

  async #quit(): Promise<void> {
    const choice = this.#liveNames().length === 0 ? 'leave' : await this.#askAboutRuns()
    if (choice === 'hide') return this.#hide()
    if (choice === null || !(await this.#mayDiscardRecording())) return
    this.#state = 'closing'
    for (const window of BrowserWindow.getAllWindows()) window.hide() // closing takes a few seconds
    try {
      await closeMainWindow()
      if (choice === 'stop') await this.#stopRuns()
      await this.#parts.close()
    } finally {
      this.#state = 'closed'
      // Electron ignores this call while it still handles the event that has led here.
      setImmediate(() => app.quit())
    }
  }

  /** Null if the user cancels, or if the runs end meanwhile: the window then stays, with their results. */
  async #askAboutRuns(): Promise<Choice | null> {
    const { api, dialogs, words } = this.#parts
    const { signal } = this.#running
    const nodes = await api['node.list']({}).catch(() => null)
    return dialogs.ask(questionAbout(this.#liveNames(), nodes, words()), signal)
  }

  /** Waits for the end, because workers need their master to store the result. */
  async #stopRuns(): Promise<void> {
    const { api, runs } = this.#parts
    await Promise.allSettled([...this.#searches.keys()].map((id) => api['capacity.stop']({ id })))
    this.#parts.noteShutdown()
    await Promise.allSettled(runs.all().map(({ run }) => api['task.stop']({ id: run.taskId })))
    if (this.#liveNames().length > 0) await sleep(STOPPING_MS, null, { signal: this.#running.signal }).catch(() => null)
  }

  async #mayDiscardRecording(): Promise<boolean> {
    const { api, dialogs, words } = this.#parts
    const recording = await api['record.get']({})
    if (recording === null || recording.state === 'failed') return true
    const { unsavedRecording, saveRecordingFirst, discard } = words()
    const message = unsavedRecording(URL.parse(recording.url)?.host ?? recording.url)
    return (await dialogs.ask({ message, detail: saveRecordingFirst, buttons: { discard } })) !== null
  }
}

/** The page sends commands when it is closed, such as a deletion that could still be undone. So it goes first. */
async function closeMainWindow(): Promise<void> {
  const window = mainWindow()
  if (window === null) return
  const closed = new Promise<void>((resolve) => window.once('closed', () => resolve()))
  window.close()
  await Promise.race([closed, sleep(PAGE_CLOSING_MS)])
}

/** Offers to leave the runs to the cluster only if another node can be master. @param nodes null if unknown. */
function questionAbout(names: string[], nodes: readonly NodeRow[] | null, text: Words): Question<Choice> {
  const message = text.stillRunning(names.join(', '))
  const [stop, hide] = [text.stopAndQuit, text.keepRunning]
  if (nodes === null) return { message, detail: text.clusterUnreachable, buttons: { leave: text.quit, hide } }
  if (nodes.some(isSuccessor))
    return { message, detail: text.othersGoOn, buttons: { stop, leave: text.quitWithoutStopping, hide } }
  const detail = lacksSuccessor(nodes) ? `${onScreen(text.language, msg('run.noSuccessor'))} ${text.needsMaster}` : ''
  return { message, detail, buttons: { stop, hide } }
}
