import { isSame } from '../../shared/plain-input.ts'
import { ofEach } from '../../shared/records.ts'
import { maskSpec, unmasked } from '../../shared/task/secrets/mask-spec.ts'
import { objectOf, type Plain } from '../../shared/task/secrets/masked-values.ts'
import { serverOf } from '../../shared/task/secrets/mask-monitors.ts'
import { maskColumns } from '../../shared/task/secrets/secret-columns.ts'
import type { Task, TaskSpec } from '../../shared/task/task.ts'
import { requestsOf, scenarioNamed, scenarioNames } from '../../shared/task/parts.ts'

const MAX_VERSIONS = 2000
const MAX_CHARACTERS = 2 ** 25
/** In how many versions of a task a removed secret is looked for. */
const MAX_REMOVALS = 100

interface Version<More> {
  id: string
  version: string
  spec: TaskSpec
  more: More | undefined
  characters: number
  /** The next edit has removed or replaced one of its secrets. */
  hasLostSecret: boolean
}

/**
 * Screens have only masks in place of secrets. So that Undo and a conflict copy get the values that their masks stood for,
 * this keeps the versions of tasks that screens have seen. They stay in memory, as long as Undo lasts.
 */
export class EarlierSecrets<More = never> {
  #versions: Version<More>[] = []

  /** Notes a version that a client gets. @param more what else its masks can stand for. */
  note({ id, version, spec: whole }: Saved, more?: More): void {
    if (this.find(id, version) !== undefined) return
    const spec = withoutPlainRows(whole)
    const noted = { id, version, spec, more, characters: JSON.stringify([spec, more]).length, hasLostSecret: false }
    let characters = -noted.characters
    this.#versions = [noted, ...this.#versions.slice(0, MAX_VERSIONS - 1)].filter(
      (one) => (characters += one.characters) <= MAX_CHARACTERS,
    )
  }

  /** Notes that an edit has turned a noted version into `after`. */
  noteEdit(id: string, version: string, after: TaskSpec): void {
    const before = this.find(id, version)
    if (before !== undefined) before.hasLostSecret ||= !isSame(unmasked(maskSpec(before.spec), after), before.spec)
  }

  find(id: string, version: string | undefined): Version<More> | undefined {
    return this.#versions.find((one) => one.id === id && one.version === version)
  }

  /**
   * Replaces masks by the values of the version `secretsOf`, or else by the stored ones, or else by those that were removed
   * last. If that version is forgotten, as after a restart, no secret goes to a server that the stored task does not name.
   * @param stored null if the task is gone.
   */
  unmasked(id: string, input: unknown, stored: TaskSpec | null, secretsOf?: string): unknown {
    const meant = this.find(id, secretsOf)?.spec
    if (meant === undefined && secretsOf !== undefined && !serversOf(input).isSubsetOf(serversOf(stored))) return input
    const base = meant ?? stored
    const lost = this.#versions.filter((one) => one.id === id && one.hasLostSecret).slice(0, MAX_REMOVALS)
    const earlier = lost.map(({ spec }) => spec)
    const returned = earlier.reduce(
      (given, spec) => withReturned(given, unmasked(given, spec), base ?? {}, spec),
      input,
    )
    return [...new Set([base, stored]), ...earlier].reduce<unknown>((filled, spec) => unmasked(filled, spec), returned)
  }
}

type Saved = Pick<Task, 'id' | 'version' | 'spec'>

/** Rows can be megabytes long, and only those with secret columns are masked. */
function withoutPlainRows(spec: TaskSpec): TaskSpec {
  if (spec.data === undefined) return spec
  const secret = Object.entries(spec.data).filter(([, one]) => maskColumns(one).content !== one.content)
  return { ...spec, data: Object.fromEntries(secret) }
}

/** The servers that the requests of a task name, which need not be valid. */
function serversOf(task: unknown): Set<string> {
  const fields = objectOf(task) ?? {}
  const vars = ofEach(objectOf(fields['vars']) ?? {}, String)
  return new Set(requestsOf(fields).map(({ url }) => serverOf(String(url), { vars })))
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
