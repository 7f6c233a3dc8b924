import { compileFunction } from 'node:vm'
import { parse, type Pattern } from 'acorn'
import type { CodePlace } from '../../../shared/task/code.ts'

/**
 * Compiles the scripts of a task, once per thread. Each is a function within `with (globals)`, where `globals` belongs to
 * a virtual user. So no user sees what another has assigned without declaring it, not even through `eval`.
 */

export interface CompiledCode extends CodePlace {
  /** Throws the syntax error of the script, if it has one. */
  run(globals: object, share: (declared: object) => void): unknown
  /** It may start promises that it does not return. */
  usesPromises: boolean
}

/** The script and the line at which an exception was thrown. */
export interface CodeLine {
  place: CodePlace
  line: number | null
}

type Bound = (share: unknown) => (this: object) => unknown

const PROMISES = /\b(?:await|async|then|Promise)\b/
const TYPE_TESTS = /\btypeof[\s(]+([\w$]+)/g
const FRAME = /^\s+at (?:async )?(.+):(\d+):\d+\)?$/gm

export class TaskCode {
  readonly usesPromises: boolean
  /** Names that some script tests with `typeof`. If they are not defined, that must not throw. */
  readonly testedNames: ReadonlySet<string>
  readonly #byLabel: ReadonlyMap<string, CodePlace>
  readonly #byPath = new Map<string, CompiledCode>()

  /** @param texts others that scripts may pass to `eval`: the values of variables. */
  constructor(places: readonly CodePlace[], texts: readonly string[]) {
    const all = [...places.map(({ text }) => text), ...texts]
    this.usesPromises = all.some((text) => PROMISES.test(text))
    this.testedNames = new Set(all.flatMap((text) => [...text.matchAll(TYPE_TESTS)].map(([, name]) => name!)))
    this.#byLabel = new Map(places.map((place) => [place.label, place]))
  }

  /** @param isShared what it declares at its top level becomes global for its user. */
  compile(place: CodePlace, isShared = false): CompiledCode {
    const compiled = this.#byPath.get(place.path) ?? {
      ...place,
      usesPromises: PROMISES.test(place.text) || (this.usesPromises && /\beval\b/.test(place.text)),
      run: functionOf(place, isShared),
    }
    this.#byPath.set(place.path, compiled)
    return compiled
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

function functionOf({ text, label }: CodePlace, isShared: boolean): CompiledCode['run'] {
  const body = `${isShared ? sharing(text) : ''}${text}`
  const compile = (kind: string): Bound =>
    compileFunction(`return function () { with (this) return ${kind} function () {${body}\n} }`, ['$share'], {
      filename: label,
    }) as never
  const attempt = (kind: string): CompiledCode['run'] | Error => {
    try {
      const bound = compile(kind)
      return (globals, share) => (bound(share).call(globals) as () => unknown).call(globals)
    } catch (error) {
      return error as Error
    }
  }
  // An async function would cost every script a promise, and would turn its exceptions into rejections.
  const plain = attempt('')
  const compiled = plain instanceof Error && /\bawait\b/.test(text) ? attempt('async') : plain
  if (!(compiled instanceof Error)) return compiled
  return () => {
    throw compiled
  }
}

/** The only name that the scripts do not take from the globals of their user. */
export const SHARE = '$share'

/** A statement without line breaks that passes on accessors for what the script declares. */
function sharing(text: string): string {
  const accessors = declaredNames(text).map(
    (name) => `get ${name}() { return ${name} }, set ${name}($value) { ${name} = $value }`,
  )
  return `${SHARE}({ ${accessors.join(', ')} });`
}

function declaredNames(text: string): string[] {
  try {
    const { body } = parse(text, {
      ecmaVersion: 'latest',
      allowReturnOutsideFunction: true,
      allowAwaitOutsideFunction: true,
    })
    const names = body.flatMap((node) => {
      if (node.type === 'VariableDeclaration') return node.declarations.flatMap(({ id }) => namesIn(id))
      return node.type === 'FunctionDeclaration' || node.type === 'ClassDeclaration' ? [node.id.name] : []
    })
    return [...new Set(names)]
  } catch {
    // The compiler reports the error.
    return []
  }
}

function namesIn(pattern: Pattern | null): string[] {
  switch (pattern?.type) {
    case 'Identifier':
      return [pattern.name]
    case 'ObjectPattern':
      return pattern.properties.flatMap((one) => namesIn(one.type === 'Property' ? one.value : one))
    case 'ArrayPattern':
      return pattern.elements.flatMap(namesIn)
    case 'RestElement':
      return namesIn(pattern.argument)
    case 'AssignmentPattern':
      return namesIn(pattern.left)
    default:
      return []
  }
}

/** `new Function(…)` for a user: the function sees the globals of that user. */
export function userFunction(globals: object, parts: readonly unknown[]): unknown {
  const texts = parts.map(String)
  const body = texts.pop() ?? ''
  return compileFunction(`with (this) return function (${texts.join(',')}\n) {\n${body}\n}`).call(globals)
}
