import { count, plainNumber } from '../../format.ts'
import type { RunTextKey } from '../../locales/run.ts'
import type { Words } from '../../locales/words.ts'
import type { StreamResult, TokenSpeed } from '../summary.ts'

/** `p50 41`, `p5 22`, `min 19`, `max 60`. The slow answers matter, and they are at the low end. */
export function tokenSpeedTexts(speed: TokenSpeed): string[] {
  return (['p50', 'p5', 'min', 'max'] as const).map((name) => `${name} ${plainNumber(speed[name] ?? 0)}`)
}

/** The number of tokens and their speed, as far as they are known. */
export function tokensText({ tokens, tokensPerSecond: speed }: StreamResult, t: Words<RunTextKey>): string[] {
  return [
    ...(tokens === undefined ? [] : [t('stream.tokens', { count: count(tokens) })]),
    ...(speed === undefined ? [] : [t('stream.tokenSpeed', { figures: tokenSpeedTexts(speed).join(', ') })]),
  ]
}
