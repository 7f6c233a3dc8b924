// Java's values in JavaScript. An int is a number, a long a bigint, a List an Array, a closure a function.
import { Decimal } from './decimal.ts'
import { EXCEPTIONS, JavaError, unsupported } from './errors.ts'

export class JavaDouble {
  readonly value: number

  constructor(value: number) {
    this.value = value
  }

  toString(): string {
    const { value } = this
    if (value === 0) return Object.is(value, 0) ? '0.0' : '-0.0'
    if (Math.abs(value) >= 1e-3 && Math.abs(value) < 1e7) return Number.isInteger(value) ? `${value}.0` : String(value)
    return value
      .toExponential()
      .replace(/^(-?\d)e/, '$1.0e')
      .replace(/e\+?/, 'E')
  }
}

export class JavaFloat extends JavaDouble {
  constructor(value: number) {
    super(Math.fround(value))
  }

  override toString(): string {
    for (let digits = 1; this.value && digits <= 9; digits++) {
      const short = Number(this.value.toPrecision(digits))
      if (Math.fround(short) === this.value) return new JavaDouble(short).toString()
    }
    return super.toString()
  }
}

/** Counts as an int in arithmetic, but `%x` prints only two digits of it. */
export class JavaByte {
  readonly value: number

  constructor(value: number) {
    this.value = (value << 24) >> 24
  }

  valueOf(): number {
    return this.value
  }

  toString(): string {
    return String(this.value)
  }
}

export class Char {
  static readonly #all: Char[] = []
  readonly code: number

  private constructor(code: number) {
    this.code = code
  }

  /** Equal characters are one object, so they can be keys. */
  static of(code: number): Char {
    return (Char.#all[code & 0xffff] ??= new Char(code & 0xffff))
  }

  toString(): string {
    return String.fromCharCode(this.code)
  }
}

/** An object of any other class of the library. Its methods are added by `objectType`. */
export class Instance<State = unknown> {
  readonly javaType: string
  readonly state: State

  constructor(javaType: string, state: State) {
    this.javaType = javaType
    this.state = state
  }
}

export type JavaNumber = number | bigint | JavaDouble | Decimal | JavaByte
export type Closure = (...args: unknown[]) => unknown
export type AnyMap = Map<unknown, unknown>

/** Names the type of an Array that is not an ArrayList, or of a Map that does not keep the order of insertion. */
export const TYPE: unique symbol = Symbol('type')
type Marked = { [TYPE]?: string }

export function marked<T extends object>(type: string, value: T): T {
  ;(value as Marked)[TYPE] = type
  return value
}

export const double = (value: number): JavaDouble => new JavaDouble(value)
export const float = (value: number): JavaFloat => new JavaFloat(value)
export const char = (text: string): Char => Char.of(text.charCodeAt(0))
export const arrayOf = <T>(element: string, items: T[]): T[] => marked(`${element}[]`, items)
export const toBytes = (buffer: Uint8Array): Int8Array => new Int8Array(buffer)
export const toBuffer = (bytes: Int8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
export const simpleName = (fullName: string): string => fullName.slice(fullName.lastIndexOf('.') + 1)
export const isNull = (value: unknown): value is null | undefined => value === null || value === undefined

export function isNumber(value: unknown): value is JavaNumber {
  if (typeof value !== 'object') return typeof value === 'number' || typeof value === 'bigint'
  return value instanceof JavaDouble || value instanceof Decimal || value instanceof JavaByte
}

const TYPE_OF_PRIMITIVE: Record<string, string> = {
  string: 'String',
  number: 'Integer',
  bigint: 'Long',
  boolean: 'Boolean',
  function: 'Closure',
}

/** The simple name of a value's class. `Object` stands for those from outside the library, such as `vars`. */
export function javaTypeOf(value: unknown): string {
  if (typeof value !== 'object' || value === null) return TYPE_OF_PRIMITIVE[typeof value] ?? 'null'
  if (value instanceof Instance) return value.javaType
  if (Array.isArray(value)) return (value as Marked)[TYPE] ?? 'ArrayList'
  if (value instanceof Map) return (value as Marked)[TYPE] ?? 'LinkedHashMap'
  if (value instanceof Set) return (value as Marked)[TYPE] ?? 'LinkedHashSet'
  if (value instanceof JavaDouble) return value instanceof JavaFloat ? 'Float' : 'Double'
  if (value instanceof Decimal) return 'BigDecimal'
  if (value instanceof Char) return 'Character'
  if (value instanceof JavaByte) return 'Byte'
  if (value instanceof Int8Array) return 'byte[]'
  return value instanceof JavaError ? value.javaClass : 'Object'
}

export const BOXES: Record<string, string> = {
  int: 'Integer',
  long: 'Long',
  float: 'Float',
  double: 'Double',
  boolean: 'Boolean',
  char: 'Character',
  byte: 'Byte',
}

/** `Sequence` is all that Groovy can loop over, `Items` a collection or an array, and `Indexed` a list or an array. */
const SUBTYPES: Record<string, string[]> = {
  Number: ['Integer', 'Long', 'Float', 'Double', 'BigDecimal', 'Byte'],
  CharSequence: ['String', 'StringBuilder', 'StringBuffer'],
  List: ['ArrayList', 'LinkedList', 'FixedList', 'Range'],
  Indexed: ['List', 'Array'],
  HashSet: ['LinkedHashSet'],
  Set: ['HashSet'],
  Collection: ['List', 'Set', 'MapView'],
  Iterable: ['Collection'],
  Items: ['Iterable', 'Array'],
  HashMap: ['LinkedHashMap'],
  Map: ['HashMap', 'TreeMap', 'LazyMap'],
  Sequence: ['Items', 'Map', 'String', 'Matcher', 'Iterator', 'null'],
  Random: ['ThreadLocalRandom', 'SecureRandom'],
  DateFormat: ['SimpleDateFormat'],
  Temporal: ['Instant', 'LocalDate', 'LocalTime', 'LocalDateTime', 'ZonedDateTime', 'OffsetDateTime'],
  ZoneId: ['ZoneOffset'],
}
for (const [name, parent] of Object.entries(EXCEPTIONS)) (SUBTYPES[parent] ??= []).push(simpleName(name))

const lineages = new Map<string, string[]>()

/** A type and its supertypes, the nearest first. */
export function lineage(type: string): string[] {
  let found = lineages.get(type)
  if (!found) {
    const parents = type.endsWith('[]')
      ? ['Array']
      : Object.keys(SUBTYPES).filter((name) => SUBTYPES[name]!.includes(type))
    found = [type, ...parents.flatMap(lineage), 'Object'].filter((name, at, all) => all.lastIndexOf(name) === at)
    lineages.set(type, found)
  }
  return found
}

export const isA = (value: unknown, type: string): boolean =>
  !isNull(value) && lineage(javaTypeOf(value)).includes(type)

export function unsupportedFor(action: string, ...values: unknown[]): never {
  return unsupported(`${action}(${values.map(javaTypeOf).join(', ')})`)
}

export function doubleValue(n: JavaNumber | Char): number {
  if (typeof n !== 'object') return Number(n)
  if (n instanceof Char) return n.code
  return n instanceof Decimal ? Number(n.toString()) : n.value
}

export function longValue(n: JavaNumber | Char): bigint {
  if (typeof n !== 'object') return BigInt(n)
  if (n instanceof Decimal) return BigInt.asIntN(64, n.withScale(0, 'DOWN').digits)
  const whole = Math.trunc(doubleValue(n)) || 0
  return whole >= 2 ** 63 ? 2n ** 63n - 1n : BigInt(Math.max(whole, -(2 ** 63)))
}

export function intValue(n: JavaNumber | Char): number {
  if (typeof n === 'number') return n
  if (typeof n === 'bigint' || n instanceof Decimal) return Number(BigInt.asIntN(32, longValue(n)))
  return Math.max(-(2 ** 31), Math.min(2 ** 31 - 1, doubleValue(n))) | 0
}

export function decimalValue(n: JavaNumber | Char): Decimal {
  if (n instanceof Decimal) return n
  return n instanceof JavaDouble ? Decimal.parse(n.toString()) : new Decimal(longValue(n))
}

/** An int if it fits, otherwise a long. */
export function narrowest(n: bigint): number | bigint {
  if (BigInt.asIntN(32, n) === n) return Number(n)
  return BigInt.asIntN(64, n) === n ? n : unsupported('BigInteger')
}
