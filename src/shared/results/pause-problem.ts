import { msg } from '../messages/en/engine.ts'
import { texts } from '../messages/message.ts'
import { pauseLength } from './pauses.ts'
import type { HealthProblem, Pause } from './sample.ts'

/** Reports a pause in a sample. */
export function pauseProblem(pause: Pause): HealthProblem {
  const detail = msg('health.paused', { time: pauseLength(pause.untilMs - pause.atMs) })
  return { kind: 'schedule-lag', ...texts({ detail }), pause }
}
