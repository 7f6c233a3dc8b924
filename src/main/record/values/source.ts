import { formatExtraction, type Extraction } from '../../../shared/task/expressions/extraction.ts'
import type { JsonKey } from '../traffic/json-leaves.ts'

/** Where a value of a request can come from: an expression that extracts it from an earlier response. */
export interface Source {
  /** Lower is more reliable. Ranks 1 to 4 find the value by its name, 5 and 6 only by the text before it. */
  rank: number
  expression: string
  /** The expression selects a list element by position, so it may find a different element next time. */
  isByPlace?: boolean
  /** For an id that is the only one of its kind in the response: checks whether the same is true of another body. */
  isOnlyIn?: (body: string) => boolean
  /** An expression for a value that the replay has not changed: it yields that value as long as the response has it. */
  staying?: string
  /** The value may be missing from other users' responses. They then send the recorded value. */
  mayBeMissing?: boolean
  /**
   * The value belongs to the user: a field of their own object that the page sends back, or an option that only they
   * have.
   */
  isOwn?: boolean
  /** The value is inside a list element, and the list can be empty for other users. */
  isInList?: boolean
  /** The field refers to another object, such as `feed_id` in an article. */
  isOfOther?: boolean
  /** Set if the value is located by a nearby typed text. `expressionFor` builds the expression for another text. */
  entered?: { text: string; expressionFor: (text: string) => string }
  /** A typed text in the same list element. The source is only valid if the element has this text in the replay too. */
  beside?: { path: JsonKey[]; text: string }
}

/** A text that is searched for in responses. */
export interface Searched {
  text: string
  /** The path of the request that sends the value. */
  path: string
  /** Whether the value looks like a token. Other values are only matched if a fitting name stands next to them. */
  isToken: boolean
  /** The typed texts that vary in each iteration. */
  entered: readonly string[]
  /** Whether the user has entered a text. */
  isEntered: (text: string) => boolean
}

export function source(rank: number, extraction: Extraction): Source {
  return { rank, expression: formatExtraction(extraction) }
}
