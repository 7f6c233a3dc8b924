import { decodeHTML } from 'entities'
import { jsonList, jsonMatches, markupMatches, matchesBetween, regexMatches } from './matches.ts'
import type { Vars } from './vars.ts'
import { ofEach } from '../../../../shared/records.ts'
import { latestSample } from './sample-objects.ts'
import type { Thread } from './thread.ts'
import { Unsupported } from '../../../java/runtime/errors.ts'

/** JMeter's extractors, with all the variables that they set. As code, they keep their order among the scripts. */

interface Settings {
  /** From 1, which is the default. 0 takes a random match, and −1 all. */
  match?: number
  /** The value if nothing is found. */
  otherwise?: string
  /** The text to search instead of the body. */
  from?: string | null
  /** For a regular expression. Default: `$1$`. */
  template?: string
  /** For JSON: `NAME_ALL` gets all matches. */
  joins?: boolean
  /** For JSON: the items of a list are the matches, as in JMESPath. */
  splits?: boolean
  /** JMeter goes on to search the responses of redirects, which a step does not keep. */
  inRedirects?: boolean
  /** For XPath. */
  isHtml?: boolean
}

interface Match {
  value: string
  groups?: (string | null)[]
}

const EXTRACTORS: Record<string, (thread: Thread, ...given: never[]) => void> = {
  extractRegex(thread: Thread, name: string, pattern: string, settings: Settings = {}): void {
    const { match = 1, template = '$1$' } = settings
    const matches = regexMatches(pattern, textOf(thread, settings), match > 0 ? match : Infinity).map((groups) => ({
      value: template.replace(/\$(\d+)\$/g, (_, group: string) => groups[Number(group)] ?? 'null'),
      groups,
    }))
    storeMatches(thread, name, matches, settings)
  },
  extractBetween: (thread: Thread, name: string, left: string, right: string, settings: Settings = {}): void =>
    storeMatches(thread, name, plain(matchesBetween(left, right, textOf(thread, settings))), settings),
  extractHtml: (thread: Thread, name: string, selector: string, settings: Settings = {}): void =>
    storeMatches(thread, name, plain(markupMatches(selector, textOf(thread, settings), true)), settings),
  extractXPath: (thread: Thread, name: string, selector: string, settings: Settings = {}): void =>
    storeNodes(
      thread.vars,
      name,
      markupMatches(selector, textOf(thread, settings), settings.isHtml === true),
      settings,
    ),
  extractJson: (thread: Thread, name: string, path: string, settings: Settings = {}): void =>
    storeJson(thread.vars, name, path, textOf(thread, settings), settings),
  /** The plugin's extractor gives a list as JSON, and also numbers its items. */
  extractJsonPath(thread: Thread, name: string, path: string, settings: Settings = {}): void {
    const [text, isMany] = [textOf(thread, settings), /[*?:,]|\.\./.test(path)]
    const value = isMany ? jsonList(path, text) : jsonMatches(path, text)[0]
    const isList = value?.startsWith('[') ?? true
    if (isList) storeJson(thread.vars, name, '$[*]', value ?? '[]', { match: -1 })
    thread.vars.put(name, value === undefined || value === '[]' ? (settings.otherwise ?? '') : (value ?? 'null'))
  },
}

export const EXTRACTOR_CALLS = {
  ...ofEach(
    EXTRACTORS,
    (extract) =>
      (thread: Thread, ...given: never[]) =>
        thread.isIgnoring || extract(thread, ...given),
  ),
  unescapedBody: (thread: Thread): string => decodeHTML(latestSample(thread).text),
}

function textOf(thread: Thread, { from }: Settings): string {
  return from === undefined ? latestSample(thread).text : (from ?? '')
}

function plain(values: readonly string[]): Match[] {
  return values.map((value) => ({ value }))
}

function storeMatches(
  { vars, user, context }: Thread,
  name: string,
  matches: readonly Match[],
  settings: Settings,
): void {
  const { match = 1, otherwise, inRedirects = false } = settings
  if (inRedirects && user.variables.iteration.redirects > 0 && (match < 1 || matches.length < match))
    context.caught(new Unsupported(`extracting ${name} from the response of a redirect`))
  if (otherwise !== undefined) vars.put(name, otherwise)
  removeMatches(vars, name)
  removeGroups(vars, name)
  if (match < 0) vars.put(`${name}_matchNr`, String(matches.length))
  for (const [i, { value, groups }] of selected(matches, match).entries()) {
    const variable = match < 0 ? `${name}_${i + 1}` : name
    vars.put(variable, own(value))
    if (groups === undefined) continue
    vars.put(`${variable}_g`, String(groups.length - 1))
    for (const [group, text] of groups.entries()) vars.put(`${variable}_g${group}`, text && own(text))
  }
}

function storeNodes(vars: Vars, name: string, nodes: readonly string[], { match = 1, otherwise = '' }: Settings): void {
  const values = selected(nodes, match).map(own)
  removeMatches(vars, name)
  vars.put(name, values[0] ?? otherwise)
  vars.put(`${name}_matchNr`, String(values.length))
  for (const [i, value] of values.entries()) vars.put(`${name}_${i + 1}`, value)
}

function storeJson(vars: Vars, name: string, path: string, text: string, settings: Settings): void {
  const { match = 1, otherwise = '', joins = false, splits = false } = settings
  vars.remove(`${name}_matchNr`)
  for (let i = 1; vars.remove(`${name}_${i}`) !== null;) i++
  if (text.trim() === '') return vars.put(name, otherwise)
  const found = jsonMatches(path, text)
  const isList = splits && found.length === 1 && found[0]?.startsWith('[') === true
  const values = (isList ? jsonMatches('$[*]', found[0]!) : found).map((value) => value ?? otherwise)
  if (match !== 0 || splits || values.length === 0) vars.put(`${name}_matchNr`, String(values.length))
  // A single value is taken whatever its number should be.
  if (match >= 0) return vars.put(name, (values.length === 1 ? values : selected(values, match))[0] ?? otherwise)
  if (values.length === 0) vars.put(name, otherwise)
  for (const [i, value] of values.entries()) vars.put(`${name}_${i + 1}`, value)
  if (joins) vars.put(`${name}_ALL`, values.join(','))
}

function selected<T>(matches: readonly T[], match: number): readonly T[] {
  const at = match === 0 ? Math.floor(Math.random() * matches.length) : match - 1
  return match < 0 ? matches : matches.slice(at, at + 1)
}

function removeMatches(vars: Vars, name: string): void {
  for (let i = Number(vars.remove(`${name}_matchNr`)); i > 0; i--) {
    vars.remove(`${name}_${i}`)
    removeGroups(vars, `${name}_${i}`)
  }
}

function removeGroups(vars: Vars, name: string): void {
  for (let i = Number(vars.remove(`${name}_g`) ?? -1); i >= 0; i--) vars.remove(`${name}_g${i}`)
}

/** A substring would keep the whole body in memory. */
function own(text: string): string {
  return Buffer.from(text).toString()
}
