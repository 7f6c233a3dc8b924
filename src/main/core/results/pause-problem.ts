import { msg } from '../../../shared/messages/en/engine.ts'
import { texts } from '../../../shared/messages/message.ts'
import { pauseLength } from '../../../shared/results/pauses.ts'
import type { HealthProblem, Pause } from '../../../shared/results/sample.ts'

/** Reports a pause in a sample. It has no kind of its own, because older releases refuse results with unknown kinds. */
export function pauseProblem(pause: Pause): HealthProblem {
  const detail = msg('health.paused', { time: pauseLength(pause.untilMs - pause.atMs) })
  return { kind: 'schedule-lag', ...texts({ detail }), pause }
}
