import type { AnyNode, ExportDefaultDeclaration, ExportNamedDeclaration, Identifier } from 'acorn'
import MagicString from 'magic-string'
import type { CompiledModule } from './compiled-script.ts'
import { urlOfFile } from './file-url.ts'
import { copiedValues, printCopy } from './print-copies.ts'
import { ASYNC_BODY, hoistRedeclared, syncBody } from './print-functions.ts'
import { printFirstIteration, printGlobals, replaceName } from './print-globals.ts'
import { printWaits } from './print-waits.ts'
import type { SourceModule } from './source-module.ts'
import { declaredNames, exportName, lineBreaksIn, visitAll } from './syntax-tree.ts'
import type { Waits } from './waits.ts'

/** The index of each module in `$modules`: the files, then the built-in modules. */
export type Positions = ReadonlyMap<SourceModule | string, number>

/**
 * Prints a module as the body of a function. Its text is edited in place, so that line numbers are kept. Imported names
 * become properties of `$modules`. Exports become getters there, so that importers see later changes to a variable.
 */
export function printModule(
  module: SourceModule,
  waits: Waits,
  positions: Positions,
  globalVariables: ReadonlySet<string>,
): CompiledModule {
  const code = new MagicString(module.text)
  const own = `$modules[${positions.get(module)!}]`
  const mayWait = waits.functions.has(module.program)
  const isAsync = module.awaits || mayWait
  const [before, after] = mayWait ? (module.awaits ? ASYNC_BODY : syncBody()) : ['', '']

  if (module.text.startsWith('#!')) code.update(0, 2, '//')
  printImportedNames(code, module, positions)
  const globals = printGlobals(code, module, globalVariables)
  printExpressions(code, module, waits)
  const exports = module.isCommonJs ? [] : printExports(code, module, positions)
  for (const position of module.missingSemicolons) code.appendLeft(position, ';')

  const isStrict = !module.isCommonJs || startsWithUseStrict(module)
  const start = [isStrict ? '"use strict";' : '', globals, module.awaits ? 'return (async () => {' : '{']
  start.push(before, hoistRedeclared(code, module.program, module))
  if (!module.isCommonJs) start.push(`${own} = {${exports.join(', ')}};`)
  return {
    file: module.file,
    code: `${start.join('')} ${code.toString()}\n${after}}${module.awaits ? ')()' : ''}`,
    isAsync,
    ...(module.text.includes('# sourceMappingURL=') && {
      edits: { mappings: code.generateMap().mappings, offset: start.join('').length + 1 },
    }),
    dependencies: [...module.imports].map(([specifier, imported]) => ({
      specifier,
      builtIn: typeof imported === 'string' ? imported : null,
      index: positions.get(imported)!,
      ...(typeof imported !== 'string' && !hasImport(module, specifier) && !needsAwait(imported) && { isLazy: true }),
    })),
  }
}

function hasImport({ program }: SourceModule, specifier: string): boolean {
  return program.body.some((node) => 'source' in node && node.source?.value === specifier)
}

/** Whether a module depends on a top-level `await`. `require()` cannot wait for that, so it is executed in advance. */
function needsAwait(module: SourceModule): boolean {
  const reached = new Set([module])
  for (const { awaits, imports } of reached) {
    if (awaits) return true
    for (const imported of imports.values()) if (typeof imported !== 'string') reached.add(imported)
  }
  return false
}

/** Edits outer expressions before inner ones, because several can start or end at the same position. */
function printExpressions(code: MagicString, module: SourceModule, waits: Waits): void {
  const copied = new Set(copiedValues(module.nodes))
  for (const node of module.nodes) {
    // `withOwnFields()` comes first, because it must enclose an `await` of the same expression.
    if (copied.has(node)) printCopy(code, node)
    printWaits(code, node, module, waits)
    printFirstIteration(code, node)
  }
}

/** Removes the `import` statements, and replaces imported names and `import.meta`. */
function printImportedNames(code: MagicString, module: SourceModule, positions: Positions): void {
  for (const node of module.program.body) {
    if (node.type !== 'ImportDeclaration') continue
    code.update(node.start, node.end, `;${lineBreaksIn(module.text.slice(node.start, node.end))}`)
    for (const specifier of node.specifiers) {
      const references = module.variables.get(specifier.local)?.references ?? []
      if (references.length === 0) continue
      const value = importedValue(module, specifier.local, positions)!
      for (const { identifier } of references) replaceName(code, identifier as Identifier, value)
    }
  }
  if (module.text.includes('import.meta')) {
    const meta = `$support.importMeta(${JSON.stringify(urlOfFile(module.file))})`
    visitAll(module.program, (node) => {
      if (node.type === 'MetaProperty' && node.meta.name === 'import') code.update(node.start, node.end, meta)
    })
  }
}

/** Returns the code for an imported variable, or undefined for other variables. */
function importedValue(module: SourceModule, name: AnyNode, positions: Positions): string | undefined {
  const definition = module.variables.get(name)?.defs[0]
  if (definition?.type !== 'ImportBinding') return undefined
  const specifier = definition.node as unknown as AnyNode
  const { source } = definition.parent as unknown as { source: { value: string } }
  const imported = `$modules[${positions.get(module.imports.get(source.value)!)!}]`
  if (specifier.type === 'ImportDefaultSpecifier') return `${imported}.default`
  return specifier.type === 'ImportSpecifier' ? imported + member(exportName(specifier.imported)) : imported
}

function member(name: string): string {
  return /^[\p{L}$_][\p{L}\d$_]*$/u.test(name) ? `.${name}` : `[${JSON.stringify(name)}]`
}

/** Removes the `export` keywords. Returns the getters of the exported names. */
function printExports(code: MagicString, module: SourceModule, positions: Positions): string[] {
  const getters: string[] = []
  const add = (name: string, value: string): number => getters.push(`get ${JSON.stringify(name)}() { return ${value} }`)
  for (const node of module.program.body) {
    if (node.type === 'ExportDefaultDeclaration') add('default', printDefault(code, node, module.text))
    else if (node.type === 'ExportNamedDeclaration') {
      if (node.declaration) {
        code.update(node.start, node.start + 'export'.length, ' ')
        for (const { name } of declaredNames(node.declaration)) add(name, name)
      } else {
        code.update(node.start, node.end, `;${lineBreaksIn(module.text.slice(node.start, node.end))}`)
        for (const [name, value] of exportedValues(node, module, positions)) add(name, value)
      }
    } else if (node.type === 'ExportAllDeclaration') {
      const source = `$modules[${positions.get(module.imports.get(String(node.source.value))!)!}]`
      const all = node.exported ? '' : `$support.exportAll($modules[${positions.get(module)!}], ${source})`
      if (node.exported) add(exportName(node.exported), source)
      code.update(node.start, node.end, `${all};${lineBreaksIn(module.text.slice(node.start, node.end))}`)
    }
  }
  return getters
}

/** Returns the name of the default export. */
function printDefault(code: MagicString, { start, declaration }: ExportDefaultDeclaration, text: string): string {
  const keywords = /^export\s+default\b/.exec(text.slice(start))?.[0] ?? 'export default'
  const end = start + keywords.length
  const isDeclaration = declaration.type === 'FunctionDeclaration' || declaration.type === 'ClassDeclaration'
  if (isDeclaration && declaration.id) {
    code.update(start, end, ` ${lineBreaksIn(keywords)}`)
    return declaration.id.name
  }
  code.update(start, end, `${isDeclaration ? ' ' : 'const $default ='}${lineBreaksIn(keywords)}`)
  if (isDeclaration) {
    const beforeName = /^(async\s+)?(function\s*\*?|class)/.exec(text.slice(declaration.start))![0]
    code.appendLeft(declaration.start + beforeName.length, ' $default ')
  }
  return '$default'
}

/** Returns the names and values of `export { … }`. */
function exportedValues(
  { specifiers, source }: ExportNamedDeclaration,
  module: SourceModule,
  positions: Positions,
): [name: string, value: string][] {
  return specifiers.map(({ local, exported }) => {
    const name = exportName(local)
    const value = source
      ? `$modules[${positions.get(module.imports.get(String(source.value))!)!}]${member(name)}`
      : (importedValue(module, local, positions) ?? name)
    return [exportName(exported), value]
  })
}

function startsWithUseStrict({ program }: SourceModule): boolean {
  const [first] = program.body
  return first?.type === 'ExpressionStatement' && first.directive === 'use strict'
}
