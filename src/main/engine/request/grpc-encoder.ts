import { parseExactly } from '../../../shared/long-numbers.ts'
import { messageOfField } from '../../../shared/messages/message.ts'
import { isRecord } from '../../../shared/records.ts'
import { replaceVariables } from '../../../shared/task/masking.ts'
import { MessageEncoder } from '../../proto/encode-message.ts'
import { MessageError } from '../../proto/encode-scalar.ts'
import { PREFIX_BYTES, writePrefix } from '../../proto/grpc-prefix.ts'
import type { Method, Schema } from '../../proto/schema.ts'

/** Takes the place of a variable. It is valid JSON inside and outside of quotes. */
const MARK = '735190246813'

/** Encodes the JSON of a gRPC request: one message, or a list of them if the method accepts a stream. */
export class CallEncoder {
  readonly #encoder: MessageEncoder
  readonly #takesList: boolean

  constructor({ input, streamsRequests }: Method, schema: Schema) {
    this.#encoder = new MessageEncoder(input, schema)
    this.#takesList = streamsRequests
  }

  /** The messages, uncompressed, each with its prefix. Throws MessageError or SyntaxError. */
  encode(json: Buffer): Buffer {
    // The JSON mapping of Protocol Buffers accepts numbers as strings, so long numbers keep all their digits.
    const value = parseExactly(json.toString('utf8'), String)
    if (!this.#takesList || !Array.isArray(value)) return this.#one(value)
    return Buffer.concat(value.map((message) => this.#one(message)))
  }

  /**
   * Compares the messages with their type before their variables have values: the names of their fields, and the values
   * that have no variable. Throws MessageError.
   */
  checkOutline(template: string): void {
    const value = outlineOf(template)
    for (const message of this.#takesList && Array.isArray(value) ? value : [value])
      checkOutline(message, this.#encoder)
  }

  #one(message: unknown): Buffer {
    return writePrefix(this.#encoder.encode(message, PREFIX_BYTES))
  }
}

function checkOutline(message: unknown, encoder: MessageEncoder): void {
  if (!isRecord(message) || isUnknown(message)) return
  encoder.encode(withUnknown(message, undefined), 0)
  try {
    // Every field accepts null, but the entries of a map do not.
    encoder.encode(withUnknown(message, null), 0)
  } catch (error) {
    const message = error instanceof MessageError ? messageOfField(error, 'message') : ''
    if (typeof message !== 'string' && message.key === 'proto.fieldUnknown') throw error
  }
}

/** Has marks in place of the variables. Null if the text only becomes JSON with their values. */
export function outlineOf(template: string): unknown {
  try {
    return parseExactly(replaceVariables(template, MARK), String)
  } catch {
    return null
  }
}

/** An `Any` is not valid without its type and its value. */
function isUnknown(value: unknown): boolean {
  const isWhole = typeof value !== 'object' || (isRecord(value) && '@type' in value)
  return isWhole && JSON.stringify(value).includes(MARK)
}

/** Replaces the values that have a variable. They are left out of lists, and everywhere if `instead` is undefined. */
function withUnknown(value: unknown, instead: null | undefined): unknown {
  if (Array.isArray(value)) return value.filter((one) => !isUnknown(one)).map((one) => withUnknown(one, instead))
  if (!isRecord(value)) return value
  const members = Object.entries(value)
    .filter(([name]) => !isUnknown(name))
    .map(([name, one]) => [name, isUnknown(one) ? instead : withUnknown(one, instead)])
  return Object.fromEntries(members.filter(([, one]) => one !== undefined))
}
