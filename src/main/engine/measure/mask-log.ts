import { MASK, maskResponseBody } from '../../../shared/task/masking.ts'
import { isPasswordName, isSecretField, isSecretHeader, isSecretName } from '../../../shared/task/secret-names.ts'

/** Also one that is cut off. */
const JWT = /(?<![\w-])eyJ[\w-]{8,}(?:\.[\w-]*){1,4}/g
const CREDENTIALS = /\b((?:Bearer|Basic) +)([\w.~+/=-]{6,})/gi
const COOKIES = /(\b(?:set-)?cookie: *)[^\s="']+=.*/gi
/** As in `res.cookies`. */
const NAME_AND_VALUE = /("name": ?"([^"]{1,100})",\s*"value": ?")[^"]+/g
/** A name, and what leads to its value: `token=`, `"token": ["`, `token is `. */
const LABEL =
  /(?<![\p{L}\w-])([\p{L}\w-]{1,100})(\]?\\?["']? ?(?:=>|[:=：])\s{0,9}(?:\[\s*(?=\\?["']))?| is:? | )(\\?["'])?/gu
const BARE = /^(?:(?:Token|Digest|Negotiate) )?[^\s"'\\,;&<>(){}[\]]+/
const QUOTED: Record<string, RegExp> = { '"': /^(?:[^"\\\n]|\\.)*/, "'": /^[^'\n]*/ }
const WORDS = /^\p{Lu}?[\p{Ll}\p{Lo} ]+[.:!?]*$/u
const NOTHING = /^(?:undefined|null|true|false|Bearer|Basic)\b/i

/**
 * Masks what looks like a secret in a line of a script's log. A token that the server has issued during the run is not
 * known in advance, so names and shapes decide. Sentences such as `token expired` stay.
 */
export function maskLog(line: string): string {
  const text = maskResponseBody(line)
    .replace(JWT, MASK)
    .replace(CREDENTIALS, (whole, scheme: string, value: string) => (isProse(value) ? whole : scheme + MASK))
    .replace(COOKIES, `$1${MASK}`)
    .replace(NAME_AND_VALUE, (whole, head: string, name: string) => (isSecretHeader(name) ? head + MASK : whole))
  let [masked, from] = ['', 0]
  for (const { 0: label, 1: name = '', 2: link = '', 3: quote = '', index } of text.matchAll(LABEL)) {
    if (index < from || !isSecretHeader(name)) continue
    const start = index + label.length
    const rest = text.slice(start)
    const scheme = /^(?:Bearer|Basic) /i.exec(rest)?.[0] ?? ''
    const value = (QUOTED[quote] ?? BARE).exec(rest.slice(scheme.length))?.[0] ?? ''
    if (!isSecret(name, value, /[:=：]/.test(link))) continue
    masked += text.slice(from, start) + scheme + MASK
    from = start + scheme.length + value.length
  }
  return masked + text.slice(from)
}

/** Like {@link maskLog}, but only for long words. Names of tests such as `Password: required` stay. */
export function maskTokens(text: string): string {
  let masked: string | undefined
  return text.replace(/[\w.~+/=-]{16,}/g, (word) => ((masked ??= maskLog(text)).includes(word) ? word : MASK))
}

function isSecret(name: string, value: string, isAssigned: boolean): boolean {
  if (value === '' || NOTHING.test(value) || (value.includes(' ') && WORDS.test(value))) return false
  if (!isAssigned) return value.length >= 6 && !isProse(value) && !/^https?:|^\/|:$|^\w+=[^=]/.test(value)
  if (isPasswordName(name)) return true
  return isSecretName(name) ? isSecretField(name, value) : value.length >= 6
}

function isProse(value: string): boolean {
  return value.length < 16 && WORDS.test(value)
}
