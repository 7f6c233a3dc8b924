import type { LoadPart } from '../../../shared/imports/reasons.ts'
import type { LoadSpec, StageSpec } from '../../../shared/task/task.ts'
import { list, member, record, text, type Foreign } from '../common/foreign.ts'
import type { ImportNotes } from '../common/notes.ts'
import { rounded, constantRate } from '../common/rounding.ts'
import { secondsOf } from './durations.ts'
import type { ScriptValues } from './values.ts'
import { MIN_RATE, SLOW_RATE } from '../../../shared/task/load/rate-text.ts'

/** The phases of a test script as stages. Each arrival of a virtual user is an iteration. */

const MAX_STAGES = 1000

interface Phase {
  seconds: number
  /** Arrivals per second at the start and the end of the phase. The rate changes linearly. */
  from: number
  to: number
  /** Total number of arrivals, if the phase sets it. */
  count?: number
}

export function phasesLoad(config: Foreign, values: ScriptValues, notes: ImportNotes): LoadSpec {
  const written = list(config['phases']).map(record)
  const isSteady =
    written.length === 1 && ['rampTo', 'arrivalCount', 'pause'].every((key) => written[0]![key] === undefined)
  const phases = written.flatMap((phase, i) =>
    phaseOf(phase, text(phase['name']) ?? `phase ${i + 1}`, isSteady ? 'length' : 'rate', values, notes),
  )
  const [only, ...others] = phases
  // Without phases, there is one virtual user.
  if (only === undefined) return { connections: 1, requests: 1 }
  const limits = limitsOf(config, written, values, notes)
  if (others.length > 0 || only.from !== only.to) return { stages: stagesOf(phases), ...limits }
  const { seconds, from, count } = only
  const total = Math.max(1, Math.round(count ?? from * seconds))
  if (from < (total === 1 ? SLOW_RATE : MIN_RATE)) return { connections: 1, requests: total }
  return {
    ...constantRate(count === undefined ? from : count / seconds),
    ...(count === undefined ? { duration: `${seconds}s` } : { requests: count }),
    ...limits,
  }
}

/** @param lengthPart what a flag must replace if the length of the phase is unknown. */
function phaseOf(
  phase: Foreign,
  name: string,
  lengthPart: LoadPart,
  values: ScriptValues,
  notes: ImportNotes,
): Phase[] {
  const number = (key: string, otherwise: number): number => {
    const found = values.number(phase[key])
    if (found === null && phase[key] !== undefined)
      notes.unknownLoad(`${name}: ${key}`, values.unknown(phase[key]), otherwise, 'rate')
    return Math.max(0, found ?? otherwise)
  }
  const length = (key: string, otherwise: number): number => {
    const found = secondsOf(values.fixed(text(phase[key]) ?? ''))
    if (found === null && phase[key] !== undefined)
      notes.unknownLoad(`${name}: ${key}`, values.unknown(phase[key]), `${otherwise}s`, lengthPart)
    return found ?? otherwise
  }
  if (phase['pause'] !== undefined) return [{ seconds: length('pause', 1), from: 0, to: 0 }]
  const seconds = length('duration', 1)
  if (seconds === 0) return []
  if (phase['arrivalCount'] !== undefined) {
    const count = Math.round(number('arrivalCount', 1))
    const rate = rounded(count / seconds)
    return [{ seconds, from: rate, to: rate, count }]
  }
  const from = number('arrivalRate', phase['rampTo'] === undefined ? 1 : 0)
  return [{ seconds, from, to: phase['rampTo'] === undefined ? from : number('rampTo', from) }]
}

function stagesOf(phases: readonly Phase[]): StageSpec[] {
  const stages: StageSpec[] = []
  for (const { seconds, from, to } of phases) {
    if ((stages.at(-1)?.target ?? 0) !== from) stages.push({ duration: '0s', target: from })
    stages.push({ duration: `${seconds}s`, target: to })
  }
  return stages.slice(0, MAX_STAGES)
}

/** Maximum number of virtual users and connections at a time. */
function limitsOf(
  config: Foreign,
  phases: readonly Foreign[],
  values: ScriptValues,
  notes: ImportNotes,
): Partial<LoadSpec> {
  const limit = (key: string, written: unknown): number | null => {
    const [found, source] = [values.number(written), values.unknown(written)]
    if (found === null && source.name !== undefined) notes.unknownLoad(key, source, '∞')
    return found
  }
  const users = [config, ...phases].flatMap((one) => limit('maxVusers', one['maxVusers']) ?? [])
  const pool = limit('http.pool', member(config['http'], 'pool'))
  const isRandom = [config, ...phases].some((one) => one['mode'] === 'poisson')
  const sending = phases.filter(({ pause }) => pause === undefined)
  const differs = (valueOf: (phase: Foreign) => unknown): boolean => new Set(sending.map(valueOf)).size > 1
  if (differs(({ maxVusers }) => values.number(maxVusers)))
    notes.skip('maxVusers', 'all-phases', { value: Math.max(...users) })
  if (differs(({ mode = config['mode'] }) => mode === 'poisson')) notes.skip('mode', 'all-phases', { value: 'poisson' })
  return {
    ...(users.length === 0 ? {} : { maxInFlight: Math.max(1, ...users) }),
    ...(pool === null || pool < 1 ? {} : { connections: Math.round(pool) }),
    ...(isRandom ? { arrivals: 'poisson' as const } : {}),
  }
}
