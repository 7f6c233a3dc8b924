import { problem } from '../../../../shared/errors.ts'
import { msg } from '../../../../shared/messages/en/common.ts'
import { maskScript, unmaskedScript } from '../../../../shared/task/secrets/mask-script.ts'
import { mapVariables, usedVariables } from '../../../../shared/environments/variables.ts'
import { MASK, renamedMask } from '../../../../shared/task/masking.ts'
import { isMask } from '../../../../shared/task/secrets/masked-values.ts'
import { maskEditedColumns, maskUnreadRows } from '../../../../shared/task/secrets/secret-columns.ts'
import { maskFields, secretKindOf, unmaskedFields } from '../../../../shared/task/secrets/secret-fields.ts'
import type { ScriptSpec } from '../../../../shared/task/script.ts'
import type { DataSpec, TransportSpec } from '../../../../shared/task/task.ts'
import { withAuthSecrets, withoutAuthSecrets } from '../connection/auth-form.ts'
import { isUnread, type DataRow } from '../data/data-form.ts'
import { withMonitorSecrets, withoutMonitorSecrets } from '../monitors/monitor-form.ts'
import { withCodeSecrets, withoutCodeSecrets } from '../step-code/draft-secrets.ts'
import type { Pair } from '../fields/pairs.ts'
import { knownName } from '../names/named-values.ts'
import { withNamedSecrets, withoutNamedSecrets } from './named-secrets.ts'
import type { TaskForm } from './task-form.ts'

/** Data files with more characters are left out of a draft. */
const MAX_CONTENT = 200_000

/**
 * The form as a draft in the browser may hold it.
 * @param saved what the store has. Other rows do not come back from there.
 */
export function formWithoutSecrets(whole: TaskForm, saved = whole): TaskForm {
  const form = withoutNamedSecrets(whole, saved)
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
    env: form.env.map((row) => ({ ...row, value: maskOf(row, saved.env) })),
    data: form.data.map((row) => withoutRows(row, saved.data)),
  }
}

/** The forms hold a secret that was typed until the page is loaded again. If it is saved, its mask names the stored one. */
function maskOf(row: Pair, saved: readonly Pair[]): string {
  if (row.value === '' || isMask(row.value)) return row.value
  const names = saved.filter(({ value }) => value === row.value).map(({ name }) => name.trim())
  return names.includes(knownName(row)) ? MASK : names[0] === undefined ? '' : renamedMask(names[0])
}

export function withSecrets(draft: TaskForm, stored: TaskForm | null): TaskForm {
  const form = withPlacedSecrets(withNamedSecrets(draft, stored), stored)
  return stored === null ? form : withMovedSecrets(form, draft, stored)
}

/** A project moves the secrets of requests and variables to `env` when it saves them. The forms follow when they get them back. */
function withMovedSecrets(form: TaskForm, draft: TaskForm, stored: TaskForm): TaskForm {
  const unknown = stored.env.filter(({ name }) => form.env.every((row) => row.name !== name))
  if (unknown.length === 0) return form
  const ofCode = [stored, ...stored.scenarios].flatMap(({ code }) => code.variables?.collection ?? [])
  const isMoved = ({ name, value }: Pair): boolean =>
    value === MASK && unknown.some((row) => row.name === name) && ofCode.every((row) => row.name !== name)
  const moved = new Set([form, ...form.scenarios].flatMap(({ vars }) => vars.filter(isMoved).map(({ name }) => name)))
  const added = new Set(usedVariables(form)).difference(new Set(usedVariables(draft))).union(moved)
  const result = mapVariables({ ...form }, (kind, name) => (moved.has(name) ? 'env' : kind)) as unknown as TaskForm
  const rest = (vars: readonly Pair[]): Pair[] => vars.filter((row) => !isMoved(row))
  return {
    ...result,
    vars: rest(form.vars),
    scenarios: result.scenarios.map((scenario) => ({ ...scenario, vars: rest(scenario.vars) })),
    env: [...form.env, ...unknown.filter(({ name }) => added.has(name))],
  }
}

function withPlacedSecrets(draft: TaskForm, stored: TaskForm | null): TaskForm {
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
    env: draft.env.map((row) => ({ ...row, value: row.value || valueOf(row.name) })),
    data: draft.data.map((row) =>
      withRows(
        row,
        stored?.data.find(({ name }) => name === row.name) ?? stored?.data.find(({ file }) => file === row.file),
      ),
    ),
  }
}

/** Leaves out a secret or large file. Its row then waits for it. Rows that are not saved lose only their secret columns. */
function withoutRows({ files: _, ...whole }: DataRow, saved: readonly DataRow[]): DataRow {
  const { content, secret, file, typed, columns } = whole
  const unread = typed && secret.length > 0 ? maskUnreadRows(typed.text, specOf(whole)) : (typed?.text ?? null)
  const row = { ...whole, typed: typed && unread !== null ? { ...typed, text: unread } : undefined }
  const text = row.waiting?.base64 ?? content
  if (text === null || (secret.length === 0 && text.length <= MAX_CONTENT)) return row
  const isSaved = saved.some((one) => one.content === content)
  const hasColumns = secret.every((name) => columns.some((column) => column.toLowerCase() === name.toLowerCase()))
  if (text === content && text.length <= MAX_CONTENT && !isSaved && hasColumns)
    return { ...row, content: maskEditedColumns(specOf(row), saved.map(specOf)) }
  const lost = problem('', msg('file.notInDraft', { name: file }), msg('file.addAgain'))
  return { ...row, rows: isSaved ? row.rows : 0, content: null, waiting: { problem: lost, base64: null } }
}

function specOf({ format, file, content, secret, delimiter }: DataRow): DataSpec {
  return { [format]: file, mode: 'auto', content: content ?? '', secret, ...(delimiter && { delimiter }) }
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
