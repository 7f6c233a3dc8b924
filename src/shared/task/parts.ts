import { joinPath } from '../plain-input.ts'
import { isRecord, ofEach } from '../records.ts'

/**
 * Lists and maps the parts of a task as they are written: scenarios, steps and requests. A scenario here lacks what it
 * inherits; `workloadsIn` adds that.
 */

interface WithScenarios<Scenario> {
  scenarios?: Record<string, Scenario> | undefined
}

export function hasScenarios<T extends WithScenarios<unknown>>(task: T): task is T & { scenarios: object } {
  return task.scenarios !== undefined
}

export function scenarioNames(task: WithScenarios<unknown>): string[] {
  return Object.keys(task.scenarios ?? {})
}

export function namedScenarios<S>(task: WithScenarios<S>): [name: string, scenario: S][] {
  return Object.entries(task.scenarios ?? {})
}

export function scenarioNamed<S>({ scenarios = {} }: WithScenarios<S>, name: string | null | undefined): S | undefined {
  return name != null && Object.hasOwn(scenarios, name) ? scenarios[name] : undefined
}

/** All places where a field that scenarios inherit can be written, such as `auth` or `vars`. */
export function taskAndScenarios<T, S>(task: T & WithScenarios<S>): (T | S)[] {
  return [task, ...Object.values(task.scenarios ?? {})]
}

/** The parts that have a load and send something. A task without scenarios is one itself, with an empty name. */
export function scenariosOrTask<T, S>(task: T & WithScenarios<S>): [name: string, part: T | S][] {
  return Object.entries<T | S>(task.scenarios ?? { '': task })
}

/** The fields that a task has outside of its scenarios. Its `load` and `request` still repeat the first one. */
export function outsideOfScenarios<T extends WithScenarios<unknown>>({
  scenarios: _,
  ...task
}: T): Omit<T, 'scenarios'> {
  return task
}

type WithSteps<Step> = { steps?: readonly Step[] | undefined }

/** The steps of a task and of all its scenarios. */
export function stepsInTask<Step>(task: WithSteps<Step> & WithScenarios<WithSteps<Step>>): Step[] {
  return taskAndScenarios(task).flatMap(({ steps = [] }) => steps)
}

/** A task without scenarios is returned as it is. */
export function mapScenarios<T, S>(
  task: T & WithScenarios<S>,
  change: (scenario: NoInfer<S>, name: string, index: number) => NoInfer<S>,
): T {
  if (!hasScenarios(task)) return task
  const changed = namedScenarios(task).map(([name, scenario], i) => [name, change(scenario, name, i)] as const)
  return { ...task, scenarios: Object.fromEntries(changed) }
}

type PartChange<S> = <Part extends S>(part: Part, name: string) => Part

/** Changes the parts of {@link taskAndScenarios}. */
export function mapTaskAndScenarios<T extends S, S>(task: T & WithScenarios<S>, change: PartChange<NoInfer<S>>): T {
  const changed = change<T>(task, '')
  return hasScenarios(task) ? mapScenarios<T, S>({ ...changed, scenarios: task.scenarios }, change) : changed
}

/** Changes the parts of {@link scenariosOrTask}. */
export function mapScenariosOrTask<T extends S, S>(task: T & WithScenarios<S>, change: PartChange<NoInfer<S>>): T {
  return hasScenarios(task) ? mapScenarios<T, S>(task, change) : change<T>(task, '')
}

/** A parsed task repeats the request of its first scenario. This renews it after a change of the scenarios. */
export function withFirstRequest<T extends { request: object } & WithScenarios<{ request?: object }>>(task: T): T {
  return { ...task, request: namedScenarios(task)[0]?.[1].request ?? task.request }
}

// The following functions also take a task that is not valid yet.

type Fields = Record<string, unknown>

export interface PartPlace {
  /** As in problems: `scenarios.buy.steps[2].before`. */
  path: string
  /** Like `path`, but a scenario has its index, as in `large-texts.ts`. */
  indexed: string
}

/** Like {@link mapTaskAndScenarios}. @param change gets the start of the paths in a scenario. */
export function mapWrittenParts<T>(task: T, change: (part: Fields, start: PartPlace) => Fields): T {
  if (!isRecord(task)) return task
  const changed = change(task, { path: '', indexed: '' })
  const { scenarios } = changed
  if (!isRecord(scenarios)) return changed as T
  return mapScenarios({ ...changed, scenarios }, (one, name, i) =>
    isRecord(one) ? change(one, { path: `${joinPath('scenarios', name)}.`, indexed: `scenarios.${i}.` }) : one,
  ) as T
}

/** Changes the load of a task and those of its scenarios. */
export function mapLoads<T>(task: T, change: (load: Fields, path: string) => Fields): T {
  return mapWrittenParts(task, (part, { path }) =>
    isRecord(part['load']) ? { ...part, load: change(part['load'], `${path}load`) } : { ...part },
  )
}

/**
 * Applies a change to a task, to each of its scenarios and to each step. Each of these can have a `request`.
 * `place` holds the names of the scenario and the step.
 */
export function mapParts(task: object, change: (part: Fields, place: string[]) => Fields, at: string[] = []): Fields {
  const part = change({ ...task }, at)
  const { steps, scenarios } = part
  const mapped = (one: unknown, name: unknown): unknown =>
    isRecord(one) ? mapParts(one, change, [...at, String(name)]) : one
  return {
    ...part,
    ...(Array.isArray(steps) && {
      steps: steps.map((step: { name?: unknown } | null, i) => mapped(step, step?.name ?? i + 1)),
    }),
    ...(isRecord(scenarios) && { scenarios: ofEach(scenarios, mapped) }),
  }
}

export function mapRequests(task: object, change: (request: Fields, place: string) => Fields): Fields {
  return mapParts(task, (part, place) =>
    isRecord(part['request']) ? { ...part, request: change(part['request'], place.join('/')) } : part,
  )
}

export function requestsOf(task: object): Fields[] {
  const requests: Fields[] = []
  mapRequests(task, (request) => {
    requests.push(request)
    return request
  })
  return requests
}
