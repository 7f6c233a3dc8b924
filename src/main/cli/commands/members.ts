import { AppError } from '../../../shared/errors.ts'
import type { WorkReport } from '../../../shared/cluster/cluster.ts'
import { latency, rate } from '../../../shared/format.ts'
import { parentOfPart } from '../../../shared/task/scenarios/scenario-parts.ts'
import { metricsText } from '../../api/http/metrics-text.ts'
import type { Member } from '../../app/nodes/member.ts'
import { dataDirOf } from '../../config/sources.ts'
import type { NodeFlags } from '../../config/node-flags.ts'
import { clusterRequired } from '../../app/cluster/cluster-config.ts'
import { parseThreads } from '../../task-files/sources/run-flags.ts'
import type { RequestLogFlags } from '../../task-files/sources/run-flags.ts'
import { EXIT } from '../output/exit-codes.ts'
import type { Entries } from '../../app/single-run/open-app.ts'
import { startHealth, whyNotReady, type HealthFlags } from './health.ts'
import { firstSignal, unlessSignalled } from './signals.ts'
import { printNotice, runUntilSignal, type StatusSource } from './staying.ts'
import { joinInTime, ownEndOf } from './worker-exit.ts'
import { withRequestLog } from '../output/request-log.ts'
import type { NodeLog } from '../../app/request-log/node-log.ts'

export interface WorkerFlags extends NodeFlags, HealthFlags, RequestLogFlags {
  mayLead?: boolean
  /** `true` if the flag is set. */
  exitAfterRun?: string
  exitWhenIdle?: string
  threads?: string
}

/** Default election priority of a worker that is started with `--may-lead`. */
const PRIORITY = 5

/** `stampede worker`: joins a cluster as a load node, and runs until it is stopped or ends by itself. */
export async function worker(flags: WorkerFlags, entries: Entries): Promise<number> {
  return withRequestLog(flags, (log) => work(flags, entries, log), { stays: true })
}

async function work(flags: WorkerFlags, entries: Entries, requestLog: NodeLog | undefined): Promise<number> {
  const { redis, node } = await clusterRequired(flags, 'A worker')
  const threads = parseThreads(flags.threads)
  const { joinAsWorker } = await import('../../app/nodes/member.ts')
  const priority = flags.mayLead === true ? (node.priority ?? PRIORITY) : 0
  const signalled = firstSignal()
  const { stopHealth, joined } = await answerProbes(flags)
  const member = await unlessSignalled(signalled, (stopped) =>
    joinInTime(node, stopped, (until) =>
      joinAsWorker({
        redis,
        node,
        priority,
        threads,
        entries,
        requestLog,
        dataDir: dataDirOf(flags.dataDir),
        until,
        onNotice: printNotice,
      }),
    ),
  ).catch(async (error: unknown) => {
    await stopHealth()
    throw error
  })
  if (member === null) return EXIT.passed
  joined(member)
  for (const text of member.notices) printNotice({ level: 'warn', text })
  process.stdout.write(
    `${node.name} joined ${member.address} as worker, ${await masterLine(member.cluster).catch(() => 'no master yet')}\n`,
  )
  return runUntilSignal(new WorkerStatus(member), signalled, member, ownEndOf(member, node)).finally(stopHealth)
}

/** Starts the health server. This happens before the node joins, so that probes work while it waits for Redis. */
async function answerProbes(
  flags: HealthFlags,
): Promise<{ stopHealth: () => Promise<void>; joined: (member: Member) => void }> {
  let joined: Member | null = null
  const stopHealth = await startHealth(flags, {
    notReady: () => (joined === null ? 'waiting for Redis' : whyNotReady(joined.info())),
    metrics: async () => metricsText(joined?.metrics() ?? []),
  })
  return { stopHealth, joined: (member) => void (joined = member) }
}

/** Maps a scenario's ids to those of its run and task. Nodes execute scenarios separately, but users see one run. */
function wholeWork({ runId, taskId, phase }: WorkReport): Pick<WorkReport, 'runId' | 'taskId' | 'phase'> {
  return { runId: parentOfPart(runId)?.id ?? runId, taskId: parentOfPart(taskId)?.id ?? taskId, phase }
}

/** The log lines of a worker. Reads only its own node: 1,000 workers reading each other would need a million reads. */
class WorkerStatus implements StatusSource {
  readonly #member: Member
  readonly #names = new Map<string, string>()
  #epoch = 0
  #parked = false
  #running = new Set<string>()

  constructor(member: Member) {
    this.#member = member
    this.#epoch = member.info()?.maxEpoch ?? 0
  }

  async changes(): Promise<string[]> {
    return [...(await this.#master()), ...this.#contact(), ...(await this.#runs())]
  }

  async status(): Promise<string> {
    const info = this.#member.info()
    if (info === null || this.#running.size === 0) return 'idle'
    return `${[...this.#running].map((runId) => this.#nameOf(runId)).join(', ')}  ${rate(info.requestsPerSecond ?? info.startedPerSecond)}  cpu ${Math.round(info.cpuPercent)}%  lag ${latency(info.loopLagMs)}`
  }

  async #master(): Promise<string[]> {
    const epoch = this.#member.info()?.maxEpoch ?? 0
    if (epoch === this.#epoch) return []
    const line = await masterLine(this.#member.cluster)
    this.#epoch = epoch
    return [line]
  }

  #contact(): string[] {
    const parked = this.#member.info()?.parked ?? false
    if (parked === this.#parked) return []
    this.#parked = parked
    return [
      parked
        ? 'contact with Redis or the master lost: no load is sent until it is back'
        : 'connected to the cluster again',
    ]
  }

  async #runs(): Promise<string[]> {
    const work = (this.#member.info()?.work ?? []).map(wholeWork)
    const running = new Set(work.filter(({ phase }) => phase !== 'stop').map(({ runId }) => runId))
    for (const { runId, taskId } of work) if (!this.#names.has(runId)) await this.#loadName(runId, taskId)
    const before = this.#running
    this.#running = running
    const started = [...running]
      .filter((runId) => !before.has(runId))
      .map((runId) => `run ${this.#nameOf(runId)} started`)
    const ended = [...before].filter((runId) => !running.has(runId)).map((runId) => `run ${this.#nameOf(runId)} ended`)
    return [...started, ...ended]
  }

  async #loadName(runId: string, taskId: string): Promise<void> {
    this.#names.set(runId, (await this.#member.tasks.task(taskId))?.spec.name ?? runId)
  }

  #nameOf(runId: string): string {
    return this.#names.get(runId) ?? runId
  }
}

export interface SentinelFlags extends NodeFlags, HealthFlags {
  sentinels: string
}

/** Interval at which the log checks for a new master, ms. The sentinel itself checks twice a second. */
const LOOK_MS = 1000

/** `stampede sentinel`: watches the master of a cluster, and has it replaced when most sentinels find it down. */
export async function sentinel(flags: SentinelFlags): Promise<number> {
  const { redis, node } = await clusterRequired(flags, 'A sentinel')
  const configured = sentinelsOf(flags.sentinels)
  const { joinAsSentinel } = await import('../../app/nodes/member.ts')
  const signalled = firstSignal()
  const { stopHealth, joined } = await answerProbes(flags)
  const member = await unlessSignalled(signalled, (until) =>
    joinAsSentinel({ redis, node, configured, dataDir: dataDirOf(flags.dataDir), until, onNotice: printNotice }),
  )
  if (member === null) return EXIT.passed
  joined(member)
  for (const text of member.notices) printNotice({ level: 'warn', text })
  if (configured === 2)
    printNotice({
      level: 'warn',
      text: 'With two sentinels, both are needed to replace the master. Start a third, and run each on its own machine.',
    })
  process.stdout.write(
    `${node.name} joined ${member.address} as sentinel, ${await masterLine(member.cluster).catch(() => 'no master yet')}\n`,
  )
  return runUntilSignal(new SentinelStatus(member.cluster), signalled, member).finally(stopHealth)
}

function sentinelsOf(value: string): number {
  const count = Number(value)
  if (/^\d{1,2}$/.test(value) && count >= 1) return count
  throw new AppError('bad-input', `--sentinels: "${value}" is not a valid number of sentinels.`, {
    hint: 'Write the total number, from 1 to 99. Use at least 3, so that one of them can fail.',
  })
}

class SentinelStatus implements StatusSource {
  readonly #cluster: Member['cluster']
  #line: string | null = null
  #lookedAt = 0

  constructor(cluster: Member['cluster']) {
    this.#cluster = cluster
  }

  async changes(): Promise<string[]> {
    const now = performance.now()
    if (now - this.#lookedAt < LOOK_MS) return []
    this.#lookedAt = now
    const line = await masterLine(this.#cluster)
    const changed = this.#line !== null && this.#line !== line
    this.#line = line
    return changed ? [line === 'no master yet' ? 'no master' : line] : []
  }

  async status(): Promise<string> {
    const sentinels = (await this.#cluster.nodes()).filter(({ role }) => role === 'sentinel').length
    return `watching, ${this.#line ?? (await masterLine(this.#cluster))}, ${sentinels === 1 ? 'the only sentinel' : `${sentinels} sentinels`}`
  }
}

/** Returns a text such as `master desk (epoch 7)`, or `no master yet`. */
async function masterLine(cluster: Pick<Member['cluster'], 'master' | 'node'>): Promise<string> {
  const lease = await cluster.master()
  if (lease === null) return 'no master yet'
  const name = (await cluster.node(lease.nodeId))?.name ?? lease.nodeId
  return `master ${name} (epoch ${lease.epoch})`
}
