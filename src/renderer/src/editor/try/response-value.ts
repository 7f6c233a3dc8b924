import { MASK } from '../../../../shared/task/masking.ts'
import { formatExtraction } from '../../../../shared/task/expressions/extraction.ts'
import { jsonCheck, type CheckRow } from '../checks/check-form.ts'
import type { Pair } from '../fields/pairs.ts'
import type { ExtractRow } from '../steps/extract-form.ts'

/** A part of a response that the user has selected, with the checks and the extraction that can be made from it. */
export interface ResponseValue {
  /** Where it is: a JSON path or the name of a header or cookie; empty for marked text. */
  place: string
  text: string
  /** A check that a response has this value. Null if the value is masked, and so unknown. */
  same: CheckRow | null
  /** A check that the value exists. Null for marked text. */
  exists: CheckRow | null
  extract: Omit<ExtractRow, 'name'> | null
}

/** @param text the value as written in the JSON text. */
export function jsonValue(path: string, text: string): ResponseValue {
  return {
    place: path,
    text,
    same: isMasked(text) ? null : jsonCheck(path, text),
    exists: { ...jsonCheck(path, ''), operator: 'exists' },
    extract: { source: 'json', where: path, pattern: '' },
  }
}

export function headerValue(name: string, value: string): ResponseValue {
  const row = { subject: 'header' as const, name: name.toLowerCase() }
  return {
    place: name,
    text: value,
    same: isMasked(value) ? null : { ...row, operator: '==', value },
    exists: { ...row, operator: 'exists', value: '' },
    extract: { source: 'header', where: name.toLowerCase(), pattern: '' },
  }
}

export function cookieValue(name: string, value: string): ResponseValue {
  const row = { subject: 'header' as const, name: 'set-cookie', operator: 'contains' }
  return {
    place: name,
    text: value,
    same: isMasked(value) ? null : { ...row, value: `${name}=${value}` },
    exists: { ...row, value: `${name}=` },
    extract: { source: 'cookie', where: name, pattern: '' },
  }
}

/**
 * Describes a piece of body text that the user has highlighted.
 * @param before the text before it on the same line, used to locate the value in other responses.
 */
export function markedText(body: string, before: string, marked: string): ResponseValue {
  const text = marked.trim()
  const start = before + marked.slice(0, marked.indexOf(text))
  const found = isMasked(text) ? null : extractionOf(body, start, text)
  return {
    place: '',
    text,
    same: isMasked(text) ? null : { subject: 'body', name: '', operator: 'contains', value: text },
    exists: null,
    extract: found,
  }
}

/**
 * Puts variables into a check in place of the values that they had in one iteration.
 * @param values by variable, such as `draw.title`.
 */
export function checkWithVariables(check: CheckRow, values: Readonly<Record<string, string>> = {}): CheckRow {
  // One character, true and false are too often equal by chance.
  const known = Object.entries(values)
    .filter(([, value]) => value.length > 1 && !/^(?:true|false|null)$/.test(value))
    .sort(([, a], [, b]) => b.length - a.length)
  if (known.length === 0) return check
  const variableOf = (value: string): string => `{{${known.find(([, one]) => one === value)![0]}}}`
  const anyValue = new RegExp(known.map(([, value]) => asWholeWords(value)).join('|'), 'g')
  const replaced = (text: string): string => text.replace(anyValue, variableOf)
  if (check.subject === 'json' && check.value.startsWith('"'))
    return { ...check, value: JSON.stringify(replaced(JSON.parse(check.value) as string)) }
  // A part of a drawn text may hold its random digits.
  const whole = known.find(([name, value]) => name.startsWith('draw.') && value.includes(check.value))
  const isPart = whole !== undefined && check.subject === 'body' && /\d/.test(check.value) && check.value.length > 3
  return { ...check, value: isPart ? variableOf(whole[1]) : replaced(check.value) }
}

function asWholeWords(text: string): string {
  return `${/^\w/.test(text) ? '(?<!\\w|\\d\\.)' : ''}${escaped(text)}${/\w$/.test(text) ? '(?!\\w|\\.\\d)' : ''}`
}

function isMasked(text: string): boolean {
  return text.includes(MASK)
}

/** How many characters before a value to include in its pattern. The shortest length that finds the value is used. */
const CONTEXTS = [8, 16, 32, 64]

function extractionOf(body: string, before: string, text: string): ResponseValue['extract'] {
  const start = body.indexOf(before + text)
  if (start === -1 || text === '') return null
  const at = start + before.length
  const value = groupFor(text, body.slice(at + text.length))
  const patterns = [...CONTEXTS.filter((length) => length < before.length), before.length].map(
    (length) => escaped(before.slice(before.length - length)) + value,
  )
  const first = patterns.find((pattern) => new RegExp(pattern).exec(body)?.[1] === text)
  if (first !== undefined) return { source: 'body', where: first, pattern: '' }
  // The pattern matches another value first, so the extraction must also say which match to take.
  const pattern = patterns.at(-1) ?? value
  const which = [...body.matchAll(new RegExp(pattern, 'g'))].findIndex((match) => match[1] === text) + 1
  return which === 0
    ? null
    : { source: 'text', where: formatExtraction({ source: 'body', pattern, which }), pattern: '' }
}

/** Returns the regex group that captures the value, by matching up to the text that follows it. */
function groupFor(text: string, after: string): string {
  const [next = ''] = after
  if (next === '') return text.includes('\n') ? '([^]+)$' : String.raw`([^\n]+)$`
  if (!text.includes(next)) return `([^${next === '\n' ? String.raw`\n` : escaped(next)}]+)`
  const length = [2, 4, 8, 16].find((some) => !text.includes(after.slice(0, some))) ?? 16
  return `([^]+?)${escaped(after.slice(0, length))}`
}

/** Escapes a text for a regular expression. Line breaks and tabs are escaped too, to fit a single-line field. */
function escaped(text: string): string {
  return text
    .replace(/[\\^$.*+?()[\]{}|/-]/g, String.raw`\$&`)
    .replaceAll('\n', String.raw`\n`)
    .replaceAll('\r', String.raw`\r`)
    .replaceAll('\t', String.raw`\t`)
}

/** A cookie that a response sets. `attributes`: the rest of the header, such as `Path=/; HttpOnly`. */
export interface SetCookie extends Pair {
  attributes: string
}

/** Returns the headers of an unparsed response head, in their order. The status line is left out. */
export function headersIn(head: string): Pair[] {
  return head
    .split(/\r?\n/)
    .slice(1)
    .flatMap((line) => {
      const [, name, value = ''] = /^([^:\s]+):\s*(.*)$/.exec(line) ?? []
      return name === undefined ? [] : [{ name, value }]
    })
}

export function cookiesIn(headers: readonly Pair[]): SetCookie[] {
  return headers
    .filter(({ name }) => name.toLowerCase() === 'set-cookie')
    .map(({ value }) => {
      const [, name = '', text = '', attributes = ''] = /^([^=;]*)=?([^;]*);?\s*(.*)$/.exec(value) ?? []
      return { name: name.trim(), value: text, attributes }
    })
}
