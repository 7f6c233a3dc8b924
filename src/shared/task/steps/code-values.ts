import { joinPath } from '../../plain-input.ts'
import { isRecord } from '../../records.ts'
import { hasStepCode, mapFlowCode } from '../code.ts'
import { EXPRESSIONS } from '../masking.ts'
import type { TaskSpec } from '../task.ts'
import { settableBy } from '../code/code-mentions.ts'
import { assignedValues, loopValues } from './flow.ts'

type WithValues = { [Field in 'steps' | 'flow' | 'code' | 'auth' | 'headers' | 'checks']?: TaskSpec[Field] | undefined }

const STEP_VALUE = /(?<![\w.-])step\.([A-Za-z_][\w-]*)/g
/** In these places, a value is written without braces. */
const FLOW_SUBJECT = /^flow.*\.(?:if|until|while|forEach)$/
const NEAR_VALUE = /\b(?:before|after) step\.\S+/g

/**
 * The names of the values `{{step.NAME}}` that code may provide: all that the task uses, except those that something else
 * provides and no script can set. Whether code has set one shows in the run.
 */
export function codeValues(spec: WithValues): string[] {
  if (!hasStepCode(spec)) return []
  const [provided, maySet] = [providedValues(spec), settableBy(spec)]
  const names = new Set(stepValueUses(spec).map(({ name }) => name))
  return [...names].filter((name) => maySet(name) || !provided.includes(name))
}

/** The names of the values that steps extract, or that the flow sets. */
export function providedValues({ steps = [], flow }: Pick<WithValues, 'steps' | 'flow'>): string[] {
  const extracted = steps.flatMap(({ extract = {} }) => Object.keys(extract))
  return [...extracted, ...loopValues(flow), ...assignedValues(flow)]
}

/** Each use of `{{step.NAME}}` or of one of its fields. */
export function stepValueUses(spec: WithValues): { name: string; path: string }[] {
  return textsWithVariables(spec).flatMap(({ path, text }) => {
    const expressions = [
      ...(text.match(EXPRESSIONS) ?? []).filter((one) => !/^\{\{\s*pm\s/.test(one)),
      ...(FLOW_SUBJECT.test(path) ? text.split(/\s/, 1) : []),
      ...(path.includes('.extract') ? (text.match(NEAR_VALUE) ?? []) : []),
    ]
    return expressions
      .flatMap((one) => [...one.replace(/'[^']*'|"[^"]*"/g, ' ').matchAll(STEP_VALUE)])
      .map(([, name]) => ({ name: name!, path }))
  })
}

/** The texts of a task without scenarios that can use the values of steps. */
export function textsWithVariables({ steps = [], flow, auth, headers, checks }: WithValues): PlacedText[] {
  const ofSteps = steps.map(({ request, extract, auth: own, checks: ownChecks, thinkTime }) => ({
    request,
    extract,
    auth: own,
    checks: ownChecks,
    thinkTime,
  }))
  return placedTextsIn({ steps: ofSteps, flow: mapFlowCode(flow, () => null), auth, headers, checks }, '')
}

interface PlacedText {
  path: string
  text: string
}

function placedTextsIn(value: unknown, path: string): PlacedText[] {
  if (typeof value === 'string') return value.includes('{{') || value.includes('step.') ? [{ path, text: value }] : []
  if (Array.isArray(value)) return value.flatMap((one, i) => placedTextsIn(one, joinPath(path, i)))
  return isRecord(value)
    ? Object.entries(value).flatMap(([name, one]) =>
        [name, one].flatMap((text) => placedTextsIn(text, joinPath(path, name))),
      )
    : []
}
