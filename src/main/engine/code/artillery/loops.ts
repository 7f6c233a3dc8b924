import { variableAt, withTemplatesFilled, type TemplateValues } from './templates.ts'

/** The settings of a `loop`, as the script has them. */
export interface LoopSettings {
  count?: number | string
  /** A list, or the name of one. */
  over?: unknown
  whileTrue?: string
  loopValue?: string
  loopElement?: string
}

/** One pass of a user through a loop of Artillery. It sets the variables of the loop. */
export class ArtilleryLoop {
  readonly #context: TemplateValues
  readonly #indexName: string
  readonly #elementName: string
  /** Null if the loop only counts. */
  readonly #elements: readonly unknown[] | null
  /** Null if the list decides. */
  readonly #end: number | null
  #index: number

  constructor({ count, over, whileTrue, loopValue, loopElement }: LoopSettings, context: TemplateValues) {
    this.#context = context
    this.#indexName = loopValue ?? '$loopCount'
    this.#elementName = loopElement ?? '$loopElement'
    const counted = String(withTemplatesFilled(count || Infinity, context))
    const [, from = 0, to = counted] = /^\s*(\d+)-(\d+)\s*$/.exec(counted) ?? []
    const list = typeof over === 'string' ? variableAt(context.vars, over) : over
    this.#elements = Array.isArray(list) ? list : null
    this.#index = Number(from)
    if (over !== undefined && this.#elements === null) this.#end = 0
    else if (whileTrue !== undefined) this.#end = Infinity
    else this.#end = this.#elements === null ? Number(to) || 0 : null
    context.vars[this.#elementName] = this.#elements === null ? this.#index : this.#elements[this.#index]
    context.vars[this.#indexName] = this.#index
  }

  /** Whether there is another round, unless `whileTrue` objects. Functions may change the list meanwhile. */
  get goesOn(): boolean {
    return this.#index < (this.#end ?? this.#elements!.length)
  }

  /** Called after each round. As in Artillery, an inner loop with the same variable disturbs the count of the outer. */
  advance(): void {
    const { vars } = this.#context
    this.#index++
    vars[this.#indexName] = Number(vars[this.#indexName]) + 1
    if (this.#elements !== null) vars[this.#elementName] = this.#elements[this.#index]
  }
}
