import { parseCheck } from '../../../shared/task/expressions/check.ts'
import { checksFor } from './script-conditions.ts'
import { known, Untranslatable, type Condition, type TextPart, type VariableScope } from './script-values.ts'
import type { PostmanVariables } from './variables.ts'

/**
 * What the scripts on one side of a request do: the values and headers that they set, and their checks. A step has no
 * branches, so an effect under a condition is accepted only if the step fails where the condition does not hold.
 */

/** The checks that pass where a piece of code is executed. */
type Guard = readonly string[]

/** A check that passes unless a script throws, as it does for `json.user.id` without a user. */
export interface Need {
  check: string
  guard: Guard
}

/** Stands for a condition that no check expresses. */
const UNKNOWN = ''

export class ScriptEffects {
  readonly variables: PostmanVariables
  readonly hasResponse: boolean
  readonly checks = new Set<string>()
  readonly needs: Need[] = []
  readonly headers: { name: string; value: string; replaces: boolean }[] = []
  guard: Guard = []
  /** Whether the current script belongs to one request, not to a folder. */
  isOwn = true
  readonly #uncertain: Guard[] = []
  #isCaught = false

  constructor(variables: PostmanVariables, hasResponse: boolean) {
    this.variables = variables
    this.hasResponse = hasResponse
  }

  /** Reads code that is executed only if these checks pass. */
  under<T>(checks: Guard | null, read: () => T): T {
    const before = this.guard
    this.continueUnder(checks)
    try {
      return read()
    } finally {
      this.guard = before
    }
  }

  continueUnder(checks: Guard | null): void {
    if (checks?.length !== 0) this.guard = [...this.guard, ...(checks ?? [UNKNOWN])]
  }

  /** Reads the block of `try`. */
  caught<T>(read: () => T): T {
    return this.#catching(true, read)
  }

  /** Reads a test, which reports an error even within `try`. */
  test<T>(read: () => T): T {
    return this.#catching(false, read)
  }

  #catching<T>(isCaught: boolean, read: () => T): T {
    const before = this.#isCaught
    this.#isCaught = isCaught
    const result = read()
    this.#isCaught = before
    return result
  }

  /** The current code has an effect, so the tests of the step have to contain its conditions. */
  requireCertain(guard = this.guard): void {
    this.#uncertain.push(guard)
  }

  /** Call it after the last script. */
  finish(): void {
    if (!this.#uncertain.flat().every((check) => this.checks.has(check))) throw new Untranslatable()
  }

  expect(condition: Condition | boolean): void {
    if (condition === true) return
    const checks = known(condition === false || this.#isCaught ? null : checksFor(condition))
    // Not `requireCertain`: a test must not stand for its own condition.
    if (!this.guard.every((check) => this.checks.has(check))) throw new Untranslatable()
    for (const check of checks) this.checks.add(check)
  }

  need(check: string): void {
    if (!this.#isCaught) this.needs.push({ check, guard: this.guard })
  }

  /** @param fixed the value with its type, if it is known. */
  set(scope: VariableScope, name: string, parts: readonly TextPart[], fixed?: unknown): void {
    if (!parts.some(isExtraction)) this.requireCertain()
    const guarded = parts.map((part) => (isExtraction(part) ? this.#guarded(part.extract, parts.length === 1) : part))
    this.variables.set(scope, name, guarded, fixed)
  }

  /**
   * `if (json.id)` makes the value optional. In the script of a single request, a condition on the status or on the
   * object around the value becomes a check, if a later request uses the value.
   */
  #guarded(extract: string, isAlone: boolean): TextPart {
    // An error before `??` is caught, so the default does not apply.
    if (this.#isCaught && / or "/.test(extract)) throw new Untranslatable()
    const [, path] = /^(\$.*) as string$/.exec(extract) ?? []
    const ofValue = this.guard.filter((check) => isAlone && saysPresent(check, extract))
    const ofHolders = this.guard.filter((check) => path !== undefined && isAround(check, path))
    const others = this.guard.filter((check) => !ofValue.includes(check) && !ofHolders.includes(check))
    const wanted = ofValue.length > 0 ? others : this.guard
    const checks = wanted.filter((check) => this.isOwn && (SUCCESS.test(check) || ofHolders.includes(check)))
    this.requireCertain(wanted.filter((check) => !checks.includes(check)))
    if (ofValue.length === 0) return { extract, checks }
    const skipsNull = path !== undefined && ofValue.some((check) => !check.endsWith(' exists'))
    return { extract: skipsNull ? `${path} joined` : extract, checks, isOptional: true }
  }

  unset(scope: VariableScope, name: string): void {
    this.requireCertain()
    this.variables.unset(scope, name)
  }

  setHeader(name: string, parts: readonly TextPart[], replaces: boolean): void {
    if (this.hasResponse) throw new Untranslatable()
    this.requireCertain()
    this.headers.push({ name, value: this.variables.written(name, parts), replaces })
  }
}

function isExtraction(part: TextPart): part is Extract<TextPart, { extract: string }> {
  return typeof part === 'object' && 'extract' in part
}

const SUCCESS = /^status (?:(?:==|in) 2[\dx]{2}(?:,2\d\d)*|>= 200|< [34]00|<= [23]99)$/
const PRESENT = /^(\$.*) (?:exists|is set|is truthy|!= null)$/

/** Whether a check says that the value of an extraction is there. */
function saysPresent(check: string, extract: string): boolean {
  if (extract.startsWith('$')) return PRESENT.exec(check)?.[1] === extract.replace(/ (?:as \w+|joined)$/, '')
  // The expression of an extraction has only one group.
  const bare = (text: string): string => text.replace(/ exists$| matches "\."$| matches(?= ")|\((?:\?:)?|\)/g, '')
  return bare(check) === bare(extract) || extract.startsWith(`${bare(check)} "`)
}

/** Whether a check says that an object or a list around a value is there. */
function isAround(check: string, path: string): boolean {
  const [, holder] = PRESENT.exec(check) ?? /^(\$.*) (?:length > 0|is array)$/.exec(check) ?? []
  return holder !== undefined && isWithin(path, holder)
}

function isWithin(text: string, path: string): boolean {
  return text.startsWith(`${path}.`) || text.startsWith(`${path}[`)
}

/** The checks of a step, followed by the needs of its scripts that neither they nor its extractions imply. */
export function withNeeds(checks: readonly string[], needs: readonly Need[], extractions: readonly string[]): string[] {
  const certain = needs.flatMap(({ check, guard }) => (guard.every((one) => checks.includes(one)) ? [check] : []))
  const found = [...checks.filter(failsIfMissing), ...certain, ...extractions.filter((one) => !/ or [k"]/.test(one))]
  const isImplied = (need: string): boolean => {
    const path = need.replace(/ (?:is set|exists)$/, '')
    const isAboutIt = (one: string): boolean =>
      one.startsWith(`${path} `) && (path === '$' || !/ (?:exists|== null|as \w+)$/.test(one))
    return found.some((one) => one !== need && (isWithin(one, path) || isAboutIt(one)))
  }
  return [...new Set([...checks, ...certain.filter((need) => !isImplied(need))])]
}

function failsIfMissing(check: string): boolean {
  const parsed = parseCheck(check)
  return parsed.ok && !/^(?:not |is not|!=)/.test(parsed.check.operator)
}
