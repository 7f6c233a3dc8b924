import { constants, deflateRawSync, inflateRawSync } from 'node:zlib'
import { msg } from '../../../../shared/messages/en/lanes.ts'
import type { Text } from '../../../../shared/messages/message.ts'

/** Limits a compressed message, before and after it is inflated. */
const MAX_MIB = 16
const MAX_BYTES = MAX_MIB * 1_048_576
const TOO_LONG = msg('webSocketFailure.inflatedTooLong', { most: MAX_MIB })
/** Ends each compressed message, and is left out on the wire (§7.2.1). */
const TAIL = Buffer.from([0, 0, 255, 255])
const PARAMETER = /^(?:(?:server|client)_no_context_takeover|(?:server|client)_max_window_bits=(?:[89]|1[0-5]))$/

/**
 * `permessage-deflate` (RFC 7692) on one WebSocket. It works synchronously, so a message keeps the time of its read, and
 * it holds no state of zlib, which would take hundreds of KiB for each connection. If the server refers to its earlier
 * messages, their end serves as the dictionary. Sent messages refer to none, which a client is always free to do.
 */
export class MessageDeflate {
  readonly #windowBits: number
  /** How much of its earlier messages the server can refer to. */
  readonly #keptBytes: number
  #kept: Buffer = Buffer.alloc(0)
  #parts: Buffer[] = []
  #length = 0

  /** @param parameters as the server has answered them. */
  private constructor(parameters: readonly string[], offered: readonly string[]) {
    const bitsIn = (list: readonly string[], side: string): number[] =>
      list.flatMap((one) => (PARAMETER.test(one) && one.startsWith(`${side}_max`) ? Number(one.split('=')[1]) : []))
    this.#windowBits = Math.min(15, ...bitsIn([...parameters, ...offered], 'client'))
    const keepsContext = !parameters.includes('server_no_context_takeover')
    this.#keptBytes = keepsContext ? 2 ** Math.min(15, ...bitsIn(parameters, 'server')) : 0
  }

  /** From the values of `Sec-WebSocket-Extensions`. Null unless the server has validly accepted this extension alone. */
  static agreed(offered: readonly string[], answered: readonly string[]): MessageDeflate | null {
    const [[name, ...parameters] = [], ...others] = extensionsIn(answered)
    const offers = extensionsIn(offered).filter(([one]) => one === 'permessage-deflate')
    if (name !== 'permessage-deflate' || others.length > 0 || offers.length === 0) return null
    return parameters.every((one) => PARAMETER.test(one)) ? new MessageDeflate(parameters, offers.flat()) : null
  }

  deflate(payload: Uint8Array): Buffer {
    const options = { windowBits: this.#windowBits, finishFlush: constants.Z_SYNC_FLUSH }
    return deflateRawSync(payload, options).subarray(0, -TAIL.length)
  }

  /** Takes a part of a compressed message. Returns the problem, if there is one. */
  add(bytes: Uint8Array, start: number, end: number): Text | null {
    this.#length += end - start
    if (this.#length > MAX_BYTES) return TOO_LONG
    this.#parts.push(Buffer.from(bytes.subarray(start, end)))
    return null
  }

  /** Returns the message whose parts were added, or its problem. */
  inflate(): Buffer | Text {
    const compressed = Buffer.concat([...this.#parts, TAIL])
    this.#parts = []
    this.#length = 0
    try {
      const message = inflateRawSync(compressed, {
        finishFlush: constants.Z_SYNC_FLUSH,
        maxOutputLength: MAX_BYTES,
        ...(this.#kept.length > 0 && { dictionary: this.#kept }),
      })
      if (this.#keptBytes > 0) this.#keep(message.subarray(-this.#keptBytes))
      return message
    } catch (error) {
      return error instanceof RangeError ? TOO_LONG : msg('webSocketFailure.notDeflated')
    }
  }

  #keep(latest: Buffer): void {
    const surplus = Math.max(0, this.#kept.length + latest.length - this.#keptBytes)
    this.#kept = Buffer.concat([this.#kept.subarray(surplus), latest])
  }
}

/** Each with its name and its parameters. */
function extensionsIn(values: readonly string[]): string[][] {
  return values.flatMap((value) => value.replace(/[\s"]/g, '').split(',')).map((one) => one.split(';'))
}
