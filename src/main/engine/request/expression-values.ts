import { parseExpressionText, textsOf } from '../../../shared/task/expressions/expression-text.ts'
import type { MapTexts, Syntax } from '../../../shared/task/expressions/expression-text.ts'
import { hasVariables, type KnownNames } from '../../../shared/task/expressions/template-text.ts'
import { joinerOf } from './expression-places.ts'
import { constantOf, variableValue, type ValueSources } from './variables.ts'

/** Fills in the variables of checks, conditions, extractions and expectations. */

export const NO_VALUES: ValueSources = { vars: {}, env: {}, seed: 0, data: new Map() }

/** How many compiled variants of an expression are kept, and how long their texts may be. */
const MAX_VARIANTS = 256
const MAX_VARIANT_LENGTH = 4096

export interface FilledText {
  /** The text is the same in all iterations. */
  isConstant: boolean
  /** The text with a digit for each value, to test its syntax without showing a secret. */
  example: string
  /** The text in iteration `n`. */
  text(n: number): string
}

/** Compiles one text of an expression. Braces that name no value stay as they are. */
export function compileText(text: string, syntax: Syntax, sources: ValueSources): FilledText {
  const parts = hasVariables(text) ? parseExpressionText(text, namesOf(sources)).parts : [text]
  const literals = ['']
  for (const part of parts)
    if (typeof part === 'string') literals[literals.length - 1] += part
    else literals.push('')
  const variables = parts.filter((part) => typeof part !== 'string')
  if (variables.length === 0) return { isConstant: true, example: literals[0]!, text: () => literals[0]! }
  const values = variables.map((variable, i) => variableValue(variable, sources, i))
  const join = joinerOf(literals, syntax)
  return {
    isConstant: variables.every((variable) => constantOf(variable, sources) !== null),
    example: join(values.map(() => '1')),
    text: (n) => join(values.map((value) => value.text(n))),
  }
}

/**
 * Compiles an expression with the values of each iteration. Returns null if it has no variables. Throws what `compile`
 * throws for an expression that is wrong whatever its values are. The returned function gives null if the values make
 * the expression unusable, as an empty name does in a CSS selector.
 */
export function compileWithValues<T, Compiled>(
  expression: T,
  mapTexts: MapTexts<T>,
  sources: ValueSources,
  compile: (filled: T) => Compiled,
): ((n: number) => Compiled | null) | null {
  const written = textsOf(expression, mapTexts)
  const texts = written.map(({ text, syntax }) => compileText(text, syntax, sources))
  if (texts.every(({ example }, i) => example === written[i]!.text)) return null
  const compileWith = (filled: string[]): Compiled => compile(mapTexts(expression, () => filled.shift()!))
  compileWith(texts.map(({ example }) => example))
  const variants = new Map<string, Compiled>()
  const variantFor = (n: number): Compiled | null => {
    const filled = texts.map((one) => one.text(n))
    const key = JSON.stringify(filled)
    const known = variants.get(key)
    if (known !== undefined) return known
    try {
      const compiled = compileWith(filled)
      if (variants.size >= MAX_VARIANTS) variants.clear()
      if (key.length <= MAX_VARIANT_LENGTH) variants.set(key, compiled)
      return compiled
    } catch {
      return null // The error is not passed on, because it quotes the values.
    }
  }
  if (!texts.every(({ isConstant }) => isConstant)) return variantFor
  const constant = variantFor(1)
  return () => constant
}

function namesOf({ vars, env, data, step, stepNames }: ValueSources): KnownNames {
  return {
    vars: Object.keys(vars),
    env: Object.keys(env),
    data: Object.fromEntries([...data].map(([name, { columns }]) => [name, columns])),
    step: stepNames ?? [],
    hasAnyStep: step !== undefined && stepNames === undefined,
  }
}
