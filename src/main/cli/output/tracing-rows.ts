import { elapsed, latency } from '../../../shared/format.ts'
import { stepTableText } from '../../../shared/locales/step-table.ts'
import { tracingText } from '../../../shared/locales/tracing.ts'
import { wordsIn, type Words } from '../../../shared/locales/words.ts'
import type { Language } from '../../../shared/messages/message.ts'
import type { TracingResult, WithTracing } from '../../../shared/results/tracing.ts'
import {
  requestCell,
  statusLabel,
  stepLabel,
  timingTable,
  traceUrl,
} from '../../../shared/results/views/tracing-tables.ts'
import { fitName, nameWidth, pad, visible, type painter } from './terminal.ts'
import type { Word } from './words.ts'

type Paint = ReturnType<typeof painter>

const TEXTS = { ...tracingText, ...stepTableText }
const SHOWN_REQUESTS = 3

/** Server-Timing, and the slowest requests if they have traces. */
export function tracingRows(
  { tracing }: WithTracing,
  row: (label: Word | '', text: string) => string,
  language: Language,
  paint: Paint,
): string[] {
  if (tracing === undefined) return []
  const words = wordsIn(language, TEXTS)
  const block = (label: Word, lines: string[]): string[] =>
    lines.flatMap((line, i) => (i === 0 ? ['', row(label, line)] : [row('', line)]))
  return [
    ...block('serverTiming', timingLines(tracing, words, paint)),
    ...block('slowest', slowestLines(tracing, words, paint)),
  ]
}

function timingLines({ serverTiming }: TracingResult, words: Words<keyof typeof TEXTS>, paint: Paint): string[] {
  if (serverTiming.length === 0) return []
  const { title, heads, rows, shown } = timingTable(serverTiming, words)
  const texts = [
    [title, ...heads.slice(1).map((head) => head.toLowerCase())],
    ...rows.slice(0, shown).map((cells) => cells.map(({ text }) => visible(text))),
  ]
  const width = nameWidth(texts.map(([name = '']) => ({ name })))
  const [head = '', ...lines] = texts.map(([name = '', ...figures]) =>
    (pad(fitName(name, width), width + 2) + figures.map((text, i) => pad(text, i === 0 ? 12 : 9)).join('')).trimEnd(),
  )
  const leftOut = rows.length > shown ? [paint('dim', words('stepTable.leftOut', { count: rows.length - shown }))] : []
  return [paint('dim', head), ...lines, ...leftOut]
}

/** Prefers sampled requests, and the slowest request of each step. */
function slowestLines({ slowest, link }: TracingResult, words: Words<keyof typeof TEXTS>, paint: Paint): string[] {
  const traced = slowest.filter(({ traceId }) => traceId !== undefined)
  const sampled = traced.filter(({ unsampled }) => unsampled !== true)
  const ofSteps = Array.from(Map.groupBy(sampled, (request) => stepLabel(request)).values(), ([first]) => first!)
  const chosen = [...new Set([...ofSteps, ...sampled, ...traced])].slice(0, SHOWN_REQUESTS)
  return traced
    .filter((request) => chosen.includes(request))
    .flatMap((request) => {
      const { responseTimeMs, atMs, traceId, unsampled } = request
      const facts = [elapsed(atMs), statusLabel(request, words), ...(unsampled ? [words('slowest.unsampled')] : [])]
      return [
        `${pad(latency(responseTimeMs), 9)}${visible(requestCell(request).text)}  ${paint('dim', facts.join(' · '))}`,
        pad('', 9) + visible(traceUrl(link, traceId) ?? `${words('slowest.trace')} ${traceId}`),
      ]
    })
}
