import type { NodeInfo } from '../../../shared/cluster/cluster.ts'
import { problem } from '../../../shared/errors.ts'
import type { Message } from '../../../shared/messages/message.ts'
import type { RunView, ScenarioView } from '../../../shared/results/run.ts'
import { OWN_FILES } from '../../../shared/cluster/socket-limits.ts'
import type { PlannedWorkload } from '../../../shared/sockets/socket-need.ts'
import { mostSockets, socketWarnings, type Sender } from '../../../shared/sockets/socket-warnings.ts'
import type { PreparedTask } from '../../../shared/task/running/prepared-task.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'
import type { Task } from '../../../shared/task/task.ts'
import { withUsers } from '../../../shared/task/workload/changed-load.ts'
import { SEARCH_TAG, taskLoad, withProfile } from '../../../shared/task/workload/task-load.ts'
import { lookUpBriefly } from '../../system/look-up.ts'
import { LIMITS_ARE_CHEAP, readSocketLimits } from '../../system/socket-limits.ts'
import { allAsStarted, groupsAtOnce } from '../../../shared/task/load/scenario-order.ts'
import type { NamedWorkload } from '../../../shared/task/workload.ts'

/** Compares a load with the open files and ports of its nodes: before the start, and when a node gets more of it. */

export interface NodeShare {
  info: Pick<NodeInfo, 'name' | 'machine' | 'sockets'>
  isThis: boolean
  share: number
}

export const ONLY_THIS_MACHINE: NodeShare[] = [{ info: { name: '' }, isThis: true, share: 1 }]

/** The ids of the notices begin with this. */
export const SOCKETS_NOTICE = 'sockets'

/** The limits are not read for a load with fewer sockets. */
const FEW_SOCKETS = LIMITS_ARE_CHEAP ? 50 : 900

export async function withSocketWarnings(task: PreparedTask, nodes: readonly NodeShare[]): Promise<PreparedTask> {
  // The users of a search come gradually, so the rush at the first instant is left out.
  let found: Message[] = []
  for (const group of groupsAtOnce(workloadsIn(task.searchPeak ?? task.spec)))
    if (found.length === 0) found = await check(plannedLoads(group), nodes, task.searchPeak ? 1 : 0)
  return { ...task, warnings: [...task.warnings, ...found.map((text) => problem('', text))] }
}

function plannedLoads(workloads: readonly NamedWorkload[]): PlannedWorkload[] {
  return workloads.map(({ spec }) => ({ spec, load: taskLoad(spec).load }))
}

async function check(workloads: PlannedWorkload[], nodes: readonly NodeShare[], fromMs: number): Promise<Message[]> {
  const most = mostSockets(workloads)
  if (most < FEW_SOCKETS) return []
  const senders: Sender[] = []
  for (const { info, isThis, share } of nodes) {
    const limits = isThis ? await readSocketLimits() : info.sockets
    if (limits !== undefined && share > 0) senders.push({ name: info.name, machine: info.machine ?? '', share, limits })
  }
  const hasPlenty = ({ limits: { openFiles, ports } }: Sender): boolean =>
    most + OWN_FILES <= Math.min(openFiles ?? Infinity, ports ?? Infinity)
  return senders.every(hasPlenty) ? [] : socketWarnings(workloads, senders, lookUpBriefly, fromMs)
}

export interface SocketWatchParts {
  task: (id: string) => Promise<Pick<Task, 'spec' | 'preparation'> | null>
  nodesOf: (view: RunView) => Promise<NodeShare[]>
  tell: (runId: string, warning: Message) => void
}

type Planned = Pick<ScenarioView, 'plan' | 'users'>

/** Follows runs, whoever changes their load. Each run gets a warning only once. */
export class SocketWatch {
  readonly #parts: SocketWatchParts
  readonly #runs = new Map<string, { state: string; told: Set<string> }>()

  constructor(parts: SocketWatchParts) {
    this.#parts = parts
  }

  async read(view: RunView): Promise<void> {
    const { run, nodes, elapsedMs } = view
    if (run.endedAt !== null) this.#runs.delete(run.id)
    if (run.status !== 'running') return
    const parts: Planned[] = view.scenarios ?? [view]
    const state = JSON.stringify([parts.map(cornersOf), nodes.map(({ share }) => share.toFixed(2))])
    const before = this.#runs.get(run.id)
    const told = before?.told ?? new Set()
    this.#runs.set(run.id, { state, told })
    const isSearch = SEARCH_TAG in run.spec.tags
    // Before the start, the shares of several nodes were only estimated.
    if (before === undefined ? nodes.length <= 1 && !isSearch : before.state === state) return
    const task = await this.#parts.task(run.taskId)
    if (task === null) return
    // A search was warned of its highest level, so it is news that it has reached the limit.
    if (!isSearch) for (const { messages } of task.preparation?.warnings ?? []) told.add(messages?.['text']?.key ?? '')
    const workloads = plannedLoads(workloadsIn(allAsStarted(task.spec, view.events))).map((one, i) =>
      withCorners(one, cornersOf(parts[i] ?? { plan: [] })),
    )
    for (const warning of await check(workloads, await this.#parts.nodesOf(view), elapsedMs)) {
      if (!told.has(warning.key)) this.#parts.tell(run.id, warning)
      told.add(warning.key)
    }
  }
}

function cornersOf({ plan, users }: Planned): Planned['plan'] {
  return users ?? plan
}

function withCorners({ spec, load }: PlannedWorkload, corners: Planned['plan']): PlannedWorkload {
  if (corners.length === 0) return { spec, load }
  const pieces = corners.map(([ms, target], i) => ({ durationMs: ms - (corners[i - 1]?.[0] ?? 0), target }))
  const profile = { startRate: 0, pieces }
  return { spec, load: load.model === 'closed' ? withUsers(load, profile) : withProfile(spec, load, profile) }
}
