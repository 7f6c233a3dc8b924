import { msg } from '../../shared/messages/en/engine.ts'
import { show } from '../../shared/suggest.ts'
import { scalarWriter, MessageError } from './encode-scalar.ts'
import type { WriteValue } from './encode-scalar.ts'
import type { MessageType, Schema } from './schema.ts'
import { wireTypeOf } from './schema.ts'
import { BYTES, FIXED64, VARINT } from './wire.ts'
import type { WireWriter } from './wire.ts'

/** Types of google.protobuf that have a special format in JSON. */
export const GOOGLE = 'google.protobuf.'
const WRAPPED = /^google\.protobuf\.(Double|Float|U?Int(32|64)|Bool|String|Bytes)Value$/
const OTHERS = new Set(['Timestamp', 'Duration', 'FieldMask', 'Struct', 'Value', 'ListValue', 'Any'])
const DURATION = /^(-?)(\d{1,12})(?:\.(\d{1,9}))?s$/
const TIMESTAMP = /^(\d{4}-\d\d-\d\d)[Tt](\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?([Zz]|[+-]\d\d:\d\d)$/

export function isWellKnown(name: string): boolean {
  return WRAPPED.test(name) || (name.startsWith(GOOGLE) && OTHERS.has(name.slice(GOOGLE.length)))
}

/** Returns null for a type without a special format. */
export function wellKnownWriter(
  type: MessageType,
  schema: Schema,
  messageWriter: (type: MessageType) => WriteValue,
): WriteValue | null {
  if (!isWellKnown(type.name)) return null
  if (WRAPPED.test(type.name)) return wrapperWriter(type)
  switch (type.name.slice(GOOGLE.length)) {
    case 'Timestamp':
      return writeTimestamp
    case 'Duration':
      return writeDuration
    case 'FieldMask':
      return writeMask
    case 'Struct':
      return writeStruct
    case 'Value':
      return writeValue
    case 'ListValue':
      return writeList
    case 'Any':
      return anyWriter(schema, messageWriter)
    default:
      return null
  }
}

function wrapperWriter({ byNumber }: MessageType): WriteValue | null {
  const kind = byNumber.get(1)?.kind ?? 0
  const write = scalarWriter(kind)
  return write === null
    ? null
    : (value, writer) => {
        writer.tag(1, wireTypeOf(kind))
        write(value, writer)
      }
}

const writeTimestamp: WriteValue = (value, writer) => {
  const [, date, time, fraction = '', zone = ''] = typeof value === 'string' ? (TIMESTAMP.exec(value) ?? []) : []
  const ms = date === undefined ? NaN : Date.parse(`${date}T${time}${zone.toUpperCase()}`)
  if (Number.isNaN(ms))
    throw new MessageError(msg('threshold.timeInvalid', { value: show(value) }), msg('proto.timeExample'))
  secondsAndNanos(BigInt(Math.floor(ms / 1000)), Number(fraction.padEnd(9, '0')), writer)
}

const writeDuration: WriteValue = (value, writer) => {
  const [, sign, seconds, fraction = ''] = typeof value === 'string' ? (DURATION.exec(value) ?? []) : []
  if (seconds === undefined)
    throw new MessageError(msg('duration.invalid', { value: show(value) }), msg('proto.durationExample'))
  const nanos = Number(fraction.padEnd(9, '0'))
  secondsAndNanos(sign === '-' ? -BigInt(seconds) : BigInt(seconds), sign === '-' ? -nanos : nanos, writer)
}

function secondsAndNanos(seconds: bigint, nanos: number, writer: WireWriter): void {
  writer.tag(1, VARINT)
  writer.varint64(seconds)
  if (nanos === 0) return
  writer.tag(2, VARINT)
  writer.varint64(BigInt(nanos))
}

/** Writes a FieldMask. In JSON it is a string of comma-separated camelCase paths, such as `user.name,items`. */
const writeMask: WriteValue = (value, writer) => {
  if (typeof value !== 'string')
    throw new MessageError(msg('proto.fieldMaskInvalid', { value: show(value) }), msg('proto.fieldMaskExample'))
  for (const path of value.split(',').filter((one) => one !== '')) {
    writer.tag(1, BYTES)
    writer.text(path.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`))
  }
}

const writeStruct: WriteValue = (value, writer) => {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new MessageError(msg('proto.notObject', { value: show(value) }), msg('proto.objectExample'))
  for (const [name, one] of Object.entries(value)) {
    writer.tag(1, BYTES)
    const begin = writer.open()
    writer.tag(1, BYTES)
    writer.text(name)
    inner(2, writeValue, one, writer)
    writer.close(begin)
  }
}

const writeValue: WriteValue = (value, writer) => {
  switch (typeof value) {
    case 'number':
      writer.tag(2, FIXED64)
      return writer.double(value)
    case 'string':
      writer.tag(3, BYTES)
      return writer.text(value)
    case 'boolean':
      writer.tag(4, VARINT)
      return writer.varint(value ? 1 : 0)
    default:
      if (Array.isArray(value)) return inner(6, writeList, value, writer)
      if (typeof value === 'object' && value !== null) return inner(5, writeStruct, value, writer)
      writer.tag(1, VARINT)
      return writer.varint(0)
  }
}

const writeList: WriteValue = (value, writer) => {
  if (!Array.isArray(value))
    throw new MessageError(msg('proto.notList', { value: show(value) }), msg('proto.writeList'))
  for (const one of value) inner(1, writeValue, one, writer)
}

/**
 * Writes an Any, given as `{"@type": "type.googleapis.com/shop.Item", …}`. For a type with a special JSON format, the
 * content is in the property `value`.
 */
function anyWriter(schema: Schema, messageWriter: (type: MessageType) => WriteValue): WriteValue {
  return (value, writer) => {
    const { '@type': url, ...members } =
      typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {}
    const type = typeof url === 'string' ? schema.message(`.${url.slice(url.lastIndexOf('/') + 1)}`) : null
    if (typeof url !== 'string' || type === null)
      throw new MessageError(msg('proto.anyUnknown', { url: show(url) }), msg('proto.anyExample'))
    writer.tag(1, BYTES)
    writer.text(url)
    inner(
      2,
      messageWriter(type),
      wellKnownWriter(type, schema, messageWriter) === null ? members : members['value'],
      writer,
    )
  }
}

function inner(number: number, write: WriteValue, value: unknown, writer: WireWriter): void {
  writer.tag(number, BYTES)
  const begin = writer.open()
  write(value, writer)
  writer.close(begin)
}
