// Values as JSON, for properties that other threads read. All but the simplest become `[type, ...content]`.
import { filled, HashMap, itemsOf, KeySet, TreeMap } from './containers.ts'
import { Decimal } from './decimal.ts'
import type { AnyMap } from './values.ts'
import {
  char,
  double,
  float,
  Instance,
  JavaByte,
  javaTypeOf,
  marked,
  toBuffer,
  toBytes,
  unsupportedFor,
} from './values.ts'

export type Stored = string | number | boolean | null | Stored[]

const FROM_TEXT: Record<string, (text: string) => unknown> = {
  GString: String,
  Long: BigInt,
  Float: (text) => float(Number(text)),
  Double: (text) => double(Number(text)),
  BigDecimal: (text) => Decimal.parse(text),
  Character: char,
  Byte: (text) => new JavaByte(Number(text)),
  'byte[]': (text) => toBytes(Buffer.from(text, 'base64')),
}

/** The classes whose state is plain JSON. */
const PLAIN = /^(?:UUID|Pattern|Date|Instant|Duration|Local\w+|\w+DateTime|DateTimeFormatter|SimpleDateFormat)$/

export function toStored(value: unknown): Stored {
  if (typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean') return value
  const type = javaTypeOf(value)
  if (type === 'null') return null
  if (type in FROM_TEXT) return [type, value instanceof Int8Array ? toBuffer(value).toString('base64') : String(value)]
  if (value instanceof Map)
    return [
      type,
      value instanceof HashMap ? value.buckets : 0,
      ...Array.from(value as AnyMap, (entry) => entry.map(toStored)),
    ]
  if (value instanceof KeySet) return [type, toStored(value.map)]
  if (value instanceof Set || (Array.isArray(value) && type !== 'Range')) return [type, ...itemsOf(value).map(toStored)]
  return value instanceof Instance && PLAIN.test(type)
    ? [type, JSON.stringify(value.state)]
    : unsupportedFor('share', value)
}

export function fromStored(stored: unknown): unknown {
  if (!Array.isArray(stored)) return stored ?? null
  const [type, ...content] = stored as [string, ...Stored[]]
  const [first] = content
  if (Object.hasOwn(FROM_TEXT, type)) return FROM_TEXT[type]!(first as string)
  if (PLAIN.test(type)) return new Instance(type, JSON.parse(first as string))
  if (type === 'LinkedHashSet') return new Set(content.map(fromStored))
  if (type.endsWith('Set')) return new KeySet(type, fromStored(first) as AnyMap)
  if (!type.endsWith('Map'))
    return type === 'ArrayList' ? content.map(fromStored) : marked(type, content.map(fromStored))
  const map =
    type === 'HashMap' ? new HashMap((first as number) || undefined) : type === 'TreeMap' ? new TreeMap() : new Map()
  if (type === 'LazyMap') marked(type, map)
  return filled(
    map,
    (content.slice(1) as Stored[][]).map(([key, value]) => [fromStored(key), fromStored(value)]),
  )
}
