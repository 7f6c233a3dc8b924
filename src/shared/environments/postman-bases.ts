import { hasStepCode, textOfInitial, type VariableScope } from '../task/code.ts'
import { workloadsIn } from '../task/scenarios/scenarios.ts'
import type { ScenarioSpec, StepSpec, TaskSpec } from '../task/task.ts'
import { filledUrl } from '../task/request/filled-url.ts'
import { urlOrigin } from './servers.ts'
import { mapScenariosOrTask, scenarioNamed, scenariosOrTask, withFirstRequest } from '../task/parts.ts'

/** How deeply the value of a variable may refer to others. */
const MAX_NESTING = 10

/**
 * A step from Postman is sent to whatever `{{baseUrl}}` is when it runs. If that variable has been changed since the import,
 * this gives the URL of the step its new server, so that the run announces, allows and reports the one that gets the load.
 */
export function withCurrentBases(spec: TaskSpec): TaskSpec {
  if (!hasStepCode(spec)) return spec
  const workloads = new Map(workloadsIn(spec).map(({ name, spec: own }) => [name, own]))
  const moved = <Part extends TaskSpec | ScenarioSpec>(part: Part, name: string): Part => {
    const workload = workloads.get(name)
    if (part.steps === undefined || workload === undefined) return part
    const values = initialTexts(workload)
    const steps = part.steps.map((step) => withCurrentBase(step, values))
    return steps.every((step, i) => step === part.steps![i]) ? part : { ...part, steps, request: steps[0]!.request }
  }
  const changed = mapScenariosOrTask(spec, moved)
  const isSame = scenariosOrTask(changed).every(([name, one]) => one === (scenarioNamed(spec, name) ?? spec))
  return isSame ? spec : withFirstRequest(changed)
}

function withCurrentBase(step: StepSpec, values: ReadonlyMap<string, string>): StepSpec {
  const { request, postman } = step
  const base = postman?.server === undefined ? postman?.base : undefined
  if (base === undefined || !request.url.startsWith(base.url)) return step
  let text = base.text
  for (let depth = 0; depth < MAX_NESTING; depth++)
    text = text.replace(/\{\{([^{}]*)\}\}/g, (written, name: string) => values.get(name) || written)
  const origin = urlOrigin(text.trim().replace(/^(?!\w+:\/\/)/, 'http://'))
  const former = urlOrigin(base.url)
  if (origin.includes('{') || !/^https?:/.test(origin) || !URL.canParse(origin)) return step
  if (new URL(origin).origin === URL.parse(former)?.origin || !base.url.startsWith(former)) return step
  const movedUrl = (url: string): string => new URL(origin).origin + url.slice(former.length)
  return {
    ...step,
    request: { ...request, url: movedUrl(request.url) },
    postman: { ...postman, base: { ...base, url: movedUrl(base.url) } },
  }
}

/** The variables that each user starts with. Those of data files are left out, because they differ between rows. */
function initialTexts({ code, vars = {}, env = {} }: TaskSpec): Map<string, string> {
  const declared = (scope: VariableScope): [string, string][] =>
    Object.entries(code?.variables?.[scope] ?? {}).map(([name, one]) => [
      name,
      filledUrl(textOfInitial(one), { vars, env }).replaceAll(`{{'{{'}}`, '{{'),
    ])
  const used = JSON.stringify(code?.variables ?? {})
  const unused = (kind: string, all: Record<string, string>): [string, string][] =>
    Object.entries(all).filter(([name]) => !used.includes(`{{${kind}.${name}}}`))
  return new Map([
    ...declared('globals'),
    ...unused('vars', vars),
    ...declared('collection'),
    ...unused('env', env),
    ...declared('environment'),
  ])
}
