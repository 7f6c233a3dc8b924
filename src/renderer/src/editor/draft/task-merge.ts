import { isSecretHeader, isSecretName } from '../../../../shared/task/secret-names.ts'
import { serverOf } from '../../../../shared/task/secrets/mask-monitors.ts'
import { partsLeftOut } from '../../stores/documents/drafts.ts'
import { hasMask, isEqual, mergeValues } from '../../stores/documents/merge.ts'
import { deepCopy } from '../fields/deep-copy.ts'
import type { WorkloadForm } from '../scenarios/scenario-form.ts'
import { allNodes, numberNodes, stepName, type FlowNode } from '../steps/flow-form.ts'
import { formWithoutSecrets } from './form-secrets.ts'
import { specInput, type TaskForm } from './task-form.ts'
import type { TaskValue } from './task-value.ts'
import { maskText } from './text-secrets.ts'

/** A login, the rows of a file, and a monitor with its login make sense only as one side has written them. */
const WHOLES = ['auth', 'content', 'monitors']

/**
 * Merges the forms of a task. The typed text is mine, and the rest theirs. Null if the changes overlap.
 * @param isOfDraft the base has got its secrets from `theirs`, so any of them may be new.
 */
export function mergeForms(base: TaskValue, mine: TaskValue, theirs: TaskValue, isOfDraft = false): TaskValue | null {
  const rest = { typed: null, wording: theirs.wording, masksOf: theirs.masksOf, removed: [] }
  const [o, a, b] = [base, mine, theirs].map((one) => withStepNames({ ...one, ...rest }))
  if (movesSecret(base, mine, theirs, isOfDraft)) return null
  const merged = mergeValues(o!, a!, b!, WHOLES)
  if (merged === null) return null
  const [before, own, other, result] = [o!, a!, b!, merged].map(withStepIndexes)
  // A form has fields that its present settings hide, such as the body of another kind. A change must not end there.
  const isWhole =
    result && isEqual(specInput(result), mergeValues(specInput(before!), specInput(own!), specInput(other!), WHOLES))
  return isWhole ? { ...result, typed: mine.typed, removed: mine.removed ?? [] } : null
}

type NamedNode = FlowNode & { name?: string }

/** A flow refers to steps by their indexes, which mean something else on each side. */
function withStepNames(value: TaskValue): TaskValue {
  const copy = deepCopy(value)
  for (const { steps, flow } of workloadsOf(copy)) {
    for (const [i, step] of steps.entries()) step.name = stepName(steps, i)
    for (const node of allNodes(flow))
      Object.assign(node, { id: 0, step: -1 }, node.kind === 'step' && { name: steps[node.step]?.name })
    flow.lastId = 0
  }
  return copy
}

/** Null unless the flow has all steps, and no others. */
function withStepIndexes(value: TaskValue): TaskValue | null {
  const copy = deepCopy(value)
  for (const { steps, flow, stepwise } of workloadsOf(copy)) {
    const nodes: NamedNode[] = allNodes(flow).filter(({ kind }) => kind === 'step')
    for (const node of nodes) {
      node.step = steps.findIndex(({ name }) => name === node.name)
      delete node.name
    }
    const placed = new Set(nodes.map(({ step }) => step))
    if (placed.has(-1) || placed.size < steps.length || steps.length === 0) return null
    numberNodes(flow)
    if (!stepwise) steps[0]!.name = ''
  }
  return copy
}

function workloadsOf(form: TaskForm): WorkloadForm[] {
  return [form, ...form.scenarios]
}

/** Whether one side has a new secret, and the other has changed where it would go. Any mask of theirs may be new. */
function movesSecret(base: TaskValue, mine: TaskValue, theirs: TaskValue, isOfDraft: boolean): boolean {
  const hasNewSecret = (side: TaskValue): boolean => !secretsOf(side).isSubsetOf(secretsOf(base))
  const { text = '', from = '' } = mine.typed ?? {}
  const isNew = (part: string): boolean => !from.includes(part)
  // In a text, lines of theirs could come between a secret and its step.
  const hasTypedSecret = partsLeftOut(text, maskText(text)).some(({ line }) => isNew(line))
  if (hasTypedSecret && !isEqual(specInput(base), specInput(theirs))) return true
  const hasTypedServer = (text.match(/:\/\/[^\s/]+/g) ?? []).some(isNew)
  const mayHaveNewSecret = hasMask(specInput(theirs)) || (isOfDraft ? secretsOf(theirs).size > 0 : hasNewSecret(theirs))
  return (
    (hasNewSecret(mine) && hasMoved(base, theirs)) || (mayHaveNewSecret && (hasTypedServer || hasMoved(base, mine)))
  )
}

function secretsOf(form: TaskForm): Set<string> {
  const requests = workloadsOf(form).flatMap(({ steps }) => steps.map(({ request }) => request))
  const owners = [form, ...form.scenarios]
  const named = [
    ...[...owners, ...requests].flatMap(({ headers }) => headers).filter(({ name }) => isSecretHeader(name)),
    ...owners.flatMap(({ vars }) => vars).filter(({ name }) => isSecretName(name)),
  ]
  const hidden = partsLeftOut(form, formWithoutSecrets(form)).map(({ line }) => line)
  return new Set([...hidden, ...named.map(({ value }) => value)])
}

/** Whether a side sends to a new server, or one of its steps to another. */
function hasMoved(base: TaskForm, side: TaskForm): boolean {
  const before = serversOf(base)
  const known = new Set(before.values())
  return [...serversOf(side)].some(([step, server]) => !known.has(server) || (before.get(step) ?? server) !== server)
}

/** By step. A proxy and the addresses in a script count too. */
function serversOf(form: TaskForm): Map<string, string> {
  const inScript = Object.values(form.script?.modules ?? {}).flatMap((text) => text.match(/:\/\/[^\s/'"`]+/g) ?? [])
  const ofOwners = [form, ...form.scenarios].flatMap((owner): [string, string][] => {
    const name = owner === form ? '' : owner.name
    const vars = Object.fromEntries([...form.vars, ...owner.vars].map((row) => [row.name, row.value]))
    const ofSteps = owner.steps.map(({ request: { url } }, i): [string, string] => [
      `${name}/${stepName(owner.steps, i)}`,
      url && serverOf(url, { vars }),
    ])
    return [...ofSteps, [name, owner.transport?.proxy?.replace(/^.*@/, '') ?? '']]
  })
  return new Map([...ofOwners, ...inScript.map((one): [string, string] => [one, one])].filter(([, one]) => one !== ''))
}
