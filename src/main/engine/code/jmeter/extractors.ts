import { decodeHTML } from 'entities'
import { jsonMatches, jsonTexts, markupMatches, matchesBetween, regexMatches } from './matches.ts'
import type { Vars } from './vars.ts'
import { ofEach } from '../../../../shared/records.ts'
import { latestSample, resultObject } from './sample-objects.ts'
import type { Sample } from './sample.ts'
import type { Thread } from './thread.ts'
import { Unsupported } from '../../../java/runtime/errors.ts'

/** JMeter's extractors, with all the variables that they set. As code, they keep their order among the scripts. */

interface Settings {
  /** From 1, which is the default. 0 takes a random match, and −1 all. */
  match?: number
  /** The value if nothing is found. */
  otherwise?: string
  /** The text to search instead of the body, or those of several samples. */
  from?: string | null | string[]
  /** For a regular expression. Default: `$1$`. */
  template?: string
  /** For JSON: `NAME_ALL` gets all matches. */
  joins?: boolean
  /** For JSON: the items of a list are the matches, as in JMESPath. */
  splits?: boolean
  /** Only in tasks that an earlier release has imported, whose `from` lacks the responses of redirects. */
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
    const find = (text: string): (string | null)[][] => regexMatches(pattern, text, match > 0 ? match : Infinity)
    const matches = textsOf(thread, settings)
      .flatMap(find)
      .map((groups) => ({
        value: template.replace(/\$(\d+)\$/g, (_, group: string) => groups[Number(group)] ?? 'null'),
        groups,
      }))
    storeMatches(thread, name, matches, settings)
  },
  extractBetween: (thread: Thread, name: string, left: string, right: string, settings: Settings = {}): void =>
    storeFound(thread, name, (text) => matchesBetween(left, right, text), settings),
  extractHtml: (thread: Thread, name: string, selector: string, settings: Settings = {}): void =>
    storeFound(thread, name, (text) => markupMatches(selector, text, true), settings),
  extractXPath(thread: Thread, name: string, selector: string, settings: Settings = {}): void {
    const { match = 1, isHtml = false, otherwise = '' } = settings
    // The match is chosen within each sample.
    const nodes = textsOf(thread, settings).flatMap((text) => selected(markupMatches(selector, text, isHtml), match))
    storeNodes(thread.vars, name, nodes.map(own), otherwise)
  },
  extractJson: (thread: Thread, name: string, path: string, settings: Settings = {}): void =>
    storeJson(thread.vars, name, path, textsOf(thread, settings), settings),
  /** The plugin's extractor gives a list as JSON, and also numbers its items. */
  extractJsonPath(thread: Thread, name: string, path: string, settings: Settings = {}): void {
    const [text, isMany] = [textsOf(thread, settings)[0] ?? '', /[*?:,]|\.\./.test(path)]
    const value = isMany ? `[${jsonTexts(path, text).join(',')}]` : jsonMatches(path, text)[0]
    const isList = value?.startsWith('[') ?? true
    if (isList) storeJson(thread.vars, name, '$[*]', [value ?? '[]'], { match: -1 })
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
  unescapedBody: (thread: Thread, of = resultOf(thread, latestSample(thread))): string =>
    decodeHTML(of.getResponseDataAsString() as string),
  subSamples: (thread: Thread): Result[] => latestSample(thread).subSamples.map((one) => resultOf(thread, one)),
  /** The main sample comes first. It has the last response, which is so listed twice. */
  allSamples: (thread: Thread): Result[] =>
    [latestSample(thread), ...latestSample(thread).subSamples].map((one) => resultOf(thread, one)),
}

type Result = ReturnType<typeof resultObject>

function resultOf(thread: Thread, sample: Sample): Result {
  return resultObject({ thread, sample: () => sample })
}

function textsOf(thread: Thread, { from }: Settings): string[] {
  return [from === undefined ? latestSample(thread).text : (from ?? '')].flat()
}

function storeFound(thread: Thread, name: string, find: (text: string) => readonly string[], settings: Settings): void {
  const matches = textsOf(thread, settings).flatMap((text) => find(text).map((value) => ({ value })))
  storeMatches(thread, name, matches, settings)
}

function storeMatches(
  { vars, user, context }: Thread,
  name: string,
  matches: readonly Match[],
  settings: Settings,
): void {
  const { match = 1, otherwise, inRedirects = false } = settings
  if (inRedirects && user.variables.flight.redirects > 0 && (match < 1 || matches.length < match))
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

function storeNodes(vars: Vars, name: string, values: readonly string[], otherwise: string): void {
  removeMatches(vars, name)
  vars.put(name, values[0] ?? otherwise)
  vars.put(`${name}_matchNr`, String(values.length))
  for (const [i, value] of values.entries()) vars.put(`${name}_${i + 1}`, value)
}

function storeJson(vars: Vars, name: string, path: string, texts: readonly string[], settings: Settings): void {
  const { match = 1, otherwise = '', joins = false, splits = false } = settings
  vars.remove(`${name}_matchNr`)
  for (let i = 1; vars.remove(`${name}_${i}`) !== null;) i++
  if (texts.every((text) => text.trim() === '')) return vars.put(name, otherwise)
  const values = texts.flatMap((text) => {
    const found = jsonMatches(path, text)
    const isList = splits && found.length === 1 && found[0]?.startsWith('[') === true
    return (isList ? jsonMatches('$[*]', found[0]!) : found).map((value) => value ?? otherwise)
  })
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
