import { cached } from '../../../shared/cached.ts'
import './collections.ts'
import './closures.ts'
import './maps.ts'
import './strings.ts'
import './numbers.ts'
import './json.ts'
import './encodings.ts'
import './random.ts'
import './dates.ts'
import { newArray, typedArray } from './casts.ts'
import { groovyTruth, javaEquals } from './comparison.ts'
import { filled, hashCode, rangeOf } from './containers.ts'
import { Decimal } from './decimal.ts'
import type { JavaClass, Receiver } from './dispatch.ts'
import { JAVA_CLASSES, javaClass, receivers, staticMethod, valueType } from './dispatch.ts'
import { EXCEPTIONS, JavaError, unsupported } from './errors.ts'
import { JEXL } from './jexl.ts'
import { BEANSHELL, GROOVY } from './operators.ts'
import { PASTED } from './pasted.ts'
import { groovyText, javaText } from './text.ts'
import type { AnyMap, Closure } from './values.ts'
import { char, double, float, isA, isNull, javaTypeOf, simpleName, unsupportedFor } from './values.ts'

const objects = valueType<unknown>('Object')
objects.groovy({ 'toString(): String': groovyText, 'asBoolean(): boolean': groovyTruth })
objects.java({ 'toString(): String': javaText, 'equals(Object?): boolean': javaEquals, 'hashCode(): int': hashCode })
valueType<Closure>('Closure').groovy({
  'call(Object?=, Object?=, Object?=, Object?=)': (closure, ...args: unknown[]) => {
    if (closure.length === 1 && args[0] === undefined) return closure(null)
    return closure.length === args.length ? closure(...args) : unsupportedFor('call', ...args)
  },
})
javaClass(['java.lang.Object', 'groovy.lang.Closure'])

function exact(error: JavaError): JavaError {
  return error.isExact ? error : unsupported(`the message of ${error.javaClass}, except for a log or a failure message`)
}

function exceptionText({ javaClass, javaMessage }: JavaError): string {
  const name = Object.keys(EXCEPTIONS).find((fullName) => simpleName(fullName) === javaClass) ?? javaClass
  return javaMessage === null ? name : `${name}: ${javaMessage}`
}

for (const name of Object.keys(EXCEPTIONS)) {
  javaClass(name, {
    'new(String?=, Throwable=)': (message) =>
      new JavaError(simpleName(name), message, !name.endsWith('AssertionError')),
    'new(Throwable)': (cause: JavaError) => new JavaError(simpleName(name), exceptionText(cause), cause.isExact),
  })
}
valueType<JavaError>('Throwable').java({
  'getMessage|getLocalizedMessage()': (error) => exact(error).javaMessage,
  'toString(): String': (error) => exceptionText(exact(error)),
  // It writes to the console of JMeter, which is no part of the result.
  'printStackTrace(): void': () => null,
})

const JAVASCRIPT_NAMES = new Set([
  'Object',
  'String',
  'Number',
  'Boolean',
  'Math',
  'Date',
  'Map',
  'Set',
  'Error',
  'Iterator',
])
const OTHER_NAMES: Record<string, string> = { 'org.apache.commons.codec.binary.Base64': 'CommonsBase64' }

/** What translated code calls a class. */
export function runtimeName(fullName: string): string {
  const name = simpleName(fullName)
  return OTHER_NAMES[fullName] ?? (JAVASCRIPT_NAMES.has(name) ? `Java${name}` : name)
}

/** `new` cannot give a primitive, so the constructors of String and Integer are called without it. */
function classObject(name: string, { statics, fields }: JavaClass): unknown {
  const create = staticMethod(`new ${name}`, statics.get('new') ?? [])
  function construct(...args: unknown[]): unknown {
    const made = create(...args)
    return new.target && typeof made !== 'object' ? unsupportedFor(`new ${name}`, ...args) : made
  }
  for (const [method, overloads] of statics)
    Object.defineProperty(construct, method, { value: staticMethod(`${name}.${method}`, overloads) })
  return Object.freeze(Object.assign(construct, fields))
}

const instanceOf = (value: unknown, type: string): boolean =>
  javaTypeOf(value) === 'Object' && type !== 'Object' ? unsupportedFor(`instanceof ${type}`, value) : isA(value, type)

function language<T extends object>(isGroovy: boolean, operators: T): ((value: unknown) => Receiver) & T {
  return Object.assign(receivers(isGroovy), operators, { instanceOf })
}

/** All names that translated code can use. */
export const RUNTIME: Record<string, unknown> = {
  ...Object.fromEntries(
    [...JAVA_CLASSES].map(([name, declared]) => [runtimeName(name), classObject(simpleName(name), declared)]),
  ),
  ...GROOVY,
  ...PASTED,
  ifTrue: (value: unknown): unknown => (groovyTruth(value) ? value : null),
  ifTrueInJexl: (value: unknown): unknown => (!isNull(value) && JEXL.truth(value) ? value : null),
  notNull: (value: unknown): unknown => value ?? unsupportedFor('+=', value),
  dividePrimitives: (a: unknown, b: unknown, ...pasted: unknown[]): unknown =>
    pasted.some((one) => String(one).startsWith('-'))
      ? unsupported('a negative ${…} in a division that is assigned to a double')
      : (a instanceof Decimal || b instanceof Decimal ? GROOVY : BEANSHELL).divide(a, b),
  shown: (error: JavaError): JavaError => new JavaError(error.javaClass, error.javaMessage, true),
  ifNotNull: (value: unknown, use: Closure): unknown => (isNull(value) ? null : use(value)),
  stringOrNull: (value: string | number | null): string | null => (value === null ? null : String(value)),
  groovy: language(true, GROOVY),
  java: language(false, BEANSHELL),
  jexl: language(false, JEXL),
  double,
  float,
  char,
  decimal: cached((text) => Decimal.parse(text)),
  arrayOf: typedArray,
  newArray,
  mapOf: (...entries: [unknown, unknown][]): AnyMap => filled(new Map(), entries),
  range: (from: unknown, to: unknown): unknown => rangeOf(from, to, true),
  rangeUntil: (from: unknown, to: unknown): unknown => rangeOf(from, to, false),
  instanceOf,
  caught: (error: unknown, ...types: string[]): boolean =>
    error instanceof JavaError && types.some((type) => isA(error, type)),
}
