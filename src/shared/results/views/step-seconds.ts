import { findStep, isIncomplete, listSteps, type PlacedStep, type StepPlace } from '../more-steps.ts'
import { MAX_STEPS_PER_POINT, type ChartPoint, type StepPoint } from '../summary.ts'

export const NO_STEP_POINT: StepPoint = {
  completed: 0,
  failed: 0,
  p50: null,
  p90: null,
  p95: null,
  p99: null,
  p999: null,
  max: null,
  serviceP99: null,
  heat: [],
}

/** The points of a step or a scenario. Seconds for which its results were not kept are left out. */
export function secondsOfStep(points: readonly ChartPoint[], place: StepPlace): ChartPoint[] {
  return points.flatMap((point) => secondOfStep(point, place) ?? [])
}

/** Like {@link secondsOfStep}, for a single point. */
function secondOfStep(point: ChartPoint, place: StepPlace): ChartPoint | null {
  const step = stepIn(point, place)
  const isUnknown = step === undefined && isInMoreSteps(place) && isIncomplete(point.moreSteps ?? '', place.scenario)
  return isUnknown ? null : stepAsSecond(point, step ?? NO_STEP_POINT)
}

export function stepIn(point: ChartPoint, place: StepPlace): StepPoint | undefined {
  return isInMoreSteps(place)
    ? findStep(point.moreSteps ?? '', place)
    : point.steps?.[place.scenario ?? place.step ?? 0]
}

/** All steps and scenarios of a second. */
export function stepsIn({ steps = [], moreSteps = '' }: ChartPoint, hasScenarios: boolean): PlacedStep[] {
  return [
    ...steps.map((one, i): PlacedStep => [hasScenarios ? { scenario: i } : { step: i }, one]),
    ...listSteps(moreSteps),
  ]
}

export function isInMoreSteps({ scenario, step }: StepPlace): boolean {
  return step !== undefined && (scenario !== undefined || step >= MAX_STEPS_PER_POINT)
}

/** Steps have no target rate of their own, and only whole iterations are counted as in flight, so these values are 0. */
export function stepAsSecond(
  { atMs, warmup, problems }: Pick<ChartPoint, 'atMs' | 'warmup' | 'problems'>,
  step: StepPoint,
): ChartPoint {
  return { atMs, warmup, problems, ...step, target: 0, dropped: 0, inFlight: 0, lagP99: null, errors: [] }
}
