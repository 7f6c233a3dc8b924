import { isWellKnown, GOOGLE } from './encode-well-known.ts'
import { MAX_DEPTH, wireTypeOf, KIND, camelCase } from './schema.ts'
import type { MessageType, Schema, Field } from './schema.ts'
import { WireError, WireReader, BYTES } from './wire.ts'

/**
 * Decodes a message to ProtoJSON: 64-bit numbers and bytes become strings, enums their names, and field names
 * camelCase. Unset fields without presence (where unset means the default value) get their default, so that checks can
 * use them. Throws {@link WireError}.
 * @param unset whether the other unset fields are left out or set to null. Those of a oneof are always left out.
 */
export function decodeMessage(
  bytes: Uint8Array,
  type: MessageType,
  schema: Schema,
  unset: 'left out' | 'null' = 'left out',
  depth = 0,
): unknown {
  if (depth > MAX_DEPTH) throw new WireError(`it is more than ${MAX_DEPTH} levels deep`)
  const inner = (content: Uint8Array, other: MessageType): unknown =>
    decodeMessage(content, other, schema, unset, depth + 1)
  const fields = fieldsOf(bytes, type, inner, unset === 'null')
  const known = wellKnownOf(type, fields, schema, inner)
  return known === undefined ? fields : known
}

function fieldsOf(bytes: Uint8Array, type: MessageType, inner: Inner, withNull = false): Record<string, unknown> {
  // Without a prototype, because the schema may contain any name.
  const members = Object.create(null) as Record<string, unknown>
  for (const field of type.fields) {
    if (!field.presence) members[field.jsonName] = defaultOf(field)
    else if (withNull && field.oneof < 0) members[field.jsonName] = null
  }
  const reader = new WireReader(bytes)
  while (reader.more) {
    const tag = reader.varint()
    const field = type.byNumber.get(Math.floor(tag / 8))
    if (field === undefined || !fits(field, tag & 7)) reader.skip(tag & 7)
    else read(reader, field, tag & 7, members, inner)
  }
  return members
}

function read(
  reader: WireReader,
  field: Field,
  wireType: number,
  members: Record<string, unknown>,
  inner: Inner,
): void {
  const { jsonName } = field
  if (!field.repeated) members[jsonName] = valueOf(reader, field, inner)
  else if (field.message?.isEntry === true)
    entryOf(reader.bytes(), field.message, members[jsonName] as Record<string, unknown>, inner)
  else if (wireType === BYTES && wireTypeOf(field.kind) !== BYTES) {
    const packed = new WireReader(reader.bytes())
    while (packed.more) (members[jsonName] as unknown[]).push(valueOf(packed, field, inner))
  } else (members[jsonName] as unknown[]).push(valueOf(reader, field, inner))
}

/** Lists of numbers are accepted packed and unpacked, whatever the schema says. */
function fits({ kind, repeated }: Field, wireType: number): boolean {
  return kind !== KIND.group && (wireType === wireTypeOf(kind) || (repeated && wireType === BYTES))
}

function entryOf(bytes: Uint8Array, entry: MessageType, members: Record<string, unknown>, inner: Inner): void {
  const [key, value] = [entry.byNumber.get(1)!, entry.byNumber.get(2)!]
  const found = fieldsOf(bytes, entry, inner)
  members[String(found[key.jsonName] ?? defaultOf(key))] =
    found[value.jsonName] ?? (value.message === null ? defaultOf(value) : inner(Buffer.alloc(0), value.message))
}

function defaultOf({ kind, repeated, message, enumeration }: Field): unknown {
  if (repeated) return message?.isEntry === true ? (Object.create(null) as unknown) : []
  switch (kind) {
    case KIND.bool:
      return false
    case KIND.string:
    case KIND.bytes:
      return ''
    case KIND.int64:
    case KIND.uint64:
    case KIND.sint64:
    case KIND.fixed64:
    case KIND.sfixed64:
      return '0'
    case KIND.enum:
      return enumeration?.names.get(0) ?? 0
    default:
      return 0
  }
}

function valueOf(reader: WireReader, { kind, message, enumeration }: Field, inner: Inner): unknown {
  switch (kind) {
    case KIND.double:
      return finite(reader.double())
    case KIND.float:
      return finite(shortest(reader.float()))
    case KIND.int32:
      return Number(BigInt.asIntN(32, reader.varint64()))
    case KIND.uint32:
      return Number(BigInt.asUintN(32, reader.varint64()))
    case KIND.sint32:
      return Number(BigInt.asIntN(32, unZigZag(reader.varint64())))
    case KIND.fixed32:
      return reader.fixed32()
    case KIND.sfixed32:
      return reader.fixed32() | 0
    case KIND.int64:
      return String(BigInt.asIntN(64, reader.varint64()))
    case KIND.uint64:
      return String(reader.varint64())
    case KIND.sint64:
      return String(unZigZag(reader.varint64()))
    case KIND.fixed64:
      return String(reader.fixed64())
    case KIND.sfixed64:
      return String(BigInt.asIntN(64, reader.fixed64()))
    case KIND.bool:
      return reader.varint64() !== 0n
    case KIND.string:
      return reader.text()
    case KIND.bytes:
      return reader.bytes().toString('base64')
    case KIND.enum: {
      const number = Number(BigInt.asIntN(32, reader.varint64()))
      return enumeration?.names.get(number) ?? number
    }
    case KIND.message:
      return message === null ? reader.bytes().toString('base64') : inner(reader.bytes(), message)
    default:
      throw new WireError('a field of no known kind')
  }
}

function unZigZag(value: bigint): bigint {
  return (value >> 1n) ^ -(value & 1n)
}

/** JSON has no numbers for NaN and infinity. */
function finite(value: number): number | string {
  return Number.isFinite(value) ? value : String(value)
}

/** Returns 0.1 instead of 0.10000000149011612: the shortest number with the same 32-bit value. */
function shortest(value: number): number {
  for (let digits = 6; digits < 9; digits++) {
    const shorter = Number(value.toPrecision(digits))
    if (Math.fround(shorter) === value) return shorter
  }
  return value
}

type Inner = (bytes: Uint8Array, type: MessageType) => unknown

/** Returns the ProtoJSON form of a google.protobuf type with a special format; undefined for all other types. */
function wellKnownOf({ name }: MessageType, fields: Record<string, unknown>, schema: Schema, inner: Inner): unknown {
  if (!isWellKnown(name)) return undefined
  switch (name.slice(GOOGLE.length)) {
    case 'Timestamp':
      return timestamp(String(fields['seconds']), Number(fields['nanos']))
    case 'Duration':
      return duration(String(fields['seconds']), Number(fields['nanos']))
    case 'FieldMask':
      return (fields['paths'] as string[]).map(camelCase).join(',')
    case 'Struct':
      return fields['fields']
    case 'ListValue':
      return fields['values']
    case 'Value': {
      const [kind, value] = Object.entries(fields)[0] ?? ['nullValue', null]
      return kind === 'nullValue' ? null : value
    }
    case 'Any':
      return any(String(fields['typeUrl']), String(fields['value']), schema, inner)
    default:
      return fields['value']
  }
}

function timestamp(seconds: string, nanos: number): string {
  const ms = Number(seconds) * 1000
  const whole =
    Number.isFinite(ms) && Math.abs(ms) <= 8.64e15 ? new Date(ms).toISOString().slice(0, 19) : `${seconds}s since 1970`
  return `${whole}${fraction(nanos)}Z`
}

function duration(seconds: string, nanos: number): string {
  return `${nanos < 0 && seconds === '0' ? '-' : ''}${seconds}${fraction(Math.abs(nanos))}s`
}

/** Formats nanoseconds as a fraction of a second with 3, 6 or 9 digits: 500 million becomes `.500`. */
function fraction(nanos: number): string {
  if (nanos === 0) return ''
  return `.${String(nanos)
    .padStart(9, '0')
    .replace(/(000){1,2}$/, '')}`
}

/** Decodes a google.protobuf.Any. Its value stays base64 if the schema does not have its type. */
function any(typeUrl: string, value: string, schema: Schema, inner: Inner): unknown {
  const type = schema.message(`.${typeUrl.slice(typeUrl.lastIndexOf('/') + 1)}`)
  if (type === null) return { '@type': typeUrl, value }
  const content = inner(Buffer.from(value, 'base64'), type)
  return isWellKnown(type.name) ? { '@type': typeUrl, value: content } : { '@type': typeUrl, ...(content as object) }
}
