import { MAX_LOOP_LIMIT, stepsIn } from '../../../shared/task/workload/flow.ts'
import type { FlowPart, StepSpec } from '../../../shared/task/task.ts'
import type { ImportNotes, PlainReason } from '../common/notes.ts'
import { StepNames } from '../common/names.ts'
import { chosen, inRandomOrder, withJoinedShares } from './choices.ts'
import { readCondition, type PlanCondition } from './conditions.ts'
import { appliedIn, isKnown, isOnlyStep, isRequest } from './element-kinds.ts'
import { firstOfLoop, listOfLoop } from './for-each.ts'
import { aliasElement, type PlanElement } from './plan.ts'
import type { PlanValues } from './values.ts'

/**
 * Reads the controllers of a thread group: which requests an iteration sends, and in which order. Elements such as
 * timers apply to sibling requests and to all requests nested below them.
 */

/** A request of the plan at the place where it is executed. */
export interface Sampler {
  /** Unique in the thread group. */
  name: string
  element: PlanElement
  /** The elements that apply to it, the nearest first. */
  scope: readonly PlanElement[]
  /** The pause before this request from a *Flow Control Action*, ms. Timers are not included. */
  pauseMs: number
  /** Set if the step is not executed in every iteration, see {@link StepSpec.once}. */
  once: StepSpec['once']
}

/** What a controller can refer to. */
export interface PlanParts {
  values: PlanValues
  notes: ImportNotes
  /** The element at a path of names from the top of the plan. */
  elementAt: (path: readonly string[]) => PlanElement | null
  /** Whether a request extracts this variable. */
  isExtracted: (name: string) => boolean
  /** What stands for a column of a data set in a condition; null if there is no such column. */
  columnOf: (name: string) => string | null
}

const MAX_REPETITIONS = 1000
/** Maximum number of values that a ForEach controller loops over. */
const MAX_VALUES = 20
/** Maximum number of elements that are executed in a random order. */
const MAX_SHUFFLED = 10
/** A condition on a counter, such as `${count} % 10 == 0`, also within a function that evaluates it. */
const EVERY_NTH = /^(?:\$\{__\w+\()?\s*\$\{[^{}]+\}\s*%\s*(\d+)\s*===?\s*\d+\s*(?:,?\)\})?$/

export class FlowReader {
  /** All requests read so far. Those that are never executed are missing from the flow. */
  readonly samplers: Sampler[] = []
  readonly #parts: PlanParts
  readonly #names = new StepNames()
  readonly #modules: PlanElement[] = []
  /** Name in the plan → name in the task. */
  readonly #transactions = new Map<string, string>()
  /** The transactions around the current element. */
  readonly #around: string[] = []
  #pauseMs = 0
  #onceOnly: StepSpec['once'] = undefined
  #isEndless = false
  #loops = 1

  constructor(parts: PlanParts) {
    this.#parts = parts
  }

  /** Whether a thread group ends with an endless loop. The steps before the loop are then executed once per user. */
  get isEndless(): boolean {
    return this.#isEndless
  }

  /** How often a loop around all requests of the thread group repeats them. */
  get loops(): number {
    return this.#loops
  }

  /** @param around the elements of enclosing scopes that apply here, nearest first. */
  read(parent: Pick<PlanElement, 'children'>, around: readonly PlanElement[]): FlowPart[] {
    const scope = [...appliedIn(parent), ...around]
    return withJoinedShares(parent.children.flatMap((child) => (child.isEnabled ? this.#part(child, scope) : [])))
  }

  /** Reads a thread group that is executed before or after all others. Returns the names of its requests. */
  readOnce(group: PlanElement, around: readonly PlanElement[]): string[] {
    const kind = group.type === 'PostThreadGroup' ? 'teardown' : 'setup'
    return stepsIn(this.#once(kind, () => this.read(group, around)))
  }

  #part(element: PlanElement, scope: readonly PlanElement[]): FlowPart[] {
    const { type, properties } = element
    if (isRequest(element)) return [this.#sampler(element, scope)]
    if (isKnown(element)) return []
    const inside = (): FlowPart[] => this.read(element, scope)
    switch (type) {
      case 'GenericController':
      case 'RecordingController':
      case 'IncludeController':
        return inside()
      case 'TransactionController':
        return this.#transaction(element, inside)
      case 'LoopController':
        return this.#loop(element, inside())
      case 'IfController':
        return this.#condition(element, inside())
      case 'SwitchController':
        return this.#switch(element, scope)
      case 'RandomController':
        return this.#choice(element, scope)
      case 'WeightedSwitchController':
        return this.#weighted(element, scope)
      case 'InterleaveControl':
        return this.#noted(element, 'in-turn', this.#choice(element, scope))
      case 'ThroughputController':
        return this.#share(element, inside())
      case 'ModuleController':
        return this.#module(element, scope)
      case 'OnceOnlyController':
        return this.#once('user', inside)
      case 'WhileController':
        return this.#while(element, inside())
      case 'ForeachController':
        return this.#forEach(element, scope)
      case 'RunTime':
        return this.#noted(element, 'once-per-iteration', inside())
      case 'CriticalSectionController':
        return this.#noted(element, 'at-once', inside())
      case 'RandomOrderController':
        return this.#randomOrder(element, scope)
      case 'ParallelSampler':
      case 'ParallelController':
        return this.#parallel(element, inside())
      case 'TestAction':
        return this.#action(element, properties.text('ActionProcessor.action'))
    }
    return inside()
  }

  #noted(element: PlanElement, reason: PlainReason, parts: FlowPart[]): FlowPart[] {
    if (parts.length > 0) this.#parts.notes.skip(element.place, reason)
    return parts
  }

  #sampler(element: PlanElement, scope: readonly PlanElement[]): string {
    const name = this.#names.of(this.#parts.values.fixed(element.name)?.trim() || element.name)
    const own = element.children.filter(({ isEnabled }) => isEnabled)
    this.samplers.push({ name, element, scope: [...own, ...scope], pauseMs: this.#pauseMs, once: this.#onceOnly })
    this.#pauseMs = 0
    return name
  }

  /** Transactions with the same name are counted together, as in JMeter, unless one is inside the other. */
  #transaction(element: PlanElement, inside: () => FlowPart[]): FlowPart[] {
    const known = this.#transactions.get(element.name)
    const isOpen = known !== undefined && this.#around.includes(known)
    const name = known === undefined || isOpen ? this.#names.of(element.name) : known
    this.#transactions.set(element.name, name)
    this.#around.push(name)
    const parts = inside()
    this.#around.pop()
    return parts.length === 0 ? [] : [{ transaction: name, do: parts }]
  }

  #loop(element: PlanElement, parts: FlowPart[]): FlowPart[] {
    const { properties } = element
    const loops = this.#parts.values.number(properties.text('LoopController.loops'), 1)
    if (parts.length === 0 || loops === 0) return []
    if (loops < 0) return this.#endless(element, parts)
    if (isOnlyStep(element)) {
      this.#loops = Math.round(loops)
      return parts
    }
    return loops === 1 ? parts : [{ repeat: Math.min(Math.round(loops), MAX_REPETITIONS), do: parts }]
  }

  /** @param parts what the loop repeats. */
  #endless(element: PlanElement, parts: FlowPart[]): FlowPart[] {
    if (!/ThreadGroup$/.test(element.parent?.type ?? '') && !isOnlyStep(element))
      return this.#noted(element, 'once-per-iteration', parts)
    const repeated = new Set(stepsIn(parts))
    for (const sampler of this.samplers) if (!repeated.has(sampler.name)) sampler.once ??= 'user'
    this.#isEndless = true
    return parts
  }

  /** Converts a ForEach controller. A loop over variables that the plan defines is unrolled. */
  #forEach(element: PlanElement, scope: readonly PlanElement[]): FlowPart[] {
    const { values } = this.#parts
    const setting = (name: string): string => element.properties.text(`ForeachController.${name}`).trim()
    const list = listOfLoop(element, values)
    if (list !== null && this.#parts.isExtracted(list)) {
      const [forEach, as] = [`step.${values.nameOf(list)}`, values.nameOf(setting('returnVal'))]
      const inside = this.read(element, [aliasElement(setting('returnVal'), setting('returnVal')), ...scope])
      return inside.length === 0 ? [] : [{ forEach, as, limit: MAX_LOOP_LIMIT, do: inside }]
    }
    const source = firstOfLoop(element, values)
    const [, input = '', first] = /^(.*_)(\d+)$/s.exec(source)!
    const last = Math.min(Number(first) + MAX_VALUES - 1, values.number(setting('endIndex'), Infinity))
    const numbered = Array.from(
      { length: Math.max(0, last - Number(first) + 1) },
      (_, i) => input + (Number(first) + i),
    )
    const defined = numbered.filter((name) => values.isDefined(name))
    const parts = (defined.length > 0 ? defined : [source]).flatMap((name) =>
      this.read(element, [aliasElement(setting('returnVal'), name), ...scope]),
    )
    return defined.length > 0 ? parts : this.#noted(element, 'once-per-iteration', parts)
  }

  /** Converts a While controller that repeats until a request extracts a certain value, such as the state of a job. */
  #while(element: PlanElement, parts: FlowPart[]): FlowPart[] {
    if (parts.length === 0) return []
    const written = element.properties.text('WhileController.condition').trim()
    const condition = this.#readCondition(written)
    // Without a condition, the loop ends after an error.
    if (/^(?:LAST)?$/i.test(written)) {
      if (isOnlyStep(element)) this.#parts.notes.skip(element.place, 'after-error')
      return this.#endless(element, parts)
    }
    if (condition === true) return this.#endless(element, parts)
    if (condition === false) return []
    // A row does not change within an iteration, so a loop that waits for that would never end.
    const check = condition !== null && this.#parts.isExtracted(condition.name) ? this.#conditionText(condition) : null
    if (check === null) return this.#noted(element, 'once-per-iteration', parts)
    this.#parts.notes.skip(element.place, 'at-most', { most: MAX_REPETITIONS })
    return [{ while: check, limit: MAX_REPETITIONS, do: parts }]
  }

  #readCondition(written: string): PlanCondition | null {
    return readCondition(written, this.#parts.values, (name) => this.#variableOf(name))
  }

  #variableOf(name: string): string | null {
    return this.#parts.isExtracted(name) ? `step.${this.#parts.values.nameOf(name)}` : this.#parts.columnOf(name)
  }

  /** Null if the task does not have the value that a condition compares. */
  #conditionText({ name, comparison }: Exclude<PlanCondition, boolean>): string | null {
    const variable = this.#variableOf(name)
    return variable === null ? null : `${variable} ${comparison}`
  }

  #once(kind: StepSpec['once'], inside: () => FlowPart[]): FlowPart[] {
    const around = this.#onceOnly
    this.#onceOnly ??= kind
    const parts = inside()
    this.#onceOnly = around
    return parts
  }

  #condition(element: PlanElement, parts: FlowPart[]): FlowPart[] {
    if (parts.length === 0) return []
    const written = element.properties.text('IfController.condition')
    const n = Number(EVERY_NTH.exec(written.trim())?.[1] ?? 0)
    if (n > 1) {
      this.#parts.notes.skip(element.place, 'every-nth', { n })
      return chosen([
        { weight: 1, do: parts },
        { weight: n - 1, do: [] },
      ])
    }
    const condition = this.#readCondition(written)
    if (condition === true) return parts
    if (condition === false) return []
    const check = condition === null ? null : this.#conditionText(condition)
    return check === null ? this.#noted(element, 'condition', parts) : [{ if: check, do: parts }]
  }

  /** The flow of each child, as a separate list. */
  #branches(element: PlanElement, scope: readonly PlanElement[]): { name: string; parts: FlowPart[] }[] {
    const inner = [...appliedIn(element), ...scope]
    return element.children.flatMap((child) => {
      const parts = child.isEnabled ? this.#part(child, inner) : []
      return parts.length === 0 ? [] : [{ name: child.name, parts }]
    })
  }

  #choice(element: PlanElement, scope: readonly PlanElement[]): FlowPart[] {
    return chosen(this.#branches(element, scope).map(({ parts }) => ({ do: parts })))
  }

  #randomOrder(element: PlanElement, scope: readonly PlanElement[]): FlowPart[] {
    const lists = this.#branches(element, scope).map(({ parts }) => parts)
    return lists.length > MAX_SHUFFLED ? this.#noted(element, 'in-order', lists.flat()) : inRandomOrder(lists)
  }

  /** Chooses one child by weight. Each child has a row with its name, its weight and whether it is enabled. */
  #weighted(element: PlanElement, scope: readonly PlanElement[]): FlowPart[] {
    const weights = new Map(element.properties.rows('weights').map(([name = '', weight = '']) => [name.trim(), weight]))
    return chosen(
      this.#branches(element, scope).map(({ name, parts }) => ({
        weight: this.#parts.values.number(weights.get(name) ?? '', 0),
        do: parts,
      })),
    )
  }

  /** Converts a Switch controller. Its value selects a child by name or by index, from 0. */
  #switch(element: PlanElement, scope: readonly PlanElement[]): FlowPart[] {
    const { values, isExtracted } = this.#parts
    const written = element.properties.text('SwitchController.value').trim()
    const branches = this.#branches(element, scope)
    if (branches.length === 0) return []
    const fixed = values.fixed(written)
    if (fixed !== null) {
      return branches.find(({ name }, i) => name === fixed || String(i) === (fixed || '0'))?.parts ?? []
    }
    const [, from, to] = /^\$\{__Random\(\s*(\d+)\s*,\s*(\d+)\s*[,)]/.exec(written) ?? []
    if (from !== undefined)
      return chosen(
        branches.map(({ parts }, i) => ({ weight: i >= Number(from) && i <= Number(to) ? 1 : 0, do: parts })),
      )
    const [, variable] = /^\$\{([^{}]+)\}$/.exec(written) ?? []
    if (variable === undefined || !isExtracted(variable))
      return this.#noted(element, 'at-random', chosen(branches.map(({ parts }) => ({ do: parts }))))
    return branches.map(({ name, parts }, i) => ({
      if: `step.${values.nameOf(variable)} matches ${JSON.stringify(`^(?:${i}|${name.replace(/[^\w ]/g, '\\$&')})$`)}`,
      do: parts,
    }))
  }

  /** Converts a Throughput controller. A percentage becomes a random choice; a total count is only reported. */
  #share(element: PlanElement, parts: FlowPart[]): FlowPart[] {
    const { properties } = element
    const percent = this.#parts.values.number(properties.text('ThroughputController.percentThroughput'), 100)
    if (properties.text('ThroughputController.style') === '0') return this.#noted(element, 'every-iteration', parts)
    if (parts.length === 0 || percent >= 100) return parts
    if (percent <= 0) return []
    return [
      {
        choose: [
          { weight: percent, do: parts },
          { weight: 100 - percent, do: [] },
        ],
      },
    ]
  }

  #module(element: PlanElement, scope: readonly PlanElement[]): FlowPart[] {
    const target = this.#parts.elementAt(element.properties.texts('ModuleController.node_path'))
    if (target === null || this.#modules.includes(target)) {
      this.#parts.notes.skip(element.place, 'no-module')
      return []
    }
    this.#modules.push(target)
    // A test fragment is only executed where a module controller refers to it.
    const parts = target.type === 'TestFragmentController' ? this.read(target, scope) : this.#part(target, scope)
    this.#modules.pop()
    return parts
  }

  /** Only single requests can be sent in parallel, not sequences of requests. */
  #parallel(element: PlanElement, parts: FlowPart[]): FlowPart[] {
    const names = parts.filter((part) => typeof part === 'string')
    if (names.length === parts.length) return parts.length > 1 ? [{ parallel: names }] : parts
    return this.#noted(element, 'one-by-one', parts)
  }

  /** A flow control action: a pause, or the end of the loop or thread. */
  #action(element: PlanElement, action: string): FlowPart[] {
    if (action !== '' && action !== '1') this.#parts.notes.skip(element.place, 'unsupported')
    else this.#pauseMs += this.#parts.values.number(element.properties.text('ActionProcessor.duration'))
    return []
  }
}
