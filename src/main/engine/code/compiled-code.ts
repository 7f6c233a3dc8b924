import { compileFunction } from 'node:vm'
import type { CodePlace } from '../../../shared/task/code.ts'
import { usedByCode } from '../../../shared/task/code/code-mentions.ts'
import { ANY } from '../../../shared/task/code/code-uses.ts'
import { parsedCode } from '../../../shared/task/code/parsed-code.ts'
import { WATCH, watchedText } from './watched-text.ts'

/**
 * Compiles the scripts of a task, once per thread. Each is a function within `with (scope)`, where `scope` belongs to
 * a virtual user. So no user sees what another has assigned without declaring it, not even through `eval`.
 */

export interface CompiledCode extends CodePlace {
  /** Throws the syntax error of the script, if it has one. */
  run(scope: object, global: () => object, share: (declared: object) => void): unknown
  /** It may start promises that it does not return. */
  usesPromises: boolean
  /** What it may read of its request, also through shared code and modules. See `request-reads.ts`. */
  reads(): ReadonlySet<string>
}

/** The script and the line at which an exception was thrown. */
export interface CodeLine {
  place: CodePlace
  line: number | null
}

type Bound = (share: unknown) => (this: object) => (...constants: unknown[]) => (this: object) => unknown

/** What `eval` gets may start promises too. */
const OF_PROMISES = ['await', 'then', 'Promise', 'eval', 'Function']
const OF_USER = [WATCH, 'pm', 'console', 'require']
/** Each use of a name through `with` calls the scope three times. So a script gets these as parameters, if it can. */
const COMMON_NAMES = `${OF_USER.join(' ')} CryptoJS JSON Math Date Object Array String Number Boolean RegExp Error
  Promise Buffer parseInt parseFloat isNaN encodeURIComponent atob btoa undefined`.split(/\s+/)
const FRAME = /^\s+at (?:async )?(.+):(\d+):\d+\)?$/gm

export class TaskCode {
  readonly usesPromises: boolean
  /** Holds for the whole task or not at all, because one script can call the functions of another. */
  readonly usesRequestSimply: boolean
  readonly #byLabel: ReadonlyMap<string, CodePlace>
  /** The common names that no script of the task can change. */
  readonly #constants: readonly string[]
  readonly #places: readonly CodePlace[]
  readonly #byPath = new Map<string, CompiledCode>()

  constructor(places: readonly CodePlace[]) {
    this.usesPromises = places.some(usesPromises)
    this.#places = places
    this.#constants = constantNames(places)
    this.usesRequestSimply =
      this.#constants.includes('pm') && !places.some(({ text }) => parsedCode(text).needsRequestObjects)
    this.#byLabel = new Map(places.map((place) => [place.label, place]))
  }

  /** @param isShared what it declares at its top level becomes global for its user. */
  compile(place: CodePlace, isShared = false): CompiledCode {
    let reads: Set<string> | undefined
    const compiled = this.#byPath.get(place.path) ?? {
      ...place,
      usesPromises: usesPromises(place),
      reads: () => (reads ??= this.#readsOf(place)),
      run: functionOf(place, isShared, this.#constants),
    }
    this.#byPath.set(place.path, compiled)
    return compiled
  }

  #readsOf({ text }: CodePlace): Set<string> {
    const shared = this.#places.find(({ path }) => path === 'code.shared')?.text ?? ''
    const words = usedByCode({ code: { shared, before: text }, onlyReached: true }, 'words')
    const modules = words.includes('require') || shared.includes('require') ? this.#places.filter(isModule) : []
    const all = [...words, ...modules.flatMap((module) => [...parsedCode(module.text).uses.words])]
    return new Set(all.flatMap((word) => /^reads (.*)/s.exec(word)?.[1] ?? []))
  }

  /** The innermost line of a script in the stack of an error; null if there is none. */
  lineOf(error: unknown, running?: CodePlace): CodeLine | null {
    const stack = error instanceof Error ? String(error.stack) : ''
    const [, label, line] = /^(.+):(\d+)\n/.exec(stack) ?? []
    if (error instanceof SyntaxError && running !== undefined && label === running.label)
      return { place: running, line: Math.min(Number(line), running.text.trimEnd().split('\n').length) }
    for (const [, where = '', number] of stack.matchAll(FRAME)) {
      // The name of a function may stand before the label, and both may contain parentheses.
      const starts = [0, ...[...where.matchAll(/ \(/g)].map(({ index }) => index + 2)]
      const place = starts.map((start) => this.#byLabel.get(where.slice(start))).find((one) => one !== undefined)
      if (place !== undefined) return { place: place.label === running?.label ? running : place, line: Number(number) }
    }
    return null
  }
}

function isModule({ path }: CodePlace): boolean {
  return path.startsWith('code.modules')
}

function usesPromises({ text }: CodePlace): boolean {
  return OF_PROMISES.some((word) => parsedCode(text).uses.words.has(word))
}

function constantNames(places: readonly CodePlace[]): string[] {
  const scripts = places.map(({ text }) => parsedCode(text))
  if (scripts.some(({ changed }) => changed.has(ANY))) return []
  return COMMON_NAMES.filter((name) => !scripts.some(({ changed }) => changed.has(name)))
}

function functionOf({ text, label }: CodePlace, isShared: boolean, constants: readonly string[]): CompiledCode['run'] {
  // An async function would cost every script a promise, and would turn its exceptions into rejections.
  const { isAsync, declared, uses, watched } = parsedCode(text)
  const body = `${isShared ? sharing(declared) : ''}${watchedText(text)}`
  const names = constants.filter((name) => (name === WATCH ? watched.length > 0 : uses.words.has(name)))
  const script = `${isAsync ? 'async' : ''} function () {${body}\n}`
  const source = `return function () { with (this) return (${names.join(', ')}) => ${script} }`
  const hasThis = uses.words.has('this') || uses.words.has('eval')
  try {
    const bound = compileFunction(source, [SHARE], { filename: label }) as Bound
    const ofUser = names.flatMap((name, i) => (OF_USER.includes(name) ? [i] : []))
    let values: unknown[] | undefined
    return (scope, global, share) => {
      values ??= names.map((name) => (scope as Record<string, unknown>)[name])
      for (const i of ofUser) values[i] = (scope as Record<string, unknown>)[names[i]!]
      const run = bound(share).call(scope)(...values)
      return run.call(hasThis ? global() : scope)
    }
  } catch (error) {
    return () => {
      throw error
    }
  }
}

/** The only name that the scripts do not take from the globals of their user. */
export const SHARE = '$share'

/** A statement without line breaks that passes on accessors for what the script declares. */
function sharing(declared: readonly string[]): string {
  const accessors = [...new Set(declared)].map(
    (name) => `get ${name}() { return ${name} }, set ${name}($value) { ${name} = $value }`,
  )
  return `${SHARE}({ ${accessors.join(', ')} });`
}

/** `new Function(…)` for a user: the function sees the globals of that user. */
export function userFunction(globals: object, parts: readonly unknown[]): unknown {
  const texts = parts.map(String)
  const body = texts.pop() ?? ''
  return compileFunction(`with (this) return function (${texts.join(',')}\n) {\n${watchedText(body)}\n}`).call(globals)
}
