import { isBuiltin } from 'node:module'
import { msg } from '../../../../shared/messages/en/imports.ts'
import { BRUNO_LIBRARIES } from '../../../../shared/task/bruno-plan.ts'
import { CODE_MODULES, findCodeModule, isRelativeModule } from '../../../../shared/task/code-modules.ts'
import { decodeText, isEncodingProblem } from '../../../../shared/text-encoding.ts'
import { AppError } from '../../../../shared/errors.ts'
import type { ImportNotes } from '../../common/notes.ts'
import { withoutComments } from '../../postman/missing-api.ts'
import type { CollectionFiles } from '../reader.ts'
import type { Level, Request, Script } from './model.ts'
import { BrunoPackages } from './packages.ts'
import { NO_REDIRECTS } from './request.ts'

/**
 * Makes a module of each file with scripts, and of the files that they require. Each script stays in the lines that it has
 * in its file, so that errors name those. What the adapter lacks is named.
 */

const LITERAL = String.raw`\s*(["'\x60])([^"'\x60$\n]+)\1\s*`
/** `bru.cwd()` is the folder of the collection. */
const REQUIRE =
  /(?<![\w$.])require\s*\(\s*(bru\.cwd\(\)\s*\+\s*)?(?:["'`](\$\{bru\.cwd\(\)\})?([^"'`$\n]+)["'`]\s*\))?/g
const SETTING = new RegExp(String.raw`\.set(?:Env|GlobalEnv|Collection)?Var\s*\((?:${LITERAL},)?`, 'g')
const CALLING = new RegExp(String.raw`\.runRequest\s*\((?:${LITERAL}\))?`, 'g')
const MISSING = new RegExp(
  [
    String.raw`bru\.utils\.minifyXml|bru\.runner\.iterationData\.(?:set|unset)`,
    String.raw`bru\.cookies\.(?:idx|indexOf|find|filter|each|map|reduce|toJSON)`,
    String.raw`req\.headerList|res\.jq`,
    String.raw`axios\.(?:create|defaults|interceptors|all)|uuid\.(?!v4)(?:v\d|validate)|jwt\.(?:sign|verify|decode)`,
    String.raw`(?:paramsSerializer|transformRequest|transformResponse)(?=\s*[:,}])|fetch(?=\s*\()`,
  ]
    .map((one) => String.raw`(?<![\w$.])(?:${one})\b`)
    .join('|'),
  'g',
)

/** These only change how requests are sent. */
const IGNORED = /(?<![\w$.])(?:req\.set(?:MaxRedirects|Timeout)\b|https?Agent(?=\s*[:,}]))/g

export class BrunoScripts {
  readonly packages: BrunoPackages
  readonly modules: Record<string, string> = {}
  /** The variables that they set. */
  readonly setNames = new Set<string>()
  /** The paths that they give to `bru.runRequest`. */
  readonly called = new Set<string>()
  setsAnyName = false
  callsAnyRequest = false
  count = 0
  readonly #files: CollectionFiles
  readonly #notes: ImportNotes

  constructor(files: CollectionFiles, notes: ImportNotes) {
    this.packages = new BrunoPackages(files)
    this.#files = files
    this.#notes = notes
  }

  add(level: Level | Request): void {
    const { path } = level
    const scripts = Object.entries(level.scripts).toSorted(([, a], [, b]) => a.line - b.line)
    if (scripts.length === 0 || Object.hasOwn(this.modules, path)) return
    const lines: string[] = ['']
    for (const [kind, { text, line }] of scripts) {
      const head = `exports.${kind} = function () { with (this) return ${/\b(?:await|async|then|Promise)\b/.test(text) ? 'async ' : ''}function () {`
      while (lines.length < line - 1) lines.push('')
      lines.push(`${lines.pop()!}${head}`, ...text.split('\n'), '} }; ')
    }
    this.modules[path] = lines.map((line) => line.replace(/^\} \}; $/, '} }')).join('\n')
    this.count += scripts.length
    for (const [kind, script] of scripts) {
      const isApplied = kind === 'before' && 'url' in level
      this.#examine({ ...script, text: isApplied ? script.text.replace(NO_REDIRECTS, '') : script.text }, path, '')
    }
  }

  /** For the expressions of `assert` and `vars`, whose lines are not known. */
  examineExpression(expression: string, path: string): void {
    for (const [name] of expression.matchAll(MISSING)) this.#notes.skip(`${path}: ${name}`, 'missing-api')
    this.#findSettings(expression)
  }

  /** @param from the module against which paths are resolved; empty for the folder of the collection. */
  #examine({ text, line: first }: Script, path: string, from: string): void {
    const code = withoutComments(text)
    const noted = new Set<string>()
    const at = (name: string, index: number) =>
      msg('postman.line', { name, place: path, line: first + code.slice(0, index).split('\n').length - 1 })
    for (const { 0: name, index } of code.matchAll(MISSING)) {
      const isDeclared = new RegExp(`(?:const|let|var|function)\\s+${/^(?:jwt|fetch)\b/.exec(name)?.[0]}\\b`).test(code)
      if (!noted.has(name) && !isDeclared) this.#notes.skip(at(name, index), 'missing-api')
      noted.add(name)
    }
    for (const { 0: name, index } of code.matchAll(IGNORED)) this.#notes.skip(at(name, index), 'unread-setting')
    for (const { 1: joined, 2: inserted, 3: name, index } of code.matchAll(REQUIRE)) {
      const place = {
        what: at(name === undefined ? 'require(…)' : `require('${name}')`, index),
        gap: 'verdict',
      } as const
      const isOfCollection = (joined ?? inserted) !== undefined
      if (name !== undefined && (isOfCollection || isRelativeModule(name))) {
        const why = this.#addFile(isOfCollection ? `.${name}` : name, isOfCollection ? '' : from)
        if (why !== null) this.#notes.skip(place, 'unreadable', { why })
      } else if (name === undefined || (isBuiltin(name) && !isLibrary(name))) this.#notes.skip(place, 'missing-api')
      else if (!isLibrary(name)) {
        const why = this.packages.add(name)
        if (why !== null) this.#notes.skip(place, 'package', { why })
      }
    }
    this.#findSettings(code)
    for (const [, , called] of code.matchAll(CALLING))
      if (called === undefined) this.callsAnyRequest = true
      else this.called.add(called)
  }

  #findSettings(code: string): void {
    for (const [, , name] of code.matchAll(SETTING))
      if (name === undefined) this.setsAnyName = true
      else this.setNames.add(name)
  }

  /** Returns why the file cannot be read, or null. */
  #addFile(specifier: string, from: string): string | null {
    let [content, why] = ['', '']
    const name = findCodeModule(specifier, from, (one) => {
      if (!/\.(?:c?js|json)$/.test(one)) return false
      try {
        content = decodeText(this.#files.named(one), one).replace(/\r\n?/g, '\n')
        return true
      } catch (error) {
        if (error instanceof AppError && isEncodingProblem(error)) throw error
        why ||= (error as Error).message
        return false
      }
    })
    if (name === undefined) return why
    if (Object.hasOwn(this.modules, name)) return null
    const body = name.endsWith('.json') ? `module.exports = ${content}` : content
    this.modules[name] =
      `module.exports = function () { with (this) return function (module, exports, require) {${body}\n} }`
    if (!name.endsWith('.json')) this.#examine({ text: content, line: 1 }, name, name)
    return null
  }
}

function isLibrary(name: string): boolean {
  return [...CODE_MODULES, ...BRUNO_LIBRARIES].some((one) => one === name.replace(/^node:/, ''))
}
