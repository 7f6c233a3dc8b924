import { partNamedBy } from '../../../../shared/task/thresholds/group-duration.ts'
import { metricParts, renameInThresholds, type ThresholdRow } from '../checks/threshold-form.ts'
import { deepCopy } from '../fields/deep-copy.ts'
import { freeName } from '../fields/free-name.ts'
import {
  isActionKind,
  allNodes,
  flowForm,
  flowNode,
  isBlock,
  isSection,
  nodesIn,
  stepsOf,
  type BlockKind,
  type FlowNode,
  type NodeKind,
} from '../steps/flow-form.ts'
import type { StepForm, StepsForm } from '../steps/step-form.ts'
import {
  canHaveSteps,
  followTree,
  makeStepwise,
  namesIn,
  stepBeside,
  namesKnownAt,
  subjectNames,
} from '../steps/step-order.ts'

/** Edits of the blocks and steps in the tree. Those that add or move nodes return them. */

/** A place between the children of a node. */
export interface Position {
  form: StepsForm
  parent: FlowNode
  index: number
}

/** Neighbouring children of a node, from `index` on. */
export interface NodeRange extends Position {
  nodes: FlowNode[]
}

/** Nodes on the clipboard, with the steps that they refer to by index. */
export interface CopiedNodes {
  nodes: FlowNode[]
  steps: Map<number, StepForm>
  thresholds: ThresholdRow[]
}

export function canHold(parent: NodeKind, child: NodeKind): boolean {
  if (parent === 'choose' || child === 'choice') return parent === 'choose' && child === 'choice'
  if (['parallel', 'setup', 'user', 'refresh', 'leave', 'teardown'].includes(parent)) return child === 'step'
  return parent !== 'step' && !isActionKind(parent) && (child === 'step' || isBlock(child))
}

export function fits({ form, parent }: Position, kinds: readonly NodeKind[]): boolean {
  return canHaveSteps(form) && kinds.every((kind) => canHold(parent.kind, kind))
}

export function kindsOf({ nodes }: { nodes: readonly FlowNode[] }): NodeKind[] {
  return nodes.map(({ kind }) => kind)
}

/** The position after the last child of a node, but before its `else`. */
export function endOf(form: StepsForm, parent: FlowNode): Position {
  return { form, parent, index: parent.children.filter(({ kind }) => kind !== 'else').length }
}

export function insert({ form, parent, index }: Position, nodes: FlowNode[]): FlowNode[] {
  makeStepwise(form)
  parent.children.splice(index, 0, ...nodes)
  followTree(form)
  return nodes
}

export function canWrap(range: NodeRange, kind: BlockKind): boolean {
  return fits(range, [kind]) && range.nodes.every((node) => canHold(kind === 'choose' ? 'choice' : kind, node.kind))
}

const FIRST_VALUES = {
  pause: '1s',
  pauseUntil: '30s',
  rateLimit: '',
  set: 'value',
  append: '',
  count: 'number',
  put: 'items',
  take: 'items',
  code: '',
}

/** Puts nodes into a new block. Without nodes, adds an empty one. */
export function wrap(range: NodeRange, kind: BlockKind): FlowNode[] {
  const { form, parent, index, nodes } = range
  const children = parent.children.splice(index, nodes.length)
  const added = flowNode(kind, { children: kind === 'choose' ? choicesOf(children) : children })
  insert(range, [added])
  const block = allNodes(form.flow).find(({ id }) => id === added.id)!
  const latest = namesKnownAt(form, block).at(-1)
  const subject = latest === undefined ? '' : `step.${latest}`
  if (kind === 'transaction') block.value = freeName('transaction 1', namesIn(form))
  if (isActionKind(kind)) block.value = FIRST_VALUES[kind]
  if (kind === 'put') block.settings = { value: subject && `{{${subject}}}` }
  if (kind === 'append') block.value = subject
  if (kind === 'take') block.settings = { as: 'item' }
  if (kind === 'repeat') block.value = '2'
  if (kind === 'forEach') Object.assign(block, { value: subject, as: 'item' })
  if (kind === 'if' || kind === 'until' || kind === 'while') block.condition = { subject, operator: '==', value: '' }
  return [block]
}

/** One choice for each node, and at least two. */
function choicesOf(nodes: readonly FlowNode[]): FlowNode[] {
  return Array.from({ length: Math.max(nodes.length, 2) }, (_, i) =>
    flowNode('choice', { children: nodes.slice(i, i + 1) }),
  )
}

/** Replaces blocks by their content, including that of all their branches. */
export function unwrap({ form, parent, index, nodes }: NodeRange): FlowNode[] {
  const content = nodes
    .flatMap(({ children }) => children)
    .flatMap((child) => (child.kind === 'else' || child.kind === 'choice' ? child.children : [child]))
  withoutLostThresholds(form, () => parent.children.splice(index, nodes.length, ...content))
  return content
}

/** @param ranges several are parts of different sections. The copy then has a node for each section. */
export function copy(...ranges: NodeRange[]): CopiedNodes {
  const [{ form, nodes: only }] = ranges as [NodeRange]
  const nodes = ranges.length === 1 ? only : ranges.map((one) => flowNode(one.parent.kind, { children: one.nodes }))
  const steps = new Map(stepsOf(nodes).map((index) => [index, deepCopy(form.steps[index]!)]))
  return { nodes: deepCopy(nodes), steps, thresholds: [] }
}

/** Removes nodes, and the thresholds of the steps and transactions that go with them. */
export function cut(...ranges: NodeRange[]): CopiedNodes {
  const { form } = ranges[0]!
  const [copied, first] = [copy(...ranges), form.steps[0]]
  const thresholds = withoutLostThresholds(form, () => {
    for (const { parent, index, nodes } of ranges) parent.children.splice(index, nodes.length)
  })
  if (form.steps.length === 0) {
    const steps = [stepBeside(first)]
    Object.assign(form, { steps, flow: flowForm(steps), stepwise: false, stepOrder: 'sequence' })
  }
  return { ...copied, thresholds }
}

/** Returns the thresholds that the change has left without their step, transaction or recorded value. */
function withoutLostThresholds(form: StepsForm, change: () => void): ThresholdRow[] {
  const before = subjectNames(form)
  change()
  followTree(form)
  const after = new Set(subjectNames(form))
  const lost = before.filter((name) => !after.has(name)).flatMap((name) => [name, `${name} (files)`])
  const removed = form.thresholds.filter((row) => isAboutOneOf(lost, row))
  form.thresholds = form.thresholds.filter((row) => !removed.includes(row))
  return removed
}

function isAboutOneOf(names: readonly string[], { metric }: ThresholdRow): boolean {
  const named = partNamedBy(metricParts(metric).name)
  return names.some((name) => name !== '' && name === named)
}

/**
 * Inserts copies. Steps and transactions keep their names if these are free. Of several sections, only the iterations go
 * to the position, and the others to the end of the same section.
 */
export function paste(to: Position, copied: CopiedNodes): FlowNode[] {
  const { form } = to
  makeStepwise(form)
  const [nodes, thresholds, taken] = [deepCopy(copied.nodes), deepCopy(copied.thresholds), namesIn(form)]
  const own = [...[...copied.steps.values()].map(({ name }) => name), ...nodesIn(nodes).map(({ value }) => value)]
  const renamed = (former: string): string => {
    const name = former !== '' && !taken.includes(former) ? former : freeName(former || 'step 1', [...taken, ...own])
    renameInThresholds(thresholds, former, name)
    taken.push(name)
    return name
  }
  const indexes = new Map<number, number>()
  for (const [index, step] of copied.steps)
    indexes.set(index, form.steps.push({ ...deepCopy(step), name: renamed(step.name) }) - 1)
  for (const node of nodesIn(nodes)) {
    Object.assign(node, { id: 0, step: indexes.get(node.step) ?? -1 })
    if (node.kind === 'transaction') node.value = renamed(node.value)
  }
  form.thresholds.push(...thresholds)
  for (const { kind, children } of nodes)
    if (isSection(kind) && kind !== 'iterations') form.flow[kind].children.push(...children)
  const placed = insert(to, placedNodes(nodes))
  // Only neighbours, because a selection would include the former rows between them.
  return placed.length > 0 ? placed : nodes.at(-1)!.children
}

/** Those of some copied nodes that go to the position at which they are pasted. */
export function placedNodes(nodes: readonly FlowNode[]): FlowNode[] {
  return nodes.flatMap((node) => (node.kind === 'iterations' ? node.children : isSection(node.kind) ? [] : node))
}

export function canMove(range: NodeRange, to: Position): boolean {
  if (!fits(to, kindsOf(range)) || !canHaveSteps(range.form) || nodesIn(range.nodes).includes(to.parent)) return false
  if (
    to.form !== range.form ||
    to.parent === range.parent ||
    !/^(setup|user|refresh|leave|teardown)$/.test(to.parent.kind)
  )
    return true
  // A step that has several places cannot be one that is executed once.
  return range.nodes.every(({ step }) => allNodes(to.form.flow).filter((node) => node.step === step).length === 1)
}

/** Within one scenario. */
export function move(range: NodeRange, to: Position): FlowNode[] {
  const nodes = range.parent.children.splice(range.index, range.nodes.length)
  const isBehind = to.parent === range.parent && to.index > range.index
  return insert({ ...to, index: isBehind ? Math.max(to.index - nodes.length, range.index) : to.index }, nodes)
}

/** Whether nodes are nothing but steps, which may be grouped in transactions. */
export function isSequence(nodes: readonly FlowNode[]): boolean {
  return nodesIn(nodes).every(({ kind, disabled }) => kind === 'step' || (kind === 'transaction' && !disabled))
}

/** Copied nodes without their transactions, and without the thresholds of these. */
export function onlySteps({ nodes, steps, thresholds }: CopiedNodes): CopiedNodes {
  const lost = nodesIn(nodes).flatMap(({ kind, value }) => (kind === 'transaction' ? value : []))
  return { nodes: withoutTransactions(nodes), steps, thresholds: thresholds.filter((row) => !isAboutOneOf(lost, row)) }
}

function withoutTransactions(nodes: readonly FlowNode[]): FlowNode[] {
  return nodesIn(nodes).filter(({ kind }) => kind === 'step')
}

export function canBeOnce(form: StepsForm, nodes: readonly FlowNode[]): boolean {
  const steps = new Set(stepsOf(nodes))
  const places = allNodes(form.flow).filter(({ step }) => steps.has(step))
  // A recorded login often has parallel steps. They then follow each other.
  const isPlain = nodesIn(nodes).every(
    ({ kind, disabled }) => kind === 'step' || ((kind === 'transaction' || kind === 'parallel') && !disabled),
  )
  return form.stepwise && isPlain && steps.size > 0 && places.length === steps.size
}

/** Moves children of a node to a section that runs once. It cannot hold transactions, so it gets their steps. */
export function moveToSection(from: FlowNode, nodes: readonly FlowNode[], to: Position): FlowNode[] {
  const steps = withoutTransactions(nodes)
  withoutLostThresholds(to.form, () => {
    from.children = from.children.filter((child) => !nodes.includes(child))
    to.parent.children.splice(to.index, 0, ...steps)
  })
  return steps
}
