import * as format from '../../format.ts'
import { signalText } from '../../locales/signals.ts'
import { wordsIn } from '../../locales/words.ts'
import type { Language } from '../../messages/message.ts'
import { SIGNALS, type SeriesUnit, type Signal } from '../../task/signals.ts'
import type { SeriesInfo } from '../monitoring.ts'

export function signalName(signal: Signal, language: Language): string {
  return signalText[`signal.${signal}`][language]
}

/** The signal of a recognized series. Null for one that the user named, and for a signal of a newer version. */
export function recognizedSignal({ name, signal }: SeriesInfo): Signal | null {
  return name === signal && Object.hasOwn(SIGNALS, signal) ? signal : null
}

/** For example `Pool size`, or the name that the user gave the series. Not escaped. */
export function seriesName(series: SeriesInfo, language: Language): string {
  const signal = recognizedSignal(series)
  return signal === null ? series.name : signalName(signal, language)
}

/** For example `shop · orders-pool`. Not escaped. */
export function seriesSource({ monitor, subject }: Pick<SeriesInfo, 'monitor' | 'subject'>): string {
  return subject === '' ? monitor : `${monitor} · ${subject}`
}

/** For example `93.0%`, `0.98 cores`, `12.0 ms`, `512 MB`, `140/s` or `85`; `–` without a value. */
export function seriesValue(value: number | null | undefined, unit: SeriesUnit, language: Language = 'en'): string {
  if (value === null || value === undefined || !Number.isFinite(value)) return format.count(null)
  if (value < 0) return `−${seriesValue(-value, unit, language)}`
  if (unit === 'share') return format.percent(value)
  if (unit === 'ms') return format.latency(value)
  if (unit === 'bytes') return format.bytes(value)
  if (unit === 'bytes/s') return format.bytesPerSecond(value)
  if (unit === '/s') return format.rate(value, '/s')
  if (unit !== 'cores') return format.plainNumber(value)
  const count = Number(value.toFixed(2))
  return wordsIn(language, signalText)(count === 1 ? 'signals.core' : 'signals.cores', { count })
}

/** The label of a round value on an axis. */
export function seriesTick(value: number, unit: SeriesUnit): string {
  if (value === 0) return '0'
  if (value < 0) return `−${seriesTick(-value, unit)}`
  if (unit === 'share') return `${format.shortTick(value * 100)}%`
  if (unit === 'ms') return format.timeTick(value)
  if (unit === 'bytes' || unit === 'bytes/s') return format.bytes(value).replace(/\.0+ |(\.\d)0 /, '$1 ')
  return format.shortTick(value)
}
