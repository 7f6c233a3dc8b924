import type { StepSpec } from '../../../../shared/task/task.ts'
import { filled } from '../fields/filled.ts'

/** How long a request keeps its connection open, as typed. Without `hold`, it does not. */
export interface HoldForm {
  hold?: string | undefined
  maxSilence?: string | undefined
}

export type HoldKind = 'off' | 'time' | 'end' | 'background'

const FIRST_TIME = '30s'

export function holdKind({ hold }: HoldForm): HoldKind {
  return hold === undefined ? 'off' : hold === 'end' || hold === 'background' ? hold : 'time'
}

/** The choices of a step in this section. A login that lasted until the end would leave no time for the other steps. */
export function holdKindsOf(section: StepSpec['once'] | 'iterations'): HoldKind[] {
  if (section === 'iterations') return ['off', 'time', 'end', 'background']
  return section === 'user' ? ['off', 'time', 'background'] : ['off']
}

export function setHoldKind(form: HoldForm, kind: HoldKind): void {
  if (kind !== holdKind(form)) form.hold = kind === 'off' ? undefined : kind === 'time' ? FIRST_TIME : kind
}

/** The longest silence is kept while nothing is held, but not sent to the parser. */
export function holdInput({ hold, maxSilence = '' }: HoldForm): HoldForm {
  return hold === undefined ? {} : { hold, ...filled({ maxSilence }) }
}
