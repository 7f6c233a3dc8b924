import type { StepPoint } from './summary.ts'

/**
 * The format of `Point.moreSteps`. It is stored for every second, and as text it needs a fraction of the space of
 * objects. A step is `;3=` (or `;1/3=` in the scenario with index 1), followed by numbers: completed, failed, the
 * {@link TIMES}, and the cells of the heat map. A time is empty if it equals the one before, and `-` if it is null.
 * Steps without requests are left out. `;*` (or `;1/*`) says that others are left out too.
 */

/** Where the results of a step are: indexes from 0. Without `step`, those of a whole scenario. */
export interface StepPlace {
  scenario?: number
  step?: number
}

export type PlacedStep = [place: StepPlace, point: StepPoint]

/** Limits the size of a second of a run or a scenario. Steps with failures and the slowest are kept. */
export const MAX_MORE_STEPS = 200

const TIMES = ['p50', 'p90', 'p95', 'p99', 'p999', 'max', 'serviceP99'] as const

export function placeKey({ scenario, step }: StepPlace): string {
  return `${scenario === undefined ? '' : `${scenario}/`}${step ?? ''}`
}

/** @param first the index of the first of these steps. */
export function writeSteps(steps: readonly StepPoint[], first = 0): string {
  const active = [...steps.entries()].filter(([, { completed }]) => completed > 0)
  const isCut = active.length > MAX_MORE_STEPS
  if (isCut) active.sort(([, a], [, b]) => b.failed - a.failed || (b.max ?? 0) - (a.max ?? 0))
  const entries = active.slice(0, MAX_MORE_STEPS).map(([i, step]) => `;${first + i}=${writeStep(step)}`)
  return `${entries.join('')}${isCut ? ';*' : ''}`
}

/** Turns the steps of a scenario run into steps of the whole run. */
export function inScenario(text: string, scenario: number): string {
  return text.replaceAll(';', `;${scenario}/`)
}

export function findStep(text: string, place: StepPlace): StepPoint | undefined {
  const head = `;${placeKey(place)}=`
  const start = text.indexOf(head)
  if (start < 0) return undefined
  const end = text.indexOf(';', start + 1)
  return readStep(text.slice(start + head.length, end < 0 ? undefined : end))
}

export function listSteps(text: string): PlacedStep[] {
  return Array.from(text.matchAll(/;(?:(\d+)\/)?(\d+)=([^;]*)/g), ([, scenario, step, numbers = '']) => [
    { ...(scenario === undefined ? {} : { scenario: Number(scenario) }), step: Number(step) },
    readStep(numbers),
  ])
}

/** Whether steps of the run, or of this scenario, are left out although they had requests. */
export function isIncomplete(text: string, scenario: number | undefined): boolean {
  return text.includes(scenario === undefined ? ';*' : `;${scenario}/*`)
}

function writeStep(step: StepPoint): string {
  const times = TIMES.map((name) => step[name] ?? '-').map((ms, i, all) => (ms === all[i - 1] ? '' : ms))
  return [step.completed, step.failed, ...times, ...Array.from(step.heat)].join()
}

function readStep(text: string): StepPoint {
  const [completed, failed, ...rest] = text.split(',')
  const count = (written: string | undefined): number => Number(written) || 0
  const times = {} as Pick<StepPoint, (typeof TIMES)[number]>
  let ms = NaN
  TIMES.forEach((name, i) => {
    if (rest[i] !== '') ms = Number(rest[i])
    times[name] = Number.isFinite(ms) ? ms : null
  })
  return { completed: count(completed), failed: count(failed), ...times, heat: rest.slice(TIMES.length).map(count) }
}
