import type { MemberExpression, NewExpression } from 'acorn'
import { memberName } from './syntax-tree.ts'
import { elementsOf, FunctionValue, ObjectValue, ValueSet } from './values.ts'

/** Built-in classes, whose objects have no methods defined by the script. */
const NATIVE_CLASSES = new Set(
  'Array Map Set WeakMap WeakSet Date RegExp URL URLSearchParams Promise Error Uint8Array DataView'.split(' '),
)

/** Global objects whose functions return their arguments, or parts of them. */
const NATIVE_TOOLS = new Set(['Object', 'Array', 'Promise', 'Reflect', 'Map'])

/** Functions of `NATIVE_TOOLS` with a simpler result: their first argument, or plain data. */
const RETURNS_ITS_ARGUMENT = new Set(['freeze', 'seal'])
const RETURNS_DATA = new Set(['keys', 'getOwnPropertyNames', 'hasOwn', 'isArray'])

/** Methods that put their arguments into an array or a Map. */
const STORING_METHODS = new Set('add append concat fill push set splice toSpliced unshift with'.split(' '))

/** Methods of arrays, Maps and promises through which functions can pass. */
const CONTAINER_METHODS = new Set([
  ...STORING_METHODS,
  ...`at catch each entries every filter finally find findIndex findLast flat flatMap forEach get map pop reduce
  reduceRight reverse shift slice some sort then toReversed toSorted values`.split(/\s+/),
])

type Arguments = readonly (ValueSet | undefined)[]

/** Follows values through `new Map(…)` and the like. Returns undefined for classes of the script. */
export function valuesOfNativeObject({ callee }: NewExpression, given: Arguments): ValueSet | undefined {
  if (callee.type === 'Identifier' && callee.name === 'Proxy') return proxyOf(given[0], given[1])
  if (callee.type !== 'Identifier' || !NATIVE_CLASSES.has(callee.name)) return undefined
  return ValueSet.of(containerOf(given.flatMap((values) => [elementsOf(values), elementsOf(elementsOf(values))])))
}

/** A proxy has the properties of its target, and whatever the function `get` of its handler returns. */
function proxyOf(target: ValueSet | undefined, handler: ValueSet | undefined): ValueSet | undefined {
  const proxy = new ObjectValue()
  handler?.forEach((value) => {
    if (!(value instanceof ObjectValue)) return
    value.property('get').forEach((trap) => {
      if (trap instanceof FunctionValue) trap.accept(target, 0)
    })
    returnsOf(value.property('get'))?.flowInto(proxy.elements)
  })
  return ValueSet.union(ValueSet.of(proxy), target)
}

/** Follows values through functions such as Object.assign() and Promise.all(). */
export function valuesOfNativeTool(callee: MemberExpression, given: Arguments): ValueSet | undefined {
  if (callee.object.type !== 'Identifier') return undefined
  if (!NATIVE_TOOLS.has(callee.object.name)) return undefined
  const name = memberName(callee)
  const [first, ...others] = given
  if (name === 'assign' || name === 'create' || name === 'setPrototypeOf') {
    const target = name === 'create' ? ValueSet.of(new ObjectValue()) : (first ?? new ValueSet())
    const sources = name === 'create' ? [first] : others
    target.forEach((value) => {
      if (value instanceof ObjectValue) for (const source of sources) value.inherit(source)
    })
    return target
  }
  if (name === 'defineProperty') {
    defineProperty(first, others[1])
    return first
  }
  if (RETURNS_ITS_ARGUMENT.has(name ?? '')) return first
  if (RETURNS_DATA.has(name ?? '')) return undefined
  if (name === 'fromEntries') {
    const object = new ObjectValue()
    elementsOf(elementsOf(first))?.flowInto(object.elements)
    return ValueSet.of(object)
  }
  // The second argument of `from` and `groupBy` is a callback, and not part of the result.
  const kept = name === 'from' || name === 'groupBy' ? [first] : given
  const result = ValueSet.of(containerOf([...kept, ...kept.map(elementsOf), ...given.map(returnsOf)]))
  for (const values of kept) values?.flowInto(result)
  return result
}

/** `Object.defineProperty(target, name, { value, get })`: bundlers create exports and classes like this. */
function defineProperty(objects: ValueSet | undefined, descriptor: ValueSet | undefined): void {
  objects?.forEach((object) => {
    if (!(object instanceof ObjectValue)) return
    descriptor?.forEach((value) => {
      if (!(value instanceof ObjectValue)) return
      const target = value.key === undefined ? object.elements : object.property(value.key)
      value.property('value').flowInto(target)
      returnsOf(value.property('get'))?.flowInto(target)
    })
  })
}

/** Follows values through methods such as push(), map() and then(), in case the object is an array, Map or promise. */
export function valuesOfNativeMethod(
  method: string | undefined,
  object: ValueSet | undefined,
  given: Arguments,
): ValueSet | undefined {
  if (method === undefined || !CONTAINER_METHODS.has(method)) return undefined
  if (object === undefined && given.every((values) => values === undefined)) return undefined
  const elements = new ValueSet()
  const results = given.map(returnsOf)
  const container = containerOf([elements, ...results])
  const result = new ValueSet()
  // The initial value of reduce() reaches the callback like an element.
  if (method.startsWith('reduce')) given[1]?.flowInto(elements)
  for (const values of [elements, ...results]) values?.flowInto(result)
  // Plain data is not tracked, so `object` can be unknown. The result must be tracked anyway if the callback returns functions.
  if (method === 'map' || method === 'flatMap') results[0]?.forEach(() => result.add(container))
  object?.forEach((value) => {
    if (!(value instanceof ObjectValue) || !value.isNative) return
    value.elements.flowInto(elements)
    if (STORING_METHODS.has(method)) for (const values of given) values?.flowInto(value.elements)
    result.add(container)
  })
  for (const values of given) {
    values?.forEach((callback) => {
      if (callback instanceof FunctionValue) callback.accept(elements)
    })
  }
  return result
}

function containerOf(contents: Arguments): ObjectValue {
  const container = new ObjectValue(true)
  for (const values of contents) values?.flowInto(container.elements)
  return container
}

/** The set of all values that these functions can return. */
export function returnsOf(functions: ValueSet | undefined): ValueSet | undefined {
  if (functions === undefined) return undefined
  const returned = new ValueSet()
  functions.forEach((value) => {
    if (value instanceof FunctionValue) value.returns.flowInto(returned)
  })
  return returned
}
