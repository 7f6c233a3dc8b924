import type { FlowPart } from '../../../../shared/task/task.ts'
import { blocksIn, MAX_LOOP_LIMIT, stepsIn, sumOfFlow } from '../../../../shared/task/steps/flow.ts'
import type { Item, PlainReason } from '../../common/notes.ts'
import { affecting, groupAround } from '../document/plan-notes.ts'
import { pauseIn, thinkTimeOf, waitForAll } from '../load/timers.ts'
import { chosen, inRandomOrder, inShareOfTurns, switched } from './choices.ts'
import { controlOf, type Control } from './controls.ts'
import { counterOf, type Enclose } from './sequences.ts'
import { allIn, contentOf, type Controller, type ThreadNode } from './thread-tree.ts'
import { ThreadVariables } from './thread-variables.ts'
import type { ThreadContext } from './thread-context.ts'
import { isDecided, type ControlCode } from './control-code.ts'
import { isComputedPause } from '../scripts/pause-code.ts'

/** Writes what a thread does as a flow. */

/** The most requests that `repeat` blocks may send in an iteration. */
const MAX_REPEATED = 1000
/** Maximum number of elements that are executed in a random order. */
const MAX_SHUFFLED = 10

export class FlowWriter {
  readonly variables: ThreadVariables
  /** The step before which each pause or rate limit stands. */
  readonly pauses = new Map<FlowPart, string>()
  /** What each Once Only controller executes. */
  readonly onceOnly = new Map<ThreadNode, { block: FlowPart; parts: FlowPart[] }>()
  readonly #context: ThreadContext
  readonly #hasTimers: boolean
  /** Name in the plan → name in the task. */
  readonly #transactions = new Map<string, string>()
  /** The transactions around the current element. */
  readonly #around: string[] = []
  /** The values in which controllers keep their position. */
  readonly #positions = new Map<ThreadNode, string>()
  readonly #code: ControlCode | undefined
  #hasSent = false

  constructor(context: ThreadContext, hasTimers: boolean, code?: ControlCode) {
    this.#code = code
    this.#context = context
    this.#hasTimers = hasTimers
    this.variables = new ThreadVariables(context)
  }

  /** @param last writes what follows the nodes. */
  write(nodes: readonly ThreadNode[], last = (): FlowPart[] => []): FlowPart[] {
    const all = nodes.map((node): Enclose => {
      if (node.kind === 'set') return this.variables.set(node.setter)
      const parts = node.kind === 'controller' ? this.#controller(node) : this.#leaf(node)
      return (rest) => [...parts, ...rest]
    })
    return all.reduceRight((rest, enclose) => enclose(rest), last())
  }

  /** Writes one round of a loop, or of the thread group. */
  round(nodes: readonly ThreadNode[]): FlowPart[] {
    return this.#code?.round(() => this.write(nodes)).parts ?? this.write(nodes)
  }

  #leaf(node: Extract<ThreadNode, { kind: 'request' | 'pause' | 'code' }>): FlowPart[] {
    if (node.kind === 'code')
      return [
        ...this.#code!.action(node.element, node.write(), node.isSampler),
        ...(node.isSampler ? this.#code!.exit(node.element) : []),
      ]
    const { size, values, notes, limits, isStage, isTcp } = this.#context
    if (node.kind === 'request') {
      node.sampler.bindings = this.variables.bindings(node.calls)
      const stored = [...node.calls].flatMap(([call, name]) => (node.sampler.bindings.has(call) ? [name] : []))
      if (new Set(stored).size < stored.length) notes.needsCode(node.sampler.element.place)
      this.#noteName(node.sampler.element)
      this.#hasSent = true
      return [node.sampler.name]
    }
    const isFirst = !this.#hasSent && size.iterations === size.users
    const areTogether = size.users === 1 || (isFirst && waitForAll(node.sampler, size.users, values))
    if (!this.#hasTimers)
      for (const { type, properties } of node.elements) if (type !== 'TestAction') properties.ignore()
    const elements = node.elements.filter(({ type }) => this.#hasTimers || type === 'TestAction')
    const computed = elements.filter((one) => values.hasCode && isComputedPause(one, values))
    const others = elements.filter((one) => !computed.includes(one))
    const pause = thinkTimeOf(pauseIn(others, values, notes, areTogether))
    const parts = [...(this.#code?.pause(computed) ?? []), ...(pause === undefined ? [] : [{ pause }])]
    // A thread takes its turn, and then pauses. Without a pause, a request has the limits in its step.
    const isOfStep = node.sampler !== undefined && parts.length === 0
    const limit = isOfStep || isStage || isTcp ? null : limits.of(node.elements)
    const waits = limit === null ? parts : [limit, ...parts]
    if (node.sampler === undefined) return waits
    node.sampler.waitsInFlow = limit !== null
    for (const part of waits) this.pauses.set(part, node.sampler.name)
    return waits
  }

  #controller(node: Controller): FlowPart[] {
    const control = controlOf(node, this.#context.values)
    const inside = (): FlowPart[] => this.write(contentOf(node))
    switch (control.does) {
      case 'nothing':
        for (const { properties } of elementsIn(node)) properties.ignore()
        if (control.note !== undefined) this.#context.notes.skip(node.element.place, control.note)
        return []
      case 'all':
        return inside()
      case 'locked':
        return this.#locked(node, inside())
      case 'endless':
        return this.#noted(
          affecting(groupAround(node.element), node.element.place),
          'once-per-iteration',
          this.round(contentOf(node)),
        )
      case 'timed':
        return this.#timed(node, control.text)
      case 'dropped': {
        const [parts, done] = [inside(), this.#position(node)]
        return parts.length === 0
          ? []
          : [{ if: `step.${done} != "done"`, do: [...parts, { set: done, value: 'done' }] }]
      }
      case 'transaction':
        return this.#transaction(node, inside)
      case 'parallel':
        return this.write(node.start, () => this.#parallel(node))
      case 'once': {
        const [parts, done] = [inside(), this.#position(node)]
        // If an error ends the iteration inside it, the next one executes it again.
        const block = { if: `step.${done} != "done"`, do: [...parts, { set: done, value: 'done' }] }
        this.onceOnly.set(node, { block, parts })
        return [block]
      }
      case 'if':
        return this.#code === undefined ? this.#forCode(node, inside()) : this.#codedIf(node, this.#code)
      case 'percent':
      case 'total':
        return this.#throughput(node, control, inside())
      case 'switch':
        return this.#switch(node, control.text)
      case 'choose':
      case 'interleave':
      case 'shuffle':
        return this.write(node.start, () => this.#choice(node, control))
      default: {
        const loop =
          this.#code === undefined || control.does === 'repeat'
            ? this.#loop(node, control)
            : this.#codedLoop(node, control, this.#code)
        // A Once Only controller is executed in the first round, each time that its loop is entered.
        const again = control.does === 'forEach' ? [] : this.#rewound(contentOf(node), /^OnceOnly/)
        return [...this.variables.restarts(node.start, 'loop'), ...again, ...loop]
      }
    }
  }

  #loop(node: Controller, control: Control): FlowPart[] {
    const { values, notes, usage } = this.#context
    const limit = MAX_LOOP_LIMIT
    const rounds = control.does === 'times' ? this.#valueOf(control.text) : null
    const parts = this.round(contentOf(node))
    if (parts.length === 0) return []
    if (control.does === 'forEach')
      return [{ forEach: `step.${values.nameOf(control.list)}`, as: values.nameOf(control.as), limit, do: parts }]
    if (control.does === 'repeat') {
      const { min, max } = control
      if (max === 1 && min === 1) return parts
      const requests =
        usage.reach.get(node)!.max *
        max *
        Math.max(
          1,
          sumOfFlow(parts, 'max', () => 1, 1),
        )
      if (requests <= MAX_REPEATED) return [{ repeat: min === max ? max : `${min}-${max}`, do: parts }]
      if (max > limit) notes.skip(itemOf(node), 'fewer-rounds', { most: limit })
      const most = Math.min(max, limit)
      return this.#countDown(node, min >= most ? String(most) : `{{int ${min} ${most}}}`, most, parts)
    }
    return rounds === null ? this.#forCode(node, parts) : this.#countDown(node, rounds, limit, parts)
  }

  #codedLoop(node: Controller, control: Control, code: ControlCode): FlowPart[] {
    const [position, round] = [this.#position(node), code.round(() => this.write(contentOf(node)), true)]
    const { parts, ifBroken } = round
    if (parts.length === 0) return []
    if (control.does === 'forEach') return code.forEach(node.element, position, round)
    if (control.does !== 'times') return code.while(node.element, position, round)
    const end = ifBroken === null ? [] : [{ if: ifBroken, do: [{ set: position, value: '0' }] }]
    const [, loop] = this.#countDown(node, '', MAX_LOOP_LIMIT, [...parts, ...end])
    return [...code.value(node.element, position, control.text), loop!]
  }

  #timed(node: Controller, seconds: string): FlowPart[] {
    if (this.#code === undefined) return this.#forCode(node, this.write(contentOf(node)))
    return this.#code.timed(node.element, this.#position(node), seconds, (inTime) =>
      this.write(node.start, () => node.branches.flatMap(({ nodes }) => inTime(this.write(nodes)))),
    )
  }

  #codedIf(node: Controller, code: ControlCode): FlowPart[] {
    const [test, parts] = [code.test(node.element, this.#position(node)), this.write(contentOf(node))]
    return test === null ? parts : [...test, ...this.#conditional(node, isDecided(this.#position(node)), parts)]
  }

  #countDown(node: Controller, value: string, limit: number, parts: FlowPart[]): FlowPart[] {
    const count = this.#position(node)
    return [
      { set: count, value },
      { while: `step.${count} > 0`, limit, do: [{ count, from: 0, by: -1 }, ...parts] },
    ]
  }

  #conditional(node: Controller, condition: string, parts: FlowPart[]): FlowPart[] {
    // A false condition resets the controllers inside.
    const otherwise = this.#rewound(allIn(contentOf(node)), /^(?:OnceOnly|Interleave)/)
    return [{ if: condition, do: parts, ...(otherwise.length > 0 && { else: otherwise }) }]
  }

  #throughput(
    node: Controller,
    { does, amount, isShared }: Extract<Control, { amount: number }>,
    parts: FlowPart[],
  ): FlowPart[] {
    const { usage, size, notes } = this.#context
    if (parts.length === 0) return []
    const { min, max, isFirst } = usage.reach.get(node)!
    const isRegular = min === max || isFirst === true
    const counter = counterOf(this.#position(node), 1, 1, isShared && (size.users > 1 || min === max))
    const isExact = isRegular || counter.shared !== true
    if (does === 'total') {
      if (!isExact) notes.skip(itemOf(node), 'skips-values')
      return [counter, { if: `step.${counter.count} <= ${amount}`, do: parts }]
    }
    if (isExact) return inShareOfTurns(counter, amount, parts)
    // In JMeter, too, chance decides which user has its turn. Only a counted run has a fixed number of them.
    if (size.iterations < Infinity) notes.skip(itemOf(node), 'in-turn')
    return chosen([
      { weight: amount, do: parts },
      { weight: 100 - amount, do: [] },
    ])
  }

  /** A user who is alone with a lock never waits for it. */
  #locked(node: Controller, parts: FlowPart[]): FlowPart[] {
    const { size, shared } = this.#context
    const isAlone = size.users === 1 && shared.groupsWith(({ type }) => type === node.element.type) === 1
    return isAlone ? parts : this.#noted(itemOf(node), 'at-once', parts)
  }

  /** The value is read before the elements of the controller set theirs. */
  #switch(node: Controller, text: string): FlowPart[] {
    const [value, set] = [this.#code === undefined ? this.#valueOf(text) : text, this.#position(node)]
    const parts = this.write(node.start, () => {
      const branches = node.branches.map(({ name, nodes }) => ({ name, parts: this.write(nodes) }))
      return value === null
        ? this.#forCode(
            node,
            branches.flatMap((one) => one.parts),
          )
        : switched(set, branches)
    })
    return value === null ? parts : [...(this.#code?.value(node.element, set, text) ?? [{ set, value }]), ...parts]
  }

  #choice(node: Controller, control: Control): FlowPart[] {
    const { properties, type } = node.element
    const weights = control.does === 'choose' ? control.weights : node.branches.map(() => 1)
    const lists = node.branches.map(({ nodes }, i) => {
      if (weights[i]! > 0) return this.write(nodes)
      for (const unused of nodes.flatMap(elementsIn)) unused.properties.ignore()
      return []
    })
    if (control.does === 'shuffle')
      return lists.length > MAX_SHUFFLED
        ? this.#noted(node.element.place, 'in-order', lists.flat())
        : inRandomOrder(lists)
    if (/^(?:Interleave|Random)/.test(type)) {
      const hasControllers = node.branches.map(({ nodes }) => nodes.some(({ kind }) => kind === 'controller'))
      const mayBeEmpty = lists.some((list, i) => hasControllers[i] && sumOfFlow(list, 'min', () => 1) === 0)
      const takesOne = properties.text('InterleaveControl.style') === '0' && hasControllers.includes(true)
      if (mayBeEmpty || takesOne) this.#context.notes.skip(itemOf(node), 'whole-child')
    }
    if (control.does === 'choose')
      return chosen(lists.map((list, i) => ({ ...(type !== 'RandomController' && { weight: weights[i]! }), do: list })))
    if (lists.length === 1) return lists[0]!
    const count = this.#position(node)
    const turns = lists.map((list, i) => ({ if: `step.${count} == ${i + 1}`, do: list }))
    const next = { count, to: lists.length }
    if (!properties.flag('InterleaveControl.accrossThreads')) return [next, ...turns]
    const value = `{{${this.#context.data.userNumber(this.#context.size, lists.length)}}}`
    return [{ if: `step.${count} > 0`, do: [next], else: [{ set: count, value }] }, ...turns]
  }

  /** Only single requests can be sent in parallel, not sequences of requests. Their pauses pass at the same time. */
  #parallel(node: Controller): FlowPart[] {
    const lists = node.branches.map(({ nodes }) => this.write(nodes))
    const [parts, names] = [lists.flat(), stepsIn(lists.flat())]
    const waits = parts.filter((part) => typeof part !== 'string').filter((part) => this.pauses.has(part))
    const [turns, pauses] = [waits.filter((part) => 'rateLimit' in part), waits.filter((part) => 'pause' in part)]
    const areSingle =
      lists.every((list) => stepsIn(list).length <= 1) &&
      parts.filter((part) => typeof part !== 'string').length === turns.length + pauses.length
    if (!areSingle) return this.#noted(node.element.place, 'one-by-one', parts)
    return names.length > 1 ? [...turns, ...pauses.slice(0, 1), { parallel: names }] : parts
  }

  /** Transactions with the same name are counted together, as in JMeter, unless one is inside the other. */
  #transaction({ element }: Controller, inside: () => FlowPart[]): FlowPart[] {
    const { names, values } = this.#context
    const known = this.#transactions.get(element.name)
    const isOpen = known !== undefined && this.#around.includes(known)
    const name = known === undefined || isOpen ? names.of(values.fixed(element.name)?.trim() || element.name) : known
    this.#transactions.set(element.name, name)
    this.#around.push(name)
    const parts = inside()
    this.#around.pop()
    // JMeter saves this setting only if it is off.
    const includesTimers = element.properties.flag('TransactionController.includeTimers', true)
    if (stepsIn(parts).length === 0) return parts
    this.#noteName(element)
    if (!includesTimers || !blocksIn(parts).some((block) => 'pause' in block)) return [{ transaction: name, do: parts }]
    // A parent sample ends with its last sample.
    const isParent = element.properties.flag('TransactionController.parent')
    const end = isParent ? parts.findLastIndex((part) => stepsIn([part]).length > 0) + 1 : parts.length
    return [{ transaction: name, includePauses: true, do: parts.slice(0, end) }, ...parts.slice(end)]
  }

  /** In JMeter's results, each value of a variable in a name has a row of its own. */
  #noteName({ name, properties }: Controller['element']): void {
    const { values, notes, isStage } = this.#context
    // A name that only repeats the path is meant as one request.
    const isPath = name.endsWith(properties.peek('HTTPSampler.path').trim() || '\n')
    if (!isStage && !isPath && values.fixed(name) === null) notes.skip(name, 'one-row')
  }

  /** Null if a part of the text cannot be translated. */
  #valueOf(text: string): string | null {
    const template = this.variables.template(text)
    return template.includes('${') ? null : template
  }

  #position(node: Controller): string {
    return this.#positions.getOrInsertComputed(node, () =>
      this.#context.values.nameOf(`${node.element.name} ${this.#positions.size + 1}`),
    )
  }

  #rewound(nodes: readonly ThreadNode[], types: RegExp): FlowPart[] {
    const found = nodes.filter(
      (node) => node.kind === 'controller' && types.test(node.element.type) && this.#positions.has(node),
    )
    return found.map((node) => ({ set: this.#positions.get(node)!, value: '' }))
  }

  #forCode({ element }: Controller, parts: FlowPart[]): FlowPart[] {
    if (parts.length > 0) this.#context.notes.needsCode(element.place)
    return parts
  }

  #noted(item: Item | string, reason: PlainReason, parts: FlowPart[]): FlowPart[] {
    if (parts.length > 0) this.#context.notes.skip(item, reason)
    return parts
  }
}

function itemOf({ element }: Controller): Item {
  return affecting(element, element.place)
}

function elementsIn(node: ThreadNode): Controller['element'][] {
  return allIn([node]).flatMap((one) =>
    one.kind === 'controller'
      ? [one.element]
      : one.kind === 'set'
        ? [one.setter.element]
        : one.kind === 'pause'
          ? one.elements
          : [],
  )
}
