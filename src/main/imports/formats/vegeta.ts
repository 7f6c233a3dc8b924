import { ADDED_HEADERS } from '../../../shared/task/collection-headers.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import type { RequestSpec, TaskSpec } from '../../../shared/task/task.ts'
import { assemble, type FoundRequest } from '../common/assemble.ts'
import { bodyOfBytes } from '../common/bodies.ts'
import { literally } from '../../../shared/task/expressions/template-text.ts'
import { moveUrl, record, text } from '../common/foreign.ts'
import { ImportHeaders } from '../common/headers.ts'
import { ImportNotes, refusal, shorten, type Found, type ImportOptions } from '../common/notes.ts'
import { Selection } from '../common/selection.ts'
import {
  isAccessLog,
  isHeading,
  isRequestList,
  loggedRequestIn,
  targetIn,
} from '../../../shared/imports/request-lines.ts'
import { MAX_STEPS } from '../../../shared/task/steps/steps.ts'
import { taskOfLongList } from './long-list.ts'
import { IMPORT_LIMITS } from '../../../shared/input-limits.ts'
import { parseJson } from '../../../shared/json-text.ts'

/**
 * Converts vegeta targets in the http and the JSON format (`vegeta attack -format`), plain URLs and access logs. In a
 * short list each request is a step, chosen at random by how often it is listed. For others see `long-list.ts`.
 */

const MAX_TARGETS = 500_000
const NO_HOST = 'http://127.0.0.1:8080'

interface Target {
  method: string
  url: string
  headers: [name: string, value: string][]
  bodyBase64: string
  /** The file with the body. */
  file: string | null
}

/** Whether a text begins like a list of vegeta targets. */
export function isVegetaTargets(content: string): boolean {
  return content.startsWith('{') ? isJsonTarget(content) : isRequestList(content)
}

/** vegeta writes one object per line. Other single-line JSON documents have different keys. */
function isJsonTarget(content: string): boolean {
  try {
    const { method, url } = record(parseJson(/^[^\n]{2,1048576}(?=\n|$)/.exec(content)?.[0] ?? '', IMPORT_LIMITS))
    return typeof method === 'string' && typeof url === 'string'
  } catch {
    return false
  }
}

/** Throws AppError `bad-input`. */
export async function parseVegeta(content: string, options: ImportOptions): Promise<Found> {
  const lines = content.split(/\r?\n/)
  const notes = new ImportNotes()
  const read = content.trimStart().startsWith('{') ? jsonTargets : httpTargets
  const targets = isAccessLog(content) ? loggedTargets(lines, options, notes) : withHosts(read(lines), options, notes)
  if (targets.length > MAX_TARGETS)
    throw refusal(msg('vegeta.tooMany', { most: MAX_TARGETS.toLocaleString('en') }), msg('vegeta.useData'))
  const selection = new Selection(options.select)
  const known = targets.map((target) => ({
    ...target,
    url: target.url.replace(/[?#].*$/s, ''),
    path: pathOf(target),
    name: `${target.method} ${pathOf(target)}`,
  }))
  const isKept = known.map((one) => keepsTarget(selection.takes(one), one.name, notes))
  const kept = targets.filter((_, index) => isKept[index])
  selection.requireMatches(known)
  return {
    spec: taskOf(kept, options, notes),
    notes,
    requests: known.map(({ name }) => name),
    chosen: known.filter((_, index) => isKept[index]).map(({ name }) => name),
  }
}

function taskOf(targets: readonly Target[], options: ImportOptions, notes: ImportNotes): TaskSpec {
  const distinct = counted(targets)
  const requests =
    distinct.length > MAX_STEPS ? targets.flatMap((target) => requestOf(target, options, notes) ?? []) : []
  if (requests.length > 0) return taskOfLongList(requests, options, notes)
  const found: FoundRequest[] = []
  for (const [target, weight] of distinct) {
    const request = requestOf(target, options, notes)
    if (request !== null)
      found.push({ name: `${target.method} ${pathOf(target)}`, request, ...(weight === 1 ? {} : { weight }) })
  }
  return assemble(found, { stepOrder: 'weighted' }, notes)
}

function withHosts(targets: Target[], { server }: ImportOptions, notes: ImportNotes): Target[] {
  const path = targets.find(({ url }) => url.startsWith('/'))?.url
  if (path === undefined) return targets
  if (server === undefined) notes.skip(path.replace(/\?.*/, ''), 'no-host', { server: NO_HOST })
  return targets.map((target) => (target.url.startsWith('/') ? { ...target, url: `${NO_HOST}${target.url}` } : target))
}

function loggedTargets(lines: readonly string[], { server }: ImportOptions, notes: ImportNotes): Target[] {
  if (server === undefined) notes.skip('access log', 'no-host', { server: NO_HOST })
  return lines.flatMap((line, index) => {
    const { method = '', path } = loggedRequestIn(line.trim()) ?? {}
    if (/^(GET|HEAD|OPTIONS)$/.test(method))
      return { method, url: `${NO_HOST}${path}`, headers: [], bodyBase64: '', file: null }
    if (line.trim() !== '') notes.skip(`#${index + 1} ${method}`, method === '' ? 'log-line' : 'log-method')
    return []
  })
}

function pathOf({ url }: Target): string {
  return URL.parse(url)?.pathname ?? url
}

function keepsTarget(isKept: boolean, name: string, notes: ImportNotes): boolean {
  if (!isKept) notes.skip(name, 'not-selected')
  return isKept
}

/** Parses `METHOD URL`, followed by headers and one `@file`, up to a blank line or the next target. */
function httpTargets(lines: readonly string[]): Target[] {
  const targets: Target[] = []
  let target: Target | null = null
  lines.forEach((raw, index) => {
    const line = raw.trim()
    const head = targetIn(line)
    if (line.startsWith('#') || (targets.length === 0 && isHeading(line))) return
    if (line === '') target = null
    else if (head !== null) targets.push((target = { ...head, headers: [], bodyBase64: '', file: null }))
    else if (target === null || /^https?:\/\//.test(line))
      throw refusal(msg('vegeta.targetInvalid', { line: index + 1, text: shorten(line) }), msg('vegeta.targetExample'))
    else if (line.startsWith('@')) target.file = line.slice(1).trim()
    else target.headers.push(headerOf(line, index))
  })
  return targets
}

function headerOf(line: string, index: number): [string, string] {
  const at = line.indexOf(':')
  if (at < 1)
    throw refusal(msg('vegeta.headerInvalid', { line: index + 1, text: shorten(line) }), msg('header.nameValue'))
  return [line.slice(0, at).trim(), line.slice(at + 1).trim()]
}

/** Parses one object per line with method, url, header and body (base64). */
function jsonTargets(lines: readonly string[]): Target[] {
  return lines.flatMap((line, index) => (line.trim() === '' ? [] : [jsonTarget(line, index)]))
}

function jsonTarget(line: string, index: number): Target {
  let value: unknown
  try {
    value = parseJson(line, IMPORT_LIMITS)
  } catch (error) {
    throw refusal(
      msg('vegeta.notObject', { line: index + 1, reason: (error as Error).message.slice(0, 100) }),
      msg('vegeta.onePerLine'),
    )
  }
  const { method, url, body, header } = record(value)
  if (typeof method !== 'string' || typeof url !== 'string')
    throw refusal(msg('vegeta.fieldMissing', { line: index + 1 }), msg('vegeta.jsonExample'))
  const headers = Object.entries(record(header)).flatMap(([name, values]) =>
    [values].flat().map((one): [string, string] => [name, text(one) ?? '']),
  )
  return { method, url, headers, bodyBase64: text(body) ?? '', file: null }
}

/** Each distinct target with the number of times it is listed. */
function counted(targets: readonly Target[]): [Target, number][] {
  const counts = new Map<string, [Target, number]>()
  for (const target of targets) {
    const key = JSON.stringify(target)
    const before = counts.get(key)
    if (before === undefined) counts.set(key, [target, 1])
    else before[1] += 1
  }
  return [...counts.values()]
}

function requestOf(
  { method, url, headers, bodyBase64, file }: Target,
  options: ImportOptions,
  notes: ImportNotes,
): RequestSpec | null {
  const written = new ImportHeaders(notes)
  for (const [name, value] of headers) written.offerIfSound(name, literally(value))
  // Such a file may be meant for an HTTP client too, see `collections/http/signs.ts`.
  if (/\.(?:http|rest)$/i.test(options.fileName ?? ''))
    for (const [name, value] of ADDED_HEADERS.http) written.addDefault(name, value)
  const body = file === null ? fromBase64(bodyBase64) : fromFile(file, options, notes)
  return body === null
    ? null
    : {
        method: method.toUpperCase(),
        url: literally(moveUrl(url, options.server)),
        headers: written.toRecord(),
        ...body,
      }
}

function fromBase64(base64: string): Pick<RequestSpec, 'body' | 'bodyBase64'> {
  return base64 === '' ? {} : bodyOfBytes(Buffer.from(base64, 'base64'), literally)
}

/** Null if the body is not available, because the request would be a different one without it. */
function fromFile(
  file: string,
  { readFile }: ImportOptions,
  notes: ImportNotes,
): Pick<RequestSpec, 'body' | 'bodyBase64'> | null {
  if (readFile === undefined) notes.skip(`@${file}`, 'body-file')
  else
    try {
      return bodyOfBytes(Buffer.from(readFile(file)), literally)
    } catch (error) {
      notes.skip({ what: `@${file}`, gap: 'write' }, 'unreadable', { why: (error as Error).message })
    }
  return null
}
