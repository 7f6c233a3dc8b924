import type { AnyNode, ImportDeclaration } from 'acorn'
import { functionsOfBuiltIn, methodsOfBuiltIn } from './built-in-modules.ts'
import type { SourceModule } from './source-module.ts'
import { exportName, memberName, parentOf, visitAll } from './syntax-tree.ts'

/** Whether a module is minified or bundled from many files. In such code, the same name means many different things. */
export function isBundle({ text }: SourceModule): boolean {
  return text.length > 100_000 || text.length / text.split('\n').length > 400
}

/**
 * Whether neither a module nor its imports call a k6 function that waits. Such a module can only wait if it is passed a
 * function that waits.
 */
export function isLibrary(module: SourceModule, seen = new Set<SourceModule>()): boolean {
  if (seen.has(module)) return true
  seen.add(module)
  return [...module.imports].every(([specifier, imported]) =>
    typeof imported === 'string' ? !usesBuiltIn(module, specifier) : isLibrary(imported, seen),
  )
}

function usesBuiltIn(module: SourceModule, specifier: string): boolean {
  const names = functionsOfBuiltIn(specifier)
  if (methodsOfBuiltIn(specifier).some((method) => module.text.includes(`.${method}`))) return true
  if (names.length === 0) return false
  const declarations = module.program.body.filter((node) => 'source' in node && node.source?.value === specifier)
  if (declarations.length === 0) return !isBundle(module) || callsImported(module, names)
  return declarations.some((node) => node.type !== 'ImportDeclaration' || importsOneOf(node, names, module))
}

/** Whether a bundle calls one of the functions on something that it imports, e.g. `http().get(…)` or `http.default.get(…)`. */
function callsImported(module: SourceModule, names: readonly string[]): boolean {
  let isCalled = false
  visitAll(module.program, (node, parent) => {
    if (isCalled || node.type !== 'MemberExpression' || !names.includes(memberName(node) ?? '')) return
    const isCallee =
      (parent.type === 'CallExpression' && parent.callee === node) || parent.type === 'SequenceExpression'
    if (isCallee) isCalled = isImported(node.object, module)
  })
  return isCalled
}

function isImported(node: AnyNode, module: SourceModule): boolean {
  if (node.type === 'CallExpression') return node.arguments.length === 0
  if (node.type === 'MemberExpression') return memberName(node) === 'default'
  const definition = module.variables.get(node)?.defs[0]?.node as AnyNode | undefined
  if (definition?.type !== 'VariableDeclarator') return false
  // require('k6/http'), helper(require('k6/http')) or r(557)
  let value: AnyNode | null | undefined = definition.init
  while (value?.type === 'CallExpression') value = value.arguments[0]
  return value?.type === 'Literal' && definition.init !== value
}

/** Whether an import names one of the functions, reads it from the module, or passes on the module as a whole. */
function importsOneOf({ specifiers }: ImportDeclaration, names: readonly string[], module: SourceModule): boolean {
  return specifiers.some((specifier) => {
    if (specifier.type === 'ImportSpecifier') return names.includes(exportName(specifier.imported))
    const references = module.variables.get(specifier.local)?.references ?? []
    return references.some(({ identifier }) => {
      const parent = parentOf(identifier as AnyNode)
      return parent.type !== 'MemberExpression' || names.includes(memberName(parent) ?? names[0]!)
    })
  })
}
