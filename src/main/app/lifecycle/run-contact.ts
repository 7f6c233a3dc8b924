import { GIVE_UP_MS, TIMINGS } from '../../../shared/cluster/timings.ts'
import { AppError, errorReason, explanationOf } from '../../../shared/errors.ts'
import { containsMessage, type MessageData, type Text } from '../../../shared/messages/message.ts'
import type { Interruption } from '../../../shared/results/interruptions.ts'

/** Why a process has given up its run. */
export type Loss = Pick<Interruption, 'cause' | 'reason'>

/** Redis is tested after this many seconds without news of the run. */
const QUIET_S = 2
const GIVE_UP_S = GIVE_UP_MS / 1000
/** A replaced code never works again. The command only waits until the workers have stopped, for its teardown. */
const REPLACED_S = TIMINGS.lostAfterMs / 1000

/**
 * Notices that a process can no longer reach its run. A run that is only quiet is waited for, as long as the probe
 * succeeds. Seconds are counted instead of measured, so that a pause of this process is not taken for an outage.
 */
export class RunContact {
  readonly #probe: () => Promise<Loss | void>
  readonly #mustWait: () => boolean
  readonly #lost = Promise.withResolvers<Loss>()
  readonly #timer: NodeJS.Timeout
  #silentS = 0
  #isProbing = false
  #loss: Loss | null = null

  /**
   * @param probe writes to the cluster. Throws AppError `store-unavailable` if that is not possible, and resolves with a
   * loss if the cluster cannot continue the run.
   * @param mustWait is asked each second once it is time to give up a cluster that cannot be reached.
   */
  constructor(probe: () => Promise<Loss | void>, mustWait: () => boolean = () => false) {
    this.#mustWait = mustWait
    this.#probe = probe
    this.#timer = setInterval(() => this.#tick(), 1000).unref()
  }

  /** Resolves when it is time to give up. */
  get lost(): Promise<Loss> {
    return this.#lost.promise
  }

  /** Why the run cannot be reached at present; null if it can. */
  get loss(): Loss | null {
    return this.#loss
  }

  /** To be called with each news of the run. */
  heard(): void {
    this.#silentS = 0
    this.#loss = null
  }

  /** Only the notices of the connection say why Redis refuses it. */
  readNotice(sentence: MessageData): void {
    if (containsMessage(sentence, 'joinCode.replaced')) this.#loss = { cause: 'secret-replaced' }
  }

  close(): void {
    clearInterval(this.#timer)
  }

  #tick(): void {
    this.#silentS += 1
    const limitS = this.#loss?.cause === 'secret-replaced' ? REPLACED_S : GIVE_UP_S
    if (this.#loss !== null && this.#silentS >= limitS && !(this.#loss.cause === 'cluster-lost' && this.#mustWait())) {
      this.close()
      this.#lost.resolve(this.#loss)
    } else if (this.#silentS >= QUIET_S && !this.#isProbing) void this.#test()
  }

  async #test(): Promise<void> {
    this.#isProbing = true
    try {
      const loss = await this.#probe()
      if (loss) this.#loss = loss
      else this.heard()
    } catch (error) {
      // Any other error is an answer.
      if (!(error instanceof AppError) || error.code !== 'store-unavailable') this.heard()
      else if (this.#loss?.cause !== 'secret-replaced') this.#loss = { cause: 'cluster-lost', reason: reasonOf(error) }
    } finally {
      this.#isProbing = false
    }
  }
}

/** The hints of a lost connection promise another attempt. Those of a refusal say what is full. */
function reasonOf(error: AppError): Text {
  return isRefusal(error) ? explanationOf(error) : errorReason(error)
}

/** Whether Redis has answered that it cannot take the write. */
export function isRefusal({ messages }: AppError): boolean {
  const key = messages?.['message']?.key
  return key === 'redis.cannot-save' || key === 'redis.full'
}
