import { READY_WITHIN_MS } from '../../../shared/cluster/timings.ts'
import type { Events } from '../../../shared/contract/contract.ts'
import { msg } from '../../../shared/messages/en/cluster.ts'
import { msg as storeMsg } from '../../../shared/messages/en/store.ts'
import type { MessageData, Text } from '../../../shared/messages/message.ts'
import type { Run, RunView } from '../../../shared/results/run.ts'
import type { Summary } from '../../../shared/results/summary.ts'
import { newRun, viewWithoutResults } from '../../../shared/results/views/run-view.ts'
import { hasTeardown } from '../../../shared/task/stored/large-texts.ts'
import type { Task } from '../../../shared/task/task.ts'
import type { ClusterState } from '../../backend/cluster-state.ts'
import type { SavedRunReader } from '../../backend/saved-run.ts'
import { RunContact, type Loss } from './run-contact.ts'
import { RunCopy } from './run-copy.ts'
import { SendingEnd } from './sending-end.ts'

export interface RemoteRunParts {
  /** The name of this node. */
  name: string
  cluster: Pick<ClusterState, 'request' | 'master'>
  newId: () => string
  savedRun: (run: Run) => SavedRunReader
  /** Whether the cluster has changed to another release than that of this node. */
  isOfOtherRelease: () => Promise<boolean>
  warn: (text: Text) => void
  /** An app or a console writes no result so far, and so gives up a run only for its teardown. */
  stays: boolean
}

/** A run in a cluster, as the process that has started it sees it: when to give it up, and with which result. */
export class RemoteRun {
  readonly #task: Task
  readonly #parts: RemoteRunParts
  readonly #contact: RunContact
  readonly #copy: RunCopy | null
  readonly #end: SendingEnd

  /** @param hasStopped whether the user has tried to stop the run, and so wants no waiting for its planned end. */
  constructor(task: Task, hasStopped: () => boolean, parts: RemoteRunParts) {
    const { stays, savedRun, warn } = parts
    this.#task = task
    this.#parts = parts
    this.#copy = stays ? null : new RunCopy(savedRun)
    this.#end = new SendingEnd(task.spec, warn, stays)
    this.#contact = new RunContact(
      () => this.#probe(),
      () => (stays && !hasTeardown(task.spec)) || (!hasStopped() && this.#end.isAwaited()),
    )
  }

  /** Resolves when it is time to give up. */
  get lost(): Promise<Loss> {
    return this.#contact.lost.then((loss) =>
      loss.cause === 'secret-replaced' && this.#copy?.isKnown !== true
        ? { ...loss, reason: storeMsg('run.secretChanged') }
        : loss,
    )
  }

  /** Why the run cannot be reached at present; null if it can. */
  get loss(): Loss | null {
    return this.#contact.loss
  }

  /** From now on, workers may be sending the whole plan, even if this process never hears of it. */
  noteStart(): void {
    this.#end.readView(viewWithoutResults(newRun(this.#task, '', 0)), READY_WITHIN_MS)
  }

  readView(view: RunView): void {
    this.#contact.heard()
    this.#copy?.addView(view)
    this.#end.readView(view, view.run.status === 'starting' ? READY_WITHIN_MS : 0)
  }

  readPoint({ point, events }: Events['run:point']): void {
    this.#copy?.addPoint(point, events)
  }

  readNotice(sentence: MessageData): void {
    this.#contact.readNotice(sentence)
  }

  /** Null if nothing was heard of the run, and in a process that stays. */
  resultSoFar(loss: Loss): Summary | null {
    return this.#copy?.result({ ...loss, machine: loss.cause === 'cluster-lost' ? this.#parts.name : '' }) ?? null
  }

  close(): void {
    this.#contact.close()
  }

  async #probe(): Promise<Loss | void> {
    const { cluster, newId, isOfOtherRelease } = this.#parts
    await cluster.request({ id: newId(), op: 'look' })
    if (await isOfOtherRelease()) return { cause: 'release-changed' }
    if ((await cluster.master()) === null) return { cause: 'cluster-lost', reason: msg('run.withoutMaster') }
  }
}
