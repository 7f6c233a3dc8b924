import { msg } from '../../../shared/messages/en/imports.ts'
import { taskOfCopied, type CopiedRequest } from '../common/assemble.ts'
import { literally } from '../../../shared/task/expressions/template-text.ts'
import { isJson, member, record, text } from '../common/foreign.ts'
import { ImportHeaders } from '../common/headers.ts'
import { ImportNotes, refusal, shorten, type Found, type ImportOptions } from '../common/notes.ts'
import { powershellEscape } from '../curl/windows-words.ts'

/**
 * Reads calls of fetch as browsers copy them ("Copy as fetch", "Copy all as Node.js fetch"). Their arguments are JSON.
 */

/** Every browser sends this header, but leaves it out of the copied command. */
const COMPRESSED = 'gzip, deflate, br, zstd'
const CALL = /\bfetch\s*\(/g
/** A string, or an opening or closing bracket. */
const PIECE = /"(?:[^"\\]|\\[^])*"|[([{]|[)\]}]/g

/** Throws AppError `bad-input`. */
export function parseFetchCalls(content: string, options: ImportOptions): Found {
  const notes = new ImportNotes()
  const requests: CopiedRequest[] = []
  CALL.lastIndex = 0
  for (let call = CALL.exec(content); call !== null; call = CALL.exec(content)) {
    const end = closing(content, CALL.lastIndex)
    const written = content.slice(CALL.lastIndex, end).replace(/,\s*$/, '')
    if (!isJson(`[${written}]`))
      throw refusal(msg('browser.fetchProgram', { text: shorten(written) }), msg('browser.copyAsCurl'))
    requests.push({ request: requestOfFetch(JSON.parse(`[${written}]`) as unknown[], notes), auth: null })
    CALL.lastIndex = end
  }
  return taskOfCopied(requests, settingsFor(requests), options, notes)
}

/**
 * fetch and PowerShell follow redirects. If a browser copies all requests, however, the target of each redirect is a
 * command of its own.
 */
function settingsFor(requests: readonly CopiedRequest[]): { transport?: { follow: boolean } } {
  return requests.length === 1 ? { transport: { follow: true } } : {}
}

/** The index of the parenthesis that closes the one opened before `from`. */
function closing(content: string, from: number): number {
  PIECE.lastIndex = from
  let depth = 1
  for (let piece = PIECE.exec(content); piece !== null; piece = PIECE.exec(content)) {
    if (!piece[0].startsWith('"')) depth += /[([{]/.test(piece[0]) ? 1 : -1
    if (depth === 0) return piece.index
  }
  return content.length
}

function requestOfFetch([address, init]: unknown[], notes: ImportNotes): CopiedRequest['request'] {
  const { method, body, referrer, credentials, headers: given } = record(init)
  const url = text(address) ?? ''
  const headers = new ImportHeaders(notes)
  for (const name of Object.keys(record(given))) headers.offerIfSound(name, literally(text(member(given, name)) ?? ''))
  const from = URL.parse(text(referrer) ?? '')
  // By default browsers send other sites only the origin of the page, not its path.
  if (from !== null && /^https?:$/.test(from.protocol))
    headers.addDefault('Referer', literally(from.origin === URL.parse(url)?.origin ? from.href : `${from.origin}/`))
  headers.addDefault('Accept-Encoding', COMPRESSED)
  if (credentials === 'include' && !headers.has('cookie')) notes.skip('credentials', 'browser-cookies')
  const sent = text(body)
  if (sent !== undefined) headers.addDefault('Content-Type', 'text/plain;charset=UTF-8')
  return {
    method: (text(method) ?? 'GET').toUpperCase(),
    url: literally(url),
    headers: headers.toRecord(),
    ...(sent === undefined ? {} : { body: literally(sent) }),
  }
}

/** A string, a word, a number or a sign. White space and the backticks that join lines are skipped. */
const TOKEN = /"(?:[^"`]|`[^]|"")*"|'(?:[^']|'')*'|@\{|[{}()=;,]|[^\s"'`{}()=;,]+/g
const COMMAND = /^(?:Invoke-WebRequest|Invoke-RestMethod|iwr|irm)$/i
/** Older browsers write the pseudo-headers of HTTP/2 as normal headers. */
const PSEUDO = new Set(['authority', 'method', 'path', 'scheme'])

interface Session {
  userAgent: string | null
  cookies: string[]
}

/**
 * Reads Invoke-WebRequest commands of PowerShell as browsers copy them ("Copy as PowerShell"), with the session object
 * that precedes them. Throws AppError `bad-input`.
 */
export function parseWebRequests(content: string, options: ImportOptions): Found {
  const notes = new ImportNotes()
  const tokens = new Tokens(content.match(TOKEN) ?? [])
  const requests: CopiedRequest[] = []
  let session: Session = { userAgent: null, cookies: [] }
  for (let token = tokens.next(); token !== undefined; token = tokens.next()) {
    if (/^New-Object$/i.test(token) && /WebRequestSession$/i.test(tokens.peek() ?? ''))
      session = { userAgent: null, cookies: [] }
    else if (/\.UserAgent$/i.test(token) && tokens.skip('=')) session.userAgent = valueOf(tokens.next())
    else if (/Net\.Cookie$/i.test(token) && tokens.skip('(')) session.cookies.push(cookieOf(tokens))
    else if (COMMAND.test(token)) requests.push({ request: requestOfPowerShell(tokens, session, notes), auth: null })
  }
  return taskOfCopied(requests, settingsFor(requests), options, notes)
}

class Tokens {
  readonly #tokens: readonly string[]
  #at = 0

  constructor(tokens: readonly string[]) {
    this.#tokens = tokens
  }

  peek(): string | undefined {
    return this.#tokens[this.#at]
  }

  next(): string | undefined {
    return this.#tokens[this.#at++]
  }

  /** Skips the next token if it is this one, and returns whether it was. */
  skip(token: string): boolean {
    if (this.peek() !== token) return false
    this.#at += 1
    return true
  }
}

function cookieOf(tokens: Tokens): string {
  const name = valueOf(tokens.next())
  tokens.skip(',')
  return `${name}=${valueOf(tokens.next())}`
}

function requestOfPowerShell(tokens: Tokens, session: Session, notes: ImportNotes): CopiedRequest['request'] {
  const headers = new ImportHeaders(notes)
  let [method, url, type, body] = ['GET', '', '', null as string | null]
  if (session.userAgent !== null) headers.add('User-Agent', literally(session.userAgent))
  if (session.cookies.length > 0) headers.add('Cookie', literally(session.cookies.join('; ')))
  while (
    tokens.peek() !== undefined &&
    tokens.peek() !== ';' &&
    !/^(?:\$session|New-Object)$/i.test(tokens.peek()!) &&
    !COMMAND.test(tokens.peek()!)
  ) {
    const flag = tokens.next()!
    if (/^-Uri$/i.test(flag)) url = valueOf(tokens.next())
    else if (/^-Method$/i.test(flag)) method = valueOf(tokens.next()).toUpperCase()
    else if (/^-ContentType$/i.test(flag)) type = valueOf(tokens.next())
    else if (/^-UserAgent$/i.test(flag)) headers.replace('User-Agent', literally(valueOf(tokens.next())))
    else if (/^-Body$/i.test(flag)) body = bodyOf(tokens)
    else if (/^-Headers$/i.test(flag) && tokens.skip('@{')) readHeaders(tokens, headers)
    else if (/^["']|^https?:/.test(flag) && url === '') url = valueOf(flag)
    else if (/^-(?:WebSession|SessionVariable)$/i.test(flag)) tokens.next()
    else if (flag.startsWith('-') && !/^-UseBasicParsing$/i.test(flag)) notes.skip(flag, 'unsupported')
  }
  if (url === '') throw refusal(msg('browser.addressMissing'), msg('browser.copyAsCurl'))
  if (body !== null) headers.addDefault('Content-Type', type === '' ? 'application/x-www-form-urlencoded' : type)
  return {
    method,
    url: literally(url),
    headers: headers.toRecord(),
    ...(body === null ? {} : { body: literally(body) }),
  }
}

function readHeaders(tokens: Tokens, headers: ImportHeaders): void {
  for (let name = tokens.next(); name !== undefined && name !== '}'; name = tokens.next()) {
    if (name === ';' || !tokens.skip('=')) continue
    const written = valueOf(name)
    headers.offerIfSound(PSEUDO.has(written.toLowerCase()) ? `:${written}` : written, literally(valueOf(tokens.next())))
  }
}

/** Reads a string, also inside `([System.Text.Encoding]::UTF8.GetBytes("…"))`. */
function bodyOf(tokens: Tokens): string {
  let token = tokens.next()
  let depth = 0
  while (token !== undefined && !/^["']/.test(token) && (depth > 0 || token === '(')) {
    if (token === '(') depth += 1
    token = tokens.next()
  }
  for (; depth > 0; depth -= 1) tokens.skip(')')
  return valueOf(token)
}

/** The value of a word or a string. Browsers write characters outside ASCII as `$([char]233)`. */
function valueOf(token = ''): string {
  if (token.startsWith("'")) return token.slice(1, -1).replaceAll("''", "'")
  if (/^@\{|\$[a-z_{]/i.test(token.replace(/`[^]/g, '')))
    throw refusal(msg('browser.powershellProgram'), msg('browser.copyAsCurl'))
  if (!token.startsWith('"')) return token
  return token.slice(1, -1).replace(/`([^])|""|\$\(\[char\](\d{1,5})\)/gi, (whole, escaped?: string, code?: string) => {
    if (code !== undefined) return String.fromCharCode(Number(code))
    return escaped === undefined ? '"' : powershellEscape(escaped)
  })
}
