import { inspectValue } from './inspect-value.ts'
import { BODY_PREFIX } from '../../compile/compiled-script.ts'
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
const FRAME = /^\s+at (async )?(?:(.*?) \()?(.+?):(\d+):(\d+)\)?$/

/** Describes what a script threw. */
export function describeError(error: unknown, script: ScriptFiles): ScriptError {
  const frames = error instanceof Error ? framesOf(String(error.stack), script) : []
  const place = frames[0]?.place ?? script.files.at(-1) ?? ''
  const stack = frames
    .map((frame) => `\n    at ${frame.name === '' ? frame.place : `${frame.name} (${frame.place})`}`)
    .join('')
  if (!(error instanceof Error)) return { place, stack, message: inspectValue(error) }
  return { place, stack, message: error.name === 'Error' ? error.message : `${error.name}: ${error.message}` }
}

function framesOf(stack: string, { files, findSource }: ScriptFiles): { name: string; place: string }[] {
  let isAfterBody = false
  return stack.split('\n').flatMap((text) => {
    const [, isAsync, name = '', file = '', line, column] = FRAME.exec(text) ?? []
    // Until a function has waited, it has a second frame, which calls its body.
    const isSecond = isAfterBody && isAsync === undefined
    isAfterBody = name.startsWith(BODY_PREFIX)
    if (isSecond || !files.includes(file)) return []
    return {
      name: name
        .replace(BODY_PREFIX, '')
        .replace(/^Object\.|(\w+\.)?<anonymous>| \[as .*/g, '')
        .replace('$default', 'default'),
      place: findSource?.(file, Number(line), Number(column)) ?? `${file}:${line}`,
    }
  })
}
