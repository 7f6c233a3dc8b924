import { isRecord } from '../../records.ts'
import { hasStepCode } from '../code.ts'
import type { TaskSpec } from '../task.ts'
import { assignedValues, loopValues } from './flow.ts'

type Workload = { [Field in 'steps' | 'flow' | 'code' | 'auth' | 'headers' | 'checks']?: TaskSpec[Field] | undefined }

const STEP_VALUE = /\bstep\.([A-Za-z_][\w-]*)/g
const IN_BRACES = /\{\{.*?\}\}/gs

/**
 * The names of the values `{{step.NAME}}` that only code can provide. Which names code sets is not known before it runs,
 * so these are all that the task uses, and that nothing else provides.
 */
export function codeValues(spec: Workload): string[] {
  if (!hasStepCode(spec)) return []
  const { steps = [], flow, auth, headers, checks } = spec
  const templates = textsIn([steps.map(({ before: _, after: __, ...step }) => step), auth, headers, checks])
  const used = [...templates.flatMap((text) => text.match(IN_BRACES) ?? []), ...textsIn(flow)]
  const provided = new Set([
    ...steps.flatMap(({ extract = {} }) => Object.keys(extract)),
    ...loopValues(flow),
    ...assignedValues(flow),
  ])
  const names = used.flatMap((text) => [...text.matchAll(STEP_VALUE)].map(([, name]) => name!))
  return [...new Set(names)].filter((name) => !provided.has(name))
}

function textsIn(value: unknown): string[] {
  if (typeof value === 'string') return [value]
  return Array.isArray(value) || isRecord(value) ? Object.values(value).flatMap(textsIn) : []
}
