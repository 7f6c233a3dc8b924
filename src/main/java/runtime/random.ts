import { randomInt, randomUUID } from 'node:crypto'
import { javaClass, objectType, stateOf } from './dispatch.ts'
import { raise, unsupported } from './errors.ts'
import type { Char } from './values.ts'

/** Gives so many random bits, at most 32. */
type Bits = (count: number) => number

const anyBits: Bits = (count) => Math.floor(Math.random() * 2 ** count)
const secureBits: Bits = (count) => randomInt(2 ** count)

/** The generator that the documentation of java.util.Random specifies. */
function seededBits(seed: bigint): Bits {
  const factor = 0x5deece66dn
  let state = seed ^ factor
  return (count) => Number((state = BigInt.asUintN(48, state * factor + 11n)) >> BigInt(48 - count))
}

function below(bits: Bits, bound: number): number {
  if (bound <= 0) raise('IllegalArgumentException', 'bound must be positive')
  if ((bound & -bound) === bound) return Math.floor((bits(31) * bound) / 2 ** 31)
  for (;;) {
    const drawn = bits(31)
    if (drawn - (drawn % bound) + bound <= 2 ** 31) return drawn % bound
  }
}

const nextLong = (bits: Bits): bigint => BigInt.asIntN(64, (BigInt(bits(32)) << 32n) + BigInt(bits(32) | 0))
const nextDouble = (bits: Bits): number => (bits(26) * 2 ** 27 + bits(27)) / 2 ** 53

function checkBounds<T>(bits: Bits, from: T, to: T): void {
  if (bits !== anyBits && bits !== secureBits) unsupported('these bounds for a Random with a seed')
  if (from >= to) raise('IllegalArgumentException', 'bound must be greater than origin')
}

function doubleBetween(bits: Bits, from: number, to: number): number {
  checkBounds(bits, from, to)
  return from + nextDouble(bits) * (to - from)
}

function longBetween(bits: Bits, from: bigint, to: bigint): bigint {
  checkBounds(bits, from, to)
  return from + (BigInt.asUintN(128, (nextLong(bits) << 64n) ^ nextLong(bits)) % (to - from))
}

const intBetween = (bits: Bits, from: number, to: number): number =>
  from + Math.floor(doubleBetween(bits, 0, to - from))

objectType('SecureRandom')
objectType('ThreadLocalRandom')
javaClass('java.util.Random', { 'new(long=): Random': (seed) => (seed === undefined ? anyBits : seededBits(seed)) })
javaClass('java.security.SecureRandom', { 'new(): SecureRandom': () => secureBits })
javaClass('java.util.concurrent.ThreadLocalRandom', { 'current(): ThreadLocalRandom': () => anyBits })
objectType<Bits>('Random').java({
  'nextInt(): int': (bits) => bits(32) | 0,
  'nextInt(int): int': below,
  'nextInt(int, int): int': intBetween,
  'nextLong(): long': nextLong,
  'nextLong(long): long': (bits, to) => longBetween(bits, 0n, to),
  'nextLong(long, long): long': longBetween,
  'nextFloat(): float': (bits) => bits(24) / 2 ** 24,
  'nextDouble(): double': nextDouble,
  'nextDouble(double): double': (bits, to) => doubleBetween(bits, 0, to),
  'nextDouble(double, double): double': doubleBetween,
  'nextBoolean(): boolean': (bits) => bits(1) === 1,
  'nextBytes(byte[]): void': (bits, bytes) => {
    for (let at = 0, drawn = 0; at < bytes.length; at++) bytes[at] = drawn = at % 4 === 0 ? bits(32) : drawn >> 8
  },
})

/** Apache Commons allows equal bounds, but no negative ones. */
function commonsBetween<T extends number | bigint>(between: (bits: Bits, from: T, to: T) => T, from: T, to: T): T {
  if (from < 0) raise('IllegalArgumentException', 'Both range values must be non-negative.')
  return from === to ? from : between(anyBits, from, to)
}

javaClass('org.apache.commons.lang3.RandomUtils', {
  'nextInt(): int': () => below(anyBits, 2 ** 31 - 1),
  'nextInt(int, int): int': (from, to) => commonsBetween(intBetween, from, to),
  'nextLong(long, long): long': (from, to) => commonsBetween(longBetween, from, to),
  'nextDouble(double, double): double': (from, to) => commonsBetween(doubleBetween, from, to),
  'nextBoolean(): boolean': () => anyBits(1) === 1,
})

const ASCII = String.fromCharCode(...Array.from({ length: 95 }, (_, at) => 32 + at))
const LETTERS = ASCII.replace(/[^a-z]/gi, '')
const DIGITS = '0123456789'

const textFrom =
  (alphabet: string) =>
  (min: number, max: number = min): string => {
    let text = ''
    for (let left = commonsBetween(intBetween, min, max); left > 0; left--)
      text += alphabet[below(anyBits, alphabet.length)]!
    return text
  }

javaClass(['org.apache.commons.lang3.RandomStringUtils', 'org.apache.commons.lang.RandomStringUtils'], {
  'randomAlphabetic(int, int=): String': textFrom(LETTERS),
  'randomAlphanumeric(int, int=): String': textFrom(LETTERS + DIGITS),
  'randomNumeric(int, int=): String': textFrom(DIGITS),
  'randomAscii(int, int=): String': textFrom(ASCII),
  'random(int, String): String': (length, alphabet) => textFrom(alphabet)(length),
  'random(int, char[]): String': (length, alphabet: Char[]) => textFrom(alphabet.join(''))(length),
  'random(int, boolean, boolean): String': (length, letters, digits) =>
    textFrom((letters ? LETTERS : '') + (digits ? DIGITS : '') || unsupported('random Unicode'))(length),
})

javaClass('java.util.UUID', {
  'randomUUID(): UUID': () => randomUUID(),
  'fromString(String): UUID': (text) => {
    if (text.split('-').length !== 5) raise('IllegalArgumentException', `Invalid UUID string: ${text}`)
    return /^[\da-f]{8}(?:-[\da-f]{4}){4}[\da-f]{8}$/i.test(text)
      ? text.toLowerCase()
      : unsupported('an irregular UUID')
  },
})
objectType<string>('UUID').java({
  'toString(): String': (id) => id,
  'equals(Object?): boolean': (id, other) => id === stateOf(other, 'UUID'),
})
