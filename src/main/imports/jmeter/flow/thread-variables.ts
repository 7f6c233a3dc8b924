import type { FlowPart } from '../../../../shared/task/task.ts'
import type { ThreadContext } from './thread-context.ts'
import { isSameCounter, Sequences, type Enclose } from './sequences.ts'
import { numberFormat } from '../variables/number-format.ts'
import type { Calls, Setter } from '../variables/setters.ts'
import type { ThreadNode } from './thread-tree.ts'
import { isField, fieldOwner } from '../../../../shared/task/expressions/field-names.ts'
import { shorten } from '../../common/notes.ts'

/**
 * Translates the variables of a thread. One that has a single source, and is always set before it is read, becomes a
 * column, a constant or a value of `draw`. Any other becomes a value of the virtual user, which the flow sets.
 */

type Of<Source> = Extract<Setter, { source: Source }>

/** In a plan with code, a variable is a value of the user. Under this key, the bindings also have its column. */
export function columnKey(name: string): string {
  return `column\n${name}`
}

export class ThreadVariables {
  /** Name in the plan → variable of the task, at the place that is being written. */
  readonly #bindings = new Map<string, string>()
  readonly #context: ThreadContext
  readonly #sequences: Sequences

  constructor(context: ThreadContext) {
    this.#context = context
    this.#sequences = new Sequences(context)
    for (const [name, { writes, isExtracted, isReadEarly }] of context.usage.variables)
      if (writes.length > 0 && (isExtracted || (isReadEarly && !context.isStage))) this.#ofUser(name)
  }

  /** The current variables, and the results of these calls. */
  bindings(calls: Calls = new Map()): Map<string, string> {
    const results = [...calls].filter(([, name]) => this.#bindings.has(name) && this.#isUsed(name))
    return new Map([
      ...this.#bindings,
      ...results.map(([written, name]) => [written, this.#bindings.get(name)!] as const),
    ])
  }

  template(text: string, calls?: Calls): string {
    const bindings = this.bindings(calls)
    return this.#context.values.template(
      text,
      this.#context.placeOf((name) => bindings.get(name) ?? null),
    )
  }

  /**
   * Gives their first values to the variables that can be read without being set in the same iteration.
   * @param login the controller whose steps are executed before the flow.
   */
  firstValues(login: ThreadNode | undefined): FlowPart[] {
    const { usage, values, placeOf, kept, keptInUrls, size } = this.#context
    return [...usage.variables].flatMap(([name, use]): FlowPart[] => {
      const ours = values.nameOf(name)
      if (this.#bindings.get(name) !== `step.${ours}` || !this.#isUsed(name)) return []
      const isOfOnce = use.writes.some(({ once }) => once !== undefined && once !== login)
      const isRepeated = use.writes.some(({ max, isFirst }) => !isFirst && (max > 1 || size.iterations > size.users))
      const mayStay =
        kept.includes(name) && (isRepeated || use.writes.length > 1 || use.isTested || values.isDefined(name))
      if (!use.isReadEarly && !isOfOnce && !mayStay) {
        if (!keptInUrls.includes(name) || !isRepeated || size.iterations === size.users) return []
        // A user keeps only those values for its next iteration that the flow sets.
        return [{ if: `step.${ours} exists`, do: [{ set: ours, value: `{{step.${ours}}}` }] }]
      }
      const value = isField(ours)
        ? '{}'
        : values.firstValue(
            name,
            placeOf(() => null),
          )
      return [{ if: `step.${fieldOwner(ours)} not exists`, do: [{ set: fieldOwner(ours), value }] }]
    })
  }

  /** Lets those counters among the nodes begin again that do so with their loop, or with their thread group. */
  restarts(nodes: readonly ThreadNode[], when: 'loop' | 'group'): FlowPart[] {
    return [...new Set(nodes)].flatMap((node) => {
      if (node.kind !== 'set' || node.setter.source !== 'counter' || !this.#context.usage.reach.has(node.setter))
        return []
      const name = node.setter.names[0]!
      if (this.#sequences.restartOf(node.setter) !== when || !this.#isUsed(name)) return []
      return [{ set: this.#countOf(node.setter), value: '' }]
    })
  }

  set(setter: Setter): Enclose {
    if (setter.source === 'file') return this.#file(setter)
    const name = setter.names[0]!
    if (!this.#isUsed(name)) {
      if (/Config$/.test(setter.element.type)) setter.element.properties.ignore()
      return (rest) => rest
    }
    const parts =
      setter.source === 'counter'
        ? this.#counter(setter, name)
        : setter.source === 'text'
          ? this.#text(setter, name)
          : this.#random(setter, name)
    return (rest) => [...parts, ...rest]
  }

  #file(setter: Setter): Enclose {
    const { data, usage, isStage, code, notes } = this.#context
    const { element, names } = setter
    const stops = !element.properties.flag('recycle', true) && element.properties.flag('stopThread')
    if (!stops && !this.#sequences.readersOf(setter).some((one) => one.names.some((name) => this.#isUsed(name)))) {
      element.properties.ignore()
      return (rest) => rest
    }
    const { data: file, enclose = (rest) => rest, isPastEnd, isMoved } = this.#sequences.nextRow(setter)
    const { once, isFirst } = usage.reach.get(setter)!
    const isSteady = isStage || (isPastEnd === undefined && !isMoved && (!once || isFirst === true))
    const used = names.filter((name) => this.#isUsed(name))
    const sets = used.flatMap((name) => {
      const column = data.columnOf(element, file, name)
      if (column === null) return this.#assign(setter, name, '')
      if (isSteady && this.#isDirect(name)) return this.#bind(name, column)
      if (isSteady && usage.of(name).setters.length === 1 && code?.isOnlyColumn(name) === true)
        this.#bind(columnKey(name), column)
      return [{ set: this.#ofUser(name), value: `{{${column}}}` }]
    })
    if (isPastEnd !== undefined && stops) {
      if (code === undefined) notes.needsCode(element.place)
      const stop = { name: shorten(element.name), code: code?.plan.call('stopThread') ?? '' }
      return (rest) => enclose([...(code === undefined ? [] : [{ if: isPastEnd, do: [stop] }]), ...sets, ...rest])
    }
    if (isPastEnd === undefined || sets.length === 0) return (rest) => enclose([...sets, ...rest])
    const atEnd = used.map((name) => ({ set: this.#ofUser(name), value: '<EOF>' }))
    return (rest) => enclose([{ if: isPastEnd, do: atEnd, else: sets }, ...rest])
  }

  #counter(setter: Of<'counter'>, name: string): FlowPart[] {
    const { usage, values, data, size, isTcp } = this.#context
    const count = this.#countOf(setter)
    const { counter, template } = this.#sequences.counter(setter, count)
    if (counter === null) return this.#assign(setter, name, template)

    const isIteration =
      counter.shared === true && Object.keys(counter).length === 2 && usage.reach.get(setter)!.max === 1
    const isPlain = count === values.nameOf(name)
    if (isPlain && isIteration && this.#isDirect(name) && !usage.of(name).isTested) return this.#bind(name, 'seq')
    if (isTcp)
      return this.#assign(
        setter,
        name,
        template.replace(`step.${count}`, data.numbersOf(counter, setter.element, size)),
      )
    const set = this.#ofUser(name)
    return isPlain ? [counter] : [counter, { set, value: template }]
  }

  /** A counter needs a value of its own if its variable can hold anything but its last number. */
  #countOf(setter: Of<'counter'>): string {
    const name = setter.names[0]!
    const { setters, writes, isExtracted, isReadEarly } = this.#context.usage.of(name)
    const isNumber = setter.own !== undefined || /^#*0*$/.test(setter.element.properties.text('CounterConfig.format'))
    const isAlone = setters.every((one) => isSameCounter(one, setter)) && writes.every(({ once }) => once === undefined)
    return this.#context.values.nameOf(
      isNumber && isAlone && !isExtracted && !isReadEarly ? name : `${name} ${setter.id}`,
    )
  }

  #random(setter: Setter, name: string): FlowPart[] {
    const { element } = setter
    const limit = (setting: string): number => Math.round(this.#context.values.number(element.properties.text(setting)))
    const [min, max] = [limit('minimumValue'), limit('maximumValue')].sort((a, b) => a - b) as [number, number]
    const { before, digits, after } = numberFormat(
      element.properties.text('outputFormat').trim(),
      element,
      this.#context,
    )
    if (min < 0 && digits > 1) this.#context.notes.skip(element.place, 'number-format')
    return this.#assign(
      setter,
      name,
      `${before}{{int ${min < 0 ? min : String(min).padStart(digits, '0')} ${max}}}${after}`,
    )
  }

  #text(setter: Of<'text'>, name: string): FlowPart[] {
    const { data, values, usage, size, isStage } = this.#context
    const { element, texts, calls } = setter
    const constant = values.isChanging(name) ? null : values.fixed(`\${${name}}`)
    if (constant !== null) return this.#bind(name, values.constant(name, constant))
    if (isStage || new Set(texts).size === 1) return this.#assign(setter, name, this.template(texts[0]!, calls))
    if (texts.every((text) => values.fixed(text) !== null)) {
      const column = data.parameter(element, name, size)
      const { setters, isExtracted, isReadEarly } = usage.of(name)
      const isOnlySource = setters.every((one) => one.element === element) && !isExtracted && !isReadEarly
      return isOnlySource ? this.#bind(name, column) : [{ set: this.#ofUser(name), value: `{{${column}}}` }]
    }
    const turn = data.userNumber(size, texts.length)
    const [first = '', ...others] = texts.map((text) => this.template(text, calls))
    const set = this.#ofUser(name)
    return others.reduce<FlowPart[]>(
      (otherwise, value, i) => [{ if: `${turn} == ${i + 2}`, do: [{ set, value }], else: otherwise }],
      [{ set, value: first }],
    )
  }

  #assign(setter: Setter, name: string, template: string): FlowPart[] {
    const { usage, values, isStage } = this.#context
    const { once, max } = usage.reach.get(setter)!
    const reads = setter.source === 'text' ? values.namesIn(setter.texts[0]!) : []
    const isSteady = reads.every((one) => usage.of(one).writes.every((write) => write.max === 1))
    // `draw` knows no values of the user, and its time is the start of the iteration.
    const isDrawn =
      isStage || this.#context.isTcp || (!once && max === 1 && isSteady && !/\{\{(?:now|date)\b/.test(template))
    return isDrawn && this.#isDirect(name) && !/\bstep\./.test(template)
      ? this.#bind(name, values.drawn(name, template))
      : [{ set: this.#ofUser(name), value: template }]
  }

  #isDirect(name: string): boolean {
    const { setters, isExtracted, isReadEarly } = this.#context.usage.of(name)
    return !isExtracted && (this.#context.isStage || (new Set(setters).size === 1 && !isReadEarly))
  }

  #isUsed(name: string): boolean {
    return this.#context.usage.of(name).reads.length > 0
  }

  #bind(name: string, variable: string): [] {
    this.#bindings.set(name, variable)
    return []
  }

  /** Makes a variable a value of the virtual user, and returns its name. */
  #ofUser(name: string): string {
    const ours = this.#context.values.nameOf(name)
    this.#bind(name, `step.${ours}`)
    return ours
  }
}
