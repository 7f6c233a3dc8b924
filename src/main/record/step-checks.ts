import type { ReviewStep } from '../../shared/contract/recording.ts'
import { forAnyItem, type ListedItem } from './listed-items.ts'
import { formAnsweredBy, type Proposal } from './proposed-checks.ts'
import { lacksBody, sendsLogin, type Step } from './traffic/recorded-step.ts'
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
  /** The indexes of the steps that the task does not have. */
  dropped: ReadonlySet<number>
}

/** The checks of each step. Their ids do not depend on the choices. */
export function chosenChecks(
  { steps, proposals, saved }: { steps: readonly Step[]; proposals: readonly Proposal[][]; saved: Saved },
  { checksOff, checksOn, used, anyItems, dropped }: CheckChoices,
): Pick<ReviewStep, 'checks' | 'unproven' | 'lacksBody'>[] {
  const login = steps.findIndex((step, i) => sendsLogin(step) && !dropped.has(i))
  const isSaved = (text: string): boolean =>
    used.has(`draw.${text}`) &&
    saved.texts.some(({ name, write }) => name === text && !dropped.has(steps.indexOf(write)))
  const chosen = steps.map((_, i) => {
    if (dropped.has(i)) return { checks: [] }
    // What a dropped step would have brought about cannot be checked.
    const canHold = ({ kind }: Proposal): boolean =>
      kind === 'loggedIn' ? login >= 0 && login <= i : !dropped.has(formAnsweredBy(steps, i))
    const items = anyItems.filter(({ step }) => steps.indexOf(step) <= i)
    const all = [
      ...proposals[i]!.map((proposal) => (canHold(proposal) ? forAnyItem(proposal, items) : null)),
      ...saved.checks[i]!.map(({ text, isProof: __, ...proposal }) => (isSaved(text) ? proposal : null)),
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
    if (dropped.has(i)) return chosen[i]!
    const unproven = whyUnproven(step, saved, chosen, used)
    return { ...chosen[i]!, ...(unproven && { unproven }), ...(lacksBody(step) && { lacksBody: true as const }) }
  })
}
