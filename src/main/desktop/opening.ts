import { openAsBlob } from 'node:fs'
import { readFile, stat } from 'node:fs/promises'
import { basename, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { dialog } from 'electron'
import { parseDeepLink, type Opened } from '../../shared/contract/deep-link.ts'
import { AppError } from '../../shared/errors.ts'
import { textOfFile } from '../../shared/imports/file-text.ts'
import { checkRunSize, OPENABLE } from '../../shared/imports/openable-files.ts'
import { CHANNELS } from '../../shared/contract/desktop-channels.ts'
import { msg } from '../../shared/messages/en/imports.ts'
import { decodeText } from '../../shared/task/data/encoding.ts'
import { ownWindows } from './window.ts'

const KNOWN = new RegExp(`\\.(${OPENABLE.join('|')})$`, 'i')

/**
 * Queues the links and files that the system asks the app to open, until the page fetches them. They come from the
 * command line, a second instance or macOS events, and may arrive before there is a window.
 */
export class Opening {
  #waiting: Opened[] = []

  /** @param args command line arguments; those that are neither links nor known files are ignored. */
  addArguments(args: readonly string[], workingDirectory: string = '.'): void {
    for (const argument of args) {
      if (/^stampede:\/\//i.test(argument)) this.addLink(argument)
      else if (!argument.startsWith('-') && KNOWN.test(argument))
        this.addFile(resolve(workingDirectory, pathOf(argument)))
    }
  }

  addLink(text: string): void {
    const link = parseDeepLink(text)
    if (link !== null) this.#add({ kind: 'link', link })
  }

  /** A file that cannot be read is reported on the screen. */
  addFile(path: string): void {
    this.#read(path).catch((cause: unknown) => {
      const name = basename(path)
      const error =
        cause instanceof AppError
          ? cause
          : new AppError('bad-input', msg('file.readIncomplete', { name }), { hint: msg('file.chooseAnother'), cause })
      this.#add({ kind: 'refused', error: error.toJSON() })
    })
  }

  async #read(path: string): Promise<void> {
    const name = basename(path)
    const isRun = /\.stampede$/i.test(name)
    const { size } = await stat(path)
    if (isRun) checkRunSize(name, size)
    const text = isRun ? decodeText(await readFile(path)) : await textOfFile(await openAsBlob(path), name)
    this.#add({ kind: 'file', name, text })
  }

  /** Lets the user choose files. @param kinds label of the file types in the dialog. */
  async choose(kinds: string): Promise<void> {
    const { filePaths } = await dialog.showOpenDialog({
      properties: ['openFile', 'multiSelections'],
      filters: [{ name: kinds, extensions: OPENABLE }],
    })
    for (const path of filePaths) this.addFile(path)
  }

  /** Returns the waiting links and files, and clears the list. */
  take(): Opened[] {
    return this.#waiting.splice(0)
  }

  #add(opened: Opened): void {
    this.#waiting.push(opened)
    ownWindows()[0]?.webContents.send(CHANNELS.opened)
  }
}

/** File managers on Linux may pass a file as a URL. */
function pathOf(argument: string): string {
  try {
    return fileURLToPath(argument)
  } catch {
    return argument
  }
}
