import {
  allNodes,
  type Expression,
  type Language,
  type Node,
  type NodeOf,
  type Statement,
} from '../../../java/syntax.ts'
import type { PlanElement } from '../document/plan.ts'
import { comparisonOf } from './conditions.ts'
import { Evaluator } from './evaluator.ts'
import { dottedName, languageNamed, onlyVariable, referencesIn, treeOf } from './source.ts'
import { notPlain, orNull, stringOf, type Value } from './value.ts'

/** A script that only sets, extracts or checks values, so that a task needs no code for it. */
export interface PlainScript {
  /** Variables that the script sets, with their values in JMeter's `${…}` syntax. */
  sets: { name: string; text: string }[]
  /** Variables that it takes from the response, with the JSON path. */
  extracts: { name: string; path: string }[]
  /** Its assertions, in the syntax of step checks. */
  checks: string[]
  /** Variables that it passes to other thread groups as a property, see `sharePassed`. */
  shares: { property: string; variable: string }[]
}

/* The names of calls, by what they do. */
const LOGS =
  /^(?:log\.(?:trace|debug|info|warn|error)|(?:System\.(?:out|err)\.|OUT\.)?print(?:ln)?|AssertionResult\.setFailureMessage)$/
const READS =
  /\.(?:get(?!And)\w*|is[A-Z]\w*|equals\w*|contains\w*|to(?:String|Integer|Long|\w+Case)|length|size|trim|substring|valueOf|parse(?:Int|Long)|format|currentTimeMillis|now)$/
const SHARES = /^(?:props\.(?:put|setProperty)|(?:org\.apache\.jmeter\.util\.)?JMeterUtils\.setProperty)$/
/** Functions of JMeter, with the number of arguments up to which they store nothing. */
const STORES_AFTER: Record<string, number> = {
  __P: 2,
  __V: 2,
  __Random: 2,
  __property: 1,
  __time: 1,
  __counter: 1,
  __eval: 1,
}
const INERT =
  /^(?:constant|number|string|pasted|name|property|index|list|unary|conditional|typed|block|expression|import|declare|if|return)$/

const known = new WeakMap<PlanElement, PlainScript | null>()

export function isScript({ type }: PlanElement): boolean {
  return /^(?:JSR223|BeanShell|BSF)/.test(type)
}

/** Null if the element is not a script, or does more than set, extract or check values. */
export function plainScript(element: PlanElement): PlainScript | null {
  if (!isScript(element)) return null
  return known.getOrInsertComputed(element, () => readScript(element))
}

function readScript(element: PlanElement): PlainScript | null {
  const { type, properties } = element
  const setting = (name: string, older = name): string =>
    (properties.text(name) || properties.text(`${type}.${older}`)).trim()
  const language = type.startsWith('BeanShell')
    ? 'beanshell'
    : languageNamed(setting('scriptLanguage', 'language') || 'groovy')
  const body = language && setting('filename') === '' && treeOf(setting('script', 'query'), language)
  if (!body) return null
  const read = (): ScriptReader => new ScriptReader(element, language)
  // In a sampler or an assertion, an exception would be a failure.
  return (
    orNull(() => read().read(body)) ??
    orNull(() => (/(?:Processor|Listener)$/.test(type) && read().onlyLogs(body) ? read().read([]) : null))
  )
}

class ScriptReader {
  readonly #found: PlainScript = { sets: [], extracts: [], checks: [], shares: [] }
  readonly #element: PlanElement
  readonly #language: Language
  readonly #evaluator: Evaluator
  /** A failed `assert` skips the rest. */
  #mayHaveEnded = false

  constructor(element: PlanElement, language: Language) {
    this.#element = element
    this.#language = language
    this.#evaluator = new Evaluator({ language })
  }

  read(body: readonly Statement[]): PlainScript {
    const { type, properties } = this.#element
    const last = body.at(-1)
    // The last value of a timer is its delay.
    if (
      type.endsWith('Timer') &&
      (last?.kind === 'declare' || (last?.kind === 'expression' && last.value.kind === 'assign'))
    )
      notPlain()
    for (const node of last?.kind === 'return' && last.value === null ? body.slice(0, -1) : body) this.#statement(node)
    const { sets, extracts, checks } = this.#found
    if (extracts.length + checks.length > 0 && !/(?:PostProcessor|Assertion)$/.test(type)) notPlain()
    if (sets.length > 0 && type.endsWith('Listener')) notPlain()
    // A compiled script keeps the values that JMeter has inserted the first time.
    const isCompiled =
      type.startsWith('JSR223') && this.#language === 'groovy' && properties.text('cacheKey') !== 'false'
    for (const { isInserted, variable } of isCompiled ? this.#evaluator.origins : [])
      if (isInserted && mayChange(this.#element, variable)) notPlain()
    return this.#found
  }

  /** Whatever is not known to be harmless counts as an effect. */
  onlyLogs(nodes: readonly Node[]): boolean {
    return allNodes(nodes).every((node) => {
      if (node.kind === 'call') return LOGS.test(dottedName(node)) || READS.test(dottedName(node))
      if (node.kind === 'new') return /\b(?:Date|String)$/.test(node.type)
      if (node.kind === 'binary') return node.operator !== '<<'
      if (node.kind === 'assign')
        return node.target.kind === 'name' && node.operator !== '<<' && !this.#evaluator.locals.has(node.target.name)
      if (node.kind !== 'inserted') return INERT.test(node.kind)
      const code = this.#language === 'groovy' ? this.#evaluator.interpolated(node) : null
      if (code !== null) return this.onlyLogs(code)
      return referencesIn(node.insertion.written).every(
        ({ name, given }) => (given ?? []).slice(STORES_AFTER[name]).flat().length === 0,
      )
    })
  }

  #statement(node: Statement): void {
    if (this.#evaluator.defines(node)) return
    if (node.kind === 'assert' && this.#element.type.endsWith('Assertion')) {
      this.#mayHaveEnded = true
      return this.#check(node.test, true)
    }
    if (node.kind === 'if' && node.no === null && this.#fails(node.yes)) return this.#check(node.test, false)
    const value = node.kind === 'expression' ? node.value : notPlain()
    if (value.kind === 'pasted') return this.#pasted(value)
    const [name, args] = [dottedName(value), value.kind === 'call' ? value.args : notPlain()]
    if ((LOGS.test(name) || name === 'package') && this.onlyLogs(args)) return
    if (args.length !== 2 || this.#mayHaveEnded) notPlain()
    const [key, given] = args.map((one) => this.#evaluator.value(one)) as [Value, Value]
    // Only JavaScript converts an argument to a String.
    if (this.#language !== 'javascript' && !/^(?:String|json|extracted)$/.test(given.type)) notPlain()
    if (name === 'vars.put') return this.#put(stringOf(key), given)
    // `__P` does not find a GString.
    const parts = name === 'props.put' && args[1]!.kind === 'string' ? args[1]!.parts : []
    if (
      parts.some((part) => typeof part !== 'string' && (part.kind !== 'inserted' || this.#evaluator.interpolated(part)))
    )
      notPlain()
    const property = SHARES.test(name) ? stringOf(key) : notPlain()
    if (given.path !== undefined) this.#put(property, given)
    const variable = given.path === undefined ? onlyVariable(this.#evaluator.used(given)) : property
    this.#found.shares.push({ property, variable: variable ?? notPlain() })
  }

  /** `${__setProperty(name,${variable})}` leaves nothing in the script. */
  #pasted(node: NodeOf<'pasted'>): void {
    for (const part of node.parts) {
      const { name, given } = referencesIn(typeof part === 'string' ? notPlain() : part.insertion.written)[0]!
      const [property = '', value] = (given ?? []).map((parts) =>
        parts
          .map((one) => (typeof one === 'string' ? one : one.written))
          .join('')
          .trim(),
      )
      const variable = onlyVariable(value) ?? notPlain()
      if (name !== '__setProperty' || property.includes('${') || this.#evaluator.written.includes(variable)) notPlain()
      this.#found.shares.push({ property, variable })
    }
  }

  #put(name: string, value: Value): void {
    const { sets, extracts, shares } = this.#found
    const { path, origins = [] } = value
    if (path !== undefined && extracts.some((one) => one.name === name && one.path === path)) return
    // A task extracts before it sets, and shares the last value.
    const earlier = [...shares, ...(path === undefined ? origins : this.#evaluator.origins)]
    if (earlier.some(({ variable }) => variable === name)) notPlain()
    if (path === undefined) sets.push({ name, text: this.#evaluator.used(value) })
    else extracts.push(path === '$' || this.#evaluator.written.includes(name) ? notPlain() : { name, path })
    this.#evaluator.written.push(name)
  }

  /** Whether a branch marks the response as failed, and otherwise only says why. */
  #fails(branch: Statement): boolean {
    const [only, ...others] = (branch.kind === 'block' ? branch.body : [branch])
      .map((one) => (one.kind === 'expression' && one.value.kind === 'call' ? one.value : notPlain()))
      .filter(
        (call) => !((LOGS.test(dottedName(call)) || call.name === 'setResponseMessage') && this.onlyLogs(call.args)),
      )
    if (only?.args[0]?.kind !== 'constant' || others.length > 0) return false
    const ofAssertion = this.#element.type.endsWith('Assertion')
      ? ['SampleResult.setSuccessful false', 'AssertionResult.setFailure true']
      : []
    return ['prev.setSuccessful false', ...ofAssertion].includes(`${dottedName(only)} ${only.args[0].value}`)
  }

  /** @param isWanted whether the response passes if the test holds. */
  #check(test: Expression, isWanted: boolean): void {
    if (test.kind === 'unary' && test.operator === '!') return this.#check(test.operand, !isWanted)
    if (test.kind === 'call' && test.name === 'contains' && test.target !== null && test.args.length === 1) {
      const text =
        this.#evaluator.value(test.target).type === 'body' ? stringOf(this.#evaluator.value(test.args[0]!)) : notPlain()
      this.#found.checks.push(`body ${isWanted ? '' : 'not '}contains ${JSON.stringify(text)}`)
      return
    }
    const { subject, operator, other } = comparisonOf(test, this.#evaluator, this.#language)
    if (subject.type !== 'status' || !/^[=!]= \d{3}$/.test(`${operator} ${other.text}`)) notPlain()
    this.#found.checks.push(`status ${(operator === '==') === isWanted ? '==' : '!='} ${other.text}`)
  }
}

/** Whether a thread can execute a script again with another value. User defined variables are taken to be fixed. */
function mayChange(script: PlanElement, variable: string | undefined): boolean {
  const around = [script]
  while (around[0]!.parent !== null) around.unshift(around[0]!.parent)
  const repeats = ({ type, properties }: PlanElement): boolean =>
    type.endsWith('ThreadGroup')
      ? properties.inner('ThreadGroup.main_controller')?.text('LoopController.loops') !== '1'
      : /^(?:Loop|While|Foreach|TestFragment)Controller$|^RunTime$/.test(type)
  const defines = ({ type, properties }: PlanElement): boolean =>
    (type === 'Arguments' ? properties : properties.inner('TestPlan.user_defined_variables'))
      ?.items('Arguments.arguments')
      .some((one) => one.text('Argument.name') === variable) === true
  const isOfOneSampler = around.some(({ type }) => type.includes('Sampler'))
  const isOnce =
    isOfOneSampler && !around.slice(around.findLastIndex(({ type }) => type === 'OnceOnlyController') + 1).some(repeats)
  return (
    !isOnce &&
    ![around[0]!, ...around[0]!.all()].filter(({ type }) => /^(?:TestPlan|Arguments)$/.test(type)).some(defines)
  )
}
