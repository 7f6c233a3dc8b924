import { randomBytes, randomInt, randomUUID } from 'node:crypto'
import {
  isFunctionCall,
  JMETER_FUNCTIONS,
  PASTED_PREFIXES,
  resultVariable,
  type FunctionName,
} from '../../../java/jmeter-names.ts'
import { textParts, type TextPart } from '../../../java/jmeter-text.ts'
import { JavaError, Unsupported } from '../../../java/runtime/errors.ts'
import { PASTED } from '../../../java/runtime/pasted.ts'
import { javaText } from '../../../java/runtime/text.ts'
import { TEXT_FUNCTIONS } from '../../../java/jmeter-text-functions.ts'
import { TIME_FUNCTIONS } from '../../../java/jmeter-time-functions.ts'
import { environmentText, propertyText, integerOf, integerOrNull, writeLog } from './thread-objects.ts'
import type { Thread } from './thread.ts'
import { loadCodec, formEncoded } from '../../../content/encode-text.ts'
import type { Codec } from '../../../content/charset-codec.ts'
import { charsetNamed } from '../../../../shared/task/request/charset.ts'

/** JMeter's functions. They take and give texts. As in JMeter, a request is not sent if one of its functions throws. */

type OfThread = (thread: Thread, ...given: string[]) => string

const PURE = {
  ...TEXT_FUNCTIONS,
  ...TIME_FUNCTIONS,
  __intSum: (...given) => sum(given, 32),
  __longSum: (...given) => sum(given, 64),
  __Random(least, most) {
    const [from, to] = [integerOf(least.trim()), integerOf(most.trim())]
    if (from > to) throw new JavaError('IllegalArgumentException', 'bound must be greater than origin')
    return String(from + (BigInt(`0x${randomBytes(12).toString('hex')}`) % (to - from + 1n)))
  },
  __RandomString(length, characters = '') {
    // JMeter's default is all of Unicode, of which these are a part.
    const all = (characters.trim() || 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789').split('')
    return Array.from({ length: Number(integerOf(length, 32)) }, () => anyOf(all)).join('')
  },
  __chooseRandom: (...given) => anyOf(given.slice(0, -1)),
  __UUID: () => randomUUID(),
  __if: (actual, expected, same, other) => (actual === expected ? same : other),
} satisfies Partial<Record<FunctionName, (...given: string[]) => string>>

const OF_THREAD: Record<Exclude<FunctionName, keyof typeof PURE>, OfThread> = {
  __V: (thread, name, otherwise = name) => thread.variable(name) ?? otherwise,
  __eval: (thread, text) => evaluate(thread, textParts(text, true)),
  __evalVar: (thread, name) => evaluate(thread, textParts(thread.variable(name) ?? '', true)),
  __isVarDefined: (thread, name) => String(thread.variable(name) !== null),
  __isDefined: (thread, name) => (thread.variable(name.trim()) === null ? '0' : '1'),
  __env: (thread, name, _, otherwise = name) => environmentText(thread, name) ?? otherwise,
  __split: split,
  __P: (thread, name, otherwise = '1') => (propertyText(thread, name) ?? otherwise).trim(),
  __property: (thread, name, _, otherwise = name) => (propertyText(thread, name) ?? otherwise).trim(),
  __setProperty({ properties }, name, value, returnsOld = '') {
    const old = properties.put(name, value)
    return returnsOld.toLowerCase() === 'true' ? javaText(old) : ''
  },
  __isPropDefined: (thread, name) => String(propertyText(thread, name) !== null),
  __RandomFromMultipleVars({ vars }, names) {
    const valuesOf = (name: string): string[] => {
      const length = Number(integerOf(vars.get(`${name}_matchNr`) || '0'))
      if (length <= 0) return [vars.get(name) ?? ''].filter(Boolean)
      return Array.from({ length }, (_, i) => String(vars.get(`${name}_${i + 1}`)))
    }
    return anyOf(names.trim().split('|').flatMap(valuesOf))
  },
  __threadNum: ({ number }) => String(number),
  __threadGroupName: ({ group }) => group.name,
  __iterationNum: ({ vars }) => String(vars.getIteration()),
  __log: log,
  __logn: (thread, text, level) => log(thread, text, level) && '',
}

function anyOf(values: readonly string[]): string {
  return values.length === 0 ? '' : values[randomInt(values.length)]!
}

/** The last argument is a number, or else the name of a variable. */
function sum(given: readonly string[], bits: 32 | 64): string {
  const last = integerOrNull(given.at(-1)!.trim(), bits) ?? 0n
  const total = given.slice(0, -1).reduce((all, text) => all + integerOf(text, bits), last)
  return String(BigInt.asIntN(bits, total))
}

/** Each character of `separators` separates. An empty part is `?`, but none at the start. */
function split({ vars }: Thread, text: string, variable: string, separators = ''): string {
  const name = variable.trim()
  const parts = text.split(new RegExp(`[${RegExp.escape(separators || ',')}]`))
  if (parts[0] === '') parts.shift()
  vars.put(`${name}_n`, String(parts.length))
  for (const [i, part] of parts.entries()) vars.put(`${name}_${i + 1}`, part || '?')
  vars.remove(`${name}_${parts.length + 1}`)
  return text
}

function log(thread: Thread, text: string, written = ''): string {
  const level = written
    .trim()
    .toLowerCase()
    .replace(/^(?:out|err|)$/, 'info')
  if (level === 'info' || level === 'warn' || level === 'error') writeLog(thread, level, text)
  return text
}

/** An unknown variable stays as it is written. */
function variableText(thread: Thread, name: string): string {
  return thread.variable(name) ?? `\${${name}}`
}

function evaluate(thread: Thread, parts: readonly TextPart[]): string {
  const textOf = (part: TextPart): string => {
    if (typeof part === 'string') return part
    const { name, given, isMalformed } = part
    if (given === null) return variableText(thread, name)
    if (isMalformed === true || !isFunctionCall(name, given.length)) throw new Unsupported(`${name} within __eval`)
    return call(name, thread, ...given.map((one) => evaluate(thread, one)))
  }
  return parts.map(textOf).join('')
}

function call(name: FunctionName, thread: Thread, ...values: unknown[]): string {
  // An argument that is evaluated only if it is chosen comes as a function. A mark stands for it meanwhile.
  const given = values.map((value, i) => (typeof value === 'function' ? `\0${i}` : javaText(value)))
  const pure: Partial<Record<FunctionName, (...texts: string[]) => string>> = PURE
  const text = pure[name]?.(...given) ?? OF_THREAD[name as keyof typeof OF_THREAD](thread, ...given)
  const chosen = values[given.indexOf(text)]
  return stored(thread, resultVariable(name, given)!, typeof chosen === 'function' ? (chosen as () => string)() : text)
}

function stored({ vars }: Thread, variable: string, text: string): string {
  if (variable !== '') vars.put(variable, text)
  return text
}

/** `__counter`. Each place in a plan has its own. */
function counter(thread: Thread, key: string, isOfUser: string, variable = ''): string {
  const { memory, user } = thread
  let count = 0
  const next = (before: unknown): number => (count = Number(before ?? 0) + 1)
  if (isOfUser.toLowerCase() === 'true') memory.set(key, next(memory.get(key)))
  else user.pm.shared.update(`counter:${key}`, next)
  return stored(thread, variable.trim(), String(count))
}

function bytesIn(text: string, charset: string): Buffer {
  return codecs.getOrInsertComputed(charset, () => loadCodec(charsetNamed(charset)!)!).encode(text)
}

const codecs = new Map<string, Codec>()

export const FUNCTIONS: Record<string, (thread: Thread, ...given: string[]) => unknown> = {
  bytesIn: (_, text, charset) => bytesIn(text, charset),
  ...Object.fromEntries(Object.keys(JMETER_FUNCTIONS).map((name) => [name, call.bind(null, name as FunctionName)])),
  variable: variableText,
  // For a sampler whose *Content encoding* is not UTF-8.
  urlEncoded: (_, text, charset) => formEncoded(bytesIn(text, charset)),
  // `jexlString('id')` is "${id}" in a script of JEXL, and `jexlValue('id')` is the same outside of a string.
  ...Object.fromEntries(
    Object.entries(PASTED_PREFIXES).flatMap(([reader, prefix]): [string, OfThread][] => {
      const { string, value } = PASTED[reader as keyof typeof PASTED] as Record<string, (...texts: string[]) => string>
      return [
        [`${prefix}String`, (thread, name, ...quote) => string!(variableText(thread, name), ...quote)],
        [`${prefix}Value`, (thread, name) => value!(variableText(thread, name))],
      ]
    }),
  ),
  counter,
}
