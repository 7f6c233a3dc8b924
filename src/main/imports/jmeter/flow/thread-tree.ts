import type { StepNames } from '../../common/names.ts'
import type { PlanNotes } from '../document/plan-notes.ts'
import type { PlanValues } from '../variables/values.ts'
import type { PlanData } from '../variables/data.ts'
import { appliedIn, isApplied, isRequest, isSilent, isScript } from '../document/element-kinds.ts'
import type { Sampler } from '../samplers/sampler.ts'
import { firstOfLoop, listOfLoop } from '../variables/for-each.ts'
import { elementWith, type PlanElement } from '../document/plan.ts'
import { isSocketAction } from '../document/socket-elements.ts'
import { ITERATION, SetterReader, type Calls, type Setter } from '../variables/setters.ts'
import { counterCode, hasComputedLimits } from '../scripts/counter-code.ts'
import { isDroppedLoop, LOOP, loopsOf, isJump } from '../elements/loop-ends.ts'
import { isPause } from '../scripts/pause-code.ts'
import { isPerIteration, parametersCode, SamplerCode } from '../scripts/sampler-code.ts'
import type { ThreadCode } from '../scripts/thread-code.ts'

/** What a thread of JMeter does, in JMeter's order, with modules and scopes resolved. */

export type ThreadNode =
  | { kind: 'request'; sampler: Sampler; calls: Calls }
  /** The timers and Flow Control Actions that pause before a sampler. */
  | { kind: 'pause'; elements: readonly PlanElement[]; sampler?: Sampler }
  | { kind: 'set'; setter: Setter }
  /** Code without a request. It is written only if the node is executed, and may be empty. */
  | { kind: 'code'; element: PlanElement; write: () => string; isSampler?: true }
  | Controller

export interface Controller {
  kind: 'controller'
  element: PlanElement
  /** Executed each time that the controller, or a round of it, begins. */
  start: ThreadNode[]
  /** One for each sampler or controller under it. */
  branches: { name: string; nodes: ThreadNode[] }[]
}

/** What a controller can refer to. */
export interface PlanParts {
  values: PlanValues
  notes: PlanNotes
  /** The element at a path of names from the top of the plan. */
  elementAt: (path: readonly string[]) => PlanElement | null
}

export interface TreeParts extends PlanParts {
  data: PlanData
  names: StepNames
  /** Only in a plan with code. */
  code: ThreadCode | undefined
  /** The variables that these elements extract. */
  extractedIn: (elements: readonly PlanElement[]) => string[]
}

/** Maximum number of user defined variables that a ForEach controller loops over. */
const MAX_VALUES = 200
const CONTROLLER = /Controller$|^(?:InterleaveControl|RunTime|ParallelSampler)$|ThreadGroup$/
/** The texts of these elements become a part of the requests in their scope. */
export const IN_REQUEST = /Manager$|^ConfigTestElement$/

export function contentOf({ start, branches }: Controller): ThreadNode[] {
  return [...start, ...branches.flatMap(({ nodes }) => nodes)]
}

export function allIn(nodes: readonly ThreadNode[]): ThreadNode[] {
  return nodes.flatMap((node) => (node.kind === 'controller' ? [node, ...allIn(contentOf(node))] : [node]))
}

export function controllerOf(type: string, nodes: ThreadNode[]): Controller {
  return { kind: 'controller', element: elementWith(type, {}), start: [], branches: [{ name: '', nodes }] }
}

export class TreeReader {
  readonly #parts: TreeParts
  readonly #setters: SetterReader
  readonly #modules: PlanElement[] = []
  readonly #extracted = new Set<string>()
  readonly #isStage: boolean
  #copies = 0
  /** Whether a thread can get to the current element more than once. */
  #isRepeated = false

  /** @param isStage the steps will have no flow, so each can have only one place. */
  constructor(parts: TreeParts, isStage: boolean) {
    this.#isStage = isStage
    this.#parts = parts
    this.#setters = new SetterReader(parts.data)
  }

  /** JMeter appends the elements at the top of the plan to those of each thread group. */
  read(group: PlanElement, plan: PlanElement): ThreadNode[] {
    this.#isRepeated = !this.#isStage && this.#parts.values.fixed(loopsOf(group))?.trim() !== '1'
    const outer = group === plan ? [] : plan.children.filter((one) => !isExecuted(one))
    const indexes = [
      this.#setters.index(group, `__jm__${group.name}__idx`, 0),
      this.#setters.index(group, ITERATION, 1),
    ]
    return [...indexes.map(setNode), ...contentOf(this.#controller(group, [], [...group.children, ...outer]))]
  }

  /** @param levels the elements that apply, for each enclosing controller, the nearest first. */
  #controller(element: PlanElement, levels: readonly PlanElement[][], all = element.children): Controller {
    const children = all.filter(({ isEnabled }) => isEnabled)
    const applied = appliedIn({ children })
    const inner = [children.filter((one) => applied.includes(one) || (isScript(one) && !isExecuted(one))), ...levels]
    // Elements under a sampler also belong to the nearest controller. JMeter begins with the last one.
    const listeners = children.flatMap((child) => (isSampler(child) ? appliedIn(child) : [child])).reverse()
    const isLoop = LOOP.test(element.type)
    const start = [
      ...(isLoop ? [setNode(this.#setters.index(element, `__jm__${element.name}__idx`, 0, 'loop'))] : []),
      ...listeners.flatMap((one) => this.#atStart(one)),
    ]
    const wasRepeated = this.#isRepeated
    this.#isRepeated ||= isLoop
    const branches = children
      .filter(isExecuted)
      .map((child) => ({ name: child.name, nodes: this.#nodesOf(child, inner) }))
    this.#isRepeated = wasRepeated
    return { kind: 'controller', element, start, branches }
  }

  #atStart(element: PlanElement): ThreadNode[] {
    const { code } = this.#parts
    const copy = this.#setters.copies.get(element)
    if (code !== undefined && hasComputedLimits(element, code.plan, code.changing))
      return [{ kind: 'code', element, write: () => counterCode(element, code.plan, copy) }]
    return code !== undefined && isPerIteration(element)
      ? [{ kind: 'code', element, write: () => parametersCode(element, code, copy) }]
      : this.#setters.atStart(element).map(setNode)
  }

  #nodesOf(element: PlanElement, levels: readonly PlanElement[][]): ThreadNode[] {
    if (isSampler(element)) return this.#sampler(element, levels)
    if (element.type === 'ModuleController') return this.#module(element, levels)
    if (this.#isRepeated && isDroppedLoop(element))
      return [controllerOf('Dropped', [this.#controller(element, levels)])]
    return element.type === 'ForeachController' && this.#parts.code === undefined
      ? this.#forEach(element, levels)
      : [this.#controller(element, levels)]
  }

  /** Pre-processors, timers and post-processors also apply to samplers that send nothing. */
  #sampler(element: PlanElement, around: readonly PlanElement[][]): ThreadNode[] {
    const levels = [element.children.filter(({ isEnabled }) => isEnabled), ...around]
    const [scope, outerFirst] = [levels.flat(), levels.toReversed().flat()]
    if (this.#parts.code !== undefined)
      return this.#withCode(
        element,
        scope,
        new SamplerCode(element, outerFirst, this.#parts.code, this.#setters.copies),
      )
    const before = outerFirst.flatMap((one) => this.#setters.before(one)).map(setNode)
    const timers = scope.filter(({ type }) => type.endsWith('Timer'))
    if (element.type === 'TestAction') return [...before, { kind: 'pause', elements: [...timers, element] }]
    if (!isRequest(element)) return [...before, { kind: 'pause', elements: timers }]
    const sampler = this.#request(element, scope)
    for (const extracted of this.#parts.extractedIn(scope)) this.#extracted.add(extracted)
    const { setters, calls } = this.#setters.ofRequest([element, ...scope.filter(({ type }) => IN_REQUEST.test(type))])
    return [
      ...before,
      { kind: 'pause', elements: timers, sampler },
      ...setters.map(setNode),
      { kind: 'request', sampler, calls },
    ]
  }

  #withCode(element: PlanElement, scope: readonly PlanElement[], code: SamplerCode): ThreadNode[] {
    const early: ThreadNode = { kind: 'code', element, write: () => code.early() }
    const timers = scope.filter((one) => one.type.endsWith('Timer') && !(code.usesRequest && isPause(one)))
    if (!isRequest(element))
      return [
        early,
        { kind: 'pause', elements: element.type === 'TestAction' && !isJump(element) ? [...timers, element] : timers },
        { kind: 'code', element, write: () => code.withoutRequest(), isSampler: true },
      ]
    const sampler = { ...this.#request(element, scope), code }
    return [early, { kind: 'pause', elements: timers, sampler }, { kind: 'request', sampler, calls: new Map() }]
  }

  #request(element: PlanElement, scope: readonly PlanElement[]): Sampler {
    const name = this.#parts.names.of(this.#parts.values.fixed(element.name)?.trim() || element.name)
    return { name, element, scope, once: undefined, perIteration: 0, bindings: new Map() }
  }

  #module(element: PlanElement, levels: readonly PlanElement[][]): ThreadNode[] {
    const target = this.#parts.elementAt(element.properties.texts('ModuleController.node_path'))
    if (target === null || this.#modules.includes(target)) {
      this.#parts.notes.skip(element.place, 'no-module')
      return []
    }
    const [copy, copied] = [++this.#copies, [target, ...target.all()]]
    for (const one of copied) this.#setters.copies.set(one, copy)
    this.#modules.push(target)
    const nodes = this.#nodesOf(target, levels)
    this.#modules.pop()
    for (const one of copied) this.#setters.copies.delete(one)
    return nodes
  }

  /** A loop over variables that the plan defines is unrolled. */
  #forEach(element: PlanElement, levels: readonly PlanElement[][]): ThreadNode[] {
    const { values, notes } = this.#parts
    const setting = (name: string): string => element.properties.text(`ForeachController.${name}`).trim()
    const isList = this.#extracted.has(listOfLoop(element, values) ?? '')
    if (isList) return [this.#controller(element, levels)]
    const source = firstOfLoop(element, values)
    const [, input = '', first] = /^(.*_)(\d+)$/s.exec(source)!
    const last = Math.min(Number(first) + MAX_VALUES - 1, values.number(setting('endIndex'), Infinity))
    const defined: string[] = []
    for (let i = Number(first); i <= last && values.isDefined(input + i); i++) defined.push(input + i)
    if (defined.length === 0 || defined.length === MAX_VALUES) notes.needsCode(element.place)
    // All rounds share the same nodes, and so their steps and counters.
    const [index, ...content] = contentOf(this.#controller(element, levels))
    const rounds = (defined.length > 0 ? defined : [source]).map((name, i) => [
      ...this.#setters.text(element, setting('returnVal'), [`\${${name}}`]).map(setNode),
      ...(index?.kind === 'set' ? this.#setters.text(element, index.setter.names[0]!, [String(i)]).map(setNode) : []),
      ...(this.#isStage && i > 0 ? contentOf(this.#controller(element, levels)).slice(1) : content),
    ])
    return rounds.map((round) => controllerOf('Round', round))
  }
}

function setNode(setter: Setter): ThreadNode {
  return { kind: 'set', setter }
}

function isSampler(element: PlanElement): boolean {
  const { type } = element
  return isRequest(element) || isSocketAction(element) || (/Sampler$|^TestAction$/.test(type) && !CONTROLLER.test(type))
}

/** An unknown element with children counts as a controller. */
function isExecuted(element: PlanElement): boolean {
  if (isSampler(element)) return true
  return !isSilent(element) && !isApplied(element) && (CONTROLLER.test(element.type) || element.children.length > 0)
}
