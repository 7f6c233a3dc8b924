import { elapsed, latency } from '../format.ts'
import type { OfStep, ServerTimingEntry, SlowRequest } from '../results/tracing.ts'
import { grpcStatusText } from '../task/protocol.ts'
import { countCell, headsAndRows, timeCell, timeColumns } from './table.ts'
import type { Cell, Column, Reader, Table, TableSource, TableWords } from './table.ts'

/** The tables of Server-Timing and of the slowest requests. */

const SHOWN_TIMINGS = 12

/** The step with the longest durations comes first. */
export function serverTimingTable({ tracing, part = {} }: TableSource, { words, isShort }: Reader): Table {
  const timings = ofPart(tracing?.serverTiming ?? [], part).sort((a, b) => b.mean - a.mean)
  const all = [...Map.groupBy(timings, (timing) => stepLabel(timing)).values()].flat()
  const shown = isShort ? all.slice(0, SHOWN_TIMINGS) : all
  const title = 'Server-Timing'
  return {
    id: 'server-timing',
    title,
    sub: isShort ? undefined : withPart(part, words('serverTiming.sub')),
    ...headsAndRows(shown, [
      [isShort ? title : words('serverTiming.name'), (timing) => ({ text: stepLabel(timing, timing.name) })],
      [words('serverTiming.count'), ({ count }) => countCell(count)],
      [words('serverTiming.mean'), ({ mean }) => timeCell(mean)],
      ...timeColumns((timing: (typeof all)[number]) => timing),
    ]),
    shown: SHOWN_TIMINGS,
    leftOut: all.length - shown.length,
  }
}

const PHASES = ['blocked', 'waiting', 'receiving'] as const
const SHOWN_REQUESTS = { short: 3, full: 5 }

export function slowestTable({ tracing, part = {} }: TableSource, { words, isShort }: Reader): Table {
  const all = ofPart(tracing?.slowest ?? [], part)
  const title = words('slowest.title')
  const time: Column<SlowRequest> = [words('slowest.time'), ({ responseTimeMs }) => timeCell(responseTimeMs)]
  const when: Column<SlowRequest>[] = [
    [words('slowest.at'), ({ atMs }) => ({ text: elapsed(atMs), value: atMs })],
    [words('slowest.status'), (request) => ({ text: statusLabel(request, words) })],
  ]
  const phases = PHASES.map((name): Column<SlowRequest> => [
    words(`slowest.${name}`),
    (one) => timeCell(one.phases[name]),
  ])
  const trace = ({ traceId, unsampled }: SlowRequest): Cell => {
    const notes = unsampled === true ? [words('slowest.unsampled')] : []
    const href = traceUrl(tracing?.link, traceId)
    const inline = [...(href === undefined ? [`${words('slowest.trace')} ${traceId}`] : []), ...notes].join(' · ')
    return { text: traceId ?? '–', inline, href, notes, isCode: true }
  }
  return {
    id: 'slowest-requests',
    title,
    sub: isShort ? undefined : withPart(part, words('slowest.sub')),
    ...headsAndRows(isShort ? worthTracing(all) : all, [
      [isShort ? title : words('slowest.request'), requestCell],
      ...(isShort ? [time, ...when] : [...when, time, ...phases]),
      all.some(({ traceId }) => traceId !== undefined) && [words('slowest.trace'), trace],
    ]),
    shown: SHOWN_REQUESTS.full,
  }
}

/** Only requests with a trace. Prefers sampled ones, and the slowest of each step. */
function worthTracing(slowest: readonly SlowRequest[]): SlowRequest[] {
  const traced = slowest.filter(({ traceId }) => traceId !== undefined)
  const sampled = traced.filter(({ unsampled }) => unsampled !== true)
  const ofSteps = Array.from(Map.groupBy(sampled, (request) => stepLabel(request)).values(), ([first]) => first!)
  const chosen = [...new Set([...ofSteps, ...sampled, ...traced])].slice(0, SHOWN_REQUESTS.short)
  return traced.filter((request) => chosen.includes(request))
}

function ofPart<Item extends OfStep>(items: readonly Item[], part: OfStep): Item[] {
  return items.filter(({ scenario, step }) => (part.scenario ?? scenario) === scenario && (part.step ?? step) === step)
}

function withPart(part: OfStep, sub: string): string {
  return [stepLabel(part), sub].filter(Boolean).join(' · ')
}

/** Undefined unless the result is an http or https URL. Result files may come from anyone. */
export function traceUrl(link: string | undefined, traceId: string | undefined): string | undefined {
  if (link === undefined || traceId === undefined || !/^[\da-f]{32}$/.test(traceId)) return undefined
  const url = URL.parse(link.replace(/\{traceId\}|%7BtraceId%7D/g, traceId))
  return url?.protocol === 'http:' || url?.protocol === 'https:' ? url.href : undefined
}

function stepLabel({ scenario, step }: OfStep, name?: string): string {
  return [scenario, step, name].filter((part) => part !== undefined).join(' › ')
}

function statusLabel({ status, grpcStatus, failed }: SlowRequest, words: TableWords): string {
  if (status === 0) return failed === true ? words('slowest.noResponse') : '–'
  const text = grpcStatus === undefined ? String(status) : grpcStatusText(grpcStatus)
  return failed === true ? words('slowest.failed', { status: text }) : text
}

function requestCell(request: SlowRequest): Cell {
  const { method, url, serverTiming = [] } = request
  const lines = [stepLabel(request), `${method} ${url}`.trim(), serverTiming.map(entryText).join(' · ')]
  const [text = '', ...notes] = lines.filter((line) => line !== '')
  return { text, notes }
}

function entryText({ name, ms, description }: ServerTimingEntry): string {
  return `${name}${ms === undefined ? '' : ` ${latency(ms)}`}${description === undefined ? '' : ` (${description})`}`
}
