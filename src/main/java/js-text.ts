/** Pieces of JavaScript, and how they are put together. */

export interface Js {
  code: string
  /** Its outermost operator, which decides on parentheses. */
  operator?: string | undefined
  /** The simple name of its Java type, if that is certain. It ends in `?` if the value can be null. */
  type?: string | undefined
  /** Both are strings to us, but Java shares equal literals, and a GString equals no String. */
  origin?: 'literal' | 'GString' | undefined
  /** The value of a literal string. */
  text?: string | undefined
  /** How many parameters a closure has. */
  arity?: number | undefined
}

/** From the weakest to the strongest. `??` cannot be mixed with `||`. */
const LEVELS = ['=', '? ??', '||', '&&', '== != === !==', '< <= > >=', '+', '!', '.'].map((level) => level.split(' '))

function levelOf(operator = '.'): number {
  return LEVELS.findIndex((level) => level.includes(operator))
}

/** Adds parentheses if the value binds less strongly than the operator. */
export function operand(value: Js, operator: string): string {
  return levelOf(value.operator) < levelOf(operator) ? `(${value.code})` : value.code
}

export function infix(left: Js, operator: string, right: Js, type?: string): Js {
  const second = levelOf(right.operator) <= levelOf(operator) ? `(${right.code})` : right.code
  return { code: `${operand(left, operator)} ${operator} ${second}`, operator, type }
}

export function logicalNot(value: Js): Js {
  return { code: `!${operand(value, '!')}`, operator: '!', type: 'boolean' }
}

export function listed(values: readonly Js[]): string {
  const line = values.map(({ code }) => code).join(', ')
  const isLong = values.length > 2 && line.length > 100
  return isLong ? `\n${indented(values.map(({ code }) => `${code},`))}\n` : line
}

export function escapedFor(quote: string, text: string): string {
  const escaped = JSON.stringify(text).slice(1, -1).replaceAll('\\"', '"').replaceAll(quote, `\\${quote}`)
  return quote === '`' ? escaped.replaceAll('${', '\\${') : escaped
}

export function stringJs(text: string): Js {
  const quote = text.includes("'") && !text.includes('"') ? '"' : "'"
  return { code: quote + escapedFor(quote, text) + quote, type: 'String', origin: 'literal', text }
}

export function indented(lines: readonly string[]): string {
  return lines.join('\n').replace(/(?<=^|\n)(?=[^\n])/g, '  ')
}

export function braced(lines: readonly string[]): string {
  return lines.length === 0 ? '{}' : `{\n${indented(lines)}\n}`
}

/** Without a semicolon, some expressions would continue the line above. */
export function asStatement(code: string): string {
  return /^[-+([`/]/.test(code) ? `;${code}` : code
}

/** The expression of a function that only returns one. */
export function onlyResult(lines: readonly string[]): string | undefined {
  const [first = ''] = lines
  return lines.length === 1 && first.startsWith('return ') && !/ \/[/*]/.test(first) ? first.slice(7) : undefined
}

export function withoutNull(type: string | undefined): string | undefined {
  return type?.replace('?', '')
}
