import type { ScriptHost } from '../../script/host.ts'
import type { Scrub } from '../request/scrubber.ts'

const MOST_LINES = 100
const MOST_CHARACTERS = 1000

/**
 * Limits what the users of a thread write to the log, because each iteration can write the same again.
 * @param write receives the lines that are shown.
 */
export function limitedLog(scrub: Scrub, write: (text: string) => void): ScriptHost['log'] {
  let lines = 0
  return (level, text) => {
    if (level === 'debug' || lines > MOST_LINES) return
    if (++lines <= MOST_LINES)
      write(text.length <= MOST_CHARACTERS ? scrub(text) : `${scrub(text.slice(0, MOST_CHARACTERS), true)}…`)
    else write(`Only the first ${MOST_LINES} lines are shown.`)
  }
}
