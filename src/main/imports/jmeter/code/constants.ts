import { JavaError, Unsupported } from '../../../java/runtime/errors.ts'
import { RUNTIME } from '../../../java/runtime/library.ts'
import type { Expression, Language, NodeOf, Statement } from '../../../java/syntax.ts'
import { treeOf, type Fixed } from './source.ts'

/**
 * Computes the functions that a task needs before any code runs, such as `${__jexl3(${minutes} * 60)}` in a load. It uses
 * the operators of the runtime, and calls only what is listed here.
 */

export interface Surroundings {
  language: Language
  fixed: Fixed
  /** Gives an environment variable, if it cannot be left to the run. */
  environment?: ((name: string) => string | null) | undefined
  /** The name of the plan's file. */
  fileName?: string | undefined
}

/**
 * A value as the runtime holds it, a class or an object of JMeter, or a path in the folder of the plan. Such a path is
 * relative in a task, so nothing can be computed from its text.
 */
type Value = { known: unknown } | { name: string } | { path: string }

const MAX_STEPS = 20_000
const MAX_CHARACTERS = 10_000
const PACKAGE = /^(?:java|groovy|org\.apache)(?:\.[a-z]\w*)*\.(?=[A-Z]\w*$)/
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
  /^(?:to(?:String|Integer|Long|Double|Boolean|UpperCase|LowerCase)|(?:int|long)Value|intdiv|trim|length|isEmpty|equals(?:IgnoreCase)?|contains|(?:starts|ends)With|substring|(?:i|lastI)ndexOf|replace)$/

/** The text that a script gives; null if it is known only during the run. */
export function constantOf(code: string, around: Surroundings): string | null {
  try {
    return new Constants(around).text(treeOf(code, around.language, around.fixed) ?? unknown())
  } catch (error) {
    // An exception of Java belongs to the run.
    if (error instanceof NotConstant || error instanceof JavaError || error instanceof Unsupported) return null
    throw error
  }
}

class NotConstant extends Error {}

function unknown(): never {
  throw new NotConstant()
}

class Constants {
  readonly #around: Surroundings
  readonly #language: Language
  readonly #operators: unknown
  readonly #locals = new Map<string, Value>()
  #steps = 0

  constructor(around: Surroundings) {
    this.#around = around
    this.#language = around.language
    this.#operators = { groovy: RUNTIME, beanshell: RUNTIME.java, jexl: RUNTIME.jexl, javascript: {} }[around.language]
  }

  /** The value of the last statement, after imports and declarations. */
  text(body: readonly Statement[]): string {
    for (const node of body.slice(0, -1)) {
      if (node.kind === 'import') continue
      for (const { name, type, value } of node.kind === 'declare' ? node.variables : unknown())
        this.#locals.set(name, this.#converted('assign', this.#value(value ?? unknown()), type))
    }
    const last = body.at(-1)
    return this.#textOf(
      this.#value(((last?.kind === 'expression' || last?.kind === 'return') && last.value) || unknown()),
    )
  }

  #textOf(value: Value): string {
    if ('path' in value) return value.path
    const known = knownOf(value) ?? unknown()
    return this.#language === 'javascript' ? `${known as number}` : (invoke(this.#operators, 'text', known) as string)
  }

  #value(node: Expression): Value {
    const value = this.#steps++ > MAX_STEPS ? unknown() : this.#computed(node)
    const text = 'path' in value ? value.path : 'known' in value ? value.known : ''
    return typeof text === 'string' && text.length > MAX_CHARACTERS ? unknown() : value
  }

  #computed(node: Expression): Value {
    switch (node.kind) {
      case 'constant':
        return { known: node.value }
      case 'number':
        return { known: this.#number(node.text) }
      case 'string':
        // In BeanShell, this quote makes a char.
        if (this.#language === 'beanshell' && node.quote === "'") unknown()
        return { known: node.parts.map((part) => (typeof part === 'string' ? part : unknown())).join('') }
      case 'name':
        return this.#locals.get(node.name) ?? { name: node.name }
      case 'property':
        return this.#property(this.#value(node.target), node.name)
      case 'call':
        return this.#call(node)
      case 'new':
        if (node.type.replace(PACKAGE, '') !== 'File') unknown()
        return { path: node.args.map((one) => this.#textOf(this.#value(one))).join('/') }
      case 'unary':
        if (node.operator === '!') return { known: !this.#holds(node.operand) }
        return node.operator === '-'
          ? { known: this.#operation('*', -1, knownOf(this.#value(node.operand))) }
          : unknown()
      case 'binary':
        return this.#binary(node)
      case 'conditional':
        return this.#value(this.#holds(node.test) ? node.yes : node.no)
      case 'typed':
        if (node.operator.endsWith('instanceof')) unknown()
        return this.#converted(node.operator === 'as' ? 'asType' : 'cast', this.#value(node.operand), node.type)
      default:
        return unknown()
    }
  }

  #holds(node: Expression): boolean {
    const known = knownOf(this.#value(node))
    return typeof known === 'boolean' ? known : unknown()
  }

  #number(written: string): unknown {
    const [, digits = unknown(), fraction, long] = /^(0|[1-9]\d{0,17})(?:(\.\d+)|(L))?$/i.exec(written) ?? []
    if (this.#language === 'javascript') return Number(written)
    if (fraction)
      return this.#language === 'groovy' ? invoke(RUNTIME, 'decimal', written) : invoke(RUNTIME, 'double', +written)
    if (!long && Number(digits) < 2 ** 31) return Number(digits)
    return long || this.#language !== 'beanshell' ? BigInt(digits) : unknown()
  }

  #binary({ operator, left, right }: NodeOf<'binary'>): Value {
    if (operator === '&&') return { known: this.#holds(left) && this.#holds(right) }
    if (operator === '||') return { known: this.#holds(left) || this.#holds(right) }
    const [a, b] = [this.#value(left), this.#value(right)]
    if (operator === '+' && 'path' in a) return { path: a.path + this.#textOf(b) }
    const [first, second] = [knownOf(a), knownOf(b)]
    if (operator === '?:') return first === null ? b : typeof first === 'string' && first !== '' ? a : unknown()
    // Equal literals are one object, even in BeanShell.
    if (left.kind === 'string' && right.kind === 'string' && /^[=!]=$/.test(operator))
      return { known: (first === second) === (operator === '==') }
    return { known: this.#operation(operator, first, second) }
  }

  #operation(operator: string, a: unknown, b: unknown): unknown {
    if (operator.startsWith('!=')) return !this.#operation(operator.replace('!', '='), a, b)
    const isJavaScript = this.#language === 'javascript'
    if (isJavaScript && operator === '===') return a === b
    const [name, compute] = OPERATORS[operator] ?? unknown()
    // Groovy repeats a text, to any length.
    if (this.#language === 'groovy' && operator === '*' && typeof a === 'string') unknown()
    return isJavaScript ? compute(a as number, b as number) : invoke(this.#operators, name, a, b)
  }

  #converted(how: 'cast' | 'asType' | 'assign', value: Value, type: string | null): Value {
    if (type === null || !('known' in value)) return value
    if (!/^(?:int|integer|long|double|boolean|string)$/i.test(type)) unknown()
    return { known: invoke(this.#operators, how, value.known, type) }
  }

  #property(target: Value, name: string): Value {
    const dotted = 'name' in target ? `${target.name}.${name}` : ''
    if (/^File\.separator(?:Char)?$/.test(dotted)) return { known: '/' }
    if (/^(?:java|org)\./.test(dotted)) return { name: dotted.replace(PACKAGE, '') }
    return this.#method(target, `get${name.charAt(0).toUpperCase()}${name.slice(1)}`, [])
  }

  #call({ target, name, args }: NodeOf<'call'>): Value {
    const given = args.map((one) => knownOf(this.#value(one)))
    if (target !== null) return this.#method(this.#value(target), name, given)
    const isParsing = this.#language === 'javascript' && name === 'parseInt' && given.length === 1
    return isParsing ? { known: parseInt(String(given[0])) } : unknown()
  }

  #method(target: Value, name: string, given: unknown[]): Value {
    const language = this.#language
    if ('path' in target) return methodOfPath(target.path, `${name}(${given.join()})`)
    if ('name' in target && !STATIC.test(`${target.name}.${name}`))
      return this.#ofJMeter(`${target.name}.${name}`, given)
    if ('name' in target) {
      // JEXL knows no classes.
      if (language === 'jexl' || (language === 'javascript' && target.name !== 'Math')) unknown()
      const javaClass: unknown = Reflect.get(RUNTIME, target.name.replace(/^(?:Math|Boolean)$/, 'Java$&'))
      return { known: invoke(language === 'javascript' ? Math : javaClass, name, ...given) }
    }
    const { known } = METHOD.test(name) ? target : unknown()
    if (language === 'javascript')
      return { known: name === 'equals' ? known === given[0] : invoke(Object(known), name, ...given) }
    return { known: invoke(invoke(RUNTIME, language === 'beanshell' ? 'java' : language, known), name, ...given) }
  }

  #ofJMeter(call: string, [first = '', ...others]: unknown[]): Value {
    const { fixed, environment, fileName } = this.#around
    const text = typeof first === 'string' && others.length === 0 ? first : unknown()
    switch (call) {
      case 'vars.get':
        return { known: fixed(`\${${text}}`) ?? unknown() }
      case 'props.get':
      case 'props.getProperty':
      case 'JMeterUtils.getProperty':
        return { known: fixed(`\${__P(${text})}`) ?? unknown() }
      case 'System.getenv':
        return { known: (environment ?? unknown)(text) }
      case 'System.getProperty':
        return text === 'file.separator' ? { known: '/' } : unknown()
      case 'FileServer.getFileServer':
        return { name: 'FileServer' }
      case 'FileServer.getScriptName':
        return { known: fileName ?? unknown() }
      case 'FileServer.getBaseDir':
        return { path: '.' }
      default:
        return call === 'FileServer.getResolvedFile' ? { path: `./${text}` } : unknown()
    }
  }
}

function methodOfPath(path: string, call: string): Value {
  if (/^(?:toString|get(?:Absolute|Canonical)?Path)\(\)$|^replace\(\\,\/\)$/.test(call)) return { path }
  return call === 'getParent()' && path === '.' ? { path: '..' } : unknown()
}

function knownOf(value: Value): unknown {
  return 'known' in value ? value.known : unknown()
}

function invoke(owner: unknown, name: string, ...given: unknown[]): unknown {
  const method: unknown = Reflect.get(owner as object, name)
  return typeof method === 'function' ? method.apply(owner, given) : unknown()
}
