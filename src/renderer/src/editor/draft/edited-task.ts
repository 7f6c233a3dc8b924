import { MASK } from '../../../../shared/task/masking.ts'
import { shallowRef } from 'vue'
import type { Input, TaskEdit } from '../../../../shared/contract/contract.ts'
import { parseWrittenTask } from '../../../../shared/environments/written-task.ts'
import { asAppError, inputError, type AppError, type Problem } from '../../../../shared/errors.ts'
import { readYaml } from '../../../../shared/task-text/read-yaml.ts'
import { isMask } from '../../../../shared/task/secrets/masked-values.ts'
import type { Task, TaskSpec } from '../../../../shared/task/task.ts'
import { type ScreenBridge } from '../../stores/bridge.ts'
import { EditedDocument } from '../../stores/documents/document.ts'
import { isEqual } from '../../stores/documents/merge.ts'
import type { Base, Resolved, Saved, Stored } from '../../stores/documents/source.ts'
import { draftKey } from '../../stores/draft-key.ts'
import type { useEnvironments } from '../../stores/environments.ts'
import type { useTasks } from '../../stores/tasks.ts'
import { keepWaiting, type DataRow } from '../data/data-form.ts'
import type { Pair } from '../fields/pairs.ts'
import { undecidedIn } from '../removals/removals.ts'
import { formWithoutSecrets, withSecrets } from './form-secrets.ts'
import { textsWithSavedSecrets } from './named-secrets.ts'
import { taskForm, type TaskForm } from './task-form.ts'
import { mergeForms } from './task-merge.ts'
import type * as TaskText from './task-text.ts'
import { parseForm, rebased, taskValue, type TaskValue } from './task-value.ts'
import { maskText, unmaskText } from './text-secrets.ts'
import { takeEarlierDraft, upgradeDraft } from './upgrade-draft.ts'

export interface TaskStores {
  bridge: ScreenBridge
  tasks: ReturnType<typeof useTasks>
  environments: ReturnType<typeof useEnvironments>
}

let texts: typeof TaskText | undefined

/** To be awaited before a task with a typed text is opened, merged or written. */
export async function loadTexts(): Promise<void> {
  texts ??= await import('./task-text.ts')
}

/** A task as a document, whether it is new, stored, in a cluster or in a file. */
export class EditedTask {
  readonly document: EditedDocument<TaskValue>
  /** Null until a new task is saved. A task that is gone gets that of its copy. */
  readonly id = shallowRef<string | null>(null)
  /** Null unless it has a file. */
  readonly path = shallowRef<string | null>(null)
  /** The text that was applied last, and the text of the task that it has become. */
  readonly applied = shallowRef<{ text: string; result: string } | null>(null)
  readonly #stores: TaskStores
  readonly #ofDrafts = new WeakSet<TaskValue>()

  /** @param task null if it is new, or cannot be read. */
  constructor(stores: TaskStores, id: string | null, task: Task | null) {
    this.#stores = stores
    this.id.value = id
    this.document = new EditedDocument<TaskValue>(
      {
        key: () => draftKey(this.id.value),
        read: () => this.#read(),
        write: (value, base) => this.#write(value, base),
        resolve: (keep, mine, theirs) => this.#resolve(keep === 'mine' && theirs !== null ? 'edit' : 'saved', mine),
        restore: () => stores.tasks.restore(this.id.value!).catch(nullIfLost),
        isComplete: (value) => value.typed !== null || this.#specOf(value) !== null,
        merge: (base, mine, theirs) => this.#merge(base, mine, theirs),
        withoutSecrets: (value) => this.#withoutSecrets(value),
        withSecrets: (draft, stored) => this.#withSecrets(draft, stored),
        storedTexts: (value) => [
          value.typed?.from ?? '',
          value.wording ?? '',
          ...textsWithSavedSecrets(value, this.document.base.written),
        ],
        takeEarlierDraft: () => takeEarlierDraft(id, task),
      },
      task === null ? { value: taskValue(null), version: null } : this.#stored(task),
    )
  }

  /** The file that a conflict is about: one with rows, if only that has changed. Null unless the task has a file. */
  get changedPath(): string | null {
    const [before, theirs] = [this.document.base.value, this.document.theirs?.value]
    const isChanged = (row: DataRow): boolean => before.data.some((one) => one.file === row.file && !isEqual(one, row))
    const rows = theirs?.wording === before.wording ? theirs.data.find(isChanged) : undefined
    return this.path.value && (rows?.file ?? this.path.value)
  }

  async #read(): Promise<Stored<TaskValue> | null> {
    const task = await this.#stores.tasks.get(this.id.value!).catch(nullIfLost)
    if (this.document.value.typed !== null) await loadTexts()
    return task && this.#stored(task)
  }

  #stored(task: Task): Stored<TaskValue> {
    this.id.value = task.id
    this.path.value = task.file?.path ?? null
    return { value: taskValue(task), version: task.version }
  }

  #specOf(value: TaskValue): TaskSpec | null {
    const parsed = parseForm(value, this.#stores.environments.all)
    return parsed.ok && undecidedIn(value).length === 0 ? parsed.value : null
  }

  /** The text of its file, or else its forms as text. */
  #textOf(value: TaskValue, stored = this.document.base.value): string {
    return stored.wording ?? texts?.textOfForm(value, this.#stores.environments.all) ?? ''
  }

  #merge(base: TaskValue, mine: TaskValue, theirs: TaskValue): TaskValue | null {
    const merged = mergeForms(base, mine, theirs, this.#ofDrafts.has(base))
    if (merged?.typed == null) return merged
    const from = this.#textOf(merged, theirs)
    const text = rebased(merged.typed, from)
    return text === null ? null : { ...merged, typed: text === from ? null : { text, from } }
  }

  /** Writes the forms or the typed text, whichever is valid. The text of a file lacks the forms until they are written. */
  async #write(value: TaskValue, base: Base<TaskValue>): Promise<Saved<TaskValue>> {
    const forms = { ...value, typed: null }
    const spec = isEqual(forms, base.written) ? null : this.#specOf(value)
    if (value.typed !== null) await loadTexts()
    const text = value.typed && rebased(value.typed, this.#textOf(value))
    const ways = [
      ...(text !== null && base.value.wording === null ? [() => this.#applyText(text, value, base)] : []),
      ...(spec === null ? [] : [() => this.#writeForms(spec, value, base)]),
      ...(text !== null && base.value.wording !== null ? [() => this.#writeText(text, value, base)] : []),
    ]
    let refusal: AppError | undefined
    for (const way of ways)
      try {
        return await way()
      } catch (error) {
        if (asAppError(error).code !== 'bad-input') throw error
        refusal = base.value.wording === null ? (refusal ?? asAppError(error)) : asAppError(error)
      }
    if (refusal !== undefined) throw refusal
    return base
  }

  async #writeForms(spec: TaskSpec, sent: TaskValue, base: Base<TaskValue>): Promise<Saved<TaskValue>> {
    const { wording } = sent
    const edit = editOf(sent, base.version)
    // Undo has crossed a change of the text. The forms are written on top of it, because it lacks linked files.
    const isReworded = wording !== null && wording !== base.written.wording && wording !== base.value.wording
    const reworded = isReworded
      ? await this.#update({ text: wording, ...edit }, base.version).catch(nullIfRefused)
      : null
    const task = await (this.id.value === null
      ? this.#stores.tasks.create(spec)
      : this.#update(
          { spec, ...(reworded ? editOf(sent, reworded.version) : edit) },
          reworded?.version ?? base.version,
        ))
    const amend = (value: TaskValue): TaskValue => ({
      ...value,
      wording: value.wording ?? task.file?.text ?? null,
      // The saved version has each secret under its new name.
      ...(value === sent && { masksOf: task.version, env: value.env.map(withPlainMask) }),
    })
    return { ...this.#stored(task), amend, written: { ...amend(sent), typed: null } }
  }

  async #writeText(text: string, sent: TaskValue, base: Base<TaskValue>): Promise<Saved<TaskValue>> {
    await readYaml(text, 'YAML')
    const stored = this.#stored(await this.#update({ text }, base.version))
    const result = stored.value.wording ?? text
    const amend = this.#takeText(text, sent, base.written, stored.value, result)
    this.document.beforeUse?.()
    const now = this.document.value
    if (now.typed === null || amend(now) !== now) return { ...stored, amend, written: stored.value }
    // Unsaved forms have changed the same. They keep their base, so the file is a conflict for them like any other.
    return { ...base, amend: (value) => ({ ...value, typed: typedSince(sent, value, result) }) }
  }

  /** Without a file, a text is only another way to fill the forms. */
  async #applyText(text: string, sent: TaskValue, base: Base<TaskValue>): Promise<Saved<TaskValue>> {
    const parsed = parseWrittenTask(await readYaml(text, 'YAML'), this.#stores.environments.all)
    if (!parsed.ok) throw refusalOf(parsed.problems)
    const read = { ...sent, ...taskForm(parsed.value), removed: [], typed: null }
    keepWaiting(read.data, sent.data)
    return { ...base, amend: this.#takeText(text, sent, sent, read, this.#textOf(read)) }
  }

  /**
   * Returns the change by which the forms take over a text. What has been typed since stays. It changes nothing
   * if the forms have changed the same.
   * @param before the forms that the text began from.
   * @param result the text of the task with the forms `read`.
   */
  #takeText(text: string, sent: TaskValue, before: TaskValue, read: TaskValue, result: string) {
    this.applied.value = { text, result }
    return (value: TaskValue): TaskValue => {
      if (value.typed === null) return value
      const own = { ...value, typed: null }
      const forms = isEqual(own, { ...before, typed: null }) ? read : mergeForms(before, own, read)
      return forms === null ? value : { ...forms, typed: typedSince(sent, value, result) }
    }
  }

  #update(edit: TaskEdit, version: string | null): Promise<Task> {
    return this.#stores.bridge.invoke('task.update', { ...edit, id: this.id.value!, version: version ?? '' })
  }

  /** Changes of the forms that a typed text lacks get a copy of their own. */
  async #resolve(keep: Input<'task.resolve'>['keep'], mine: TaskValue): Promise<Resolved<TaskValue>> {
    const { typed } = mine
    const withForms = typed && this.path.value === null ? rebased(typed, this.#textOf(mine)) : null
    const hasForms = !isEqual({ ...mine, typed: null }, this.document.base.written)
    const edits: TaskEdit[] = typed === null ? [] : [{ text: withForms ?? typed.text }]
    if (typed === null || (withForms === null && hasForms)) {
      const parsed = parseForm(mine, this.#stores.environments.all)
      if (!parsed.ok) throw refusalOf(parsed.problems)
      edits.push({ spec: parsed.value })
    }
    const [{ bridge }, own] = [this.#stores, { ...editOf(mine, null), id: this.id.value! }]
    const { task, copies } = await bridge.invoke('task.resolve', { ...edits[0], ...own, keep })
    const more = edits[1] && (await bridge.invoke('task.resolve', { ...edits[1], ...own, keep: 'saved' }))
    return { ...this.#stored(task), copies: [...copies, ...(more?.copies ?? [])] }
  }

  #withoutSecrets(value: TaskValue): TaskValue {
    const typed = value.typed && { text: maskText(value.typed.text), from: maskText(value.typed.from) }
    const saved = this.document.base.written
    const form = formWithoutSecrets(value, saved)
    return { ...value, ...form, typed, wording: null, masksOf: masksOfDraft(value, form, saved) }
  }

  #withSecrets(draft: Partial<TaskValue>, stored: TaskValue): TaskValue {
    const { typed = null, masksOf = stored.masksOf } = draft
    const form = withSecrets(upgradeDraft(draft), stored)
    const value = { removed: [], ...form, typed: null, wording: stored.wording, masksOf }
    const known = typed === null ? '' : this.#textOf(value, stored)
    const whole = {
      ...value,
      typed: typed && { text: unmaskText(typed.text, known), from: unmaskText(typed.from, known) },
    }
    this.#ofDrafts.add(whole)
    return whole
  }
}

/**
 * The version whose secrets the masks of a draft stand for. Those that the draft has added stand for the saved ones, also after
 * Undo or an edit during a write, unless the forms have brought back a secret that is replaced or renamed there.
 */
function masksOfDraft(value: TaskValue, draft: TaskForm, saved: TaskValue): string | null {
  const isSaved = (row: Pair): boolean => !isMask(row.value) || saved.env.some((one) => isEqual(one, row))
  const hasAdded = draft.env.some((row, i) => isMask(row.value) && row.value !== value.env[i]!.value)
  return hasAdded && value.env.every(isSaved) ? saved.masksOf : value.masksOf
}

/** The text that was typed while that of `sent` became the text `result`. */
function typedSince(sent: TaskValue, { typed }: TaskValue, result: string): TaskValue['typed'] {
  return typed === null || typed.text === sent.typed?.text ? null : { text: typed.text, from: result }
}

/** Says which version the masks of a value come from, unless it is the one that is replaced. */
function editOf({ masksOf }: TaskValue, version: string | null): TaskEdit {
  return masksOf === null || masksOf === version ? {} : { secretsOf: masksOf }
}

function refusalOf(problems: readonly Problem[]): AppError {
  return inputError(problems as [Problem, ...Problem[]])
}

/** For a task that was deleted, or whose file is broken. */
export function nullIfLost(error: unknown): null {
  return asAppError(error).code === 'not-found' ? null : nullIfRefused(error)
}

function nullIfRefused(error: unknown): null {
  if (asAppError(error).code !== 'bad-input') throw error
  return null
}

function withPlainMask<Row extends { value: string }>(row: Row): Row {
  return row.value.startsWith(`${MASK}(`) ? { ...row, value: MASK } : row
}
