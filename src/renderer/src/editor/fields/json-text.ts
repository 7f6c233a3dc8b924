/** A syntax error in a JSON text. */
export interface JsonFault {
  /** Line number, from 1. */
  line: number
  /** `comma`: a trailing comma before a closing bracket, which can be removed. */
  kind: 'comma' | 'syntax'
  /** Offset in the text. */
  at: number
}

/** A variable can stand for a whole JSON value or for part of a string. */
const VARIABLES = /\{\{[^{}]*\}\}/g

/** Returns null for valid JSON and for an empty text. */
export function jsonFault(text: string): JsonFault | null {
  if (text.trim() === '') return null
  try {
    JSON.parse(text.replace(VARIABLES, (variable) => '0'.padEnd(variable.length)))
    return null
  } catch (error) {
    return locate(text, error instanceof Error ? error.message : '')
  }
}

/** Removes the comma that {@link jsonFault} found. */
export function withoutComma(text: string, fault: JsonFault): string {
  return text.slice(0, fault.at) + text.slice(fault.at + 1)
}

export function looksLikeJson(text: string): boolean {
  return /^\s*[[{"]/.test(text)
}

function locate(text: string, message: string): JsonFault {
  const at = Math.min(Number(/position (\d+)/.exec(message)?.[1] ?? text.length), text.length)
  const comma = /,(\s*)$/.exec(text.slice(0, at))
  const trailing = comma !== null && /[\]}]/.test(text.charAt(at))
  const offset = trailing ? at - (comma[1]?.length ?? 0) - 1 : at
  return { line: text.slice(0, offset).split('\n').length, kind: trailing ? 'comma' : 'syntax', at: offset }
}

/** Quotes within a variable do not end the string around it. */
const WITH_VARIABLES = String.raw`(?:\{\{[^{}]*\}\}|(?!\{\{[^{}]*\}\})[^"\\\n]|\\.)*`
const VALUES = new RegExp(String.raw`"${WITH_VARIABLES}"|\{\{[^{}]*\}\}|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?`, 'g')

/** Indents valid JSON by two spaces. Numbers and variables stay as written. */
export function formatJson(text: string): string {
  const originals: string[] = []
  const bare = text.replace(VALUES, (part) =>
    part.startsWith('"') && !part.includes('{{') ? part : `"\\u0000${String(originals.push(part) - 1)}\\u0000"`,
  )
  return JSON.stringify(JSON.parse(bare), null, 2).replace(
    /"\\u0000(\d+)\\u0000"/g,
    (_, index) => originals[Number(index)] ?? '',
  )
}
