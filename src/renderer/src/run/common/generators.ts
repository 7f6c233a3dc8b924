import type { Band } from '../../../../shared/charts/bands.ts'
import type { NodeRow } from '../../../../shared/contract/contract.ts'
import type { RunNode, RunView } from '../../../../shared/results/run.ts'
import { MAX_NODES_PER_POINT, type Point } from '../../../../shared/results/summary.ts'
import { OVERLOAD } from '../../labels/overload.ts'
import { isPauseEvent } from '../../../../shared/results/pauses.ts'
import type { Cause } from '../../../../shared/results/ending.ts'

export type GeneratorState = 'preparing' | 'ready' | 'ok' | 'hot' | 'drained' | 'parked' | 'silent' | 'lost'

/** One node of a run, with its figures for the last few seconds. A figure is null if the node has not reported it. */
export interface GeneratorRow {
  id: string
  name: string
  state: GeneratorState
  /** When the node was declared lost, ms of the run. */
  lostAtMs: number | null
  share: number
  perSecond: number | null
  cpuPercent: number | null
  loopLagMs: number | null
  lagP99: number | null
  /** The figures that exceed their limits. */
  hot: { cpu: boolean; loop: boolean; lag: boolean }
}

type Figures = Omit<GeneratorRow, 'id' | 'name' | 'state' | 'lostAtMs' | 'share'>

const SECONDS = 5
const NO_FIGURES: Figures = {
  perSecond: null,
  cpuPercent: null,
  loopLagMs: null,
  lagP99: null,
  hot: { cpu: false, loop: false, lag: false },
}

/**
 * Returns a row for every node that has taken part in the run, in the order of joining, with lost nodes last. The
 * figures cover the last 5 s or, for a finished run, the last 5 s in which requests were sent.
 * @param ids the ids of all nodes that appear in any point.
 */
export function generatorRows(
  view: Pick<RunView, 'nodes' | 'run' | 'elapsedMs'>,
  points: readonly Point[],
  cluster: readonly NodeRow[],
  ids: readonly string[],
): GeneratorRow[] {
  const live = view.run.endedAt === null
  const recent = (live ? points : sendingSeconds(points, view.elapsedMs)).slice(-SECONDS)
  // In a large cluster a point does not contain every node, so a missing node is not necessarily silent.
  const isComplete = points.length > 0 && recent.every(({ nodes }) => nodes.length < MAX_NODES_PER_POINT)
  const rows = partsOf(view.nodes, recent, ids).map((part) => {
    const figures = part.lostAtMs === null ? figuresOf(part.id, recent) : NO_FIGURES
    const node = live ? cluster.find(({ info }) => info.id === part.id) : undefined
    return {
      id: part.id,
      name: part.name,
      lostAtMs: part.lostAtMs,
      share: part.share,
      ...figures,
      state: stateOf(part, figures, node, live && isComplete),
    }
  })
  return rows.sort((a, b) => Number(a.state === 'lost') - Number(b.state === 'lost'))
}

/** Leaves out the incomplete last second of a run, and the final seconds in which it only waited for responses. */
function sendingSeconds(points: readonly Point[], endMs: number): readonly Point[] {
  const last = points.findLastIndex(({ atMs, planned }) => atMs <= endMs && planned > 0)
  return last === -1 ? points : points.slice(0, last + 1)
}

/** Returns the nodes of a run. Without a summary, they are known only from its points. */
function partsOf(nodes: readonly RunNode[], recent: readonly Point[], ids: readonly string[]): RunNode[] {
  if (nodes.length > 0) return [...nodes]
  const sent = recent.flatMap((point) => point.nodes)
  const total = sent.reduce((sum, { started }) => sum + started, 0)
  return ids.map((id) => {
    const started = sent.filter((node) => node.id === id).reduce((sum, node) => sum + node.started, 0)
    return { id, name: '', share: total === 0 ? 0 : started / total, phase: 'run', lostAtMs: null }
  })
}

function figuresOf(id: string, recent: readonly Point[]): Figures {
  const seconds = recent.flatMap(({ nodes, problems }) =>
    nodes.filter((node) => node.id === id).map((node) => ({ node, problems })),
  )
  const { node: last, problems } = seconds.at(-1) ?? {}
  if (last === undefined) return NO_FIGURES
  const completed = seconds.reduce((sum, { node }) => sum + node.completed, 0)
  return {
    perSecond: completed / seconds.length,
    cpuPercent: last.cpuPercent,
    loopLagMs: last.loopLagMs,
    lagP99: last.lagP99,
    hot: {
      cpu: last.cpuPercent > OVERLOAD.cpuPercent,
      loop: last.loopLagMs > OVERLOAD.loopLagMs,
      // A slow target also causes lag, with its handshakes or by keeping all connections busy. Not all results have
      // `ownLagMs`, but the engine reports `schedule-lag` only if a generator is the cause.
      lag: (last.ownLagMs ?? last.lagP99 ?? 0) > OVERLOAD.scheduleLagMs && problems?.includes('schedule-lag') === true,
    },
  }
}

/** Returns the state of a node. The records of the run take precedence over the node's own report. */
function stateOf(
  { lostAtMs, drainedAtMs, phase, share }: RunNode,
  { perSecond, hot }: Figures,
  node: NodeRow | undefined,
  measured: boolean,
): GeneratorState {
  if (lostAtMs !== null) return 'lost'
  if (drainedAtMs !== undefined) return 'drained'
  if (node?.state === 'parked') return 'parked'
  if (node?.state === 'lost') return 'silent'
  if (share === 0 && (node?.info.drained === true || phase === 'run' || phase === 'stop')) return 'drained'
  if (hot.cpu || hot.loop || hot.lag) return 'hot'
  if (phase === null || phase === 'prepare') return 'preparing'
  if (phase === 'armed') return 'ready'
  return measured && perSecond === null && phase === 'run' ? 'silent' : 'ok'
}

/** The generators that do not keep up, since when, and what can be done during the run. */
export interface GeneratorRemedy {
  nodes: GeneratorRow[]
  /** Start of the problem, ms of the run. */
  sinceMs: number
  /** The node whose load can move to others. Null if no other node keeps up. */
  movable: GeneratorRow | null
  /** Other programs use the CPU, so a lower rate would help little. */
  others: boolean
  /** True if the results are unreliable; false if requests are sent late but the results are still valid. */
  unreliable: boolean
  /** A rate that the generators can sustain, iterations per second. Null without a target rate. */
  lowerTo: number | null
}

/** A problem must last this long to be shown. */
const MIN_SECONDS = 3
/** The causes that make a result unreliable because of the generators. */
const OF_GENERATORS: readonly (Cause | undefined)[] = ['generator-cpu', 'generator-late', 'delayed-figures']
/** If all requests are sent, but late, this fraction of the target rate is suggested as the new rate. */
const BELOW_TARGET = 0.9

/**
 * Suggests what to do about overloaded generators. Returns null while they keep up.
 * @param newest the points for the last seconds of the run.
 * @param bands the run's time ranges with generator problems.
 */
export function generatorRemedy(
  view: Pick<RunView, 'run' | 'recent' | 'events' | 'tone' | 'sentence' | 'cause'>,
  rows: readonly GeneratorRow[],
  newest: readonly Point[],
  bands: readonly Band[],
): GeneratorRemedy | null {
  const last = newest.slice(-MIN_SECONDS)
  const nodes = rows.filter(({ state }) => state === 'hot')
  const band = bands.at(-1)
  if (view.run.status !== 'running' || last.length < MIN_SECONDS || nodes.length === 0 || band === undefined)
    return null
  if (last.some(({ problems }) => problems.length === 0)) return null
  const others = rows.some(({ state, share }) => state === 'ok' && share > 0)
  const newestProblem = view.events.findLast(({ kind }) => kind === 'generator-problem')
  // Neither a lower rate nor another worker helps against a pause.
  if (newestProblem !== undefined && isPauseEvent(newestProblem)) return null
  return {
    nodes,
    sinceMs: band.fromMs,
    movable: others ? (nodes[0] ?? null) : null,
    lowerTo: lowerRate(view.recent),
    others: newestProblem?.detail.others === true,
    unreliable: OF_GENERATORS.includes(view.cause),
  }
}

/** Returns the rate to suggest, rounded down to two significant digits. */
function lowerRate({ achievedRate, targetRate }: RunView['recent']): number | null {
  if (targetRate === null) return null
  const sent = Math.min(achievedRate, targetRate * BELOW_TARGET)
  if (!(sent > 0)) return null
  const step = 10 ** (Math.floor(Math.log10(sent)) - 1)
  // The small addition keeps 0.3 from becoming 0.29.
  return Number((Math.floor(sent / step + 1e-9) * step).toPrecision(2))
}
