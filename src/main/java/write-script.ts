import { ClassNames } from './class-names.ts'
import { braced, onlyResult, type Js } from './js-text.ts'
import { isJMeterType } from './jmeter-names.ts'
import type { Script } from './parse.ts'
import { assignedNames, Scopes } from './scopes.ts'
import { allNodes, refuseAt, type Block, type NodeOf, type Statement, type Variable } from './syntax.ts'
import { writeExpression } from './write-expressions.ts'
import { blockLines, commentsBefore, declaredType, hasJump, withResult } from './write-statements.ts'
import { writeStatement, writeStatements } from './write-statements.ts'
import { helper, typeOfDeclared, type Setting, type Writer } from './writer.ts'

const IGNORES_RESULT = /^(?:each\w*|forEach|times|upto|downto)$/
const KEEPS_CLOSURE = /^(?:add|put|push|set|$)/

/** @param loose the names that are assigned without a declaration. The first pass finds them. */
export function writeScript(setting: Setting, script: Script, loose: Set<string>, hasResult: boolean): string[] {
  const { body } = script
  const imports = allNodes(body).filter((node) => node.kind === 'import')
  const writer: Writer = {
    ...setting,
    loose,
    scopes: new Scopes(body, setting.needs, setting.names),
    classes: new ClassNames(imports, setting.language),
    methods: new Map(),
    comments: [...script.comments],
    routine: { canWait: true },
    receiver: (node) => writeExpression(writer, node),
    closure: (node, method) => writeClosure(writer, node, method),
    value(node) {
      const value = writeExpression(writer, node)
      setting.needs.passedOn(value.type)
      return value
    },
  }
  declareMethods(writer, body)
  const opening = looseDeclaration(writer, [...loose])
  const outermost = (_: Writer, node: Statement, isResult: boolean): string[] => {
    const lines = node.kind === 'method' ? [writeMethod(writer, node, body)] : writeStatement(writer, node, isResult)
    // BeanShell executes each statement before it parses the next.
    if (writer.language === 'beanshell') return [...writer.insertions.takeChecks(), ...lines]
    writer.scopes.isOptional ||= hasJump([node], ['return'])
    return lines
  }
  const lines = writer.scopes.block(() => writeStatements(writer, body, hasResult, outermost))
  return [...opening, ...(hasResult ? withResult(writer, lines) : lines), ...commentsBefore(writer, Infinity)]
}

function looseDeclaration({ scopes }: Writer, names: string[]): string[] {
  const codes = names.map((name) => scopes.declare(name, { isLoose: true }).code)
  return codes.length > 0 ? [`let ${codes.join(', ')}`] : []
}

function declareMethods(writer: Writer, body: Statement[]): void {
  for (const node of body) {
    if (node.kind !== 'method') continue
    if (writer.methods.has(node.name)) refuseAt(node, `${node.name}(), ${node.name}()`)
    const code = writer.needs.reserved.has(node.name) ? writer.names.like(node.name) : node.name
    writer.methods.set(node.name, { code, node })
    writer.scopes.methodNames.add(code)
  }
}

function writeMethod(writer: Writer, node: NodeOf<'method'>, script: Statement[]): string {
  const { scopes } = writer
  const isJava = writer.language === 'beanshell'
  const required = node.parameters.findLastIndex(({ value }) => !value)
  if (node.parameters.some(({ value }, at) => value && at < required)) refuseAt(node, `${node.name}(… = …)`)
  // Groovy's methods do not see the declared variables of the script, and can be called before it has assigned any.
  return scopes.branch(() =>
    scopes.block(() => {
      if (!isJava) scopes.certain.clear()
      const opening = isJava ? looseDeclaration(writer, ownLooseNames(writer, node, script)) : []
      const { head, lines } = writeFunction(writer, node.parameters, node.body, declaredType(writer, node, node))
      return `function ${writer.methods.get(node.name)!.code}${head} ${braced([...opening, ...lines])}`
    }, isJava),
  )
}

/** In BeanShell, what a method assigns is its own, unless the script has such a variable. */
function ownLooseNames(writer: Writer, node: NodeOf<'method'>, script: Statement[]): string[] {
  const declaredIn = (nodes: ReturnType<typeof allNodes>): Variable[] =>
    nodes.flatMap((one) => (one.kind === 'declare' ? one.variables : []))
  const declared = new Set([...node.parameters, ...declaredIn(allNodes(node))].map(({ name }) => name))
  const names = [...new Set(assignedNames(node))].filter(
    (name) => !declared.has(name) && !writer.scopes.find(name) && !writer.globals.has(name),
  )
  // If the script has not assigned it yet, methods that call each other have one each.
  const calls = allNodes(node).some((one) => one.kind === 'call' && !one.target && writer.methods.has(one.name))
  for (const name of calls ? assignedNames(node) : []) {
    const outer = writer.scopes.find(name)
    if (!declared.has(name) && outer?.isLoose && !writer.scopes.certain.has(outer)) refuseAt(node, name)
  }
  const later = declaredIn(script).find(({ name }) => names.includes(name))
  return later ? refuseAt(node, later.name) : names
}

function writeClosure(writer: Writer, node: NodeOf<'closure'>, method = ''): Js {
  const { scopes } = writer
  const parameters = node.parameters ?? [{ name: 'it', type: null, value: null }]
  if (parameters.some(({ value }) => value)) refuseAt(node, '{ … = … -> }')
  // Groovy has one variable for all rounds of a loop, which shows if the closure is called later.
  for (const inner of KEEPS_CLOSURE.test(method) ? allNodes(node) : []) {
    if (inner.kind === 'name' && scopes.find(inner.name)?.isOfLoop) refuseAt(inner, `for (…) { { ${inner.name} } }`)
  }
  // Within these, a name can be a member of the object.
  if (method === 'with' || method === 'tap') refuseAt(node, `.${method} {…}`)
  const result = IGNORES_RESULT.test(method) ? 'void' : undefined
  const { head, lines } = scopes.branch(() => scopes.block(() => writeFunction(writer, parameters, node.body, result)))
  const code = `${head} => ${onlyResult(lines) ?? braced(lines)}`
  return { code, operator: '=', type: 'Closure', arity: parameters.length }
}

function writeFunction(
  writer: Writer,
  parameters: Variable[],
  body: Block,
  result?: string,
): { head: string; lines: string[] } {
  const outer = writer.routine
  const hasResult = result !== 'void'
  writer.routine = { canWait: false, result: hasResult ? result : undefined }
  const checks: string[] = []
  const names = parameters.map((parameter) => {
    const declared = declaredType(writer, body, parameter)
    const local = writer.scopes.declare(parameter.name, { declared, type: typeOfDeclared(declared) }, true)
    if (declared && declared !== 'Object' && !isJMeterType(declared)) {
      // Groovy passes arguments as strictly as Java, except for its decimal numbers.
      const isLenient = writer.language === 'groovy' && /^(?:float|Float|double|Double|BigDecimal|Long)$/.test(declared)
      checks.push(`${local.code} = ${helper(writer, isLenient ? 'assign' : 'java.assign', [local, declared]).code}`)
    }
    return parameter.value ? `${local.code} = ${writer.value(parameter.value).code}` : local.code
  })
  const own = [...checks, ...blockLines(writer, body, hasResult)]
  const lines = hasResult ? withResult(writer, own) : own
  writer.routine = outer
  return { head: `(${names.join(', ')})`, lines }
}
