import { AppError, problem, type Problem } from './errors.ts'
import { msg } from './messages/en/common.ts'
import { messageOfField, type Text } from './messages/message.ts'

/**
 * How deep and how large a document may be. Each reader counts while it reads, and stops at the first part that is too
 * much: `json-text.ts`, `yaml-document.ts`, `plain-input.ts`, and `xml.ts` for JMeter.
 */

export interface InputLimits {
  /** Levels of objects and lists. */
  depth: number
  /** Objects and lists in all. */
  collections: number
  /** What to do with a document that has more of them. */
  ifTooLarge?: Text
}

/** Tasks, environments, settings and the input of the API. */
export const TASK_LIMITS: InputLimits = { depth: 64, collections: 50_000, ifTooLarge: msg('input.keepDataInFiles') }
/** Files of other tools. */
export const IMPORT_LIMITS: InputLimits = { depth: 200, collections: 5_000_000, ifTooLarge: msg('file.exportLess') }
/** The elements of XML take more memory than the objects of JSON. */
export const XML_LIMITS: InputLimits = { ...IMPORT_LIMITS, collections: 2_000_000 }
/** A result holds a task, and grows with the length of its run. */
export const RESULT_LIMITS: InputLimits = { depth: 200, collections: Infinity }
/** A line of a data file. A deeper one could not be written again. */
export const ROW_LIMITS: InputLimits = { depth: 1000, collections: Infinity }

/** The text of a task file, in characters. The largest script, data and body fit into it together. */
export const MAX_TASK_TEXT = 2 ** 26

/** Levels of an HTML page. Parsing takes quadratic time in the depth, and browsers stop nesting here too. */
export const MAX_PAGE_DEPTH = 512

/** Readers that explain wrong syntax pass this error on, because it names the true cause. */
export class LimitError extends AppError {
  constructor(excess: Problem) {
    super('bad-input', messageOfField(excess, 'message'), { hint: messageOfField(excess, 'hint')!, problems: [excess] })
  }
}

export function tooDeep({ depth }: InputLimits, path = ''): Problem {
  return problem(path, msg('input.tooDeep', { most: depth.toLocaleString('en') }), msg('input.nestLess'))
}

export function tooLarge({ collections, ifTooLarge }: InputLimits, path = ''): Problem {
  return problem(path, msg('input.tooManyValues', { most: collections.toLocaleString('en') }), ifTooLarge)
}
