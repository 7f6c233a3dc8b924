import { problem } from '../../../../shared/errors.ts'
import { msg } from '../../../../shared/messages/en/common.ts'
import { maskScript, unmaskedScript } from '../../../../shared/task/secrets/mask-script.ts'
import { MASK } from '../../../../shared/task/masking.ts'
import { maskFields, secretKindOf, unmaskedFields } from '../../../../shared/task/secrets/secret-fields.ts'
import type { ScriptSpec } from '../../../../shared/task/script.ts'
import type { TransportSpec } from '../../../../shared/task/task.ts'
import { draftKey as keyOf } from '../../stores/draft-key.ts'
import { withAuthSecrets, withoutAuthSecrets } from '../connection/auth-form.ts'
import { isUnread, type DataRow } from '../data/data-form.ts'
import { withMonitorSecrets, withoutMonitorSecrets } from '../monitors/monitor-form.ts'
import { withCodeSecrets, withoutCodeSecrets } from '../step-code/draft-secrets.ts'
import type { TaskForm } from './task-form.ts'
import { upgradeDraft } from './upgrade-draft.ts'
import { snapshotOf } from './form-history.ts'

/** Data files with more characters are left out of a draft. */
const MAX_CONTENT = 200_000

/** The id under which an unfinished new task is kept while an import uses the editor. */
const asideId = (n: number): string => `aside-${n}`

/** The drafts including their secrets, which localStorage does not get. Lost when the page is reloaded. */
const inMemory = new Map<string, TaskForm>()

/** Stores the form in the browser without its secrets. Unlike a saved task, a draft may be incomplete. */
export function storeDraft(id: string | null, form: TaskForm): void {
  inMemory.set(keyOf(id), { ...form })
  try {
    localStorage.setItem(keyOf(id), JSON.stringify(formWithoutSecrets(snapshotOf(form))))
  } catch {
    // If the storage is full or blocked, the draft is lost on reload. Nothing else breaks.
  }
}

/** @param stored the task as last saved, which provides the secrets and large files that a draft leaves out. */
export function loadDraft(id: string | null, stored: TaskForm | null): TaskForm | null {
  const draft = readDraft(id, stored)
  if (draft !== null || id !== null) return draft
  const last = asideId(countAside() - 1)
  const displaced = readDraft(last, null)
  if (displaced !== null) storeDraft(null, displaced)
  removeDraft(last)
  return displaced
}

/**
 * Sets the draft of a new task aside, so that an import does not overwrite it. The draft comes back for the next new
 * task after the imported one has been saved.
 */
export function setDraftAside(): void {
  const draft = readDraft(null, null)
  if (draft !== null) storeDraft(asideId(countAside()), draft)
  removeDraft(null)
}

function countAside(): number {
  let count = 0
  while (readDraft(asideId(count), null) !== null) count += 1
  return count
}

function readDraft(id: string | null, stored: TaskForm | null): TaskForm | null {
  try {
    const draft = JSON.parse(localStorage.getItem(keyOf(id)) ?? 'null') as Partial<TaskForm> | null
    return draft === null ? null : withSecrets(upgradeDraft(draft), inMemory.get(keyOf(id)) ?? stored)
  } catch {
    return null
  }
}

export function removeDraft(id: string | null): void {
  inMemory.delete(keyOf(id))
  try {
    localStorage.removeItem(keyOf(id))
  } catch {
    // Without storage there is no draft to remove.
  }
}

export function formWithoutSecrets(form: TaskForm): TaskForm {
  return {
    ...form,
    script: form.script && maskScript(form.script),
    transport: withoutKeys(form.transport),
    auth: withoutAuthSecrets(form.auth),
    ...withoutCodeSecrets({ ...form, steps: withoutStepSecrets(form) }),
    monitors: form.monitors.map(withoutMonitorSecrets),
    scenarios: form.scenarios.map((scenario) => ({
      ...scenario,
      transport: scenario.transport && withoutKeys(scenario.transport),
      auth: scenario.auth && withoutAuthSecrets(scenario.auth),
      ...withoutCodeSecrets({ ...scenario, steps: withoutStepSecrets(scenario) }),
      script: { ...scenario.script, env: scenario.script.env.map(({ name }) => ({ name, value: MASK })) },
    })),
    env: form.env.map(({ name }) => ({ name, value: '' })),
    data: form.data.map(withoutRows),
  }
}

export function withSecrets(draft: TaskForm, stored: TaskForm | null): TaskForm {
  const valueOf = (name: string): string => stored?.env.find((row) => row.name === name)?.value ?? ''
  return {
    ...draft,
    script: draft.script && {
      ...draft.script,
      ...(unmaskedScript({ ...draft.script }, stored?.script ?? {}) as Partial<ScriptSpec>),
    },
    transport: withKeys(draft.transport, stored?.transport),
    auth: withAuthSecrets(draft.auth, stored?.auth),
    ...withCodeSecrets({ ...draft, steps: withStepSecrets(draft, stored?.steps) }, stored),
    monitors: draft.monitors.map((one) => withMonitorSecrets(one, stored?.monitors ?? [])),
    scenarios: draft.scenarios.map((scenario) => {
      const former = stored?.scenarios.find(({ name }) => name === scenario.name)
      return {
        ...scenario,
        transport: scenario.transport && withKeys(scenario.transport, former?.transport),
        auth: scenario.auth && withAuthSecrets(scenario.auth, former?.auth ?? undefined),
        ...withCodeSecrets({ ...scenario, steps: withStepSecrets(scenario, former?.steps) }, former),
        script: {
          ...scenario.script,
          env: scenario.script.env.map((row) => former?.script.env.find(({ name }) => name === row.name) ?? row),
        },
      }
    }),
    env: draft.env.map(({ name, value }) => ({ name, value: value === '' ? valueOf(name) : value })),
    data: draft.data.map((row) =>
      withRows(
        row,
        stored?.data.find(({ name }) => name === row.name),
      ),
    ),
  }
}

/** Leaves out a secret or large file. Its row then waits for it. */
function withoutRows({ files: _, ...row }: DataRow): DataRow {
  const text = row.waiting?.base64 ?? row.content
  if (text === null || (row.secret.length === 0 && text.length <= MAX_CONTENT)) return row
  const lost = problem('', msg('file.notInDraft', { name: row.file }), msg('file.addAgain'))
  return { ...row, content: null, waiting: { problem: lost, base64: null } }
}

function withRows(row: DataRow, former: DataRow | undefined): DataRow {
  const { files, content = null, waiting } = former ?? {}
  if (row.content !== null || row.waiting?.base64) return { ...row, files }
  // A file that was never read does not get the rows of the one that it replaces.
  if (row.waiting && (isUnread(row) || content === null)) return { ...row, files, waiting: waiting ?? row.waiting }
  return { ...row, files, content, waiting: undefined }
}

function withoutStepSecrets({ steps }: Pick<TaskForm, 'steps'>): TaskForm['steps'] {
  return steps.map((step) => ({ ...step, auth: step.auth && withoutAuthSecrets(step.auth) }))
}

function withStepSecrets({ steps }: Pick<TaskForm, 'steps'>, stored: TaskForm['steps'] = []): TaskForm['steps'] {
  return steps.map((step) => ({
    ...step,
    auth: step.auth && withAuthSecrets(step.auth, stored.find(({ name }) => name === step.name)?.auth ?? undefined),
  }))
}

/** Fields with a public part are masked; the other secrets are left out. */
function withoutKeys(transport: TransportSpec): TransportSpec {
  const kept = Object.entries(transport).filter(([name]) => !isLeftOut(name))
  return maskFields('transport', Object.fromEntries(kept) as TransportSpec)
}

function withKeys(draft: TransportSpec, stored: TransportSpec | null | undefined): TransportSpec {
  const leftOut = Object.entries(stored ?? {}).filter(([name]) => isLeftOut(name))
  return { ...unmaskedFields('transport', draft, stored ?? {}), ...Object.fromEntries(leftOut) }
}

function isLeftOut(name: string): boolean {
  const kind = secretKindOf('transport', name)
  return kind !== undefined && kind.part === undefined
}
