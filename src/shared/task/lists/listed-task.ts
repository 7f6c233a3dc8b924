import { isForCurl } from '../commands/to-curl.ts'
import { joinedLoad, type JoinedLoad } from './joined-load.ts'
import { hasScenarios, scenarioNames } from '../parts.ts'
import { protocolOf } from '../protocol.ts'
import { mainRequest } from '../steps/main-request.ts'
import type { RequestSpec, Task, TaskSpec } from '../task.ts'
import { shownUnit } from '../workload/visit-length.ts'

type Target = Pick<RequestSpec, 'method' | 'url'>

/** What a task sends, in a few figures. `steps` and `scenarios` are missing if it has none. */
export interface Contents {
  request: Target
  scenarios?: number
  steps?: number
  hasGrpc: boolean
  holds: boolean
}

/** What lists show of a spec. Its size does not grow with the steps. */
export interface TaskOutline extends Contents, Pick<TaskSpec, 'name' | 'tags' | 'load'> {
  mainRequest: Target
  unit: ReturnType<typeof shownUnit>
  /** Only with scenarios. */
  joinedLoad?: JoinedLoad
  /** `hasOptions` is false if the script was never executed. */
  script?: { file: string; hasOptions: boolean }
  isForCurl: boolean
}

export type ListedTask = Omit<Task, 'spec' | 'savedSpec' | 'preparation'> & { spec: TaskOutline }

/** Outlines by spec. Stores and projects return the same object for an unchanged task. */
const outlines = new WeakMap<TaskSpec, TaskOutline>()

/** @param task with its secrets masked. */
export function listedTask({ spec, savedSpec: _, preparation: _preparation, ...task }: Task): ListedTask {
  return { ...task, spec: outlines.getOrInsertComputed(spec, outlineOfSpec) }
}

function outlineOfSpec(spec: TaskSpec): TaskOutline {
  const { name, tags, load, script } = spec
  return {
    name,
    tags,
    load,
    ...contentsOfTask(spec),
    mainRequest: targetOf(mainRequest(spec)),
    unit: shownUnit(spec),
    ...(hasScenarios(spec) && { joinedLoad: joinedLoad(spec) }),
    ...(script && { script: { file: script.file, hasOptions: script.options !== undefined } }),
    isForCurl: isForCurl(spec),
  }
}

export function contentsOfTask(task: Pick<TaskSpec, 'request' | 'steps' | 'scenarios'>): Contents {
  const { request, steps } = task
  const requests = steps?.filter(({ disabled }) => disabled !== true).map((step) => step.request) ?? [request]
  return {
    request: targetOf(request),
    ...(hasScenarios(task) && { scenarios: scenarioNames(task).length }),
    ...(steps && { steps: steps.length }),
    hasGrpc: requests.some(({ url }) => protocolOf(url) === 'grpc'),
    holds: requests.some(({ hold }) => hold !== undefined),
  }
}

function targetOf({ method, url }: Target): Target {
  return { method, url }
}
