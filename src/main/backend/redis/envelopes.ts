import type { Text } from '../../../shared/messages/message.ts'
import { isDeeperThan } from '../../../shared/plain-input.ts'
import { msg } from '../../../shared/messages/en/store.ts'
import { createHmac, createSecretKey, hkdfSync, timingSafeEqual, type KeyObject } from 'node:crypto'
import type { z } from 'zod'
import { bytesFromJson, bytesToJson } from '../../../shared/bytes-json.ts'
import { AppError, TranslatableError, errorReason } from '../../../shared/errors.ts'
import type { Notify } from '../cluster-state.ts'

/**
 * Refused entries are reported for at most this many keys, so that forged entries cannot fill the memory or the log.
 */
const REMEMBERED = 1000
/** The user is warned after this many refused entries, and again each time their number has grown tenfold. */
const ALARM_AT = 10

/**
 * Signs the entries written to Redis, and checks the entries read from it. An entry counts as missing if its signature
 * is wrong or was made for another place (key or field). Such entries are reported once per place. If there are many,
 * the user also gets a warning.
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

  seal(purpose: Purpose, place: string, value: unknown): string {
    return this.#envelopes.seal(purpose, place, value)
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

const VERSION = '1'
/** Length of 32 bytes in base64url. */
const MAC_LENGTH = 43
const MAX_DEPTH = 64
const FORBIDDEN_KEYS = new Set(['__proto__', 'constructor', 'prototype'])
/** Only a text that matches can contain a forbidden key, plain or escaped. All others skip the slower check. */
const SUSPICIOUS = /__proto__|constructor|prototype|\\u/

/**
 * Everything in Redis that nodes act on is wrapped in a signed envelope: `1.<kid>.<mac>.<json>`, with mac =
 * HMAC-SHA256(key, purpose ‖ 0 ‖ namespace ‖ 0 ‖ place ‖ 0 ‖ json). The key is derived from the cluster's secret and
 * the namespace. The JSON is signed exactly as it is sent, so no canonical form is needed.
 *
 * Guarantees: write access to Redis without the secret is enough to disturb a cluster, but not to command it. An
 * envelope that was copied to another place, namespace or purpose is refused. The content is not encrypted. An older
 * envelope can be put back into its own place; epochs, revisions and boots protect against that.
 */
export class Envelopes {
  /** Fingerprint of secret and namespace. It shows whether an envelope was signed with another secret or is damaged. */
  readonly keyId: string
  readonly #namespace: string
  /** A KeyObject, because with plain bytes Node.js would create one for each envelope, which is three times as slow. */
  readonly #key: KeyObject

  /** `secret`: the cluster's secret. With an empty one, damage is still detected, but everyone can sign. */
  constructor(secret: string, namespace: string) {
    this.#namespace = namespace
    this.#key = createSecretKey(Buffer.from(hkdfSync('sha256', secret, namespace, 'stampede envelope', 32)))
    this.keyId = Buffer.from(hkdfSync('sha256', secret, namespace, 'stampede key id', 4)).toString('hex')
  }

  /**
   * `place`: the key or field where the envelope is stored. Throws AppError `bad-input` for a value that is too big to
   * be read again.
   */
  seal(purpose: Purpose, place: string, value: unknown): string {
    const json = bytesToJson(value)
    if (json.length > CAPS[purpose])
      throw new AppError(
        'bad-input',
        msg('envelope.tooLarge', { what: purpose, count: json.length, most: CAPS[purpose] }),
      )
    return `${VERSION}.${this.keyId}.${this.#mac(purpose, place, json)}.${json}`
  }

  /** Never throws. */
  open(purpose: Purpose, place: string, text: string): Opened {
    const [version, keyId = '', mac = ''] = text.slice(0, 128).split('.', 3)
    if (version !== VERSION || mac.length !== MAC_LENGTH)
      return refused(
        /^\d{1,3}$/.test(version ?? '') && version !== VERSION
          ? msg('envelope.version', { version: version ?? '', ours: VERSION })
          : msg('envelope.invalid'),
      )
    if (keyId !== this.keyId) return refused(msg('envelope.otherSecret'))
    const json = text.slice(VERSION.length + keyId.length + mac.length + 3)
    if (json.length > CAPS[purpose]) return refused(msg('envelope.tooLong', { most: CAPS[purpose] }))
    if (!isSame(mac, this.#mac(purpose, place, json))) return refused(msg('envelope.signature'))
    return parsePlain(json)
  }

  /** Signs the content of an envelope of `former` with this secret. Null unless that envelope is valid. */
  takeOver(former: Envelopes, purpose: Purpose, place: string, text: string): string | null {
    if (!former.open(purpose, place, text).ok) return null
    const json = text.slice(VERSION.length + former.keyId.length + MAC_LENGTH + 3)
    return `${VERSION}.${this.keyId}.${this.#mac(purpose, place, json)}.${json}`
  }

  #mac(purpose: Purpose, place: string, json: string): string {
    return createHmac('sha256', this.#key)
      .update(`${purpose}\0${this.#namespace}\0${place}\0`)
      .update(json)
      .digest('base64url')
  }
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
