import { isBuiltin } from 'node:module'
import { posix } from 'node:path'
import { isCodeLibrary, isRelativeModule } from '../../../../shared/task/code-modules.ts'
import { packageModule } from '../../../../shared/task/bruno-plan.ts'
import { isJson, record, text, type Foreign } from '../../common/foreign.ts'
import type { CollectionFiles } from '../reader.ts'

/**
 * Copies the CommonJS packages that scripts require from `node_modules` into the modules of the task. They are only read
 * here, and are executed in the restricted process like all code.
 */

const REQUIRE = /(?<![\w$.])require\s*\(\s*(["'])([^"'\n]+)\1\s*\)/g
/** Other calls may be optional, or never be reached. */
const AT_TOP = /(?:^|\n)(?:const|let|var) [^\n=]*= *$/
const CONDITIONS = new Set(['node', 'require', 'default'])
const ENDINGS = ['', '.js', '.json', '/index.js', '/index.json']
const MAX_PARENTS = 8
/** Stands for that of the collection, so that paths can lead above it. */
const ANY_FOLDER = '/c'.repeat(2 * MAX_PARENTS)
const MAX_FILE = 1_900_000
const MAX_CHARACTERS = 4_000_000

export class BrunoPackages {
  /** By their paths from the folder of the collection. */
  readonly modules: Record<string, string> = {}
  readonly #files: CollectionFiles
  readonly #texts = new Map<string, string | null>()
  #characters = 0

  constructor(files: CollectionFiles) {
    this.#files = files
  }

  /** Returns why the package cannot be used, or null. */
  add(specifier: string): string | null {
    const path = this.#resolved(specifier, '')
    if (path === undefined) return 'it is not in node_modules of the collection, or only a link to it is'
    const found = new Map<string, string>()
    const open = new Set([path])
    let characters = this.#characters
    for (const one of open) {
      if (Object.hasOwn(this.modules, one)) continue
      const content = this.#text(one)!
      characters += content.length
      if (content.length > MAX_FILE || characters > MAX_CHARACTERS) return 'the packages have more than 4 MB of code'
      if (this.#isEsModule(one)) return `${one} is not CommonJS`
      const { code, missing } = this.#linked(content, one, open)
      if (missing !== undefined) return `${one} needs ${missing}, which code cannot use`
      found.set(one, code)
    }
    this.#characters = characters
    found.set(packageModule(specifier), `module.exports = require(${JSON.stringify(`../${path}`)})`)
    Object.assign(this.modules, Object.fromEntries(found))
    return null
  }

  /** Makes each `require` name the path of its file. @param open gets these files. */
  #linked(content: string, path: string, open: Set<string>): { code: string; missing?: string | undefined } {
    if (path.endsWith('.json')) return { code: `module.exports = ${content}` }
    let missing: string | undefined
    const code = content.replace(/^#!.*/, '').replace(REQUIRE, (whole, _, name: string, at: number, all: string) => {
      const other = isBuiltin(name) ? undefined : this.#resolved(name, posix.dirname(path))
      if (other === undefined) {
        if (!isCodeLibrary(name) && AT_TOP.test(all.slice(Math.max(0, at - 300), at))) missing ??= name
        return whole
      }
      open.add(other)
      const [from, to] = [posix.dirname(path), other].map((one) => posix.join(ANY_FOLDER, one))
      return `require(${JSON.stringify(`./${posix.relative(from!, to!)}`)})`
    })
    return { code, missing }
  }

  /** As Node looks for it. */
  #resolved(specifier: string, folder: string): string | undefined {
    if (isRelativeModule(specifier)) return this.#fileAt(posix.join(folder, specifier))
    const [, name, rest = ''] = /^((?:@[\w.-]+\/)?[\w.-]+)(\/.*)?$/.exec(specifier) ?? []
    if (name === undefined) return undefined
    for (let up = 0; up <= folder.split('/').length + MAX_PARENTS; up++) {
      const root = posix.join(folder, '../'.repeat(up), 'node_modules', name)
      const { exports } = this.#manifestOf(root) ?? {}
      const exported = exports == null ? `.${rest}` : exportedPath(exports, `.${rest}`)
      const found = exported === undefined ? undefined : this.#fileAt(posix.join(root, exported))
      if (found !== undefined) return found
    }
    return undefined
  }

  #fileAt(written: string): string | undefined {
    const path = written.replace(/\/$/, '')
    const main = text(this.#manifestOf(path)?.['main'])
    const ofMain = main === undefined ? [] : ENDINGS.map((ending) => posix.join(path, main + ending))
    const candidates = ENDINGS.map((ending) => path + ending).toSpliced(3, 0, ...ofMain)
    return candidates.find((one) => /\.(?:[cm]?js|json)$/.test(one) && this.#text(one) !== null)
  }

  #isEsModule(path: string): boolean {
    if (!path.endsWith('.js')) return path.endsWith('.mjs')
    for (let folder = posix.dirname(path); folder.includes('node_modules/'); folder = posix.dirname(folder)) {
      const manifest = this.#manifestOf(folder)
      if (manifest !== undefined) return manifest['type'] === 'module'
    }
    return false
  }

  #manifestOf(folder: string): Foreign | undefined {
    const content = this.#text(`${folder}/package.json`)
    return content !== null && isJson(content) ? record(JSON.parse(content)) : undefined
  }

  #text(path: string): string | null {
    return this.#texts.getOrInsertComputed(path, () => this.#files.ofPackage(path))
  }
}

/** Reads the field `exports` of a package. @param subpath such as `.` or `./sign`. */
function exportedPath(exports: unknown, subpath: string): string | undefined {
  const entries = Object.entries(record(exports))
  if (!entries.some(([key]) => key.startsWith('.'))) return subpath === '.' ? targetOf(exports) : undefined
  if (Object.hasOwn(record(exports), subpath)) return targetOf(record(exports)[subpath])
  for (const [key, target] of entries.toSorted(([a], [b]) => b.length - a.length)) {
    const [start = '', end] = key.split('*')
    if (end !== undefined && subpath.startsWith(start) && subpath.endsWith(end))
      return targetOf(target)?.replaceAll('*', subpath.slice(start.length, subpath.length - end.length))
  }
  return undefined
}

function targetOf(value: unknown): string | undefined {
  if (typeof value === 'string') return value
  const choices = Array.isArray(value)
    ? (value as unknown[])
    : Object.entries(record(value)).flatMap(([condition, one]) => (CONDITIONS.has(condition) ? [one] : []))
  return choices.map(targetOf).find((one) => one !== undefined)
}
