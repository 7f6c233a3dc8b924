import type { Js } from './js-text.ts'
import { allNodes, type Expression } from './syntax.ts'
import { helper, type Writer } from './writer.ts'

/**
 * In Groovy, `7 / 2` is 3.5, but `double d = 7 / 2` is 3.0: its compiler divides as Java does if the variable and both
 * operands are primitive. Undefined for all other assignments.
 */
export function integerDivision(writer: Writer, type: string | undefined, value: Expression): Js | undefined {
  if (writer.language !== 'groovy' || (type !== 'double' && type !== 'float')) return undefined
  if (value.kind !== 'binary' || value.operator !== '/' || !areWhole(writer, value.left, value.right)) return undefined
  // A pasted minus sign changes what the compiler sees.
  const given = [value.left, value.right, ...allNodes(value).filter((node) => node.kind === 'pasted')]
  return helper(
    writer,
    'dividePrimitives',
    given.map((node) => writer.value(node)),
  )
}

function areWhole(writer: Writer, ...nodes: Expression[]): boolean {
  return nodes.every((node) => /^(?:int|long|char|byte)$/.test(compiledType(writer, node) ?? ''))
}

/** The type that Groovy's compiler sees. Whether a literal is whole shows at run time. */
export function compiledType(writer: Writer, node: Expression): string | undefined {
  switch (node.kind) {
    case 'number':
    case 'pasted':
      return 'int'
    case 'name':
      return writer.scopes.captured.has(node.name) ? undefined : writer.scopes.find(node.name)?.declared
    case 'typed':
      return node.type
    case 'update':
      return compiledType(writer, node.target)
    case 'index':
      return /^(.*)\[\]$/.exec(compiledType(writer, node.target) ?? '')?.[1]
    case 'call':
      return node.target ? undefined : (writer.methods.get(node.name)?.node.type ?? undefined)
    case 'binary':
      return /^(?:[-+*%&|^]|<<|>>>?)$/.test(node.operator) && areWhole(writer, node.left, node.right)
        ? 'int'
        : undefined
    default:
      return undefined
  }
}
