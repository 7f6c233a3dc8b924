import { JOIN_WORKER } from '../../../shared/cluster/host-commands.ts'
import { sharesLoad } from '../../../shared/cluster/load-nodes.ts'
import { distinctNames, namesText, nameWithId } from '../../../shared/cluster/node-names.ts'
import { clusterRelease, releaseOf } from '../../../shared/cluster/releases.ts'
import type { NodeInfo } from '../../../shared/cluster/cluster.ts'
import type { NodeRow } from '../../../shared/contract/contract.ts'
import { formatDuration } from '../../../shared/duration.ts'
import { AppError } from '../../../shared/errors.ts'
import { bytes, latency, percent, rate } from '../../../shared/format.ts'
import { msg } from '../../../shared/messages/en/cluster.ts'
import { parentOfPart } from '../../../shared/task/scenarios/scenario-parts.ts'
import type { ClusterClient } from '../../app/cluster/cluster-client.ts'
import { clusterRequired } from '../../app/cluster/cluster-config.ts'
import { onlyOne, type StoreFlags } from '../input/stored.ts'
import { displayWidth, pad } from '../output/terminal.ts'
import { LOOK_EVERY_MS, parseWait, waitForWorkers } from '../../app/single-run/workers.ts'
import { warningPrinter } from '../../config/print-warning.ts'
import { VERSION } from '../../../shared/version.ts'

/**
 * How long to listen for heartbeats, ms. Nodes send one every second, so this is enough to recognise dead nodes
 * that are still registered.
 */
const LISTEN_MS = 2200
const HOT_CPU_PERCENT = 90
const HOT_LOOP_LAG_MS = 20
const ELECTIONS = 3

export interface NodesFlags extends StoreFlags {
  /** Number of load nodes that must be ready, and how long to wait for them. */
  wait?: string
  timeout?: string
}

/** `stampede nodes`: the nodes of the cluster, their state, the master, and how it was elected. */
export async function nodes(flags: NodesFlags): Promise<number> {
  const wanted = flags.wait === undefined ? 0 : parseWanted(flags.wait)
  const withinMs = parseWait(flags.timeout, '--timeout')
  return withCluster(flags, 'stampede nodes', async (client) => {
    client.notices.forEach(warningPrinter())
    if (wanted > 0) await waitForWorkers(client.api, wanted, withinMs)
    const facts = await readNodes(client)
    process.stdout.write(flags.json === true ? `${JSON.stringify(facts)}\n` : render(facts))
  })
}

/** Connects to the cluster for one command. Resolves with the exit code. */
async function withCluster(
  flags: StoreFlags,
  command: string,
  use: (client: ClusterClient) => Promise<void>,
): Promise<number> {
  const { redis } = await clusterRequired(flags, command)
  const { connectToCluster } = await import('../../app/cluster/cluster-client.ts')
  const client = await connectToCluster(redis, warningPrinter())
  try {
    await use(client)
    return 0
  } finally {
    await client.close()
  }
}

function parseWanted(value: string): number {
  const wanted = Number(value)
  if (/^\d{1,5}$/.test(value) && wanted >= 1) return wanted
  throw new AppError('bad-input', `--wait: "${value}" is not a valid number of workers.`, {
    hint: 'Write how many must be ready, e.g. --wait 4.',
  })
}

type Election = Awaited<ReturnType<ClusterClient['cluster']['sentinels']['elections']>>[number]

interface NodeLine {
  info: NodeInfo
  isMaster: boolean
  /** `silent`: no heartbeat was received while `stampede nodes` was listening. `incompatible`: see `NodeRow`. */
  state: 'ok' | 'hot' | 'drained' | 'parked' | 'silent' | 'incompatible'
}

/** What `stampede nodes` found out; `--json` prints it as it is. */
interface ClusterFacts {
  /** The address of Redis, without user and password. */
  address: string
  /** Only nodes and testers of this release take part. */
  release: string
  master: { nodeId: string; name: string; epoch: number } | null
  nodes: NodeLine[]
  /** Newest first, with names in place of node ids. */
  elections: Election[]
}

/** Reads the nodes twice. A node whose heartbeat has not changed in between is silent. */
async function readNodes({ cluster, address }: ClusterClient): Promise<ClusterFacts> {
  const before = new Map((await cluster.nodes()).map((info) => [info.id, beatOf(info)]))
  if (before.size > 0) await new Promise((resolve) => setTimeout(resolve, LISTEN_MS))
  const [all, lease, elections] = await Promise.all([cluster.nodes(), cluster.master(), cluster.sentinels.elections()])
  const names = new Map(all.map(({ id, name }) => [id, name]))
  const isSilent = (info: NodeInfo): boolean => before.get(info.id) === beatOf(info)
  const sightings = all.map((info) => ({ info, silentMs: isSilent(info) ? Infinity : 0 }))
  const release = clusterRelease(sightings, lease?.nodeId ?? null, VERSION)
  const rows = all.map((info): NodeLine => ({
    info,
    isMaster: info.id === lease?.nodeId,
    state: isSilent(info) ? 'silent' : releaseOf(info) === release ? stateOf(info) : 'incompatible',
  }))
  rows.sort(
    (a, b) =>
      Number(b.isMaster) - Number(a.isMaster) ||
      Number(a.info.role === 'sentinel') - Number(b.info.role === 'sentinel') ||
      a.info.name.localeCompare(b.info.name, 'en', { numeric: true }),
  )
  return {
    address,
    release,
    master:
      lease === null
        ? null
        : { nodeId: lease.nodeId, name: names.get(lease.nodeId) ?? lease.nodeId, epoch: lease.epoch },
    nodes: rows,
    elections: elections
      .slice(0, ELECTIONS)
      .map((election) => ({
        ...election,
        by: names.get(election.by) ?? election.by,
        considered: election.considered.map((one) => ({
          ...one,
          name: one.name ?? names.get(one.nodeId) ?? one.nodeId,
        })),
      })),
  }
}

function beatOf({ boot, beat }: NodeInfo): string {
  return `${boot} ${beat}`
}

function stateOf({ parked, drained, cpuPercent, loopLagMs }: NodeInfo): NodeLine['state'] {
  if (parked) return 'parked'
  if (drained) return 'drained'
  return cpuPercent > HOT_CPU_PERCENT || loopLagMs > HOT_LOOP_LAG_MS ? 'hot' : 'ok'
}

const STATE_LABELS: Record<NodeLine['state'], string> = {
  ok: '● ok',
  hot: '▲ overloaded',
  drained: '◐ drained',
  parked: '◐ paused',
  silent: '✕ silent',
  incompatible: '✕ other release',
}
const COLUMNS = ['Name', 'Role', 'State', 'CPU', 'Memory', 'Loop lag', 'RTT', 'Load', 'Prio', 'Version']

/** The table of the nodes, for `stampede cluster`. */
export async function nodeOverview(client: ClusterClient): Promise<string> {
  const facts = await readNodes(client)
  const isWorking = facts.nodes.some(({ info, state }) => sharesLoad(info) && state !== 'silent')
  return `${nodeTable(facts)}${isWorking ? '' : `It has no worker at the moment. Add one, on a Linux server: ${JOIN_WORKER}\n`}`
}

function render(facts: ClusterFacts): string {
  const elections = electionLines(facts.elections).map((line) => `${line}\n`)
  return `${clusterSentence(facts)}\n${nodeTable(facts)}${elections.join('')}`
}

function nodeTable(facts: ClusterFacts): string {
  const names = distinctNames(facts.nodes.map(({ info }) => info))
  const table = [COLUMNS, ...facts.nodes.map((node) => [names.get(node.info.id)!, ...cellsOf(node)])]
  const widths = COLUMNS.map((_, column) => Math.max(...table.map((cells) => displayWidth(cells[column] ?? ''))))
  const lines = table.map((cells) =>
    ` ${cells.map((cell, column) => pad(cell, widths[column] ?? 0)).join('  ')}`.trimEnd(),
  )
  return facts.nodes.length === 0 ? '' : `${[...lines, ...releaseLines(facts)].join('\n')}\n`
}

/** Says who has another release than the cluster, and what to do. */
function releaseLines({ release, nodes }: ClusterFacts): string[] {
  const others = nodes.filter(({ state }) => state === 'incompatible').map(({ info }) => info)
  const found = [
    ...(others.length === 0 ? [] : [msg('release.otherNodes', { release, names: namesText(others) })]),
    ...(release === VERSION ? [] : [msg('release.thisMachine', { release, own: VERSION })]),
  ]
  return found.length === 0 ? [] : [...found, msg('release.advice')].map(({ text }) => text)
}

/** The cells of a node's table row, except its name. */
function cellsOf({ info, isMaster, state }: NodeLine): string[] {
  const isSentinel = info.role === 'sentinel'
  return [
    isSentinel ? 'sentinel' : `${isMaster ? 'master+' : ''}${sharesLoad(info) ? 'worker' : 'tester'}`,
    STATE_LABELS[state],
    percent(info.cpuPercent / 100),
    `${percent(info.memoryPercent / 100)} of ${bytes(info.memoryBytes)}`,
    isSentinel ? '–' : latency(info.loopLagMs),
    info.rttMs > 0 ? latency(info.rttMs) : '–',
    isSentinel ? '–' : info.work.length === 0 ? 'idle' : rate(info.requestsPerSecond ?? info.startedPerSecond),
    isSentinel ? '–' : String(info.priority),
    releaseOf(info),
  ]
}

/** `4 nodes at redis://…. desk is master (epoch 7). 3 sentinels, quorum 2.` */
function clusterSentence({ address, master, nodes }: ClusterFacts): string {
  const alive = nodes.filter(({ state }) => state !== 'silent' && state !== 'incompatible')
  const sentinels = alive.filter(({ info }) => info.role === 'sentinel').length
  const workers = alive.filter(({ info }) => sharesLoad(info)).length
  const testers = alive.length - sentinels - workers
  const ofTesters =
    testers === 0
      ? ''
      : ` ${testers === 1 ? '1 tester sends only its' : `${testers} testers send only their`} own runs.`
  const size =
    workers === 0
      ? `There is no load node at ${address}.`
      : `${workers === 1 ? '1 load node' : `${workers} load nodes`} at ${address}.`
  return `${size}${ofTesters} ${leadership(master, workers)} ${sentinelsText(sentinels)}`
}

function leadership(master: ClusterFacts['master'], workers: number): string {
  if (master !== null) return `${master.name} is master (epoch ${master.epoch}).`
  return workers === 0 ? `Add one: ${JOIN_WORKER}, or stampede worker --redis …` : 'There is no master at the moment.'
}

function sentinelsText(sentinels: number): string {
  switch (sentinels) {
    case 0:
      return 'There are no sentinels, so only the priority decides who replaces a failed master. To consider the load as well, start 3: stampede sentinel --redis …'
    case 1:
      return '1 sentinel; start 2 more.'
    case 2:
      return '2 sentinels, which are both needed to replace the master; start 1 more.'
    default:
      return `${sentinels} sentinels, quorum ${Math.floor(sentinels / 2) + 1}.`
  }
}

/** One line per election: its time, who decided, and the reason for or against each candidate. */
function electionLines(elections: readonly Election[]): string[] {
  return elections.map(({ at, kind, by, considered, term }, index) => {
    const when = new Date(at).toTimeString().slice(0, 8)
    const what = kind === 'handover' ? `${by} handed over` : `${by} chose (term ${term})`
    const whom = considered
      .map(({ nodeId, name, chosen, why }) => `${name ?? nodeId}${chosen ? '' : ' not chosen'}: ${why}`)
      .join('; ')
    return `${index === 0 ? ' Elections   ' : '             '}${when} ${what}: ${whom}`
  })
}

export interface DrainFlags extends StoreFlags {
  timeout?: string
}

/**
 * `stampede drain NODE`: moves the load of a node to the others. Resolves when the node has finished what it had
 * started.
 */
export async function drain(wanted: string, flags: DrainFlags): Promise<number> {
  return changeNode(
    wanted,
    flags,
    'drain',
    ({ info }) => info.drained && info.work.every(({ phase }) => phase === 'stop'),
    (name) => `${name} is drained: it executes no load and receives none.`,
  )
}

/** `stampede resume NODE`: lets a drained node take load again. */
export async function resume(wanted: string, flags: DrainFlags): Promise<number> {
  return changeNode(
    wanted,
    flags,
    'resume',
    ({ info }) => !info.drained,
    (name) => `${name} can receive load again.`,
  )
}

async function changeNode(
  wanted: string,
  flags: DrainFlags,
  op: 'drain' | 'resume',
  isDone: (row: NodeRow) => boolean,
  messageOf: (name: string) => string,
): Promise<number> {
  const withinMs = parseWait(flags.timeout, '--timeout')
  return withCluster(flags, `stampede ${op}`, async (client) => {
    const {
      info: { id, name },
    } = onlyOne(await client.api['node.list']({}), wanted, {
      idOf: ({ info }) => info.id,
      names: ({ info }) => [info.name, nameWithId(info)],
      kind: 'node',
      list: 'stampede nodes',
    })
    await client.api[`node.${op}`]({ id })
    const done = await waitForNode(client, id, isDone, withinMs)
    if (flags.json === true) process.stdout.write(`${JSON.stringify({ nodeId: id, name, op, done })}\n`)
    else
      process.stdout.write(
        done ? `${messageOf(name)}\n` : 'The cluster has no master at the moment; the next one executes the command.\n',
      )
  })
}

/** Waits until `isDone` holds for the node. Returns false if there is no master, so the command is still pending. */
export async function waitForNode(
  client: ClusterClient,
  id: string,
  isDone: (row: NodeRow) => boolean,
  withinMs: number,
): Promise<boolean> {
  const deadline = performance.now() + withinMs
  for (;;) {
    const row = (await client.api['node.list']({})).find(({ info }) => info.id === id)
    if (row === undefined) throw new AppError('not-found', 'The node has left the cluster.')
    if (row.state === 'lost')
      throw new AppError('cannot-start', `${row.info.name} has stopped sending heartbeats.`, {
        hint: 'No action is needed: the other nodes take over its load.',
      })
    if (isDone(row)) return true
    // Redis may be silent for a moment. That says nothing about the master, and the command remains in effect.
    if ((await client.cluster.master().catch(() => undefined)) === null) return false
    if (performance.now() > deadline)
      throw new AppError('cannot-start', `${row.info.name} ${remainingWork(row)} after ${formatDuration(withinMs)}.`, {
        hint: 'The command remains in effect. Check it with stampede nodes, or wait longer, e.g. --timeout 5m.',
      })
    await new Promise((resolve) => setTimeout(resolve, LOOK_EVERY_MS))
  }
}

function remainingWork({ info }: NodeRow): string {
  const work = info.work.filter(({ phase }) => phase !== 'stop')
  const runs = new Set(work.map(({ runId }) => parentOfPart(runId)?.id ?? runId)).size
  return runs === 0 ? 'has not confirmed the command' : `is still executing ${runs === 1 ? 'a run' : `${runs} runs`}`
}
