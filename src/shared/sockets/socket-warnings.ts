import { namesText } from '../cluster/node-names.ts'
import { count } from '../format.ts'
import { msg } from '../messages/en/start.ts'
import type { Message } from '../messages/message.ts'
import { isIpAddress, isLoopbackAddress, type Resolve } from '../task/request/allowed-hosts.ts'
import type { Route } from '../task/running/route.ts'
import { morePortsCommand, OWN_FILES, type SocketLimits } from '../cluster/socket-limits.ts'
import { peakNeed, socketNeeds, type SocketNeed, type PlannedWorkload } from './socket-need.ts'
import { userSockets, type Assumed } from './user-sockets.ts'

/** A node that sends a part of the load. */
export interface Sender {
  /** Empty for a machine that works alone. */
  name: string
  /** Nodes on the same machine use the same ports. */
  machine: string
  /** 0–1. */
  share: number
  limits: SocketLimits
}

interface Shortage {
  senders: Sender[]
  need: number
  limit: number
  /** Only for ports: the open connections alone would fit. */
  isByTimeWait?: boolean
}

/** From the fewest connections to the most. */
const CASES: Assumed[] = [{}, { http1: true }, { named: true }, { http1: true, named: true }]
/** After this time, Linux can use a port in TIME_WAIT again, ms. */
const REUSE_MS = 1000
/** The highest limit of open files that systems accept without further settings. */
const MOST_FILES = 2 ** 20

/** The connections that are open or have been closed, at worst. A machine that allows so many needs no closer look. */
export function mostSockets(workloads: readonly PlannedWorkload[]): number {
  const needs = socketNeeds(workloads, CASES.at(-1)!)
  return sumOf(needs, (need) => peakNeed([need], 0, need.openAt) + need.closedBy(Infinity))
}

/** Warns of too few open files and of too few ports, for the load from `fromMs` of the run on. */
export async function socketWarnings(
  workloads: readonly PlannedWorkload[],
  senders: readonly Sender[],
  resolve: Resolve,
  fromMs = 0,
): Promise<Message[]> {
  const machines = [...Map.groupBy(senders, (one) => (one.limits.sources === undefined ? one.machine : one)).values()]
  const addresses = new Map<string, readonly string[]>()
  let files: Message | undefined
  let ports: Message | undefined
  for (const assumed of distinctCases(workloads)) {
    const needs = socketNeeds(workloads, assumed)
    files ??= filesWarning(lackOfFiles(needs, senders, fromMs), assumed)
    const lack = (): Shortage[] => machines.flatMap((nodes) => lackOfPorts(needs, nodes, addresses, fromMs))
    if (ports !== undefined || lack().length === 0) continue
    // Names are looked up only now. Their addresses can make the ports suffice.
    const names = new Set(needs.flatMap(({ route }) => (route?.addresses === null ? route.host : [])))
    const unknown = [...names].filter((host) => !isIpAddress(host) && !addresses.has(host))
    await Promise.all(unknown.map(async (host) => addresses.set(host, await resolve(host).catch(() => []))))
    ports = portsWarning(lack(), assumed)
  }
  return [files, ports].filter((one) => one !== undefined)
}

function distinctCases(workloads: readonly PlannedWorkload[]): Assumed[] {
  const effects = CASES.map((assumed) => JSON.stringify(workloads.map(({ spec }) => userSockets(spec, assumed))))
  return CASES.filter((_, i) => effects.indexOf(effects[i]!) === i)
}

function lackOfFiles(needs: readonly SocketNeed[], senders: readonly Sender[], fromMs: number): Shortage[] {
  const processes = [...Map.groupBy(needs, ({ hasCode }) => hasCode).values()]
  const open = Math.max(0, ...processes.map((own) => peakNeed(own, fromMs, (ms) => openAt(own, ms))))
  return senders
    .map((one) => ({ senders: [one], need: open * one.share + OWN_FILES, limit: one.limits.openFiles ?? Infinity }))
    .filter(isShort)
}

/** @param senders the nodes of one machine. */
function lackOfPorts(
  needs: readonly SocketNeed[],
  senders: Sender[],
  known: ReadonlyMap<string, readonly string[]>,
  fromMs: number,
): Shortage[] {
  const { platform, ports, sources, reuse, timeWaitMs, maxTimeWait = Infinity } = senders[0]!.limits
  if (ports === null) return []
  const share = sumOf(senders, (one) => one.share)
  const addressesOf = (route: Route | null): string[] =>
    route === null ? [''] : ofOneVersion(route.addresses ?? known.get(route.host) ?? [], route.host)
  // Only Linux uses one port for several servers, and only if it may choose the source address.
  const isPerServer = platform === 'linux' && sources === undefined
  const groups = Map.groupBy(needs, ({ route }) => isPerServer && `${addressesOf(route).join()} ${route?.port}`)
  const found = [...groups.values()].map((own): Shortage => {
    const addresses = addressesOf(own[0]!.route)
    const reuses = isPerServer && (reuse === 'all' || (reuse === 'loopback' && addresses.every(isLoopbackAddress)))
    const waitingAt = (ms: number): number =>
      sumOf(own, ({ closedBy }) => closedBy(ms) - closedBy(ms - (reuses ? REUSE_MS : timeWaitMs)))
    const limit = ports * (isPerServer ? addresses.length : (sources ?? 1))
    const need = peakNeed(own, fromMs, (ms) => share * openAt(own, ms) + Math.min(maxTimeWait, share * waitingAt(ms)))
    return {
      senders,
      need,
      limit,
      isByTimeWait: need > limit && peakNeed(own, fromMs, (ms) => share * openAt(own, ms)) <= limit,
    }
  })
  return found.filter(isShort)
}

/** Many machines have no route for IPv6, and many servers on `localhost` listen with only one version. */
function ofOneVersion(addresses: readonly string[], host: string): string[] {
  const v4 = addresses.filter((address) => !address.includes(':'))
  return [v4, addresses, [host]].find(({ length }) => length > 0)!.toSorted()
}

function filesWarning(found: readonly Shortage[], assumed: Assumed): Message | undefined {
  const worst = worstOf(found)
  if (worst === undefined) return undefined
  const n = String(Math.min(MOST_FILES, Math.max(65_536, 2 ** Math.ceil(Math.log2(worst.need * 1.25)))))
  const isMac = worst.senders[0]!.limits.platform === 'darwin'
  const remedy = isMac ? msg('sockets.moreFilesOnMac', { n }) : msg('sockets.moreFiles', { n })
  return msg('start.openFiles', { ...figuresOf(worst, found, assumed), remedy })
}

function portsWarning(found: readonly Shortage[], assumed: Assumed): Message | undefined {
  const worst = worstOf(found)
  if (worst === undefined) return undefined
  const { platform, timeWaitMs } = worst.senders[0]!.limits
  const command = morePortsCommand(platform)
  const remedy = worst.isByTimeWait
    ? msg('sockets.reuse', { command, seconds: timeWaitMs / 1000 })
    : msg('sockets.morePorts', { command })
  return msg('start.ports', { ...figuresOf(worst, found, assumed), remedy })
}

function figuresOf(
  { senders, need, limit }: Shortage,
  all: readonly Shortage[],
  { http1, named }: Assumed,
): Record<'need' | 'limit' | 'machine' | 'condition' | 'others', string | Message> {
  const others = [...new Set(all.flatMap((one) => one.senders))].filter((one) => !senders.includes(one))
  const condition = http1 && named ? 'sockets.ifBoth' : http1 ? 'sockets.ifHttp1' : named && 'sockets.ifNamed'
  return {
    need: count(need),
    limit: count(limit),
    machine: senders[0]!.name === '' ? msg('sockets.thisMachine') : namesText(senders),
    condition: condition === undefined ? '' : msg(condition),
    others: others.length === 0 ? '' : msg('sockets.others', { names: namesText(others) }),
  }
}

function worstOf(found: readonly Shortage[]): Shortage | undefined {
  return found.toSorted((a, b) => b.need / b.limit - a.need / a.limit)[0]
}

function isShort({ need, limit }: Shortage): boolean {
  return Math.round(need) > limit
}

function openAt(needs: readonly SocketNeed[], ms: number): number {
  return sumOf(needs, (need) => need.openAt(ms))
}

function sumOf<T>(all: readonly T[], valueOf: (one: T) => number): number {
  return all.reduce((sum, one) => sum + valueOf(one), 0)
}
