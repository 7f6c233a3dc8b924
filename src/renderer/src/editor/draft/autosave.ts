import { nextTick, onScopeDispose, ref, shallowRef, watch, type Ref } from 'vue'
import type { AppError } from '../../../../shared/errors.ts'
import { SerialQueue } from '../../../../shared/serial-queue.ts'
import type { Task, TaskSpec } from '../../../../shared/task/task.ts'
import { asAppError, useBridge } from '../../stores/bridge.ts'
import { useTasks } from '../../stores/tasks.ts'
import { loadDraft, removeDraft, setDraftAside, storeDraft } from './draft-storage.ts'
import { emptyForm, taskForm, type TaskForm } from './task-form.ts'
import { createEditedFile, type EditedFile } from './edited-file.ts'
import { snapshotOf } from './form-history.ts'
import { useTaskEdits, type TaskEdits } from './task-edits.ts'
import { createReads } from '../../stores/reads.ts'

const SAVE_AFTER_MS = 600
/** The saves of tasks that the user has left, by id. The next editor of such a task waits for its save. */
const lastSaves = new Map<string | null, Promise<unknown>>()
/** For tasks that the user has left while the server was away: the functions that end the wait for it, by id. */
const waitingSaves = new Map<string | null, () => void>()

/**
 * Loads tasks into the form and saves every change. A change is stored at once as a draft in the browser. A moment
 * later the task itself is saved, if the form is complete.
 * @param spec the parsed form, or null while the form is incomplete.
 * @param onOpen called when a task has been loaded into the form: another one, or a newer version of the same.
 */
export function createAutosave(
  form: TaskForm,
  spec: Readonly<Ref<TaskSpec | null>>,
  onOpen: (isSame: boolean) => void,
) {
  const file = createEditedFile()
  const saving = createSaving(form, spec, file)
  const { id, state, saveError, known, edits, keepDraft, saveSoon, flush } = saving
  const taskEdits = useTaskEdits()
  let isOpening = false
  /** The form shows a draft of an earlier version of the task, and the user has not changed it since. */
  let isOldDraft = false

  watch(
    () => snapshotOf(form),
    () => {
      if (isOpening) return
      isOldDraft = false
      state.value = 'edited'
      keepDraft()
      saveSoon()
    },
  )

  followOtherChanges(saving, file, (task) => show(task, null, 'outside'))
  saveOnReconnect(saving, leave)

  /** @param change where the open task was changed, if this is a newer version of it. */
  function show(task: Task | null, draft: TaskForm | null, change?: 'outside' | 'here'): void {
    edits.value = taskEdits.follow(task, draft, change !== 'here')
    isOldDraft = !file.follow(task, draft !== null)
    id.value = task?.id ?? null
    known.value = JSON.stringify(task?.spec ?? null)
    saveError.value = null
    isOpening = true
    Object.assign(form, { removed: [] }, draft ?? (task === null ? emptyForm() : taskForm(task.spec)))
    onOpen(change !== undefined)
    void nextTick(() => (isOpening = false))
    state.value = draft !== null ? 'edited' : task === null ? 'new' : 'saved'
    // At once, while the task is still known to be unchanged.
    if (draft !== null && !isOldDraft) void nextTick(leave)
  }

  /**
   * Saves the changes before the task is closed. Changes that cannot be saved stay in the draft. An old draft that the
   * user has only looked at is not saved, because it could overwrite newer changes to the task.
   */
  async function leave(): Promise<void> {
    if (isOldDraft) return
    const [taskId, saved] = [id.value, flush().catch(() => null)]
    lastSaves.set(taskId, saved)
    await saved
    if (lastSaves.get(taskId) === saved) lastSaves.delete(taskId)
  }

  const ofFile = { ...file.shown, ...fileActions(saving, file, spec, (task) => show(task, null, 'here')) }
  const opening = createOpening(saving, leave, show)
  return { ...ofFile, ...opening, id, state, saveError, edits, leave, flush, keepDraft }
}

type Saving = ReturnType<typeof createSaving>

/** Saves the changes that were made while the server was away, even if the editor has been closed since. */
function saveOnReconnect({ id, state, saveError }: Saving, save: () => Promise<void>): void {
  const bridge = useBridge()
  let isClosed = false
  const isUnsaved = (): boolean => state.value === 'edited' || state.value === 'saving'
  // A hidden tab has no connection for events. It gets a reset when it is shown again.
  const listeners = [bridge.onConnection?.((now) => now === 'open' && saveAgain()), bridge.onReset?.(saveAgain)]

  function saveAgain(): void {
    // Changes that the server has refused are not saved behind the user's back.
    if (isClosed ? saveError.value?.code === 'internal' : isUnsaved()) void save()
    if (isClosed) stop()
  }

  function stop(): void {
    for (const remove of listeners) remove?.()
    if (waitingSaves.get(id.value) === stop) waitingSaves.delete(id.value)
  }

  onScopeDispose(() => {
    isClosed = true
    if (!isUnsaved()) return stop()
    waitingSaves.set(id.value, stop)
    void Promise.resolve(lastSaves.get(id.value)).then(() => saveError.value === null && stop())
  })
}

function createOpening(
  { state, cancelSave }: Saving,
  leave: () => Promise<void>,
  show: (task: Task | null, draft: TaskForm | null) => void,
) {
  const tasks = useTasks()
  /** The form does not hold the wanted task yet, so it must not be edited or run. */
  const isLoading = ref(false)
  const reads = createReads()
  const isUnsaved = (): boolean => state.value === 'edited' || state.value === 'saving'

  /**
   * Loads a stored task into the form, including its unsaved draft. If `taskId` is null, opens a new task.
   * @param isForImport whether an import is about to fill the new task. An existing draft is then set aside.
   */
  async function open(taskId: string | null, isForImport = false): Promise<void> {
    reads.outdate()
    cancelSave()
    // With nothing to wait for, a new task is there when the editor is first drawn.
    if (taskId === null && !isUnsaved() && !lastSaves.has(null)) return showOpened(null, isForImport)
    isLoading.value = true
    await reads.read(savedTask(taskId), (task) => showOpened(task, isForImport))
  }

  async function savedTask(taskId: string | null): Promise<Task | null> {
    if (isUnsaved()) await leave()
    cancelSave()
    if (lastSaves.has(taskId)) await lastSaves.get(taskId)
    return taskId === null ? null : tasks.get(taskId)
  }

  function showOpened(task: Task | null, isForImport: boolean): void {
    isLoading.value = false
    waitingSaves.get(task?.id ?? null)?.()
    if (task !== null || !isForImport) return show(task, loadDraft(task?.id ?? null, task && taskForm(task.spec)))
    setDraftAside()
    show(null, null)
  }

  return { isLoading, open }
}

/** Shows changes from another window or program, because a run uses the saved task and not this form. */
function followOtherChanges({ id, state, known }: Saving, file: EditedFile, show: (task: Task) => void): void {
  const tasks = useTasks()
  const listed = (): Task | undefined => tasks.rows.find(({ task }) => task.id === id.value)?.task
  const reads = createReads()
  watch([id, known, file.base], reads.outdate, { flush: 'sync' })
  // A new base is compared too: the file can change again before the reply to a save arrives.
  watch([() => listed()?.file?.version ?? listed()?.updatedAt, file.base], async ([version]) => {
    const [taskId, before, base] = [id.value, known.value, file.base.value]
    const { isFileLost } = file.shown
    if (version !== undefined) isFileLost.value = false
    if (taskId === null || version === base?.version || (version !== undefined && state.value !== 'saved')) return
    const answer = tasks.get(taskId).catch(() => null)
    await reads.read(answer, (task) => {
      if (task === null) return void (isFileLost.value = base !== undefined && listed() === undefined)
      const isChanged =
        task.file === undefined ? JSON.stringify(task.spec) !== before : task.file.version !== base?.version
      if (isChanged && state.value === 'saved') show(task)
    })
  })
}

/** Actions that write the file of the task, and then show what it contains. */
function fileActions(
  { id, state, queue, save, cancelSave }: Saving,
  file: EditedFile,
  spec: Readonly<Ref<TaskSpec | null>>,
  show: (task: Task) => void,
) {
  function write<T extends { task: Task }>(action: (id: string) => Promise<T>): Promise<T> {
    const taskId = id.value ?? ''
    cancelSave()
    return queue.run(async () => {
      const result = await action(taskId)
      removeDraft(taskId)
      if (id.value === taskId) show(result.task)
      return result
    })
  }
  return {
    saveText: async (text: string): Promise<void> =>
      void (await write(async (taskId) => ({ task: await file.save(taskId, { text }) }))),
    /** For a change that makes the project read a file of the task again. Problems are shown like those of any save. */
    saveAndShow: async (): Promise<void> => {
      await nextTick()
      const task = await save().catch(() => null)
      if (task?.id === id.value && state.value === 'saved') show(task)
    },
    /** Ends a conflict. Returns the paths of the copies that hold the other side. */
    resolve: async (keep: 'file' | 'edit'): Promise<string[]> =>
      (await write((taskId) => file.resolve(taskId, spec.value, keep))).copies,
  }
}

/** Saves the form as a task. Each save waits until the previous one has finished. */
function createSaving(form: TaskForm, spec: Readonly<Ref<TaskSpec | null>>, file: EditedFile) {
  const tasks = useTasks()
  const id = ref<string | null>(null)
  const state = ref<'new' | 'edited' | 'saving' | 'saved'>('new')
  const saveError = ref<AppError | null>(null)
  const saving = new SerialQueue()
  let timer: ReturnType<typeof setTimeout> | undefined
  /** The task as it was opened or last saved here, as JSON. */
  const known = ref('')
  /** For Undo. Null until a task is opened. */
  const edits = shallowRef<TaskEdits | null>(null)
  const taskEdits = useTaskEdits()

  const cancelSave = (): void => clearTimeout(timer)

  function keepDraft(): void {
    storeDraft(id.value, form)
    if (id.value !== null) file.markDraft(id.value)
  }

  function saveSoon(): void {
    clearTimeout(timer)
    timer = setTimeout(() => void save().catch(() => undefined), SAVE_AFTER_MS)
  }

  /** Makes sure that all changes are saved. Returns the id of the task, or null if the form is incomplete. */
  async function flush(): Promise<string | null> {
    await saving.settled()
    if (state.value === 'saved') return id.value
    return (await save())?.id ?? null
  }

  function save(): Promise<Task | null> {
    clearTimeout(timer)
    return saving.run(store)
  }

  /** Returns the stored task, or null if the form is incomplete. */
  async function store(): Promise<Task | null> {
    const complete = spec.value
    if (complete === null) return null
    const [former, own] = [id.value, edits.value]
    state.value = 'saving'
    try {
      const task =
        former === null
          ? await tasks.create(complete)
          : await (file.base.value === undefined
              ? tasks.update(former, complete)
              : file.save(former, { spec: complete }))
      file.follow(task)
      if (own !== null) taskEdits.saved(own, task)
      removeDraft(former)
      id.value = task.id
      known.value = JSON.stringify(task.spec)
      saveError.value = null
      if (state.value === 'saving') state.value = 'saved'
      else keepDraft() // the user has typed in the meantime
      return task
    } catch (error) {
      state.value = 'edited'
      saveError.value = asAppError(error)
      throw saveError.value
    }
  }

  return { id, state, saveError, known, edits, queue: saving, keepDraft, saveSoon, cancelSave, save, flush }
}
