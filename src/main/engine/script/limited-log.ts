import type { ScriptHost } from '../../script/host.ts'
import type { Scrub } from '../request/scrubber.ts'

const MAX_LINES = 100
const MAX_CHARACTERS = 1000

/**
 * Limits the log of a thread's virtual users on nodes that show it as notices: the console and workers.
 * @param write receives the lines that are shown.
 */
export function limitedLog(scrub: Scrub, write: (text: string) => void): ScriptHost['log'] {
  let lines = 0
  return (level, message) => {
    if (level === 'debug' || lines > MAX_LINES) return
    const text = level === 'info' ? message : `${level}: ${message}`
    if (++lines <= MAX_LINES)
      write(text.length <= MAX_CHARACTERS ? scrub(text) : `${scrub(text.slice(0, MAX_CHARACTERS), true)}…`)
    else write(`Only the first ${MAX_LINES} lines are shown.`)
  }
}
