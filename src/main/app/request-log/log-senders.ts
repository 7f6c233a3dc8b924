import { distinctNames } from '../../../shared/cluster/node-names.ts'
import { decorated } from '../../../shared/decorated.ts'
import { parentOfPart } from '../../../shared/task/scenarios/scenario-parts.ts'
import type { ClusterState } from '../../backend/cluster-state.ts'
import type { LogMailbox, LogOrder } from '../../backend/log-mailbox.ts'
import type { TaskStore } from '../../backend/task-store.ts'
import type { Engine, EngineRun } from '../../engine/run/plan.ts'
import type { Delivery } from '../../node/common/driver.ts'
import type { LogSender } from './log-sender.ts'
import { pause } from './waiting.ts'

export interface LogSendersParts {
  logs: LogMailbox
  cluster: Pick<ClusterState, 'nodes'>
  tasks: Pick<TaskStore, 'run'>
  node: { id: string; name: string }
  /** The lines of a run that this process has started need not travel. */
  isOwn?: (runId: string) => boolean
}

interface Sending {
  sender: LogSender
  logging: (engine: Engine) => Engine
}

/** A node that cannot read the order within these attempts sends the load without a log. The reader counts its requests. */
const ORDER_ATTEMPTS = 3
const ORDER_RETRY_MS = 500

/** Logs the runs of this node for which another process has ordered a log. Any other run costs one read from Redis. */
export class LogSenders {
  readonly #parts: LogSendersParts
  /** By the id of the whole run. */
  readonly #runs = new Map<string, Promise<Sending | null>>()
  #hasLostLines = false

  constructor(parts: LogSendersParts) {
    this.#parts = parts
  }

  /** Of all lines since the node started. */
  get delivery(): Delivery {
    return this.#runs.size > 0 ? 'pending' : this.#hasLostLines ? 'lost' : 'complete'
  }

  sending(engine: Engine): Engine {
    return {
      prepare: async (plan, ...rest) => {
        const sending = await this.#sendingOf(parentOfPart(plan.runId)?.id ?? plan.runId)
        if (sending === null) return engine.prepare(plan, ...rest)
        return asWriter(sending.sender, () => sending.logging(engine).prepare(plan, ...rest))
      },
    }
  }

  /** To be called when the node has stopped. */
  async close(): Promise<void> {
    await Promise.all([...this.#runs.values()].map(async (sending) => (await sending)?.sender.leave()))
  }

  #sendingOf(runId: string): Promise<Sending | null> | null {
    if (this.#parts.isOwn?.(runId) === true) return null
    const known = this.#runs.get(runId)
    if (known !== undefined) return known
    const sending = this.#begin(runId)
    this.#runs.set(runId, sending)
    const forget = (): void => void this.#runs.delete(runId)
    const follow = async (begun: Sending | null): Promise<void> => {
      await begun?.sender.ended
      this.#hasLostLines ||= begun?.sender.hasLostLines === true
    }
    sending.then(follow).then(forget, forget)
    return sending
  }

  async #begin(runId: string): Promise<Sending | null> {
    const { logs, cluster, tasks, node } = this.#parts
    const order = await this.#orderOf(runId)
    if (order === null || order.phase === 'over') return null
    const [{ LogSender }, { loggingEngine, isLogFormat }, nodes] = await Promise.all([
      import('./log-sender.ts'),
      import('./logging-engine.ts'),
      cluster.nodes().catch(() => []),
    ])
    const name = distinctNames(nodes).get(node.id) ?? node.name
    const [first, ...further] = order.files.flatMap(({ format, failedOnly }) =>
      isLogFormat(format) ? { format, failedOnly, node: name } : [],
    )
    if (first === undefined || further.length + 1 < order.files.length) return null
    const sender = new LogSender(logs.connect(runId), order, { nodeId: node.id, name })
    const logging = loggingEngine((of) => ({ settings: { ...first, further, ...of }, write: sender.write }))
    return { sender, logging: (engine) => logging(engine, tasks) }
  }

  async #orderOf(runId: string): Promise<LogOrder | null> {
    for (let attempt = 1; attempt <= ORDER_ATTEMPTS; attempt++) {
      try {
        return await this.#parts.logs.order(runId)
      } catch {
        await pause(ORDER_RETRY_MS)
      }
    }
    return null
  }
}

/** Counts the engine run among the writers of the sender until it has ended. */
async function asWriter(sender: LogSender, prepare: () => Promise<EngineRun>): Promise<EngineRun> {
  let isWriting = true
  const release = (): void => {
    if (isWriting) sender.writers--
    isWriting = false
  }
  sender.writers++
  const run = await prepare().catch((error: unknown) => {
    release()
    throw error
  })
  return decorated(run, {
    async *samples() {
      try {
        yield* run.samples()
      } finally {
        release()
      }
    },
    kill: () => run.kill().finally(release),
  })
}
