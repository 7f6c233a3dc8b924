import { expressionPieces } from './expressions.ts'
import type { PlanElement } from '../document/plan.ts'
import type { PlanData } from './data.ts'

/** The elements and functions that give a value to a variable of a thread, except extractors. */

/** Calls of functions in a text, as written → the variables that hold their results. */
export type Calls = ReadonlyMap<string, string>

export type Setter = { element: PlanElement; names: readonly string[] } & (
  | { source: 'file' | 'random' }
  /** With several texts, users take them in turn. */
  | { source: 'text'; texts: readonly string[]; calls: Calls }
  /** `restart`: it begins again with each iteration of the thread group, or each time that its loop is entered. */
  | { source: 'counter'; id: string; own?: { from: number; isShared: boolean; restart?: 'loop' } }
)

/** The argument that names a variable for the result, by function. */
const RESULT_AT: Readonly<Record<string, number>> = {
  ...{ time: 1, counter: 1, MD5: 1, base64Encode: 1, env: 1, property: 1 },
  ...{ Random: 2, RandomString: 2, FileToString: 2, changeCase: 2, timeShift: 4, RandomDate: 4, digest: 4 },
  ...{ samplerName: 0, chooseRandom: -1 },
}
const GENERATES = /^(?:Random\w*|UUID|time\w*|chooseRandom)$/
export const ITERATION = '__iterationNum'

/** The key of a call in {@link Calls}. Equal calls in different headers have results of their own. */
export function inHeader(header: string, call: string): string {
  return header.toLowerCase().replace(/:$/, '') + call
}

export class SetterReader {
  /** A module controller executes a copy of its target, with counters of its own. */
  readonly copies = new Map<PlanElement, number>()
  readonly #data: PlanData
  readonly #ids = new Map<PlanElement, number>()

  constructor(data: PlanData) {
    this.#data = data
  }

  /** What an element sets each time that the controller around it begins. */
  atStart(element: PlanElement): Setter[] {
    const { type, properties } = element
    const named = (setting: string): string[] => [properties.text(setting).trim()]
    switch (type) {
      case 'CSVDataSet':
      case 'RandomCSVDataSetConfig':
        return [{ source: 'file', element, names: this.#data.variablesOf(element) }]
      case 'RandomVariableConfig':
        return [{ source: 'random', element, names: named('variableName') }]
      case 'CounterConfig':
        return [{ source: 'counter', element, names: named('CounterConfig.name'), id: this.#idOf(element) }]
    }
    return type === 'UserParameters' && properties.flag('UserParameters.per_iteration') ? this.#parameters(element) : []
  }

  /** What a pre-processor sets before each sampler in its scope. */
  before(element: PlanElement): Setter[] {
    const isOfSampler = element.type === 'UserParameters' && !element.properties.flag('UserParameters.per_iteration')
    return isOfSampler ? this.#parameters(element) : []
  }

  text(element: PlanElement, name: string, texts: readonly string[]): Setter[] {
    const calls = new Map<string, string>()
    return [
      ...this.#ofCalls([element, name], texts.join('\n'), calls),
      { source: 'text', element, names: [name], texts, calls },
    ]
  }

  /** The calls in a request and in the elements that add to it, the nearest first. A replaced header is not evaluated. */
  ofRequest(elements: readonly PlanElement[]): { setters: Setter[]; calls: Calls } {
    const calls = new Map<string, string>()
    const owners = new Map<string, PlanElement>()
    const setters = elements.flatMap((element) => {
      const { type, properties } = element
      return (type === 'HeaderManager' ? properties.items('HeaderManager.headers') : [properties]).flatMap((part) => {
        const header = part.text('Header.name').trim().toLowerCase()
        if (header !== '' && (owners.get(header) ?? element) !== element) return []
        owners.set(header, element)
        const own = new Map<string, string>()
        const found = this.#ofCalls([element, header], part.allText(), own)
        for (const [written, name] of own) calls.set(inHeader(header, written), name)
        return found
      })
    })
    return { setters, calls }
  }

  /** A number that JMeter itself keeps for a loop or a thread group. */
  index(element: PlanElement, name: string, from: number, restart?: 'loop'): Setter {
    const own = { from, isShared: false, ...(restart && { restart }) }
    return { source: 'counter', element, names: [name], id: this.#idOf(element), own }
  }

  /**
   * The calls in a text that count, or that store their result. They are added to `calls`.
   * @param isEncoded a task can only encode values that have a name.
   */
  #ofCalls(
    [element, field]: [PlanElement, string],
    text: string,
    calls: Map<string, string>,
    isEncoded = false,
  ): Setter[] {
    return expressionPieces(text).flatMap((piece): Setter[] => {
      if (typeof piece === 'string' || 'variable' in piece) return []
      const { call, given, written } = piece
      if (call === 'iterationNum') calls.set(written, ITERATION)
      const inner = this.#ofCalls([element, field], given.join('\n'), calls, call === 'base64Encode')
      const stored = Object.hasOwn(RESULT_AT, call) ? (given.at(RESULT_AT[call]!) ?? '') : ''
      const isShared = !/^true$/i.test(given[0] ?? '')
      if (stored === '' && call !== 'counter' && !(isEncoded && GENERATES.test(call))) return inner
      if (call === 'counter' && calls.has(written)) return inner
      const id = `${this.#idOf(element)}_${field}${calls.size}`
      const names = [stored || `__${call} ${id}`]
      const setter: Setter =
        call === 'counter'
          ? { source: 'counter', element, names, id, own: { from: 1, isShared } }
          : {
              source: 'text',
              element,
              names,
              texts: [written],
              calls: new Map([...calls].filter(([one]) => one !== written)),
            }
      calls.set(written, names[0]!)
      return [...inner, setter]
    })
  }

  #parameters(element: PlanElement): Setter[] {
    const rows = element.properties.rows('UserParameters.thread_values')
    const names = rows.length === 0 ? [] : element.properties.texts('UserParameters.names')
    return names.flatMap((name, i) =>
      this.text(
        element,
        name.trim(),
        rows.map((row) => row[i] ?? ''),
      ),
    )
  }

  #idOf(element: PlanElement): string {
    return `${this.#ids.getOrInsertComputed(element, () => this.#ids.size + 1)}_${this.copies.get(element) ?? 0}`
  }
}
