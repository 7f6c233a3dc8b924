import { freeName } from '../fields/free-name.ts'
import {
  allNodes,
  assignedBy,
  flowNode,
  nodesIn,
  numberNodes,
  SECTIONS,
  stepsOf,
  transactionNames,
  type FlowNode,
  type Section,
} from './flow-form.ts'
import { soleStep, type StepForm, type StepsForm } from './step-form.ts'
import { protocolOfForm } from '../request/request-protocol.ts'
import { usedName } from './extract-form.ts'
import { metricsOf } from './value-metrics.ts'

/** Keeps the steps of a form, and the way in which their order is written, in agreement with its tree. */

/** To be called after nodes were added, moved or removed. Steps that no node refers to are removed. */
export function followTree(form: StepsForm): void {
  const { flow, steps } = form
  for (const step of steps) step.once = 'iterations'
  for (const section of SECTIONS.filter((name) => name !== 'iterations'))
    for (const { step } of flow[section].children) steps[step]!.once = section
  const isPlain = isPlainList(form)
  if (!isPlain && form.stepOrder === 'weighted') weightsToChoices(form)
  if (!isPlain) form.stepOrder = 'flow'
  else if (form.stepOrder === 'flow') form.stepOrder = 'sequence'
  const executed = stepsOf(SECTIONS.map((section) => flow[section]))
  const order = isPlain ? executed : orderBesideFlow(executed, steps)
  form.steps = order.map((index) => steps[index]!)
  for (const node of allNodes(flow)) node.step = order.indexOf(node.step)
  numberNodes(flow)
}

/** Whether the order of the steps says it all, so that the task needs no flow. */
export function isPlainList({ flow, steps }: StepsForm): boolean {
  const { children } = flow.iterations
  return (
    children.every(({ step }) => steps[step]?.once === 'iterations') && stepsOf(children).length === children.length
  )
}

/** With a flow, only the order of steps that are executed once matters. The others stay where the file has them. */
function orderBesideFlow(executed: readonly number[], steps: readonly StepForm[]): number[] {
  const sections = Map.groupBy(executed, (index) => steps[index]!.once)
  return executed
    .toSorted((a, b) => a - b)
    .map((index) => {
      const { once } = steps[index]!
      return once === 'iterations' ? index : sections.get(once)!.shift()!
    })
}

/** The weighted order has no blocks. A random choice does the same, and can have them. */
function weightsToChoices({ flow, steps }: StepsForm): void {
  const children = flow.iterations.children.map((node) => {
    const weight = stepsOf([node]).reduce((sum, index) => sum + weightOf(steps[index]!.weight), 0)
    return flowNode('choice', { value: String(weight || 1), children: [node] })
  })
  flow.iterations.children = [flowNode('choose', { children })]
}

export function weightOf(typed: string): number {
  return Number(typed) || 1
}

/** A TCP request cannot be a step. */
export function canHaveSteps({ stepwise, steps }: StepsForm): boolean {
  return stepwise || protocolOfForm(steps[0]!.request) !== 'tcp'
}

/** Turns a single request into the first step. */
export function makeStepwise(form: StepsForm): void {
  if (!form.stepwise) form.steps[0]!.name ||= 'step 1'
  form.stepwise = true
}

/** The names of steps and transactions, which must all differ. */
export function namesIn({ steps, flow }: StepsForm): string[] {
  return [...steps.map(({ name }) => name), ...transactionNames(flow)]
}

/** The names that thresholds can have: those of steps, transactions and recorded values. */
export function subjectNames(form: StepsForm): string[] {
  return [...namesIn(form), ...metricsOf(form, form.thresholds).keys()]
}

/** A request without a name, to the host of another one. A gRPC call also gets its .proto files. */
export function stepBeside(other: StepForm | undefined): StepForm {
  const origin = /^(?:[a-z][a-z0-9+.-]*:\/\/|\{\{)[^/?#]*/i.exec(other?.request.url ?? '')?.[0]
  const step = soleStep({ method: 'GET', url: origin === undefined ? '' : `${origin}/`, headers: {} })
  if (other !== undefined && protocolOfForm(step.request) === 'grpc')
    Object.assign(step.request, { proto: other.request.proto, descriptor: other.request.descriptor })
  return step
}

/** Adds a step with the host of the last one; by default, at the end of the iteration. Returns its node. */
export function addStep(form: StepsForm, parent = form.flow.iterations, index = parent.children.length): FlowNode {
  makeStepwise(form)
  const name = freeName(`step ${String(form.steps.length + 1)}`, namesIn(form))
  const step = form.steps.push({ ...stepBeside(form.steps.at(-1)), name }) - 1
  const node = flowNode('step', { step })
  parent.children.splice(index, 0, node)
  followTree(form)
  return node
}

/** Sets when a step is executed, which moves it to that section of the tree. */
export function setOnce(form: StepsForm, step: StepForm, once: Section): void {
  if (step.once === once) return
  const index = form.steps.indexOf(step)
  const nodes = allNodes(form.flow)
  const moved = nodes.find((node) => node.step === index)!
  for (const node of nodes) node.children = node.children.filter((child) => child.step !== index)
  if (SECTIONS.indexOf(once) > SECTIONS.indexOf(step.once)) form.flow[once].children.unshift(moved)
  else form.flow[once].children.push(moved)
  followTree(form)
}

/** The names of the values that can be known at a node: those of earlier steps, and of the loops around it. */
export function namesKnownAt({ flow, steps, stepwise, stepOrder }: StepsForm, at: FlowNode | null): string[] {
  if (!stepwise || at === null) return []
  const nodes = allNodes(flow)
  const loops = nodes.filter((node) => /^(repeat|until|while|forEach)$/.test(node.kind) && nodesIn([node]).includes(at))
  const before = [...nodes.slice(0, nodes.indexOf(at)), ...nodesIn(loops)].flatMap(({ step }) => steps[step] ?? [])
  const isTeardown = flow.teardown.children.includes(at)
  const known = before.filter(({ once, disabled }) => {
    if (disabled) return false
    return isTeardown ? once === 'setup' || once === 'teardown' : once !== 'iterations' || stepOrder !== 'weighted'
  })
  const names = [
    ...known.flatMap(({ extract }) => extract.map((row) => usedName(row, extract))),
    ...(isTeardown ? [] : nodes.map(assignedBy)),
    ...loops.map((loop) => (loop === at ? '' : loop.as)),
  ]
  return [...new Set(names)].filter((name) => name !== '')
}
