import { msg, type imports } from '../../../shared/messages/en/imports.ts'
import {
  english,
  texts,
  type Message,
  type MessageData,
  type Text,
  type Values,
} from '../../../shared/messages/message.ts'
import { AppError, problem } from '../../../shared/errors.ts'
import type { ChainsInput } from '../../../shared/contract/contract.ts'
import type { Reply } from '../../../shared/contract/try-event.ts'
import type { FileBeside } from '../../../shared/imports/data-files.ts'
import type { Skipped } from '../../../shared/imports/marks.ts'
import { gapOfReason, hasReason, type LoadPart, type Reason } from '../../../shared/imports/reasons.ts'
import { defined } from '../../../shared/records.ts'
import { READING_METHODS, type Gap } from '../../../shared/task/import-record.ts'
import type { LoadSpec, TaskSpec } from '../../../shared/task/task.ts'
import { writtenRate } from '../../../shared/task/load/rate-text.ts'

/** Options of the user for an import. */
export interface ImportOptions {
  /** Base URL that replaces the one in the file. */
  server?: string | undefined
  /** The requests to import, see `selection.ts`. */
  select?: readonly string[] | undefined
  /** False leaves out the pauses of a recording. */
  thinkTime?: boolean | undefined
  /** Environments and globals of Postman, as text. */
  environments?: readonly string[] | undefined
  /** Name of an environment in the file. */
  environment?: string | undefined
  /** Data files that were opened with the import, or their beginnings. */
  dataFiles?: readonly FileBeside[] | undefined
  /**
   * Reads a file that the import refers to. Throws an error whose message is the reason. Undefined where the files of
   * the user are not accessible, as in the browser.
   */
  readFile?: ReadFile | undefined
  /** Like `readFile`, for the other files of an OpenAPI document. The path is relative to the document. */
  readPart?: ReadPart | undefined
  /** Reads a file with code, relative to the imported file. Undefined where the files of the user are not accessible. */
  readCode?: ReadCode | undefined
  /** Saves CSV that is too large for a task, and returns the path of the file. */
  saveRows?: ((csv: string) => string) | undefined
  /** The name of the imported file, if it is on the disk. */
  fileName?: string | undefined
  /** The URL that serves an OpenAPI document. Its servers may be relative to it. */
  location?: string | undefined
  /** Turns an OpenAPI document into users who go through its chains. */
  chains?: ChainsInput | undefined
  /** Without it, an import sends nothing. */
  line?: Line | undefined
}

/** The way to the server of an OpenAPI document, to log in and to try its chains. */
export interface Line {
  /** Sends the only request of a task, with the cookies of the earlier ones. */
  send: (task: TaskSpec) => Promise<Reply>
  /** Called before the first request of a trial. Without it, the import only logs in to download the document. */
  beginTrial?: ((origin: string) => void) | undefined
  /** Looks up an environment variable. */
  variable?: ((name: string) => string | undefined) | undefined
  /** Ends a trial, once it has deleted its records. */
  signal?: AbortSignal | undefined
}

/** With `max`, only the first `max` bytes are read, and the file may have any size. */
export type ReadFile = (path: string, max?: number) => Uint8Array
export type ReadPart = (path: string) => Promise<string>
/** Returns null if there is no such file. Otherwise throws like `ReadFile`. */
export type ReadCode = (path: string) => string | null

/** The result of a parser. */
export interface Found {
  spec: TaskSpec
  notes: ImportNotes
  /** See `ImportRecord.empty`. */
  empty?: string[]
  /** See `ImportRecord.defaults`. */
  defaults?: Record<string, string>
  /** See `ImportRecord.fixed`. */
  fixed?: string[]
  /** All requests that can be selected. */
  requests?: string[]
  /** The requests that were selected. */
  chosen?: string[]
  /** Base URLs in the file. */
  servers?: string[]
  /** Names of environments in the file. */
  namedEnvironments?: string[]
  /** Which of them was used. */
  environment?: string | undefined
  /** See `Imported.isTried`. */
  isTried?: boolean
}

type Key = keyof typeof imports
type Suffix<P extends string> = Key extends infer K ? (K extends `${P}${infer Rest}` ? Rest : never) : never
type TakenKey = Suffix<'imports.taken.'>

/** The reasons for `skip` whose messages have no placeholders. */
export type PlainReason = {
  [K in Reason]: Values<(typeof imports)[`imports.skipped.${K}`]> extends [] ? K : never
}[Reason]

/** An item of a file, with what is needed if it is a gap. */
export interface Item {
  what: Text
  /** Makes it a gap, whatever its reason is. */
  gap?: Gap | undefined
  /** Any object that stands for it. Without one, the items that share label and reason are one gap. */
  element?: object | undefined
  /** The names that its step and its scenario have in the task. Report it once for each step that it affects. */
  step?: string | undefined
  scenario?: string | undefined
}

/** A setting as the file has it, and the variable that it lacks. */
export interface UnknownValue {
  written: string
  name: string | undefined
}

/** At most this many items are listed for one reason; the rest is only counted. Gaps are all listed. */
const MAX_NAMED = 25
/** Each of these items holds requests back, or has a reason of its own. */
const ALL_NAMED: readonly Reason[] = ['made-up-id', 'failed', 'needs-failed', 'left-behind']
/** The name of a gap often ends with what tells it from others. */
const MAX_GAP_NAME = 160

/** Collects what an import took over and what it left out. Everything left out is reported, and only once. */
export class ImportNotes {
  readonly taken: MessageData[] = []
  readonly #skipped: Skipped[] = []
  readonly #unnamed = new Map<Reason, { n: number; sentence: Message }>()
  readonly #named = new Map<Reason, number>()
  readonly #seen = new Set<string>()
  /** By their label, then by their element or their reason. */
  readonly #gaps = new Map<string, Map<object | string, Skipped>>()
  readonly #gapNames = new Set<string>()
  readonly #maxCharacters: number | undefined

  /** @param maxCharacters of an item. */
  constructor(maxCharacters?: number) {
    this.#maxCharacters = maxCharacters
  }

  take<K extends TakenKey>(key: K, ...values: Values<(typeof imports)[`imports.taken.${K}`]>): void {
    const sentence = messageOf(`imports.taken.${key}`, values)
    if (!this.taken.some((one) => JSON.stringify(one) === JSON.stringify(sentence))) this.taken.push(sentence)
  }

  takeLoad({ rate, shownPer, stages, connections }: LoadSpec): void {
    if (rate !== undefined)
      this.take('load.rate', { n: shownPer === undefined ? `${rate}/s` : writtenRate(rate, shownPer) })
    else if (stages !== undefined) this.take(stages.length === 1 ? 'load.stage' : 'load.stages', { n: stages.length })
    else if (connections !== undefined)
      this.take(connections === 1 ? 'load.connection' : 'load.connections', { n: connections })
  }

  takeMultipart(parts: number): void {
    this.take(parts === 1 ? 'body.one-part' : 'body.multipart', { n: parts })
  }

  /**
   * Reports an item. `shared/imports/reasons.ts` says what its reason means for a run.
   * @param item as the user wrote it, shortened for display; never a secret.
   */
  skip<K extends Reason>(item: Text | Item, key: K, ...values: Values<(typeof imports)[`imports.skipped.${K}`]>): void {
    const whole: Item = typeof item === 'object' && 'what' in item ? item : { what: item }
    const { what, gap = gapOfReason(key) } = whole
    const shown = typeof what === 'string' ? shorten(what, this.#maxCharacters) : what
    const isKnown = this.#seen.has(english(shown))
    if (isKnown && gap === undefined) return
    this.#seen.add(english(shown))
    const sentence = messageOf(`imports.skipped.${key}`, values)
    if (gap !== undefined) {
      const { element, step, scenario } = whole
      const steps = step === undefined ? undefined : [step]
      return this.#addGap(defined<Skipped>({ what: english(what), sentence, gap, scenario, steps }), element)
    }
    const named = this.#named.get(key) ?? 0
    this.#named.set(key, named + 1)
    if (named < MAX_NAMED || ALL_NAMED.includes(key)) this.#skipped.push({ ...texts({ what: shown }), sentence })
    else this.#unnamed.set(key, { n: (this.#unnamed.get(key)?.n ?? 0) + 1, sentence })
  }

  /**
   * Reports a value of the load that the import does not know, as a gap.
   * @param source its name, by which the user can give it. Without one, the file has a text there that cannot be read.
   * @param value what the task has in its place.
   */
  unknownLoad(what: string, source: UnknownValue, value: number | string, part?: LoadPart): void {
    const { name, written } = source
    if (name === undefined) return this.skip({ what, gap: 'verdict' }, 'value', { value: shorten(written) })
    const about = { name, value, ...(part && { part }) }
    this.skip(what, 'load-unknown', about)
  }

  /** The names by which the user can give the unknown values of the load. */
  get loadNames(): string[] {
    const gaps = this.#skipped.filter(({ sentence }) => hasReason(sentence, 'load-unknown'))
    return [...new Set(gaps.map(({ sentence }) => String(sentence.params['name'])))]
  }

  #addGap(found: Skipped, identity: object | string = JSON.stringify(found.sentence)): void {
    const twins = this.#gaps.getOrInsertComputed(found.what, () => new Map())
    const known = twins.get(identity)
    if (known !== undefined) return widen(known, found)
    const label = shorten(found.what, MAX_GAP_NAME)
    let what = label
    for (let n = Math.max(twins.size + 1, 2); this.#gapNames.has(what); n += 1) what = `${label} #${n}`
    this.#gapNames.add(what)
    twins.set(identity, { ...found, what })
    this.#skipped.push(twins.get(identity)!)
  }

  /** Adds items that another import has reported. */
  add({ skipped }: ImportNotes): void {
    for (const one of skipped) {
      if (one.gap !== undefined) this.#addGap(one)
      else if (!this.#seen.has(one.what)) this.#skipped.push(one)
      this.#seen.add(one.what)
    }
  }

  get skipped(): Skipped[] {
    return [...this.#skipped, ...[...this.#unnamed.values()].map(({ n, sentence }) => ({ what: `+${n}`, sentence }))]
  }
}

/** For what changes a request: it is a gap if that request can write. */
export function gapOfMethod(method: string): Gap | undefined {
  return READING_METHODS.has(method.toUpperCase()) ? undefined : 'write'
}

/** Extends a gap to a further place where it was found. */
function widen(known: Skipped, { gap, scenario, steps }: Skipped): void {
  if (gap === 'write') known.gap = gap
  if (scenario !== known.scenario) delete known.scenario
  if (steps === undefined) delete known.steps
  else known.steps?.push(...steps.filter((name) => !known.steps!.includes(name)))
}

/** The cast is safe, because `take` and `skip` only accept values that fit the key. */
function messageOf(key: string, values: readonly unknown[]): Message {
  return (msg as (key: string, ...values: readonly unknown[]) => Message)(key, ...values)
}

export function shorten(text: string, max: number = 60): string {
  const line = text.slice(0, 2000).replace(/\s+/g, ' ').trim()
  return line.length > max ? `${line.slice(0, max - 1)}…` : line
}

/** The error for a text that cannot be imported. */
export function refusal(message: Text, hint: Text, path = 'text'): AppError {
  return new AppError('bad-input', message, { hint, problems: [problem(path, message, hint)] })
}
