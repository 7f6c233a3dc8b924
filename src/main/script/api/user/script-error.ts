import { inspectValue } from './inspect-value.ts'

/** Where an error was thrown, and what it says. */
export interface ScriptError {
  /** `orders.js:12`, or only the file if the line is unknown. */
  place: string
  message: string
}

/** A line of a stack trace: `at name (orders.js:12:5)` or `at orders.js:12:5`. */
const FRAME = /^\s+at (?:async )?(?:.*?\()?(.+?):(\d+):\d+\)?$/

/**
 * Describes what a script threw.
 *
 * @param files the script and the files that it imports, the script last.
 */
export function describeError(error: unknown, files: readonly string[]): ScriptError {
  const place = placeOf(error, files) ?? files.at(-1) ?? ''
  if (!(error instanceof Error)) return { place, message: inspectValue(error) }
  return { place, message: error.name === 'Error' ? error.message : `${error.name}: ${error.message}` }
}

/** The innermost line of the script in a stack trace. */
function placeOf(error: unknown, files: readonly string[]): string | null {
  const stack = error instanceof Error ? String(error.stack) : ''
  for (const line of stack.split('\n')) {
    const [, file = '', number] = FRAME.exec(line) ?? []
    if (files.includes(file)) return `${file}:${number}`
  }
  return null
}
