import type { Problem } from '../../../errors.ts'
import { joinPath } from '../../../plain-input.ts'
import { placedInScenario, scenariosIn, withSharedFields } from '../parts/scenario-schema.ts'

/** A task is checked as it is executed. Its problems are reported where the user wrote the field. */

/** What an iteration executes: the task itself, or one of its scenarios with the fields that it inherits. */
export interface WrittenWorkload {
  written: unknown
  /** Moves a problem to the place where the field was written. */
  place: (found: Problem) => Problem
}

export function writtenWorkloads(written: unknown): WrittenWorkload[] {
  const task = asObject(written)
  const scenarios = scenariosIn(written)
  if (scenarios === null) return task['scenarios'] === undefined ? [{ written, place: (found) => found }] : []
  return scenarios.map(([name, scenario]) => ({
    written: withSharedFields(task, scenario),
    place: (found) => placedInScenario(found, name, task, scenario),
  }))
}

/** The problems of all workloads. A problem in a shared field is reported only once. */
export function problemsOfAll(
  workloads: readonly WrittenWorkload[],
  problemsOf: (workload: WrittenWorkload, index: number) => Problem[],
): Problem[] {
  const found = workloads.flatMap((workload, i) =>
    problemsOf(workload, i).map((one) => workload.place(placedInHeaders(one, workload.written))),
  )
  const isFirst = ({ path, message }: Problem, i: number): boolean =>
    found.findIndex((one) => one.path === path && one.message === message) === i
  return found.filter((one, i) => (workloads.length < 2 && !one.path.includes('headers')) || isFirst(one, i))
}

export function asObject(value: unknown): Record<string, unknown> {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {}
}

/** The requests of a task as the user wrote them: those of the steps if it has any. */
export function writtenRequests(input: unknown): { path: string; request: Record<string, unknown> }[] {
  const { request, steps } = asObject(input)
  if (!Array.isArray(steps)) return [{ path: 'request', request: asObject(request) }]
  return steps.map((step, i) => ({ path: `steps[${i}].request`, request: asObject(asObject(step)['request']) }))
}

export function writtenUrls(input: unknown): string[] {
  return writtenRequests(input).map(({ request: { url } }) => (typeof url === 'string' ? url : ''))
}

/** Moves the problem of a header that a request has only inherited. */
function placedInHeaders(found: Problem, workload: unknown): Problem {
  const [, at, path] = /^((?:steps\[\d+\]\.)?request)\.(headers\b.+)$/.exec(found.path) ?? []
  if (path === undefined) return found
  const has = (holder: unknown): boolean =>
    Object.keys(asObject(asObject(holder)['headers'])).some((name) => joinPath('headers', name) === path)
  const own = writtenRequests(workload).find((one) => one.path === at)?.request
  return has(workload) && !has(own) ? { ...found, path } : found
}
