/**
 * Answers of a language model with a time for every token, and their true figures. These follow from the definitions
 * in the manual alone, so that they can be held against what Stampede measures.
 */

export interface AnswerScript {
  name: string
  /** When each event with text is due, ms after the request. */
  textMs: number[]
  /** So many of these events are reasoning. */
  reasoning: number
  tokensPerEvent: number
  promptTokens: number
  /** `silence`: nothing follows the last text. Without any text, not even the head is sent. */
  end: 'stop' | 'length' | 'error' | 'silence'
}

/** What happened to one request, in ms after it. */
export interface PlayedAnswer {
  script: AnswerScript
  textMs: number[]
  /** When the client gave up. */
  timeoutMs?: number
}

export const TIMEOUT_MS = 2000

export function evenly(firstMs: number, count: number, gapMs: number): number[] {
  return Array.from({ length: count }, (_, i) => firstMs + i * gapMs)
}

const USUAL = { reasoning: 0, tokensPerEvent: 1, promptTokens: 30, end: 'stop' } as const

export const SCRIPTS: readonly AnswerScript[] = [
  { ...USUAL, name: 'plain', textMs: evenly(200, 40, 20) },
  { ...USUAL, name: 'reasons first', textMs: evenly(400, 40, 25), reasoning: 20, promptTokens: 500 },
  { ...USUAL, name: 'only reasons', textMs: evenly(900, 20, 20), reasoning: 20, end: 'length' },
  { ...USUAL, name: 'stalls', textMs: [...evenly(100, 10, 20), ...evenly(900, 10, 20)] },
  { ...USUAL, name: 'bundles its tokens', textMs: evenly(150, 10, 40), tokensPerEvent: 4 },
  { ...USUAL, name: 'fails', textMs: evenly(300, 5, 20), end: 'error' },
  { ...USUAL, name: 'freezes', textMs: evenly(250, 4, 20), end: 'silence' },
  { ...USUAL, name: 'never begins', textMs: [], end: 'silence' },
]

/** An event in the form of vLLM's chat. */
function event(choices: object[], more: object = {}): string {
  const about = {
    id: 'chatcmpl-5f0c6b1e9a7d4c23b8e1',
    object: 'chat.completion.chunk',
    created: 1_800_000_000,
    model: 'tea-8b',
  }
  return `data: ${JSON.stringify({ ...about, choices, ...more })}\n\n`
}

function delta(fields: object, reason: string | null = null): string {
  return event([{ index: 0, delta: fields, logprobs: null, finish_reason: reason }])
}

export const OPENING: string = delta({ role: 'assistant', content: '' })
const [TEXT, REASONING] = [delta({ content: ' tea' }), delta({ reasoning: ' hm' })]

/** The event with the text at this index, and after the last one the end of the answer. */
export function eventsAt(
  { textMs, reasoning, tokensPerEvent, promptTokens, end }: AnswerScript,
  index: number,
): string {
  const text = index < reasoning ? REASONING : TEXT
  if (index < textMs.length - 1 || end === 'silence') return text
  const usage = {
    prompt_tokens: promptTokens,
    completion_tokens: textMs.length * tokensPerEvent,
    completion_tokens_details: { reasoning_tokens: reasoning * tokensPerEvent },
  }
  return `${text}${delta({}, end)}${event([], { usage })}data: [DONE]\n\n`
}

/** By the path of each figure in a result, below `stream`; and the number of `failed` requests. */
export function trueFigures(played: readonly PlayedAnswer[]): Record<string, number> {
  const waits = played.map(({ textMs, timeoutMs }) => (timeoutMs === undefined ? textMs : [...textMs, timeoutMs]))
  const tokensOf = ({ script }: PlayedAnswer): number => script.textMs.length * script.tokensPerEvent
  const good = played.filter(({ script }) => script.end !== 'error' && script.end !== 'silence')
  const ofGood = good.map((one) => (one.textMs.at(-1)! - one.textMs[0]!) / (tokensOf(one) - 1))
  const ofFrozen = played.flatMap(({ textMs, timeoutMs }) =>
    timeoutMs === undefined || textMs.length === 0 ? [] : (timeoutMs - textMs[0]!) / textMs.length,
  )
  return {
    ...statistics(
      'firstText',
      waits.map(([first]) => first!),
      ['p50', 'p95', 'mean', 'max'],
    ),
    ...statistics('tokenGap', [...ofGood, ...ofFrozen], ['p50', 'p95', 'mean', 'max']),
    ...statistics(
      'textGap',
      waits.flatMap((times) => times.slice(1).map((ms, i) => ms - times[i]!)),
      ['p50', 'p99', 'mean', 'max'],
    ),
    ...statistics(
      'tokensPerSecond',
      [...ofGood, ...ofFrozen].map((ms) => 1000 / ms),
      ['p5', 'p50', 'mean'],
    ),
    tokens: sum(good.map(tokensOf)),
    promptTokens: sum(good.map(({ script }) => script.promptTokens)),
    failed: played.length - good.length,
  }
}

/** The value of a result for a name of {@link trueFigures}. */
export function measuredFigure(stream: object | null | undefined, failed: number, name: string): number {
  const [figure, stat] = name.split('.')
  const value = ({ ...stream, failed } as Record<string, unknown>)[figure!]
  return Number(stat === undefined ? value : (value as Record<string, number> | undefined)?.[stat])
}

function statistics(figure: string, values: readonly number[], names: readonly string[]): Record<string, number> {
  const sorted = Float64Array.from(values).sort()
  const valueOf = (name: string): number =>
    name === 'mean'
      ? sum(values) / values.length
      : sorted[Math.ceil((sorted.length * (name === 'max' ? 100 : Number(name.slice(1)))) / 100) - 1]!
  return Object.fromEntries(names.map((name) => [`${figure}.${name}`, valueOf(name)]))
}

function sum(values: readonly number[]): number {
  return values.reduce((all, value) => all + value, 0)
}
