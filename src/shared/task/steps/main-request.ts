import type { RequestSpec, StepSpec, TaskSpec } from '../task.ts'
import { namedScenarios } from '../parts.ts'

type Requests = Pick<TaskSpec, 'request'> & { steps?: TaskSpec['steps'] | undefined; scenarios?: TaskSpec['scenarios'] }

/**
 * The request that stands for a task: the first one of its iterations. `request` repeats the first step, which may belong
 * to the setup, the teardown or the logout.
 */
export function mainRequest(task: Requests): RequestSpec {
  const { request, steps } = task
  const [first, ...others] = steps ?? namedScenarios(task)[0]?.[1].steps ?? []
  if (first === undefined || isInIterations(first)) return request
  return others.find((step) => isInIterations(step) && step.disabled !== true)?.request ?? request
}

export function isInIterations({ once }: StepSpec): boolean {
  return once === undefined || once === 'user'
}

/** Default name of a task, for example `api.example.com/orders`. */
export function nameOfUrl(url: string): string {
  const name = url
    .replace(/^[a-z]+:\/\//i, '')
    .replace(/[?#].*$/, '')
    .replace(/\/$/, '')
  return name.slice(0, 100).toWellFormed() || 'task'
}

/** Whether a run belongs to the task with this name. Older versions took the default name from the very first step. */
export function hasTaskName({ taskName, spec }: { taskName: string; spec: Requests }, name: string): boolean {
  if (taskName === name) return true
  const main = mainRequest(spec)
  if (main === spec.request) return false
  const [first, then] = [partsOf(nameOfUrl(spec.request.url)), partsOf(taskName)]
  const [target, now] = [partsOf(nameOfUrl(main.url)), partsOf(name)]
  // Names are made from the written URLs. An environment may have given those of the run another host and a prefix.
  if (!first.path.endsWith(then.path) || !target.path.endsWith(now.path)) return false
  if (first.host === target.host) return then.host === now.host && prefixOf(first, then) === prefixOf(target, now)
  return isMadeFrom(first, then) && isMadeFrom(target, now)
}

/** A text that is in the name or the task of each run for which {@link hasTaskName} holds. A store can search for it. */
export function partOfRunsNamed(name: string): string {
  const { host, path } = partsOf(name)
  return path || host
}

/** What {@link partOfRunsNamed} returns for the names that a run belongs to. */
export function partsOfRunNames({ taskName, spec }: { taskName: string; spec: Requests }): string[] {
  const main = mainRequest(spec)
  if (main === spec.request) return [partOfRunsNamed(taskName)]
  const { host, path } = partsOf(nameOfUrl(main.url))
  const endings = [...path.matchAll(/\//g)].map(({ index }) => path.slice(index))
  return [...new Set([partOfRunsNamed(taskName), partsOf(taskName).host, host, ...endings])]
}

interface Parts {
  host: string
  path: string
}

function partsOf(name: string): Parts {
  const [host = ''] = name.split('/')
  return { host, path: name.slice(host.length) }
}

function prefixOf(url: Parts, name: Parts): string {
  return url.path.slice(0, url.path.length - name.path.length)
}

/** Any written name could pass for another host without a path. */
function isMadeFrom(url: Parts, name: Parts): boolean {
  return url.host === name.host ? url.path === name.path : name.path !== ''
}
