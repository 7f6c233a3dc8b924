import { isPrimitive } from './class-names.ts'
import { EARLIER_RESULT, GLOBAL_TYPES } from './jmeter-names.ts'
import { listed, withoutNull, type Js } from './js-text.ts'
import type { Local } from './scopes.ts'
import { allNodes, refuseAt, type Expression, type NodeOf } from './syntax.ts'
import { compiledType, integerDivision } from './integer-division.ts'
import { writeArray, writeNumber, writePasted, writeString } from './write-literals.ts'
import { assignMember, staticField, writeCall, writeIndex, writeNew, writeProperty } from './write-members.ts'
import { combined, writeBinary, writeConditional, writeTyped, writeUnary } from './write-operators.ts'
import { convertedTo, helper, operation, type Writer } from './writer.ts'

const WRITERS: { [Kind in Expression['kind']]: (writer: Writer, node: NodeOf<Kind>) => Js } = {
  constant: (_, { value }) => ({ code: String(value), type: value === null ? 'null' : 'boolean' }),
  number: writeNumber,
  string: writeString,
  pasted: writePasted,
  name: writeName,
  list: (writer, node) => {
    const items = node.items.map((item) => writer.value(item))
    writer.needs.collected(items)
    return { code: `[${listed(items)}]`, type: 'List' }
  },
  map: (writer, { entries }) => {
    const pairs = entries.map(([name, value]) => {
      const key = writer.value(name)
      return key.origin === 'GString'
        ? refuseAt(name, '[GString: …]')
        : { code: `[${listed([key, writer.value(value)])}]` }
    })
    return helper(writer, 'mapOf', pairs, 'Map')
  },
  array: writeArray,
  property: writeProperty,
  index: writeIndex,
  call: writeCall,
  new: writeNew,
  unary: writeUnary,
  binary: writeBinary,
  update: writeUpdate,
  assign: writeAssignment,
  conditional: writeConditional,
  typed: writeTyped,
  closure: (writer, node) => writer.closure(node),
}

export function writeExpression(writer: Writer, node: Expression): Js {
  return (WRITERS[node.kind] as (writer: Writer, node: Expression) => Js)(writer, node)
}

/** For an expression whose value is not used. */
export function writeEffect(writer: Writer, node: Expression): string {
  return writer.value(node.kind === 'update' ? { ...node, prefix: true } : node).code
}

function variableAt(writer: Writer, { name }: NodeOf<'name'>): Local | undefined {
  const local = writer.scopes.find(name)
  if (local) return local
  const code = writer.globals.get(name)
  if (code !== undefined) {
    const type = code === EARLIER_RESULT ? 'SampleResult?' : GLOBAL_TYPES[code]
    return { code: writer.needs.use(code), type }
  }
  if (writer.scopes.timesAssigned(name) === 0) return undefined
  // The second pass declares it.
  writer.loose.add(name)
  return { code: name, isLoose: true, isAssigned: true }
}

function writeName(writer: Writer, node: NodeOf<'name'>): Js {
  const variable = variableAt(writer, node)
  if (!variable) {
    const [owner, name] = writer.classes.staticImport(node.name) ?? refuseAt(node, writer.classes.fullName(node.name))
    return staticField(writer, { ...node, name }, owner)
  }
  if (variable.isCaught && writer.scopes.shown.has(node)) return helper(writer, 'shown', [variable])
  const { code, type, origin, arity } = variable
  if (!variable.isLoose || writer.scopes.certain.has(variable)) return { code, type, origin, arity }
  // It counts on the value of an earlier execution.
  if (writer.language === 'beanshell' && writer.routine.canWait && !variable.isAssigned) refuseAt(node, node.name)
  return helper(writer, `${writer.insertions.reader()}.defined`, [variable, node.name], type)
}

function writeAssignment(writer: Writer, node: NodeOf<'assign'>): Js {
  if (node.operator === '') {
    const quotient = integerDivision(writer, compiledType(writer, node.target), node.value)
    return stored(writer, node.target, quotient ?? writer.value(node.value))
  }
  let before = readAgain(writer, node.target)
  // In BeanShell, `null + "a"` works but `+=` does not.
  if (writer.language === 'beanshell' && !isPrimitive(before.type)) {
    before = helper(writer, 'notNull', [before], withoutNull(before.type))
  }
  return stored(writer, node.target, combined(writer, node, before, node.operator, writer.value(node.value)))
}

function writeUpdate(writer: Writer, node: NodeOf<'update'>): Js {
  if (writer.language === 'jexl') refuseAt(node, node.operator)
  const before = readAgain(writer, node.target)
  const type = /^(?:int|long|double|char)$/.test(before.type ?? '') ? before.type : undefined
  const next = operation(writer, node.operator === '++' ? 'increment' : 'decrement', [before], type)
  const after = stored(writer, node.target, next)
  return node.prefix ? after : { code: `[${before.code}, (${after.code})][0]`, type }
}

/** `a[i] += 1` is written with `a[i]` twice, so that must have no effect. */
function readAgain(writer: Writer, target: Expression): Js {
  for (const node of allNodes(target)) {
    const isGetter = node.kind === 'call' && node.target && /^(?:get|getObject|size|length)$/.test(node.name)
    if (/^(?:call|update|assign|new)$/.test(node.kind) && !isGetter) refuseAt(target, '…() += …')
  }
  return writer.value(target)
}

function stored(writer: Writer, target: Expression, value: Js): Js {
  if (target.kind === 'property' || target.kind === 'index') return assignMember(writer, target, value)
  if (target.kind !== 'name') return refuseAt(target, target.kind === 'pasted' ? '${…} =' : '… =')
  const variable = variableAt(writer, target)!
  if (variable.isFinal) refuseAt(target, `final ${target.name} =`)
  const isGlobal = !writer.scopes.find(target.name) && !variable.isLoose
  if (isGlobal && variable.type !== undefined) {
    // As in `vars = ctx.getVariables()`.
    return /^(?:vars|props|ctx)$/.test(variable.code) && value.type === variable.type
      ? value
      : refuseAt(target, `${target.name} =`)
  }
  const { code, type, origin, arity } = convertedTo(writer, value, variable.declared)
  if (origin === 'GString') variable.origin = origin
  if (variable.isLoose) {
    variable.isAssigned = true
    writer.scopes.certain.add(variable)
    if (writer.scopes.timesAssigned(target.name) === 1) Object.assign(variable, { type, origin, arity })
  }
  return { code: `${variable.code} = ${code}`, operator: '=', type }
}
