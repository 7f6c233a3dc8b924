import { parseDateFormat } from '../../../shared/task/expressions/date-format.ts'
import type { Generated } from '../../../shared/task/expressions/generated-values.ts'

/**
 * Random values depend only on the seed of their variable and the number of the iteration, so every node makes the same
 * ones.
 */

/** A variable of a request; returns its value in iteration n (1, 2, …). */
export interface VariableValue {
  text(n: number): string
}

const DIGITS = '0123456789'
const LETTERS_AND_DIGITS = `ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz${DIGITS}`
/** How many characters are derived from one random number. Its 53 bits are enough to avoid bias. */
const CHARACTERS_PER_NUMBER = 6

export function randomValue(
  variable: Extract<Generated, { kind: 'int' | 'pick' | 'string' | 'digits' }>,
  seed: number,
): VariableValue {
  switch (variable.kind) {
    case 'int': {
      const { from, to, digits = 0 } = variable
      return { text: (n) => String(from + Math.floor(seededRandom(seed, n) * (to - from + 1))).padStart(digits, '0') }
    }
    case 'pick': {
      const { values } = variable
      return { text: (n) => values[Math.floor(seededRandom(seed, n) * values.length)]! }
    }
    case 'string':
      return randomText(variable.length, [...(variable.characters ?? LETTERS_AND_DIGITS)], seed)
    case 'digits':
      return randomText(variable.length, DIGITS.split(''), seed)
  }
}

function randomText(length: number, characters: readonly string[], seed: number): VariableValue {
  return {
    text(n) {
      let text = ''
      let random = 0
      for (let i = 0; i < length; i++) {
        if (i % CHARACTERS_PER_NUMBER === 0) random = seededRandom(seed ^ Math.imul(i, 0xc2b2ae35), n)
        random *= characters.length
        const index = Math.floor(random)
        text += characters[index]!
        random -= index
      }
      return text
    },
  }
}

/** A version 4 UUID (RFC 9562). Unlike `randomUUID`, it is determined by the seed and the iteration number. */
export function randomUuid(seed: number): VariableValue {
  return {
    text(n) {
      const digits = [1, 2, 3].map((part) => {
        const random = seededRandom(seed ^ Math.imul(part, 0xc2b2ae35), n)
        return Math.floor(random * 2 ** 48)
          .toString(16)
          .padStart(12, '0')
      })
      const hex = digits.join('')
      const variant = (8 + (parseInt(hex[16]!, 16) & 3)).toString(16)
      return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-4${hex.slice(13, 16)}-${variant}${hex.slice(17, 20)}-${hex.slice(20, 32)}`
    },
  }
}

/** The current time plus a fixed or random offset. @param now returns the current time, ms since 1970. */
export function dateValue(
  { fromMs, toMs, stepMs, format }: Extract<Generated, { kind: 'date' }>,
  seed: number,
  now: () => number,
): VariableValue {
  const parsed = parseDateFormat(format)
  const write = parsed.ok ? parsed.format : String
  const distances = (toMs - fromMs) / stepMs + 1
  return {
    text(n) {
      const steps = distances === 1 ? 0 : Math.floor(seededRandom(seed, n) * distances)
      return write(now() + fromMs + steps * stepMs)
    },
  }
}

/**
 * The number that seeds the random values of one request of an iteration, so that a repeated step gets new values.
 * @param turn number of requests before it in the flow. Negative for those that are repeated outside of it.
 */
export function numberInTurn(n: number, turn: number): number {
  // Above 2 ** 53, neighbouring iterations would get the same number.
  return n + (turn % 2 ** 11) * 2 ** 42 + Math.trunc(turn / 2 ** 11) * 2 ** 34
}

export function turnOf(number: number): number {
  return Math.floor(number / 2 ** 42)
}

/**
 * A random number in [0, 1) with 53 bits that depends only on seed and iteration number, so that it is the same on
 * every node.
 */
export function seededRandom(seed: number, n: number): number {
  const high = mix(seed ^ mix(n >>> 0) ^ Math.imul(Math.floor(n / 4_294_967_296) + 1, 0x85ebca6b))
  const low = mix(high ^ 0x68e31da4 ^ (n >>> 0))
  return ((high >>> 5) * 67_108_864 + (low >>> 6)) / 9_007_199_254_740_992
}

/** The finaliser of MurmurHash3: changing one bit of the input changes half of the output bits on average. */
function mix(value: number): number {
  let h = value | 0
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b)
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35)
  return (h ^ (h >>> 16)) >>> 0
}
