import { FunctionExpressionType, JSONPathEnvironment, JSONPathNodeList, jsonpath } from 'json-p3'
import type { FilterFunction, JSONValue } from 'json-p3'
import { RE2JS } from 're2js'
import { cached } from '../../shared/cached.ts'
import { syntaxNodes } from './syntax-nodes.ts'

/** The names and indexes that lead from the root to a value. */
export type JsonLocation = readonly (string | number)[]

/** Returns null if the document is nested too deeply. @param root has its long integers as bigints. */
export type JsonQuery = (root: unknown) => JsonLocation[] | null

const { FunctionExtension, InfixExpression, NumberLiteral, StringLiteral } = jsonpath.expressions
const MAX_PATTERNS = 100

const environment = new JSONPathEnvironment({ maxRecursionDepth: 500 })
environment.functionRegister.set('match', patternFunction('matches'))
environment.functionRegister.set('search', patternFunction('find'))

/** Compiles JSONPath (RFC 9535); throws if it is invalid. */
export function jsonQuery(path: string): JsonQuery {
  const query = environment.compile(path)
  for (const node of syntaxNodes(query)) {
    if (node instanceof NumberLiteral && !Number.isSafeInteger(node.value) && /^-?\d+$/.test(node.token.value))
      Object.assign(node, { value: BigInt(node.token.value) })
    if (node instanceof InfixExpression && /^[<>]/.test(node.operator)) orderLongIntegers(node)
    if (node instanceof FunctionExtension && node.args[1] instanceof StringLiteral) patternOf(node.args[1].value)
  }
  return (root) => {
    try {
      return query.query(root as JSONValue).locations()
    } catch {
      return null
    }
  }
}

/** The library tests bigints for equality, but does not order them. */
function orderLongIntegers(node: InstanceType<typeof InfixExpression>): void {
  const evaluate = node.evaluate.bind(node)
  node.evaluate = (context) => {
    const [left, right] = [numberOf(node.left.evaluate(context)), numberOf(node.right.evaluate(context))]
    if (left === null || right === null) return evaluate(context)
    return node.operator.includes(left < right ? '<' : left > right ? '>' : '=')
  }
}

function numberOf(operand: unknown): number | bigint | null {
  const value: unknown = operand instanceof JSONPathNodeList ? operand.nodes[0]?.value : operand
  return typeof value === 'number' || typeof value === 'bigint' ? value : null
}

/** `match()` and `search()` in linear time, like all regular expressions of a task. */
function patternFunction(method: 'matches' | 'find'): FilterFunction {
  return {
    argTypes: [FunctionExpressionType.ValueType, FunctionExpressionType.ValueType],
    returnType: FunctionExpressionType.LogicalType,
    call(text: unknown, source: unknown): boolean {
      try {
        return typeof text === 'string' && typeof source === 'string' && patternOf(source).matcher(text)[method]()
      } catch {
        // An invalid pattern from the document matches nothing.
        return false
      }
    },
  }
}

const patternOf = cached((source) => {
  // In RFC 9485 a dot does not match a carriage return either.
  const converted = source.replace(/\\[^]|\[(?:\\[^]|[^\]\\])*\]|\./g, (part) => (part === '.' ? '[^\\n\\r]' : part))
  return RE2JS.compile(converted)
}, MAX_PATTERNS)
