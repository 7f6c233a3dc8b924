import type { Text } from '../../../../shared/messages/message.ts'
import { isDeeperThan } from '../../../../shared/plain-input.ts'
import { msg } from '../../../../shared/messages/en/store.ts'
import { createHmac, createSecretKey, hkdfSync, timingSafeEqual, type KeyObject } from 'node:crypto'
import type { z } from 'zod'
import { bytesFromJson, bytesToJson } from '../../../../shared/bytes-json.ts'
import { AppError, TranslatableError, errorReason } from '../../../../shared/errors.ts'
import type { Notify } from '../../cluster-state.ts'
import { decrypt, encrypt } from './encryption.ts'
import { readableFieldsOf } from './labels.ts'

/**
 * Refused entries are reported for at most this many keys, so that forged entries cannot fill the memory or the log.
 */
const REMEMBERED = 1000
/** The user is warned after this many refused entries, and again each time their number has grown tenfold. */
const ALARM_AT = 10

/**
 * Encrypts and signs the entries written to Redis, and checks the entries read from it. An entry counts as missing if its
 * signature is wrong or was made for another place (key or field). Such entries are reported once per place. If there are
 * many, the user also gets a warning.
 */
export class Vault {
  readonly #envelopes: Envelopes
  readonly #onNotice: Notify
  readonly #reported = new Set<string>()
  #refused = 0
  #alarmAt = ALARM_AT

  constructor(envelopes: Envelopes, onNotice: Notify) {
    this.#envelopes = envelopes
    this.#onNotice = onNotice
  }

  /** How many entries were refused so far. */
  get refused(): number {
    return this.#refused
  }

  seal(purpose: Purpose, place: string, value: unknown, staysReadable?: boolean): string {
    return this.#envelopes.seal(purpose, place, value, staysReadable)
  }

  /** For pieces of files and logs, to which an envelope would add a third. */
  sealBytes(purpose: Purpose, place: string, bytes: Uint8Array): Buffer {
    return this.#envelopes.encrypt(purpose, place, bytes)
  }

  /** Returns null for a refused entry. */
  openBytes(purpose: Purpose, place: string, sealed: Buffer): Buffer | null {
    return this.#envelopes.decrypt(purpose, place, sealed) ?? this.#refuse(purpose, place, msg('envelope.signature'))
  }

  /** `isRight`: whether the value belongs to this place. Returns null for an empty text and for a refused entry. */
  open<T>(
    purpose: Purpose,
    place: string,
    text: string,
    shape: z.ZodType,
    isRight: (value: T) => boolean = () => true,
  ): T | null {
    if (text === '') return null
    const opened = this.#envelopes.open(purpose, place, text)
    if (!opened.ok) return this.#refuse(purpose, place, opened.why)
    const parsed = shape.safeParse(opened.value)
    if (!parsed.success)
      return this.#refuse(
        purpose,
        place,
        msg('envelope.fieldMissing', { path: parsed.error.issues[0]?.path.join('.') || 'sense' }),
      )
    const value = opened.value as T
    return isRight(value) ? value : this.#refuse(purpose, place, msg('envelope.otherPlace'))
  }

  #refuse(purpose: Purpose, place: string, why: Text): null {
    this.#refused += 1
    if (this.#refused === this.#alarmAt) this.#warn()
    if (this.#reported.has(place) || this.#reported.size >= REMEMBERED) return null
    this.#reported.add(place)
    this.#onNotice(msg('redis.entryIgnored', { what: purpose, place: place.slice(0, 100), reason: why }))
    return null
  }

  #warn(): void {
    this.#alarmAt *= 10
    this.#onNotice(msg('redis.entriesRefused', { count: this.#refused }), 'bad')
  }
}

/** The maximum length of an envelope's JSON for each purpose, in characters. It is checked before parsing. */
const CAPS = {
  node: 64 << 10,
  manifest: 16 << 20,
  stop: 8 << 10,
  intent: 8 << 10,
  sample: 1 << 20,
  state: 16 << 20,
  view: 4 << 20,
  summary: 8 << 20,
  point: 256 << 10,
  log: 64 << 10,
  event: 64 << 10,
  task: 8 << 20,
  run: 8 << 20,
  text: 16 << 20,
  setting: 256 << 10,
  job: 8 << 20,
  piece: 1 << 20,
  want: 8 << 10,
} as const

export type Purpose = keyof typeof CAPS

type Opened = { ok: true; value: unknown } | { ok: false; why: Text }

/** These hold no secrets. Points are most of what Redis stores, and nodes of other releases must read the others. */
const READABLE: ReadonlySet<Purpose> = new Set(['node', 'stop', 'intent', 'point'])

/** The versions of an envelope. */
const SIGNED = '1'
const ENCRYPTED = '2'
/** UTF-8 and base64 turn a character into at most four, and labels are added. */
const GROWTH = 5
/** Length of 32 bytes in base64url. */
const MAC_LENGTH = 43
const MAX_DEPTH = 64
const FORBIDDEN_KEYS = new Set(['__proto__', 'constructor', 'prototype'])
/** Only a text that matches can contain a forbidden key, plain or escaped. All others skip the slower check. */
const SUSPICIOUS = /__proto__|constructor|prototype|\\u/

/**
 * Everything in Redis that nodes act on is wrapped in a signed envelope: `<version>.<kid>.<mac>.<json>`, with mac =
 * HMAC-SHA256(key, purpose ‖ 0 ‖ namespace ‖ 0 ‖ place ‖ 0 ‖ json). In version 1, the JSON is the value. In version 2,
 * its field `data` has the value encrypted with AES-256-GCM, and its other fields are labels (`labels.ts`). The keys are
 * derived from the cluster's secret and the namespace. The JSON is signed exactly as it is sent, so no canonical form is
 * needed.
 *
 * Guarantees: access to Redis without the secret is enough to disturb a cluster, but not to command it or to read its
 * tasks. An envelope that was copied to another place, namespace or purpose is refused. An older envelope can be put back
 * into its own place; epochs, revisions and boots protect against that.
 */
export class Envelopes {
  /** Fingerprint of secret and namespace. It shows whether an envelope was signed with another secret or is damaged. */
  readonly keyId: string
  readonly #namespace: string
  /** KeyObjects, because with plain bytes Node.js would create one for each envelope, which is three times as slow. */
  readonly #signingKeys: Record<string, KeyObject>
  readonly #cipherKey: KeyObject

  /** `secret`: the cluster's secret. With an empty one, damage is still detected, but everyone can sign and read. */
  constructor(secret: string, namespace: string) {
    const derived = (use: string, bytes: number): Buffer =>
      Buffer.from(hkdfSync('sha256', secret, namespace, `stampede ${use}`, bytes))
    this.#namespace = namespace
    this.#signingKeys = {
      [SIGNED]: createSecretKey(derived('envelope', 32)),
      [ENCRYPTED]: createSecretKey(derived('encrypted envelope', 32)),
    }
    this.#cipherKey = createSecretKey(derived('encryption', 32))
    this.keyId = derived('key id', 4).toString('hex')
  }

  /**
   * `place`: the key or field where the envelope is stored. Throws AppError `bad-input` for a value that is too big to
   * be read again.
   */
  seal(purpose: Purpose, place: string, value: unknown, staysReadable: boolean = READABLE.has(purpose)): string {
    const json = bytesToJson(value)
    if (json.length > CAPS[purpose])
      throw new AppError(
        'bad-input',
        msg('envelope.tooLarge', { what: purpose, count: json.length, most: CAPS[purpose] }),
      )
    if (staysReadable) return this.#signed(SIGNED, purpose, place, json)
    const data = this.encrypt(purpose, place, Buffer.from(json)).toString('base64')
    return this.#signed(ENCRYPTED, purpose, place, JSON.stringify({ data, ...readableFieldsOf(purpose, value) }))
  }

  /** Never throws. */
  open(purpose: Purpose, place: string, text: string): Opened {
    const [version = '', keyId = '', mac = ''] = text.slice(0, 128).split('.', 3)
    if (version !== SIGNED && version !== ENCRYPTED)
      return refused(
        /^\d{1,3}$/.test(version) ? msg('envelope.version', { version, ours: ENCRYPTED }) : msg('envelope.invalid'),
      )
    if (mac.length !== MAC_LENGTH) return refused(msg('envelope.invalid'))
    if (keyId !== this.keyId) return refused(msg('envelope.otherSecret'))
    const json = text.slice(version.length + keyId.length + mac.length + 3)
    if (json.length > CAPS[purpose] * (version === SIGNED ? 1 : GROWTH))
      return refused(msg('envelope.tooLong', { most: CAPS[purpose] }))
    if (!isSame(mac, this.#mac(version, purpose, place, json))) return refused(msg('envelope.signature'))
    if (version === SIGNED) return parsePlain(json)
    const plain = this.decrypt(purpose, place, Buffer.from(json.split('"', 4)[3] ?? '', 'base64'))
    return plain === null ? refused(msg('envelope.signature')) : parsePlain(plain.toString())
  }

  /** Seals the content of an envelope of `former` with this secret. Null unless that envelope is valid. */
  takeOver(former: Envelopes, purpose: Purpose, place: string, text: string): string | null {
    const opened = former.open(purpose, place, text)
    try {
      return opened.ok ? this.seal(purpose, place, opened.value) : null
    } catch {
      // Whoever has the former secret can sign a run without its fields.
      return null
    }
  }

  encrypt(purpose: Purpose, place: string, bytes: Uint8Array): Buffer {
    return encrypt(this.#cipherKey, this.#contextOf(purpose, place), bytes)
  }

  decrypt(purpose: Purpose, place: string, bytes: Buffer): Buffer | null {
    return decrypt(this.#cipherKey, this.#contextOf(purpose, place), bytes)
  }

  #signed(version: string, purpose: Purpose, place: string, json: string): string {
    return `${version}.${this.keyId}.${this.#mac(version, purpose, place, json)}.${json}`
  }

  #mac(version: string, purpose: Purpose, place: string, json: string): string {
    return createHmac('sha256', this.#signingKeys[version]!)
      .update(this.#contextOf(purpose, place))
      .update(json)
      .digest('base64url')
  }

  #contextOf(purpose: Purpose, place: string): string {
    return `${purpose}\0${this.#namespace}\0${place}\0`
  }
}

/** Whether an envelope is only signed, as all were up to release 0.5.0. */
export function isReadable(envelope: string): boolean {
  return envelope.startsWith(`${SIGNED}.`)
}

/** Compares in constant time, so that the duration does not reveal where the texts differ. */
function isSame(given: string, right: string): boolean {
  const [one, other] = [Buffer.from(given), Buffer.from(right)]
  return one.length === other.length && timingSafeEqual(one, other)
}

/**
 * Parses JSON into plain objects. Keys that could reach a prototype, and too deep nesting, are refused even with a
 * valid signature.
 */
function parsePlain(json: string): Opened {
  try {
    if (SUSPICIOUS.test(json)) JSON.parse(json, refuseForbidden)
    const value: unknown = json.includes('$bytes') ? bytesFromJson(json) : JSON.parse(json)
    return isDeeperThan(value, MAX_DEPTH) ? refused(msg('envelope.tooDeep')) : { ok: true, value }
  } catch (error) {
    return refused(error instanceof ForbiddenKey ? errorReason(error) : msg('envelope.notJson'))
  }
}

class ForbiddenKey extends TranslatableError {}

function refuseForbidden(key: string, value: unknown): unknown {
  if (FORBIDDEN_KEYS.has(key)) throw new ForbiddenKey(msg('envelope.key', { key }))
  return value
}

function refused(why: Text): Opened {
  return { ok: false, why }
}
