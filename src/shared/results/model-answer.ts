import { count, latency, plainNumber } from '../format.ts'

/** The figures of one answer of a language model. Times are in ms. Null: the stream did not tell. */
export interface ModelAnswer {
  /** From the actual send to the first generated text (TTFT). */
  firstText: number | null
  /** The mean time between its tokens (ITL). */
  tokenGap: number | null
  /** The longest wait between two events with text. */
  textGap: number | null
  tokensPerSecond: number | null
  /** With those of reasoning. */
  tokens: number | null
  /** With the cached ones. */
  promptTokens: number | null
  cachedTokens: number | null
}

/** The figures of a tried answer, in the terms that all languages use: `TTFT 300 ms · ITL 20 ms · 50 tokens/s · 9 → 40 tokens`. */
export function answerText({ firstText, tokenGap, tokensPerSecond, tokens, promptTokens }: ModelAnswer): string {
  return [
    firstText !== null && `TTFT ${latency(firstText)}`,
    tokenGap !== null && `ITL ${latency(tokenGap)}`,
    tokensPerSecond !== null && `${plainNumber(Number(tokensPerSecond.toFixed(1)))} tokens/s`,
    tokens !== null && `${promptTokens === null ? '' : `${count(promptTokens)} → `}${count(tokens)} tokens`,
  ]
    .filter(Boolean)
    .join(' · ')
}
