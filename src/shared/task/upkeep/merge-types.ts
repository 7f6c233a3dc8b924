import { texts, type Text, type Translatable } from '../../messages/message.ts'
import type { TaskSpec } from '../task.ts'

/** Where in a task a recording goes. `scenario` is left out for a task without scenarios. */
export type Destination =
  /** A further scenario with the load of the recorded task. `firstName` is for the steps of a task without scenarios. */
  | { as: 'scenario'; name: string; firstName?: string }
  /** Further steps after one of `placesIn`. Null: at the start. Default: at the end. */
  | { as: 'steps'; scenario?: string; after?: string | null }
  /** The new version of the steps. A transaction without a choice gets its `choice`. */
  | { as: 'version'; scenario?: string; choices?: TransactionChoices }

/**
 * `new`: as in the recording, with the values that the task has. `recorded`: also with the fixed values of the recording.
 * `old`: as in the task. `remove`: the task goes without it.
 */
export const TRANSACTION_CHOICES = ['new', 'recorded', 'old', 'remove'] as const
export type TransactionChoice = (typeof TRANSACTION_CHOICES)[number]

/** By the `id` of a {@link TransactionChange}. */
export type TransactionChoices = Readonly<Record<string, TransactionChoice>>

/** A sentence for the tester. Screens translate its field `text`. */
export interface MergeNote extends Translatable {
  text: string
  /** Something of the tester's is lost, or the task may not do what they expect. */
  isWarning?: true
}

/** How a transaction of a task, or a step outside of all transactions, compares with a new recording. */
export interface TransactionChange {
  /** Its name, with a number if several have that name. */
  id: string
  /** As in the task, if the task has it. */
  name: string
  state: 'same' | 'changed' | 'new' | 'gone'
  /** What differs, such as "POST /issues sends a new field severity". For `new` and `gone`: its requests. */
  details: MergeNote[]
  /** Values that stay as in the task, although the recording has others. The tester may have chosen them. */
  otherValues: MergeNote[]
  choices: TransactionChoice[]
  /** The proposed one. */
  choice: TransactionChoice
}

export interface Merged {
  /** Valid, if both tasks were. */
  task: TaskSpec
  notes: MergeNote[]
}

/**
 * What the site has answered in the recording, by the name of the recorded step. It shows which checks and extractions
 * of the task no longer fit. Null: not known.
 */
export interface RecordedResponses {
  holds(step: string, check: string): boolean | null
  finds(step: string, extraction: string): boolean | null
  /** The recorded text of a variable, such as `draw.title`. */
  textOf(variable: string): string | null
}

export function noteOf(text: Text): MergeNote {
  return texts({ text })
}

export function warningNote(text: Text): MergeNote {
  return { ...texts({ text }), isWarning: true }
}
