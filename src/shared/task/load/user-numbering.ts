/** What a scenario must know of the others to number the users that it adds, see `user-numbers.ts`. */
export interface UserNumbering {
  /** The planned users of each scenario that can add users, otherwise 0. */
  counts: number[]
  index: number
  /** The highest number of a planned user. */
  planned: number
  /** Only if other scenarios of a script have some of its users, before or after it. */
  reuse?: UserReuse
  /** Only if a rate of a script can have more users than it has at the start. Replaces `ScriptSpec.userOffset`. */
  initial?: InitialNumbers
}

export interface InitialNumbers {
  /** For each scenario. */
  counts: number[]
  offset: number
  highest: number
}

/** The users that a scenario has from its start: those after `offset`. */
interface NumberRange {
  offset: number
  count: number
}

export interface UserReuse extends NumberRange {
  /** The same for all scenarios that are linked by common users. */
  group: number
  groupUsers: number
  groupHasRate: boolean
  earlier: NumberRange[]
}
