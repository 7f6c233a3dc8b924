import { distinctNames } from '../../../shared/cluster/node-names.ts'
import { formatDuration } from '../../../shared/duration.ts'
import { count } from '../../../shared/format.ts'
import { msg } from '../../../shared/messages/en/store.ts'
import type { LoggedLines } from '../../../shared/results/logged-lines.ts'
import type { ClusterState } from '../../backend/cluster-state.ts'
import type { LogMailbox } from '../../backend/log-mailbox.ts'
import type { LineCounts } from './request-log-file.ts'
import type { NodeLog } from './node-log.ts'
import { LogReader, type LogProgress } from './log-reader.ts'
import { linesOfNodes, nodeIdOfRow, type LogEvidence } from './node-lines.ts'

interface Gathering {
  reader: LogReader
  ownCounts: LineCounts[]
}

/** Adds the requests of all other nodes to the log of this process, for the runs that it starts in a cluster. */
export class GatheredLogs {
  readonly #log: NodeLog
  readonly #logs: LogMailbox
  readonly #cluster: Pick<ClusterState, 'nodes'>
  readonly #runs = new Map<string, Gathering>()

  constructor(log: NodeLog, logs: LogMailbox, cluster: Pick<ClusterState, 'nodes'>) {
    this.#log = log
    this.#logs = logs
    this.#cluster = cluster
  }

  /** To be called before the setup of a run. Nodes look for the order when they prepare the run. */
  async open(runId: string): Promise<void> {
    const reader = new LogReader(this.#logs.connect(runId), this.#log.files)
    const gathering = { reader, ownCounts: this.#log.beginCount(runId) }
    this.#runs.set(runId, gathering)
    const [nodes] = await Promise.all([this.#cluster.nodes().catch(() => []), reader.ordered])
    const { id, name } = this.#node
    this.#log.node = { id, name: distinctNames(nodes).get(id) ?? name }
  }

  /** To be called after the teardown of a run. Waits for the rest of its lines. */
  async finish(runId: string, summary: LogEvidence['summary']): Promise<LoggedLines[] | undefined> {
    const gathering = this.#runs.get(runId)
    if (gathering === undefined) return undefined
    this.#runs.delete(runId)
    if (summary !== null) {
      const expected = summary.nodes
        .filter(({ started, lostAtMs }) => started > 0 && lostAtMs === null)
        .map(nodeIdOfRow)
        .filter((id) => id !== this.#node.id)
      await gathering.reader.waitForRest([...new Set(expected)], (progress) => this.#show(progress))
    }
    return this.#account(runId, gathering, summary)
  }

  /** Stops reading the logs of the runs that continue without this process. */
  async close(): Promise<void> {
    const running = [...this.#runs]
    this.#runs.clear()
    await Promise.all(running.map(([runId, gathering]) => this.#account(runId, gathering, null)))
    if (running.length > 0) this.#log.warnAtEnd(msg('requestLog.runContinues'))
  }

  /** It is known since this node has started. */
  get #node(): NonNullable<NodeLog['node']> {
    return this.#log.node!
  }

  async #account(
    runId: string,
    { reader, ownCounts }: Gathering,
    summary: LogEvidence['summary'],
  ): Promise<LoggedLines[]> {
    const received = await reader.close()
    const own = { ...this.#node, counts: ownCounts }
    this.#log.endCount(runId)
    return this.#log.files.map((file, index) => {
      const nodes = linesOfNodes(file, index, { summary, own, received })
      const refused = [ownCounts, ...received.map(({ counts }) => counts)].map((counts) => counts[index]!.leftOut)
      if (summary !== null) file.addMissing(nodes, refused)
      return { file: file.name, nodes }
    })
  }

  #show({ nodes, lines, leftMs }: LogProgress): void {
    const time = formatDuration(Math.ceil(leftMs / 1000) * 1000)
    const names = nodes.length > 3 ? `${nodes.slice(0, 3).join(', ')}, …` : nodes.join(', ')
    this.#log.showProgress(msg('requestLog.waiting', { nodes: names, lines: count(lines), time }))
  }
}
