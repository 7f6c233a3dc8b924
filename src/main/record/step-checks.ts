import type { ReviewStep } from '../../shared/contract/recording.ts'
import { forAnyItem, type ListedItem } from './listed-items.ts'
import type { Proposal } from './proposed-checks.ts'
import { lacksBody, type Step } from './traffic/recorded-step.ts'
import { whyUnproven, type Saved } from './saved-texts.ts'

/** What the user has chosen in the review, as far as checks depend on it. */
export interface CheckChoices {
  /** Ids of the checks that the user has switched off, or on. */
  checksOff: ReadonlySet<string>
  checksOn: ReadonlySet<string>
  /** The variables that the requests send. */
  used: ReadonlySet<string>
  /** The lists of which the task takes any item. */
  anyItems: readonly ListedItem[]
}

/** The checks of each step. Their ids do not depend on the choices. */
export function chosenChecks(
  { steps, proposals, saved }: { steps: readonly Step[]; proposals: readonly Proposal[][]; saved: Saved },
  { checksOff, checksOn, used, anyItems }: CheckChoices,
): Pick<ReviewStep, 'checks' | 'unproven' | 'lacksBody'>[] {
  const chosen = steps.map((_, i) => {
    const items = anyItems.filter(({ step }) => steps.indexOf(step) <= i)
    const all = [
      ...proposals[i]!.map((proposal) => forAnyItem(proposal, items)),
      ...saved.checks[i]!.map(({ text, isProof: __, ...proposal }) => (used.has(`draw.${text}`) ? proposal : null)),
    ]
    const checks = all.flatMap((proposal, n) => {
      const id = `${i}-${n}`
      return proposal === null
        ? []
        : { ...proposal, id, isOn: proposal.canFailUnderLoad ? checksOn.has(id) : !checksOff.has(id) }
    })
    return { checks }
  })
  return steps.map((step, i) => {
    const unproven = whyUnproven(step, saved, chosen, used)
    return { ...chosen[i]!, ...(unproven && { unproven }), ...(lacksBody(step) && { lacksBody: true as const }) }
  })
}
