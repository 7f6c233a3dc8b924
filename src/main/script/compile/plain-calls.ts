import type { AnyNode, CallExpression, NewExpression } from 'acorn'
import { CALLBACK_POSITIONS } from '../waiting/callbacks.ts'
import { definitionOf, type SourceModule } from './source-module.ts'
import { constantText, isFunction, memberName, parentOf } from './syntax-tree.ts'

/** Recognises calls that cannot wait, and so need no check. This only saves time: a missed wait is noticed anyway. */

const words = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/))

/** Globals that never block, and whose functions do not either. */
const PLAIN_GLOBALS = words(`Array ArrayBuffer BigInt Boolean DataView Date Error Float64Array Int32Array JSON Map Math
  Number Object RangeError RegExp Set String Symbol TypeError Uint8Array Uint16Array Uint32Array WeakMap WeakSet
  decodeURI decodeURIComponent encodeURI encodeURIComponent isFinite isNaN parseFloat parseInt`)

/** Methods of texts, numbers, arrays, dates and responses. */
const PLAIN_METHODS = words(`charAt charCodeAt codePointAt concat endsWith getTime has hasOwnProperty includes indexOf
  join json lastIndexOf match padEnd padStart pop push repeat shift slice splice split startsWith subarray substr
  substring toFixed toISOString toLowerCase toString toUpperCase trim unshift`)

/** Returns the names of built-in methods that the script does not give to functions of its own. */
export function builtInMethods(modules: readonly SourceModule[]): ReadonlySet<string> {
  const names = new Set([...PLAIN_METHODS, ...CALLBACK_POSITIONS.keys()])
  for (const { nodes } of modules) {
    for (const node of nodes) {
      if (createsAnyName(node)) return new Set()
      const name = node.type === 'Identifier' ? node.name : constantText(node)
      if (name !== undefined && names.has(name) && !isCalledMethod(node)) names.delete(name)
    }
  }
  return names
}

/** A proxy has methods of any name. So may `api[name] = …`, unless the value is plain data. */
function createsAnyName(node: AnyNode): boolean {
  if (node.type === 'Identifier') return /^(?:Proxy|fromEntries|defineProperty)$/.test(node.name)
  if (node.type === 'Property' || node.type === 'MethodDefinition') return node.computed && !isData(node.value)
  if (node.type !== 'AssignmentExpression' || node.left.type !== 'MemberExpression') return false
  return memberName(node.left) === undefined && !isData(node.right)
}

function isCalledMethod(name: AnyNode): boolean {
  const member = parentOf(name)
  if (member.type !== 'MemberExpression' || member.property !== name) return false
  const call = parentOf(member)
  return call.type === 'CallExpression' && call.callee === member
}

/** Whether an expression is certainly not a function. */
export function isData({ type }: AnyNode): boolean {
  return /Literal$|^(?:Array|Object|Binary|Unary|Update)Expression$/.test(type)
}

/** Whether the call is one of a built-in function, which can only wait through its callback. */
export function callsBuiltIn(
  { callee }: CallExpression | NewExpression,
  { variables }: SourceModule,
  methods: ReadonlySet<string>,
): boolean {
  const isPlainGlobal = (node: AnyNode): boolean =>
    node.type === 'Identifier' && PLAIN_GLOBALS.has(node.name) && !variables.has(node)
  if (callee.type !== 'MemberExpression') return isPlainGlobal(callee)
  const name = memberName(callee) ?? ''
  if (methods.has(name)) return true
  const { object } = callee
  if (object.type !== 'Identifier' || !isPlainGlobal(object)) return false
  return name in (Reflect.get(globalThis, object.name) as object)
}

const constantFunctions = new WeakMap<object, AnyNode | undefined>()

/** Returns the function that an expression always refers to: the expression itself, or the value of a constant. */
export function knownFunction(node: AnyNode, module: SourceModule): AnyNode | undefined {
  if (isFunction(node)) return node
  const variable = module.variables.get(node)
  if (variable === undefined) return undefined
  if (!constantFunctions.has(variable)) {
    const value = definitionOf(node, module)
    const isConstant = variable.defs.length === 1 && variable.references.every((use) => !use.isWrite() || use.init)
    constantFunctions.set(variable, value && isConstant && isFunction(value) ? value : undefined)
  }
  return constantFunctions.get(variable)
}
