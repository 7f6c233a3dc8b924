import { computed, reactive, shallowRef } from 'vue'
import type { Problem } from '../../../../shared/errors.ts'
import { joinPath } from '../../../../shared/plain-input.ts'
import { parseTaskSpec } from '../../../../shared/task/schema/task-schema.ts'
import type { LoadSpec, TaskSpec, ScenarioSpec } from '../../../../shared/task/task.ts'
import { createSaving } from './saving.ts'
import { formProblems, parseForm, taskValue, type TaskValue } from './task-value.ts'
import { waitingProblems } from '../data/data-form.ts'
import { createFieldProblems } from '../fields/field-problems.ts'
import { fieldPath, loadInput, type LoadForm } from '../load/load-form.ts'
import { createSelection } from './tabs.ts'
import { importInto, type TaskForm } from './task-form.ts'
import { useEnvironments } from '../../stores/environments.ts'
import type { Pasted } from '../../stores/tasks.ts'
import { snapshotOf } from '../../stores/documents/form.ts'
import { enabledSpec } from '../../../../shared/task/scenarios/enabled-spec.ts'
import { watchRemovals } from '../removals/removals.ts'

export type Draft = ReturnType<typeof createDraft>

/** Creates the editor's state: the form, the parsed task, its problems, and the selected step and tab. */
export function createDraft() {
  const form = reactive<TaskValue>(taskValue(null))
  const environments = useEnvironments()
  const removals = watchRemovals(form, () => snapshotOf(form))
  const parsed = computed(() => parseForm(snapshotOf(form), environments.all))
  /** Null while the form is incomplete. */
  const spec = computed<TaskSpec | null>(() => (parsed.value.ok ? parsed.value.value : null))
  const atField = (found: Problem): Problem => ({ ...found, path: shownPath(found.path, form) })
  const problems = computed(() => (parsed.value.ok ? [] : parsed.value.problems.map(atField)))
  const warnings = computed(() => parsed.value.warnings.map(atField))
  const selection = createSelection(form)
  /** The load of the selected scenario or of the task. */
  const load = computed<LoadSpec | null>(() => {
    const { scenario, workload } = selection
    const parsedLoad =
      scenario.value === undefined ? spec.value?.load : spec.value?.scenarios?.[scenario.value.name]?.load
    return parsedLoad ?? parseLoad(workload.value.load)
  })
  /** What the selected scenario or the task executes. Null while the form is incomplete, or the scenario is disabled. */
  const visit = computed<ScenarioSpec | null>(() => {
    const [task, name] = [spec.value && enabledSpec(spec.value), selection.scenario.value?.name.trim()]
    return name === undefined ? task : (task?.scenarios?.[name] ?? null)
  })
  /** Shown at once. Only the store knows whether it has the values behind a mask. */
  const refused = computed((): Problem[] => [
    ...formProblems(form),
    ...problems.value.filter(({ messages }) => messages?.message?.key === 'mask.unknown'),
    ...(saving.saveError.value?.problems ?? []),
  ])
  const fields = createFieldProblems(problems, warnings, selection.taskPath, refused)
  /** Tells what is on the screen, for the steps of Undo. */
  const viewOf = shallowRef<() => unknown>()
  const saving = createSaving(form, {
    viewOf: () => viewOf.value?.(),
    onShow(changed) {
      removals.skip()
      if (changed !== null) return selection.showAgain()
      selection.showFirst()
      fields.reset()
    },
  })

  /** Fills the form from an import. Returns the function that undoes it. */
  function fill(imported: Pasted, isNew: boolean): () => void {
    const before = JSON.parse(JSON.stringify(form)) as TaskForm
    importInto(form, imported, isNew, selection.scenario.value)
    // The thresholds of a new task are only proposals.
    removals.notice(isNew)
    const { place, page, selectScenario } = selection
    page.value = waitingProblems(form).length > 0 ? 'data' : 'request'
    selectScenario(place.value)
    selection.selected.value = imported.step ?? 0
    // A script has no YAML view.
    if (form.script !== null) form.typed = null
    return () => {
      Object.assign(form, before, { wording: form.wording })
      removals.skip()
      selectScenario(place.value)
    }
  }

  const parts = { ...selection, ...fields, ...saving }
  return reactive({ ...parts, viewOf, form, spec, load, visit, problems, warnings, removals, fill })
}

/** Maps a load path that the parser reports, for the task or a scenario, to the path of its form field. */
function shownPath(path: string, form: TaskForm): string {
  for (const { name, load } of form.scenarios) {
    const start = `${joinPath('scenarios', name.trim())}.`
    if (path.startsWith(start)) return start + fieldPath(path.slice(start.length), load)
  }
  return fieldPath(path, form.load)
}

/** Parses the load alone, for the preview. It can be valid while the rest, such as the URL, is missing. */
function parseLoad(load: LoadForm): LoadSpec | null {
  const parsed = parseTaskSpec({ load: loadInput(load), request: { url: 'http://localhost' } })
  return parsed.ok ? parsed.value.load : null
}
