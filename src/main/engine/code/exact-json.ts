import { isRoundedInteger, parseExactly, rawJSON } from '../../../shared/long-numbers.ts'
import { ScriptCall } from './script-call.ts'

/** JSON for code. A whole number that a `number` would round, usually an id, is a `BigInt`, and is written with its digits. */

type Reviver = (this: unknown, key: string, value: unknown, context?: { source?: string }) => unknown

const LONG_INTEGER = /(?:^|[:,[])\s*(-?\d{16,})\s*(?=[,}\]]|$)/g

/** False for most texts with long digits too, such as times in µs. They are spared the slow way of parsing. */
function hasUnsafeInteger(json: string): boolean {
  return /\d{16}/.test(json) && json.matchAll(LONG_INTEGER).some(([, digits]) => !Number.isSafeInteger(Number(digits)))
}

/** What `JSON.parse` must be given for this text. Scripts of other tools round, as they do there. */
export function reviverFor(json: string, own?: unknown): Reviver | undefined {
  const given = typeof own === 'function' ? (own as Reviver) : undefined
  if (ScriptCall.latest?.keepsTypes !== true || !hasUnsafeInteger(json)) return given
  return function (key, value, context) {
    const exact = isRoundedInteger(value, context?.source ?? '') ? BigInt(context!.source!) : value
    return given === undefined ? exact : given.call(this, key, exact, context)
  }
}

/** `JSON.parse` for the running script. */
export function parseForCode(json: string, reviver?: unknown): unknown {
  return JSON.parse(json, reviverFor(json, reviver))
}

/** The value for a text that has the type JSON. @param keepsTypes see `Habits`. Otherwise a long number stays a text. */
export function valueOfJson(json: string, keepsTypes: boolean): unknown {
  try {
    const value: unknown = keepsTypes && hasUnsafeInteger(json) ? parseExactly(json, BigInt) : JSON.parse(json)
    return !keepsTypes && typeof value === 'number' && String(value) !== json ? json : value
  } catch {
    return json
  }
}

/** Lets `JSON.stringify` write a `BigInt` as a number, in the whole thread. So libraries do it too. */
export function writeBigIntsAsNumbers(): void {
  Object.defineProperty(BigInt.prototype, 'toJSON', {
    value(this: bigint): object {
      return rawJSON(String(this))
    },
    writable: true,
    configurable: true,
  })
}
