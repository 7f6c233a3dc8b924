// What the import knows of the library.
import type { Overload } from './dispatch.ts'
import { JAVA_CLASSES, METHODS, OBJECT_TYPES } from './dispatch.ts'
import { runtimeName } from './library.ts'
import { BOXES, javaTypeOf, lineage, simpleName } from './values.ts'

export interface MethodInfo {
  groovyOnly: boolean
  /** Only if it is always this type, and never null. */
  result: string | undefined
  takes: (count: number) => boolean
  /** Whether arguments of these types can fit. Undefined stands for any type. */
  accepts: (types: readonly (string | undefined)[]) => boolean
}

export interface ClassInfo {
  /** Its name in `RUNTIME`. */
  name: string
  type: string
  constructible: boolean
  /** The constructors are `new`. */
  statics: Map<string, MethodInfo>
  fields: Map<string, string>
}

/** The types whose values need no `java(…)` around them. */
export const DIRECT_TYPES: ReadonlySet<string> = OBJECT_TYPES

function summary(overloads: Overload[], receiver?: string): MethodInfo {
  const results = new Set(overloads.map(({ result }) => (result === 'this' ? receiver : result)))
  return {
    groovyOnly: overloads.every(({ groovyOnly }) => groovyOnly),
    result: results.size === 1 ? [...results][0] : undefined,
    takes: (count) => overloads.some(({ min, max }) => count >= min && count <= max),
    accepts: (given) => overloads.some(({ types }) => mayFit(types, given)),
  }
}

/** Whether a value that is declared with one type can be of the other. */
export function mayBe(declared: string | undefined, type: string): boolean {
  if (declared === undefined) return true
  const both = [declared.replace('?', ''), type].map((name) => BOXES[name] ?? name)
  return [...both, ...METHODS.keys()].some((one) => both.every((name) => lineage(one).includes(name)))
}

/** What a call converts to these parameters. */
const WIDENED: Record<string, string[]> = { int: ['int', 'byte'], long: ['long', 'int', 'byte'], double: ['Number'] }

/** @param parameters as a signature writes them. */
export function mayFit(parameters: readonly string[], given: readonly (string | undefined)[]): boolean {
  const hasRest = parameters.at(-1)?.endsWith('...') === true
  if (given.length < parameters.filter((one) => !/[=.]$/.test(one)).length) return false
  if (given.length > parameters.length && !hasRest) return false
  return given.every((type, at) => {
    const written = parameters[at] ?? parameters.at(-1)!
    const name = written.replace(/[?=.]+$/, '')
    if (type === 'null') return written.includes('?') || written === 'Object...'
    return (
      (written.endsWith('...') && mayBe(type, 'Array')) || (WIDENED[name] ?? [name]).some((one) => mayBe(type, one))
    )
  })
}

const unboxed = (type: string): string => Object.keys(BOXES).find((name) => BOXES[name] === type) ?? type

export const CLASSES: Map<string, ClassInfo> = new Map(
  [...JAVA_CLASSES].map(([fullName, { statics, fields }]) => [
    fullName,
    {
      name: runtimeName(fullName),
      type: simpleName(fullName),
      constructible: statics.has('new'),
      statics: new Map([...statics].map(([name, overloads]) => [name, summary(overloads)])),
      fields: new Map(Object.entries(fields).map(([name, value]) => [name, unboxed(javaTypeOf(value))])),
    },
  ]),
)

/** Scripts call the methods of the actual class, so those of subtypes count too. */
export function methodInfo(type: string | undefined, name: string): MethodInfo | undefined {
  const declared = type === undefined ? 'Object' : (BOXES[type] ?? type)
  const owners = new Set(
    [declared, ...METHODS.keys()]
      .map(lineage)
      .filter((line) => line.includes(declared))
      .flat(),
  )
  const overloads = [...owners].flatMap((owner) => METHODS.get(owner)?.get(name) ?? [])
  return overloads.length > 0 ? summary(overloads, type) : undefined
}
