import { computed, reactive } from 'vue'
import type { Problem } from '../../../../shared/errors.ts'
import { joinPath } from '../../../../shared/plain-input.ts'
import { parseTaskSpec } from '../../../../shared/task/schema/task-schema.ts'
import type { LoadSpec, ParseResult, TaskSpec, ScenarioSpec } from '../../../../shared/task/task.ts'
import { createAutosave } from './autosave.ts'
import { waitingProblems } from '../data/data-form.ts'
import { createFieldProblems } from '../fields/field-problems.ts'
import { fieldPath, loadInput, type LoadForm } from '../load/load-form.ts'
import { repeatedNames } from '../names/name-lists.ts'
import { createSelection } from './tabs.ts'
import { emptyForm, importInto, specInput, type TaskForm } from './task-form.ts'
import { parseWrittenTask } from '../../../../shared/environments/written-task.ts'
import { useEnvironments } from '../../stores/environments.ts'
import type { Pasted } from '../../stores/tasks.ts'
import { snapshotOf } from './form-history.ts'
import { enabledSpec } from '../../../../shared/task/scenarios/enabled-spec.ts'
import { watchRemovals } from '../removals/removals.ts'

export type Draft = ReturnType<typeof createDraft>

/** Creates the editor's state: the form, the parsed task, its problems, and the selected step and tab. */
export function createDraft() {
  const form = reactive<TaskForm>({ ...emptyForm(), removed: [] })
  const removals = watchRemovals(form, () => snapshotOf(form))
  const parsed = computed(() => parseForm(snapshotOf(form)))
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
  const refused = computed((): Problem[] => [...formProblems(form), ...(autosave.saveError.value?.problems ?? [])])
  const fields = createFieldProblems(problems, warnings, selection.taskPath, refused)
  const decided = computed(() => (removals.undecided.value.length === 0 ? spec.value : null))
  const autosave = createAutosave(form, decided, (isSame) => {
    removals.skip()
    if (isSame) selection.showAgain()
    else selection.showFirst()
    fields.reset()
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
    autosave.keepDraft()
    return () => {
      Object.assign(form, before)
      removals.skip()
      selectScenario(place.value)
    }
  }

  return reactive({ ...selection, ...fields, ...autosave, form, spec, load, visit, problems, warnings, removals, fill })
}

function parseForm(form: TaskForm): ParseResult<TaskSpec> {
  const problems = formProblems(form)
  if (problems.length > 0) return { ok: false, problems, warnings: [] }
  return parseWrittenTask(specInput(form), useEnvironments().all)
}

/** What the parser cannot see. */
function formProblems(form: TaskForm): Problem[] {
  return [...waitingProblems(form), ...repeatedNames(form)]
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
