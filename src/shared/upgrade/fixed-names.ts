import { isRecord, ofEach } from '../records.ts'
import { hasVariables } from '../task/expressions/template-text.ts'
import { workloadsIn } from '../task/scenarios/scenarios.ts'
import { hasUrlAsName, withoutVariables } from '../task/schema/rules/unreplaced-braces.ts'
import { transactionsIn } from '../task/steps/flow.ts'
import type { ScenarioSpec, TaskSpec } from '../task/task.ts'
import { knownNames } from '../task/values/template-problems.ts'
import { mapTaskAndScenarios, taskAndScenarios } from '../task/parts.ts'

type Part = Pick<Partial<ScenarioSpec>, 'steps' | 'flow' | 'thresholds' | 'tags'>

/** The fields of a flow that hold the names of steps and transactions. */
const NAMING = new Set(['flow', 'do', 'else', 'parallel', 'transaction'])

/**
 * In format 1, names and tags could contain variables, which were shown as they were written. Now these refuse a run, so
 * they lose a pair of braces: `Order {{seq}}` becomes `Order {seq}`.
 */
export function withFixedNames(spec: TaskSpec): TaskSpec {
  const parts: Part[] = taskAndScenarios(spec)
  // The names of an import are those of its file.
  const isOwn = spec.imported === undefined
  const labels = parts.flatMap(({ steps = [], flow = [] }) => [
    ...steps.map(({ name }) => name),
    ...transactionsIn(flow),
  ])
  const fixed = (label: string): string =>
    workloadsIn(spec).reduce(
      (name, one) => withoutVariables(name, { ...knownNames(one.spec), env: null, hasAnyStep: true }),
      label,
    )
  const renamed = new Map<string, string>()
  for (const label of new Set(isOwn ? labels.filter(hasVariables) : [])) {
    const base = fixed(label)
    if (base === label) continue
    let name = base
    for (let n = 2; labels.includes(name); n++) name = `${base} ${n}`
    labels.push(name)
    renamed.set(label, name)
  }
  const named = (name: string): string => renamed.get(name) ?? name
  const inFlow = (value: unknown, key: string): unknown => {
    if (typeof value === 'string') return NAMING.has(key) ? named(value) : value
    if (Array.isArray(value)) return value.map((one) => inFlow(one, key))
    return isRecord(value) ? ofEach(value, inFlow) : value
  }
  // A name with braces stands in quotes, perhaps with the ending of its files or its code.
  const inThreshold = (text: string): string => text.replace(/(?<=^(["'])).*?(?=(?: \((?:files|code)\))?\1:)/, named)
  const changed = <T extends Part>(part: T): T => ({
    ...part,
    ...(part.steps && { steps: part.steps.map((step) => ({ ...step, name: named(step.name) })) }),
    ...(part.flow && { flow: inFlow(part.flow, 'flow') }),
    ...(part.thresholds && { thresholds: part.thresholds.map(inThreshold) }),
    ...(part.tags && {
      tags: ofEach(part.tags, (text) => text.replace(/([{}])\1+/g, hasVariables(text) ? '$1' : '$&')),
    }),
  })
  return {
    ...mapTaskAndScenarios(spec, changed),
    ...(isOwn && hasVariables(spec.name) && !hasUrlAsName(spec) && { name: fixed(spec.name) }),
  }
}
