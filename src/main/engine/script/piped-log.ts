import { cached } from '../../../shared/cached.ts'
import type { LogLine } from '../../../shared/contract/script-log.ts'
import type { ScriptHost } from '../../script/host.ts'
import { hasLogPipe, writeToLogPipe } from '../../system/log-pipe.ts'
import type { Scrub } from '../request/scrubber.ts'

/**
 * Passes the whole log of a script to the command that has started it.
 * @param otherwise receives it on a node that prints no logs, except for exceptions, which its results show.
 */
export function pipedLog(scrub: Scrub, otherwise: ScriptHost['log']): ScriptHost['log'] {
  if (!hasLogPipe()) return (level, text, source) => source !== 'stacktrace' && otherwise(level, text)
  const write: ScriptHost['log'] = (level, text, source) =>
    writeToLogPipe({ level, text: scrub(text), source } satisfies LogLine)
  // Every iteration may throw the same.
  const writeOnce = cached((text) => {
    write('error', text, 'stacktrace')
    return true
  })
  return (level, text, source) =>
    source === 'stacktrace' && text.length < LONGEST_REMEMBERED ? writeOnce(text) : write(level, text, source)
}

const LONGEST_REMEMBERED = 4000
