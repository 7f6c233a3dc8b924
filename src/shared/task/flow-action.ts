import type { CodeAction } from './code.ts'

/** A part of a flow that contains no steps. Its user keeps the value, `{{step.NAME}}`, for its later iterations. */
export type FlowAction =
  /** Waits for `500ms`, or for a random time such as `1s-3s`. */
  | { pause: string }
  /** Gives a name to a text with variables. */
  | { set: string; value: string }
  /** Adds a text with variables to the end of a list that the user has, such as `step.messages`. */
  | { append: string; value: string }
  | Counter
  /** Adds a text with variables to a queue of this machine, for another user. */
  | { put: string; value: string }
  | Take
  | Moment
  /** Waits for a turn at these `rateLimits`, like a step that names them. */
  | { rateLimit: string | string[] }
  | CodeAction

/** Takes the oldest value of a queue. If none comes within `wait`, the user gives up the rest of its iteration. */
export interface Take {
  take: string
  as: string
  /** Default: 10s. */
  wait?: string
}

/** Waits until a time of the run, which is the same for all users. */
export interface Moment {
  pauseUntil: string
  /** Further moments follow at this interval. */
  every?: string
}

/** Sets a value to its next number. If it holds no number or would pass `to`, it begins again at `from`. */
export interface Counter {
  count: string
  /** Default: 1. */
  from?: number
  /** Default: 1. */
  by?: number
  to?: number
  /** Shorter numbers get leading zeros. */
  digits?: number
  /** All users count together: each iteration owns as many numbers as it can need. */
  shared?: boolean
  /** The number selects the row of this data, from 1. */
  rowOf?: string
}
