import { JavaError, Unsupported } from '../../../java/runtime/errors.ts'
import { RUNTIME } from '../../../java/runtime/library.ts'
import type { Language } from '../../../java/syntax.ts'
import { fixedText, notPlain, type Value } from './value.ts'

/** Computes with constants, by the operators of the runtime. Only what is listed here is called. */

/** The name in the runtime, and the meaning in JavaScript. */
const OPERATORS: Record<string, [string, (a: number, b: number) => unknown]> = {
  '+': ['plus', (a, b) => a + b],
  '-': ['minus', (a, b) => a - b],
  '*': ['times', (a, b) => a * b],
  '/': ['divide', (a, b) => a / b],
  '%': ['mod', (a, b) => a % b],
  '<': ['less', (a, b) => a < b],
  '<=': ['lessOrEqual', (a, b) => a <= b],
  '>': ['greater', (a, b) => a > b],
  '>=': ['greaterOrEqual', (a, b) => a >= b],
  '==': ['equals', (a, b) => a === b || (typeof a !== typeof b && ![a, b].some((one) => one === null) && +a === +b)],
}
const STATIC = /^(?:Math\.(?:abs|ceil|floor|max|min|round)|(?:Integer|Long|Double|Boolean)\.(?:parse\w+|valueOf))$/
const METHOD =
  /^(?:to(?:Integer|Long|Double|Boolean|UpperCase|LowerCase)|(?:int|long)Value|intdiv|trim|length|isEmpty|equals(?:IgnoreCase)?|contains|(?:starts|ends)With|substring|(?:i|lastI)ndexOf|replace)$/

export class Constants {
  readonly #language: Language
  readonly #operators: unknown

  constructor(language: Language) {
    this.#language = language
    this.#operators = { groovy: RUNTIME, beanshell: RUNTIME.java, jexl: RUNTIME.jexl, javascript: {} }[language]
  }

  of(known: unknown): Value {
    if (typeof known === 'string') return fixedText(known)
    if (known === null) return { type: 'null', known }
    const text =
      this.#language === 'javascript' ? `${known as number}` : (invoke(this.#operators, 'text', known) as string)
    return { type: typeof known === 'boolean' ? 'boolean' : 'number', known, text }
  }

  number(written: string): Value {
    const [, digits = notPlain(), fraction, long] = /^(0|[1-9]\d{0,17})(?:(\.\d+)|(L))?$/i.exec(written) ?? []
    if (this.#language === 'javascript') return this.of(Number(written))
    if (fraction)
      return this.of(
        this.#language === 'groovy' ? invoke(RUNTIME, 'decimal', written) : invoke(RUNTIME, 'double', Number(written)),
      )
    if (!long && Number(digits) < 2 ** 31) return this.of(Number(digits))
    return long || this.#language !== 'beanshell' ? this.of(BigInt(digits)) : notPlain()
  }

  binary(operator: string, a: unknown, b: unknown): Value {
    if (operator.startsWith('!=')) return this.of(!this.binary(operator.replace('!', '='), a, b).known)
    const isJavaScript = this.#language === 'javascript'
    if (isJavaScript && operator === '===') return this.of(a === b)
    const [name, compute] = OPERATORS[operator] ?? notPlain()
    // Groovy repeats a text, to any length.
    if (this.#language === 'groovy' && operator === '*' && typeof a === 'string') notPlain()
    return this.of(isJavaScript ? compute(a as number, b as number) : invoke(this.#operators, name, a, b))
  }

  converted(how: 'cast' | 'asType' | 'assign', known: unknown, type: string): Value {
    if (!/^(?:int|integer|long|double|boolean|string)$/i.test(type)) notPlain()
    return this.of(invoke(this.#operators, how, known, type))
  }

  call(target: Value, name: string, args: unknown[]): Value {
    const isStatic = STATIC.test(`${target.type}.${name}`)
    if (!isStatic && !('known' in target && METHOD.test(name))) notPlain()
    if (this.#language === 'javascript')
      return this.of(
        name === 'equals'
          ? target.known === args[0]
          : invoke(target.type === 'Math' ? Math : Object(target.known), name, ...args),
      )
    // JEXL knows no classes.
    if (isStatic && this.#language === 'jexl') notPlain()
    const owner: unknown = isStatic
      ? Reflect.get(RUNTIME, target.type.replace(/^(?:Math|Boolean)$/, 'Java$&'))
      : invoke(RUNTIME, this.#language === 'beanshell' ? 'java' : this.#language, target.known)
    return this.of(invoke(owner, name, ...args))
  }
}

/** An exception belongs to the run. */
function invoke(owner: unknown, name: string, ...args: unknown[]): unknown {
  try {
    const method: unknown = Reflect.get(owner as object, name)
    return typeof method === 'function' ? method.apply(owner, args) : notPlain()
  } catch (error) {
    if (error instanceof JavaError || error instanceof Unsupported) notPlain()
    throw error
  }
}
