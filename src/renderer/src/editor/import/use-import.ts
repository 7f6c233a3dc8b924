import { computed, onScopeDispose, reactive, ref, shallowRef, watch, type Ref } from 'vue'
import { useRouter } from 'vue-router'
import type { ImportInput } from '../../../../shared/contract/contract.ts'
import { isCollectionFormat } from '../../../../shared/imports/collection-formats.ts'
import { needsDecision } from '../../../../shared/imports/marks.ts'
import { notesByReason } from '../../../../shared/imports/notes-by-reason.ts'
import { containsMessage, type MessageData } from '../../../../shared/messages/message.ts'
import { asksForServer, asksForValue, hasReason, kindOfReason, reasonOf } from '../../../../shared/imports/reasons.ts'
import type { StartWarning } from '../../../../shared/task/preparation.ts'
import { useText } from '../../locales/use-text.ts'
import { isK6Script } from '../../../../shared/imports/k6-script.ts'
import { snapshotOf } from '../../stores/documents/form.ts'
import { isEqual } from '../../stores/documents/merge.ts'
import { usePostmanFiles } from '../../stores/postman-files.ts'
import { thresholdText } from '../checks/threshold-form.ts'
import type { NamedForm } from '../names/name-lists.ts'
import type { ScenarioForm } from '../scenarios/scenario-form.ts'
import { fitsInto, settingsLacking } from './pasted-requests.ts'
import { usePaste } from '../../composables/use-paste.ts'
import { useNotices } from '../../stores/notices.ts'
import { useTasks, type Pasted } from '../../stores/tasks.ts'
import { createReads } from '../../stores/reads.ts'

/** The task in the editor, and what is selected in it. */
interface Target {
  form: NamedForm
  scenario: ScenarioForm | undefined
  selected: number
  flush: () => Promise<string | null>
}

/**
 * Applies imports to the editor's form, and lets the user undo the last one.
 * @param isNew whether the task is new and has no content of its own.
 * @param fill fills the form, and returns a function that undoes this.
 */
export function useImport(
  draft: Target,
  isNew: () => boolean,
  fill: (imported: Pasted, wasNew: boolean) => () => void,
) {
  const [{ form }, postman, tasks, notices] = [draft, usePostmanFiles(), useTasks(), useNotices()]
  const [{ paste, outdate }, leaveForNew] = [usePasteInto(draft, isNew, accept), useNewTask(draft)]
  /** The last import, while its message is shown. */
  const reported = shallowRef<Pasted | null>(null)
  /** False once the user has changed the task, because Undo would discard those changes too. */
  const canUndo = ref(true)
  /** The thresholds that a new task has although the import has brought none. */
  const keptThresholds = ref<string[]>([])
  /** The connection settings that a command has lost, because they would have changed the other steps. */
  const lostSettings = ref<string[]>([])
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
    fillAndReport({ ...imported, step: reported.value?.step ?? 0 })
  }

  function fillAndReport(imported: Pasted): void {
    restore = fill(imported, wasNew)
    postman.shown = imported
    lostSettings.value = settingsLacking(draft.scenario?.transport ?? form.transport, imported)
    reported.value = imported.taken.length + imported.skipped.length === 0 ? null : imported
    const isKept = wasNew && imported.whole !== true && imported.spec.thresholds.length === 0
    keptThresholds.value = isKept ? form.thresholds.map(thresholdText) : []
    canUndo.value = true
    stopWatching()
    stopWatching = onFirstEdit(form, () => edited(imported))
  }

  /** After an edit, the message stays only if it lists skipped parts or offers further choices. */
  function edited({ skipped, text, recording }: Pasted): void {
    canUndo.value = false
    if (skipped.length === 0 && text === undefined && recording === undefined) close()
  }

  /** A task that the import has created goes with it. */
  async function undo(): Promise<void> {
    close()
    const created = wasNew && edits === null ? await leaveForNew() : null
    if (created !== null) return void (await tasks.remove(created).catch(notices.showError))
    restore()
    Object.assign(form, edits)
  }

  function close(): void {
    reported.value = null
  }

  /** Call this when another task is opened, which must not get what was pasted into this one. */
  function forget(): void {
    outdate()
    postman.shown = null
    close()
  }
  onScopeDispose(forget)

  const state = { reported, canUndo, keptThresholds, lostSettings, notes: useNotes(reported, form) }
  return { ...state, intoNewTask: () => wasNew, accept, replace, undo, close, forget, paste, leaveForNew }
}

/** Imports a command or an export that was pasted into the URL of the selected step. */
function usePasteInto(draft: Target, isNew: () => boolean, accept: (imported: Pasted) => void) {
  const [{ parseText, open }, notices, reads] = [usePaste(), useNotices(), createReads()]
  async function paste(text: string): Promise<void> {
    const take = (imported: Pasted): void => {
      if (isNew() || fitsInto(draft.form, imported, draft.scenario)) accept({ ...imported, step: draft.selected })
      else open(imported, !isK6Script(text)).catch(notices.showError)
    }
    await reads.read(parseText(text), (imported) => imported !== null && take(imported), notices.showError)
  }
  return { paste, outdate: () => reads.outdate() }
}

/** Returns the function that ends the wait. A save changes two fields of the form, and is no edit. */
function onFirstEdit(form: object, listener: () => void): () => void {
  const fieldsNow = (): object => ({ ...snapshotOf(form), wording: null, masksOf: null })
  const first = fieldsNow()
  return watch(() => isEqual(fieldsNow(), first), listener, { once: true })
}

/** Returns a function that saves the task, opens a new one and returns the former id. An incomplete task stays open. */
function useNewTask(draft: Target): () => Promise<string | null> {
  const router = useRouter()
  return async () => {
    const id = await draft.flush().catch(() => null)
    if (id === null) return null
    await router.replace({ name: 'task', params: { id } })
    await router.push({ name: 'new-task' })
    return id
  }
}

export type Imports = ReturnType<typeof useImport>

const FEW_NOTES = 4

/** What the import has left out or changed. A made-up server comes first, so that it is never folded away. */
function useNotes(reported: Readonly<Ref<Pasted | null>>, form: NamedForm) {
  const { language } = useText()
  const isUnfolded = ref(false)
  watch(reported, () => (isUnfolded.value = false))
  const isAnswered = (sentence: MessageData): boolean =>
    asksForValue(sentence) && form.env.some(({ name, value }) => name === sentence.params['name'] && value !== '')
  const open = computed(() =>
    (reported.value?.skipped ?? []).filter((one) => !needsDecision(one) && !isAnswered(one.sentence)),
  )
  const all = computed(() =>
    notesByReason(open.value, language.value).toSorted(
      (a, b) => Number(asksForServer(b.message)) - Number(asksForServer(a.message)),
    ),
  )
  const shown = computed(() => (isUnfolded.value ? all.value : all.value.slice(0, FEW_NOTES)))
  return reactive({
    shown,
    hidden: computed(() => all.value.length - shown.value.length),
    /** False if there are only plain notes, such as headers that are set automatically. A missing file needs a look. */
    differs: computed(() =>
      open.value.some(
        ({ sentence }) =>
          kindOfReason(reasonOf(sentence)) !== 'note' || hasReason(sentence, 'choose-data', 'data-file'),
      ),
    ),
    unfold: () => (isUnfolded.value = true),
    /** Whether a warning of the saved task repeats a note that is shown, a gap or a made-up id, which have lists of their own. */
    include: ({ messages }: StartWarning): boolean =>
      ['gaps.refusesRun', 'madeUp.give', ...shown.value.map(({ message }) => message.key)].some(
        (key) => messages?.['text'] !== undefined && containsMessage(messages['text'], key),
      ),
  })
}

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
