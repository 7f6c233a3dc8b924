import type { AnyNode, Literal } from 'acorn'
import { problem, type Problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/script.ts'
import { isTypeScript, fileAndLine, type SourceModule } from './source-module.ts'
import { declaredNames, exportName, parentOf } from './syntax-tree.ts'

/** Finds the variable behind each imported and exported name, before any module is executed. */

type Module = SourceModule | string

/** An export of a module. Without a name, the object with all of them. */
export interface Imported {
  from: Module
  name?: string
}

interface WrittenExports {
  /** The name of a variable, or what the module passes on. */
  named: Map<string, string | Imported>
  /** The modules in `export * from`. */
  stars: Module[]
}

/** The exports of the script itself that a run uses. */
const OF_RUN = new Set(['default', 'options', 'setup', 'teardown', 'handleSummary'])

/** CommonJS and built-in modules have whatever names they have at run time. */
function isOpen(module: Module): boolean {
  return typeof module === 'string' || module.isCommonJs
}

function sourceOf({ imports }: SourceModule, source: Literal): Module {
  return imports.get(String(source.value))!
}

/** Returns what an identifier imports, or undefined for other variables. */
export function importedBy(module: SourceModule, identifier: AnyNode): Imported | undefined {
  const definition = module.variables.get(identifier)?.defs[0]
  if (definition?.type !== 'ImportBinding') return undefined
  const specifier = definition.node as unknown as AnyNode
  const from = sourceOf(module, (definition.parent as unknown as { source: Literal }).source)
  if (specifier.type === 'ImportNamespaceSpecifier') return { from }
  return { from, name: specifier.type === 'ImportSpecifier' ? exportName(specifier.imported) : 'default' }
}

const written = new WeakMap<SourceModule, WrittenExports>()

function writtenExports(module: Module): WrittenExports {
  if (typeof module === 'string') return { named: new Map(), stars: [] }
  return written.getOrInsertComputed(module, () => readExports(module))
}

function readExports(module: SourceModule): WrittenExports {
  const { named, stars }: WrittenExports = { named: new Map(), stars: [] }
  for (const node of module.program.body) {
    if (node.type === 'ExportDefaultDeclaration') {
      const { declaration } = node
      const isDeclaration = declaration.type === 'FunctionDeclaration' || declaration.type === 'ClassDeclaration'
      named.set('default', (isDeclaration && declaration.id?.name) || '$default')
    } else if (node.type === 'ExportAllDeclaration') {
      if (node.exported) named.set(exportName(node.exported), { from: sourceOf(module, node.source) })
      else stars.push(sourceOf(module, node.source))
    } else if (node.type === 'ExportNamedDeclaration') {
      for (const { name } of node.declaration ? declaredNames(node.declaration) : []) named.set(name, name)
      for (const { local, exported } of node.specifiers) {
        const name = exportName(local)
        if (node.source) named.set(exportName(exported), { from: sourceOf(module, node.source), name })
        // A name without a variable is a type.
        else if (module.variables.has(local)) named.set(exportName(exported), importedBy(module, local) ?? name)
      }
    }
  }
  return { named, stars }
}

/** Returns a module and all that it reaches with `export *`. */
function withStars(module: Module): Module[] {
  const reached = new Set([module])
  for (const one of reached) for (const star of writtenExports(one).stars) reached.add(star)
  return [...reached]
}

/** Returns the modules whose exports a module passes on at run time. */
export function openExportsOf(module: Module): Module[] {
  return withStars(module).filter(isOpen)
}

/** Follows an import to the modules that declare it. There are several if `export *` makes the name ambiguous. */
function originsOf(wanted: Imported, seen: Imported[] = []): Imported[] {
  const { from, name } = wanted
  if (seen.some((one) => one.from === from && one.name === name)) return []
  seen.push(wanted)
  if (name === undefined || isOpen(from)) return [wanted]
  const { named, stars } = writtenExports(from)
  const value = named.get(name)
  if (typeof value === 'string') return [wanted]
  if (value !== undefined) return originsOrOpen(value, seen)
  return name === 'default' ? [] : stars.flatMap((star) => (isOpen(star) ? [] : originsOf({ from: star, name }, seen)))
}

/** The same, but a name that no module declares may still come from an `export *` at run time. */
function originsOrOpen(wanted: Imported, seen: Imported[] = []): Imported[] {
  const { from, name = 'default' } = wanted
  const isNew = !seen.some((one) => one.from === from && one.name === name)
  const origins = originsOf(wanted, seen)
  if (origins.length > 0 || !isNew || name === 'default' || writtenExports(from).named.has(name)) return origins
  return openExportsOf(from).length > 0 ? [wanted] : []
}

/** Returns the exports of an ES module by name: each is a variable of its own, or the export of another module. */
export function exportsOf(module: SourceModule): [name: string, value: string | Imported][] {
  const names = new Set(withStars(module).flatMap((one) => [...writtenExports(one).named.keys()]))
  return [...names].flatMap((name): [string, string | Imported][] => {
    const own = writtenExports(module).named.get(name)
    const values = typeof own === 'string' ? [own] : originsOf({ from: module, name })
    return values.length === 1 ? [[name, values[0]!]] : []
  })
}

/** Says why the import at a node has no value. Returns undefined if it has one. */
export function problemOfImport(module: SourceModule, node: AnyNode, wanted: Imported): Problem | undefined {
  const { length } = originsOrOpen(wanted)
  if (length === 1) return undefined
  const values = { file: (wanted.from as SourceModule).name, name: wanted.name! }
  const text = msg(length === 0 ? 'compile.missingExport' : 'compile.ambiguousExport', values)
  return problem(fileAndLine(module, node), text, msg('compile.checkImport'))
}

export function missingExports(modules: readonly SourceModule[]): { used: Problem[]; unused: Problem[] } {
  const [used, unused]: [Problem[], Problem[]] = [[], []]
  for (const module of modules) {
    const isUse = (parent: AnyNode): boolean =>
      parent.type !== 'ExportSpecifier' || (module === modules.at(-1) && OF_RUN.has(exportName(parent.exported)))
    for (const node of module.program.body) {
      if (!('specifiers' in node) || !node.source) continue
      for (const specifier of node.specifiers) {
        const { local } = specifier
        const references = module.variables.get(local)?.references.map(({ identifier }) => identifier as AnyNode)
        const isUsed = (references ?? [local]).map(parentOf).some(isUse)
        // It may be a type.
        if (!isUsed && isTypeScript(module.file)) continue
        const wanted = importedBy(module, local) ?? { from: sourceOf(module, node.source), name: exportName(local) }
        const found = problemOfImport(module, specifier, wanted)
        if (found !== undefined) (isUsed ? used : unused).push(found)
      }
    }
  }
  return { used, unused }
}
