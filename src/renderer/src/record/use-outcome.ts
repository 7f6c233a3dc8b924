import { computed, reactive, shallowRef, watch, type Ref } from 'vue'
import type { PlanForm, RecordingInput, RecordingPreview, RecordingResult } from '../../../shared/contract/recording.ts'
import { asAppError, type AppError } from '../../../shared/errors.ts'
import type { Task } from '../../../shared/task/task.ts'
import { placesIn, recordableScenarios } from '../../../shared/task/upkeep/merge-recording.ts'
import type { Destination } from '../../../shared/task/upkeep/merge-types.ts'
import { freeName } from '../editor/fields/free-name.ts'
import { useBridge } from '../stores/bridge.ts'
import { createReads } from '../stores/reads.ts'
import { useRecording } from '../stores/recording.ts'
import { useTasks } from '../stores/tasks.ts'
import { planOfForm, proposedPlan } from './plan-form.ts'
import { AT_START } from '../stores/record-target.ts'
import { useTargetTask } from './use-target-task.ts'

export type Outcome = ReturnType<typeof useOutcome>

/** What the review would save now: the recording with the tester's plan, alone or inside another task. */
export function useOutcome(result: () => RecordingResult) {
  const [recording, tasks] = [useRecording(), useTasks()]
  const { task, load } = useTargetTask()
  const place = usePlace(task)
  const hasPlan = computed(() => recording.target.as === 'task' || recording.target.as === 'scenario')
  const form = computed<PlanForm>(() => {
    const taken = tasks.rows.flatMap(({ task: { id, spec } }) => (id === recording.replaced ? [] : [spec.name]))
    const name = freeName(result().siteName ?? URL.parse(recording.view?.url ?? '')?.host ?? '', taken)
    return { ...proposedPlan(result(), name, task.value?.spec ?? null), ...recording.plan }
  })

  function destination(): Destination {
    const { as } = recording.target
    const [scenario, after] = [place.scenario.value, place.after.value]
    const within = scenario === undefined ? {} : { scenario }
    if (as === 'version') return { as, ...within, choices: recording.transactionChoices }
    if (as === 'steps') return { as, ...within, ...(after !== '' && { after: after === AT_START ? null : after }) }
    return { as: 'scenario', name: form.value.scenarioName.trim(), firstName: form.value.firstName.trim() }
  }

  /** Null while the chosen task is not known. */
  const input = computed((): RecordingInput | null => {
    const plan = hasPlan.value && { plan: planOfForm(form.value, result(), task.value?.spec ?? null) }
    if (recording.target.as === 'task') return { ...plan }
    if (task.value === null) return null
    const { id, version } = task.value
    return { ...plan, into: { id, version, destination: destination() } }
  })

  return reactive({ ...place, ...usePreview(input, result), task, form, hasPlan, input, loadTask: load })
}

function usePreview(input: Readonly<Ref<RecordingInput | null>>, result: () => RecordingResult) {
  const [recording, bridge, reads] = [useRecording(), useBridge(), createReads()]
  const preview = shallowRef<RecordingPreview | null>(null)
  const error = shallowRef<AppError | null>(null)

  async function loadPreview(): Promise<void> {
    reads.outdate()
    if (input.value === null) return void (preview.value = error.value = null)
    await reads.read(
      bridge.invoke('record.preview', input.value),
      (answer) => ([preview.value, error.value] = [answer, null]),
      (refusal) => (error.value = asAppError(refusal)),
    )
  }
  // After a refusal the last preview stays, so that a choice in it can be taken back. Not so for another target.
  watch(
    () => recording.target,
    () => (preview.value = null),
  )
  watch([input, result], loadPreview, { immediate: true })
  return { preview, error, loadPreview }
}

/** The chosen scenario and place, as far as the task has them. */
function usePlace(task: Readonly<Ref<Task | null>>) {
  const recording = useRecording()
  const scenarios = computed(() => (task.value === null ? [] : recordableScenarios(task.value.spec)))
  const scenario = computed(
    () => scenarios.value.find((one) => one === recording.target.scenario) ?? scenarios.value[0],
  )
  const places = computed(() => (task.value === null ? [] : placesIn(task.value.spec, scenario.value)))
  const after = computed(() => [AT_START, ...places.value].find((one) => one === recording.target.after) ?? '')
  return { scenarios, scenario, places, after }
}
