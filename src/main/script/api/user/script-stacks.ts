import { BODY_PREFIX } from '../../compile/compiled-script.ts'

/** The files of all scripts of this thread. */
const scriptFiles = new Set<string>()

/**
 * Makes the stack of an error in this thread list only the calls in these files, as in k6. Libraries rely on that: the
 * `expect` of k6-testing reports the outermost call. An error without such a call keeps its whole stack.
 */
export function showOnlyScriptInStacks(files: readonly string[]): void {
  // Our own functions, and those that the compiler adds, take about half of the frames.
  Error.stackTraceLimit = Math.max(Error.stackTraceLimit, 40)
  if (scriptFiles.size === 0) {
    const usual = Error.prepareStackTrace.bind(Error)
    Error.prepareStackTrace = (error, calls): unknown => {
      const lines = linesOf(calls)
      return lines === '' ? usual(error, calls) : Error.prototype.toString.call(error) + lines
    }
  }
  for (const file of files) scriptFiles.add(file)
}

function linesOf(calls: readonly NodeJS.CallSite[]): string {
  return calls
    .map((call, i) => {
      const file = call.getFileName() ?? ''
      // Until a function has waited, it has a second frame, which calls its body.
      const isSecond = !call.isAsync() && calls[i - 1]?.getFunctionName()?.startsWith(BODY_PREFIX) === true
      if (isSecond || !scriptFiles.has(file)) return ''
      const [name, place] = [nameOf(call), `${file}:${call.getLineNumber()}:${call.getColumnNumber()}`]
      return `\n    at ${name === '' ? place : `${name} (${place})`}`
    })
    .join('')
}

/** The name as the script has written it, such as `Cart.add`. */
function nameOf(call: NodeJS.CallSite): string {
  const [, name = ''] = /^(?:async )?(.*?) \(/.exec((call as { toString(): string }).toString()) ?? []
  return name
    .replace(BODY_PREFIX, '')
    .replace(/^Object\.|(\w+\.)?<anonymous>| \[as .*/g, '')
    .replace('$default', 'default')
}
