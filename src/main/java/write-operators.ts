import { isPrimitive } from './class-names.ts'
import { checkOperator, tryStatic } from './foreseen.ts'
import { infix, logicalNot, operand, withoutNull, type Js } from './js-text.ts'
import { refuseAt, type Expression, type NodeOf } from './syntax.ts'
import { writeNumber } from './write-literals.ts'
import { convertedTo, helper, operation, printable, truthOf, type Writer } from './writer.ts'

const ARITHMETIC: Record<string, string> = {
  '+': 'plus',
  '-': 'minus',
  '*': 'times',
  '/': 'divide',
  '%': 'mod',
  '&': 'bitAnd',
  '|': 'bitOr',
  '^': 'bitXor',
  '<<': 'shiftLeft',
  '>>': 'shiftRight',
  '>>>': 'shiftRightUnsigned',
}
const ORDER: Record<string, string> = { '<': 'less', '<=': 'lessOrEqual', '>': 'greater', '>=': 'greaterOrEqual' }
const OPPOSITES: Record<string, string> = { '!in': 'in', '!~': '=~', '!^': '=^', '!$': '=$' }

/** The function and the result type of the operators that only one language has. */
const OWN: Record<string, [string, string?]> = {
  'groovy **': ['power'],
  'groovy <=>': ['compare', 'int'],
  'groovy in': ['isIn', 'boolean'],
  'groovy =~': ['regexFind', 'Matcher'],
  'groovy ==~': ['regexMatch', 'boolean'],
  'groovy ..': ['range'],
  'groovy ..<': ['rangeUntil'],
  'jexl =~': ['matches', 'boolean'],
  'jexl =^': ['startsWith', 'boolean'],
  'jexl =$': ['endsWith', 'boolean'],
}

export function writeBinary(writer: Writer, node: NodeOf<'binary'>): Js {
  const { operator } = node
  if (operator === '&&' || operator === '||') {
    const left = truthOf(writer, node.left)
    const right = writer.scopes.branch(() => truthOf(writer, node.right))
    return infix(left, operator, right, 'boolean')
  }
  const left = writer.value(node.left)
  if (operator !== '?:' && operator !== '??') return combined(writer, node, left, operator, writer.value(node.right))
  const right = writer.scopes.branch(() => writer.value(node.right))
  if (operator === '??') return { code: `${operand(left, '==')} ?? ${operand(right, '==')}`, operator }
  const isText = writer.language === 'groovy' && withoutNull(left.type) === 'String'
  if (isText) return infix(left, '||', right, withoutNull(right.type) === 'String' ? right.type : undefined)
  const first = helper(writer, writer.language === 'groovy' ? 'ifTrue' : 'ifTrueInJexl', [left])
  return { code: `${first.code} ?? ${operand(right, '==')}`, operator: '??' }
}

/** Uses JavaScript's operator where the types show that it means the same. */
export function combined(writer: Writer, at: Expression, left: Js, operator: string, right: Js): Js {
  const opposite = OPPOSITES[operator]
  if (opposite) return logicalNot(combined(writer, at, left, opposite, right))
  if (operator === '==' || operator === '!=') return equality(writer, at, left, operator, right)
  const order = ORDER[operator]
  if (order) {
    const areWhole = [left, right].every(({ type }) => type === 'int' || type === 'long')
    return areWhole ? infix(left, operator, right, 'boolean') : operation(writer, order, [left, right], 'boolean')
  }
  if (operator === '+' && joinsTexts(writer, left, right)) {
    const joined = infix(printable(writer, left), '+', printable(writer, right), 'String')
    return left.origin === 'GString' ? { ...joined, origin: 'GString' } : joined
  }
  if (operator === '<<') writer.needs.collected([right])
  const arithmetic = ARITHMETIC[operator]
  if (arithmetic) checkOperator(writer, at, arithmetic, operator, left, right)
  if (arithmetic) return operation(writer, arithmetic, [left, right], numberType(writer, left, operator, right))
  if (operator === 'in' && (left.origin === 'GString' || writer.needs.hasGStringInList)) refuseAt(at, 'GString in …')
  if (writer.language === 'groovy' && operator.endsWith('=~')) tryStatic(at, 'Pattern', 'compile', [right])
  const [name, type] = OWN[`${writer.language} ${operator}`] ?? refuseAt(at, operator)
  return operation(writer, name, [left, right], type)
}

function joinsTexts({ language }: Writer, left: Js, right: Js): boolean {
  if (language === 'jexl') return false
  return left.type === 'String' || (right.type === 'String' && (language === 'beanshell' || left.type === 'String?'))
}

function numberType({ language }: Writer, left: Js, operator: string, right: Js): string | undefined {
  if (language === 'jexl' || (language === 'groovy' && operator === '/')) return undefined
  if (/[<>]/.test(operator) && left.type !== right.type) return undefined
  const widths = ['int', 'long', 'double']
  const ranks = [left, right].map(({ type }) => widths.indexOf(type ?? ''))
  return ranks.includes(-1) ? undefined : widths[Math.max(...ranks)]
}

function equality(writer: Writer, at: Expression, left: Js, operator: string, right: Js): Js {
  const isJava = writer.language === 'beanshell'
  const both = (types: RegExp): boolean => types.test(left.type ?? '') && types.test(right.type ?? '')
  if (left.type === 'null' || right.type === 'null') return infix(left, operator, right, 'boolean')
  // BeanShell compares the identity of objects.
  if (isJava && both(/^(?:Integer|Long|Double)\??$/)) refuseAt(at, `${withoutNull(left.type)} ${operator} …`)
  const areTexts = isJava ? left.origin === 'literal' && right.origin === 'literal' : both(/^String\??$/)
  if (areTexts || (left.type === right.type && both(/^(?:int|long|boolean)$/))) {
    return infix(left, `${operator}=`, right, 'boolean')
  }
  const equal = operation(writer, 'equals', [left, right], 'boolean')
  return operator === '==' ? equal : logicalNot(equal)
}

export function writeUnary(writer: Writer, node: NodeOf<'unary'>): Js {
  const { operator, operand: inner } = node
  if (operator === '!') return logicalNot(truthOf(writer, inner))
  if (inner.kind === 'number' && operator !== '~') return writeNumber(writer, inner, operator === '-' ? '-' : '')
  const value = writer.value(inner)
  const type = numberType(writer, value, operator, value)
  if (operator === '+') return type ? value : refuseAt(node, '+…')
  if (operator === '~' && writer.language === 'groovy' && value.type === 'String') {
    tryStatic(node, 'Pattern', 'compile', [value])
    return helper(writer, 'Pattern.compile', [value], 'Pattern')
  }
  return operation(writer, operator === '-' ? 'negate' : 'bitNot', [value], type)
}

export function writeTyped(writer: Writer, node: NodeOf<'typed'>): Js {
  const value = writer.value(node.operand)
  const type = writer.classes.type(node, node.type)
  if (node.operator === 'cast') return convertedTo(writer, value, type, 'cast')
  if (node.operator === 'as') return convertedTo(writer, value, type, 'asType')
  if (value.origin === 'GString') refuseAt(node, 'GString instanceof')
  if (writer.language === 'beanshell' && isPrimitive(value.type)) refuseAt(node, `${value.type} instanceof`)
  const test = helper(writer, 'instanceOf', [value, type], 'boolean')
  return node.operator === 'instanceof' ? test : logicalNot(test)
}

export function writeConditional(writer: Writer, node: NodeOf<'conditional'>): Js {
  const test = truthOf(writer, node.test)
  const yes = writer.scopes.branch(() => writer.value(node.yes))
  const no = writer.scopes.branch(() => writer.value(node.no))
  const code = `${operand(test, '||')} ? ${operand(yes, '||')} : ${operand(no, '?')}`
  return { code, operator: '?', type: yes.type === no.type ? yes.type : undefined }
}
