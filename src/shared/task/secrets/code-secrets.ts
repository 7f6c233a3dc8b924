import { isPasswordName, isSecretField, isSecretHeader } from '../secret-names.ts'

/** Finds the string literals in JavaScript that are secret by their name, as in `const apiKey = '…'`. */

export interface SecretLiteral {
  name: string
  /** As it is written between the quotes. */
  value: string
  start: number
}

/** The group is the start of a checksum, see `maskCode`. */
export const MASKED_LITERAL: RegExp = /^•••(?:#([\da-f]+))?\n*$/

const NAME = String.raw`[\w$\xc0-\uffff-]{1,100}`
/** Only looks ahead, because the text can be JSON with names of its own. */
const TEXT = String.raw`(?=(?<quote>['"\x60])(?<value>(?:(?!\k<quote>)[^\\\n]|\\.){1,8192})\k<quote>)`
const NAMED = [
  // A variable or a field.
  String.raw`(?<![\w$\xc0-\uffff-])(?<name>${NAME})['"]?\]?[ \t]{0,20}[:=]\s{0,40}${TEXT}`,
  // A variable of Postman or JMeter, or the default of a property.
  String.raw`\b(?:set\w{0,20}|put|getProp\w{1,7}|getOrDefault|__P|__setProperty)\(\s{0,40}['"](?<name>[^'"\n]{1,100})['"]\s{0,9},\s{0,40}${TEXT}`,
  String.raw`\b__(?:env|property)\('(?<name>[^'\n]{1,100})', '\w{0,100}', ${TEXT}`,
  // A header or a field of a form.
  String.raw`\bkey['"]?\s{0,9}:\s{0,9}['"](?<name>${NAME})['"]\s{0,9},\s{0,40}['"]?value['"]?\s{0,9}:\s{0,9}${TEXT}`,
].map((source) => new RegExp(source, 'dg'))
const UNNAMED = [
  /(?<=['"`])(?<name>Bearer|Basic) (?<value>[\w.~+/=-]{16,}|•••(?:#\w+)?)(?=['"`])/dg,
  /-----BEGIN (?<name>[A-Z ]*PRIVATE KEY)-----(?<value>[^]{1,20000}?)-----END/dg,
]

/** Unlike `tokenUrl` or `passwordLabel`, these name the secret itself. */
const SECRET_ITSELF = /(?:token|secret|key|jwt|signature|credentials?|pass\w{0,6}|pwd?|密码|口令)\d?$/i
const CRYPTO_KEY = /(?:aes|des|hmac|sign(?:ing)?|encrypt(?:ion)?|app|client)[-_]?key$/i
/** A variable, an address, or a scheme to which the token is added. */
const NO_SECRET = /\{\{|\$\{|^(?:https?:)?\/|^(?:Bearer|Basic|Token)\s*$/i

/** Most scripts have none of these words, and this test costs much less than the search. */
const ANY_NAME = /token|secret|key|jwt|signature|credential|pass|pw|密码|口令|authorization|cookie|bearer|basic|•••/i

/** In the order of the text. A literal that is masked already is found too. */
export function secretLiterals(text: string): SecretLiteral[] {
  if (!ANY_NAME.test(text)) return []
  const found = (patterns: readonly RegExp[]): SecretLiteral[] =>
    patterns.flatMap((pattern) =>
      [...text.matchAll(pattern)].map(({ groups, indices }) => ({
        name: groups!['name']!,
        value: groups!['value']!,
        start: indices!.groups!['value']![0],
      })),
    )
  const all = [...found(NAMED).filter(isSecretLiteral), ...found(UNNAMED).filter(({ value }) => !value.includes('${'))]
  let end = 0
  return all
    .toSorted((one, other) => one.start - other.start)
    .filter(({ start, value }) => start >= end && (end = start + value.length) > 0)
}

function isSecretLiteral({ name, value }: SecretLiteral): boolean {
  if (MASKED_LITERAL.test(value)) return name !== 'value'
  if (NO_SECRET.test(value) || /^-----BEGIN/.test(value)) return false
  if (CRYPTO_KEY.test(name) || /^(?:(?:proxy-)?authorization|cookie)$/i.test(name)) return true
  if (!SECRET_ITSELF.test(name)) return false
  return isPasswordName(name) || isSecretField(name, value) || (name.includes('-') && isSecretHeader(name))
}

/** Whether the value of a variable of code is a secret. One with a variable only names it. */
export function isSecretValue(name: string, value: unknown): boolean {
  if (typeof value !== 'string' && typeof value !== 'number') return false
  const text = String(value)
  return text !== '' && !NO_SECRET.test(text) && (isSecretField(name, text) || CRYPTO_KEY.test(name))
}
