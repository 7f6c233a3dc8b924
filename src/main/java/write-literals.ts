import { insertedVariable } from './insertions.ts'
import { escapedFor, listed, operand, stringJs, type Js } from './js-text.ts'
import { parseScript } from './parse.ts'
import { numberLiteral } from './runtime/pasted.ts'
import { refuseAt, type Expression, type Inserted, type NodeOf, type Quote } from './syntax.ts'
import { convertedTo, helper, printable, type Writer } from './writer.ts'

export function writeNumber(writer: Writer, node: NodeOf<'number'>, sign = ''): Js {
  const { type, digits } = numberLiteral(sign + node.text, writer.language) ?? refuseAt(node, node.text)
  if (type === 'double' || type === 'float') return helper(writer, type, [{ code: digits }], type)
  if (type === 'BigDecimal') return helper(writer, 'decimal', [digits], type)
  return { code: type === 'long' ? `${digits}n` : digits, type, operator: '!' }
}

export function writeString(writer: Writer, node: NodeOf<'string'>): Js {
  const [first = ''] = node.parts
  const isFixed = typeof first === 'string' && node.parts.length <= 1
  if (writer.language === 'beanshell' && node.quote === "'") {
    return isFixed && first.length === 1 ? helper(writer, 'char', [first], 'char') : refuseAt(node, "'…'")
  }
  if (isFixed) return stringJs(first)
  const parts = node.parts.map((part): string | Js => {
    if (typeof part === 'string') return part
    if (part.kind === 'inserted') return insertedText(writer, part, node.quote, node.line)
    return { ...printable(writer, writer.value(part)), origin: 'GString' }
  })
  const origin = parts.some((part) => typeof part !== 'string' && part.origin === 'GString') ? 'GString' : 'literal'
  const [only] = parts
  if (parts.length === 1 && typeof only === 'object' && only.type === 'String') return { ...only, origin }
  const text = parts.map((part) => (typeof part === 'string' ? escapedFor('`', part) : `\${${part.code}}`))
  return { code: `\`${text.join('')}\``, type: 'String', origin }
}

/** If JMeter has no such variable, `${name}` stays in the text, and a GString then takes the script's own. */
function insertedText(writer: Writer, part: Inserted, quote: Quote, line: number): Js {
  const code = writer.insertions.inString(part, quote)
  const interpolates = writer.language === 'groovy' && !quote.startsWith("'")
  const own = interpolates ? ownExpression(writer, part, line) : undefined
  if (!own) return { ...placed(writer, part, code, interpolates), type: 'String' }
  const given = ifSet(code)
  const first = writer.scopes.isOptional ? writer.insertions.ahead(part, given) : given
  const second = writer.scopes.branch(() => printable(writer, writer.value(own)))
  return { code: `${first} ?? ${operand(second, '==')}`, operator: '??', origin: 'GString' }
}

function ownExpression(writer: Writer, { insertion }: Inserted, line: number): Expression | undefined {
  const text = insertedVariable(insertion) ?? ''
  const [root = ''] = /^[\p{L}\w]*/u.exec(text) ?? []
  const isClass = text !== root && writer.classes.find(root)
  if (!writer.scopes.find(root) && !writer.globals.has(root) && !isClass) return undefined
  const script = parseScript(['\n'.repeat(line - 1) + text], 'groovy')
  const value = script.ok && script.body[0]?.kind === 'expression' ? script.body[0].value : undefined
  // `${user-id}` and `${user id}` name a variable of JMeter, even if the script has one called `user`.
  const isName = value?.kind === 'binary' && value.right.kind === 'name' && !writer.scopes.find(value.right.name)
  return isName || value?.kind === 'call' ? undefined : value
}

export function writePasted(writer: Writer, node: NodeOf<'pasted'>, method?: 'statement'): Js {
  const first = node.parts.find((part) => typeof part !== 'string')!
  return placed(writer, first, writer.insertions.literal(node.parts, method), writer.language === 'groovy')
}

/** @param compilesUnset an unset `${name}` is valid syntax here, and fails only when it is reached */
function placed(writer: Writer, part: Inserted, code: string, compilesUnset: boolean): Js {
  if (writer.insertions.isCertain(code, writer.scopes.isOptional)) return { code }
  const name = insertedVariable(part.insertion)
  if (!compilesUnset || name === undefined) return { code: writer.insertions.ahead(part, code) }
  return helper(writer, 'inGroovy.defined', [{ code: writer.insertions.ahead(part, ifSet(code)) }, name])
}

function ifSet(code: string): string {
  return code.replace('.', '.ifSet.')
}

/** @param expected the declared type, which `{1, 2}` needs */
export function writeArray(writer: Writer, node: NodeOf<'array'>, expected?: string): Js {
  const type = node.type === null ? expected : writer.classes.type(node, node.type)
  if (!type?.endsWith('[]')) return refuseAt(node, '{…}')
  const element = type.slice(0, -2)
  if (node.sizes.length > 1) refuseAt(node, `new ${type}`)
  if (!node.items) return helper(writer, 'newArray', [element, writer.value(node.sizes[0]!)], type)
  const items = node.items.map((item) => initialValue(writer, item, element))
  return helper(writer, 'arrayOf', [element, { code: `[${listed(items)}]` }], type)
}

export function initialValue(writer: Writer, node: Expression, type: string | undefined): Js {
  const value = node.kind === 'array' ? writeArray(writer, node, type) : writer.value(node)
  return convertedTo(writer, value, type)
}
