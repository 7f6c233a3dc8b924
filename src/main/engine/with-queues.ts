import { steadyNow } from '../../shared/clock.ts'
import { decorated } from '../../shared/decorated.ts'
import { mergeLimits } from '../../shared/results/limit-counts.ts'
import type { Sample } from '../../shared/results/sample.ts'
import { parentOfPart } from '../../shared/task/scenarios/scenario-parts.ts'
import { sharedLimits } from '../../shared/task/steps/rate-limits.ts'
import { queueUses } from '../../shared/task/steps/with-others.ts'
import type { Engine, EnginePlan, EngineRun } from './run/plan.ts'
import type { LimitRequest, QueueAnswer, QueueRequest } from './queues/queue-messages.ts'
import { RunLimits, type LimitClient } from './queues/run-limits.ts'
import { RunQueues } from './queues/run-queues.ts'
import { SYSTEM_TIMERS, type Timers } from './schedule/pacer.ts'

/** A node can get a part of a run again after it had none. Its values wait for this long, ms. */
const KEPT_MS = 60_000

interface Kept {
  queues: RunQueues
  limits: RunLimits
  scenarios: number
  expiry?: NodeJS.Timeout
}

/**
 * Gives the scenarios of each run the same queues and rate limits, wherever the engine executes them. Their counts
 * go into the samples.
 * @param now the clock of the start and of leases.
 */
export function withQueues(engine: Engine, timers: Timers = SYSTEM_TIMERS, now: () => number = steadyNow): Engine {
  const ofRuns = new Map<string, Kept>()
  return {
    async prepare({ takeTurns, ...plan }, onNote, signal) {
      const names = queueUses(plan.spec).map(({ queue }) => queue)
      const shared = sharedLimits(plan.spec).map((name) => [name, plan.spec.rateLimits![name]!] as const)
      if (names.length + shared.length === 0) return engine.prepare(plan, onNote, signal)
      const onQueueRequests: EnginePlan['onQueueRequests'] = (thread, requests) => {
        queues.request(
          thread,
          requests.filter((one): one is QueueRequest => 'queue' in one),
        )
        limits.request(
          thread,
          requests.filter((one): one is LimitRequest => !('queue' in one)),
        )
      }
      const run: EngineRun = await engine.prepare({ ...plan, onQueueRequests }, onNote, signal)
      const id = parentOfPart(plan.runId)?.id ?? plan.runId
      const kept = ofRuns.get(id) ?? { queues: new RunQueues(timers), limits: new RunLimits(timers), scenarios: 0 }
      ofRuns.set(id, kept)
      clearTimeout(kept.expiry)
      kept.scenarios++
      const answer = inBatches(run, timers)
      const queues = kept.queues.join(names, answer)
      const limits = kept.limits.join(plan.runId, Object.fromEntries(shared), answer, takeTurns)
      let isOpen = true
      const close = (): void => {
        queues.close()
        limits.close()
        if (isOpen && --kept.scenarios === 0) kept.expiry = setTimeout(() => ofRuns.delete(id), KEPT_MS).unref()
        isOpen = false
      }
      async function* samples(): AsyncIterable<Sample> {
        try {
          for await (const sample of run.samples()) {
            if (sample.last) close()
            const ofNode = {
              ...(names.length > 0 && { queues: queues.drain() }),
              ...(shared.length > 0 && { rateLimits: mergeLimits(sample.tally.rateLimits, limits.drain()) }),
            }
            yield { ...sample, tally: { ...sample.tally, ...ofNode } }
          }
        } finally {
          close()
        }
      }
      return decorated(run, { ...withLimits(run, limits, now), samples, kill: () => run.kill().finally(close) })
    },
  }
}

/** The methods of a run that its rate limits follow too. */
function withLimits(run: EngineRun, limits: LimitClient, now: () => number): Partial<EngineRun> {
  return {
    begin(startAt, fromMs) {
      limits.begin(startAt - now())
      run.begin(startAt, fromMs)
    },
    extendLease(untilMs) {
      limits.extendLease(untilMs - now())
      run.extendLease(untilMs)
    },
    setLimitParts: (parts) => limits.setParts(parts),
  }
}

/** The answers of one turn of the event loop travel in one message for each thread. */
function inBatches(run: EngineRun, timers: Timers): (thread: number, answer: QueueAnswer) => void {
  const unsent = new Map<number, QueueAnswer[]>()
  const flush = (): void => {
    for (const [thread, answers] of unsent) run.answerTakers?.(thread, answers)
    unsent.clear()
  }
  return (thread, answer) => {
    if (unsent.size === 0) timers.nextTurn(flush)
    if (unsent.get(thread)?.push(answer) === undefined) unsent.set(thread, [answer])
  }
}
