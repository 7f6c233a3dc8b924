import { isVariableName } from '../../../shared/task/schema/parts/names-schema.ts'
import { withoutVariables } from '../../../shared/task/schema/rules/unreplaced-braces.ts'

/**
 * Returns a unique name for a scenario or step, ignoring case.
 * @param otherwise used if the given name is empty.
 */
export function uniqueName(written: string, taken: readonly string[], otherwise: string): string {
  const base = cleaned(written) || otherwise
  let name = base
  for (let n = 2; taken.some((one) => one.toLowerCase() === name.toLowerCase()); n += 1) name = `${base} ${n}`
  return name
}

function cleaned(written: string): string {
  return withoutVariables(written.slice(0, 1000))
    .toWellFormed()
    .replace(/[\u0000-\u001f\u007f\s]+/g, ' ')
    .trim()
    .slice(0, 90)
    .toWellFormed()
    .trim()
}

/** Names of steps and transactions, which identify them in results. */
export class StepNames {
  /** Maps each name to the highest number appended to it so far. */
  readonly #names = new Map<string, number>()

  /** A name that no other step has. */
  of(written: string): string {
    const base = cleaned(written) || 'request'
    let name = base
    let n = this.#names.get(base) ?? 1
    while (this.#names.has(name)) name = `${base} ${++n}`
    this.#names.set(name, 1)
    this.#names.set(base, n)
    return name
  }
}

/** Names of variables, which consist of letters, digits, _ and - in a task. */
export class VariableNames {
  readonly #names = new Map<string, string>()

  set(name: string, ours: string): void {
    this.#names.set(name, ours)
  }

  /** Converts a variable name from the imported file to its name in the task. */
  of(name: string): string {
    const known = this.#names.get(name)
    if (known !== undefined) return known
    const base = isVariableName(name)
      ? name
      : name
          .replace(/[^\w-]+/g, '_')
          .replace(/^(?![A-Za-z_])/, '_')
          .slice(0, 60)
    const taken = new Set(this.#names.values())
    let ours = base
    for (let n = 2; taken.has(ours); n += 1) ours = `${base}_${n}`
    this.#names.set(name, ours)
    return ours
  }
}

/** The name itself, or the name with the first number that is not taken. */
export function free(base: string, isTaken: (name: string) => boolean): string {
  let name = base
  for (let n = 2; isTaken(name); n += 1) name = `${base}_${n}`
  return name
}

/** `orders` becomes `order`, and `queries` `query`. */
export function singular(word: string): string {
  return word
    .replace(/(?<!mov|cook|ser|spec)ies$/, 'y')
    .replace(/(?<=ss|tch|nch|sh|x|status|alias)es$|(?<=\w[^s])(?<!statu|alia)s$/, '')
}
