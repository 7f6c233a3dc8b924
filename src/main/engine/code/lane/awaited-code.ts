import { msg } from '../../../../shared/messages/en/code.ts'
import type { Text } from '../../../../shared/messages/message.ts'
import { codeOfStep, flowCode } from '../../../../shared/task/code.ts'
import { settableBy } from '../../../../shared/task/code/code-mentions.ts'
import { fieldOwner } from '../../../../shared/task/expressions/field-names.ts'
import { providedValues } from '../../../../shared/task/steps/code-values.ts'
import type { StepSpec } from '../../../../shared/task/task.ts'
import type { CompiledSteps } from '../../iteration/compile-steps.ts'
import type { CodeUser } from '../code-user.ts'
import type { StepsWorkload } from '../../../../shared/task/workload.ts'

/**
 * `auth` and the headers for all steps are left out until code has set their values. Once each script that could set one has
 * had its turn, the value is missing like one that a step could not extract, and the step of the last script fails.
 */

/** `shared`, or the scripts on one side of a step, such as `3 after`. Code of the flow counts as `before`. */
export type Turn = 'shared' | `${number} ${'before' | 'after'}`

interface Awaited {
  place: number
  /** Of the scripts that could set it. */
  turns: readonly Turn[]
  failure: Text
}

/** Returns a function to be called when scripts have ended without an exception. It gives the failure of their step. */
export function compileAwaitedCode(
  spec: StepsWorkload,
  { steps, names }: CompiledSteps,
): (user: CodeUser, turn: Turn) => Text | null {
  const provided = providedValues(spec)
  const all = [...new Set(steps.flatMap(({ awaits }) => awaits))]
    .filter((place) => !provided.includes(fieldOwner(names[place]!)))
    .map((place): Awaited => {
      const name = names[place]!
      return { place, turns: turnsOf(spec, fieldOwner(name)), failure: msg('code.neverCame', { name }) }
    })
  if (all.length === 0) return () => null
  return (user, turn) => {
    // By value: the turns that are still to come, or null once the user has had it.
    const left = user.once('awaited', () => all.map(({ turns }): Set<Turn> | null => new Set(turns)))
    let found: Text | null = null
    for (const [i, { place, turns, failure }] of all.entries()) {
      const waiting = left[i]
      if (waiting == null) continue
      if ((user.variables.get(place) ?? user.variables.problemOf(place)) !== null) left[i] = null
      else if (waiting.delete(turn) && waiting.size === 0) {
        left[i] = new Set(turns.filter((one) => one === turn || isRepeated(spec, one)))
        found ??= failure
      }
    }
    return found
  }
}

function isRepeated({ steps }: { steps: StepSpec[] }, turn: Turn): boolean {
  return turn !== 'shared' && steps[parseInt(turn)]?.once === undefined
}

function turnsOf(spec: StepsWorkload, name: string): Turn[] {
  const shared = spec.code?.shared ?? ''
  const maySet = (text: string): boolean => settableBy({ code: { shared, before: text }, onlyReached: true })(name)
  const ofSteps = spec.steps.flatMap(({ once }, i) =>
    (['before', 'after'] as const)
      .filter((side) => (once ?? 'user') === 'user' && codeOfStep(spec, i, side).some(({ text }) => maySet(text)))
      .map((side): Turn => `${i} ${side}`),
  )
  const ofFlow = flowCode(spec).flatMap(({ place }, i): Turn[] =>
    maySet(place.text) ? [`${spec.steps.length + i} before`] : [],
  )
  // What only the setup or shared code can set must be there when that has run.
  return ofSteps.length + ofFlow.length > 0 ? [...ofSteps, ...ofFlow] : ['shared']
}
