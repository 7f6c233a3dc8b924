import { problem } from '../../../../shared/errors.ts'
import { msg } from '../../../../shared/messages/en/common.ts'
import { maskScript, unmaskedScript } from '../../../../shared/task/secrets/mask-script.ts'
import { MASK } from '../../../../shared/task/masking.ts'
import { maskColumns } from '../../../../shared/task/secrets/secret-columns.ts'
import { maskFields, secretKindOf, unmaskedFields } from '../../../../shared/task/secrets/secret-fields.ts'
import type { ScriptSpec } from '../../../../shared/task/script.ts'
import type { TransportSpec } from '../../../../shared/task/task.ts'
import { withAuthSecrets, withoutAuthSecrets } from '../connection/auth-form.ts'
import { isUnread, type DataRow } from '../data/data-form.ts'
import { withMonitorSecrets, withoutMonitorSecrets } from '../monitors/monitor-form.ts'
import { withCodeSecrets, withoutCodeSecrets } from '../step-code/draft-secrets.ts'
import type { TaskForm } from './task-form.ts'

/** Data files with more characters are left out of a draft. */
const MAX_CONTENT = 200_000

/**
 * The form as a draft in the browser may hold it.
 * @param saved what the store has. Other rows do not come back from there.
 */
export function formWithoutSecrets(form: TaskForm, saved = form): TaskForm {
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
    env: form.env.map(({ name, value }) => ({ name, value: /^•••(?:\(.*\))?$/.test(value) ? value : '' })),
    data: form.data.map((row) => withoutRows(row, saved.data)),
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
        stored?.data.find(({ name }) => name === row.name) ?? stored?.data.find(({ file }) => file === row.file),
      ),
    ),
  }
}

/** Leaves out a secret or large file. Its row then waits for it. The first accounts of a task lose only their secret columns. */
function withoutRows({ files: _, ...whole }: DataRow, saved: readonly DataRow[]): DataRow {
  // Nobody can tell the columns of a text that cannot be read.
  const row = whole.secret.length > 0 ? { ...whole, typed: undefined } : whole
  const { content, secret, format, file, delimiter } = row
  const text = row.waiting?.base64 ?? content
  if (text === null || (secret.length === 0 && text.length <= MAX_CONTENT)) return row
  // Masks would get the values of a stored row with the same name.
  if (text === content && text.length <= MAX_CONTENT && saved.every((one) => one.secret.length === 0)) {
    const data = { [format]: file, mode: 'auto' as const, content, secret, ...(delimiter && { delimiter }) }
    return { ...row, content: maskColumns(data).content! }
  }
  const lost = problem('', msg('file.notInDraft', { name: file }), msg('file.addAgain'))
  const rows = saved.some((one) => one.content === content) ? row.rows : 0
  return { ...row, rows, content: null, waiting: { problem: lost, base64: null } }
}

function withRows(row: DataRow, former: DataRow | undefined): DataRow {
  const { files, content = null, waiting } = former ?? {}
  if (row.content !== null || row.waiting?.base64) return { ...row, files }
  // A file that was never read or saved does not get the rows of the one that it replaces.
  if (row.waiting && (isUnread(row) || content === null))
    return { ...row, files, rows: 0, waiting: waiting ?? row.waiting }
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
