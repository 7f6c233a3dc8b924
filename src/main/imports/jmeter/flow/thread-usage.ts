import type { PlanElement } from '../document/plan.ts'
import { controlOf, runsOf, type Runs } from './controls.ts'
import type { Calls, Setter } from '../variables/setters.ts'
import { IN_REQUEST, type Controller, type ThreadNode, type TreeParts } from './thread-tree.ts'

/** Finds out where a thread sets and reads each variable, and how often an iteration executes each node. */

export interface Reach extends Runs {
  /** The outermost Once Only controller around the node. */
  once?: Controller | undefined
  /** Each user executes the node exactly once, in its first iteration. */
  isFirst?: boolean
}

export class VariableUse {
  readonly setters: Setter[] = []
  /** Where it is set or extracted, and where it is read. */
  readonly writes: Reach[] = []
  readonly reads: Reach[] = []
  isExtracted = false
  /** A controller reads it. */
  isTested = false
  /** It can be read before the iteration has set it. It then has its earlier value. */
  isReadEarly = false
}

export class Usage {
  readonly variables = new Map<string, VariableUse>()
  /** Nodes that are never executed are missing. */
  readonly reach = new Map<ThreadNode | Setter, Reach>()
  readonly #parts: TreeParts

  constructor(nodes: readonly ThreadNode[], parts: TreeParts) {
    this.#parts = parts
    this.#walk(nodes, { min: 1, max: 1, mean: 1 }, new Set())
  }

  of(name: string): VariableUse {
    return this.variables.getOrInsertComputed(name, () => new VariableUse())
  }

  /** @param known the variables that are certainly set; those that the nodes set are added. */
  #walk(nodes: readonly ThreadNode[], reach: Reach, known: Set<string>): void {
    for (const node of nodes) {
      const key = node.kind === 'set' ? node.setter : node
      const { min = 0, max = 0, mean = 0 } = this.reach.get(key) ?? {}
      const isFirst = reach.isFirst === true && max === 0
      this.reach.set(key, { ...reach, isFirst, min: min + reach.min, max: max + reach.max, mean: mean + reach.mean })
      if (node.kind === 'controller') this.#controller(node, reach, known)
      else if (node.kind === 'request') this.#request(node, reach, known)
      else if (node.kind === 'set') {
        const { setter } = node
        if (setter.source === 'text')
          this.#read([...this.#parts.values.namesIn(setter.texts.join('\n')), ...neededOf(setter.calls)], reach, known)
        for (const name of setter.names) this.#write(name, reach, known).setters.push(setter)
        // Code can read and set a variable anywhere.
        for (const name of setter.names.filter((one) => this.#parts.code?.needs(one))) {
          this.#read([name], reach, known)
          this.of(name).isExtracted = true
        }
      }
    }
  }

  #request({ sampler, calls }: Extract<ThreadNode, { kind: 'request' }>, reach: Reach, known: Set<string>): void {
    const { values, extractedIn } = this.#parts
    const namesIn = (elements: PlanElement[]): string[] =>
      elements.flatMap(({ properties }) => values.namesIn(properties.allText()))
    const ofType = (types: RegExp): string[] => namesIn(sampler.scope.filter(({ type }) => types.test(type)))
    // In a login, a token that is not extracted yet has no earlier value, so the flow need not keep one.
    const inHeaders = ofType(IN_REQUEST).filter(
      (name) => reach.isFirst !== true || this.of(name).isExtracted || !values.isOnlyExtracted(name),
    )
    this.#read([...namesIn([sampler.element]), ...inHeaders, ...neededOf(calls)], reach, known)
    for (const name of extractedIn(sampler.scope)) this.#write(name, reach, known).isExtracted = true
    this.#read(ofType(/Assertion$|Extractor$|^JSONPostProcessor$/), reach, known)
  }

  #controller(node: Controller, around: Reach, outer: Set<string>): void {
    const control = controlOf(node, this.#parts.values)
    if (control.does === 'nothing') return
    const tested = 'text' in control ? this.#parts.values.namesIn(control.text) : []
    if (control.does === 'forEach') tested.push(control.list)
    this.#read(tested, around, outer)
    for (const name of tested) this.of(name).isTested = true
    const runs = runsOf(control)
    const reach = times(around, runs)
    if (control.does === 'once') {
      reach.once ??= node
      reach.isFirst = around.isFirst === true || (around.min === 1 && around.max === 1)
    }
    // After a Once Only controller, the user has executed it, if not in this iteration.
    const known = runs.min > 0 || control.does === 'once' ? outer : new Set(outer)
    if (control.does === 'forEach') this.#write(control.as, reach, known).isExtracted = true
    this.#walk(node.start, reach, known)
    const isOne = ['choose', 'switch', 'interleave'].includes(control.does)
    const weights = control.does === 'choose' ? control.weights : node.branches.map(() => 1)
    for (const [i, { nodes }] of node.branches.entries()) {
      const share = isOne ? weights[i]! / weights.reduce((sum, weight) => sum + weight, 0) : 1
      if (control.does === 'shuffle') this.#walk(nodes, reach, new Set(known))
      else if (share === 1 && control.does !== 'switch') this.#walk(nodes, reach, known)
      else if (share > 0) this.#walk(nodes, times(reach, { min: 0, max: 1, mean: share }), new Set(known))
    }
  }

  #read(names: readonly string[], reach: Reach, known: ReadonlySet<string>): void {
    for (const name of names) {
      this.of(name).reads.push(reach)
      this.of(name).isReadEarly ||= !known.has(name)
    }
  }

  #write(name: string, reach: Reach, known: Set<string>): VariableUse {
    known.add(name)
    this.of(name).writes.push(reach)
    return this.of(name)
  }
}

function times(reach: Reach, { min, max, mean }: Runs): Reach {
  const isFirst = reach.isFirst === true && min === 1 && max === 1
  return { once: reach.once, isFirst, min: reach.min * min, max: reach.max * max, mean: reach.mean * mean }
}

/** Other calls are translated where they stand, unless something reads their result. */
function neededOf(calls: Calls): string[] {
  return [...calls].flatMap(([written, name]) =>
    name.startsWith('__') || /^[^$]*\$\{__counter/.test(written) ? [name] : [],
  )
}
