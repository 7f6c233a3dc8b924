import type { LoggedTraffic } from '../../../shared/contract/script-log.ts'
import type { TryEvent } from '../../../shared/contract/try-event.ts'
import type { ScriptSpec } from '../../../shared/task/script.ts'
import type { ScriptHost } from '../../script/host.ts'
import { hasLogPipe, writeToLogPipe } from '../../system/log-pipe.ts'
import { scrubberOfScript } from '../request/scrubber.ts'
import { scrubbedEvent } from './scrubbed-event.ts'

/** Returns a function that makes a host log its traffic, if the option `httpDebug` asks for that. */
export async function httpDebugOf(script: ScriptSpec): Promise<(host: ScriptHost, user?: number) => ScriptHost> {
  const mode = script.options?.['httpDebug']
  if (!mode || !hasLogPipe()) return (host) => host
  const { watchedHost } = await import('./watched-host.ts')
  const scrub = scrubberOfScript(script)
  return (host, user = 0) =>
    watchedHost(host, (seen) => {
      const event = mode === 'full' ? seen : withoutBodies(seen)
      if (event !== null && event.type !== 'check')
        writeToLogPipe({ event: scrubbedEvent(event, scrub), user } satisfies LoggedTraffic)
    })
}

function withoutBodies(event: TryEvent): TryEvent | null {
  if (event.type !== 'request') return null
  const { sent } = event.step
  return { ...event, step: { ...event.step, body: '', ...(sent && { sent: { ...sent, body: '' } }) } }
}
