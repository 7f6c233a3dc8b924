import type { AnyNode, ExportDefaultDeclaration, ExportNamedDeclaration, ImportDeclaration } from 'acorn'
import MagicString from 'magic-string'
import type { SourceModule } from '../../script/compile/source-module.ts'
import { declaredNames, exportName, lineBreaksIn, parentOf } from '../../script/compile/syntax-tree.ts'

/** Rewrites an ES module as CommonJS. All code stays in its line, so errors name the lines of the original. */

const EXPORT = 'const $export = (name, get) => Object.defineProperty(exports, name, { enumerable: true, get });'
const IMPORT = 'const $import = (found) => found?.__esModule ? found : { ...found, default: found };'

export function asCommonJs(module: SourceModule): string {
  const commented = { ...module, text: module.text.replace(/^#!/, '//') }
  return module.isCommonJs ? commented.text : new Rewriter(commented).rewrite()
}

class Rewriter {
  readonly #module: SourceModule
  readonly #code: MagicString
  /** They come first, so that modules that import each other find them. */
  readonly #exports: string[] = []
  readonly #imports: string[] = []
  /** For each imported name, the expression that reads its current value. */
  readonly #imported = new Map<string, string>()

  constructor(module: SourceModule) {
    this.#module = module
    this.#code = new MagicString(module.text)
  }

  rewrite(): string {
    const { body } = this.#module.program
    for (const node of body) {
      if (node.type === 'ImportDeclaration') this.#import(node)
      else if (node.type === 'ExportNamedDeclaration' && node.source) this.#reexport(node)
      else if (node.type === 'ExportAllDeclaration') {
        const from = this.#load(node.source)
        if (node.exported) this.#export(exportName(node.exported), from)
        else
          this.#imports.push(
            `for (const name in ${from}) if (name !== 'default' && !Object.hasOwn(exports, name)) $export(name, () => ${from}[name]);`,
          )
        this.#replace(node.start, node.end, ';')
      }
    }
    for (const node of body) {
      if (node.type === 'ExportNamedDeclaration' && !node.source) this.#exportNamed(node)
      else if (node.type === 'ExportDefaultDeclaration') this.#exportDefault(node)
    }
    const start = ["'use strict';", "Object.defineProperty(exports, '__esModule', { value: true });", EXPORT]
    const imports = this.#imports.length === 0 ? [] : [IMPORT, ...this.#imports]
    return [...start, ...this.#exports, ...imports, this.#code.toString()].join(' ')
  }

  /** Returns the name of the constant that holds the module. */
  #load({ value }: { value?: unknown }): string {
    const name = `$module${this.#imports.length + 1}`
    this.#imports.push(`const ${name} = $import(require(${JSON.stringify(value)}));`)
    return name
  }

  #export(name: string, value: string): void {
    this.#exports.push(`$export(${JSON.stringify(name)}, () => ${value});`)
  }

  #replace(start: number, end: number, text: string): void {
    this.#code.update(start, end, text + lineBreaksIn(this.#module.text.slice(start, end)))
  }

  #import(node: ImportDeclaration): void {
    this.#replace(node.start, node.end, ';')
    // The import of types is not among them.
    if (!this.#module.imports.has(String(node.source.value))) return
    const from = this.#load(node.source)
    for (const one of node.specifiers) {
      const name = one.type === 'ImportSpecifier' ? exportName(one.imported) : 'default'
      const value = one.type === 'ImportNamespaceSpecifier' ? from : memberOf(from, name)
      this.#imported.set(one.local.name, value)
      for (const { identifier } of this.#module.variables.get(one.local)?.references ?? []) {
        const use = identifier as AnyNode
        const parent = parentOf(use)
        if (parent.type === 'ExportSpecifier') continue
        const isShorthand = parent.type === 'Property' && parent.shorthand
        this.#code.update(use.start, use.end, isShorthand ? `${one.local.name}: ${value}` : value)
      }
    }
  }

  #reexport(node: ExportNamedDeclaration): void {
    const from = this.#load(node.source!)
    for (const { local, exported } of node.specifiers)
      this.#export(exportName(exported), memberOf(from, exportName(local)))
    this.#replace(node.start, node.end, ';')
  }

  #exportNamed({ declaration, specifiers, start, end }: ExportNamedDeclaration): void {
    for (const { name } of declaration ? declaredNames(declaration) : []) this.#export(name, name)
    for (const { local, exported } of specifiers) {
      // A type has no variable.
      if (!this.#module.variables.has(local)) continue
      this.#export(exportName(exported), this.#imported.get(exportName(local)) ?? exportName(local))
    }
    if (declaration) this.#replace(start, declaration.start, '')
    else this.#replace(start, end, ';')
  }

  #exportDefault({ declaration, start, end }: ExportDefaultDeclaration): void {
    const isDeclared = declaration.type === 'FunctionDeclaration' || declaration.type === 'ClassDeclaration'
    const name = isDeclared ? declaration.id?.name : undefined
    const [keywords] = /^export[^]*?default/.exec(this.#module.text.slice(start, declaration.start))!
    this.#export('default', name ?? '$default')
    this.#replace(start, start + keywords.length, name === undefined ? 'const $default =' : '')
    if (name === undefined) this.#code.appendRight(end, ';')
  }
}

function memberOf(object: string, name: string): string {
  return /^[A-Za-z_$][\w$]*$/.test(name) ? `${object}.${name}` : `${object}[${JSON.stringify(name)}]`
}
