import type { AnyNode, Identifier } from 'acorn'
import type { Reference, Scope } from 'eslint-scope'
import type MagicString from 'magic-string'
import { requiredModule, type SourceModule } from './source-module.ts'
import { memberName, parentOf, propertyName } from './syntax-tree.ts'
import { wrap } from './text-edits.ts'

/**
 * In k6, each virtual user has a JavaScript runtime of its own. Here the users of a thread share one, and each has an
 * ordinary object as its `globalThis`. So after `globalThis.token = …`, JavaScript would not find the name `token`.
 * This file makes the compiled code look up such names in that object, which it calls `$global`.
 */

const GLOBAL_OBJECT = new Set(['globalThis', 'global'])
/** The runtime passes these names to each module, so they are never looked up in `$global`. */
const PROVIDED = new Set([...GLOBAL_OBJECT, 'module', 'exports', 'open', '__ITER'])
const DEFINING = new Set(['defineProperty', 'defineProperties'])

/** Returns the names that may be global variables of the script. Most scripts have none. */
export function globalVariables(modules: readonly SourceModule[]): Set<string> {
  const references = modules.flatMap(({ globalReferences }) => globalReferences)
  const globalObjects = references.map(nodeOf).filter(({ name }) => GLOBAL_OBJECT.has(name))
  // A script that uses `globalThis` can create any variable, for example with a computed name.
  const candidates = globalObjects.length > 0 ? references : references.filter(createsVariable)
  const unknown = candidates
    .map(({ identifier }) => identifier.name)
    .filter((name) => !(name in globalThis) && name !== 'require')
  return new Set([...unknown, ...globalObjects.flatMap(namesAssignedTo)].filter((name) => !PROVIDED.has(name)))
}

/** Outside of strict mode, `count = 0` needs no declaration. */
function createsVariable(reference: Reference): boolean {
  return reference.isWriteOnly() && !reference.from.isStrict
}

/** Finds `Buffer` in `globalThis.Buffer = …` and in `Object.assign(globalThis, { Buffer })`. */
function namesAssignedTo(object: Identifier): string[] {
  const parent = parentOf(object)
  if (parent.type === 'MemberExpression') {
    const outer = parentOf(parent)
    return outer.type === 'AssignmentExpression' && outer.left === parent ? [memberName(parent) ?? ''] : []
  }
  if (parent.type !== 'CallExpression' || parent.arguments[0] !== object) return []
  return parent.arguments
    .flatMap((given) => (given.type === 'ObjectExpression' ? given.properties : []))
    .flatMap((property) => (property.type === 'Property' ? (propertyName(property) ?? []) : []))
}

/** Replaces the global names of a module. Returns the code that must come before the module's own. */
export function printGlobals(code: MagicString, module: SourceModule, variables: ReadonlySet<string>): string {
  let start = ''
  for (const reference of module.globalReferences) {
    const node = nodeOf(reference)
    if (node.name === '__ITER') replaceName(code, node, testsForFirst(node) ? '$user.iterationHere' : '$user.iteration')
    else if (extendsBuiltIn(node, module)) replaceName(code, node, '$support.repeatable')
    else if (variables.has(node.name) && !isInsideWith(reference.from) && !isImport(node, module)) {
      replaceName(code, node, lookUp(reference))
      start = 'const $global = globalThis;'
    }
  }
  return start
}

/**
 * Whether this is a test such as `__ITER === 0`, with which scripts log in. A user that has moved to another machine has
 * lost its variables and cookies, so the test must hold again there.
 */
function testsForFirst(node: AnyNode): boolean {
  const parent = parentOf(node)
  if (parent.type === 'UnaryExpression') return parent.operator === '!'
  if (parent.type !== 'BinaryExpression') return false
  const side = (one: AnyNode): string => (one === node ? 'i' : one.type === 'Literal' ? String(one.value) : '?')
  return /^(?:i[=!]==?0|0[=!]==?i|i<1|i>0)$/.test(side(parent.left) + parent.operator + side(parent.right))
}

/** Does for `exec.vu.iterationInScenario` what {@link testsForFirst} describes. */
export function printFirstIteration(code: MagicString, node: AnyNode): void {
  if (node.type !== 'MemberExpression' || memberName(node) !== 'iterationInScenario') return
  if (node.object.type !== 'Super' && testsForFirst(node)) wrap(code, node.object, ' $support.countedHere(', ')')
}

/**
 * Returns code that accesses a global variable in `$global`. If it is not there, a read falls back to the plain name,
 * which throws the usual ReferenceError.
 */
function lookUp(reference: Reference): string {
  const { name } = reference.identifier
  const parent = parentOf(nodeOf(reference))
  const operator = parent.type === 'UnaryExpression' ? parent.operator : null
  if (createsVariable(reference) || operator === 'delete') return `$global.${name}`
  if (reference.isWrite()) return `$support.globalOwner($global, "${name}").${name}`
  // A script may save `globalThis.require` and restore it later. The saved value is undefined here, so fall back.
  if (name === 'require') return '($global.require ?? require)'
  const otherwise = operator === 'typeof' ? `typeof ${name} === "undefined" ? void 0 : ${name}` : name
  return `("${name}" in $global ? $global.${name} : ${otherwise})`
}

/** Whether this is a `require` whose module the compiler has found. */
function isImport(node: Identifier, module: SourceModule): boolean {
  return module.imports.has(requiredModule(parentOf(node), module) ?? '')
}

/** Inside a `with` statement, any name may be a property of its object. */
function isInsideWith(scope: Scope | null): boolean {
  return scope !== null && (scope.type === 'with' || isInsideWith(scope.upper))
}

/** Whether this is the name `Object` in a call such as `Object.defineProperty(Array.prototype, …)`. */
function extendsBuiltIn(node: Identifier, { variables }: SourceModule): boolean {
  const callee = parentOf(node)
  if (node.name !== 'Object' || callee.type !== 'MemberExpression') return false
  const call = parentOf(callee)
  if (call.type !== 'CallExpression' || call.callee !== callee || !DEFINING.has(memberName(callee) ?? '')) return false
  const [target] = call.arguments
  const owner = target?.type === 'MemberExpression' && memberName(target) === 'prototype' ? target.object : target
  return owner?.type === 'Identifier' && !variables.has(owner) && !PROVIDED.has(owner.name)
}

/** Replaces a name by an expression. A shorthand property such as `{ name }` keeps its key. */
export function replaceName(code: MagicString, node: Identifier, value: string): void {
  let parent: AnyNode = parentOf(node)
  if (parent.type === 'ExportSpecifier') return
  if (parent.type === 'AssignmentPattern' && parent.left === node) parent = parentOf(parent)
  const isShorthand = parent.type === 'Property' && parent.shorthand
  code.update(node.start, node.end, isShorthand ? `${node.name}: ${value}` : value)
}

function nodeOf({ identifier }: Reference): Identifier {
  return identifier as Identifier
}
