import { createHmac, randomBytes } from 'node:crypto'
import { md4 } from './md4.ts'

/**
 * The three messages of NTLMv2 (MS-NLMP §2.2.1 and §3.3.2). HTTP only needs them to log in, so neither signing nor sealing
 * is negotiated.
 */

export interface NtlmAccount {
  /** `name`, `DOMAIN\name` or `name@domain`. */
  username: string
  password: string
  /** For a name without one. */
  domain?: string | undefined
  workstation?: string | undefined
}

export interface NtlmChallenge {
  message: Buffer
  flags: number
  nonce: Buffer
  /** What the server says about itself, without the end of the list. */
  details: Detail[]
}

/** Where the messages are sent. A server with Extended Protection refuses an answer that was meant for another. */
export interface NtlmTarget {
  /** Such as `HTTP/intranet.example.com`. */
  service: string
  /** See `channelBindingOf`; null without TLS. */
  binding: Buffer | null
}

type Detail = [id: number, value: Buffer]

const SIGNATURE = Buffer.from('NTLMSSP\0', 'latin1')
const FLAG = {
  unicode: 0x1,
  oem: 0x2,
  requestTarget: 0x4,
  ntlm: 0x200,
  alwaysSign: 0x8000,
  extendedSecurity: 0x8_0000,
  version: 0x200_0000,
  // Windows refuses clients without it by default.
  bits128: 0x2000_0000,
}
const OWN_FLAGS = Object.values(FLAG).reduce((all, one) => all | one)
const DETAIL = { end: 0, flags: 6, time: 7, service: 9, binding: 10 }
const HAS_INTEGRITY_CODE = 2
/** Only the last byte has a meaning: the revision of NTLM. */
const VERSION = Buffer.from([10, 0, 0, 0, 0, 0, 0, 15])
const INTEGRITY_CODE_AT = 72
const MS_FROM_1601_TO_1970 = 11_644_473_600_000n
/** Lengths have 16 bits. The answer repeats the details of the server, and adds its own. */
const MAX_CHALLENGE_BYTES = 32_768

/** The first message. It names no account. */
export const NTLM_NEGOTIATE: Buffer = Buffer.concat([
  SIGNATURE,
  uint32(1),
  uint32(OWN_FLAGS),
  place(0, 40),
  place(0, 40),
  VERSION,
])

/** Reads the second message. Returns null if it is none. */
export function readNtlmChallenge(message: Buffer): NtlmChallenge | null {
  const fits = message.length >= 32 && message.length <= MAX_CHALLENGE_BYTES
  if (!fits || !message.subarray(0, 8).equals(SIGNATURE) || message.readUInt32LE(8) !== 2) return null
  const [length, start] = message.length < 48 ? [0, 0] : [message.readUInt16LE(40), message.readUInt32LE(44)]
  const details: Detail[] = []
  for (let rest = message.subarray(start, start + length); rest.length >= 4 && rest.readUInt16LE(0) !== DETAIL.end;) {
    const end = 4 + rest.readUInt16LE(2)
    if (end > rest.length) return null
    details.push([rest.readUInt16LE(0), rest.subarray(4, end)])
    rest = rest.subarray(end)
  }
  return { message, flags: message.readUInt32LE(20), nonce: message.subarray(24, 32), details }
}

/** The third message. */
export function ntlmAnswer(account: NtlmAccount, challenge: NtlmChallenge, target: NtlmTarget): Buffer {
  const { user, domain } = namesOf(account)
  const serverTime = challenge.details.find(([id, value]) => id === DETAIL.time && value.length === 8)?.[1]
  // Servers that send their time also understand a code over all three messages, and need no LM response (§3.1.5.1.2).
  const hasCode = serverTime !== undefined
  const { lm, nt, sessionKey } = ntlmResponses(account, challenge.nonce, {
    nonce: randomBytes(8),
    time: serverTime ?? timeNow(),
    details: ownDetails(challenge.details, target, hasCode),
  })
  const isUnicode = (challenge.flags & FLAG.unicode) !== 0
  const names = [domain, user, account.workstation ?? ''].map((name) =>
    Buffer.from(name, isUnicode ? 'utf16le' : 'latin1'),
  )
  const parts = [hasCode ? Buffer.alloc(lm.length) : lm, nt, ...names, Buffer.alloc(0)]
  let end = INTEGRITY_CODE_AT + 16
  const places = parts.map(({ length }) => place(length, (end += length) - length))
  const flags = ((challenge.flags & OWN_FLAGS) | FLAG.version) & ~(isUnicode ? FLAG.oem : 0)
  const message = Buffer.concat([SIGNATURE, uint32(3), ...places, uint32(flags), VERSION, Buffer.alloc(16), ...parts])
  if (hasCode) hmacMd5(sessionKey, NTLM_NEGOTIATE, challenge.message, message).copy(message, INTEGRITY_CODE_AT)
  return message
}

/** The proofs that the client knows the password. */
export function ntlmResponses(
  account: NtlmAccount,
  serverNonce: Buffer,
  { nonce, time, details }: { nonce: Buffer; time: Buffer; details: readonly Detail[] },
): { lm: Buffer; nt: Buffer; sessionKey: Buffer } {
  const { user, domain } = namesOf(account)
  const key = hmacMd5(md4(unicode(account.password)), unicode(upperCase(user) + domain))
  const list = details.flatMap(([id, value]) => [uint32(id | (value.length << 16)), value])
  const blob = Buffer.concat([uint32(0x101), uint32(0), time, nonce, uint32(0), ...list, uint32(DETAIL.end), uint32(0)])
  const proof = hmacMd5(key, serverNonce, blob)
  return {
    lm: Buffer.concat([hmacMd5(key, serverNonce, nonce), nonce]),
    nt: Buffer.concat([proof, blob]),
    sessionKey: hmacMd5(key, proof),
  }
}

/** As in Windows, `name@domain` is sent as a whole: its domain need not be the one of the account. */
function namesOf({ username, domain = '' }: NtlmAccount): { user: string; domain: string } {
  const at = username.indexOf('\\')
  return at < 0 ? { user: username, domain } : { user: username.slice(at + 1), domain: username.slice(0, at) }
}

function ownDetails(ofServer: readonly Detail[], { service, binding }: NtlmTarget, hasCode: boolean): Detail[] {
  const flags = ofServer.find(([id, value]) => id === DETAIL.flags && value.length === 4)?.[1].readUInt32LE() ?? 0
  const own: Detail[] = [
    [DETAIL.binding, binding ?? Buffer.alloc(16)],
    [DETAIL.service, unicode(service)],
  ]
  if (hasCode) own.unshift([DETAIL.flags, uint32(flags | HAS_INTEGRITY_CODE)])
  return [...ofServer.filter(([id]) => own.every(([other]) => other !== id)), ...own]
}

/** Windows converts letter by letter, so ß stays. */
function upperCase(text: string): string {
  return text.replace(/./gs, (letter) => (letter.toUpperCase().length === 1 ? letter.toUpperCase() : letter))
}

function timeNow(): Buffer {
  const time = Buffer.alloc(8)
  time.writeBigUInt64LE((BigInt(Date.now()) + MS_FROM_1601_TO_1970) * 10_000n)
  return time
}

/** Says where in a message one of its parts is. */
function place(length: number, offset: number): Buffer {
  return Buffer.concat([uint32((length & 0xffff) * 0x1_0001), uint32(offset)])
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32LE(value >>> 0)
  return bytes
}

function unicode(text: string): Buffer {
  return Buffer.from(text, 'utf16le')
}

function hmacMd5(key: Uint8Array, ...parts: Buffer[]): Buffer {
  return createHmac('md5', key).update(Buffer.concat(parts)).digest()
}
