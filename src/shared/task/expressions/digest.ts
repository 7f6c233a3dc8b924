import { msg } from '../../messages/en/expressions.ts'
import type { Text } from '../../messages/message.ts'

/**
 * Hashes and signatures:
 *
 *     {{md5 users.name ":" env.SALT}}
 *     {{hmac-sha256-base64 env.SECRET (now s) "\n" path "\n" (sha256 body)}}
 */
export interface Digest<Part> {
  kind: 'hash' | 'hmac'
  algorithm: string
  /** `upper`: hexadecimal with capital letters. */
  encoding: 'hex' | 'upper' | 'base64' | 'base64url'
  /** For an HMAC, the first one is the key. */
  parts: Part[]
}

/** A part of the request as it is sent. `path` includes the query. */
export interface SentPart {
  kind: 'body' | 'path'
}

type Parsed<Part> = { ok: true; part: Part } | { ok: false; message: Text; hint: Text }

const NAME = /^(hmac-)?(md5|sha1|sha256|sha384|sha512)(?:-(hex|upper|base64|base64url))?(?![^\s(])/
const MAX_DEPTH = 8
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', '\\': '\\' }

/**
 * Returns null if the text does not begin with the name of a hash.
 * @param text of a variable, without its braces. @param parse reads any other variable, or a quoted text.
 */
export function parseDigest<Part>(
  text: string,
  parse: (text: string) => Parsed<Part>,
): Parsed<Digest<Part | SentPart | string>> | null {
  const [name, hmac, algorithm = '', encoding = 'hex'] = NAME.exec(text) ?? []
  if (name === undefined) return null
  const hint = msg('digest.example')
  const written = argumentsOf(text.slice(name.length))
  if (written === null) return { ok: false, message: msg('digest.parentheses', { name }), hint }
  // A key in the text of a request would be shown in reports.
  if (hmac !== undefined && /^(?:["']|(?:body|path)?$)/.test(written[0] ?? ''))
    return { ok: false, message: msg('digest.key', { name }), hint }
  if (written.length < (hmac === undefined ? 1 : 2)) return { ok: false, message: msg('digest.empty', { name }), hint }
  const parts: (Part | SentPart | string)[] = []
  for (const word of written) {
    const parsed = ownPart(word) ?? parse(word)
    if (!parsed.ok) return parsed
    parts.push(parsed.part)
  }
  const kind = hmac === undefined ? 'hash' : 'hmac'
  return { ok: true, part: { kind, algorithm, encoding: encoding as Digest<Part>['encoding'], parts } }
}

function ownPart(word: string): Parsed<SentPart | string> | null {
  if (word === 'body' || word === 'path') return { ok: true, part: { kind: word } }
  return /^"[^"]*"$/.test(word)
    ? { ok: true, part: word.slice(1, -1).replace(/\\([nrt\\])/g, (_, letter: string) => ESCAPES[letter]!) }
    : null
}

/** Splits a text into words, quoted texts and the contents of parentheses. Null if these do not match. */
function argumentsOf(text: string): string[] | null {
  const found: string[] = []
  const open: number[] = []
  for (const { 0: token, index } of text.matchAll(/"[^"]*"|'[^']*'|[()]|[^\s()"']+/g)) {
    if (token === '(') {
      if (open.push(index + 1) > MAX_DEPTH) return null
      continue
    }
    const from = token === ')' ? open.pop() : index
    if (from === undefined) return null
    if (open.length === 0) found.push(token === ')' ? text.slice(from, index).trim() : token)
  }
  return open.length === 0 ? found : null
}
