import type { Variables } from './environments.ts'
import { atomsOf, splitTag, type Atom } from './tag-syntax.ts'

/**
 * Translates the templates of Insomnia, `{{ _.name }}` and `{% tag %}`, to variables as Postman writes them: `{{name}}`.
 */

const TEMPLATE = /\{\{-?([^{}]+?)-?\}\}|\{%-?((?:'[^']*'|"[^"]*"|[^%'"]|%(?!\}))*)-?%\}|\{#[^]*?#\}/g
const MAX_DEPTH = 10

/**
 * Translates a tag to text with Postman variables. Returns null if there is no equivalent.
 * @param given its arguments; null for those that change during the run.
 * @param texts the same with Postman variables; null for those that cannot be read.
 */
export type TagReader = (
  name: string,
  given: readonly (string | null)[],
  texts: () => readonly (string | null)[],
) => string | null

export class Templates {
  /** All variables that were used, with their values, as Postman declares them. */
  readonly declared = new Map<string, string>()
  /** The templates that have no equivalent. */
  readonly unknown: string[] = []
  readonly #ofEnvironment: Variables
  readonly #setByScripts: ReadonlySet<string>

  constructor(ofEnvironment: Variables, setByScripts: ReadonlySet<string>) {
    this.#ofEnvironment = ofEnvironment
    this.#setByScripts = setByScripts
  }

  /** @param scope the variables at this place. */
  translated(written: string, scope: Variables, tag: TagReader, depth = 0): string {
    if (depth > MAX_DEPTH) return ''
    return written.replace(TEMPLATE, (whole, variable?: string, inside?: string) => {
      if (variable !== undefined) return this.#expression(whole, variable, scope, tag, depth)
      if (inside === undefined) return ''
      const { name, given } = splitTag(inside.trim())
      const values = given.map((one) => this.#fixed(one, scope, tag, depth + 1))
      return tag(name, values, () => given.map((one) => this.#joined(one, scope, tag, depth + 1))) ?? this.#left(whole)
    })
  }

  #left(whole: string): string {
    this.unknown.push(whole)
    return whole
  }

  #expression(whole: string, written: string, scope: Variables, tag: TagReader, depth: number): string {
    const atoms = atomsOf(written)
    const fixed =
      atoms?.length === 1 && typeof atoms[0] === 'object' ? null : this.#fixed(written, scope, tag, depth + 1)
    return fixed ?? this.#joined(written, scope, tag, depth) ?? this.#left(whole)
  }

  /** The text of an expression, with its variables. */
  #joined(written: string, scope: Variables, tag: TagReader, depth: number): string | null {
    const texts = atomsOf(written)?.map((atom) =>
      typeof atom === 'string' ? atom : this.#variable(atom.path, scope, tag, depth),
    )
    return texts?.join('') ?? null
  }

  #variable(path: string, scope: Variables, tag: TagReader, depth: number): string {
    const value = scope.get(path)
    // Values with templates are inserted where they are used, because Insomnia evaluates them there.
    if (value === undefined || !/\{[{%]/.test(value))
      return value === undefined ? `{{${nameOf(path)}}}` : this.declare(path, value)
    const translated = this.translated(value, scope, tag, depth + 1)
    if (!this.#isSet(path)) return translated
    this.declared.set(nameOf(path), translated)
    return `{{${nameOf(path)}}}`
  }

  #isSet(path: string): boolean {
    return this.#setByScripts.has(path) || this.#setByScripts.has(path.split('.')[0]!)
  }

  /** Declares a variable and returns its reference. If a folder gives it another value, that gets a numbered name. */
  declare(path: string, value: string): string {
    let name = nameOf(path)
    for (let n = 2; (this.declared.get(name) ?? this.#ofEnvironment.get(name) ?? value) !== value; n += 1)
      name = `${nameOf(path)} ${n}`
    this.declared.set(name, value)
    return `{{${name}}}`
  }

  /** The value of an expression, if it does not change during the run. */
  #fixed(written: string, scope: Variables, tag: TagReader, depth: number): string | null {
    const values = (atomsOf(written) ?? [null]).map((atom: Atom | null) => {
      if (atom === null || typeof atom === 'string' || depth > MAX_DEPTH) return atom as string | null
      const value = scope.get(atom.path)
      if (value === undefined || this.#isSet(atom.path)) return null
      const translated = /\{[{%]/.test(value) ? this.translated(value, scope, tag, depth + 1) : value
      return this.#filled(translated)
    })
    return values.includes(null) ? null : values.join('')
  }

  #filled(written: string): string | null {
    const filled = written.replace(/\{\{([^{}]+)\}\}/g, (whole, name: string) =>
      this.#isSet(name) ? whole : (this.declared.get(name) ?? whole),
    )
    return filled.includes('{{') ? null : filled
  }
}

/** Replaces the characters that are not allowed in the name of a Postman variable. */
function nameOf(path: string): string {
  return path.replace(/[^\w.: -]+/g, '_')
}
