import type { RecordedResponses } from '../../shared/task/upkeep/merge-types.ts'
import type { DrawnValues } from './values/drawn-values.ts'
import { holds } from './proposed-checks.ts'
import type { Answer } from './traffic/recorded-request.ts'
import { isAsRecorded, type Step } from './traffic/recorded-step.ts'
import { extracted } from './values/sources.ts'

/** A check reads only the start of a longer response, characters. */
const MAX_BODY = 1_000_000

/**
 * Tries the checks and extractions of an older task on the responses of a recording and of its replay. One of the two is
 * enough, because they can depend on the user.
 * @param names of the steps.
 */
export function recordedResponses(
  { steps, drawn, texts }: { steps: readonly Step[]; drawn: DrawnValues; texts: ReadonlyMap<string, string> },
  names: readonly string[],
): RecordedResponses {
  const tried = (name: string, expression: string, passes: (answer: Answer) => boolean): boolean | null => {
    const step = steps[names.indexOf(name)]
    if (step === undefined || expression.includes('{{')) return null
    const { response, isShortened } = step.request
    if ([response, ...(isAsRecorded(step) ? [step.live!] : [])].some(passes)) return true
    if (expression.startsWith('header ')) return false
    // The browser has not kept every body, and a cookie may come from an earlier response.
    const isWhole = response.body !== '' && isShortened !== true && response.body.length <= MAX_BODY
    return isWhole && /^(?:\$|(?:body|css|xpath|input|meta) )/.test(expression) ? false : null
  }
  return {
    holds: (step, check) => tried(step, check, (answer) => holds(check, answer)),
    finds: (step, expression) =>
      / or (?:keep|".*")$/.test(expression) || tried(step, expression, (one) => extracted(one, expression) !== null),
    textOf: (variable) => {
      const [group, name = ''] = variable.split('.')
      return (group === 'draw' ? drawn.recorded(name) : group === 'vars' ? texts.get(name) : '') || null
    },
  }
}
