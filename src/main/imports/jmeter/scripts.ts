import type { PlanElement } from './document/plan.ts'
import { RANDOM } from './random-numbers.ts'
import { endOfQuote, textOfExpression, unquoted, type Locals } from './script-values.ts'

/**
 * Scripts in a plan that only set, extract or check values. They are translated, never executed. A script with anything
 * else is left out as a whole.
 */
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

const SCRIPT = /^(?:JSR223|BeanShell|BSF)/
const MAX_CHARACTERS = 5000
const QUOTED = String.raw`(?:"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*')`
const QUOTED_TEXT = new RegExp(QUOTED, 'g')
const BODY = String.raw`(?:prev|SampleResult|ctx\.getPreviousResult\(\))\.(?:getResponseDataAsString\(\)|responseDataAsString)`
const STATUS = String.raw`(?:prev|SampleResult|ctx\.getPreviousResult\(\))\.(?:getResponseCode\(\)|responseCode)`
/** Statements that affect neither requests nor results. */
const SILENT =
  /^(?:import\s[^]*|package\s[^]*|(?:log\.\w+|(?:System\.out\.|OUT\.)?print(?:ln)?)(?:\s*\([^]*\)|\s+["'\w][^]*)|AssertionResult\.setFailureMessage\([^]*\)|return)?$/
const SETS_PROPERTY = /^\$\{__setProperty\([^()]*\)\}$/
const PUTS_PROPERTY = new RegExp(String.raw`^props\.(?:put|setProperty)\(\s*(${QUOTED})\s*,([^]*)\)$`)
const PUTS = new RegExp(String.raw`^vars\.put\(\s*(${QUOTED})\s*,([^]*)\)$`)
const ASSIGNS =
  /^(?:(?:final\s+)?(?:def|var|let|const|String|int|Integer|long|Long|Object|Date|Random|UUID|(?:Array)?List(?:<\w+>)?)(?:\s*\[\])?\s+)?(\w+)(?:\[\])?\s*=(?!=)\s*([^]+)$/
const LIST = new RegExp(
  String.raw`^(?:new String\[\]\s*|(?:java\.util\.)?(?:Arrays\.asList|List\.of)\s*)?[[({]\s*(${QUOTED}(?:\s*,\s*${QUOTED})*)\s*,?\s*[\])}](?: as String\[\])?$`,
)
const GENERATOR = new RegExp(String.raw`^\s*(?:def|var|let|const|\w*Random)\s+(\w+)\s*=\s*${RANDOM}\s*;?\s*$`, 'gm')
/** A function that only returns an expression. */
const DEFINES =
  /^(?:function|(?:(?:public|private|static)\s+)*(?:def|int|Integer|long|String))\s+(\w+)\s*\(([\w\s,]*)\)\s*\{\s*(?:return\s+)?([^;{}]+?)\s*;?\s*\}$/
const FAILS =
  /^if\s*\(([^]*?)\)\s*\{?\s*(?:AssertionResult|SampleResult|prev)\.(?:setFailure\(\s*true\s*\)|setSuccessful\(\s*false\s*\))[;\s]*(?:\w+\.set\w*Message\([^;{}]*\)[;\s]*)?\}?$/

const known = new WeakMap<PlanElement, PlainScript | null>()

export function isScript({ type }: PlanElement): boolean {
  return SCRIPT.test(type)
}

/** Null if the element is not a script, or does more than set, extract or check values. */
export function plainScript(element: PlanElement): PlainScript | null {
  if (!isScript(element)) return null
  if (!known.has(element)) known.set(element, new ScriptReader().read(codeOf(element)) ?? withoutEffect(element))
  return known.get(element)!
}

/** Only for processors: in a sampler or an assertion, an exception would be a failure. */
function withoutEffect(element: PlanElement): PlainScript | null {
  const code = codeOf(element)
  const statements = element.type.endsWith('Processor') && code.length <= MAX_CHARACTERS ? statementsOf(code) : null
  return statements !== null && onlyLogs(statements.join('\n'))
    ? { sets: [], extracts: [], checks: [], shares: [] }
    : null
}

function codeOf({ type, properties }: PlanElement): string {
  const isFile = ['filename', `${type}.filename`].some((name) => properties.text(name).trim() !== '')
  return isFile ? '(file)' : ['script', `${type}.query`].map((name) => properties.text(name)).join('\n')
}

class ScriptReader {
  readonly #found: PlainScript = { sets: [], extracts: [], checks: [], shares: [] }
  readonly #texts = new Map<string, string>()
  readonly #lists = new Map<string, readonly string[]>()
  readonly #functions = new Map<string, { names: string[]; value: string }>()
  readonly #locals: Locals = { texts: this.#texts, lists: this.#lists, functions: this.#functions }
  /** Variables of the script that hold a part of the JSON response, with its path. */
  readonly #parts = new Map<string, string>()
  readonly #bodies = new Set<string>()

  read(code: string): PlainScript | null {
    const statements = code.length > MAX_CHARACTERS ? null : statementsOf(withoutGenerators(code))
    return statements?.every((statement) => this.#accepts(statement)) === true ? this.#found : null
  }

  #accepts(statement: string): boolean {
    if (SILENT.test(statement) || SETS_PROPERTY.test(statement)) return true
    const [, called, parameters = '', returned] = DEFINES.exec(statement) ?? []
    if (called !== undefined) {
      const names = parameters.split(',').flatMap((one) => /\w+(?=\s*$)/.exec(one)?.[0] ?? [])
      return this.#functions.set(called, { names, value: returned! }).size > 0
    }
    const [, property, shared] = PUTS_PROPERTY.exec(statement) ?? []
    if (property !== undefined) return this.#shares(unquoted(property), shared!.trim())
    const [, name, value] = PUTS.exec(statement) ?? []
    if (name !== undefined) return this.#puts(unquoted(name), value!.trim())
    const [, variable, assigned] = ASSIGNS.exec(statement) ?? []
    if (variable !== undefined) return this.#assigns(variable, assigned!.trim())
    const check = this.#checkOf(statement)
    if (check !== null) this.#found.checks.push(check)
    return check !== null
  }

  #puts(name: string, value: string): boolean {
    const path = this.#pathOf(value)
    if (path !== null) return this.#found.extracts.push({ name, path }) > 0
    const text = textOfExpression(value, this.#locals)
    const isNew = text?.includes(`\${${name}}`) === false
    return isNew && this.#found.sets.push({ name, text: text }) > 0
  }

  #shares(property: string, value: string): boolean {
    const path = this.#pathOf(value)
    if (path !== null) this.#found.extracts.push({ name: property, path })
    const [, variable] = /^\$\{([^{}]+)\}$/.exec(textOfExpression(value, this.#locals) ?? '') ?? []
    const source = path === null ? variable : property
    return source !== undefined && this.#found.shares.push({ property, variable: source }) > 0
  }

  #assigns(variable: string, value: string): boolean {
    if (new RegExp(`^${BODY}$`).test(value)) return this.#bodies.add(variable).size > 0
    if (/^new (?:groovy\.json\.)?JsonSlurper(?:Classic)?\(\)$/.test(value)) return true
    const [, parsed] =
      /^(?:new (?:groovy\.json\.)?JsonSlurper(?:Classic)?\(\)|\w+)\.parse(?:Text)?\(([^]*)\)$/.exec(value) ?? []
    const path = parsed !== undefined && this.#isBody(parsed.trim()) ? '$' : this.#pathOf(value)
    if (path !== null) return this.#parts.set(variable, path).size > 0
    const [, items] = LIST.exec(value) ?? []
    if (items !== undefined) return this.#lists.set(variable, (items.match(QUOTED_TEXT) ?? []).map(unquoted)).size > 0
    const text = textOfExpression(value, this.#locals)
    return text !== null && this.#texts.set(variable, text).size > 0
  }

  #isBody(value: string): boolean {
    return this.#bodies.has(value) || new RegExp(`^${BODY}$`).test(value)
  }

  /** Converts an access such as `json.items[0].id` to a JSON path. */
  #pathOf(value: string): string | null {
    const [, variable = '', path = ''] =
      /^(\w+)((?:\??\.\w+(?!\()|\[\d+\]|\['[^']+'\]|\["[^"]+"\])*)(?:\.toString\(\)| as String)?$/.exec(value) ?? []
    const root = this.#parts.get(variable)
    return root === undefined || root + path === '$' ? null : root + path.replaceAll('?.', '.')
  }

  /** Converts an `assert`, or an `if` that marks the response as failed, to a check. */
  #checkOf(statement: string): string | null {
    const [, asserted] = /^assert\s+([^]+)$/.exec(statement) ?? []
    const [, failure] = FAILS.exec(statement) ?? []
    const condition = (asserted ?? failure ?? '').trim()
    const [, code, operator = '==', equal] =
      new RegExp(String.raw`^(!?)\(?${STATUS}(?:\s*(==|!=)\s*|\.equals\(\s*)["']?(\d{3})["']?\s*\)*$`).exec(
        condition,
      ) ?? []
    // An `if` condition describes a failure, whereas an `assert` describes success.
    const isSuccess = asserted !== undefined
    if (equal !== undefined) {
      const isEqual = (operator === '==') !== (code === '!')
      return `status ${isEqual === isSuccess ? '==' : '!='} ${equal}`
    }
    const [, not, subject = '', text] =
      new RegExp(String.raw`^(!?)\(?(${BODY}|\w+)\.contains\((${QUOTED})\)+$`).exec(condition) ?? []
    if (text === undefined || !this.#isBody(subject)) return null
    return `body ${(not !== '!') === isSuccess ? '' : 'not '}contains ${JSON.stringify(unquoted(text))}`
  }
}

/** Inlines variables that hold a random generator: `random.nextInt(5)` becomes `new Random().nextInt(5)`. */
function withoutGenerators(code: string): string {
  const names = [...code.matchAll(GENERATOR)].map(([, name]) => name!)
  return names.reduce(
    (text, name) => text.replace(new RegExp(String.raw`\b${name}(?=\.next)`, 'g'), 'new Random()'),
    code.replace(GENERATOR, ''),
  )
}

/**
 * Splits code into statements at top-level semicolons and line ends, and drops comments. Returns null if quotes or
 * brackets are unbalanced.
 */
function statementsOf(code: string): string[] | null {
  const statements: string[] = []
  let [statement, level] = ['', 0]
  for (let at = 0; at < code.length; at += 1) {
    const sign = code[at]!
    if (sign === '/' && (code[at + 1] === '/' || code[at + 1] === '*')) {
      const end = code.indexOf(code[at + 1] === '/' ? '\n' : '*/', at + 2)
      if (end === -1) break
      at = code[at + 1] === '/' ? end - 1 : end + 1
    } else if (sign === '"' || sign === "'") {
      const end = endOfQuote(code, at)
      if (end === null) return null
      statement += code.slice(at, end + 1)
      at = end
    } else if (level === 0 && (sign === ';' || sign === '\n')) {
      statements.push(statement.trim())
      statement = ''
    } else {
      if ('([{'.includes(sign)) level += 1
      else if (')]}'.includes(sign)) level -= 1
      statement += sign
    }
  }
  return level === 0 ? [...statements, statement.trim()] : null
}

const DECLARES = /\b(?:def|var|let|const|String|[Bb]oolean|int|Integer|[Ll]ong)\s+(\w+)(?=\s*=)/g
const READS_OR_LOGS =
  /(?<![.\w])(?:log\.(?:trace|debug|info|warn|error)|(?:System\.out\.|OUT\.)?print(?:ln)?|vars\.get|prev\.getResponse(?:Code|Message|DataAsString)|String\.valueOf|Integer\.parseInt)\s*\(|\.(?:equals|equalsIgnoreCase|contains|toString|length|trim|isEmpty)\s*\(/g
const KEYWORD = /^(?:if|else|true|false|null|\d+)$/

/**
 * Whether a script only reads variables, compares them and writes to the log. Any word that is not known to be harmless
 * counts as an effect.
 * @param code without comments.
 */
function onlyLogs(code: string): boolean {
  // JMeter and Groovy execute what is in `${…}`, also within a text.
  if (/\$\{(?!\w+\})/.test(code)) return false
  const bare = code.replace(QUOTED_TEXT, '0')
  const locals = new Set([...bare.matchAll(DECLARES)].map(([, name]) => name))
  const words = bare.replace(DECLARES, '').replace(READS_OR_LOGS, '(')
  return (words.match(/[\w.$]+/g) ?? []).every((word) => KEYWORD.test(word) || locals.has(word))
}
