import { plainInput } from '../plain-input.ts'
import { defined, isRecord, mapStrings } from '../records.ts'
import { MASK } from '../task/masking.ts'
import { parseTaskSpec } from '../task/schema/task-schema.ts'
import type { ParseResult, ScenarioSpec, StepSpec, TaskSpec } from '../task/task.ts'
import { valuesOf, type Environment } from './environment.ts'
import { fillHosts, hasHostVariable, withSharedRequests } from './host-variables.ts'
import { objectFields, type Fields } from './task-urls.ts'
import { undefinedVariables, withValues, type VariableKind } from './variables.ts'
import { hasScenarios, namedScenarios } from '../task/parts.ts'

/** Stands for a secret while a task is checked. It is valid as a host too. */
const UNKNOWN = 'localhost'

/**
 * Parses a task that is to be saved. Unlike with `parseTaskSpec`, variables can name a server, and need no value in the
 * task if an environment has one. The result keeps these variables; `applyEnvironment` makes it ready to run.
 */
export function parseWrittenTask(input: unknown, environments: readonly Environment[] = []): ParseResult<TaskSpec> {
  const complete = parseTaskSpec(input)
  if (complete.ok) return complete
  const plain = plainInput(input)
  if (!plain.ok || !isRecord(plain.value)) return complete
  const written = plain.value
  const examples = exampleValues(environments)
  const added: Record<VariableKind, Fields> = { vars: {}, env: {} }
  for (const [kind, name] of undefinedVariables(written)) if (examples.has(name)) added[kind][name] = examples.get(name)
  // Monitors keep the variables in their hosts, so they are checked with the values of the task.
  for (const [kind, name] of undefinedVariables({ monitors: written['monitors'] }))
    if (objectFields(written[kind])[name] === '' && examples.has(name)) added[kind][name] = examples.get(name)
  const forHosts = (kind: VariableKind): Fields =>
    Object.fromEntries(
      Object.entries(objectFields(written[kind]))
        .filter(([name, value]) => value === MASK || (value === '' && examples.has(name)))
        .map(([name]) => [name, examples.get(name) ?? UNKNOWN]),
    )
  const parsed = parseTaskSpec(fillHosts(withValues(written, added), { env: forHosts('env'), vars: forHosts('vars') }))
  if (!parsed.ok) return parsed
  const spec = withWrittenUrls(parsed.value, written)
  const own = (kind: VariableKind): Record<string, string> | undefined => {
    const entries = Object.entries(spec[kind] ?? {}).flatMap(([name, value]): [string, string][] => {
      if (!Object.hasOwn(added[kind], name)) return [[name, value]]
      return Object.hasOwn(objectFields(written[kind]), name) ? [[name, '']] : []
    })
    return entries.length === 0 ? undefined : Object.fromEntries(entries)
  }
  return { ...parsed, value: defined<TaskSpec>({ ...spec, vars: own('vars'), env: own('env') }) }
}

/** A value for each variable of the environments. An empty one is used only if there is no other. */
function exampleValues(environments: readonly Environment[]): Map<string, string> {
  const secrets = environments.flatMap(({ secrets = [] }) => secrets.map((name) => [name, UNKNOWN] as const))
  const values = environments.toReversed().flatMap((one) => Object.entries(valuesOf(one)))
  return new Map([...values, ...secrets, ...values.filter(([, value]) => value !== '')])
}

type Part = Pick<ScenarioSpec, 'request' | 'steps' | 'auth'> & Pick<StepSpec, 'postman'> & Pick<TaskSpec, 'scenarios'>

/** Puts the URLs with variables in their host back into a task, a scenario or a step. */
function withWrittenUrls<T extends Part>(part: T, written: Fields): T {
  const [{ url }, { tokenUrl }] = [objectFields(written['request']), objectFields(written['auth'])]
  const result: Part = { ...part }
  if (hasHostVariable(url)) result.request = { ...part.request!, url }
  const { url: base } = objectFields(objectFields(written['postman'])['base'])
  if (hasHostVariable(base)) result.postman = { ...part.postman, base: { ...part.postman!.base!, url: base } }
  if (hasHostVariable(tokenUrl))
    result.auth = mapStrings(part.auth!, (text, name) => (name === 'tokenUrl' ? tokenUrl : text))
  if (part.steps !== undefined) {
    // A single request whose server comes from the run has become a step.
    const steps = (written['steps'] ?? [written]) as Fields[]
    result.steps = part.steps.map((step, i) => withWrittenUrls(step, steps[i]!))
    result.request = result.steps[0]!.request
  }
  if (hasScenarios(part)) {
    const writtenScenarios = Object.values(objectFields(written['scenarios'])).map(objectFields)
    const scenarios = namedScenarios(part).map(
      ([name, one], i) => [name, withWrittenUrls(one, withSharedRequests(written, writtenScenarios[i]!))] as const,
    )
    return {
      ...result,
      scenarios: Object.fromEntries(scenarios),
      request: scenarios[0]![1].request ?? part.request!,
    } as T
  }
  return result as T
}
