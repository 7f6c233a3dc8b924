import type { EnvWatcher } from '../api/environment.ts'

/** Finds the environment variables that a script uses. Only these become part of its task. */

type Texts = Record<string, string>

/** Follows `__ENV` in `__ENV.NAME` and `__ENV['NAME']`. */
const FIXED_NAME = /^\s*(?:\??\.\s*[\w$]+(?![\w$]|\s*\()|(?:\?\.)?\[\s*(['"])[^'"\\]*\1\s*\])/
/** Precedes it in `typeof __ENV` and `const { NAME } = __ENV`. */
const FIXED_USE = /(?:\btypeof|\{(?:[^{}[.]|\.(?!\.))*\}\s*=)\s*$/
/** A name as a property, or in a destructuring. */
const PROPERTY = /(?<=\.)[A-Za-z]\w*|(?<=[{,]\s{0,40})[A-Za-z]\w*(?=\s*[,}=:])/g
const CONTEXT_CHARACTERS = 500
/** The credentials of a cluster. A script gets them only if it names them. */
const OWN_SECRET = /^STAMPEDE_.*(?:SECRET|PASSWORD|TOKEN|JOIN_CODE)/

/**
 * Divides the environment into the variables that the source text names, and the others. `others` is empty if the script
 * cannot reach them, because it only reads fixed names.
 */
export function divideVariables(modules: Texts, environment: NodeJS.ProcessEnv): { named: Texts; others: Texts } {
  const direct = Object.values(modules).filter((text) => text.includes('__ENV'))
  const isOpen = direct.some(computesNames)
  const texts = isOpen ? Object.values(modules) : direct
  const words = new Set(texts.flatMap((text) => text.match(direct.includes(text) ? /[A-Za-z_]\w*/g : PROPERTY) ?? []))
  for (const text of texts) for (const name of text.match(/(?<=['"`])[\w.-]+(?=['"`])/g) ?? []) words.add(name)
  const all = Object.entries(environment).filter((entry): entry is [string, string] => entry[1] !== undefined)
  return {
    named: Object.fromEntries(all.filter(([name]) => words.has(name))),
    others: Object.fromEntries(all.filter(([name]) => isOpen && !words.has(name) && !OWN_SECRET.test(name))),
  }
}

function computesNames(text: string): boolean {
  return [...text.matchAll(/\b__ENV\b/g)].some(({ index, 0: { length } }) => {
    const after = text.slice(index + length, index + CONTEXT_CHARACTERS)
    if (FIXED_NAME.test(after)) return false
    return /^\s*[[.?]/.test(after) || !FIXED_USE.test(text.slice(Math.max(0, index - CONTEXT_CHARACTERS), index))
  })
}

/** Counts how often the init code reads each variable. */
export class VariableReads implements EnvWatcher {
  /** Includes variables that are not set. */
  readonly names = new Set<string>()
  readonly #counts: Map<string, number>
  #hasListed = false

  constructor(names: readonly string[]) {
    this.#counts = new Map(names.map((name) => [name, 0]))
  }

  read(name: string): void {
    this.names.add(name)
    const count = this.#counts.get(name)
    if (count !== undefined) this.#counts.set(name, count + 1)
  }

  listed(): void {
    this.#hasListed = true
  }

  /** A copy of `__ENV` reads all variables without using them. So only those count that were read more often than most. */
  used(): string[] {
    const counts = [...this.#counts.values()].toSorted((a, b) => a - b)
    const usual = this.#hasListed ? (counts[counts.length >> 1] ?? 0) : 0
    return [...this.#counts].filter(([, count]) => count > usual).map(([name]) => name)
  }
}
