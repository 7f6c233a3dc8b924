import { parseExactly } from '../../../shared/long-numbers.ts'
import { messageOfField } from '../../../shared/messages/message.ts'
import { isRecord } from '../../../shared/records.ts'
import { replaceVariables } from '../../../shared/task/masking.ts'
import type { MessageEncoder } from '../../proto/encode-message.ts'
import { MessageError } from '../../proto/encode-scalar.ts'

/** Takes the place of a variable. It is valid JSON inside and outside of quotes. */
const MARK = '735190246813'

/**
 * Compares a message with its type before its variables have values: the names of its fields, and the values that have
 * no variable. Throws MessageError.
 */
export function checkOutline(template: string, encoder: MessageEncoder): void {
  const message = parsedWithMarks(template)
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

/** Null if the text only becomes JSON with its values. */
function parsedWithMarks(template: string): unknown {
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
