import { msg } from '../../messages/en/task.ts'
import type { Text } from '../../messages/message.ts'
import { nearest, show } from '../../suggest.ts'
import { exampleOf, GENERATED_EXAMPLES, parseGenerated, unquoted, wordsOf, type Generated } from './generated-values.ts'
import { EXPRESSIONS } from '../masking.ts'
import { parseDigest, type Digest, type SentPart } from './digest.ts'
import { fieldOwner } from './field-names.ts'
import { isJsonText } from './value-types.ts'

/**
 * Variables in text, replaced in each request:
 *
 *     {{users.id}}      a column of the data "users"          {{vars.host}}  {{env.TOKEN}}   the same in every request
 *     {{seq}}           the number of the iteration, 1, 2, …  {{int 1 5}}    a random whole number, both ends included
 *     {{uuid}}          a random UUID                          {{now}}  {{now iso}}  {{now s}}   the time of sending
 *     {{pick red "dark blue"}}   one of these values           {{string 8}}  {{string 8 a-z}}  {{digits 6}}   random characters
 *     {{words 500}}  {{words 200 800}}   random words, as a prompt       {{words 500 shared}}   always the same words
 *     {{date +1d yyyy-MM-dd}}    the time of sending plus a day; with two offsets a random time between them
 *     {{draw.customer}} a value of `draw`, the same in all requests of the iteration
 *     {{step.token}}    a value extracted by an earlier step of the same iteration; {{step.item.id}} a field of it
 *     {{json users}}    the whole row of a data file
 *     {{raw step.path}} in a URL or a body: any of the named values without escaping
 *     {{json step.id}}  in a JSON body: any of the named values; numbers, true, false, null, lists and objects stay what they are
 *     {{base64 users.name ":" step.token}}   named values and texts, joined and encoded; {{base64url …}} for URLs
 *     {{sha256 body}}  {{hmac-sha256 env.KEY (now s) body}}   hashes and signatures, see digest.ts
 *     {{pm token}}  {{pm "first name"}}   in a step with `postman`: a variable of code, inserted as Postman does it
 *     {{'{{'}}         literal braces, or any other text
 */
export type Variable = Named | Generated | Encoded | Hashed | SentPart | { kind: 'pm'; name: string }

type Hashed = Digest<TemplatePart>

/** `raw`: inserted into a URL or a body without escaping. `json`: inserted into a body as a JSON value. */
type Named = ({ kind: 'data'; data: string; column: string } | { kind: 'vars' | 'env' | 'step'; name: string }) & {
  raw?: true
  json?: true
}

export interface Encoded {
  /** `base64url`: with `-` and `_`, and without padding (RFC 4648 §5). */
  kind: 'base64' | 'base64url'
  parts: (string | Named)[]
}

/** Literal text or a variable. */
export type TemplatePart = string | Variable

export type ParsedTemplate = { ok: true; parts: TemplatePart[] } | { ok: false; message: Text; hint: Text }

/** The variable names that are valid in a task. */
export interface KnownNames {
  vars: readonly string[]
  /** Null: the values come from elsewhere, and any name is valid. */
  env: readonly string[] | null
  /** Columns of each data source; null if they are not known yet. */
  data: Readonly<Record<string, readonly string[] | null>>
  /** Names extracted by earlier steps; default: none. */
  step?: readonly string[]
  /** Names that earlier steps extract only on some paths through the flow; default: none. */
  maybe?: readonly string[]
  /** Any name of an extracted value is valid. */
  hasAnyStep?: boolean
}

/** The values of `draw` are treated as columns of a data source with this name. */
export const DRAWN = 'draw'

/** In `vars`: a value that is generated once for each run. */
export const ONCE: RegExp = /\{\{\s*once\s([^{}]+)\}\}/g

/** The column of `{{json users}}`. */
export const WHOLE_ROW = ''

type ParsedVariable = { ok: true; part: TemplatePart } | { ok: false; message: Text; hint: Text }

const EXPRESSION = new RegExp(EXPRESSIONS.source, 'y')
const MAX_VARIABLES = 100
const LITERAL = msg('variable.literalBraces')

export function hasVariables(text: string): boolean {
  return text.includes('{{')
}

/** Escapes the braces of a text, so that it is sent as it is. */
export function literally(text: string): string {
  return text.replaceAll('{{', "{{'{{'}}")
}

/** Like {@link literally}, for a value of `vars`, which keeps its {@link ONCE}. */
export function literalVar(text: string): string {
  return text.replace(EXPRESSIONS, (braces) => (braces.search(ONCE) === 0 ? braces : literally(braces)))
}

/** Parses a text with variables. Without `known` only the syntax is checked, and any name is accepted. */
export function parseTemplate(text: string, known?: KnownNames): ParsedTemplate {
  const parts: TemplatePart[] = []
  let from = 0
  for (let at = text.indexOf('{{'); at !== -1; at = text.indexOf('{{', from)) {
    EXPRESSION.lastIndex = at
    const match = EXPRESSION.exec(text)
    if (match === null) return { ok: false, ...unclosed(text, at) }
    const parsed = parseVariable((match[1] ?? '').trim(), known)
    if (!parsed.ok) return parsed
    if (at > from) parts.push(text.slice(from, at))
    parts.push(parsed.part)
    from = EXPRESSION.lastIndex
    if (parts.length > MAX_VARIABLES * 2)
      return { ok: false, message: msg('variable.tooMany', { most: MAX_VARIABLES }), hint: msg('variable.useFewer') }
  }
  if (from < text.length) parts.push(text.slice(from))
  return { ok: true, parts: joined(parts) }
}

/** The variables in a text that has already been validated. For `{{base64 …}}` and hashes, those inside. */
export function variablesOf(text: string): Exclude<Variable, Encoded | Hashed>[] {
  const parsed = hasVariables(text) ? parseTemplate(text) : null
  return parsed?.ok === true ? variablesIn(parsed.parts) : []
}

/** Like {@link variablesOf}, for a parsed text. */
export function variablesIn(parts: readonly TemplatePart[]): Exclude<Variable, Encoded | Hashed>[] {
  return parts.flatMap((part) => (typeof part === 'string' ? [] : 'parts' in part ? variablesIn(part.parts) : [part]))
}

function parseVariable(text: string, known: KnownNames | undefined): ParsedVariable {
  if (/^(?:'[^']*'|"[^"]*")$/.test(text)) return { ok: true, part: text.slice(1, -1) }
  if (text === '')
    return { ok: false, message: msg('variable.empty'), hint: msg('variable.writeExample', { braces: LITERAL }) }
  const written = wordsOf(text)
  const words = written.map(unquoted)
  const [word = ''] = words
  if (word === 'base64' || word === 'base64url') return parseEncoded(word, written.slice(1), known)
  const texts = word === 'pick' ? words.filter((one, i) => one !== written[i] && isJsonText(one)) : []
  if (texts.length > 0) return { ok: true, part: { kind: 'pick', values: words.slice(1), texts } }
  if (word === 'pm' && words.length === 2) return { ok: true, part: { kind: 'pm', name: words[1]! } }
  if (word === 'raw' || word === 'json') return parseInserted(word, words[1], words.length, known)
  return (
    parseDigest(text, (inner) => parseVariable(inner, known)) ??
    parseGenerated(words) ??
    (words.length === 1
      ? parseName(word, known)
      : {
          ok: false,
          message: msg('variable.invalid', { value: show(text) }),
          hint: suggestion(exampleOf(word) ?? word, known),
        })
  )
}

/** Parses `{{raw name}}` or `{{json name}}`. */
function parseInserted(
  how: 'raw' | 'json',
  name: string | undefined,
  words: number,
  known: KnownNames | undefined,
): ParsedVariable {
  if (how === 'json' && words === 2 && isDataFile(name!, known))
    return { ok: true, part: { kind: 'data', data: name!, column: WHOLE_ROW, json: true } }
  if (name === undefined || words !== 2 || !name.includes('.'))
    return how === 'raw'
      ? { ok: false, message: msg('variable.rawInvalid'), hint: msg('variable.rawExample') }
      : { ok: false, message: msg('variable.jsonInvalid'), hint: msg('variable.jsonExample') }
  const parsed = parseName(name, known)
  return parsed.ok && typeof parsed.part === 'object'
    ? { ok: true, part: { ...parsed.part, [how]: true } as Named }
    : parsed
}

function isDataFile(name: string, known: KnownNames | undefined): boolean {
  if (/\.|^(?:vars|env|step|draw|int|now|seq|uuid)$/.test(name)) return false
  return known === undefined || Object.hasOwn(known.data, name)
}

/** @param words names of values, and texts in quotes. */
function parseEncoded(kind: Encoded['kind'], words: readonly string[], known: KnownNames | undefined): ParsedVariable {
  const parts: Encoded['parts'] = []
  for (const word of words) {
    if (unquoted(word) !== word) {
      parts.push(unquoted(word))
      continue
    }
    if (!word.includes('.'))
      return { ok: false, message: msg('variable.encodedInvalid', { word }), hint: msg('variable.encodedExample') }
    const parsed = parseName(word, known)
    if (!parsed.ok) return parsed
    parts.push(parsed.part as Named)
  }
  return parts.length === 0
    ? {
        ok: false,
        message: msg('variable.encodedEmpty', { variable: `{{${kind}}}` }),
        hint: msg('variable.encodedExample'),
      }
    : { ok: true, part: { kind, parts } }
}

function parseName(word: string, known: KnownNames | undefined): ParsedVariable {
  const dot = word.indexOf('.')
  const [group, name] = dot === -1 ? [word, ''] : [word.slice(0, dot), word.slice(dot + 1)]
  if (group === '' || name === '')
    return { ok: false, message: msg('variable.unknown', { name: show(word) }), hint: suggestion(word, known) }
  if (group === 'vars' || group === 'env') {
    const names = known?.[group] ?? null
    if (names === null || names.includes(name)) return { ok: true, part: { kind: group, name } }
    return {
      ok: false,
      message: group === 'vars' ? msg('variable.varMissing', { name }) : msg('variable.envMissing', { name }),
      hint: group === 'vars' ? suggestion(word, known, msg('variable.addVar', { name })) : envHint(name, known),
    }
  }
  if (group === 'step') return parseExtracted(name, known)
  if (known === undefined) return { ok: true, part: { kind: 'data', data: group, column: name } }
  if (group === DRAWN && known.data[DRAWN]?.includes(name) !== true && known.data[DRAWN] !== null)
    return {
      ok: false,
      message: msg('variable.drawMissing', { name }),
      hint: suggestion(word, known, msg('variable.addDraw', { name })),
    }
  if (!Object.hasOwn(known.data, group))
    return { ok: false, message: msg('variable.dataUnknown', { name: group }), hint: suggestion(word, known) }
  const columns = known.data[group] ?? null
  if (columns === null || columns.includes(name)) return { ok: true, part: { kind: 'data', data: group, column: name } }
  return {
    ok: false,
    message: msg('variable.columnUnknown', { data: group, column: name }),
    hint: suggestion(word, known),
  }
}

/** @param whole the name of an extracted value, or of one of its fields. */
function parseExtracted(whole: string, known: KnownNames | undefined): ParsedVariable {
  const name = whole.split('.').includes('') ? whole : fieldOwner(whole)
  if (known === undefined || known.hasAnyStep === true || known.step?.includes(name) === true)
    return { ok: true, part: { kind: 'step', name: whole } }
  if (known.maybe?.includes(name) === true)
    return { ok: false, message: msg('variable.maybeMissing', { name }), hint: msg('variable.extractAlways', { name }) }
  return {
    ok: false,
    message: msg('variable.notExtracted', { name }),
    hint: suggestion(`step.${name}`, known, msg('variable.addExtract', { name })),
  }
}

/**
 * Suggests the variable that was probably meant. If none is similar, returns `otherwise` or the list of known
 * variables.
 */
function suggestion(word: string, known: KnownNames | undefined, otherwise?: Text): Text {
  const names = namesOf(known)
  const near = nearest(word, names)
  if (near !== null) return msg('hint.didYouMeanValue', { value: `{{${near}}}` })
  return otherwise ?? msg('variable.known', { names: names.slice(0, 12).join(', '), braces: LITERAL })
}

/** A variable that is not set is more likely than a typing error, also if another one has a similar name. */
function envHint(name: string, known: KnownNames | undefined): Text {
  const first = msg('variable.addEnv', { name })
  const second = suggestion(`env.${name}`, known, first)
  return second === first ? first : msg('text.sentences', { first, second })
}

function namesOf(known: KnownNames | undefined): string[] {
  if (known === undefined) return GENERATED_EXAMPLES
  const data = Object.entries(known.data).flatMap(([name, columns]) =>
    (columns ?? []).map((column) => `${name}.${column}`),
  )
  return [
    ...data,
    ...(known.step ?? []).map((name) => `step.${name}`),
    ...known.vars.map((name) => `vars.${name}`),
    ...(known.env ?? []).map((name) => `env.${name}`),
    ...GENERATED_EXAMPLES,
  ]
}

function unclosed(text: string, at: number): { message: Text; hint: Text } {
  const end = text.indexOf('}}', at)
  const quote = end === -1 ? -1 : openQuote(text.slice(at, end))
  if (quote >= 0)
    return { message: msg('variable.quotesOpen', { position: at + quote + 1 }), hint: msg('variable.closeQuotes') }
  if (end === -1)
    return {
      message: msg('variable.bracesOpen', { position: at + 1 }),
      hint: msg('variable.example', { braces: LITERAL }),
    }
  return { message: msg('variable.invalid', { value: show(text.slice(at, end + 2)) }), hint: LITERAL }
}

/** Position of a quote that is not closed; −1: there is none. */
function openQuote(text: string): number {
  return text.replace(/'[^']*'|"[^"]*"/g, (quoted) => ' '.repeat(quoted.length)).search(/['"]/)
}

/** Joins adjacent literals. */
function joined(parts: TemplatePart[]): TemplatePart[] {
  return parts.reduce<TemplatePart[]>((list, part) => {
    const last = list.at(-1)
    if (typeof part === 'string' && typeof last === 'string') list[list.length - 1] = last + part
    else list.push(part)
    return list
  }, [])
}
