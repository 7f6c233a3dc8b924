import { drawTemplates, type DrawSpec } from '../../../shared/task/draw.ts'
import { seedOf } from '../../../shared/seed.ts'
import { DRAWN, parseTemplate, variablesOf } from '../../../shared/task/expressions/template-text.ts'
import { randomUuid, type VariableValue } from './random-values.ts'
import { variableValue, type Rows, type ValueSources } from './variables.ts'
import { expressionVariables } from '../../../shared/task/values/expression-variables.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/** What a value of `draw` is drawn from. */
export interface Drawing {
  seedNumber: number
  /** The time for dates, ms since 1970. */
  at: number
}

/**
 * Provides the values of `draw` like a row of a data file. Each depends only on its name and the iteration number, so
 * all requests of an iteration get the same value, even if iterations overlap.
 */
export class DrawnRow implements Rows {
  readonly columns: readonly string[]
  readonly last = Infinity
  /** Values that are made from the row of a loop follow that row. */
  readonly changes: boolean
  readonly #templates: (string | VariableValue)[][]
  #values: string[] = []
  #n = -1
  /** Of the value that is being drawn. Without it, the number of the iteration and the time of the sources apply. */
  #drawing: Drawing | undefined
  #seedNumber = 0

  constructor(draw: DrawSpec, sources: ValueSources) {
    const templates = drawTemplates(draw)
    this.columns = Object.keys(draw)
    this.changes = Object.values(templates)
      .flatMap(variablesOf)
      .some((one) => one.kind === 'data' && sources.data.get(one.data)?.changes)
    const above: Rows = { columns: this.columns, last: Infinity, row: () => this.#values }
    const { now = Date.now } = sources
    const own = {
      ...sources,
      data: new Map([...sources.data, [DRAWN, above]]),
      seedNumber: () => this.#seedNumber,
      now: () => this.#drawing?.at ?? now(),
    }
    this.#templates = Object.entries(templates).map(([name, text]) => {
      const seed = sources.seed ^ seedOf(name)
      const uuid = (place: number): VariableValue => {
        const value = randomUuid(seed + place)
        return { text: () => value.text(this.#seedNumber) }
      }
      const parsed = parseTemplate(text)
      return (parsed.ok ? parsed.parts : [text]).map((part, i) =>
        typeof part === 'string' ? part : variableValue(part, { ...own, seed, uuid }, i),
      )
    })
  }

  row(n: number): readonly string[] {
    if (n === this.#n && !this.changes) return this.#values
    const values = this.drawn(n)
    this.#n = n
    return values
  }

  /** @param from by column: a value that is known already, or what to draw it from. */
  drawn(n: number, from?: readonly (string | Drawing)[]): readonly string[] {
    this.#n = -1
    this.#values = []
    for (const parts of this.#templates) {
      const given = from?.[this.#values.length]
      if (typeof given === 'string') {
        this.#values.push(given)
        continue
      }
      this.#drawing = given
      this.#seedNumber = given?.seedNumber ?? n
      let text = ''
      for (const part of parts) text += typeof part === 'string' ? part : part.text(n)
      this.#values.push(text)
    }
    return this.#values
  }
}

/** Adds the drawn values to the data of a task, unless they are there already or need data that is not open yet. */
export function withDrawn({ draw }: Pick<Workload, 'draw'>, given: ValueSources): ValueSources {
  if (draw === undefined) return given
  const sources = { ...given, draw: drawTemplates(draw) }
  if (sources.data.has(DRAWN)) return sources
  const isOpen = Object.values(sources.draw)
    .flatMap(variablesOf)
    .every((variable) => variable.kind !== 'data' || variable.data === DRAWN || sources.data.has(variable.data))
  return isOpen
    ? { ...sources, data: new Map<string, Rows>([...sources.data, [DRAWN, new DrawnRow(draw, sources)]]) }
    : sources
}

/** The drawn values of at least this many recent iterations are kept, which is the default limit of those in flight. */
const REMEMBERED = 100_000

/** The values for a task with a single request. Its checks get the same times from `draw` as the request. */
export function requestValues(spec: Workload, seed: number, data: ValueSources['data']): ValueSources {
  const sources = withDrawn(spec, { vars: spec.vars ?? {}, env: spec.env ?? {}, seed, data })
  const drawn = sources.data.get(DRAWN)
  const hasTime = Object.values(drawTemplates(spec.draw))
    .flatMap(variablesOf)
    .some(({ kind }) => kind === 'now' || kind === 'date')
  const isReadLater = expressionVariables(spec).some((variable) => variable.kind === 'data' && variable.data === DRAWN)
  return drawn && hasTime && isReadLater
    ? { ...sources, data: new Map([...data, [DRAWN, remembering(drawn)]]) }
    : sources
}

function remembering(rows: Rows): Rows {
  let recent = new Map<number, readonly string[]>()
  let older = recent
  return {
    columns: rows.columns,
    last: rows.last,
    row(n) {
      const row = recent.get(n) ?? older.get(n) ?? rows.row(n)
      if (recent.size >= REMEMBERED) [older, recent] = [recent, new Map<number, readonly string[]>()]
      recent.set(n, row)
      return row
    },
  }
}
