import { computed, ref, watch, type ComputedRef, type Ref } from 'vue'
import type { PartName } from '../../../shared/compare/part-name.ts'
import type { StepPlace } from '../../../shared/results/more-steps.ts'
import type { RunView, ScenarioView } from '../../../shared/results/run.ts'

/** The part of a run that its charts show. */
export interface ChartSelection {
  /** Index of the step, or of the scenario if the run has scenarios. Null: the whole run. */
  step: Ref<number | null>
  /** The selected scenario, or that of the selected step. */
  scenario: ComputedRef<ScenarioView | null>
  /** Null: the whole run. */
  place: ComputedRef<StepPlace | null>
  part: ComputedRef<PartName>
  select: (place: StepPlace | null) => void
}

export function createSelection(view: Readonly<Ref<RunView>>): ChartSelection {
  const [step, stepOfScenario] = [ref<number | null>(null), ref<number | null>(null)]
  watch(step, () => (stepOfScenario.value = null), { flush: 'sync' })
  const hasScenarios = computed(() => view.value.scenarios !== undefined)
  const place = computed((): StepPlace | null => {
    if (step.value === null) return null
    if (!hasScenarios.value) return { step: step.value }
    return { scenario: step.value, ...(stepOfScenario.value === null ? {} : { step: stepOfScenario.value }) }
  })
  return {
    step,
    place,
    scenario: computed(() => (step.value === null ? null : (view.value.scenarios?.[step.value] ?? null))),
    part: computed(() => partAt(view.value, place.value ?? {})),
    select(chosen) {
      step.value = chosen?.scenario ?? chosen?.step ?? null
      stepOfScenario.value = chosen?.scenario === undefined ? null : (chosen.step ?? null)
    },
  }
}

export function partAt(view: Pick<RunView, 'steps' | 'scenarios'>, place: StepPlace): PartName {
  const scenario = place.scenario === undefined ? undefined : view.scenarios?.[place.scenario]
  const step = place.step === undefined ? undefined : (scenario ?? view).steps[place.step]
  return {
    ...(scenario && { scenario: scenario.name }),
    ...(step && { step: step.name }),
    ...(step?.transaction && { transaction: true }),
  }
}
