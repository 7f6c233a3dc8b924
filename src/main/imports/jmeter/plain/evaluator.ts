import type { Expression, Inserted, Language, NodeOf, Statement } from '../../../java/syntax.ts'
import { byRule } from './calls.ts'
import { Constants } from './constants.ts'
import { dottedName, referencesIn, treeOf, type Fixed } from './source.ts'
import { fixedText, concatenated, notPlain, orNull, stringOf, textOf, type Origin, type Value } from './value.ts'

/**
 * Translates simple expressions to JMeter's `${…}` syntax, without executing them: `"user" + new Random().nextInt(100)`
 * becomes `user${__Random(0,99)}`.
 */

export interface Surroundings {
  language: Language
  fixed?: Fixed | undefined
  /** Gives an environment variable, if it cannot be left to the run. */
  environment?: ((name: string) => string | null) | undefined
  /** The name of the plan's file. */
  fileName?: string | undefined
}

const MAX_STEPS = 20_000
const MAX_LEVELS = 20
const MAX_CHARACTERS = 10_000
const PACKAGE = /^(?:java|groovy|org\.apache)(?:\.[a-z]\w*)*\.(?=[A-Z]\w*$)/
/** JMeter reads these after the script. */
const RESULTS = /^(?:Failure|IsSuccess|ResponseCode)$/
const DRAWS = /\$\{__(?:Random|UUID|chooseRandom|counter|time(?:\(,?\))?\})/

/** Null if the code of a function needs more than a task has. Fixed values stay variables unless it computes with them. */
export function textOfExpression(code: string, around: Surroundings = { language: 'groovy' }): string | null {
  const read = (fixed?: Fixed): string | null =>
    orNull(() => {
      const evaluator = new Evaluator({ ...around, fixed })
      return evaluator.used(evaluator.result(treeOf(code, around.language, fixed) ?? notPlain()))
    })
  return read() ?? (around.fixed === undefined ? null : read(around.fixed))
}

export class Evaluator {
  /** The variables that the script has set so far. */
  readonly written: string[] = []
  /** What the texts that it has used so far are made of. */
  readonly origins = new Set<Origin>()
  locals = new Map<string, Value>()
  readonly #types = new Map<string, string | null>()
  readonly #methods = new Map<string, NodeOf<'method'>>()
  readonly #around: Surroundings
  readonly #language: Language
  readonly #constants: Constants
  /** Of the expression that is being read. */
  #found: Origin[] = []
  #steps = 0
  #level = 0

  constructor(around: Surroundings) {
    this.#around = around
    this.#language = around.language
    this.#constants = new Constants(around.language)
  }

  /** The text for a task, which evaluates it anew. So it must not repeat a draw, or read a variable that has changed. */
  used(value: Value): string {
    for (const origin of value.origins ?? []) {
      if (
        origin.variable === undefined ? this.origins.has(origin) : this.written.includes(origin.variable, origin.after)
      )
        notPlain()
      this.origins.add(origin)
    }
    const text = textOf(value)
    return text.includes('${') ? text : text.replaceAll('\\\\', '\\')
  }

  /** The value of the last statement, after definitions. */
  result(body: readonly Statement[]): Value {
    const last = body.at(-1)
    if (!body.slice(0, -1).every((one) => this.defines(one))) notPlain()
    return this.value(((last?.kind === 'expression' || last?.kind === 'return') && last.value) || notPlain())
  }

  /** False unless the statement only gives a meaning to a name. */
  defines(node: Statement): boolean {
    if (node.kind === 'import') return true
    if (node.kind === 'method') this.#methods.set(node.name, node)
    else if (node.kind === 'declare')
      for (const { name, type, value } of node.variables) {
        this.#types.set(name, type)
        this.#assign(name, value ?? notPlain())
      }
    else if (node.kind === 'expression' && node.value.kind === 'assign' && node.value.operator === '')
      this.#assign(node.value.target.kind === 'name' ? node.value.target.name : notPlain(), node.value.value)
    else return false
    return true
  }

  #assign(name: string, node: Expression): void {
    const value = RESULTS.test(name) || this.#level > 0 ? notPlain() : this.value(node)
    this.locals.set(name, { ...this.#converted('assign', value, this.#types.get(name)), origins: value.origins! })
  }

  value(node: Expression): Value {
    const outer = this.#found
    const origins: Origin[] = (this.#found = [])
    let value = this.#steps++ > MAX_STEPS ? notPlain() : this.#value(node)
    if (value.type === 'floored' && this.#language === 'javascript') value = byRule(value, '(int)')!
    const text = typeof value.known === 'string' ? value.known : (value.text ?? '')
    if (Math.max(text.length, origins.length) > MAX_CHARACTERS) notPlain()
    if (origins.length === 0 && (value.range !== undefined || DRAWS.test(text))) origins.push({})
    outer.push(...origins)
    this.#found = outer
    return { ...value, origins }
  }

  #value(node: Expression): Value {
    switch (node.kind) {
      case 'constant':
        return this.#constants.of(node.value)
      case 'number':
        return this.#constants.number(node.text)
      case 'string':
        return this.#string(node)
      case 'pasted':
        return {
          type: 'pasted',
          text: node.parts
            .map((one) => (typeof one === 'string' ? (/^\d+$/.test(one) ? one : notPlain()) : this.#inserted(one).text))
            .join(''),
        }
      case 'name':
        this.#found.push(...(this.locals.get(node.name)?.origins ?? []))
        return (
          this.locals.get(node.name) ??
          (/^(?:[A-Z]|(?:vars|props|prev|ctx)$)/.test(node.name) ? { type: node.name } : notPlain())
        )
      case 'list':
      case 'array':
        return this.#list(node.items ?? notPlain())
      case 'property':
        return this.#property(node)
      case 'index':
        return this.#apply(this.value(node.target), '[]', [this.value(node.index)])
      case 'call':
        return this.#call(node)
      case 'new':
        return this.#apply(
          { type: node.type.replace(PACKAGE, '') },
          'new',
          node.args.map((one) => this.value(one)),
        )
      case 'unary':
        if (node.operator === '!') return this.#constants.of(!this.#holds(node.operand))
        return node.operator === '-'
          ? this.#constants.binary('*', -1, this.value(node.operand).known ?? notPlain())
          : notPlain()
      case 'binary':
        return this.#binary(node)
      case 'conditional':
        return this.value(this.#holds(node.test) ? node.yes : node.no)
      case 'typed':
        if (node.operator.endsWith('instanceof')) notPlain()
        return this.#converted(node.operator === 'as' ? 'asType' : 'cast', this.value(node.operand), node.type)
      default:
        return notPlain()
    }
  }

  #holds(node: Expression): boolean {
    const { known } = this.value(node)
    return typeof known === 'boolean' ? known : notPlain()
  }

  #list(items: readonly Expression[]): Value {
    return { type: 'list', items: items.map((one) => stringOf(this.value(one))) }
  }

  #string({ quote, parts }: NodeOf<'string'>): Value {
    const interpolates = this.#language === 'groovy' && !quote.startsWith("'")
    const value = concatenated(
      parts.map((part) => {
        if (typeof part === 'string') return fixedText(part)
        if (part.kind !== 'inserted') return this.value(part)
        const code = interpolates ? this.interpolated(part) : null
        return code === null ? this.#inserted(part) : this.result(code)
      }),
    )
    if (this.#language !== 'beanshell' || quote !== "'") return value
    return stringOf(value).length === 1 ? { type: 'char', text: textOf(value) } : notPlain()
  }

  /** JMeter leaves a `${…}` that is none of its variables to Groovy. */
  interpolated({ insertion }: Inserted): Statement[] | null {
    const code = insertion.written.slice(2, -1).trim()
    const isCode =
      !code.startsWith('__') &&
      (/[^\p{L}\w .-]|^(?:vars|props|prev|ctx)\./u.test(code) || this.locals.has(code.split(/[ .]/)[0]!))
    return isCode ? (treeOf([code], 'groovy') ?? notPlain()) : null
  }

  #inserted({ insertion: { written } }: Inserted): Value {
    for (const { name, given } of referencesIn(written))
      if (given === null) this.#found.push({ variable: name, isInserted: true })
      else if (DRAWS.test(written) || name.startsWith('__time')) this.#found.push({ isInserted: true })
    return { type: 'String', text: written }
  }

  #property(node: NodeOf<'property'>): Value {
    const { name, dot } = node
    if (PACKAGE.test(dottedName(node))) return { type: name }
    const target = dot === '*.' ? notPlain() : this.value(node.target)
    if (target.type === 'json')
      return name === 'length' && this.#language === 'javascript'
        ? notPlain()
        : this.#apply(target, '[]', [fixedText(name)])
    return byRule(target, `.${name}`) ?? this.#apply(target, `get${name.charAt(0).toUpperCase()}${name.slice(1)}`, [])
  }

  #call(node: NodeOf<'call'>): Value {
    if (/^(?:java\.util\.)?(?:Arrays\.asList|List\.of)$/.test(dottedName(node))) return this.#list(node.args)
    const args = node.args.map((one) => this.value(one))
    if (node.target !== null)
      return node.dot === '*.' ? notPlain() : this.#apply(this.value(node.target), node.name, args)
    if (this.#language === 'javascript' && node.name === 'parseInt' && args.length === 1)
      return 'known' in args[0]!
        ? this.#constants.of(parseInt(textOf(args[0])))
        : args[0]!.range
          ? this.#apply(args[0]!, '(int)', [])
          : notPlain()
    const { parameters, body, type } = this.#methods.get(node.name) ?? notPlain()
    if (parameters.length !== args.length || this.#level++ > MAX_LEVELS) notPlain()
    const outer = this.locals
    this.locals = new Map(outer)
    for (const [i, one] of parameters.entries())
      this.locals.set(one.name, { ...this.#converted('assign', args[i]!, one.type), origins: args[i]!.origins! })
    // An argument counts where the function uses it.
    this.#found.length = 0
    const result = this.#converted('assign', this.result(body.body), type)
    this.locals = outer
    this.#level--
    return result
  }

  #apply(target: Value, name: string, args: Value[]): Value {
    const { fixed, fileName, environment } = this.#around
    if (environment && target.type === 'System' && name === 'getenv' && args.length === 1)
      return this.#constants.of(environment(stringOf(args[0]!)))
    if (target.type === 'FileServer' && name === 'getScriptName') return fixedText(fileName ?? notPlain())
    if (target.type === 'vars' && name === 'get' && args.length === 1) {
      const variable = stringOf(args[0]!)
      this.#found.push({ variable, after: this.written.length })
      return this.#settled({ type: 'String', text: `\${${variable}}` }, fixed)
    }
    const known = args.map((one) => one.known)
    const computed = known.includes(undefined) ? null : orNull(() => this.#constants.call(target, name, known))
    return (
      computed ?? this.#settled(byRule(target, name, args) ?? notPlain(), target.type === 'props' ? fixed : undefined)
    )
  }

  #settled(value: Value, fixed?: Fixed): Value {
    const known = fixed?.(textOf(value)) ?? null
    return known === null ? value : fixedText(known)
  }

  #binary({ operator, left, right }: NodeOf<'binary'>): Value {
    if (operator === '&&') return this.#constants.of(this.#holds(left) && this.#holds(right))
    if (operator === '||') return this.#constants.of(this.#holds(left) || this.#holds(right))
    const [a, b] = [this.value(left), this.value(right)]
    if (operator === '?:' && 'known' in a) return a.known === null ? b : stringOf(a) === '' ? notPlain() : a
    if ('known' in a && 'known' in b)
      // Equal literals are one object, even in BeanShell.
      return left.kind === 'string' && right.kind === 'string' && /^[=!]=$/.test(operator)
        ? this.#constants.of((a.known === b.known) === (operator === '=='))
        : this.#constants.binary(operator, a.known, b.known)
    // JEXL may add texts that look like numbers.
    if (operator === '+' && this.#language !== 'jexl' && [a.type, b.type].includes('String'))
      return concatenated([a, b])
    return byRule(a, operator === '/' && this.#language === 'beanshell' ? 'intdiv' : operator, [b]) ?? notPlain()
  }

  #converted(how: 'cast' | 'asType' | 'assign', value: Value, written: string | null | undefined): Value {
    const type = written?.replace(PACKAGE, '') ?? 'Object'
    if (type === 'Object' || value.type.endsWith(type)) return value
    if ('known' in value) return this.#constants.converted(how, value.known, type)
    // BeanShell neither makes a text of a number, nor drops a fraction, by itself.
    const isRefused =
      type === 'String'
        ? !/^(?:body|status)$/.test(value.type)
        : how === 'assign' && /^(?:fraction|floored)$/.test(value.type)
    if (this.#language === 'beanshell' && isRefused) notPlain()
    return byRule(value, `(${type.replace('Integer', 'int').replace('Long', 'long')})`) ?? notPlain()
  }
}
