import type { ClusterView, ElectionView, NodeRow } from '../../../shared/contract/contract.ts'
import { SENTINEL_TIMES } from '../../../shared/cluster/timings.ts'
import { rate } from '../../../shared/format.ts'
import type { Language } from '../../../shared/messages/message.ts'
import { epochText } from './time-text.ts'
import type { TextKey } from '../locales/index.ts'
import type { Text } from '../locales/use-text.ts'
import type { Tone } from './run-state.ts'

/** A cluster problem that is reported in a banner. */
export type ClusterTrouble = 'disconnected' | 'masterless'

export function troubleOf(view: ClusterView | null): ClusterTrouble | null {
  if (view === null || view.mode === 'local') return null
  if (!view.connected) return 'disconnected'
  return view.masterlessMs === null ? null : 'masterless'
}

/**
 * The present master, if no entry of the log has made it master, because it took a free lease. An epoch is the time at
 * which it began, in whole ms.
 */
export function unelectedMaster(view: ClusterView | null, [newest]: readonly ElectionView[]): ClusterView['master'] {
  const master = view?.master ?? null
  if (master === null || newest === undefined) return master
  const isElected = newest.deputies[0] === master.name && master.epoch <= newest.at + SENTINEL_TIMES.election
  return isElected ? null : master
}

/** Symbol, colour and label of each node state. */
export const NODE_STATES: Record<NodeRow['state'], { shape: string; tone: Tone; key: TextKey }> = {
  ok: { shape: '●', tone: 'ok', key: 'nodes.ok' },
  hot: { shape: '▲', tone: 'warn', key: 'nodes.hot' },
  drained: { shape: '○', tone: 'plain', key: 'nodes.drained' },
  parked: { shape: '◐', tone: 'warn', key: 'nodes.parked' },
  lost: { shape: '✕', tone: 'plain', key: 'nodes.lost' },
  incompatible: { shape: '✕', tone: 'bad', key: 'nodes.incompatible' },
}

/** A node's clock offset is shown only if it exceeds this value. */
const MAX_CLOCK_OFFSET_MS = 50

export function isClockOff({ info }: NodeRow): boolean {
  return Math.abs(info.clockOffsetMs) > MAX_CLOCK_OFFSET_MS
}

export type NodeRole = 'master' | 'worker' | 'sentinel'

/** Returns the role for tests and styles. {@link roleKey} returns its label. */
export function roleOf({ info, isMaster }: NodeRow): NodeRole {
  return isMaster ? 'master' : info.role === 'sentinel' ? 'sentinel' : 'worker'
}

export function roleKey(row: NodeRow): TextKey {
  if (row.info.ownRunsOnly === true) return row.isMaster ? 'nodes.masterTester' : 'nodes.tester'
  if (row.isMaster) return 'nodes.masterWorker'
  if (row.info.role === 'sentinel') return 'nodes.sentinel'
  return row.info.role === 'worker' || row.info.priority === 0 ? 'nodes.workerOnly' : 'nodes.worker'
}

/** Returns the host and port of an address. */
export function shortAddress(address: string | null): string {
  return (address ?? '').replace(/^rediss?(\+\w+)?:\/\//, '').split(',')[0] ?? ''
}

/** Returns true if only this machine can reach the address. Other machines need a different one to join. */
export function isLocalAddress(address: string | null): boolean {
  return /^(localhost|127\.\d+\.\d+\.\d+|\[::1\])(:|\/|$)/.test(shortAddress(address))
}

interface Words {
  t: Text['t']
  language: Language
}

/** In requests per second. `limit` is null unless the CPU of this machine has held a run back. */
interface MeasuredRate {
  highest: number | null
  limit: number | null
}

/** Describes the cluster in a few sentences: number of workers, highest measured rate, master and sentinels. */
export function clusterSummary(
  working: number,
  view: ClusterView | null,
  { highest, limit }: MeasuredRate,
  { t, language }: Words,
): string[] {
  if (view === null) return []
  const measured = highest === null ? '' : t('nodes.measured', { rate: rate(highest) })
  const reached = limit === null ? measured : t('nodes.limit', { rate: rate(limit) })
  if (view.mode === 'local') return [t('nodes.alone'), reached, limit === null ? '' : t('nodes.addWorkers')]
  return [t('nodes.many', { n: working }), reached, leadership(view, { t, language }), watchers(view, t)]
}

function leadership({ master, connected, masterlessMs }: ClusterView, { t, language }: Words): string {
  if (master === null) return masterlessMs === null ? '' : t('nodes.nobodyLeads')
  const epoch = epochText(master.epoch, t, language)
  return connected
    ? t('nodes.leads', { name: master.name, epoch, time: `${(master.renewedMs / 1000).toFixed(1)} s` })
    : t('nodes.led', { name: master.name, epoch })
}

function watchers({ sentinels }: ClusterView, t: Text['t']): string {
  if (sentinels.alive === 0) return t('nodes.noSentinels')
  if (sentinels.alive < sentinels.quorum)
    return t('nodes.tooFewSentinels', { alive: sentinels.alive, n: sentinels.registered, quorum: sentinels.quorum })
  return t(sentinels.alive < sentinels.registered ? 'nodes.someSentinels' : 'nodes.sentinels', {
    alive: sentinels.alive,
    n: sentinels.registered,
    quorum: sentinels.quorum,
  })
}
