import type { AnyNode } from 'acorn'
import { isBuiltin } from 'node:module'
import { posix } from 'node:path'
import { AppError, errorReason } from '../../../shared/errors.ts'
import { findCodeModule, isCodeLibrary, isRelativeModule } from '../../../shared/task/code-modules.ts'
import { fileAndLine, loadModules, requiredModule, type SourceModule } from '../../script/compile/source-module.ts'
import { constantText, functionAround, parentOf } from '../../script/compile/syntax-tree.ts'
import type { ImportNotes, ReadCode } from '../common/notes.ts'
import { asCommonJs } from './common-js.ts'

/** Reads the processor of a test script, with the files that it imports. They are only parsed. */

export interface Processor {
  /** The name of its own file among `modules`. */
  entry: string
  /** As CommonJS, for `code.modules`. */
  modules: Record<string, string>
  /** Whether a word occurs in the code. If not, the code does not use a variable or a function of that name. */
  mentions: (word: string) => boolean
  /** The environment variables that it reads by name. */
  variables: string[]
}

const VARIABLE = /(?:\bprocess\.env|\$env|\$processEnvironment)\??(?:\.([A-Za-z_]\w*)|\[['"]([A-Za-z_]\w*)['"]\])/g
const VARIABLES = /\{([^{}]{1,500})\}\s*=\s*[\w.]{0,50}(?:process\.env|\$env|\$processEnvironment)(?![\w.[])/g
const METRIC = /\.emit\(\s*['"`](counter|histogram|summary|rate|customStat|error)['"`]/g

/** Returns null, and notes why, if the processor cannot be executed. */
export function readProcessor(written: string, readCode: ReadCode | undefined, notes: ImportNotes): Processor | null {
  if (readCode === undefined) {
    notes.skip(written, 'processor-elsewhere')
    return null
  }
  const files = new CodeFiles(readCode)
  const unloadable = new Map<string, string>()
  let found: SourceModule[]
  try {
    const resolve = (specifier: string, from: string): string | null =>
      isRelativeModule(specifier) ? files.find(specifier, from) : null
    found = loadModules(
      files.find(written.replaceAll('\\', '/'), ''),
      { read: (name) => files.read(name), resolve },
      unloadable,
    )
  } catch (error) {
    const [first] = error instanceof AppError ? error.problems : []
    notes.skip(first?.path ?? written, 'processor-unreadable', { why: first?.message ?? errorReason(error) })
    return null
  }
  for (const [name, why] of unloadable) notes.skip(name, 'processor-unreadable', { why })
  if (unloadable.size > 0 || found.map((module) => canRun(module, notes)).includes(false)) return null
  const text = found.map((module) => module.text).join('\n')
  for (const [, kind] of text.matchAll(METRIC)) notes.skip(`events.emit('${kind}')`, 'processor-metric')
  const words = new Set(text.match(/[\w$]+/g))
  return {
    entry: found.at(-1)!.file,
    modules: Object.fromEntries(found.toReversed().map((module) => [module.file, asCommonJs(module)])),
    mentions: (word) => words.has(word) || (/[^\w$]/.test(word) && text.includes(word)),
    variables: variablesIn(text),
  }
}

class CodeFiles {
  readonly #readCode: ReadCode
  readonly #texts = new Map<string, string | null>()

  constructor(readCode: ReadCode) {
    this.#readCode = readCode
  }

  /** Throws an error whose message is the reason. */
  find(specifier: string, from: string): string {
    if (posix.isAbsolute(specifier)) throw new Error(`${specifier} is not a relative path`)
    const name = findCodeModule(specifier, from, (one) => {
      return this.#texts.getOrInsertComputed(one, () => this.#readCode(one)) !== null
    })
    if (name === undefined) throw new Error(`there is no file ${specifier}`)
    return name
  }

  read(name: string): string {
    const text = this.#texts.get(name)!
    return name.endsWith('.json') ? `module.exports = ${text}` : text
  }
}

/** Notes what a module needs and cannot have. It can still run if only one of its functions needs it. */
function canRun(module: SourceModule, notes: ImportNotes): boolean {
  const usesMeta = module.nodes.some((node) => node.type === 'MetaProperty' && node.meta.name === 'import')
  const syntax = module.awaits ? 'await' : usesMeta ? 'import.meta' : null
  if (syntax !== null) notes.skip(module.file, 'processor-syntax', { syntax })
  const missing = module.nodes.filter((node) => {
    const imported = 'source' in node ? constantText(node.source) : undefined
    // The import of types is not among the imports.
    const name = module.imports.has(imported ?? '') ? imported : requiredModule(node, module)
    if (name === undefined || isInTry(node)) return false
    if (isRelativeModule(name) ? module.imports.has(name) : isCodeLibrary(name)) return false
    const place = `${fileAndLine({ ...module, name: module.file }, node)}: ${name}`
    if (isRelativeModule(name)) notes.skip(place, 'processor-unreadable', { why: 'it is missing, or may not be read' })
    else if (isBuiltin(name)) notes.skip(place, 'processor-built-in', { name })
    else notes.skip(place, 'processor-package', { name })
    return true
  })
  return syntax === null && missing.every((node) => functionAround(node) !== undefined)
}

/** Libraries try to load modules that they can do without. */
function isInTry(node: AnyNode): boolean {
  const parent = parentOf(node) as AnyNode | undefined
  return parent !== undefined && ((parent.type === 'TryStatement' && parent.block === node) || isInTry(parent))
}

function variablesIn(text: string): string[] {
  const single = [...text.matchAll(VARIABLE)].map(([, name, quoted]) => name ?? quoted!)
  const several = [...text.matchAll(VARIABLES)].flatMap(
    ([, names]) => names!.match(/(?<=(?:^|,)\s*)[A-Za-z_]\w*/g) ?? [],
  )
  return [...new Set([...single, ...several])]
}
