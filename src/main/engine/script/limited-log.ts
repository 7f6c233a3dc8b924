import type { ScriptHost } from '../../script/host.ts'
import type { Scrub } from '../request/scrubber.ts'

const MAX_LINES = 100
const MAX_CHARACTERS = 1000

/**
 * Limits the log output of a thread's virtual users, because every iteration may log the same lines.
 * @param write receives the lines that are shown.
 */
export function limitedLog(scrub: Scrub, write: (text: string) => void): ScriptHost['log'] {
  let lines = 0
  return (level, text) => {
    if (level === 'debug' || lines > MAX_LINES) return
    if (++lines <= MAX_LINES)
      write(text.length <= MAX_CHARACTERS ? scrub(text) : `${scrub(text.slice(0, MAX_CHARACTERS), true)}…`)
    else write(`Only the first ${MAX_LINES} lines are shown.`)
  }
}
