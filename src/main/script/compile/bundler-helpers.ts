import type { AnyNode, CallExpression, MemberExpression } from 'acorn'
import { exportsOf, isWebpackLoader } from './bundled-modules.ts'
import { readProperty, writeProperty, type FlowContext } from './flow-context.ts'
import { returnsOf } from './native-calls.ts'
import { definitionOf, type SourceModule } from './source-module.ts'
import { constantText, memberName, parentOf, propertyName } from './syntax-tree.ts'
import { elementsOf, Factory, FunctionValue, ObjectValue, ValueSet } from './values.ts'

/**
 * Bundlers and compilers connect modules with a few helper functions. All modules pass through the same helpers, so
 * following their code would mix up the exports of all modules. Instead, the analysis knows what each helper does.
 * Minifiers rename the helpers, so they are recognised by their code.
 */

interface Helper {
  /** Matches its source text. */
  code: RegExp
  /** Its name as a property of `__webpack_require__`. */
  ofWebpack?: string
  /** Returns the result of a call, or undefined if the arguments are not what a bundler would write. */
  result(call: CallExpression, context: FlowContext): ValueSet | undefined
}

/** Maximum length of a helper's source text, in characters. */
const MAX_LENGTH = 1200

const HELPERS: readonly Helper[] = [
  // __export(exports, { visit: () => visit })
  { code: /for\s*\(\w+ [\w$]+ in [\w$]+\)[^]*\bget:\s*[\w$]+\[[\w$]+\]/, ofWebpack: 'd', result: defineExports },
  // __commonJS((exports, module) => { … })
  { code: /\(\([\w$]+\s*=\s*\{\s*exports:\s*\{\}\s*\}\)\.exports,/, result: loaderOf },
  // __toCommonJS(exports)
  { code: /\(\{\},\s*.__esModule.,/, result: firstArgument },
  // __name(visit, 'visit')
  { code: /^\(([\w$]+),\s*[\w$]+\)\s*=>\s*[\w$]+\(\1,\s*.name.,\s*\{/, result: firstArgument },
  // __webpack_require__.n(module)
  { code: /\.__esModule\s*\?[^]*\.d\(/, ofWebpack: 'n', result: getterOfDefault },
  // __toESM(module), _interopRequireDefault(module) and __importDefault(module)
  { code: /\.__esModule[^]*[{,]\s*.?default.?\s*[:,]/, result: withDefault },
  // __webpack_require__.r(exports)
  { code: /toStringTag[^]*.Module.[^]*__esModule/, ofWebpack: 'r', result: firstArgument },
]

/** Returns the result of a call of a helper, or undefined for any other call. */
export function valuesOfHelper(call: CallExpression, context: FlowContext): ValueSet | undefined {
  const { callee } = call
  const { module } = context
  if (callee.type === 'MemberExpression') return webpackHelper(callee, module)?.result(call, context)
  const code = codeOf(definitionOf(callee, module), module)
  return HELPERS.find((helper) => helper.code.test(code))?.result(call, context)
}

/**
 * Finds the webpack helper that a call refers to. Helpers are properties of the loader, or of an ordinary object if the
 * bundle has only one module and so no loader.
 */
function webpackHelper(callee: MemberExpression, module: SourceModule): Helper | undefined {
  const name = memberName(callee) ?? ''
  const helper = HELPERS.find(({ ofWebpack }) => ofWebpack === name)
  if (helper === undefined || isWebpackLoader(callee.object, module)) return helper
  const isAssigned = module.variables.get(callee.object)?.references.some(({ identifier }) => {
    const member = parentOf(identifier as AnyNode)
    if (member.type !== 'MemberExpression' || memberName(member) !== name) return false
    const outer = parentOf(member)
    return outer.type === 'AssignmentExpression' && helper.code.test(codeOf(outer.right, module))
  })
  return isAssigned === true ? helper : undefined
}

/** Returns the source text of a node, or '' if the node cannot be a helper, such as the result of a call. */
function codeOf(node: AnyNode | null | undefined, { text }: SourceModule): string {
  return node && node.type !== 'CallExpression' && node.end - node.start <= MAX_LENGTH
    ? text.slice(node.start, node.end)
    : ''
}

/** Returns the values of the first argument, or undefined if any other argument is not a constant. */
function firstArgument({ arguments: [first, ...others] }: CallExpression, context: FlowContext): ValueSet | undefined {
  const isConstant = (node: AnyNode): boolean =>
    (node.type === 'UnaryExpression' ? node.argument : node).type === 'Literal' || constantText(node) !== undefined
  return first === undefined || !others.every(isConstant)
    ? undefined
    : (context.follow(first, context) ?? new ValueSet())
}

/** Handles `__export(exports, getters)`. Rolldown's version has no `exports` argument, and returns a new object. */
function defineExports({ arguments: given }: CallExpression, context: FlowContext): ValueSet | undefined {
  const listed = given.length > 2 ? undefined : listedExports(given.at(-1))
  if (listed === undefined) return undefined
  const exports = given.length === 1 ? ValueSet.of(new ObjectValue()) : context.follow(given[0], context)
  for (const { name, node, isGetter } of listed) {
    const written = context.follow(node, context)
    const values = isGetter ? returnsOf(written) : written
    if (values !== undefined) writeProperty(exports, name, values, context)
  }
  return exports ?? new ValueSet()
}

interface Export {
  name: string | undefined
  node: AnyNode | null | undefined
  isGetter: boolean
}

/** Reads `{ visit: () => visit }`, or the short form of webpack: `['visit', () => visit, 'limit', 0, limit]`. */
function listedExports(list: AnyNode | undefined): Export[] | undefined {
  if (list?.type === 'ObjectExpression' && list.properties.every((property) => property.type === 'Property'))
    return list.properties.map((property) => ({ name: propertyName(property), node: property.value, isGetter: true }))
  if (list?.type !== 'ArrayExpression') return undefined
  const found: Export[] = []
  for (let i = 0; i < list.elements.length;) {
    const [name, getter, value] = list.elements.slice(i, i + 3)
    const isGetter = getter?.type !== 'Literal'
    found.push({ name: constantText(name), node: isGetter ? getter : value, isGetter })
    i += isGetter ? 2 : 3
  }
  return found
}

/** Handles `__commonJS()`, which returns a module's loader. It takes a function, or an object with one method. */
function loaderOf(call: CallExpression, context: FlowContext): ValueSet | undefined {
  const given = context.script.skipped === null ? undefined : firstArgument(call, context)
  if (given === undefined) return undefined
  const loader = new Factory(new ValueSet())
  const functions = call.arguments[0]!.type === 'ObjectExpression' ? elementsOf(given) : given
  functions?.forEach((value) => {
    if (value instanceof FunctionValue) exportsOf(value, 1).flowInto(loader.result)
  })
  return ValueSet.of(loader)
}

/** Handles `__webpack_require__.n()`. It returns a function whose result and property `a` are the default export. */
function getterOfDefault(call: CallExpression, context: FlowContext): ValueSet | undefined {
  const module = firstArgument(call, context)
  if (module === undefined) return undefined
  const getter = new Factory(ValueSet.union(module, readProperty(module, 'default', context).own)!)
  getter.result.flowInto(getter.property('a'))
  return ValueSet.of(getter)
}

/** Handles `__toESM()` and the like. The result has the module's exports, and the module itself as `default`. */
function withDefault(call: CallExpression, context: FlowContext): ValueSet | undefined {
  const module = firstArgument(call, context)
  if (module === undefined) return undefined
  const wrapper = new ObjectValue()
  module.flowInto(wrapper.property('default'))
  return ValueSet.union(module, ValueSet.of(wrapper))
}
