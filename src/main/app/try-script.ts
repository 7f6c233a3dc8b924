import type { TryResult } from '../../shared/contract/contract.ts'
import type { TryEvent } from '../../shared/contract/try-event.ts'
import { AppError, explanationOf, reasonOf } from '../../shared/errors.ts'
import type { ScriptSpec } from '../../shared/task/script.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { LogBuffer } from '../engine/measure/log-buffer.ts'
import { scrubberOfScript } from '../engine/request/scrubber.ts'
import { tryTask } from './try-task.ts'

/** Each request can bring 128 KiB of bodies. */
const MAX_EVENTS = 300
/** A screen waits for the result, and an endless loop must not block it for long. */
const ITERATION_LIMIT_MS = 120_000

/**
 * Tries a script for a screen: its setup, one iteration and its teardown. If the script fails, the result has the error
 * and everything that happened before it.
 * @param entry of the process that executes scripts.
 */
export async function tryScript(
  spec: TaskSpec & { script: ScriptSpec },
  entry: URL,
  allowedHosts: readonly string[],
): Promise<TryResult> {
  const log = new LogBuffer(scrubberOfScript(spec.script))
  const events: TryEvent[] = []
  let droppedEvents = 0
  const listener = (event: TryEvent): void => {
    if (events.length < MAX_EVENTS || event.type === 'error') events.push(event)
    else droppedEvents++
  }
  const startedAt = performance.now()
  const ok = await tryTask(spec, {
    entry,
    allowedHosts,
    showsTokens: false,
    limitMs: ITERATION_LIMIT_MS,
    listener,
    warn: (message) => listener({ type: 'error', message }),
    onLog: (level, text) => log.add(level, text),
  }).catch((error: unknown) => {
    if (!(error instanceof AppError)) throw error
    for (const message of [reasonOf(error), ...error.problems.map(explanationOf)]) listener({ type: 'error', message })
    return false
  })
  return {
    ok,
    script: { events, droppedEvents, ...log.drain() },
    timings: { dnsMs: null, connectMs: null, tlsMs: null, firstByteMs: null, totalMs: performance.now() - startedAt },
    lane: { lane: 'script', reason: '' },
    status: null,
    head: '',
    body: '',
    bodyBytes: 0,
    truncated: false,
    checks: [],
    error: null,
  }
}
