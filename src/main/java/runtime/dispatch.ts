// The library is tables from signatures to functions. The import and the running script read the same tables.
//
//   'name|alias(String, Object?, int=, Object...): Result'
//
// `?` allows null, `=` marks an optional parameter. The result is named only if it is never null; `this` is the receiver.
// The first signature that fits is called. Doubles and the state of an `Instance` are unwrapped and wrapped on the way.
import type { Decimal } from './decimal.ts'
import { raise } from './errors.ts'
import type { AnyMap, Char, Closure, JavaNumber } from './values.ts'
import {
  BOXES,
  double,
  doubleValue,
  float,
  Instance,
  isA,
  isNull,
  isNumber,
  JavaByte,
  javaTypeOf,
  lineage,
  simpleName,
  unsupportedFor,
} from './values.ts'

interface ParameterTypes {
  String: string
  CharSequence: string
  int: number
  long: bigint
  double: number
  float: JavaNumber
  boolean: boolean
  char: Char
  Number: JavaNumber
  BigDecimal: Decimal
  Object: unknown
  Items: unknown
  Collection: unknown
  List: unknown[]
  Range: unknown[]
  Array: unknown
  Map: AnyMap
  Closure: Closure
  'byte[]': Int8Array
}
type One<P> = P extends `${infer T}?` ? One<T> | null : P extends keyof ParameterTypes ? ParameterTypes[P] : never
type Some<P> = P extends `${infer T}...` ? [One<T>[]] : P extends `${infer T}=` ? [One<T> | undefined] : [One<P>]
type All<P> = P extends '' ? [] : P extends `${infer First}, ${infer Rest}` ? [...Some<First>, ...All<Rest>] : Some<P>
type Arguments<S> = S extends `${string}(${infer P})${string}` ? All<P> : never
type Table<K extends string, Self extends unknown[]> = { [S in K]: (...args: [...Self, ...Arguments<S>]) => unknown }

export interface Overload {
  /** As the signature writes them. */
  types: string[]
  parameters: ((value: unknown) => unknown)[]
  min: number
  max: number
  result: string | undefined
  groovyOnly: boolean
  body: Closure
}
export type Overloads = Map<string, Overload[]>

export interface JavaClass {
  statics: Overloads
  fields: Record<string, unknown>
}

export const METHODS: Map<string, Overloads> = new Map()
export const JAVA_CLASSES: Map<string, JavaClass> = new Map()
/** The types whose values are an `Instance`. */
export const OBJECT_TYPES: Set<string> = new Set()

const MISFIT = Symbol('misfit')

const CONVERSIONS: Record<string, (value: unknown) => unknown> = {
  Object: (value) => value,
  String: (value) => (typeof value === 'string' ? value : MISFIT),
  CharSequence: (value) => (isA(value, 'CharSequence') ? String(value) : MISFIT),
  int: (value) => (Number.isInteger(value) ? value : value instanceof JavaByte ? value.value : MISFIT),
  long: (value) =>
    typeof value === 'bigint'
      ? value
      : Number.isInteger(value) || value instanceof JavaByte
        ? BigInt(Number(value))
        : MISFIT,
  double: (value) => (isNumber(value) ? doubleValue(value) : MISFIT),
}

function parameter(written: string): (value: unknown) => unknown {
  const name = written.replace(/[?=.]+$/, '')
  const type = BOXES[name] ?? name
  const ifNull = written.includes('?') || written === 'Object...' ? null : MISFIT
  const convert =
    CONVERSIONS[name] ??
    ((value: unknown): unknown =>
      !isA(value, type) ? MISFIT : OBJECT_TYPES.has(type) ? (value as Instance).state : value)
  return (value) => (isNull(value) ? ifNull : convert(value))
}

function addOverloads(overloads: Overloads, table: object, groovyOnly: boolean): Overloads {
  for (const [signature, body] of Object.entries(table) as [string, Closure][]) {
    const [, names = '', list = '', result] = /^([\w|]+)\((.*)\)(?:: (.+))?$/.exec(signature)!
    const written = list ? list.split(', ') : []
    const min = written.filter((type) => !/[=.]$/.test(type)).length
    const max = list.endsWith('...') ? Infinity : written.length
    const overload: Overload = {
      types: written,
      parameters: written.map(parameter),
      min,
      max,
      result,
      groovyOnly,
      body,
    }
    for (const name of names.split('|')) overloads.set(name, [...(overloads.get(name) ?? []), overload])
  }
  return overloads
}

function fitted({ parameters, min, max }: Overload, args: unknown[]): unknown[] | undefined {
  if (args.length < min || args.length > max) return undefined
  let values = args
  if (max === Infinity && args.length === min + 1) {
    // An array of objects stands for all remaining arguments.
    const last = args[min]
    if (Array.isArray(last) && /^[A-Z].*\]$/.test(javaTypeOf(last))) values = args.slice(0, min).concat(last)
  }
  for (let at = 0; at < values.length; at++) {
    const value = parameters[Math.min(at, parameters.length - 1)]!(values[at])
    if (value === MISFIT) return undefined
    if (value !== values[at]) values = values.with(at, value)
  }
  return max === Infinity ? [...values.slice(0, min), values.slice(min)] : values
}

function finished({ result }: Overload, value: unknown, self: unknown): unknown {
  if (result === undefined) return value ?? null
  if (result === 'this') return self
  if (result === 'void') return null
  if (result === 'float') return float(value as number)
  if (result === 'double') return double(value as number)
  return OBJECT_TYPES.has(result) ? new Instance(result, value) : value
}

export function staticMethod(name: string, overloads: Overload[]): Closure {
  return (...args) => {
    for (const overload of overloads) {
      const values = fitted(overload, args)
      if (values) return finished(overload, overload.body(...values), null)
    }
    return unsupportedFor(name, ...args)
  }
}

/** Methods with checked arguments, for an object from outside the library. */
export function methods<K extends string>(table: Table<K, []>): Record<string, Closure> {
  return Object.fromEntries(
    [...addOverloads(new Map(), table, false)].map(([name, all]) => [name, staticMethod(name, all)]),
  )
}

/** Declares a class with its constructors (`new`), static methods and constants. */
export function javaClass<K extends string>(
  fullNames: string | string[],
  statics?: Table<K, []>,
  fields: Record<string, unknown> = {},
): void {
  const declared = { statics: addOverloads(new Map(), statics ?? {}, false), fields }
  for (const name of [fullNames].flat()) JAVA_CLASSES.set(name, declared)
}

export interface TypeTables<Self> {
  java<K extends string>(table: Table<K, [Self]>): void
  /** The methods that Groovy adds. */
  groovy<K extends string>(table: Table<K, [Self]>): void
}

export function valueType<Self>(type: string): TypeTables<Self> {
  const add = (table: object, groovyOnly: boolean): void => {
    const overloads = addOverloads(METHODS.get(type) ?? new Map<string, Overload[]>(), table, groovyOnly)
    METHODS.set(type, overloads)
    for (const name of overloads.keys()) {
      if (Object.hasOwn(Instance.prototype, name)) continue
      Object.defineProperty(Instance.prototype, name, {
        value(this: Instance, ...args: unknown[]): unknown {
          return invoke(this, name, args)
        },
      })
    }
  }
  return { java: (table) => add(table, false), groovy: (table) => add(table, true) }
}

/** A type whose values are an `Instance`. Its methods get the state. */
export function objectType<State>(type: string): TypeTables<State> {
  OBJECT_TYPES.add(type)
  return valueType(type)
}

/** Declares an enum. Methods get the name of a constant. */
export function javaEnum(fullName: string, names: readonly string[]): void {
  const type = simpleName(fullName)
  objectType<string>(type).java({
    'name(): String': (name) => name,
    'equals(Object?): boolean': (name, other) => stateOf(other, type) === name,
  })
  javaClass(fullName, {}, Object.fromEntries(names.map((name) => [name, new Instance(type, name)])))
}

export const stateOf = <State>(value: unknown, type: string): State | undefined =>
  value instanceof Instance && value.javaType === type ? (value.state as State) : undefined

function foreignMethod(self: unknown, name: string): Closure | undefined {
  const method = (self as Record<string, unknown>)[name]
  return typeof method === 'function' && method !== Reflect.get(Object.prototype, name)
    ? (method as Closure)
    : undefined
}

/** Whether a value has a method, apart from those that all objects have. */
export function hasMethod(self: unknown, name: string): boolean {
  const type = javaTypeOf(self)
  if (type === 'Object') return foreignMethod(self, name) !== undefined
  return lineage(type).some((owner) => owner !== 'Object' && METHODS.get(owner)?.has(name))
}

/** What Groovy can call on null. */
const NULL_METHODS =
  /^(?:toString|equals|is|with|asBoolean|each|eachWithIndex|collect|find|findAll|any|every|inject|findIndexOf)$/

export function invoke(self: unknown, name: string, args: unknown[], groovy = true): unknown {
  const type = javaTypeOf(self)
  if (type === 'null' && !(groovy && NULL_METHODS.test(name)))
    raise('NullPointerException', `Cannot invoke method ${name}() on null object`)
  const foreign = type === 'Object' && foreignMethod(self, name)
  if (foreign) return foreign.apply(self, args) ?? null
  for (const owner of lineage(type)) {
    const overloads = METHODS.get(owner)?.get(name)
    if (!overloads) continue
    for (const overload of overloads) {
      const values = (groovy || !overload.groovyOnly) && fitted(overload, args)
      if (!values) continue
      const receiver: unknown = self instanceof Instance && OBJECT_TYPES.has(owner) ? self.state : (self ?? null)
      return finished(overload, overload.body(receiver, ...values), self)
    }
  }
  return unsupportedFor(`${type}.${name}`, ...args)
}

export type Receiver = Record<string, Closure>

/** Makes the function behind `java(value).method()`. Only the first call of each name goes through the proxy. */
export function receivers(groovy: boolean): (value: unknown) => Receiver {
  class Wrapper {
    readonly #value: unknown

    constructor(value: unknown) {
      this.#value = value
    }

    static {
      const get = (_: object, name: string | symbol): unknown => {
        if (typeof name === 'symbol' || name === 'then') return undefined
        function value(this: Wrapper, ...args: unknown[]): unknown {
          return invoke(this.#value, name as string, args, groovy)
        }
        Object.defineProperty(Wrapper.prototype, name, { value })
        return value
      }
      Object.setPrototypeOf(this.prototype, new Proxy({}, { get }))
    }
  }
  return (value) => new Wrapper(value) as unknown as Receiver
}
