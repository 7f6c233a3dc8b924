import { isSame } from '../../shared/plain-input.ts'
import { ofEach } from '../../shared/records.ts'
import { maskSpec, unmasked } from '../../shared/task/secrets/mask-spec.ts'
import { objectOf, type Plain } from '../../shared/task/secrets/masked-values.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { scenarioNamed, scenarioNames } from '../../shared/task/parts.ts'

const MAX_VERSIONS = 100

/**
 * Screens have only masks in place of secrets. So that Undo can bring back a part with its secret, this keeps the versions
 * of tasks from which an edit has removed one. They stay in memory, as long as Undo lasts.
 */
export class RemovedSecrets {
  #versions: { id: string; spec: TaskSpec }[] = []

  noteEdit(id: string, before: TaskSpec, after: TaskSpec): void {
    if (isSame(unmasked(maskSpec(before), after), before)) return
    this.#versions = [{ id, spec: before }, ...this.#versions].slice(0, MAX_VERSIONS)
  }

  /** Replaces masks by the stored values, or else by those that were removed last. */
  unmasked(id: string, input: unknown, stored: TaskSpec): unknown {
    const earlier = this.#versions.flatMap((one) => (one.id === id ? [one.spec] : []))
    const returned = earlier.reduce((given, spec) => withReturned(given, unmasked(given, spec), stored, spec), input)
    return [stored, ...earlier].reduce<unknown>((filled, spec) => unmasked(filled, spec), returned)
  }
}

/** A task or one of its scenarios. */
type Parts = Pick<TaskSpec, 'steps' | 'scenarios'>

/**
 * Gives the scenarios and steps that come back their own secrets. The stored task would take them for copies of a part with
 * the same request, and give them the secrets of that part.
 * @param filled `input` with the secrets of `earlier`.
 */
function withReturned(input: unknown, filled: unknown, stored: Parts = {}, earlier: Parts = {}): unknown {
  const given = objectOf(input)
  if (given === null) return input
  const { steps, scenarios } = given
  const result = { ...given }
  if (Array.isArray(steps)) {
    const back = returnedNames(namesOf(steps), namesOf(stored.steps), namesOf(earlier.steps))
    const own = (filled as { steps: unknown[] }).steps
    result['steps'] = namesOf(steps).map((name, i): unknown => (back.includes(name) ? own[i] : steps[i]))
  }
  if (objectOf(scenarios) !== null) {
    const back = returnedNames(Object.keys(scenarios as Plain), scenarioNames(stored), scenarioNames(earlier))
    const own = (filled as { scenarios: Plain }).scenarios
    result['scenarios'] = ofEach(scenarios as Plain, (one, name) =>
      back.includes(name)
        ? own[name]
        : withReturned(one, own[name], scenarioNamed(stored, name), scenarioNamed(earlier, name)),
    )
  }
  return result
}

function namesOf(steps: readonly unknown[] = []): unknown[] {
  return steps.map((step) => objectOf(step)?.['name'])
}

/** None if the edit also removes a name, because it then renames a part. */
function returnedNames(given: readonly unknown[], stored: readonly unknown[], earlier: readonly unknown[]): unknown[] {
  return stored.every((name) => given.includes(name)) ? earlier.filter((name) => !stored.includes(name)) : []
}
