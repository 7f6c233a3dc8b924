import { parse, type AnyNode, type CallExpression, type Identifier, type Literal, type Program } from 'acorn'
import { analyze, type Reference } from 'eslint-scope'
import MagicString from 'magic-string'
import { isOnlyEvaluated } from './insertions.ts'
import { GLOBAL_TYPES, isJMeterType, jmeterMethod } from './jmeter-names.ts'
import { stringJs } from './js-text.ts'
import { MarkedText } from './parse.ts'
import { Refused, type Inserted, type Source } from './syntax.ts'
import type { Setting } from './writer.ts'

/** A rare letter, so that an insertion is parsed as a name. */
const MARK = '\u01C2'

const BUILT_IN = [Object, Array, String, Number, Boolean, Date, RegExp, Error, TypeError]
const GLOBALS = new Set([
  ...BUILT_IN.map(({ name }) => name),
  ...`Math JSON NaN Infinity undefined parseInt parseFloat isNaN isFinite escape unescape encodeURI decodeURI
    encodeURIComponent decodeURIComponent`.split(/\s+/),
])
const OWNERS: object[] = [Math, JSON, ...BUILT_IN, ...BUILT_IN.map(({ prototype }) => prototype)]

/** In Nashorn, strings have Java's methods too. */
const JAVA_METHODS =
  /^(?:equals|equalsIgnoreCase|contains|isEmpty|length|matches|replaceAll|replaceFirst|compareTo|hashCode)$/
/** The methods whose arguments Nashorn converts to strings. */
const TEXT_ARGUMENTS =
  /^(?:JMeterVariables\.(?:put|get)|Properties\.[gs]etProperty|Logger\.\w+|\w+\.set\w+(?:Message|Code))$/
/** Their parts may not be executed. */
const BRANCHES = /^(?:If|For|While|Switch|Try|Logical|Conditional|Function|Arrow)/

/** Keeps the text of a script for Nashorn, and changes only what differs here. */
export function adaptJavaScript(setting: Setting, source: Source, hasResult: boolean): string[] {
  return new Adaptation(setting, source).lines(hasResult)
}

class Adaptation {
  private readonly setting: Setting
  private readonly marked: MarkedText
  private readonly text: MagicString
  /** The names that the script uses without declaring them. */
  private readonly free = new Map<unknown, Reference>()
  private readonly loose = new Set<string>()
  /** The loose names that certainly have a value by now. */
  private readonly certain = new Set<string>()
  private readonly results = new Set<AnyNode>()

  constructor(setting: Setting, source: Source) {
    this.setting = setting
    this.marked = new MarkedText(source, MARK)
    this.marked.checkLength()
    this.text = new MagicString(this.marked.text)
  }

  lines(hasResult: boolean): string[] {
    const program = this.parse()
    this.readNames(program)
    if (hasResult) this.findResults(program)
    this.visit(program, program, false)
    const opening = this.loose.size > 0 ? [`var ${[...this.loose].join(', ')}`] : []
    const [only] = program.body
    if (only?.type === 'ExpressionStatement' && program.body.length === 1 && hasResult) {
      const value = this.text.slice(only.start, only.end).replace(/;$/, '')
      return [...opening, `return ${only.expression.type === 'SequenceExpression' ? `(${value})` : value}`]
    }
    const code = this.withResult(program).trim()
    return [...opening, /^[-+([/]/.test(this.marked.text.slice(only?.start)) ? `;${code}` : code]
  }

  private withResult({ body }: Program): string {
    const last = body.at(-1)
    if (!last || this.results.size === 0) return this.text.toString()
    if (this.results.has(last)) return this.text.prependRight(last.start, 'return ').toString()
    const result = this.setting.names.like('result')
    for (const { start } of this.results) this.text.prependRight(start, `${result} = `)
    return `var ${result} = null;\n${this.text.toString()}\nreturn ${result}`
  }

  private parse(): Program {
    const { marked } = this
    if (/\\\n/.test(marked.text)) marked.refuseAt(marked.text.indexOf('\\\n'), '\\')
    const onComment = (_block: boolean, _text: string, start: number, end: number): void => {
      for (let at = start; at < end; at++) {
        const written = marked.insertions.get(at)?.insertion.written
        if (written) this.text.update(at, at + 1, written.replace(/\s|\*\//g, ' '))
      }
    }
    try {
      return parse(marked.text, { ecmaVersion: 2015, ranges: true, onComment })
    } catch (error) {
      const { line, unknown } = marked.unreadable((error as { pos?: number }).pos ?? 0)
      throw new Refused(line, unknown)
    }
  }

  private readNames(program: Program): void {
    const { needs, names, globals } = this.setting
    const options = { ecmaVersion: 2015, sourceType: 'commonjs', ignoreEval: true } as const
    const { globalScope, scopes } = analyze(program as unknown as Parameters<typeof analyze>[0], options)
    for (const reference of globalScope?.through ?? []) {
      const { name, start } = reference.identifier as unknown as Identifier
      this.free.set(reference.identifier, reference)
      if (!reference.isWrite()) continue
      if (globals.has(name) || needs.reserved.has(name) || name.includes(MARK)) this.refuse(start, `${name} =`)
      if (!reference.isRead()) this.loose.add(name)
    }
    for (const { name, identifiers, references } of scopes.flatMap(({ variables }) => variables)) {
      if (identifiers.length === 0 || !needs.reserved.has(name)) continue
      const other = names.like(name)
      const places = [...identifiers, ...references.map(({ identifier }) => identifier)] as unknown as Identifier[]
      for (const { start, end } of places) this.text.update(start, end, other)
    }
  }

  /** The value of a script is that of the last expression that it has executed. */
  private findResults(node: AnyNode): void {
    const last = node.type === 'Program' ? node.body.at(-1) : node
    if (last?.type === 'ExpressionStatement') this.results.add(last)
    else if (!node.type.includes('Function')) for (const [, child] of childrenOf(node)) this.findResults(child)
  }

  /** Returns the type of the node, if it is one of JMeter's. */
  private visit(node: AnyNode, parent: AnyNode, isOptional: boolean): string | undefined {
    if (node.type === 'Identifier') return this.name(node, parent, isOptional)
    if (node.type === 'CallExpression') return this.call(node, isOptional)
    if (node.type === 'Literal') return void this.literal(node, isOptional)
    if (/^(?:Template|With)/.test(node.type) || (node.type === 'Property' && node.shorthand))
      this.refuse(node.start, node.type)
    if (node.type === 'ThisExpression' && !isOptional) this.refuse(node.start, 'this')
    for (const [key, child] of childrenOf(node)) {
      // A string can get parentheses, which would continue the line above.
      const isListed = node.type === 'Program' || node.type === 'BlockStatement'
      if (isListed && /['"]/.test(this.marked.text.charAt(child.start))) this.text.appendLeft(child.start, ';')
      const type = this.visit(child, node, isOptional || (BRANCHES.test(node.type) && key !== 'left' && key !== 'test'))
      if (node.type === 'MemberExpression' && isJMeterType(type)) this.refuse(node.start, this.marked.written(node))
      this.setting.needs.passedOn(type)
    }
    if (node.type === 'AssignmentExpression' && !isOptional) this.certain.add(this.marked.written(node.left))
    return undefined
  }

  private name(node: Identifier, parent: AnyNode, isOptional: boolean): string | undefined {
    const { name, start, end } = node
    const { needs, globals } = this.setting
    if (name.includes(MARK)) return void this.pasted(node, parent, isOptional)
    const needsValue = this.free.get(node)?.isReadOnly() && !/^(?:Unary|New)/.test(parent.type)
    if (needsValue && this.loose.has(name) && !this.certain.has(name)) {
      this.text.update(start, end, `${needs.use('inJavaScript.defined')}(${name}, '${name}')`)
    }
    if (!this.free.has(node) || GLOBALS.has(name) || this.loose.has(name)) return undefined
    const code = globals.get(name) ?? (name === 'print' ? 'OUT.println' : this.refuse(start, name))
    this.text.update(start, end, needs.use(code))
    return GLOBAL_TYPES[code]
  }

  private pasted(node: Identifier, parent: AnyNode, isOptional: boolean): void {
    const { insertions } = this.setting
    const parts = this.partsOf(node.start, node.end)
    const [first] = parts
    if (typeof first !== 'object' || !this.free.has(node)) return this.refuse(node.start, node.name)
    const isStatement = parent.type === 'ExpressionStatement'
    if (isStatement && !this.results.has(parent) && isOnlyEvaluated(first.insertion)) {
      return void this.text.update(parent.start, parent.end, ';')
    }
    const code = insertions.literal(parts, isStatement ? 'statement' : 'value')
    this.text.update(
      node.start,
      node.end,
      insertions.isCertain(code, isOptional) ? code : insertions.ahead(first, code),
    )
  }

  private literal(node: Literal, isOptional: boolean): void {
    const { insertions } = this.setting
    const { raw = '', start, end } = node
    if (!raw.includes(MARK)) return
    if (node.regex || raw.replaceAll('\\\\', '').includes(`\\${MARK}`))
      this.refuse(start, node.regex ? `/${MARK}/` : `\\${MARK}`)
    const quote = raw.startsWith('"') ? '"' : "'"
    const parts = this.partsOf(start + 1, end - 1).map((part) => {
      if (typeof part === 'string') return quote + part + quote
      const code = insertions.inString(part, quote)
      return insertions.isCertain(code, isOptional) ? code : insertions.ahead(part, code)
    })
    this.text.update(start, end, parts.length > 1 ? `(${parts.join(' + ')})` : parts.join(''))
  }

  private partsOf(start: number, end: number): (string | Inserted)[] {
    const pieces = this.marked.text.slice(start, end).matchAll(new RegExp(`${MARK}|[^${MARK}]+`, 'g'))
    return Array.from(pieces, (piece) => this.marked.insertions.get(start + piece.index) ?? piece[0])
  }

  private call(node: CallExpression, isOptional: boolean): string | undefined {
    const { callee, arguments: args } = node
    const { needs } = this.setting
    for (const arg of args) needs.passedOn(this.visit(arg, node, isOptional))
    if (callee.type === 'Identifier' && callee.name === 'eval') return void this.evaluation(node)
    if (callee.type !== 'MemberExpression' || callee.computed) return void this.visit(callee, node, isOptional)
    const { name, start } = callee.property as Identifier
    const found = this.visit(callee.object, callee, isOptional)
    const type = isJMeterType(found) ? found : undefined
    const method = jmeterMethod(type, name)
    const [key] = args
    const isFixed = key?.type === 'Literal' && !key.raw?.includes(MARK)
    needs.called(type, name, isFixed ? stringJs(String(key.value)) : key && { code: '' })
    if (type) {
      if (!method?.takes(args.length)) return this.refuse(start, `${type}.${name}()`)
      for (const arg of TEXT_ARGUMENTS.test(`${type}.${name}`) ? args : []) {
        if (!isText(arg)) this.wrap(arg, needs.use('stringOrNull'))
      }
      if (method.result === 'long') this.wrap(node, 'Number')
      return method.result
    }
    if (new RegExp(`[.\\s{,]${name.replaceAll('$', '\\$')}\\s*[:=]\\s*function`).test(this.marked.text))
      return undefined
    if (JAVA_METHODS.test(name)) this.wrap(callee.object, needs.use('java'))
    else if (/Locale|constructor/.test(name) || (!method && !OWNERS.some((owner) => name in owner)))
      this.refuse(start, `.${name}()`)
    return undefined
  }

  /** `eval('(' + text + ')')` and `eval('var name = ' + text)` are old ways to read JSON. */
  private evaluation(node: CallExpression): void {
    const { callee } = node
    const [declaration, name] =
      /(?<=^eval\s*\(\s*['"])\s*(?:var\s+)?(\w+)\s*=/.exec(this.marked.text.slice(node.start, node.end)) ?? []
    const read = this.setting.needs.use('evalJson')
    this.text.update(callee.start, callee.end, declaration ? `${name} = ${read}` : read)
    if (name && this.setting.needs.reserved.has(name)) this.refuse(node.start, `${name} =`)
    if (name) this.loose.add(name)
  }

  private wrap({ start, end }: AnyNode, name: string): void {
    this.text.prependRight(start, `${name}(`).appendLeft(end, ')')
  }

  private refuse(offset: number, what: string): never {
    return this.marked.refuseAt(offset, what.replaceAll(MARK, '${…}'))
  }
}

function childrenOf(node: AnyNode): [string, AnyNode][] {
  return Object.entries(node).flatMap(([key, value]) =>
    ([value].flat() as (AnyNode | null)[]).flatMap((child): [string, AnyNode][] => (child?.type ? [[key, child]] : [])),
  )
}

function isText(node: AnyNode): boolean {
  if (node.type === 'BinaryExpression') return node.operator === '+' && (isText(node.left) || isText(node.right))
  return node.type === 'Literal' && typeof node.value === 'string'
}
