import { hostname, networkInterfaces } from 'node:os'
import type { NodeInfo } from '../../../shared/cluster/cluster.ts'
import { isMeantFor, sharesLoad } from '../../../shared/cluster/load-nodes.ts'
import { namesText } from '../../../shared/cluster/node-names.ts'
import { parseRedisAddress } from '../../../shared/cluster/redis-address.ts'
import type { NodeRow } from '../../../shared/contract/contract.ts'
import { loopbackAmong, loopbackHosts } from '../../../shared/environments/loopback-hosts.ts'
import { AppError, changingResult, problem, type Problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/start.ts'
import { monitoredHosts } from '../../../shared/task/monitors/filled-monitors.ts'
import { isIpAddress, isLoopbackAddress, type Resolve } from '../../../shared/task/request/allowed-hosts.ts'
import type { PreparedTask } from '../../../shared/task/running/prepared-task.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { requireNoSecret } from '../../backend/without-secrets.ts'
import { machineId } from '../../system/machine.ts'
import { byCapacity, strategies } from '../../node/shares/strategies.ts'
import { lookUpBriefly } from '../../system/look-up.ts'
import { requireRateFits } from './rate-check.ts'
import { withSocketWarnings, type NodeShare } from './socket-check.ts'
import { starterOf } from './starter.ts'

/** The process that starts a run in a cluster. */
export interface Starting {
  /** Empty for a command that is not a node. */
  nodeId: string
  /** Of Redis, without user and password. */
  address: string
  /**
   * Whether a run against this machine may leave the other machines out. Not if the user has asked for workers, or has
   * set up the cluster by its address: each worker may have a server or proxy of its own at 127.0.0.1.
   */
  mayStayHere: boolean
  /** A tester's machine may sleep or be switched off during a run. The Redis of a join code is never on one. */
  isPersonal: boolean
  /** The cluster has no secret. */
  lacksSecret?: boolean
}

export interface Machine {
  id: string
  name: string
  addresses: readonly string[]
  resolve: Resolve
}

/** A Redis at a loopback address that takes longer to answer is behind a tunnel, ms. */
const TUNNEL_MS = 10

/** Decides which machines send a task, and adds the warnings that follow from their limits, and from where its servers and Redis are. */
export async function placed(
  task: PreparedTask,
  rows: readonly NodeRow[],
  starting: Starting,
  machine: Machine = thisMachine(),
): Promise<PreparedTask> {
  const { nodeId, mayStayHere } = starting
  if (starting.lacksSecret === true) requireNoSecret(task.spec)
  const live = rows.filter(({ state }) => state !== 'lost' && state !== 'incompatible')
  const nodes = live.map(({ info }) => info)
  const master = live.find(({ isMaster }) => isMaster)?.info
  const isHere = (node: NodeInfo): boolean => node.machine === machine.id
  const senders = nodes.filter((node) => !node.drained && isMeantFor(node, { nodeId }))
  const remote = senders.filter((node) => !isHere(node))
  const loopback = await loopbackHosts(task.spec, machine.resolve)
  const canStayHere = senders.some(isHere)
  if (task.onThisMachine && !canStayHere) throw new AppError('cannot-start', msg('start.noNodeHere'))
  const isForLoopback = mayStayHere && loopback.hosts.length > 0 && loopback.isCertain
  const staysHere = canStayHere && (task.onThisMachine ?? isForLoopback)
  const about = { hosts: loopback.hosts.join(', '), names: namesText(remote) }
  const warnings: Problem[] = []
  if (task.onThisMachine) warnings.push(problem('', msg('start.keptHere')))
  else if (remote.length > 0 && loopback.hosts.length > 0) {
    if (staysHere) warnings.push(problem('', msg('start.staysHere', about)))
    else if (loopback.isCertain) warnings.push(changingResult(problem('', msg('start.loopbackTarget', about))))
    else warnings.push(problem('', msg('start.loopbackNamed', about)))
  }
  if (master !== undefined && !isHere(master)) warnings.push(...(await monitorWarnings(task.spec, master, machine)))
  if (remote.length > 0 && !staysHere && (await mayLoseRedis(nodes.filter(isHere), starting, machine)))
    warnings.push(problem('', msg('start.redisHere', { address: starting.address, names: about.names })))
  const chosen = staysHere ? senders.filter(isHere) : senders
  const starter = await starterOf(task.spec, nodeId, chosen, warnings)
  requireRateFits(
    { ...task, starter },
    chosen.map(({ maxRate }) => maxRate),
  )
  const shares = expectedShares(chosen, master, nodeId)
  const warned = await withSocketWarnings({ ...task, warnings: [...task.warnings, ...warnings] }, shares)
  if (!staysHere) return { ...warned, starter }
  const name = nodes.find(({ id }) => id === nodeId)?.name ?? machine.name
  return { ...warned, starter: { ...starter, onlyMachine: machine.id }, machine: name }
}

/** The shares that the master would give the nodes now. */
function expectedShares(senders: readonly NodeInfo[], master: NodeInfo | undefined, nodeId: string): NodeShare[] {
  const [known, name = ''] = [strategies(), master?.strategy]
  const weights = (known.names().includes(name) ? known.create(name) : byCapacity)(senders)
  const sum = weights.reduce((all, weight) => all + weight, 0)
  return senders.map((info, i) => ({ info, isThis: info.id === nodeId, share: weights[i]! / sum }))
}

async function monitorWarnings(spec: TaskSpec, { name }: NodeInfo, { resolve }: Machine): Promise<Problem[]> {
  const hosts = await loopbackAmong([...new Set(monitoredHosts(spec).map(({ host }) => host))], resolve)
  return hosts.length === 0 ? [] : [problem('', msg('start.loopbackMonitor', { hosts: hosts.join(', '), name }))]
}

/** Whether Redis is on a tester's machine. One that also has a worker or a console is a host of the cluster. */
async function mayLoseRedis(here: readonly NodeInfo[], starting: Starting, machine: Machine): Promise<boolean> {
  const { nodeId, address, isPersonal } = starting
  if (!isPersonal || here.some((node) => node.id !== nodeId && sharesLoad(node))) return false
  const isNear = (here.find(({ id }) => id === nodeId)?.rttMs ?? 0) < TUNNEL_MS
  const isOwn = (one: string): boolean => (isLoopbackAddress(one) ? isNear : machine.addresses.includes(one))
  const found = await Promise.all(
    parseRedisAddress(address).hosts.map(async ({ host }) =>
      isIpAddress(host) ? [host] : machine.resolve(host).catch(() => []),
    ),
  )
  return found.every((addresses) => addresses.some(isOwn))
}

function thisMachine(): Machine {
  return { id: machineId(), name: hostname(), addresses: ownAddresses(), resolve: lookUpBriefly }
}

function ownAddresses(): string[] {
  try {
    return Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address))
  } catch {
    return [] // a service may be forbidden to list them
  }
}
