import { AppError, errorReason } from '../../../shared/errors.ts'
import { useLocalIps } from '../../system/local-ips.ts'
import { usePrivateHostsOfNode } from '../../system/private-hosts.ts'
import type { CodeLog } from '../code/code-user.ts'
import { loadCodeRuntime } from '../code/lane/load-runtime.ts'
import { scrubberOf } from '../request/scrubber.ts'
import { pipedLog } from '../script/piped-log.ts'
import { WATCH_MS } from '../threads/silence-watch.ts'
import type { ExecutedOnce, OnceCall, OnceThreadReport } from './once-messages.ts'
import { executeOnce, tryOnce } from './try-once.ts'

type Send = (report: OnceThreadReport) => void

/** In an engine thread of a restricted process: executes steps with code outside of a run, and sends the result. */
export async function answerOnce(call: OnceCall, send: Send): Promise<void> {
  try {
    useLocalIps(process.env['STAMPEDE_LOCAL_IPS'])
    usePrivateHostsOfNode()
    await loadCodeRuntime()
    if (call.inspectPort === undefined) {
      // The first of these begins the watch for endless loops, which a breakpoint would look like.
      send({ type: 'alive' })
      setInterval(() => send({ type: 'alive' }), WATCH_MS)
    } else {
      const { waitForDebugger } = await import('./wait-for-debugger.ts')
      waitForDebugger(call.inspectPort, (url) => send({ type: 'inspector', url }))
    }
    send({ type: 'executed', result: await execute(call, send) })
  } catch (error) {
    const known = error instanceof AppError ? error : new AppError('cannot-start', errorReason(error))
    send({ type: 'failed', error: known.toJSON() })
  }
}

async function execute({ spec, allowedHosts, stage, items }: OnceCall, send: Send): Promise<ExecutedOnce> {
  if (stage === undefined) return { ...(await tryOnce(spec, allowedHosts, items)), secrets: [] }
  const { seed, maxRate, requestLog: settings, summary, printsLog } = stage
  const logTo = settings && { settings, write: (lines: string) => send({ type: 'requests', lines }) }
  const piped = pipedLog(scrubberOf(spec), () => undefined)
  const log: CodeLog = (level, text) => piped(level, text, 'console')
  return executeOnce(spec, allowedHosts, seed, { logTo, maxRate, code: { summary, log: printsLog ? log : undefined } })
}
