import type { Engine } from '../../src/main/engine/run/plan.ts'
import type { Timers } from '../../src/main/engine/schedule/pacer.ts'
import { withQueues } from '../../src/main/engine/with-queues.ts'
import { ActiveUsers } from '../../src/shared/cluster/active-users.ts'
import { decorated } from '../../src/shared/decorated.ts'
import { parseDuration } from '../../src/shared/duration.ts'
import { peakUsers } from '../../src/shared/task/load/load.ts'
import { sendingEndMs } from '../../src/shared/task/load/run-rates.ts'
import type { Fleet, SimulatedNode } from './fleet.ts'
import { steady, type SimulatedRun } from './simulated-engine.ts'

export interface Pass {
  /** ms of the run. */
  ms: number
  node: string
  step: string
}

const RESPONSE_MS = 2

/**
 * The real rate limits of a node, with users who wait at the limit `api`, send their only step and pause. A think time
 * such as `0s-2s` is drawn.
 */
export function limitedUsers(node: SimulatedNode, fleet: Fleet, passes: Pass[]): Engine {
  const now = () => steady({ time: fleet.time, process: node })
  const timers: Timers = {
    now,
    set: (callback, ms) => setTimeout(callback, Math.max(0, ms)),
    clear: (handle) => clearTimeout(handle as NodeJS.Timeout),
    nextTurn: (callback) => void setTimeout(callback, 0),
  }
  const engine: Engine = {
    async prepare(plan) {
      const run = (await node.engine.prepare(plan)) as SimulatedRun
      const { name, thinkTime = '0s' } = plan.spec.steps![0]!
      const [least, most = least] = thinkTime.split('-').map((text) => parseDuration(text)!)
      const [load, endMs] = [plan.load as never, sendingEndMs(plan.load, null)]
      const passedAt = new Map<number, number>()
      let startAt = 0
      const come = (id: number): void => {
        const ms = now() - startAt
        if (!run.isSending || ms >= endMs) return
        if (id >= new ActiveUsers(load, run.share).at(ms)) return void timers.set(() => come(id), 250)
        const awayMs = passedAt.has(id) ? now() - passedAt.get(id)! : null
        plan.onQueueRequests!(0, [{ do: 'pass', limit: 'api', id, loadMs: ms, joinedMs: 0, awayMs }])
      }
      const pass = (id: number): void => {
        if (!run.isSending || now() - startAt >= endMs) return
        passes.push({ ms: now() - startAt, node: node.id, step: name })
        passedAt.set(id, now())
        timers.set(() => come(id), RESPONSE_MS + least! + fleet.random() * (most! - least!))
      }
      return decorated(run as typeof run & { answerTakers?: unknown }, {
        begin(at, fromMs) {
          run.begin((startAt = at), fromMs)
          for (let id = 0; id < peakUsers(load); id++) timers.set(() => come(id), at - now() + 0.001)
        },
        answerTakers(_: number, answers: { id: number; inMs: number | null }[]) {
          for (const { id, inMs } of answers) if (inMs !== null) timers.set(() => pass(id), inMs)
        },
      }) as SimulatedRun
    },
  }
  return withQueues(engine, timers, now)
}
