import { ref, shallowRef, watch } from 'vue'
import type { ImportInput } from '../../../../shared/contract/contract.ts'
import { isCollectionFormat } from '../../../../shared/imports/collection-formats.ts'
import { usePaste } from '../../composables/use-paste.ts'
import { useNotices } from '../../stores/notices.ts'
import type { Pasted } from '../../stores/tasks.ts'
import { createReads } from '../../stores/reads.ts'

/**
 * Applies imports to the editor's form, and lets the user undo the last one.
 * @param form watched to notice when the user edits the task.
 * @param isNew whether the task is new and has no content of its own.
 * @param fill fills the form, and returns a function that undoes this.
 */
export function useImport(form: object, isNew: () => boolean, fill: (imported: Pasted, wasNew: boolean) => () => void) {
  const { parseText } = usePaste()
  const notices = useNotices()
  const reads = createReads()
  /** The last import, while its message is shown. */
  const reported = shallowRef<Pasted | null>(null)
  /** False once the user has changed the task, because Undo would discard those changes too. */
  const canUndo = ref(true)
  let wasNew = false
  let restore = (): void => undefined
  /** A copy of the form with the user's edits, made before `replace` discards them. Undo restores it. */
  let edits: object | null = null
  let stopWatching = (): void => undefined

  function accept(imported: Pasted): void {
    wasNew = isNew()
    edits = null
    fillAndReport(imported)
  }

  /** Redoes the import after the user has chosen other requests or another server. Discards any edits made since. */
  function replace(imported: Pasted): void {
    if (!canUndo.value) edits = JSON.parse(JSON.stringify(form)) as object
    restore()
    fillAndReport(imported)
  }

  function fillAndReport(imported: Pasted): void {
    restore = fill(imported, wasNew)
    reported.value = imported.taken.length + imported.skipped.length === 0 ? null : imported
    canUndo.value = true
    stopWatching()
    stopWatching = watch(form, () => edited(imported), { deep: true, once: true })
  }

  /** After an edit, the message stays only if it lists skipped parts or offers further choices. */
  function edited({ skipped, text, recording }: Pasted): void {
    canUndo.value = false
    if (skipped.length === 0 && text === undefined && recording === undefined) close()
  }

  function undo(): void {
    restore()
    if (edits !== null) Object.assign(form, edits)
    close()
  }

  function close(): void {
    reported.value = null
  }

  /** Imports a command or an export that was pasted. */
  async function paste(text: string): Promise<void> {
    await reads.read(parseText(text), (imported) => imported !== null && accept(imported), notices.showError)
  }

  /** Call this when another task is opened, which must not get what was pasted into this one. */
  function forget(): void {
    reads.outdate()
    close()
  }

  return { reported, canUndo, accept, replace, undo, close, forget, paste, intoNewTask: () => wasNew }
}

/** Maximum number of requests that one task can import. */
export const MAX_TAKEN = 100
/** The server option that sends each request to the server that the file names for it. */
export const AS_WRITTEN = 'as-written'
export const ELSEWHERE = 'elsewhere'
/** Stands for "no environment", because a select option cannot be empty. No real environment has this name. */
export const NO_ENVIRONMENT = '\n'

/** Which requests of a file to import, and where to send them. */
export interface Choice {
  chosen: ReadonlySet<string>
  /** A server of the file, {@link AS_WRITTEN} or {@link ELSEWHERE}. */
  server: string
  address: string
  /** An environment in the file, or {@link NO_ENVIRONMENT}. Undefined until the user chooses. */
  environment?: string | undefined
}

/**
 * Returns the input for importing the file again. It lists the requests even if all are selected, because an import
 * without a selection leaves some out, such as the static files of a recording.
 */
export function inputOf(
  { format, text = '', requests = [], environments }: Pick<Pasted, 'format' | 'text' | 'requests' | 'environments'>,
  { chosen, server, address, environment }: Choice,
): ImportInput {
  const to = server === ELSEWHERE ? address.trim() : server === AS_WRITTEN ? '' : server
  // Exception: if all requests are selected and an environment is chosen, they are not listed, because the environment
  // can change their names.
  const isAll = environment !== undefined && requests.every((request) => chosen.has(request))
  // The only environment of a collection is used unless it is turned down.
  const none = environment === NO_ENVIRONMENT && isCollectionFormat(format) ? { environment: '' } : {}
  return {
    format: format ?? 'auto',
    text,
    ...(isAll ? {} : { select: requests.filter((request) => chosen.has(request)) }),
    ...(environment === undefined || environment === NO_ENVIRONMENT ? none : { environment }),
    ...(to === '' ? {} : { server: to }),
    ...(environments === undefined ? {} : { environments }),
  }
}
