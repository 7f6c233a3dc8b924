import { createHash } from 'node:crypto'
import { decodeHTMLStrict } from 'entities'
import { isFunctionCall, JMETER_FUNCTIONS, type FunctionName } from './jmeter-names.ts'
import { Unsupported } from './runtime/errors.ts'
import { invoke } from './runtime/dispatch.ts'
import { RUNTIME } from './runtime/library.ts'

/** The functions of JMeter whose results depend only on their arguments. */

const ENTITIES: Record<string, string> = { '"': '&quot;', '&': '&amp;', '<': '&lt;', '>': '&gt;', "'": '&apos;' }
const ESCAPES: Record<string, string> = { b: '\b', f: '\f', n: '\n', r: '\r', t: '\t' }
/** The names of U+00A0 to U+00FF in HTML 4. */
const LATIN_1 =
  `nbsp iexcl cent pound curren yen brvbar sect uml copy ordf laquo not shy reg macr deg plusmn sup2 sup3 acute
  micro para middot cedil sup1 ordm raquo frac14 frac12 frac34 iquest Agrave Aacute Acirc Atilde Auml Aring AElig Ccedil
  Egrave Eacute Ecirc Euml Igrave Iacute Icirc Iuml ETH Ntilde Ograve Oacute Ocirc Otilde Ouml times Oslash Ugrave Uacute
  Ucirc Uuml Yacute THORN szlig agrave aacute acirc atilde auml aring aelig ccedil egrave eacute ecirc euml igrave iacute
  icirc iuml eth ntilde ograve oacute ocirc otilde ouml divide oslash ugrave uacute ucirc uuml yacute thorn yuml`.split(
    /\s+/,
  )
/** The ranges in which HTML 4 has further names. */
const MAYBE_NAMED = /[ŒœŠšŸƒˆ˜\u0391-\u03d6\u2002-\u2666]/

export const TEXT_FUNCTIONS = {
  __urlencode: (text) => callStatic('URLEncoder', 'encode', text, 'UTF-8') as string,
  __urldecode: (text) => callStatic('URLDecoder', 'decode', text, 'UTF-8') as string,
  __changeCase(text, mode = '') {
    if (/^(?:upper)?$/i.test(mode)) return text.toUpperCase()
    if (/^lower$/i.test(mode)) return text.toLowerCase()
    return /^capitalize$/i.test(mode) ? text.charAt(0).toUpperCase() + text.slice(1) : text
  },
  __digest: digest,
  __char: (...codes) => codes.map((code) => character(code.trim())).join(''),
  __unescape: (text) =>
    text.replace(/\\(u+[\da-fA-F]{4}|[0-3][0-7]{2}|[0-7]{1,2}|.?)/gs, (_, code: string) => {
      if (/^u./.test(code)) return character(`0x${code.slice(-4)}`)
      return /^[0-7]/.test(code) ? character(`0${code}`) : (ESCAPES[code] ?? code)
    }),
  __unescapeHtml: (text) => text.replace(/&#?\w+;/g, unescapedEntity),
  __escapeHtml(text) {
    if (MAYBE_NAMED.test(text)) throw new Unsupported('__escapeHtml of Greek letters and symbols')
    return text.replace(/["&<>\u00a0-\u00ff]/g, (sign) => ENTITIES[sign] ?? `&${LATIN_1[sign.charCodeAt(0) - 0xa0]};`)
  },
  __escapeXml: (text) =>
    text
      .replace(/[^\t\n\r -\ufffd]/g, '')
      .replace(/["&<>'\u007f-\u0084\u0086-\u009f]/g, (sign) => ENTITIES[sign] ?? `&#${sign.charCodeAt(0)};`),
  __escapeOroRegexpChars: (text) => text.replace(/[^\p{L}\p{Nd}_]/gu, '\\$&'),
  __substring: (text, from, to) =>
    callJava(text, 'substring', ...[from, to].map((one) => callStatic('Integer', 'parseInt', one.trim()))) as string,
  __strLen: (text) => String(text.length),
  __strReplace: (text, search, replacement) => text.replaceAll(search, () => replacement),
  __strReplaceRegex: (text, pattern, replacement) => callJava(text, 'replaceAll', pattern, replacement) as string,
  __uppercase: (text) => text.toUpperCase(),
  __lowercase: (text) => text.toLowerCase(),
  __base64Encode: (text) => Buffer.from(text).toString('base64'),
  __base64Decode: (text) => Buffer.from(text, 'base64').toString(),
  __MD5: (text) => digest('MD5', text),
} satisfies Partial<Record<FunctionName, (...given: string[]) => string>>

/** For the import. Null if the call is left to the run: it fails, stores its result, or has a pattern, which can be slow. */
export function fixedResult(name: string, given: readonly string[]): string | null {
  if (!isFunctionCall(name, given.length) || !(name in TEXT_FUNCTIONS) || name === '__strReplaceRegex') return null
  const [, , storedAt = Infinity]: readonly number[] = JMETER_FUNCTIONS[name]
  try {
    return given[storedAt] ? null : (TEXT_FUNCTIONS as Record<string, (...texts: string[]) => string>)[name]!(...given)
  } catch {
    return null
  }
}

function callJava(receiver: unknown, method: string, ...given: unknown[]): unknown {
  return invoke(receiver, method, given, false)
}

function callStatic(type: string, method: string, ...given: unknown[]): unknown {
  return (RUNTIME[type] as Record<string, (...values: unknown[]) => unknown>)[method]!(...given)
}

function digest(algorithm: string, text: string, salt = '', isUpper = ''): string {
  const name = algorithm.toLowerCase().replace(/^sha$/, 'sha1').replace('-', '')
  if (!/^(?:md5|sha(?:1|224|256|384|512))$/.test(name)) throw new Unsupported(`__digest with ${algorithm}`)
  const hex = createHash(name).update(text).update(salt).digest('hex')
  return isUpper.toLowerCase() === 'true' ? hex.toUpperCase() : hex
}

/** @param code decimal, hexadecimal or octal. JMeter leaves out anything else. */
function character(code: string): string {
  if (!/^(?:(?:0x|#)[\da-f]+|0[0-7]*|[1-9]\d*)$/i.test(code)) return ''
  return String.fromCharCode(Number(code.replace('#', '0x').replace(/^0(?=\d)/, '0o')))
}

/** HTML 4 names only four characters of ASCII, so `&apos;` stays. */
function unescapedEntity(entity: string): string {
  const code = /^&#(?:\d+|x[\da-f]+);$/i.test(entity) ? Number(`0${entity.slice(2, -1)}`) : Infinity
  if (code <= 0x10ffff) return String.fromCodePoint(code)
  const sign = decodeHTMLStrict(entity)
  const isKnown =
    /^&(?:quot|amp|lt|gt);$/.test(entity) || LATIN_1.includes(entity.slice(1, -1)) || MAYBE_NAMED.test(sign)
  return isKnown ? sign : entity
}
