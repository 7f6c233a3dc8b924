import { parseArgs } from 'node:util'
import type { Outcome } from './schedule.ts'
import { playSchedules } from './schedules.ts'
import { VARIANTS, type VariantName } from './simpler-designs.ts'
import { LOADS, type LoadKind } from './simulated-loads.ts'

/**
 * Runs many thousand schedules of faults (`npm run test:chaos`). Prints the seeds that fail, and exits with 1 if there
 * are any. With `--variant`, the cluster has the simpler design of that name (`simpler-designs.ts`), which must fail.
 * Every fifth schedule also restarts workers, and checks that their load is spread again (`restart-faults.ts`).
 * With `--scenarios 3`, the task has that many scenarios. `--load` chooses the kind of load (`simulated-loads.ts`).
 */

const { values } = parseArgs({
  options: {
    schedules: { type: 'string', default: '100000' },
    seed: { type: 'string' },
    minutes: { type: 'string' },
    threads: { type: 'string' },
    variant: { type: 'string' },
    scenarios: { type: 'string' },
    load: { type: 'string', default: 'rate' },
  },
})
const from = wholeOf('seed', values.seed ?? String(1 + Math.floor(Math.random() * 1e9)))
const count = wholeOf('schedules', values.schedules)
const until = values.minutes === undefined ? Infinity : performance.now() + wholeOf('minutes', values.minutes) * 60_000
const threads = values.threads === undefined ? {} : { threads: wholeOf('threads', values.threads) }
const variant = values.variant === undefined ? {} : { variant: variantOf(values.variant) }
const scenarios = values.scenarios === undefined ? {} : { scenarios: wholeOf('scenarios', values.scenarios) }

const began = performance.now()
let played = 0
let masterships = 0
let faults = 0
let virtualMs = 0
const failed: Outcome[] = []
const unrecovered: Outcome[] = []
const failOvers: number[] = []
const converged: number[] = []

console.log(`${count} schedules from seed ${from}`)
await playSchedules({ from, count, until, ...threads, ...variant, ...scenarios, load: loadOf(values.load), onOutcome })
report()
process.exitCode = failed.length > 0 ? 1 : 0

function onOutcome(outcome: Outcome): void {
  played++
  masterships += outcome.masterships
  faults += outcome.injected.length
  virtualMs += outcome.lastedMs
  failOvers.push(...outcome.failOvers)
  if (outcome.convergedInMs !== null) converged.push(outcome.convergedInMs)
  if (outcome.broken.length > 0) failed.push(outcome)
  else if (outcome.missed.length > 0) unrecovered.push(outcome)
  for (const what of outcome.broken) console.log(`seed ${outcome.seed} GUARANTEE BROKEN: ${what}`)
  for (const what of outcome.missed) console.log(`seed ${outcome.seed} not recovered: ${what}`)
  if (played % 1000 === 0)
    console.log(
      `${played} schedules, ${failed.length} broke a guarantee, ${unrecovered.length} did not recover, ${secondsSince(began)} s`,
    )
}

function report(): void {
  console.log(
    `${played} schedules, ${faults} faults, ${masterships} masterships, ${Math.round(virtualMs / 3_600_000)} hours of virtual time in ${secondsSince(began)} s`,
  )
  console.log(`time without a master: ${percentiles(failOvers)}`)
  console.log(`recovery after the last fault: ${percentiles(converged)}`)
  console.log(`not recovered in time, or not completely: ${unrecovered.length}${seedsOf(unrecovered)}`)
  console.log(
    failed.length === 0 ? 'all guarantees held' : `guarantees were broken by ${failed.length} seeds${seedsOf(failed)}`,
  )
}

function seedsOf(outcomes: Outcome[]): string {
  return outcomes.length === 0 ? '' : `: ${outcomes.map(({ seed }) => seed).join(' ')}`
}

function percentiles(times: number[]): string {
  const sorted = times.sort((a, b) => a - b)
  const at = (part: number): string =>
    ((sorted[Math.min(sorted.length - 1, Math.floor(part * sorted.length))] ?? 0) / 1000).toFixed(1)
  return sorted.length === 0
    ? 'never happened'
    : `p50 ${at(0.5)} s, p90 ${at(0.9)} s, p99 ${at(0.99)} s, max ${at(1)} s (${sorted.length})`
}

function secondsSince(at: number): number {
  return Math.round((performance.now() - at) / 1000)
}

function wholeOf(name: string, text: string): number {
  const number = Number(text)
  if (Number.isSafeInteger(number) && number > 0) return number
  console.error(`--${name} must be a whole number above 0, not "${text}".`)
  process.exit(2)
}

function loadOf(name: string): LoadKind {
  const kind = LOADS.find((known) => known === name)
  if (kind === undefined) throw new Error(`There is no load "${name}". Known: ${LOADS.join(', ')}.`)
  return kind
}

function variantOf(name: string): VariantName {
  if (Object.hasOwn(VARIANTS, name)) return name as VariantName
  throw new Error(`There is no variant "${name}". Known: ${Object.keys(VARIANTS).join(', ')}.`)
}
