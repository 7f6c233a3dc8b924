import { z } from 'zod'
import { crc32 } from '../crc32.ts'
import { AppError } from '../errors.ts'
import { jsonIfValid } from '../if-valid.ts'
import { msg } from '../messages/en/store.ts'
import type { RedisAccess } from './redis-access.ts'
import { NAMESPACE, parseRedisAddress } from './redis-address.ts'

/**
 * All that a machine needs to join a cluster. It is a secret. As text it has only letters and digits, so that a double
 * click selects it and no chat tool takes a part of it for formatting:
 *
 *     stampede  1        LL                  DATA
 *               version  length of the data  in base 62: CRC-32 of the rest, the texts as a JSON array, 0, the certificate
 */
export interface JoinCode {
  /** `rediss://host:port`, without user and password. */
  address: string
  namespace: string
  /** Empty for the default user of Redis. */
  username: string
  password: string
  secret: string
  /** The self-signed certificate of Redis (PEM). No other one is accepted. */
  certificate: string
}

const VERSION = 1
const DIGITS = '0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz'
const BASE = BigInt(DIGITS.length)
const LENGTH_DIGITS = 2
/** The first byte of the data. As a number, the data would lose its leading zeros without it. */
const LEAD = 1
/** Lead and checksum. */
const HEAD_BYTES = 5
/** Room for a code in the middle of a mail. */
export const LONGEST_JOIN_TEXT = 16_384

const textsSchema = z.tuple([
  z.string().refine(isSecureAddress),
  z.string().regex(NAMESPACE),
  z.string().regex(/^[!-~]*$/),
  z.string().min(1),
  z.string().min(1),
])

function isSecureAddress(text: string): boolean {
  try {
    const { kind, tls, username, password } = parseRedisAddress(text)
    return kind === 'single' && tls && username === null && password === null
  } catch {
    return false
  }
}

/** Throws AppError `bad-input` if a machine could not read the code. */
export function writeJoinCode({ address, namespace, username, password, secret, certificate }: JoinCode): string {
  const texts = textsSchema.safeParse([address, namespace, username, password, secret])
  const der = /-----BEGIN CERTIFICATE-----([\sA-Za-z0-9+/=]+)-----END/.exec(certificate)?.[1]
  if (!texts.success || der === undefined) throw new AppError('bad-input', msg('joinCode.unwritable'))
  const body = Uint8Array.of(...new TextEncoder().encode(JSON.stringify(texts.data)), 0, ...Uint8Array.fromBase64(der))
  const bytes = Uint8Array.of(LEAD, 0, 0, 0, 0, ...body)
  new DataView(bytes.buffer).setUint32(1, crc32(body))
  const data = digitsOf(BigInt(`0x${bytes.toHex()}`))
  const length = digitsOf(BigInt(data.length)).padStart(LENGTH_DIGITS, '0')
  if (length.length > LENGTH_DIGITS) throw new AppError('bad-input', msg('joinCode.unwritable'))
  return `stampede${VERSION}${length}${data}`
}

/**
 * Finds the code in a text. Line breaks, spaces, quotes and words around it are ignored. Throws AppError `bad-input`,
 * whose messages never contain any part of the text.
 */
export function readJoinCode(text: string): JoinCode {
  const letters = text.slice(0, LONGEST_JOIN_TEXT).replace(/[^0-9A-Za-z]/g, '')
  // The words before the code may name a host such as stampede2. Phones begin a message with a capital.
  const found = [...letters.matchAll(/[Ss]tampede([1-9])/g)].map(({ 0: start, 1: version, index }) =>
    Number(version) === VERSION ? decode(letters.slice(index + start.length)) : 'newer',
  )
  const code = found.find((one) => typeof one !== 'string')
  if (code !== undefined) return code
  const fault = found.findLast((one) => typeof one === 'string') ?? 'none'
  throw new AppError('bad-input', msg(`joinCode.${fault}`), {
    hint: msg(fault === 'newer' ? 'joinCode.update' : 'joinCode.copyAgain'),
  })
}

export function accessOfJoinCode({ certificate, username, ...others }: JoinCode): RedisAccess {
  return { ...others, ...(username === '' ? {} : { username }), ca: certificate, fromJoinCode: true }
}

function decode(letters: string): JoinCode | 'cutOff' | 'damaged' {
  const end = LENGTH_DIGITS + Number(numberOf(letters.slice(0, LENGTH_DIGITS)))
  if (letters.length < end) return 'cutOff'
  const bytes = bytesOf(numberOf(letters.slice(LENGTH_DIGITS, end)))
  const body = bytes.subarray(HEAD_BYTES)
  const gap = body.indexOf(0)
  if (gap < 0 || bytes[0] !== LEAD || new DataView(bytes.buffer).getUint32(1) !== crc32(body)) return 'damaged'
  const texts = textsSchema.safeParse(jsonIfValid(new TextDecoder().decode(body.subarray(0, gap))))
  if (!texts.success || gap === body.length - 1) return 'damaged'
  const [address, namespace, username, password, secret] = texts.data
  const lines = body
    .subarray(gap + 1)
    .toBase64()
    .replace(/.{1,64}/g, '$&\n')
  const certificate = `-----BEGIN CERTIFICATE-----\n${lines}-----END CERTIFICATE-----\n`
  return { address, namespace, username, password, secret, certificate }
}

function digitsOf(number: bigint): string {
  let digits = ''
  for (let rest = number; rest > 0n; rest /= BASE) digits = `${DIGITS[Number(rest % BASE)]}${digits}`
  return digits
}

function numberOf(digits: string): bigint {
  return digits.split('').reduce((number, digit) => number * BASE + BigInt(DIGITS.indexOf(digit)), 0n)
}

function bytesOf(number: bigint): Uint8Array {
  const hex = number.toString(16)
  return Uint8Array.fromHex(hex.length % 2 === 0 ? hex : `0${hex}`)
}
