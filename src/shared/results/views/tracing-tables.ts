import { count, elapsed, latency } from '../../format.ts'
import type { tracingText } from '../../locales/tracing.ts'
import type { Words } from '../../locales/words.ts'
import { grpcStatusText } from '../../task/protocol.ts'
import type { OfStep, ServerTimingEntry, SlowRequest, TracingResult } from '../tracing.ts'

/** The tables of Server-Timing and of the slowest requests, for the screens, the report and the terminal. */

type TracingWords = Words<keyof typeof tracingText>

export interface TracingCell {
  text: string
  /** What a figure is sorted by. */
  value?: number
  /** Further lines, in a lighter colour. */
  notes?: string[]
  href?: string | undefined
  isCode?: true
}

export interface TracingTable {
  id: string
  title: string
  sub: string
  heads: string[]
  rows: TracingCell[][]
  /** How many rows are shown before the user asks for all. */
  shown: number
}

const STATS = ['mean', 'p50', 'p95', 'p99', 'max'] as const
const PHASES = ['blocked', 'waiting', 'receiving'] as const

/** @param part the scenario or step to show; by default all. */
export function tracingTables(tracing: TracingResult, words: TracingWords, part: OfStep = {}): TracingTable[] {
  const isShown = ({ scenario, step }: OfStep): boolean =>
    (part.scenario ?? scenario) === scenario && (part.step ?? step) === step
  return [
    timingTable(tracing.serverTiming.filter(isShown), words),
    slowestTable(tracing.slowest.filter(isShown), tracing.link, words),
  ].filter(({ rows }) => rows.length > 0)
}

/** The step with the longest durations comes first. */
export function timingTable(timings: TracingResult['serverTiming'], words: TracingWords): TracingTable {
  const steps = Map.groupBy(
    timings.toSorted((a, b) => b.mean - a.mean),
    (timing) => stepLabel(timing),
  )
  return {
    id: 'server-timing',
    title: 'Server-Timing',
    sub: words('serverTiming.sub'),
    heads: [words('serverTiming.name'), words('serverTiming.count'), words('serverTiming.mean'), ...STATS.slice(1)],
    rows: [...steps.values()]
      .flat()
      .map((timing) => [
        { text: stepLabel(timing, timing.name) },
        { text: count(timing.count), value: timing.count },
        ...STATS.map((stat) => timeCell(timing[stat])),
      ]),
    shown: 12,
  }
}

function slowestTable(requests: readonly SlowRequest[], link: string | undefined, words: TracingWords): TracingTable {
  const hasTraces = requests.some(({ traceId }) => traceId !== undefined)
  const columns = ['request', 'at', 'status', 'time', ...PHASES] as const
  const traceCell = ({ traceId, unsampled }: SlowRequest): TracingCell => ({
    text: traceId ?? '–',
    href: traceUrl(link, traceId),
    notes: unsampled === true ? [words('slowest.unsampled')] : [],
    isCode: true,
  })
  return {
    id: 'slowest-requests',
    title: words('slowest.title'),
    sub: words('slowest.sub'),
    heads: [...columns.map((name) => words(`slowest.${name}`)), ...(hasTraces ? [words('slowest.trace')] : [])],
    rows: requests.map((request) => [
      requestCell(request),
      { text: elapsed(request.atMs), value: request.atMs },
      { text: statusLabel(request, words) },
      timeCell(request.responseTimeMs),
      ...PHASES.map((phase) => timeCell(request.phases[phase])),
      ...(hasTraces ? [traceCell(request)] : []),
    ]),
    shown: 5,
  }
}

/** Undefined unless the result is an http or https URL. Result files may come from anyone. */
export function traceUrl(link: string | undefined, traceId: string | undefined): string | undefined {
  if (link === undefined || traceId === undefined || !/^[\da-f]{32}$/.test(traceId)) return undefined
  const url = URL.parse(link.replace(/\{traceId\}|%7BtraceId%7D/g, traceId))
  return url?.protocol === 'http:' || url?.protocol === 'https:' ? url.href : undefined
}

export function stepLabel({ scenario, step }: OfStep, name?: string): string {
  return [scenario, step, name].filter((part) => part !== undefined).join(' › ')
}

export function statusLabel({ status, grpcStatus, failed }: SlowRequest, words: TracingWords): string {
  if (status === 0) return failed === true ? words('slowest.noResponse') : '–'
  const text = grpcStatus === undefined ? String(status) : grpcStatusText(grpcStatus)
  return failed === true ? words('slowest.failed', { status: text }) : text
}

export function requestCell(request: SlowRequest): TracingCell {
  const { method, url, serverTiming = [] } = request
  const lines = [stepLabel(request), `${method} ${url}`.trim(), serverTiming.map(entryText).join(' · ')]
  const [text = '', ...notes] = lines.filter((line) => line !== '')
  return { text, notes }
}

function entryText({ name, ms, description }: ServerTimingEntry): string {
  return `${name}${ms === undefined ? '' : ` ${latency(ms)}`}${description === undefined ? '' : ` (${description})`}`
}

function timeCell(ms: number): TracingCell {
  return { text: latency(ms), value: ms }
}
