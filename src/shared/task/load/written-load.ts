import { isRecord } from '../../records.ts'
import type { LoadSpec } from '../task.ts'
import { isClosed, rateStages } from './load.ts'
import { periodIn, writtenRate } from './rate-text.ts'
import { mapLoads } from '../parts.ts'

/**
 * People write `users`, `iterations` and `600/h`. A {@link LoadSpec} has `connections` or `userPool`, `requests` and a
 * number per second, on which nodes and HTTP clients of all versions rely. This file converts in both directions.
 */

type Fields = Record<string, unknown>

/** Converts a stage that is written as `duration:amount`. Returns other values as they are. */
export function withoutShortForm(value: unknown): unknown {
  const short = typeof value === 'string' ? /^([^:]*):([^:]*)$/.exec(value) : null
  return short === null ? value : shortStage(short[1]!, short[2]!)
}

/** The stage that `duration:amount` stands for. The amount is a rate, or virtual users: `50users`. */
export function shortStage(
  duration: string,
  amount: string,
): { duration: string; target: string } | { duration: string; users: string } {
  const users = /^(.*?)\s*users?\s*$/i.exec(amount)?.[1]
  return users === undefined ? { duration, target: amount } : { duration, users }
}

/** The rates of a load that is not parsed yet. Empty for virtual users. */
export function ratesIn({ rate, stages }: Fields): unknown[] {
  const targets = (Array.isArray(stages) ? stages : []).map(withoutShortForm).filter(isRecord)
  return [rate, ...targets.map(({ target }) => target)].filter((one) => one !== undefined)
}

/** The fields that have two names in this load. */
export function synonymsIn(load: Fields): [written: string, canonical: string][] {
  return [
    ['users', ratesIn(load).length === 0 ? 'connections' : 'userPool'],
    ['iterations', 'requests'],
  ]
}

/**
 * Gives the loads of a task their canonical names, before it is validated. A field that is written under both names is
 * left for the validation to refuse. `writtenPaths` leads from the new paths to those that the user wrote.
 */
export function withCanonicalLoads(written: unknown): { task: unknown; writtenPaths: Map<string, string> } {
  const writtenPaths = new Map<string, string>()
  const task = mapLoads(written, (load, path) => {
    const names = synonymsIn(load).filter(([name, canonical]) => name in load && !(canonical in load))
    for (const [name, canonical] of names) writtenPaths.set(`${path}.${canonical}`, `${path}.${name}`)
    const { shownPer: given, ...fields } = renamed(load, names)
    const periods = ratesIn(load).map(periodIn)
    const shownPer = (['h', 'm'] as const).find((period) => periods.includes(period)) ?? given
    return shownPer === undefined || periods.length === 0 ? fields : { ...fields, shownPer }
  })
  return { task, writtenPaths }
}

/** @param like a load in a file. The canonical names that it uses are kept. */
export function writtenLoad(load: LoadSpec, like: Fields = {}): Fields {
  const fields = 'shownPer' in like ? { ...load } : withWrittenRates(load)
  const names = synonymsIn(fields).filter(([name, canonical]) => name in like || !(canonical in like))
  return renamed(
    fields,
    names.map(([name, canonical]) => [canonical, name]),
  )
}

/** A task for people to read. Parsing it gives the same task again. */
export function withWrittenLoads(spec: object): object {
  return mapLoads(spec, (load) => writtenLoad(load))
}

function withWrittenRates({ shownPer, ...load }: LoadSpec): Fields {
  if (shownPer === undefined || isClosed(load)) return load
  if (load.rate !== undefined) return { ...load, rate: writtenRate(load.rate, shownPer) }
  return { ...load, stages: rateStages(load).map((one) => ({ ...one, target: writtenRate(one.target, shownPer) })) }
}

function renamed(fields: Fields, names: readonly [from: string, to: string][]): Fields {
  const byName = new Map(names)
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [byName.get(name) ?? name, value]))
}
