import { nextTick, ref, watch, type Ref } from 'vue'
import type { AppError } from '../../../shared/errors.ts'
import { SerialQueue } from '../../../shared/serial-queue.ts'
import type { Task, TaskSpec } from '../../../shared/task/task.ts'
import { asAppError } from '../stores/bridge.ts'
import { useTasks } from '../stores/tasks.ts'
import { loadDraft, removeDraft, setDraftAside, storeDraft } from './draft-storage.ts'
import { emptyForm, taskForm, type TaskForm } from './task-form.ts'

const SAVE_AFTER_MS = 600

/**
 * Loads tasks into the form and saves every change. A change is stored at once as a draft in the browser. A moment
 * later the task itself is saved, if the form is complete.
 * @param spec the parsed form, or null while the form is incomplete.
 * @param onOpen called when another task has been loaded into the form.
 */
export function createAutosave(form: TaskForm, spec: Readonly<Ref<TaskSpec | null>>, onOpen: () => void) {
  const tasks = useTasks()
  const { id, state, saveError, known, saveSoon, cancelSave, flush } = createSaving(form, spec)
  let isOpening = false
  /** The form shows an earlier draft of a stored task, and the user has not changed it since. */
  let isOldDraft = false

  watch(form, () => {
    if (isOpening) return
    isOldDraft = false
    state.value = 'edited'
    storeDraft(id.value, form)
    saveSoon()
  })

  // Show changes from another window, because a run uses the stored task and not this form.
  watch(
    () => tasks.rows.find(({ task }) => task.id === id.value)?.task.updatedAt,
    () => void showOtherChanges().catch(() => undefined),
  )

  async function showOtherChanges(): Promise<void> {
    const [taskId, before] = [id.value, known.value]
    if (taskId === null || state.value !== 'saved') return
    const task = await tasks.get(taskId)
    const isUntouched = id.value === taskId && known.value === before && state.value === 'saved'
    if (isUntouched && JSON.stringify(task.spec) !== known.value) show(task, null)
  }

  /**
   * Loads a stored task into the form, including its unsaved draft. If `taskId` is null, opens a new task.
   * @param isForImport whether an import is about to fill the new task. An existing draft is then set aside.
   */
  async function open(taskId: string | null, isForImport = false): Promise<void> {
    if (state.value === 'edited' || state.value === 'saving') await leave()
    cancelSave()
    if (taskId === null && isForImport) {
      setDraftAside()
      return show(null, null)
    }
    const task = taskId === null ? null : await tasks.get(taskId)
    show(task, loadDraft(taskId, task === null ? null : taskForm(task.spec)))
  }

  function show(task: Task | null, draft: TaskForm | null): void {
    id.value = task?.id ?? null
    known.value = JSON.stringify(task?.spec ?? null)
    saveError.value = null
    isOpening = true
    isOldDraft = task !== null && draft !== null
    Object.assign(form, draft ?? (task === null ? emptyForm() : taskForm(task.spec)))
    onOpen()
    void nextTick(() => (isOpening = false))
    state.value = draft !== null ? 'edited' : task === null ? 'new' : 'saved'
  }

  /**
   * Saves the changes before the task is closed. Changes that cannot be saved stay in the draft. An old draft that the
   * user has only looked at is not saved, because it could overwrite newer changes to the task.
   */
  async function leave(): Promise<void> {
    if (!isOldDraft) await flush().catch(() => null)
  }

  return { id, state, saveError, open, leave, flush, keepDraft: () => storeDraft(id.value, form) }
}

/** Saves the form as a task. Each save waits until the previous one has finished. */
function createSaving(form: TaskForm, spec: Readonly<Ref<TaskSpec | null>>) {
  const tasks = useTasks()
  const id = ref<string | null>(null)
  const state = ref<'new' | 'edited' | 'saving' | 'saved'>('new')
  const saveError = ref<AppError | null>(null)
  const saving = new SerialQueue()
  let timer: ReturnType<typeof setTimeout> | undefined
  /** The task as it was opened or last saved here, as JSON. */
  const known = ref('')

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
    const former = id.value
    state.value = 'saving'
    try {
      const task = former === null ? await tasks.create(complete) : await tasks.update(former, complete)
      removeDraft(former)
      id.value = task.id
      known.value = JSON.stringify(task.spec)
      saveError.value = null
      if (state.value === 'saving') state.value = 'saved'
      else storeDraft(task.id, form) // the user has typed in the meantime
      return task
    } catch (error) {
      state.value = 'edited'
      saveError.value = asAppError(error)
      throw saveError.value
    }
  }

  return { id, state, saveError, known, saveSoon, cancelSave: () => clearTimeout(timer), flush }
}
