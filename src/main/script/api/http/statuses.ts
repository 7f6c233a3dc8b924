import type { StatusTest } from '../user/http-settings.ts'

/** What `http.expectedStatuses()` returns: the statuses that count as success. */
export class ExpectedStatuses {
  readonly #statuses: (number | { min: number; max: number })[]

  constructor(statuses: unknown[]) {
    if (statuses.length === 0) throw new Error('http.expectedStatuses() needs a status, for example 200.')
    const wrong = statuses.findIndex((status) => !isStatus(status))
    if (wrong >= 0) {
      throw new Error(
        `Argument ${wrong + 1} of http.expectedStatuses() must be a whole number or { min: 200, max: 299 }.`,
      )
    }
    this.#statuses = statuses as (number | { min: number; max: number })[]
  }

  get test(): StatusTest {
    return (status) =>
      this.#statuses.some((one) => (typeof one === 'number' ? one === status : one.min <= status && status <= one.max))
  }
}

const isExpectedAlways: StatusTest = () => true

/** Reads a `responseCallback`. With null, every status counts as a success. */
export function statusTestOf(callback: unknown): StatusTest {
  if (callback === null || callback === undefined) return isExpectedAlways
  if (callback instanceof ExpectedStatuses) return callback.test
  throw new Error('A responseCallback must be the result of http.expectedStatuses(), or null.')
}

function isStatus(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return Number.isInteger(value)
  const { min, max } = value as { min?: unknown; max?: unknown }
  return Number.isInteger(min) && Number.isInteger(max)
}
