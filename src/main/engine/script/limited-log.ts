import type { LogLevel } from '../../../shared/contract/script-log.ts'
import { msg } from '../../../shared/messages/en/code.ts'
import { english } from '../../../shared/messages/message.ts'
import type { ScriptHost } from '../../script/host.ts'
import { wantsAllLines } from '../../system/log-pipe.ts'
import { LineLimit, LINES_PER_SECOND } from '../measure/line-limit.ts'
import type { Scrub } from '../request/scrubber.ts'
import { LogBuffer } from '../measure/log-buffer.ts'
import { maskLog } from '../measure/mask-log.ts'

const MAX_LINES = 100
const MAX_CHARACTERS = 1000

/**
 * Limits the log of a thread's virtual users on nodes that print it as notices: `serve` and workers.
 * @param write receives the lines that are shown.
 */
export function limitedLog(scrub: Scrub, write: (text: string) => void): ScriptHost['log'] {
  let lines = 0
  return (level, message) => {
    if (level === 'debug' || lines > MAX_LINES) return
    const text = level === 'info' ? message : `${level}: ${message}`
    const isCut = text.length > MAX_CHARACTERS
    if (++lines <= MAX_LINES) write(maskLog(scrub(text.slice(0, MAX_CHARACTERS), isCut)) + (isCut ? '…' : ''))
    else write(`Only the first ${MAX_LINES} lines are shown.`)
  }
}

export interface KeptLog {
  log: ScriptHost['log']
  /** Code under load asks this before it makes the text of a line. */
  admits: (level: LogLevel) => boolean
  kept: LogBuffer
}

/**
 * Returns a log that also keeps lines for the run screen. Exceptions are left out, because the results count them. Each
 * time the kept lines are taken, it says how many were not admitted.
 */
export function keptLog(scrub: Scrub, write: ScriptHost['log']): KeptLog {
  const limit = wantsAllLines() ? null : new LineLimit()
  const kept = new LogBuffer(scrub, () => {
    const count = limit?.takeLeftOut() ?? 0
    if (count > 0) write('warn', english(msg('code.linesLeftOut', { count, most: LINES_PER_SECOND })), 'console')
    return count
  })
  const log: ScriptHost['log'] = (level, text, source) => {
    if (level !== 'debug' && source !== 'stacktrace') kept.add(level, text)
    write(level, text, source)
  }
  return { log, admits: (level) => limit?.admits(level) ?? true, kept }
}
