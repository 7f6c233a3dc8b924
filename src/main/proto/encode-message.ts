import { msg } from '../../shared/messages/en/engine.ts'
import { didYouMean, show } from '../../shared/suggest.ts'
import { enumWriter, scalarWriter, MessageError } from './encode-scalar.ts'
import type { WriteValue } from './encode-scalar.ts'
import { wellKnownWriter } from './encode-well-known.ts'
import { KIND, MAX_DEPTH, wireTypeOf } from './schema.ts'
import type { Field, MessageType, Schema } from './schema.ts'
import { BYTES, WireWriter } from './wire.ts'

type Members = Record<string, unknown>

/**
 * Encodes JSON values as protobuf messages (protobuf.dev/programming-guides/json). The writer for each type is built
 * once, without generating JavaScript code from the schema.
 */
export class MessageEncoder {
  readonly #write: WriteValue
  readonly #writer = new WireWriter()

  constructor(type: MessageType, schema: Schema) {
    this.#write = new Compiler(schema).message(type)
  }

  /** Throws {@link MessageError}. @param before number of bytes to leave free before the message. */
  encode(value: unknown, before = 0): Buffer {
    try {
      this.#write(value, this.#writer)
    } catch (error) {
      this.#writer.clear()
      throw error
    }
    return this.#writer.finish(before)
  }
}

class Compiler {
  readonly #schema: Schema
  readonly #known = new Map<MessageType, WriteValue>()
  #depth = 0

  constructor(schema: Schema) {
    this.#schema = schema
  }

  /**
   * Returns a writer for the content of a message, without its length. The writers for its fields are built on first
   * use, because a type may contain itself.
   */
  message(type: MessageType): WriteValue {
    const known = this.#known.get(type)
    if (known !== undefined) return known
    let made: WriteValue | null = null
    const write: WriteValue = (value, writer) => {
      made ??= wellKnownWriter(type, this.#schema, (other) => this.message(other)) ?? this.#fields(type)
      if (this.#depth === MAX_DEPTH) throw new MessageError(msg('proto.tooDeep', { most: MAX_DEPTH }))
      this.#depth++
      try {
        made(value, writer)
      } finally {
        this.#depth--
      }
    }
    this.#known.set(type, write)
    return write
  }

  #fields(type: MessageType): WriteValue {
    const writers = new Map([...type.byName].map(([name, field]) => [name, { field, write: this.#field(field) }]))
    const choices = type.fields.some(({ oneof }) => oneof >= 0)
    return (value, writer) => {
      const members = objectOf(value, type)
      if (choices) refuseBoth(members, type)
      for (const name of Object.keys(members)) {
        const known = writers.get(name)
        if (known === undefined)
          throw new MessageError(
            msg('proto.fieldUnknown', { field: show(name), type: type.name }),
            didYouMean(
              name,
              type.fields.map(({ jsonName }) => jsonName),
            ),
          )
        const given = members[name]
        if (given === null && !isValue(known.field)) continue
        this.#within(name, () => known.write(given, writer))
      }
    }
  }

  #within(step: string, write: () => void): void {
    try {
      write()
    } catch (error) {
      throw error instanceof MessageError ? error.within(step) : error
    }
  }

  /** Writes a field with its tag. */
  #field(field: Field): WriteValue {
    const write = this.#value(field)
    const { number, kind } = field
    if (field.message?.isEntry === true && field.repeated) return this.#map(field, field.message)
    if (!field.repeated)
      return (value, writer) => {
        writer.tag(number, wireTypeOf(kind))
        write(value, writer)
      }
    return (value, writer) => {
      if (!Array.isArray(value))
        throw new MessageError(msg('proto.notList', { value: show(value) }), msg('proto.listExample'))
      if (value.length === 0) return
      if (!field.packed)
        return value.forEach((one, i) =>
          this.#within(`[${i}]`, () => {
            writer.tag(number, wireTypeOf(kind))
            write(one, writer)
          }),
        )
      writer.tag(number, BYTES)
      const begin = writer.open()
      value.forEach((one, i) => this.#within(`[${i}]`, () => write(one, writer)))
      writer.close(begin)
    }
  }

  /** Writes a value without its tag. */
  #value({ kind, message, enumeration, name }: Field): WriteValue {
    if (message !== null && kind === KIND.message) return nested(this.message(message))
    if (enumeration !== null) return enumWriter(enumeration)
    return (
      scalarWriter(kind) ??
      (() => {
        throw new MessageError(kind === KIND.group ? msg('proto.group', { name }) : msg('proto.typeMissing', { name }))
      })
    )
  }

  #map({ number }: Field, entry: MessageType): WriteValue {
    const [key, value] = [entry.byNumber.get(1)!, entry.byNumber.get(2)!]
    const [putKey, putValue] = [this.#value(key), this.#value(value)]
    return (given, writer) => {
      for (const [name, one] of Object.entries(objectOf(given, entry)))
        this.#within(name, () => {
          writer.tag(number, BYTES)
          const begin = writer.open()
          writer.tag(1, wireTypeOf(key.kind))
          putKey(name, writer)
          writer.tag(2, wireTypeOf(value.kind))
          putValue(one, writer)
          writer.close(begin)
        })
    }
  }
}

function nested(write: WriteValue): WriteValue {
  return (value, writer) => {
    const begin = writer.open()
    write(value, writer)
    writer.close(begin)
  }
}

/** google.protobuf.Value is the only type for which null is a value. */
function isValue({ message, repeated }: Field): boolean {
  return !repeated && message?.name === 'google.protobuf.Value'
}

function objectOf(value: unknown, { name, isEntry }: MessageType): Members {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Members
  throw new MessageError(
    msg('proto.valueInvalid', { value: show(value), type: isEntry ? 'object' : name }),
    msg('proto.objectExample'),
  )
}

function refuseBoth(members: Members, { byName }: MessageType): void {
  const chosen = new Map<number, string>()
  for (const name of Object.keys(members)) {
    const oneof = members[name] === null ? -1 : (byName.get(name)?.oneof ?? -1)
    const other = oneof < 0 ? undefined : chosen.get(oneof)
    if (other !== undefined)
      throw new MessageError(msg('hint.notTogether', { first: other, second: name }), msg('hint.keepOne'))
    if (oneof >= 0) chosen.set(oneof, name)
  }
}
