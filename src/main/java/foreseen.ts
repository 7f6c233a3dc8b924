import type { Method } from './class-names.ts'
import { withoutNull, type Js } from './js-text.ts'
import { invoke, JAVA_CLASSES, staticMethod } from './runtime/dispatch.ts'
import { Unsupported } from './runtime/errors.ts'
import { mayBe, methodInfo } from './runtime/known.ts'
import { Instance, simpleName } from './runtime/values.ts'
import { refuseAt } from './syntax.ts'
import type { Setting } from './writer.ts'

/** Refuses what the runtime would refuse, as far as types and literal texts show it. */

type Place = { line: number }

const METHOD_OF_OPERATOR: Record<string, string> = {
  times: 'multiply',
  divide: 'div',
  bitAnd: 'and',
  bitOr: 'or',
  bitXor: 'xor',
  shiftLeft: 'leftShift',
  shiftRight: 'rightShift',
  shiftRightUnsigned: 'rightShiftUnsigned',
}
/** Their methods refuse a pattern or a charset whatever the receiver holds. */
const RECEIVERS: Record<string, unknown> = { String: '', Date: new Instance('Date', { time: 0 }) }

const nameOf = ({ type }: Js): string => withoutNull(type) ?? '…'
const isNumeric = ({ type }: Js): boolean => mayBe(type, 'Number') || mayBe(type, 'Character')

/** @param call as the note names it. */
export function checkArguments(at: Place, call: string, method: Method, args: readonly Js[]): void {
  if (!method.accepts(args.map(({ type }) => type))) refuseAt(at, `${call}(${args.map(nameOf).join(', ')})`)
}

/** @param name that of the runtime's function, such as `minus`. */
export function checkOperator(
  { language }: Setting,
  at: Place,
  name: string,
  operator: string,
  left: Js,
  right: Js,
): void {
  if (language === 'jexl' || (isNumeric(left) && isNumeric(right))) return
  const [isGroovy, isNullable] = [language === 'groovy', /^null$|\?$/.test(left.type ?? '')]
  const takesText = !isGroovy || isNullable || isNumeric(left)
  if (name === 'plus' && (mayBe(left.type, 'String') || (takesText && mayBe(right.type, 'String')))) return
  if (!isGroovy || !hasMethod(left, METHOD_OF_OPERATOR[name] ?? name, [right]))
    refuseAt(at, `${nameOf(left)} ${operator} ${nameOf(right)}`)
}

export function checkIndex({ language }: Setting, at: Place, target: Js, index: Js): void {
  const isKnown =
    language === 'groovy'
      ? mayBe(target.type, 'Map') || mayBe(index.type, 'String') || hasMethod(target, 'getAt', [index])
      : language === 'jexl' || (mayBe(target.type, 'Array') && mayBe(index.type, 'Integer'))
  if (!isKnown) refuseAt(at, `${nameOf(target)}[${nameOf(index)}]`)
}

/** @param getters the methods that can stand for the property. */
export function checkProperty(
  { language }: Setting,
  at: Place & { name: string },
  target: Js,
  getters: string[],
): void {
  const { type } = target
  // Groovy reads it from each item of a collection.
  const isOfItems = language === 'groovy' && (mayBe(type, 'Map') || (mayBe(type, 'Collection') && at.name !== 'size'))
  const isLength = at.name === 'length' && mayBe(type, 'Array')
  if (language !== 'jexl' && !isOfItems && !isLength && !getters.some((one) => hasMethod(target, one, [])))
    refuseAt(at, `${nameOf(target)}.${at.name}`)
}

function hasMethod({ type }: Js, name: string, args: readonly Js[]): boolean {
  if (type === undefined || type === 'null') return true
  return methodInfo(withoutNull(type), name)?.accepts(args.map((one) => one.type)) === true
}

/** Tries a constructor or a static method whose arguments are all literal, such as `Mac.getInstance('HmacSHA3')`. */
export function tryStatic(at: Place, type: string, name: string, args: readonly Js[]): void {
  if (args.length === 0 || args.some(({ text }) => text === undefined)) return
  const overloads = [...JAVA_CLASSES].flatMap(([fullName, { statics }]) =>
    simpleName(fullName) === type ? (statics.get(name) ?? []) : [],
  )
  if (overloads.length > 0)
    refuseIfUnsupported(at, () => staticMethod(name, overloads)(...args.map(({ text }) => text)))
}

/** Tries a method that begins with a literal text and takes only texts, such as `replaceAll('\\G', by)`. */
export function tryMethod(at: Place, type: string | undefined, name: string, args: readonly Js[]): void {
  if (type === undefined || !Object.hasOwn(RECEIVERS, type) || args[0]?.text === undefined) return
  if (args.every((one) => withoutNull(one.type) === 'String'))
    refuseIfUnsupported(at, () =>
      invoke(
        RECEIVERS[type],
        name,
        args.map(({ text = '' }) => text),
      ),
    )
}

function refuseIfUnsupported(at: Place, call: () => unknown): void {
  const found = unsupportedIn(call)
  if (found !== null) refuseAt(at, found)
}

/** What a call of the library lacks. Other errors are those of Java too. */
export function unsupportedIn(call: () => unknown): string | null {
  try {
    call()
    return null
  } catch (error) {
    return error instanceof Unsupported ? error.message : null
  }
}
