import { useRouter } from 'vue-router'
import type { ScriptInput } from '../../../shared/contract/contract.ts'
import { textOfFile } from '../../../shared/imports/file-text.ts'
import { isRowsName, type FileBeside } from '../../../shared/imports/data-files.ts'
import { isScriptName } from '../../../shared/imports/k6-script.ts'
import { checkRunSize, isStoredRunName } from '../../../shared/imports/openable-files.ts'
import { isPostmanEnvironmentText } from '../../../shared/imports/postman-environment.ts'
import { MAX_CONTENT_CHARACTERS } from '../../../shared/task/schema/parts/data-schema.ts'
import { chosenText, isEncodingProblem, roughText } from '../../../shared/text-encoding.ts'
import { useText } from '../locales/use-text.ts'
import { asAppError } from '../../../shared/errors.ts'
import { useBridge } from '../stores/bridge.ts'
import { useNotices } from '../stores/notices.ts'
import { useOpening, type Progress } from '../stores/opening.ts'
import { usePostmanFiles } from '../stores/postman-files.ts'
import { isRequestFileName } from './given-files.ts'
import { useOpenCollection } from './use-open-collection.ts'
import { isCommand, usePaste, type Source } from './use-paste.ts'

/** A file that is named like a script may instead contain requests copied from a browser. */
function isScript({ name, text = '' }: ScriptFile): boolean {
  return isScriptName(name) && !isCommand(text)
}

interface ReadFile extends FileBeside {
  /** The original file. For a recording, the responses are only in the file, not in `text`. */
  file?: File
  /** Only the desktop app knows it. */
  path?: string | undefined
}

/**
 * Opens files: a stored run, or anything that can become a task. Never starts a run. The window shows the progress of
 * large files, and after a cancellation nothing is opened.
 */
export function useOpenFiles(): {
  openFiles: (files: readonly File[]) => Promise<void>
  /** Opens files that have already been read. */
  openTexts: (read: readonly ReadFile[]) => Promise<void>
} {
  const [notices, postman, opening, openOne] = [useNotices(), usePostmanFiles(), useOpening(), useOpenOne()]
  const [{ openText, openScript }, { openPicked }] = [usePaste(), useOpenCollection()]

  async function openRead(opened: readonly ReadFile[], { signal, converting }: Progress): Promise<void> {
    converting()
    const read = withoutNeighbours(opened)
    if (read.some(isScript)) return reportErrors(signal, () => openScript(scriptInputOf(read, isScript), signal))
    const environments = read.filter(({ text }) => isPostmanEnvironmentText(text)).map(({ text }) => text)
    const all = read.filter(({ text }) => !environments.includes(text))
    const rows = all.filter(({ name }) => isRowsName(name))
    // Data files that are opened together with a test plan are attached to it, not opened as tasks.
    const others = rows.length < all.length ? all.filter((one) => !rows.includes(one)) : all
    const [newest] = environments
    if (newest !== undefined && others.length === 0)
      return reportErrors(signal, async () => void (await openText(newest, { signal, environments })))
    const around = { beside: rows, signal, ...(newest && { environments: postman.add(environments, postman.waiting) }) }
    for (const one of others) await reportErrors(signal, () => openOne(one, around))
  }

  async function openTexts(read: readonly ReadFile[]): Promise<void> {
    await opening.follow(namesOf(read), (progress) => openRead(read, progress))
  }

  async function openFiles(list: readonly File[]): Promise<void> {
    // A browser cannot look for the environments and bodies around a request file, so they come with it.
    if (window.stampede === undefined && list.length > 1 && list.some(({ name }) => isRequestFileName(name))) {
      const rows = list.filter(({ name }) => isRowsName(name))
      const read = rows.map((file) => readRows(file))
      return Promise.all(read).then((beside) => openPicked(list, beside), notices.showError)
    }
    await opening.follow(namesOf(list), async (progress) => {
      if (list.some(({ name }) => isScriptName(name)) && (await openWithScript(list, progress))) return
      const read: ReadFile[] = []
      for (const dropped of list)
        await reportErrors(progress.signal, async () => void read.push(await readFile(dropped, progress)))
      await openRead(read, progress)
    })
  }

  /** Opens a script together with the files that it reads. Returns false if none of the files is a script. */
  async function openWithScript(list: readonly File[], { signal }: Progress): Promise<boolean> {
    const read = await Promise.all(list.map(readForScript)).catch((error: unknown) => void notices.showError(error))
    if (read === undefined) return true
    if (!read.some(isScript)) return false
    await reportErrors(signal, () => openScript(scriptInputOf(read, isScript), signal))
    return true
  }

  /** Shows an error instead of throwing it, so that the other files still open. Throws only if the user cancelled. */
  async function reportErrors(signal: AbortSignal, work: () => Promise<void>): Promise<void> {
    signal.throwIfAborted()
    await work().catch((error: unknown) => {
      signal.throwIfAborted()
      notices.showError(error)
    })
  }

  return { openFiles, openTexts }
}

/** The import of a request file reads these from the disk by itself. */
function withoutNeighbours(read: readonly ReadFile[]): readonly ReadFile[] {
  const isNeighbour = ({ name }: ReadFile): boolean => /^\.env\b|\.env\.json$|^bruno\.json$/i.test(name)
  return read.some(({ name }) => isRequestFileName(name)) ? read.filter((one) => !isNeighbour(one)) : read
}

/** Returns a function that opens one file, as a run or as a task. */
function useOpenOne() {
  const [notices, router, bridge] = [useNotices(), useRouter(), useBridge()]
  const { openText } = usePaste()
  const { t } = useText()

  /** @param around has the data files and environments that were opened together with this file. */
  async function openOne(
    { name, text, file, path }: ReadFile,
    around: Source & { signal: AbortSignal },
  ): Promise<void> {
    if (isStoredRunName(name)) await openRun(text, around.signal)
    else if (!(await openText(text, { ...around, file, path })))
      notices.show({ level: 'info', text: t(isRowsName(name) ? 'drop.dataFile' : 'drop.unknown', { name }) }, 6000)
  }

  async function openRun(text: string, signal: AbortSignal): Promise<void> {
    const { id, known } = await bridge.invoke('run.import', { text })
    if (signal.aborted && !known) await bridge.invoke('run.delete', { id })
    signal.throwIfAborted()
    await router.push({ name: 'run', params: { id } })
  }

  return openOne
}

async function readFile(file: File, progress: Progress): Promise<ReadFile> {
  const { name } = file
  if (isRowsName(name))
    return { ...(await readRows(file, progress.reading(file))), file, path: window.stampede?.pathOf(file) }
  if (!isStoredRunName(name))
    return { name, text: await textOfFile(progress.reading(file), name), file, path: window.stampede?.pathOf(file) }
  checkRunSize(name, file.size)
  return { name, text: await chosenText(file) }
}

/** A data file that is not ASCII keeps its bytes: its plan may state the encoding, or the user chooses it in the editor. */
async function readRows(file: File, counted: Blob = file): Promise<FileBeside> {
  const [{ name }, isSmall] = [file, file.size <= 2 * MAX_CONTENT_CHARACTERS]
  try {
    const text = await textOfFile(counted, name)
    return isSmall && /[^\0-\x7f]/.test(text) ? { name, text, base64: (await file.bytes()).toBase64() } : { name, text }
  } catch (error) {
    if (!isEncodingProblem(asAppError(error)) || !isSmall) throw error
    const bytes = await file.bytes()
    return { name, text: roughText(bytes), base64: bytes.toBase64() }
  }
}

/** Reads a module of a script as text, and any other file as bytes. */
async function readForScript(file: File): Promise<ScriptFile> {
  const { name } = file
  return isScriptName(name)
    ? { name, text: await chosenText(file), path: window.stampede?.pathOf(file) }
    : { name, base64: (await file.bytes()).toBase64() }
}

function namesOf(files: readonly { name: string }[]): string {
  return files.map(({ name }) => name).join(', ')
}

/** A file as text, or in base64. */
export interface ScriptFile {
  name: string
  text?: string
  base64?: string | undefined
  /** Only the desktop app knows it. */
  path?: string | undefined
}

/** Combines several files into one script. The entry file is the one that no other file imports. */
export function scriptOf(files: readonly ScriptFile[], isScript: (file: ScriptFile) => boolean): ScriptInput['script'] {
  const scripts = files.filter(isScript)
  const isImported = ({ name }: ScriptFile): boolean =>
    scripts.some((other) => other.name !== name && new RegExp(`[/'"]${RegExp.escape(name)}['"]`).test(other.text ?? ''))
  const entry = scripts.find((file) => !isImported(file)) ?? scripts[0]
  return {
    file: entry?.name ?? '',
    modules: Object.fromEntries(files.flatMap(({ name, text }) => (text === undefined ? [] : [[name, text]]))),
    files: Object.fromEntries(files.flatMap(({ name, base64 }) => (base64 === undefined ? [] : [[name, base64]]))),
  }
}

/** Like {@link scriptOf}, with the path of the entry file if that is known. */
function scriptInputOf(files: readonly ScriptFile[], isScript: (file: ScriptFile) => boolean): ScriptInput {
  const script = scriptOf(files, isScript)
  const path = files.find(({ name }) => name === script.file)?.path
  return path === undefined ? { script } : { script, path }
}
