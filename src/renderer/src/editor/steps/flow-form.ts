import type { FlowBlock, FlowPart } from '../../../../shared/task/task.ts'
import { isAction } from '../../../../shared/task/steps/flow.ts'
import { filled } from '../fields/filled.ts'
import { limitNames } from '../load/rate-limit-form.ts'
import { conditionForm, conditionText, type ConditionForm } from './condition-form.ts'
import type { Code } from '../../../../shared/task/code.ts'
import { deepCopy } from '../fields/deep-copy.ts'

/** The order of execution as the editor holds it: a tree, also for tasks that need no `flow` in their file. */

export const SECTIONS = ['setup', 'user', 'refresh', 'iterations', 'leave', 'teardown'] as const
export const BLOCKS = ['transaction', 'repeat', 'if', 'until', 'while', 'forEach', 'choose', 'parallel'] as const
/** Blocks without children. */
export const ACTIONS = ['pause', 'pauseUntil', 'rateLimit', 'set', 'append', 'count', 'put', 'take', 'code'] as const
export type Section = (typeof SECTIONS)[number]
export type BlockKind = (typeof BLOCKS | typeof ACTIONS)[number]
/** `else` is the last child of its `if`. The children of `choose` are of the kind `choice`. */
export type NodeKind = Section | BlockKind | 'else' | 'choice' | 'step'

export interface FlowNode {
  /** Unique in its flow. 0 until {@link numberNodes} has seen the node. */
  id: number
  kind: NodeKind
  /** Index of the step, which several nodes can have; -1 for other kinds. */
  step: number
  /** As typed: the name of a transaction or of code, the number of repetitions, the list of a loop, or the weight of a choice. */
  value: string
  as: string
  limit: string
  /** Names of the data of which each round of a loop takes a new row. */
  nextRow?: string[] | undefined
  condition: ConditionForm | null
  /** Only for a transaction. */
  includePauses?: boolean | undefined
  /** Only for blocks. A step is disabled in all its places. */
  disabled: boolean
  children: FlowNode[]
  /** The other fields of a block without children, as typed. */
  settings?: Record<string, string>
  code?: Code
}

export type FlowForm = Record<Section, FlowNode> & { lastId: number }

export function flowNode(kind: NodeKind, fields: Partial<FlowNode> = {}): FlowNode {
  return {
    id: 0,
    kind,
    step: -1,
    value: '',
    as: '',
    limit: '',
    condition: null,
    disabled: false,
    children: [],
    ...fields,
  }
}

export function isSection(kind: string): kind is Section {
  return SECTIONS.includes(kind as Section)
}

export function isBlock(kind: string): kind is BlockKind {
  return isActionKind(kind) || BLOCKS.some((one) => one === kind)
}

export function isActionKind(kind: string): kind is (typeof ACTIONS)[number] {
  return ACTIONS.some((one) => one === kind)
}

/** The nodes and all below them, in the order of execution. */
export function nodesIn(nodes: readonly FlowNode[]): FlowNode[] {
  return nodes.flatMap((node) => [node, ...nodesIn(node.children)])
}

export function allNodes(flow: FlowForm): FlowNode[] {
  return nodesIn(SECTIONS.map((section) => flow[section]))
}

/** They have `code` as a flow has, so the list can stand for the flow wherever only its scripts matter. */
export function codeNodes(flow: FlowForm): FlowNode[] {
  return allNodes(flow).filter(({ code }) => code !== undefined)
}

/** The indexes of the steps in and below some nodes, each once. */
export function stepsOf(nodes: readonly FlowNode[]): number[] {
  return [...new Set(nodesIn(nodes).flatMap(({ kind, step }) => (kind === 'step' ? [step] : [])))]
}

/** The name of the value that a node sets, counts or takes; otherwise empty. */
export function assignedBy({ kind, value, settings }: FlowNode): string {
  return kind === 'set' || kind === 'count' ? value : kind === 'take' ? (settings?.['as'] ?? '') : ''
}

export function transactionNames(flow: FlowForm): string[] {
  return [...new Set(allNodes(flow).flatMap(({ kind, value }) => (kind === 'transaction' ? [value] : [])))]
}

export function numberNodes(flow: FlowForm): void {
  for (const node of allNodes(flow)) node.id ||= ++flow.lastId
}

/** @param parts the flow of the task, if it has one. Steps that it lacks come after it. */
export function flowForm(steps: readonly { name: string; once: Section }[], parts: readonly FlowPart[] = []): FlowForm {
  const written = nodesOf(parts, new Map(steps.map(({ name }, i) => [name, i])))
  const placed = new Set(stepsOf(written))
  const flow = { ...Object.fromEntries(SECTIONS.map((section) => [section, flowNode(section)])), lastId: 0 } as FlowForm
  flow.iterations.children = written
  for (const [step, { once }] of steps.entries())
    if (once !== 'iterations' || !placed.has(step)) flow[once].children.push(flowNode('step', { step }))
  numberNodes(flow)
  return flow
}

function nodesOf(parts: readonly FlowPart[], indexes: ReadonlyMap<string, number>): FlowNode[] {
  return parts.flatMap((part) => {
    if (typeof part !== 'string')
      return { ...blockNode(part, (list) => nodesOf(list, indexes)), disabled: part.disabled === true }
    const step = indexes.get(part)
    return step === undefined ? [] : flowNode('step', { step })
  })
}

function blockNode(block: FlowBlock, convert: (list: FlowPart[]) => FlowNode[]): FlowNode {
  if ('pause' in block) return flowNode('pause', { value: block.pause })
  if ('code' in block) {
    const { code, name = '', onFailure } = block
    return flowNode('code', { value: name, code: deepCopy(code), settings: { ...(onFailure && { onFailure }) } })
  }
  if (isAction(block)) {
    const kind = ACTIONS.find((one) => one in block)!
    const texts = Object.entries(block).map(([name, value]): [string, string] => [name, String(value)])
    const { [kind]: value = '', disabled: _, ...settings } = Object.fromEntries(texts)
    return flowNode(kind, { value, settings })
  }
  if ('parallel' in block) return flowNode('parallel', { children: convert(block.parallel) })
  if ('choose' in block)
    return flowNode('choose', {
      children: block.choose.map((one) =>
        flowNode('choice', { value: String(one.weight ?? ''), children: convert(one.do) }),
      ),
    })
  const children = convert(block.do)
  if ('transaction' in block)
    return flowNode('transaction', {
      value: block.transaction,
      children,
      ...(block.includePauses && { includePauses: true }),
    })
  if ('repeat' in block)
    return flowNode('repeat', { value: String(block.repeat), children, nextRow: block.nextRow?.slice() })
  if ('if' in block) {
    if (block.else !== undefined) children.push(flowNode('else', { children: convert(block.else) }))
    return flowNode('if', { condition: conditionForm(block.if), children })
  }
  const loop = { limit: String(block.limit ?? ''), children, nextRow: block.nextRow?.slice() }
  if ('forEach' in block) return flowNode('forEach', { ...loop, value: block.forEach, as: block.as })
  return 'until' in block
    ? flowNode('until', { ...loop, condition: conditionForm(block.until) })
    : flowNode('while', { ...loop, condition: conditionForm(block.while) })
}

/** Returns the input for the parser. */
export function flowInput(flow: FlowForm, steps: readonly { name: string }[]): unknown[] {
  const listOf = ({ children }: FlowNode): unknown[] => children.filter(({ kind }) => kind !== 'else').map(partOf)
  const partOf = (node: FlowNode): unknown =>
    node.kind === 'step'
      ? stepName(steps, node.step)
      : { ...blockInput(node, listOf), ...(node.disabled && { disabled: true }) }
  return listOf(flow.iterations)
}

/** The name that the parser gives to a step. */
export function stepName(steps: readonly { name: string }[], index: number): string {
  return steps[index]?.name.trim() || `step ${String(index + 1)}`
}

function blockInput(node: FlowNode, listOf: (node: FlowNode) => unknown[]): object {
  const { kind, value, condition, as, limit, children } = node
  const { shared, ...settings } = node.settings ?? {}
  if (kind === 'code') return { code: node.code ?? '', ...filled({ name: value, ...settings }) }
  if (kind === 'rateLimit') return { rateLimit: limitNames(value) }
  if (kind === 'set' || kind === 'append' || kind === 'put') return { [kind]: value, value: settings['value'] ?? '' }
  if (isActionKind(kind)) return { [kind]: value, ...filled(settings), ...(shared === 'true' && { shared: true }) }
  if (kind === 'parallel' || kind === 'choose') return { [kind]: listOf(node) }
  if (kind === 'choice') return { ...filled({ weight: value }), do: listOf(node) }
  const otherwise = children.find((child) => child.kind === 'else' && child.children.length > 0)
  return {
    [kind]: condition === null ? value : conditionText(condition),
    ...filled({ as: as.trim(), limit }),
    ...(node.nextRow?.length ? { nextRow: node.nextRow } : {}),
    ...(kind === 'transaction' && node.includePauses && { includePauses: true }),
    do: listOf(node),
    ...(otherwise && { else: listOf(otherwise) }),
  }
}
