import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, extname, join } from 'node:path'
import { app, dialog, type BrowserWindow, type OpenDialogOptions } from 'electron'
import { AppError, explanationOf, errorReason } from '../../shared/errors.ts'
import { OPENABLE } from '../../shared/imports/openable-files.ts'
import { onScreen } from '../../shared/locales/screen-texts.ts'
import { msg } from '../../shared/messages/en/common.ts'
import type { Words } from './words.ts'

export interface Question<Answer extends string> {
  message: string
  detail: string
  /** The label of each answer, in order. Cancel is added. */
  buttons: Partial<Record<Answer, string>>
}

/** The native dialogs of a window. Each is modal, so that it stays in front of the window. */
export class Dialogs {
  readonly #parent: () => BrowserWindow
  readonly #words: () => Words
  #isChoosing = false
  /** Where the last file was saved. */
  #folder: string | null = null

  /** @param parent returns the window, which must be visible. */
  constructor(parent: () => BrowserWindow, words: () => Words) {
    this.#parent = parent
    this.#words = words
  }

  /** Null for Cancel, and if the signal is aborted. Escape and Enter cancel, so that nothing is lost by mistake. */
  async ask<Answer extends string>(question: Question<Answer>, signal?: AbortSignal): Promise<Answer | null> {
    const isWithdrawn = (): boolean => signal?.aborted === true
    if (isWithdrawn()) return null
    const answers = Object.keys(question.buttons) as Answer[]
    const { response } = await dialog.showMessageBox(this.#parent(), {
      ...question,
      ...(signal && { signal }),
      type: 'question',
      title: 'Stampede',
      buttons: [...answers.map((answer) => question.buttons[answer]!), this.#words().cancel],
      defaultId: answers.length,
      cancelId: answers.length,
      noLink: true,
    })
    return isWithdrawn() ? null : (answers[response] ?? null)
  }

  async tell(type: 'info' | 'error', message: string, detail = ''): Promise<void> {
    await dialog.showMessageBox(this.#parent(), { type, title: 'Stampede', message, detail })
  }

  showError(error: unknown): Promise<void> {
    const text = error instanceof AppError ? explanationOf(error) : errorReason(error)
    return this.tell('error', onScreen(this.#words().language, msg('notice.text', { text })))
  }

  chooseFiles(): Promise<string[]> {
    const { openFileTitle: title, openable } = this.#words()
    const filters = [{ name: openable, extensions: OPENABLE }]
    return this.#open({ title, filters, properties: ['openFile', 'multiSelections'] })
  }

  chooseCollection(): Promise<string[]> {
    return this.#open({ title: this.#words().importFolderTitle, properties: ['openDirectory'] })
  }

  async chooseFolder(title: string = this.#words().openFolderTitle): Promise<string | null> {
    return (await this.#open({ title, properties: ['openDirectory', 'createDirectory'] }))[0] ?? null
  }

  /** Asks where to save a file. Null for Cancel. */
  async choosePath(name: string): Promise<string | null> {
    const ending = extname(name)
    const chosen = await this.#alone(() =>
      dialog.showSaveDialog(this.#parent(), {
        title: this.#words().saveTitle(name),
        defaultPath: join(this.#folder ?? app.getPath('downloads'), name),
        filters: [{ name: `*${ending}`, extensions: [ending.slice(1)] }],
      }),
    )
    if (chosen === null || chosen.canceled) return null
    const { filePath } = chosen
    this.#folder = dirname(filePath)
    // GTK adds no ending to a typed name. It has only asked about replacing a file of exactly that name.
    return extname(filePath) === '' && !existsSync(filePath + ending) ? filePath + ending : filePath
  }

  async #open(options: OpenDialogOptions): Promise<string[]> {
    const chosen = await this.#alone(() => dialog.showOpenDialog(this.#parent(), { ...options, ...lastFolder() }))
    const paths = chosen?.filePaths ?? []
    if (paths[0] !== undefined) rememberFolder(dirname(paths[0]))
    return paths
  }

  /** Shows no second file dialog. The menu of macOS stays enabled while one is open, and keys can repeat. */
  async #alone<T>(show: () => Promise<T>): Promise<T | null> {
    if (this.#isChoosing) return null
    this.#isChoosing = true
    return show().finally(() => (this.#isChoosing = false))
  }
}

const folderFile = (): string => join(app.getPath('userData'), 'last-folder')

/** Without it, Electron begins in Downloads each time. */
function lastFolder(): Pick<OpenDialogOptions, 'defaultPath'> {
  try {
    const defaultPath = readFileSync(folderFile(), 'utf8')
    return existsSync(defaultPath) ? { defaultPath } : {}
  } catch {
    return {}
  }
}

function rememberFolder(folder: string): void {
  try {
    writeFileSync(folderFile(), folder)
  } catch {
    // The next dialog begins elsewhere.
  }
}
