import { isSame } from '../../plain-input.ts'
import { fieldOwner } from '../expressions/field-names.ts'
import { variablesOf } from '../expressions/template-text.ts'
import { writtenHeaderName } from '../request/header-name.ts'
import type { StepSpec, TaskSpec } from '../task.ts'
import { valuesOfAuth } from './auth-values.ts'
import { namesSetBy } from './code-mentions.ts'
import { codeValues } from './code-values.ts'
import { extractedByStepsBefore, extractedIn, type Order } from './extracted-before.ts'
import { lastingValues } from './steps.ts'
import { keepsUsers } from './user-rows.ts'

/** Which steps send `auth` and the headers for all steps, if these need values of steps, of the flow or of code. */

/** `sometimes`: whenever the values are there. With `always`, the step fails without them. */
export type Sending = 'always' | 'sometimes' | 'never'

export interface Awaiting {
  /** By step. */
  sendings: Sending[]
  /** Values that a user keeps for its next iteration, because no step comes after them in their own. */
  kept: string[]
}

type Workload = Order & Pick<TaskSpec, 'load' | 'setupValues'>
type Header = readonly [name: string, value: string | string[]]

/** Steps before the login that provides a token are sent without `auth`, and so are steps with one of their own. */
export function awaitingOfAuth(spec: TaskSpec): Awaiting {
  return awaitingOf(spec, valuesOfAuth(spec.auth).map(fieldOwner), codeValues(spec), ({ auth }) => auth === undefined)
}

/** The same before and after the header has been moved into the requests. @param ofCode values that code may set. */
export function awaitingOfHeader(spec: Workload, [name, value]: Header, ofCode: readonly string[]): Awaiting {
  return awaitingOf(spec, valuesOfHeader(value), ofCode, ({ request: { headers }, auth }) => {
    const own = writtenHeaderName(headers, name)
    if (own !== undefined) return isSame(headers[own], value)
    return auth === undefined || name.toLowerCase() !== 'authorization'
  })
}

export function valuesOfHeader(value: Header[1]): string[] {
  return [value]
    .flat()
    .flatMap(variablesOf)
    .flatMap((one) => (one.kind === 'step' ? fieldOwner(one.name) : []))
}

function awaitingOf(
  spec: Workload,
  names: readonly string[],
  ofCode: readonly string[],
  wants: (step: StepSpec) => boolean,
): Awaiting {
  const { steps = [], setupValues = {} } = spec
  const needed = names.filter((name) => ofCode.includes(name) || !Object.hasOwn(setupValues, name))
  if (needed.length === 0) return { sendings: steps.map((step) => (wants(step) ? 'always' : 'never')), kept: [] }
  const lasting = lastingValues(steps)
  const repeated = steps.filter(({ once }) => once === undefined)
  const before = extractedByStepsBefore(spec, [])
  const sendingsWith = (kept: readonly string[]): Sending[] =>
    steps.map((step, i) => {
      if (!wants(step) || needed.some((name) => isExpiredAt(steps, i, name))) return 'never'
      const { step: known = [], maybe = [] } = before[i]!
      // The last iteration of a user may have ended anywhere.
      const certain = step.once === 'leave' ? [...lasting, ...lastingValues(steps.slice(0, i), ['leave'])] : known
      if (needed.every((name) => certain.includes(name))) return 'always'
      const possible = [...known, ...maybe, ...ofCode, ...(step.once === undefined ? kept : [])]
      return needed.every((name) => possible.includes(name)) ? 'sometimes' : 'never'
    })
  const sendings = sendingsWith([])
  const isSent = steps.some(({ once }, i) => once === undefined && sendings[i] !== 'never')
  if (isSent || !keepsUsers(spec.load)) return { sendings, kept: [] }
  const kept = extractedIn(repeated).filter((name) => needed.includes(name) && !lasting.includes(name))
  return { sendings: sendingsWith(kept), kept }
}

/** A refresh does not send the token that it is about to replace. */
function isExpiredAt(steps: readonly StepSpec[], at: number, name: string): boolean {
  if (steps[at]!.once !== 'refresh') return false
  const renews = (step: StepSpec): boolean =>
    step.once === 'refresh' && [...extractedIn([step]), ...namesSetBy({ steps: [step] })].includes(name)
  return steps.findIndex(renews) >= at
}
