import { parseDuration } from '../../../shared/duration.ts'
import { msg } from '../../../shared/messages/en/holds.ts'
import { IN_BACKGROUND, UNTIL_END } from '../../../shared/task/steps/hold.ts'
import { isListenedTo, socketUses } from '../../../shared/task/steps/socket-steps.ts'
import { parseThinkTime } from '../../../shared/task/steps/steps.ts'
import type { StepSpec } from '../../../shared/task/task.ts'
import { seededRandom } from '../request/random-values.ts'
import type { Failure } from '../transport/common/failure.ts'

/** What a step does with the connection that it opens or uses. */
export interface HoldPlan {
  /** The step that opens the connection. Only a WebSocket can be that of another step. */
  opener: number
  isSocket: boolean
  hasHold: boolean
  /** No other step uses the connection. */
  isAlone: boolean
  /** The task only makes sense if it stays open, see `isListenedTo`. */
  isListenedTo: boolean
  /** It outlasts the iteration. */
  lasts: boolean
  /** How long the user waits in iteration `n`, ms; Infinity: until the load ends. Null if it goes on at once. */
  waitMs: ((n: number) => number) | null
  closesAfterWait: boolean
  silence: { ms: number; failure: Failure } | null
}

/** By the index of the step, for those that have `hold` or use a WebSocket. */
export function holdPlans(specs: readonly StepSpec[], seed: number, keepsUsers: boolean): (HoldPlan | undefined)[] {
  const sockets = socketUses(specs)
  return specs.map(({ request: { hold, maxSilence, close } }, step) => {
    const socket = sockets.find((use) => use.step === step)
    if (hold === undefined && socket === undefined) return undefined
    const opener = socket?.opener ?? step
    const isAlone = sockets.every((use) => use.opener !== opener || use.step === step)
    const waitMs = waitOf(hold, seed ^ Math.imul(step + 1, 0x165667b1))
    return {
      opener,
      isSocket: socket !== undefined,
      hasHold: hold !== undefined,
      isAlone,
      isListenedTo: isListenedTo(specs, sockets, opener),
      lasts: keepsUsers && specs[opener]!.once === 'user',
      waitMs,
      closesAfterWait: isAlone || close === true,
      silence:
        maxSilence === undefined
          ? null
          : {
              ms: parseDuration(maxSilence)!,
              failure: { kind: 'timeout', message: msg('hold.silent', { time: maxSilence }) },
            },
    }
  })
}

function waitOf(hold: string | undefined, seed: number): HoldPlan['waitMs'] {
  if (hold === undefined || hold === IN_BACKGROUND) return null
  if (hold === UNTIL_END) return () => Infinity
  const { minMs, maxMs } = parseThinkTime(hold)!
  return (n) => minMs + seededRandom(seed, n) * (maxMs - minMs)
}
