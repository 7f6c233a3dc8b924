import { openAsBlob } from 'node:fs'
import { readFile, stat } from 'node:fs/promises'
import { basename, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseDeepLink, type Opened } from '../../shared/contract/deep-link.ts'
import { AppError } from '../../shared/errors.ts'
import { textOfFile } from '../../shared/imports/file-text.ts'
import { checkRunSize, isStoredRunName, OPENABLE } from '../../shared/imports/openable-files.ts'
import { CHANNELS } from '../../shared/contract/desktop-channels.ts'
import { msg } from '../../shared/messages/en/imports.ts'
import { decodeText } from '../../shared/text-encoding.ts'
import { mainWindow } from './window.ts'

const KNOWN = new RegExp(`\\.(${OPENABLE.join('|')})$`, 'i')

/**
 * Queues the links and files that the system asks the app to open, until the page fetches them. They come from the
 * command line, a second instance or macOS events, and may arrive before there is a window.
 */
export class Opening {
  readonly #waiting: Opened[] = []
  /** The paths of the files that the user has opened, dropped or picked. */
  readonly chosen = new Set<string>()

  /** @param args command line arguments; those that are neither links nor known files are ignored. */
  addArguments(args: readonly string[], workingDirectory: string = '.'): void {
    const links = args.filter((argument) => /^stampede:\/\//i.test(argument))
    for (const link of links) this.addLink(link)
    const files = args.filter(
      (argument) => !links.includes(argument) && !argument.startsWith('-') && KNOWN.test(argument),
    )
    void this.addFiles(files.map((file) => resolve(workingDirectory, pathOf(file))))
  }

  addLink(text: string): void {
    const link = parseDeepLink(text)
    if (link !== null) this.#add([{ kind: 'link', link }])
  }

  /** The page gets them at once, because they can belong together, like a collection and its environment. */
  async addFiles(paths: readonly string[]): Promise<void> {
    for (const path of paths) this.chosen.add(path)
    if (paths.length > 0) this.#add(await Promise.all(paths.map(read)))
  }

  /** Returns the waiting links and files, and clears the list. */
  take(): Opened[] {
    return this.#waiting.splice(0)
  }

  #add(opened: Opened[]): void {
    this.#waiting.push(...opened)
    mainWindow()?.webContents.send(CHANNELS.opened)
  }
}

async function read(path: string): Promise<Opened> {
  const name = basename(path)
  const isRun = isStoredRunName(name)
  try {
    if ((await stat(path)).isDirectory()) return { kind: 'folder', name, path }
    if (isRun) checkRunSize(name, (await stat(path)).size)
    const text = isRun ? decodeText(await readFile(path), name) : await textOfFile(await openAsBlob(path), name)
    return { kind: 'file', name, text, path }
  } catch (cause) {
    const error =
      cause instanceof AppError
        ? cause
        : new AppError('bad-input', msg('file.readIncomplete', { name }), { hint: msg('file.chooseAnother'), cause })
    return { kind: 'refused', error: error.toJSON() }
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
