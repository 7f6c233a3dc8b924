import type { KnownNames } from '../expressions/template-text.ts'
import type { StepSpec, TaskSpec } from '../task.ts'
import { codeValues } from '../steps/code-values.ts'
import { valuesInFlow } from '../steps/flow-problems.ts'
import { assignedValues } from '../steps/flow.ts'
import { lastingValues } from '../steps/steps.ts'

export function extractedIn(steps: readonly StepSpec[]): string[] {
  return steps.flatMap(({ extract }) => Object.keys(extract ?? {}))
}

export type Order = Pick<TaskSpec, 'steps' | 'stepOrder' | 'flow' | 'code'>

/** The values that each step can use. Code may set its values at any time, so all steps can use them. */
export function extractedBefore(spec: Order): Pick<KnownNames, 'step' | 'maybe'>[] {
  const ofCode = codeValues(spec)
  return extractedByStepsBefore(spec, ofCode).map((names) => ({
    ...names,
    step: [...new Set([...(names.step ?? []), ...ofCode])],
  }))
}

export function extractedByStepsBefore(
  { steps = [], stepOrder, flow }: Order,
  ofCode: readonly string[],
): Pick<KnownNames, 'step' | 'maybe'>[] {
  const lasting = lastingValues(steps)
  const values = flow === undefined ? null : valuesInFlow(flow, steps, ofCode)
  return steps.map(({ name, once, cleanup }, i) => {
    const before = steps.slice(0, i)
    if (once === 'user') return { step: [...lastingValues(steps, ['setup']), ...lastingValues(before, ['user'])] }
    if (once === 'refresh') return { step: [...lasting, ...lastingValues(before, ['refresh'])] }
    if (once === 'leave') {
      const ofIteration = extractedIn(steps.filter((step) => step.once === undefined))
      return { step: [...lasting, ...ofIteration, ...assignedValues(flow), ...lastingValues(before, ['leave'])] }
    }
    if (once === 'setup') return { step: lastingValues(before, ['setup']) }
    if (once === 'teardown')
      return { step: [...lastingValues(steps, ['setup']), ...lastingValues(before, ['teardown'])] }
    if (stepOrder === 'weighted') return { step: lasting }
    if (values === null) return { step: [...lasting, ...extractedIn(before.filter((step) => step.once === undefined))] }
    const known = values.get(name)
    // A step that the flow never executes is reported elsewhere. Here it may use all values, to avoid more problems.
    if (known === undefined) return { step: extractedIn(steps) }
    // A cleanup step is skipped without its values.
    return cleanup ? { step: [...known.sometimes] } : { step: [...known.always], maybe: [...known.sometimes] }
  })
}
