import { withoutColours } from '../../../../shared/control-characters.ts'
import { inspectValue } from './inspect-value.ts'
import type { SharedState } from './shared-state.ts'

/** Where an error was thrown, and what it says. */
export interface ScriptError {
  /** `orders.js:12`, or only the file if the line is unknown. */
  place: string
  message: string
  /** The calls in the script that led there, innermost first. Each begins with a line break. */
  stack: string
}

export type ScriptFiles = Pick<SharedState, 'files' | 'findSource'>

/** A line of a stack trace: `at name (orders.js:12:5)` or `at orders.js:12:5`. */
const FRAME = /^\s+at (?:(.*?) \()?(.+?):(\d+):(\d+)\)?$/

/** Describes what a script threw. */
export function describeError(error: unknown, script: ScriptFiles): ScriptError {
  const frames = error instanceof Error ? framesOf(String(error.stack), script) : []
  const place = frames[0]?.place ?? script.files.at(-1) ?? ''
  const stack = frames
    .map((frame) => `\n    at ${frame.name === '' ? frame.place : `${frame.name} (${frame.place})`}`)
    .join('')
  if (!(error instanceof Error)) return { place, stack, message: inspectValue(error) }
  const message = withoutColours(String(error.message))
  return { place, stack, message: error.name === 'Error' ? message : `${error.name}: ${message}` }
}

function framesOf(stack: string, { files, findSource }: ScriptFiles): { name: string; place: string }[] {
  return stack.split('\n').flatMap((text) => {
    const [, name = '', file = '', line, column] = FRAME.exec(text) ?? []
    if (!files.includes(file)) return []
    return { name, place: findSource?.(file, Number(line), Number(column)) ?? `${file}:${line}` }
  })
}
