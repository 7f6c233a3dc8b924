import { posix } from 'node:path'
import { parse, tokenizer, tokTypes } from 'acorn'
import { decodeText } from '../../../../shared/text-encoding.ts'
import type { ImportNotes } from '../../common/notes.ts'
import type { CollectionFiles } from '../reader.ts'
import { pathIn } from './environments.ts'
import { sectionsOf, settingOf, type HttpScript, type Section, type Statement } from './sections.ts'

/** An .http file with the files that it imports, and the tool that it is written for. */

/** `plain`: it has only what REST Client and Visual Studio know. */
export type Dialect = 'httpyac' | 'jetbrains' | 'plain'

export interface HttpDocument {
  /** In the order in which their variables are defined. */
  sections: readonly Section[]
  /** Those of the opened file. The others are sent only if these refer to them. */
  own: readonly Section[]
  dialect: Dialect
  named: ReadonlyMap<string, Section>
  scripts: readonly HttpScript[]
  /** The variables that scripts set. */
  scripted: ReadonlySet<string>
}

export const IN_TEMPLATE = /\{\{((?:[^{}\n]|\{[^{}\n]*\})+?)\}\}/g
const OF_HTTPYAC = /^(?:ref|forceRef|import|loop|sleep|disabled|noRejectUnauthorized|injectVariables)$/
const OF_JETBRAINS = /\{\{\s*\$(?:uuid|random\.|isoTimestamp|env\.|auth\.)/
const SETS = /\.set\(\s*(["'`])([^"'`]+)\1|(?:\bexports|\$global)(?:\.([\w$]+)|\[["']([^"']+)["']\])\s*=(?!=)/g

export function readHttpDocument(files: CollectionFiles, path: string, notes: ImportNotes): HttpDocument {
  const seen = new Set([path])
  const withImports = (sections: readonly Section[]): Section[] => {
    const imported = sections.flatMap((section) =>
      section.settings.flatMap(({ name, value }) => {
        const file = pathIn(posix.dirname(section.file), value)
        if (name !== 'import' || seen.has(file)) return []
        seen.add(file)
        return withImports(sectionsOf(namedText(files, section, value, notes) ?? '', file))
      }),
    )
    return [...imported, ...sections]
  }
  const own = sectionsOf(files.text(path) ?? '', path)
  const all = withImports(own)
  const scripts = all.flatMap((section) =>
    [...section.before, ...section.after].filter(isHttpScript).map((script) => {
      if (script.file !== undefined) script.text = namedText(files, section, script.file, notes) ?? ''
      return script
    }),
  )
  const dialect = dialectOf(all, scripts)
  // httpyac executes the sections that have neither a request nor a name before all others.
  const sections = dialect === 'httpyac' ? [...all.filter(isGlobal), ...all.filter((one) => !isGlobal(one))] : all
  const names = scripts.flatMap(({ text }) =>
    [...text.matchAll(SETS)].map((found) => found[2] ?? found[3] ?? found[4]!),
  )
  return { sections, own, dialect, named: namedIn(all, dialect), scripts, scripted: new Set(names) }
}

/** A file that a section names. Null if it cannot be read, which is reported. */
export function namedBytes(files: CollectionFiles, { file }: Section, path: string, notes: ImportNotes): Buffer | null {
  try {
    return Buffer.from(files.named(pathIn(posix.dirname(file), path)))
  } catch (error) {
    notes.skip(path, 'unreadable', { why: (error as Error).message })
    return null
  }
}

export function namedText(files: CollectionFiles, section: Section, path: string, notes: ImportNotes): string | null {
  const bytes = namedBytes(files, section, path, notes)
  return bytes && decodeText(bytes, path)
}

export function isHttpScript(statement: Statement): statement is HttpScript {
  return statement.kind === 'jetbrains' || statement.kind === 'httpyac'
}

export function isGlobal(section: Section): boolean {
  return section.request === null && section.title === '' && settingOf(section, 'name') === undefined
}

/** In httpyac, the title is a name too, and the variable of `log in` is `logIn`. */
function namedIn(sections: readonly Section[], dialect: Dialect): Map<string, Section> {
  const named = new Map<string, Section>()
  for (const section of sections) {
    const name = settingOf(section, 'name') ?? (dialect === 'httpyac' ? section.title : '')
    for (const one of [name, responseVariable(name)]) if (one !== '' && !named.has(one)) named.set(one, section)
  }
  return named
}

export function responseVariable(name: string): string {
  return name.replace(/\s/g, '-').replace(/-./g, (one) => one[1]!.toUpperCase())
}

function dialectOf(sections: readonly Section[], scripts: readonly HttpScript[]): Dialect {
  const statements = sections.flatMap(({ before, after }) => [...before, ...after])
  const texts = [
    ...statements.flatMap((one) => (one.kind === 'variable' ? one.value : [])),
    ...sections.flatMap(({ request }) => (request ? [request.url, ...request.headers.flat(), ...request.body] : [])),
  ].join('\n')
  const names = new Set(sections.flatMap((section) => responseVariable(settingOf(section, 'name') ?? '') || []))
  const hasScripts = scripts.length > 0
  const isOfHttpyac = (template: string): boolean => {
    const [, name] = /^([\w$]+)[.[](?!response\.|request\.)/.exec(template) ?? []
    if (name !== undefined && !hasScripts && (names.has(name) || name === 'response')) return true
    return /^[^$].*\(/.test(template) && !/\.(?:response|request)\./.test(template) && isExpression(template)
  }
  if (
    statements.some((one) => one.kind === 'httpyac' || one.kind === 'assertion' || ('isLazy' in one && one.isLazy)) ||
    sections.some(
      ({ settings, request }) => settings.some(({ name }) => OF_HTTPYAC.test(name)) || request?.spread[0],
    ) ||
    [...texts.matchAll(IN_TEMPLATE)].some(([, template]) => isOfHttpyac(template!.trim()))
  )
    return 'httpyac'
  return hasScripts || OF_JETBRAINS.test(texts) ? 'jetbrains' : 'plain'
}

export function isExpression(text: string): boolean {
  try {
    return parse(`(${text}\n)`, { ecmaVersion: 'latest', allowAwaitOutsideFunction: true }).body.length === 1
  } catch {
    return false
  }
}

/** The words with which code may name a variable: its identifiers, and its texts and members. */
export function wordsOfCode(code: string): { names: Set<string>; quoted: Set<string> } {
  const [names, quoted] = [new Set<string>(), new Set<string>()]
  try {
    let isMember = false
    for (const { type, start, end } of tokenizer(code, { ecmaVersion: 'latest' })) {
      const text = code.slice(start, end)
      if (type === tokTypes.name && !isMember) names.add(text)
      else if (type === tokTypes.string || type === tokTypes.template) quoted.add(text.replace(/^["']|["']$/g, ''))
      else if (code.endsWith('$global.', start)) quoted.add(text)
      isMember = type === tokTypes.dot || type === tokTypes.questionDot
    }
  } catch {
    // The run reports the syntax error with its line.
  }
  return { names, quoted }
}
