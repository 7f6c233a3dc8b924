import { isSame } from '../../../../shared/plain-input.ts'
import { mapStrings } from '../../../../shared/records.ts'
import { defaultTaskSpec } from '../../../../shared/task/schema/task-schema.ts'
import type { TaskSpec, TransportSpec } from '../../../../shared/task/task.ts'
import { COPIED } from '../../composables/reimport.ts'
import type { Pasted } from '../../stores/tasks.ts'
import type { AuthForm } from '../connection/auth-form.ts'
import type { NamedForm } from '../names/name-lists.ts'
import { allNodes } from '../steps/flow-form.ts'
import type { StepsForm } from '../steps/step-form.ts'
import { copy, paste } from '../tree/node-edits.ts'

/** What becomes of requests that are pasted into a task. */

export const VALUE_LISTS = ['vars', 'env', 'draw', 'data', 'rateLimits'] as const

export function isCopied({ format, whole, spec }: Pasted): boolean {
  return whole !== true && (COPIED.includes(format) || (format === 'vegeta' && (spec.steps ?? spec.data) === undefined))
}

/** Whether an import takes nothing from a task but the request into which it is pasted. If not, it is a task of its own. */
export function fitsInto(form: NamedForm, pasted: Pasted, workload: StepsForm = form): boolean {
  const { spec, whole } = pasted
  if (isCopied(pasted)) return true
  if (whole === true || (spec.script ?? spec.scenarios) !== undefined || workload.stepwise) return false
  return VALUE_LISTS.every((list) => {
    const added = new Map<string, unknown>(Object.entries(spec[list] ?? {}))
    return form[list].every((row) => !added.has(row.name) || ('value' in row && row.value === added.get(row.name)))
  })
}

/** The import does not know the task, so it has taken the names of its values for text. */
export function withKnownVariables(spec: TaskSpec, data: readonly { name: string }[]): TaskSpec {
  const groups = ['vars', 'draw', 'step', ...data.map(({ name }) => name)].map((one) => RegExp.escape(one)).join('|')
  const escaped = new RegExp(String.raw`\{\{'\{\{'\}\}(?=\s*(?:raw |json )?(?:${groups})\.[\w.-]+\s*\}\})`, 'g')
  return mapStrings(spec, (text) => text.replace(escaped, '{{'))
}

/** The first request replaces that of a step, and the others follow it as new steps. */
export function fillStep(form: StepsForm, index: number, imported: StepsForm & { auth: AuthForm }): void {
  if (imported.auth.type !== 'none') for (const one of imported.steps) one.auth ??= { ...imported.auth }
  const [step, { request, auth }] = [form.steps[index]!, imported.steps[0]!]
  Object.assign(step, { request }, auth !== null && { auth })
  // These describe the former request, and `server` would send the new one there.
  for (const field of ['base', 'server', 'body', 'added', 'given'] as const) delete step.postman?.[field]
  const nodes = imported.flow.iterations.children.slice(1)
  if (nodes.length === 0) return
  const parent = allNodes(form.flow).find(({ children }) => children.some((node) => node.step === index))!
  const next = parent.children.findIndex((node) => node.step === index) + 1
  paste({ form, parent, index: next }, copy({ form: imported, parent: imported.flow.iterations, index: 1, nodes }))
}

/** The connection settings that differ from the defaults. */
export function givenSettings(transport: TransportSpec): [string, unknown][] {
  const others = defaultTaskSpec('').transport
  return Object.entries(transport).filter(([name, value]) => !isSame(value, others[name as keyof TransportSpec]))
}

/** The names of the connection settings that an import has, but that are not in force. */
export function settingsLacking(inForce: TransportSpec, { spec }: Pasted): string[] {
  return givenSettings(spec.transport).flatMap(([name, value]) =>
    isSame(value, Reflect.get(inForce, name)) ? [] : name,
  )
}
