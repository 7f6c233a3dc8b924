import { isPrimitive } from './class-names.ts'
import { isOnlyEvaluated } from './insertions.ts'
import { asStatement, braced, indented, logicalNot, stringJs, withoutNull, type Js } from './js-text.ts'
import type { Local } from './scopes.ts'
import { childNodes, refuseAt, type Expression, type NodeOf, type Statement, type Variable } from './syntax.ts'
import { integerDivision } from './integer-division.ts'
import { writeEffect } from './write-expressions.ts'
import { initialValue, writePasted } from './write-literals.ts'
import { convertedTo, helper, operation, printable, truthOf, typeOfDeclared, type Writer } from './writer.ts'

/** @param isResult the value of the statement is that of its function or script */
type StatementWriter<Node> = (writer: Writer, node: Node, isResult: boolean) => string[]

const WRITERS: { [Kind in Statement['kind']]: StatementWriter<NodeOf<Kind>> } = {
  import: () => [],
  method: (_, node) => refuseAt(node, `{ ${node.name}() {…} }`),
  block: (writer, node, isResult) => [nested(writer, node, isResult)],
  expression: writeEvaluation,
  declare: writeDeclaration,
  unpack: writeUnpacking,
  if: writeIf,
  while: (writer, { test, body }) => [`while (${truthOf(writer, test).code}) ${optional(writer, body)}`],
  do: (writer, node) => {
    refuseJump(writer, node, ['continue'])
    return [`do ${optional(writer, node.body)} while (${writer.scopes.branch(() => truthOf(writer, node.test)).code})`]
  },
  for: (writer, node) => writer.scopes.block(() => writeFor(writer, node)),
  each: (writer, node) => writer.scopes.block(() => writer.scopes.branch(() => writeEach(writer, node))),
  switch: (writer, node, isResult) => writer.scopes.block(() => writeSwitch(writer, node, isResult)),
  try: writeTry,
  return: (writer, { value }) => [returned(writer, value ? writer.value(value) : NULL)],
  throw: (writer, { value }) => [`throw ${writer.value(value).code}`],
  assert: (writer, { test, message, text }) => {
    const failed = logicalNot(truthOf(writer, test))
    const reason = message ? writer.scopes.branch(() => printable(writer, writer.value(message))) : stringJs(text)
    return [`if (${failed.code}) throw new ${helper(writer, 'AssertionError', [reason]).code}`]
  },
  break: () => ['break'],
  continue: () => ['continue'],
}

const NULL: Js = { code: 'null', type: 'null' }

export function writeStatement(writer: Writer, node: Statement, isResult: boolean): string[] {
  // In BeanShell, `if` and the like have no value.
  const hasValue = writer.language !== 'beanshell' || /^(?:expression|block)$/.test(node.kind)
  if (isResult && writer.language === 'jexl' && /^(?:while|do|for|each)$/.test(node.kind)) refuseAt(node, 'for, while')
  return (WRITERS[node.kind] as StatementWriter<Statement>)(writer, node, isResult && hasValue)
}

/** Keeps the comments and the empty lines between statements. */
export function writeStatements(
  writer: Writer,
  body: Statement[],
  isResult: boolean,
  write = writeStatement,
): string[] {
  const last = body.findLast(({ kind }) => kind !== 'method' && kind !== 'import')
  const lines: string[] = []
  for (const [at, node] of body.entries()) {
    const start = Math.min(node.line, writer.comments[0]?.line ?? Infinity)
    if (lines.at(-1) && start > body[at - 1]!.lastLine + 1) lines.push('')
    lines.push(...commentsBefore(writer, node.line))
    const own = write(writer, node, isResult && node === last)
    const beside = commentsBefore(writer, node.lastLine + 1)
    if (own.length > 0 && beside.length === 1) own.push(`${own.pop()} ${beside.pop()}`)
    lines.push(...beside, ...own)
  }
  return lines
}

export function commentsBefore({ comments }: Writer, line: number): string[] {
  const end = comments.findIndex((comment) => comment.line >= line)
  return comments.splice(0, end < 0 ? comments.length : end).map(({ text }) => {
    // An insertion in a comment can contain what would end it. JavaScript also has more kinds of line breaks.
    if (text.startsWith('//')) return text.replace(/[\n\r\u2028\u2029]/g, ' ').trimEnd()
    return text.replace(/\*\/(?!$)/g, '* /').replace(/\n[ \t]+/g, '\n ')
  })
}

export function blockLines(writer: Writer, node: Statement, isResult: boolean): string[] {
  const body = node.kind === 'block' ? node.body : [node]
  return writer.scopes.block(() => [
    ...writeStatements(writer, body, isResult),
    ...commentsBefore(writer, node.lastLine),
  ])
}

function nested(writer: Writer, node: Statement, isResult = false): string {
  return braced(blockLines(writer, node, isResult))
}

function optional(writer: Writer, node: Statement, isResult = false): string {
  return writer.scopes.branch(() => nested(writer, node, isResult))
}

function returned(writer: Writer, value: Js): string {
  return `return ${convertedTo(writer, value, writer.routine.result).code}`
}

/** Adds the result of a function whose last statement may give none. */
export function withResult(writer: Writer, lines: string[]): string[] {
  return lines.some((line) => /^(?:return|throw) /.test(line)) ? lines : [...lines, returned(writer, NULL)]
}

function writeEvaluation(writer: Writer, { value }: NodeOf<'expression'>, isResult: boolean): string[] {
  if (value.kind !== 'pasted') {
    return [isResult ? returned(writer, writer.value(value)) : asStatement(writeEffect(writer, value))]
  }
  if (!isResult && value.parts.every((part) => typeof part !== 'string' && isOnlyEvaluated(part.insertion))) return []
  const result = writePasted(writer, value, 'statement')
  return [isResult ? returned(writer, result) : result.code]
}

export function declaredType(
  writer: Writer,
  at: { line: number },
  { type }: Pick<Variable, 'type'>,
): string | undefined {
  return type === null ? undefined : writer.classes.type(at, type)
}

function declaration(writer: Writer, name: string, declared: string | undefined, value: Js, isFinal?: boolean): string {
  const isConstant = writer.scopes.timesAssigned(name) === 0
  const facts = isConstant && value.type !== 'null' ? value : { type: typeOfDeclared(declared) }
  const { code } = writer.scopes.declare(name, { ...facts, declared, isFinal })
  return `${isConstant ? 'const' : 'let'} ${code} = ${value.code}`
}

function writeDeclaration(writer: Writer, node: NodeOf<'declare'>, isResult: boolean): string[] {
  const lines = node.variables.map((variable) => {
    const { name } = variable
    const type = declaredType(writer, node, variable)
    const value = firstValue(writer, variable, type)
    const earlier = writer.scopes.inThisBlock(name)
    // BeanShell allows a second declaration. It becomes another variable, which a method would not see.
    if (earlier && (writer.language === 'groovy' || earlier.declared !== type || writer.methods.size > 0)) {
      refuseAt(node, `${variable.type ?? 'def'} ${name}`)
    }
    // JMeter reads `boolean Failure = true` as it does `Failure = true`.
    const global = writer.language === 'beanshell' && writer.scopes.isOutermost() && writer.globals.get(name)
    if (global && /^(?:Failure|IsSuccess|Response[CM])/.test(name)) return `${writer.needs.use(global)} = ${value.code}`
    return declaration(writer, name, type, value, node.isFinal && variable.value !== null)
  })
  return isResult ? [...lines, returned(writer, writer.scopes.find(node.variables.at(-1)!.name)!)] : lines
}

function firstValue(writer: Writer, { name, value }: Variable, type: string | undefined): Js {
  const quotient = value && !writer.scopes.captured.has(name) && integerDivision(writer, type, value)
  if (value) return quotient ? convertedTo(writer, quotient, type) : initialValue(writer, value, type)
  if (type === 'boolean') return { code: 'false', type }
  return isPrimitive(type) ? convertedTo(writer, { code: '0', type: 'int' }, type, 'cast') : NULL
}

function writeUnpacking(writer: Writer, node: NodeOf<'unpack'>, isResult: boolean): string[] {
  if (isResult) refuseAt(node, 'def (…) =')
  const items = { code: writer.names.like('items') }
  const first = `const ${items.code} = ${writer.value(node.value).code}`
  const rest = node.variables.map((variable, at) => {
    const type = declaredType(writer, node, variable)
    const item = operation(writer, 'getAt', [items, { code: String(at) }])
    return declaration(writer, variable.name, type, convertedTo(writer, item, type))
  })
  return [first, ...rest]
}

function writeIf(writer: Writer, node: NodeOf<'if'>, isResult: boolean): string[] {
  const { scopes } = writer
  const side = (body: Statement): [string, Set<Local>] =>
    scopes.branch(() => {
      const isChain = body === node.no && body.kind === 'if'
      return [isChain ? writeIf(writer, body, isResult).join('') : nested(writer, body, isResult), scopes.certain]
    })
  const test = truthOf(writer, node.test).code
  const [yes, afterYes] = side(node.yes)
  if (!node.no) return [`if (${test}) ${yes}`]
  const [no, afterNo] = side(node.no)
  scopes.certain = afterYes.intersection(afterNo)
  return [`if (${test}) ${yes} else ${no}`]
}

function writeFor(writer: Writer, node: NodeOf<'for'>): string[] {
  const parts = node.start.flatMap((part) => writeStatement(writer, part, false))
  const variables = node.start.flatMap((part) => (part.kind === 'declare' ? part.variables : []))
  for (const { name } of variables) writer.scopes.find(name)!.isOfLoop = true
  const start =
    (variables.length > 0 ? 'let ' : '') + parts.map((part) => part.replace(/^(?:let|const) /, '')).join(', ')
  const test = node.test ? truthOf(writer, node.test).code : ''
  const step = (one: Expression): string => {
    const counter = one.kind === 'update' && one.target.kind === 'name' && writer.scopes.find(one.target.name)
    // A counter that moves towards its limit does not overflow.
    const isBounded = counter && test.startsWith(`${counter.code} ${one.operator === '++' ? '<' : '>'}`)
    return isBounded ? counter.code + one.operator : writeEffect(writer, one)
  }
  const steps = writer.scopes.branch(() => node.steps.map(step).join(', '))
  return [`for (${start}; ${test}; ${steps}) ${optional(writer, node.body)}`]
}

function writeEach(writer: Writer, node: NodeOf<'each'>): string[] {
  const { name } = node.variable
  const source = writer.value(node.items)
  const items = operation(writer, 'iterate', [source]).code
  const declared = declaredType(writer, node, node.variable)
  // Without a type, BeanShell would use the outer variable.
  if (writer.language !== 'groovy' && !declared && writer.scopes.find(name)) refuseAt(node, `for (${name} : …)`)
  const { code } = writer.scopes.declare(name, { declared, type: typeOfDeclared(declared), isOfLoop: true })
  const item = convertedTo(writer, { code, type: /^(.*)\[\]\??$/.exec(source.type ?? '')?.[1] }, declared).code
  const conversion = item === code ? [] : [`${code} = ${item}`]
  const keyword = conversion.length + writer.scopes.timesAssigned(name) > 0 ? 'let' : 'const'
  return [`for (${keyword} ${code} of ${items}) ${braced([...conversion, ...blockLines(writer, node.body, false)])}`]
}

function writeSwitch(writer: Writer, node: NodeOf<'switch'>, isResult: boolean): string[] {
  const { scopes } = writer
  const isGroovy = writer.language === 'groovy'
  refuseJump(writer, node, ['continue'])
  if (node.cases.slice(0, -1).some(({ test }) => !test)) refuseAt(node, 'default: … case')
  const value = writer.value(node.value)
  const tests = node.cases.map(({ test }) => test && scopes.branch(() => writer.value(test)))
  const type = isGroovy ? withoutNull(value.type) : value.type
  const isNative = (type === 'String' || type === 'int') && tests.every((test) => !test || test.type === type)
  const subject = { code: isNative ? '' : writer.names.like('subject') }
  const label = (test: Js): string => {
    if (isNative) return test.code
    if (isGroovy) return operation(writer, 'isIn', [subject, test]).code
    if (test.type === 'String') return `${helper(writer, 'java', [subject]).code}.equals(${test.code})`
    return operation(writer, 'equals', [subject, test]).code
  }
  const cases = node.cases.flatMap(({ body }, at) => {
    const breaks = isResult && body.at(-1)?.kind === 'break'
    const givesResult = breaks || (isResult && at === tests.length - 1)
    const lines = scopes.branch(() => writeStatements(writer, breaks ? body.slice(0, -1) : body, givesResult))
    const all = breaks ? withResult(writer, lines) : lines
    return [tests[at] ? `case ${label(tests[at])}:` : 'default:', ...(all.length > 0 ? [indented(all)] : [])]
  })
  if (isNative) return [`switch (${value.code}) ${braced(cases)}`]
  return [`const ${subject.code} = ${value.code}`, `switch (true) ${braced(cases)}`]
}

function writeTry(writer: Writer, node: NodeOf<'try'>, isResult: boolean): string[] {
  const { scopes } = writer
  const { last, catches } = node
  if (last) refuseJump(writer, node, ['return', 'break', 'continue'])
  // It would hide a failure that scripts must not catch.
  if (last && hasJump(last, ['return', 'break', 'continue'])) refuseAt(last, 'finally { return }')
  let code = `try ${optional(writer, node.body, isResult)}`
  const [first] = catches
  if (first) {
    const isShared = catches.every(({ name }) => name === first.name) && !writer.needs.reserved.has(first.name)
    const error = { code: isShared ? first.name : writer.names.like('error') }
    const handlers = catches.map(({ name, types, body }) =>
      scopes.block(() => {
        scopes.declare(name, { isCaught: true }, true).code = error.code
        const any = writer.language === 'groovy' ? 'Exception' : 'Throwable'
        const classes = types.length > 0 ? types.map((type) => writer.classes.type(body, type)) : [any]
        const test = helper(writer, 'caught', [error, ...classes]).code
        const lines = scopes.branch(() => blockLines(writer, body, isResult))
        return catches.length > 1
          ? [`if (${test}) ${braced(lines)} else `]
          : [`if (!${test}) throw ${error.code}`, ...lines]
      }),
    )
    const lines = catches.length > 1 ? [`${handlers.flat().join('')}throw ${error.code}`] : handlers.flat()
    code += ` catch (${error.code}) ${braced(lines)}`
  }
  return [last ? `${code} finally ${nested(writer, last)}` : code]
}

/** BeanShell handles some jumps unlike Java, and not in all its versions. */
function refuseJump(writer: Writer, node: Statement, kinds: string[]): void {
  const kind = writer.language === 'beanshell' && kinds.find((one) => hasJump(node, [one]))
  if (kind) refuseAt(node, `${node.kind} { ${kind} }`)
}

/** Whether one of these statements leads out of a node. */
export function hasJump(parent: object, kinds: string[]): boolean {
  return childNodes(parent).some((node) => {
    if (node.kind === 'closure' || node.kind === 'method') return false
    const isLoop = /^(?:while|do|for|each)$/.test(node.kind)
    const leaving = kinds.filter(
      (kind) => kind === 'return' || !(isLoop || (node.kind === 'switch' && kind === 'break')),
    )
    return kinds.includes(node.kind) || hasJump(node, leaving)
  })
}
