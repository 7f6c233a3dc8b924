import { addMissing, sumOfMissing, type NodeLines, type Omission } from '../../../shared/results/logged-lines.ts'
import type { Summary } from '../../../shared/results/summary.ts'
import { LOG_FORMATS } from '../../engine/measure/log/formats.ts'
import type { LineCounts } from './request-log-file.ts'
import type { LogFile } from './node-log.ts'
import { outstandingLines, type Received } from './log-reader.ts'

/** Everything that is known about the log of a run after its end. */
export interface LogEvidence {
  /** Null if the run has no result. */
  summary: Pick<Summary, 'nodes' | 'ledger' | 'requests' | 'errors'> | null
  /** This process, with its counts for each file. */
  own: { id: string; name: string; counts: readonly LineCounts[] }
  received: readonly Received[]
}

type Row = Summary['nodes'][number]
type File = Pick<LogFile, 'format' | 'failedOnly' | 'closedBy'>

/** The formats of k6 have a line for each of this many metrics of a request. Those of scripts have a few more or less. */
const LINES_PER_MEASURED_REQUEST = 11

/** Accounts for the lines of each node in one file: they are in it, or missing for a cause. */
export function linesOfNodes(file: File, index: number, evidence: LogEvidence): NodeLines[] {
  const { summary, own, received } = evidence
  const { written, leftOut } = own.counts[index]!
  const nodes = new Map<string, NodeLines>()
  const nodeOf = (id: string, name: string): NodeLines =>
    nodes.get(id) ?? nodes.set(id, { id, name, lines: 0, missing: {}, isExact: true }).get(id)!
  Object.assign(nodeOf(own.id, own.name), { lines: written, missing: { ...leftOut } })
  for (const one of received) addReceived(nodeOf(one.report.nodeId, one.report.name), one, file, index)
  for (const row of machinesIn(summary?.nodes ?? []))
    if (row.id !== own.id) addUnreported(nodeOf(row.id, row.name), row, file, evidence)
  return [...nodes.values()]
}

/** The result has a row for each process of a node that was restarted, with a number after the id. */
export function nodeIdOfRow({ id }: Pick<Row, 'id'>): string {
  return id.replace(/\.\d+$/, '')
}

function machinesIn(rows: readonly Row[]): Row[] {
  return [...Map.groupBy(rows, nodeIdOfRow)].map(([id, ofNode]) => {
    const sum = (field: 'started' | 'requests' | 'warmupRequests' | 'repeats'): number =>
      ofNode.reduce((total, row) => total + (row[field] ?? 0), 0)
    return {
      ...ofNode[0]!,
      id,
      started: sum('started'),
      warmupRequests: sum('warmupRequests'),
      repeats: sum('repeats'),
      ...(ofNode.some(({ requests }) => requests !== undefined) && { requests: sum('requests') }),
      lostAtMs: ofNode.find(({ lostAtMs }) => lostAtMs !== null)?.lostAtMs ?? null,
    }
  })
}

function addReceived(node: NodeLines, received: Received, file: File, index: number): void {
  const { report, counts, holdUp } = received
  const outstanding = outstandingLines(received, index)
  node.lines += counts[index]!.written
  addMissing(node.missing, counts[index]!.leftOut)
  addMissing(node.missing, report.files[index]?.dropped ?? {})
  if (outstanding > 0) addMissing(node.missing, { [file.closedBy() ?? holdUp]: outstanding })
  if (report.state !== 'sending') return
  // Nobody knows what it has sent after its last report.
  addMissing(node.missing, { [holdUp]: 0 })
  node.isExact = false
}

/** Adds the requests that the result counts for a node, and of which the reader was not told. */
function addUnreported(node: NodeLines, row: Row, file: File, { summary, received }: LogEvidence): void {
  const senders = received.filter(({ report }) => report.nodeId === node.id)
  const unfinished = senders.find(({ report }) => report.state === 'sending')
  if (senders.length > 0 && unfinished === undefined) return
  const { lines, isExact } = expectedLines(row, file, summary!)
  const unreported = lines - node.lines - sumOfMissing(node.missing)
  if (unreported <= 0) return
  const cause: Omission = unfinished?.holdUp ?? (row.lostAtMs === null ? 'redis' : 'node-lost')
  addMissing(node.missing, { [cause]: unreported })
  node.isExact &&= isExact && senders.length === 0 && row.lostAtMs === null
}

function expectedLines(
  node: Row,
  { format, failedOnly }: File,
  { ledger, requests, errors }: NonNullable<LogEvidence['summary']>,
): { lines: number; isExact: boolean } {
  const part = node.started / Math.max(1, ledger.started)
  const perRequest = LOG_FORMATS[format].write === undefined ? LINES_PER_MEASURED_REQUEST : 1
  const estimate = (all: number): number => Math.ceil(all * part) * perRequest
  if (failedOnly) return { lines: estimate(errors.reduce((sum, { count }) => sum + count, 0)), isExact: false }
  if (node.requests === undefined) return { lines: estimate(requests.sent), isExact: false }
  const attempts = node.requests + (node.warmupRequests ?? 0) + (node.repeats ?? 0)
  return { lines: attempts * perRequest, isExact: perRequest === 1 }
}
