import { variablesUsed } from '../../../shared/task/values/template-problems.ts'
import { parseTemplate } from '../../../shared/task/expressions/template-text.ts'
import type { Variable, TemplatePart } from '../../../shared/task/expressions/template-text.ts'
import { RowTable, type SharedRows } from '../../data/row-table.ts'
import { dateValue, randomValue, seededRandom } from './random-values.ts'
import type { VariableValue } from './random-values.ts'
import { randomWords, sharedWords } from './random-words.ts'
import { binary, placeInBody, type Place } from './variable-places.ts'
import { digestValue, type SignedValues } from './signing.ts'
import { numberInTask } from '../../../shared/task/scenarios/user-numbers.ts'
import type { UserNumbering } from '../../../shared/task/load/user-numbering.ts'
import { jsonColumnName } from '../../../shared/task/values/json-columns.ts'
import { placeNameOf, type WrittenValue } from '../../../shared/task/values/changing-values.ts'
import { mayHaveUserRows } from '../../../shared/task/users/user-rows.ts'
import { uploadValue, type RowUpload } from './row-uploads.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/** Where the values of a task's variables come from. */
export interface ValueSources {
  vars: Readonly<Record<string, string>>
  env: Readonly<Record<string, string>>
  /** The same on every node, so that an iteration gets the same values wherever it is executed. */
  seed: number
  data: ReadonlyMap<string, Rows>
  /** The templates of `draw`, which give its values their types. */
  draw?: Readonly<Record<string, string>>
  /** Returns the number that seeds the random values of a request; default: the number of the iteration. */
  seedNumber?: () => number
  /** Returns the time for dates, ms since 1970; default: the current time. */
  now?: () => number
  /** Makes the UUIDs of one place; default: a new one each time. */
  uuid?: (place: number) => VariableValue
  /** Values extracted by the steps of the iteration whose request is being built; none by default. */
  step?: StepValues
  /** The names that `step` knows; default: any. */
  stepNames?: readonly string[]
  /** The values of `vars` and `env` that code may change, by the names under which `step` has them. */
  changing?: ReadonlySet<string> | undefined
  /** Returns the current OAuth 2.0 access token; none by default. */
  token?: () => string
  /** Set for the values of a request that contains a hash. */
  signed?: SignedValues
}

/**
 * Looks a name up once, when a template is compiled; the returned function gives the value in the current iteration.
 */
export type StepValues = (name: string) => () => string

const NOTHING: StepValues = () => () => ''

/** The name under which `step` has a variable; null if users do not have their own value of it. */
export function nameAmongValues(variable: Variable | AddedValue, { changing }: Partial<ValueSources>): string | null {
  if (variable.kind === 'step') return variable.name
  if (changing === undefined || (variable.kind !== 'vars' && variable.kind !== 'env')) return null
  const name = placeNameOf(variable as WrittenValue)
  return changing.has(name) ? name : null
}

/** The value of a variable that is the same in every iteration; null for all others. */
export function constantOf(
  variable: Variable | AddedValue,
  sources: Pick<ValueSources, 'vars' | 'env' | 'changing'>,
): string | null {
  if (nameAmongValues(variable, sources) !== null) return null
  switch (variable.kind) {
    case 'vars':
      return sources.vars[variable.name] ?? ''
    case 'env':
      return sources.env[variable.name] ?? ''
    case 'words':
      return variable.shared ? sharedWords(variable) : null
    // Its step is filled in by `code/step-request.ts`, in Postman's syntax.
    case 'pm':
      return `{{${variable.name}}}`
    case 'basic':
    case 'base64':
    case 'base64url':
    case 'hash':
    case 'hmac': {
      const texts = (variable.parts as TemplatePart[]).map((part) =>
        typeof part === 'string' ? part : constantOf(part, sources),
      )
      return texts.includes(null) ? null : combined(variable, (_, i) => ({ text: () => texts[i]! })).text(1)
    }
    default:
      return null
  }
}

/** Fills in the variables of a text. Returns null if any of them is not constant. */
export function constantText(
  text: string,
  { vars = {}, env = {}, changing }: Partial<Pick<ValueSources, 'vars' | 'env' | 'changing'>>,
): string | null {
  const parsed = parseTemplate(text)
  if (!parsed.ok) return text
  const texts = parsed.parts.map((part) =>
    typeof part === 'string' ? part : constantOf(part, { vars, env, changing }),
  )
  return texts.includes(null) ? null : texts.join('')
}

/** @param place index of the variable in the task; each variable has its own random sequence. */
export function variableValue(variable: Variable | AddedValue, sources: ValueSources, place: number): VariableValue {
  const value = newValueOf(variable, sources, place)
  return sources.signed?.kept(variable, value) ?? value
}

function newValueOf(variable: Variable | AddedValue, sources: ValueSources, place: number): VariableValue {
  switch (variable.kind) {
    case 'vars':
    case 'pm':
    case 'env':
    case 'step': {
      const constant = constantOf(variable, sources)
      return {
        text: constant === null ? (sources.step ?? NOTHING)(nameAmongValues(variable, sources)!) : () => constant,
      }
    }
    case 'seq':
      return { text: (n) => String(n) }
    case 'uuid':
      // Loading the global `crypto` takes some ms. Here only tasks with ids pay for it, and before their first request.
      return sources.uuid?.(place) ?? { text: crypto.randomUUID.bind(crypto) }
    case 'now':
      return nowAs(variable.format, sources.now ?? Date.now)
    case 'int':
    case 'pick':
    case 'string':
    case 'digits':
      return withSeedNumber(randomValue(variable, seedAt(place, sources.seed)), sources)
    case 'words': {
      const constant = constantOf(variable, sources)
      if (constant !== null) return { text: () => constant }
      return withSeedNumber(randomWords(variable, seedAt(place, sources.seed)), sources)
    }
    case 'date':
      return withSeedNumber(dateValue(variable, seedAt(place, sources.seed), sources.now ?? Date.now), sources)
    case 'data':
      return cellOf(variable.data, variable.column, sources.data)
    case 'upload':
      return uploadValue(variable, sources.data)
    case 'token':
      return { text: sources.token ?? (() => '') }
    case 'basic':
    case 'base64':
    case 'base64url':
      return new EncodedText(variable, (part, index) => variableValue(part, sources, place + index))
    case 'hash':
    case 'hmac':
      // Negative, so that random values inside differ from those of the variables that follow.
      return digestValue(variable, (part, index) => variableValue(part, sources, -(Math.abs(place) + 1) * 256 - index))
    case 'body':
    case 'path':
      return { text: sources.signed?.sent[variable.kind] ?? (() => '') }
    default:
      return variable satisfies never
  }
}

function combined(
  variable: Extract<Variable | AddedValue, { parts: unknown }>,
  valueFor: (part: Variable, index: number) => VariableValue,
): VariableValue {
  return 'algorithm' in variable ? digestValue(variable, valueFor) : new EncodedText(variable, valueFor)
}

function withSeedNumber(value: VariableValue, { seedNumber }: Pick<ValueSources, 'seedNumber'>): VariableValue {
  return seedNumber === undefined ? value : { text: () => value.text(seedNumber()) }
}

function seedAt(place: number, seed: number): number {
  return seed ^ Math.imul(place + 1, 0x9e3779b1)
}

/** A column of the iteration's row. Empty before data files are opened. */
function cellOf(name: string, column: string, data: ReadonlyMap<string, Rows>): VariableValue {
  const cursor = data.get(name)
  const at = cursor?.columns.indexOf(column) ?? -1
  return cursor === undefined || at < 0 ? { text: () => '' } : { text: (n) => cursor.row(n)[at] ?? '' }
}

/** The value of `{{json …}}` as JSON, if it is a cell of a data file. */
export function jsonCellOf(variable: Variable | AddedValue, { data }: ValueSources): VariableValue | null {
  if (variable.kind !== 'data' || !variable.json) return null
  const column = jsonColumnName(variable.column)
  return data.get(variable.data)?.columns.includes(column) ? cellOf(variable.data, column, data) : null
}

/** A text in Base64. Its values are escaped as in a body, for example as JSON. */
class EncodedText implements VariableValue {
  readonly #parts: (string | { value: VariableValue; place: Place })[] = []
  readonly #encoding: 'base64' | 'base64url'

  constructor(
    { kind, parts }: Extract<Variable | AddedValue, { parts: unknown }>,
    valueFor: (part: Variable, index: number) => VariableValue,
  ) {
    this.#encoding = kind === 'base64url' ? kind : 'base64'
    let before = ''
    for (const [i, part] of parts.entries())
      if (typeof part === 'string') {
        before += part
        this.#parts.push(binary(part))
      } else this.#parts.push({ value: valueFor(part, i), place: placeInBody('', before) })
  }

  text(n: number): string {
    let text = ''
    for (const part of this.#parts) text += typeof part === 'string' ? part : part.place(part.value.text(n))
    return Buffer.from(text, 'latin1').toString(this.#encoding)
  }
}

function nowAs(format: 'ms' | 's' | 'iso', now: () => number): VariableValue {
  switch (format) {
    case 'ms':
      return { text: () => String(now()) }
    case 's':
      return { text: () => String(Math.floor(now() / 1000)) }
    case 'iso':
      return { text: () => new Date(now()).toISOString() }
  }
}

/** Values by column, of which each iteration uses one row. */
export interface Rows {
  readonly columns: readonly string[]
  /** Iterations with a higher number have no row. */
  readonly last: number
  /** @param round which of the iteration's rows, from 0; see `loop-rows.ts`. */
  row(n: number, round?: number): readonly string[]
  /** The row can change during an iteration. */
  readonly changes?: boolean
  /** Only with `isOnDemand`: returns the `round` that gives iteration `n` the next row of this thread. */
  readonly nextRound?: ((n: number) => number) | undefined
  /** Only with `mode: auto`: says whether the user of iteration `n` has a row of its own from now on. */
  keep?(n: number, isKept: boolean): void
}

/**
 * Chooses the row for an iteration, by its number or by that of its user. So threads and nodes need no coordination,
 * no row of unique data is used twice, and an iteration gets the same row wherever it is executed.
 */
export class DataCursor implements Rows {
  readonly columns: readonly string[]
  readonly last: number
  readonly #table: RowTable
  readonly #random: boolean
  readonly #seed: number
  readonly #rows: number
  readonly #offset: number
  readonly #stride: number
  readonly nextRound: Rows['nextRound']
  readonly #numbering: (() => UserNumbering | undefined) | undefined
  readonly #userOfIteration: ReadonlyMap<number, number> | undefined
  /** With `mode: auto`: the users that keep a row. */
  readonly #keptBy: Set<number> | undefined
  /** The row returned last, cached because its columns are read one by one. */
  #n = -1
  #round = 0
  #row: readonly string[] = []

  /** @param userOfIteration see `UserPlan`. Without it, iteration n belongs to user n. */
  constructor(
    shared: SharedRows,
    seed: number,
    userOfIteration?: ReadonlyMap<number, number>,
    numbering?: () => UserNumbering | undefined,
  ) {
    this.#numbering = mayHaveUserRows(shared) ? numbering : undefined
    this.#userOfIteration = mayHaveUserRows(shared) ? userOfIteration : undefined
    this.#keptBy = shared.mode === 'auto' ? new Set() : undefined
    this.#offset = shared.rowOffset ?? 0
    this.#stride = shared.stride ?? 1
    this.columns = [...shared.columns, ...(shared.jsonColumns ?? []).map(jsonColumnName)]
    this.last = shared.mode === 'unique' ? Math.floor(shared.rows / this.#stride) : Infinity
    this.nextRound = shared.isOnDemand && readingOn(shared.rows)
    this.#table = new RowTable(shared)
    this.#random = shared.mode === 'random'
    this.#seed = seed
    this.#rows = shared.rows
  }

  keep(iteration: number, isKept: boolean): void {
    this.#keptBy?.[isKept ? 'add' : 'delete'](this.#userOfIteration?.get(iteration) ?? iteration)
  }

  row(iteration: number, round: number = 0): readonly string[] {
    const user = this.#userOfIteration?.get(iteration) ?? iteration
    const n = this.#keptBy?.has(user) === false ? iteration : numberInTask(user, this.#offset, this.#numbering?.())
    if (n !== this.#n || round !== this.#round) {
      this.#row = this.#table.row(
        this.#random
          ? Math.floor(seededRandom(this.#seed ^ Math.imul(round, 0xc2b2ae35), n) * this.#rows)
          : ((n - 1) * this.#stride + round) % this.#rows,
      )
      this.#n = n
      this.#round = round
    }
    return this.#row
  }
}

/** The cursors of a run, by the names of the data. Each has its own random sequence. */
export function cursorsOf(
  rows: readonly SharedRows[],
  seed: number,
  userOfIteration?: ReadonlyMap<number, number>,
  numberings?: ReadonlyMap<string, UserNumbering>,
): Map<string, DataCursor> {
  return new Map(
    rows.map((shared, place) => [
      shared.name,
      new DataCursor(shared, seed ^ Math.imul(place + 101, 0x9e3779b1), userOfIteration, () =>
        numberings?.get(shared.name),
      ),
    ]),
  )
}

/** Number of the last iteration for which every unique data file of the task has a row. */
export function lastRowOf(spec: Pick<Workload, 'request' | 'steps' | 'draw'>, data: ReadonlyMap<string, Rows>): number {
  const used = variablesUsed(spec).flatMap((variable) =>
    variable.kind === 'data' ? [data.get(variable.data)?.last ?? Infinity] : [],
  )
  return Math.min(Infinity, ...used)
}

/** Multiples of this ratio spread the first rows of any number of threads evenly over a file. */
const GOLDEN_RATIO = (Math.sqrt(5) - 1) / 2

function readingOn(rows: number): (n: number) => number {
  let next: number | undefined
  return (n) => {
    next ??= Math.floor((((n - 1) * GOLDEN_RATIO) % 1) * rows)
    return next++ - (n - 1)
  }
}

/** A value that `auth` or an upload puts into requests; templates in a task cannot refer to it. */
export type AddedValue =
  /** The current OAuth 2.0 access token. */
  | { kind: 'token' }
  | RowUpload
  /** `name:password` as base64 (RFC 7617), for texts with variables. */
  | { kind: 'basic'; parts: TemplatePart[] }
