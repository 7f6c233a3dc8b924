import type { Language } from '../../../shared/messages/message.ts'
import type { Text } from '../locales/use-text.ts'

const STEPS: readonly [unit: Intl.RelativeTimeFormatUnit, ms: number][] = [
  ['day', 86_400_000],
  ['hour', 3_600_000],
  ['minute', 60_000],
]

/** Formats a time relative to now: `2 hr. ago`, `now`. After a week it returns the date. */
export function ago(atMs: number, nowMs: number, language: Language): string {
  const passed = nowMs - atMs
  if (passed > 7 * 86_400_000) return new Intl.DateTimeFormat(language, { dateStyle: 'medium' }).format(atMs)
  const words = new Intl.RelativeTimeFormat(language, { numeric: 'auto', style: 'short' })
  const step = STEPS.find(([, ms]) => passed >= ms)
  return step === undefined ? words.format(0, 'second') : words.format(-Math.floor(passed / step[1]), step[0])
}

/** Formats a time as `Nov 23, 14:02:05`. The seconds distinguish two runs of the same minute. */
export function moment(atMs: number, language: Language): string {
  return new Intl.DateTimeFormat(language, {
    month: 'short',
    day: 'numeric',
    hour: '2-digit',
    minute: '2-digit',
    second: '2-digit',
    hourCycle: 'h23',
  }).format(atMs)
}

/** Formats a time as `14:02:05`. */
export function timeOfDay(atMs: number, language: Language): string {
  return new Intl.DateTimeFormat(language, { timeStyle: 'medium', hourCycle: 'h23' }).format(atMs)
}

/**
 * Epochs from this value on are timestamps (ms since 1970); lower ones are plain counters. A new master uses its start
 * time as its epoch, unless a higher epoch is known.
 */
const CLOCK_FROM = 1e12

/** Returns `since 09:26:11`, or `epoch 7` if the epoch is a plain counter. */
export function epochText(epoch: number, t: Text['t'], language: Language): string {
  return epoch < CLOCK_FROM ? t('epoch.number', { epoch }) : t('epoch.since', { time: timeOfDay(epoch, language) })
}

/** Returns the text for the epoch of a former master. */
export function formerEpochText(epoch: number, t: Text['t'], language: Language): string {
  return epoch < CLOCK_FROM ? t('epoch.number', { epoch }) : t('epoch.of', { time: timeOfDay(epoch, language) })
}
