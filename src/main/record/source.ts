import { formatExtraction, type Extraction } from '../../shared/task/extraction.ts'
import type { JsonKey } from './json-leaves.ts'

/** Where a value of a request can come from: an expression that extracts it from an earlier response. */
export interface Source {
  /** Lower is more certain: 1 to 4 name the value, 5 and 6 only describe the text before it. */
  rank: number
  expression: string
  /** The place in a list of several elements, which can begin with others each time. */
  isByPlace?: boolean
  /** For an id without another one of its kind in the response: whether this applies to another body, too. */
  isOnlyIn?: (body: string) => boolean
  /** The value can be missing in the responses to other users, who then send the recorded one. */
  mayBeMissing?: boolean
  /** A field of an object of the user, which the page sends back, or an option that only this user can have. */
  isOwn?: boolean
  /** Within an element of a list, which can be empty for other users. */
  isInList?: boolean
  /** The id of a thing within another one that refers to it, such as `feed_id` in an article. */
  isOfOther?: boolean
  /** For a value beside a text that the user has entered: writes the expression with another text. */
  entered?: { text: string; expressionFor: (text: string) => string }
  /** A text that the user has entered, in the same element of a list: only there, the value is that of the same thing. */
  beside?: { path: JsonKey[]; text: string }
}

/** A text that is searched for in responses. */
export interface Searched {
  text: string
  /** Of the request that sends it. */
  path: string
  /** Only a token is found where nothing names it. */
  isToken: boolean
  /** The texts that the user has entered and that are new each time. */
  entered: readonly string[]
  /** Whether the user has entered a text. */
  isEntered: (text: string) => boolean
}

export function source(rank: number, extraction: Extraction): Source {
  return { rank, expression: formatExtraction(extraction) }
}
