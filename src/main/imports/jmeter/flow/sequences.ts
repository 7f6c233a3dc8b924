import type { Counter } from '../../../../shared/task/flow-action.ts'
import type { FlowPart } from '../../../../shared/task/task.ts'
import type { Item } from '../../common/notes.ts'
import { affecting } from '../document/plan-notes.ts'
import { numberFormat } from '../variables/number-format.ts'
import { PER_ITERATION, PER_USER } from '../variables/data.ts'
import type { PlanElement } from '../document/plan.ts'
import type { Setter } from '../variables/setters.ts'
import type { Reach } from './thread-usage.ts'
import type { ThreadContext } from './thread-context.ts'

/** Translates data sets and counters, which give their next value each time that a thread reaches them. */

/** Puts something before or around the parts that follow in the same controller. */
export type Enclose = (rest: FlowPart[]) => FlowPart[]

export interface NextRow {
  data: string
  enclose?: Enclose
  /** The condition under which the variables are `<EOF>`. */
  isPastEnd?: string
  /** Other data sets read from the same position. */
  isMoved?: boolean
}

type CounterSetter = Extract<Setter, { source: 'counter' }>

export class Sequences {
  readonly #context: ThreadContext
  readonly #shares = new Map<unknown, { first: number; by: number }>()

  constructor(context: ThreadContext) {
    this.#context = context
  }

  /** The data sets of the thread group that read from the same position in the same file. */
  readersOf({ element }: Setter): Setter[] {
    return this.#setters().filter((one) => one.source === 'file' && this.#keyOf(one.element) === this.#keyOf(element))
  }

  nextRow(setter: Setter): NextRow {
    const { data, size, isStage } = this.#context
    const areApart = !isStage && size.users > 1 && data.hasFilePerUser(setter.element)
    return (areApart ? this.#rowOfOwnFile(setter) : null) ?? this.#rowOfFile(setter)
  }

  /** Each user has a file with its number in the name. Null if a task cannot join them, which is reported. */
  #rowOfOwnFile(setter: Setter): NextRow | null {
    const { data, size, values, notes, shared, placeOf, isTcp } = this.#context
    const { element } = setter
    const [readers, key] = [this.readersOf(setter), this.#keyOf(element)]
    const most = Math.ceil(this.#useOf(readers).total / size.users) || 1
    const files = isTcp ? null : data.filesOfUsers(element, size.users, most)
    if (files === null) {
      notes.skip(element.place, 'first-file')
      return null
    }
    // It only matters at the end of a file.
    element.properties.ignore('stopThread')
    const recycles = element.properties.flag('recycle', true)
    if (!recycles && files.lengths.some((rows) => rows < most)) notes.skip(itemOf(element), 'end-of-file')
    const isAlone = /^(?:thread|group)$/.test(sharingOf(element))
    if (!isAlone && shared.groupsWith((one) => this.#keyOf(one) === key) > 1) notes.skip(itemOf(element), 'own-counter')
    const count = values.nameOf(`${readers[0]!.element.name} row`)
    const start = {
      if: `step.${count} not exists`,
      do: [{ set: count, value: `{{${placeOf(() => null).userNumber()}}}` }],
    }
    const counter = { count, by: size.users, rowOf: files.name }
    return { data: files.name, isMoved: readers.length > 1, enclose: (rest) => [start, counter, ...rest] }
  }

  #rowOfFile(setter: Setter): NextRow {
    const { data, size, values, notes, shared } = this.#context
    const { element } = setter
    const { properties } = element
    const [readers, key, mode] = [this.readersOf(setter), this.#keyOf(element), sharingOf(element)]
    const groups = mode === 'thread' || mode === 'group' ? 1 : shared.groupsWith((one) => this.#keyOf(one) === key)
    const { isRegular, most, total } = this.#useOf(readers)
    const [recycles, stops] = [properties.flag('recycle', true), properties.flag('stopThread')]
    const isPrivate = size.users === 1 || mode === 'thread'
    const inOrder = (order: 'sequential' | 'unique' | 'random'): NextRow => {
      const name = data.fileOf(element, { mode: order })
      return most === 1 ? { data: name } : { data: name, enclose: (rest) => [{ repeat: 1, nextRow: [name], do: rest }] }
    }
    if (this.#context.isStage) return { data: data.fileOf(element, PER_ITERATION) }
    const isAlone = readers.length === 1 && (mode !== 'thread' || (size.users === 1 && stops && !recycles))
    if (isAlone && this.#isPerUser(setter) && (groups === 1 || size.iterations === Infinity)) {
      if (recycles || data.rowCount(element) >= size.users) return { data: data.fileOf(element, PER_USER) }
    }
    if (properties.flag('randomOrder')) {
      notes.skip(element.place, 'rows-drawn')
      return inOrder('random')
    }
    const rows = recycles && groups === 1 ? Infinity : data.rowCount(element)
    const round = recycles && rows > 0 ? rows : Infinity
    const { first, by } = groups === 1 ? { first: 0, by: 1 } : this.#share(key, total, groups, round)
    if (recycles && by > 1 && rows === Infinity) notes.skip(element.place, 'own-rows', { n: groups })
    const ends =
      !recycles && (rows === Infinity || first + by * (mode === 'thread' ? total / size.users : total) > rows)
    // A file that begins again repeats its rows in JMeter, too.
    if (!isRegular && (!isPrivate || groups > 1)) notes.skip(recycles ? element.place : itemOf(element), 'skips-values')
    if (isAlone && first === 0 && by === 1 && !this.#reach(setter).once && (isRegular || !isPrivate)) {
      if (!recycles && stops && isRegular && (most === 1 || (ends && rows % most === 0))) return inOrder('unique')
      if (!ends) return inOrder('sequential')
    }
    const name = data.fileOf(element, PER_ITERATION)
    if (this.#context.isTcp) {
      notes.skip(itemOf(element), 'row-per-iteration')
      return { data: name }
    }
    const count = values.nameOf(`${data.fileOf(readers[0]!.element, PER_ITERATION)} row`)
    const counter = { ...counterOf(count, first + 1, by, !isPrivate || (mode !== 'thread' && isRegular)), rowOf: name }
    const row: NextRow = { data: name, isMoved: readers.length > 1, enclose: (rest) => [counter, ...rest] }
    if (ends && rows === Infinity) notes.skip(itemOf(element), 'end-of-file')
    if (!ends || rows === Infinity) return row
    const isPastEnd = `step.${count} > ${rows}`
    return { ...row, isPastEnd }
  }

  /** @param count the name of the counter in the task. `template` gives its text in the plan's format. */
  counter(setter: CounterSetter, count: string): { counter: Counter | null; template: string } {
    const { values, size, notes, shared } = this.#context
    const { element, own } = setter
    const setting = (name: string, otherwise: number): number =>
      Math.round(values.number(element.properties.text(`CounterConfig.${name}`), otherwise))
    const [start, step, end] = own
      ? [own.from, 1, Infinity]
      : [setting('start', 0), setting('incr', 0), setting('end', Infinity)]
    const { before, digits, after } = numberFormat(
      own ? '' : element.properties.text('CounterConfig.format'),
      element,
      this.#context,
    )
    if (step === 0 || end < start || this.#context.isStage)
      return { counter: null, template: before + String(start).padStart(digits, '0') + after }
    const isShared = own?.isShared ?? !element.properties.flag('CounterConfig.per_user')
    const { isRegular, total } = this.#useOf(this.#setters().filter((one) => isSameCounter(one, setter)))
    const hasEnd = step > 0 && Number.isSafeInteger(end)
    const groups = isShared && element.parent?.type === 'TestPlan' ? shared.groupsWith((one) => one === element) : 1
    if (isShared && !isRegular && (size.users > 1 || groups > 1)) notes.skip(element.place, 'skips-values')
    const { first, by } = groups === 1 ? { first: 0, by: 1 } : this.#share(element, total, groups)
    const wraps = hasEnd && start + step * (first + by * (total - 1)) > end
    if (wraps && first + by > 1) notes.skip(itemOf(element), 'own-counter')
    const from = wraps ? start : start + first * step
    const isTogether = isShared && (isRegular || size.users > 1)
    const counter = {
      ...counterOf(count, from, wraps ? step : step * by, isTogether),
      ...(wraps && { to: end }),
      ...(digits > 1 && { digits }),
    }
    return { counter, template: `${before}{{step.${count}}}${after}` }
  }

  restartOf({ own, element: { properties } }: CounterSetter): 'loop' | 'group' | null {
    if (own !== undefined) return own.restart ?? null
    const restarts = properties.flag('CounterConfig.reset_on_tg_iteration') && properties.flag('CounterConfig.per_user')
    return restarts && this.#context.size.isOneLoop !== true ? 'group' : null
  }

  /** Whether each user needs only one row, for example to log in. */
  #isPerUser(setter: Setter): boolean {
    const { usage } = this.#context
    const { isFirst, min, max } = this.#reach(setter)
    const isReadFirst = setter.names.every((name) => usage.of(name).reads.every((read) => read.isFirst))
    return (
      isFirst === true || (min === 1 && max === 1 && isReadFirst && setter.element.properties.flag('recycle', true))
    )
  }

  /** `isRegular`: all iterations take `most` values, or all users one. `total`: of the whole thread group, at most. */
  #useOf(setters: readonly Setter[]): { isRegular: boolean; most: number; total: number } {
    const { users, iterations } = this.#context.size
    const reaches = setters.map((one) => this.#reach(one))
    const most = reaches.reduce((sum, { max }) => sum + max, 0)
    if (reaches.every(({ isFirst }) => isFirst)) return { isRegular: true, most, total: most * users }
    return { isRegular: reaches.every(({ min, max }) => min === max), most, total: most * iterations }
  }

  #share(key: unknown, total: number, groups: number, length?: number): { first: number; by: number } {
    return this.#shares.getOrInsertComputed(key, () => this.#context.shared.take(key, total, groups, length))
  }

  #keyOf(element: PlanElement): unknown {
    return element.type === 'CSVDataSet' ? `${sharingOf(element)} ${this.#context.data.writtenPath(element)}` : element
  }

  #setters(): Setter[] {
    return [...this.#context.usage.reach.keys()].filter((one) => 'source' in one)
  }

  #reach(setter: Setter): Reach {
    return this.#context.usage.reach.get(setter)!
  }
}

function itemOf({ parent, place }: PlanElement): Item {
  return affecting(parent, place)
}

export function isSameCounter(one: Setter, other: CounterSetter): boolean {
  return one.source === 'counter' && one.id === other.id && one.names[0] === other.names[0]
}

export function counterOf(count: string, from: number, by: number, shared: boolean): Counter {
  return { count, ...(from !== 1 && { from }), ...(by !== 1 && { by }), ...(shared && { shared }) }
}

/** `all`, `group`, `thread`, or a name that several data sets can have in common. */
function sharingOf({ properties }: PlanElement): string {
  const written = properties.text('shareMode').trim()
  const labels: Record<string, string> = {
    '': 'all',
    'All threads': 'all',
    'Current thread group': 'group',
    'Current thread': 'thread',
  }
  return Object.hasOwn(labels, written) ? labels[written]! : written.replace(/^shareMode\./, '')
}
