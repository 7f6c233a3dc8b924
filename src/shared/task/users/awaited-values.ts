import { isSame } from '../../plain-input.ts'
import { fieldOwner } from '../expressions/field-names.ts'
import { variablesOf } from '../expressions/template-text.ts'
import { writtenHeaderName } from '../request/header-name.ts'
import type { StepSpec, TaskSpec } from '../task.ts'
import { valuesOfAuth } from '../values/used-values.ts'
import { namesSetBy, settableBy } from '../code/code-mentions.ts'
import { codeValues } from '../steps/code-values.ts'
import { extractedByStepsBefore, extractedIn, type Order } from '../values/extracted-before.ts'
import { isLifecycleStep, lastingValues } from '../steps/steps.ts'
import { keepsUsers } from './user-rows.ts'
import type { Workload } from '../workload.ts'

/** Which steps send `auth` and the headers for all steps, if these need values of steps, of the flow or of code. */

/** `sometimes`: whenever the values are there. With `always`, the step fails without them. */
export type Sending = 'always' | 'sometimes' | 'never'

export interface Awaiting {
  /** By step. */
  sendings: Sending[]
  /** Values that a user keeps for its next iteration, because no step comes after them in their own. */
  kept: string[]
  /** By step: the values that count there only if code has set them, because no step before it extracts them. */
  ofCode: string[][]
}

type Sender = Order & Pick<Workload, 'load' | 'setupValues'>
type Header = readonly [name: string, value: string | string[]]

/** Steps before the login that provides a token are sent without `auth`, and so are steps with one of their own. */
export function awaitingOfAuth(spec: TaskSpec): Awaiting {
  return awaitingOf(spec, valuesOfAuth(spec.auth).map(fieldOwner), codeValues(spec), ({ auth }) => auth === undefined)
}

/** The same before and after the header has been moved into the requests. @param ofCode values that code may set. */
export function awaitingOfHeader(spec: Sender, [name, value]: Header, ofCode: readonly string[]): Awaiting {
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
  spec: Sender,
  names: readonly string[],
  ofCode: readonly string[],
  wants: (step: StepSpec) => boolean,
): Awaiting {
  const { steps = [], setupValues = {} } = spec
  const needed = names.filter((name) => ofCode.includes(name) || !Object.hasOwn(setupValues, name))
  if (needed.length === 0)
    return { sendings: steps.map((step) => (wants(step) ? 'always' : 'never')), kept: [], ofCode: steps.map(() => []) }
  const lasting = lastingValues(steps)
  const repeated = steps.filter(({ once }) => once === undefined)
  const before = extractedByStepsBefore(spec, [])
  const lacking = (i: number, kept: readonly string[]): string[] => {
    const { step: known = [], maybe = [] } = before[i]!
    return needed.filter((name) => ![...known, ...maybe, ...(steps[i]!.once === undefined ? kept : [])].includes(name))
  }
  const sendingsWith = (kept: readonly string[], settable: readonly string[]): Sending[] =>
    steps.map((step, i) => {
      if (!wants(step) || needed.some((name) => isExpiredAt(spec, i, name))) return 'never'
      // The iteration before a logout or a cleanup may have ended anywhere.
      const certain =
        step.once === 'leave' || step.cleanup
          ? [...lasting, ...lastingValues(steps.slice(0, i), ['leave'])]
          : before[i]!.step
      if (needed.every((name) => certain?.includes(name))) return 'always'
      const maySet = (name: string): boolean => settable.includes(name) && isWithinReach(spec, step, name)
      return lacking(i, kept).every(maySet) ? 'sometimes' : 'never'
    })
  const extracted = extractedIn(repeated).filter((name) => needed.includes(name) && !lasting.includes(name))
  const others = ofCode.filter((name) => !extracted.includes(name))
  const isSent = sendingsWith([], others).some((one, i) => steps[i]!.once === undefined && one !== 'never')
  const kept = isSent || !keepsUsers(spec.load) ? [] : extracted
  return { sendings: sendingsWith(kept, ofCode), kept, ofCode: steps.map((_, i) => lacking(i, kept)) }
}

/** Whether a value of code can reach this step. What users set reaches neither the setup nor the teardown. */
function isWithinReach({ steps = [], code }: Sender, step: StepSpec, name: string): boolean {
  if (!isLifecycleStep(step)) return true
  const setters = steps.filter(({ once }) => once === 'setup' || once === step.once)
  return settableBy({ steps: setters, code, onlyReached: true })(name)
}

/** A refresh does not send the token that it is about to replace. */
function isExpiredAt({ steps = [], code }: Sender, at: number, name: string): boolean {
  if (steps[at]!.once !== 'refresh') return false
  // What the task executes around all its steps renews no login.
  const { before: _, after: __, ...ofSteps } = code ?? {}
  const setBy = (step: StepSpec): string[] => namesSetBy({ steps: [step], code: ofSteps, onlyReached: true })
  const renews = (step: StepSpec): boolean =>
    step.once === 'refresh' && [...extractedIn([step]), ...setBy(step)].includes(name)
  return steps.findIndex(renews) >= at
}
