import { parseDuration } from '../../../shared/duration.ts'
import { list, record, text, writtenOf, type Foreign } from '../common/foreign.ts'

/** Reads settings of Taurus, many of which have a short and a full form. */

/** `1h30m`, `1m 30s`, `500ms` or a number of seconds, in ms; null if it is none of these. */
export function millisecondsOf(value: unknown): number | null {
  const written = text(value)?.replace(/\s+/g, '').toLowerCase() ?? ''
  const [, days, rest = ''] = /^(?:(\d+(?:\.\d+)?)d)?(.*)$/s.exec(written) ?? []
  const ms = rest === '' && days !== undefined ? 0 : parseDuration(rest)
  return ms === null ? null : ms + Number(days ?? 0) * 86_400_000
}

/** A switch; undefined if it is not set. Taurus reads YAML 1.1, in which `yes`, `no`, `on` and `off` are booleans. */
export function flagOf(value: unknown): boolean | undefined {
  const written = text(value) ?? ''
  return /^(?:true|yes|on)$/i.test(written) ? true : /^(?:false|no|off)$/i.test(written) ? false : undefined
}

/** A list, a single value, or nothing. */
export function settingList(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? list(value) : value === undefined || value === null ? [] : [value]
}

/** The full form of a setting. @param key its main field, which is all that the short form contains. */
export function fullForm(value: unknown, key: string): Foreign {
  return text(value) === undefined ? record(value) : { [key]: value }
}

/** The fields of an object as texts. */
export function settingEntries(value: unknown): [name: string, value: string][] {
  return Object.entries(record(value)).map(([name, one]) => [name, writtenOf(one)])
}

export function isTaurus({ execution, scenarios }: Foreign): boolean {
  return (
    settingList(execution).some((one) =>
      ['scenario', 'concurrency', 'hold-for', 'ramp-up', 'throughput', 'iterations'].some((key) =>
        Object.hasOwn(record(one), key),
      ),
    ) || Object.values(record(scenarios)).some((one) => Array.isArray(record(one)['requests']))
  )
}
