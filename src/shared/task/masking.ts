import { isPasswordName, isSecretHeader, isSecretName, isSecretParameter } from './secret-names.ts'

/**
 * Masks secrets in recorded requests and responses, because these samples are stored, exported and shown to other
 * people.
 */

export const MASK = '•••'
/** In `env`, stands for the stored value that has another name: `•••(TOKEN)`. */
export function renamedMask(storedName: string): string {
  return `${MASK}(${storedName})`
}

/** Shown instead of a private key. It has the PEM format of a key, so that the masked task is still valid. */
export const MASKED_KEY = `-----BEGIN PRIVATE KEY-----\n${MASK}\n-----END PRIVATE KEY-----\n`

/** Masks the values of secret header fields in a raw request or response head, and cuts it to `limit` characters. */
export function maskHead(head: string, limit: number): string {
  const lines = head.slice(0, limit).split('\r\n')
  return lines
    .map((line) => maskField(line))
    .join('\r\n')
    .trimEnd()
}

/** Whether a value stays visible although its name suggests a secret. */
export type IsVisible = (value: string) => boolean
const NOTHING: IsVisible = () => false

/** Masks the password and the values of secret parameters in a URL. */
export function maskUrl(url: string, spares = NOTHING): string {
  const variables = maskVariables(url)
  const parsed = URL.parse(variables.text)
  const isSpared = (value: string): boolean => spares(variables.restore(value))
  if (parsed === null) return variables.restore(maskParameters(variables.text, isSpared))
  if (parsed.pathname.includes(';')) parsed.pathname = maskPathParameters(parsed.pathname, isSpared)
  if (parsed.hash !== '') parsed.hash = maskParameters(parsed.hash, isSpared)
  if (parsed.password !== '' && !isSpared(parsed.password)) parsed.password = MASK
  for (const name of new Set(parsed.searchParams.keys())) {
    if (isSecretParameter(name) && !parsed.searchParams.getAll(name).every(isSpared))
      parsed.searchParams.set(name, MASK)
  }
  return variables.restore(decodeMask(parsed.href))
}

/** Masks secret parameters without parsing the text as a URL, so it also works for relative URLs and fragments. */
function maskParameters(text: string, spares: IsVisible): string {
  return mapParameters(text, [PATH_PARAMETER, PARAMETER], (value) => (spares(value) ? value : MASK))
}

function maskPathParameters(text: string, spares: IsVisible): string {
  return mapParameters(text, [PATH_PARAMETER], (value) => (spares(value) ? value : MASK))
}

const PARAMETER = /(?<=[?&#])([^=?&#]+)=([^&#]+)/g
/** Servlet containers put the session into the path: `/login;jsessionid=1A2B`. */
const PATH_PARAMETER = /(?<=;)([\w.-]+)=([^;/?&#]+)/g
const URL_PASSWORD = /(?<=^[^/]*\/\/[^:@/?#]*:)[^/?#]+(?=@)/

/** Returns what takes the place of a secret value. */
export type MapSecret = (value: string, name: string) => string

function mapParameters(text: string, patterns: readonly RegExp[], map: MapSecret): string {
  const inParameter = (whole: string, name: string, value: string): string =>
    isSecretParameter(name) ? `${name}=${map(value, name)}` : whole
  return patterns.reduce((result, pattern) => result.replace(pattern, inParameter), text)
}

/** Replaces the values that {@link maskUrl} masks. The rest stays as it is written, and need not be valid. */
export function mapUrlSecrets(url: string, map: MapSecret): string {
  const rest = url.includes('@') ? url.replace(URL_PASSWORD, (value) => map(value, '')) : url
  return mapParameters(rest, [PATH_PARAMETER, PARAMETER], map)
}

/** Masks the value of a header whose name suggests a secret. */
export function maskHeader(name: string, value: string, spares = NOTHING): string {
  return mapHeaderSecrets(name, value, (secret) => (spares(secret) ? secret : MASK))
}

export function mapHeaderSecrets(name: string, value: string, map: MapSecret): string {
  if (/^referer$/i.test(name)) return mapParameters(value, [PATH_PARAMETER, PARAMETER], map)
  return isSecretHeader(name) ? map(value, name) : value
}

/** Masks the value of a variable or form field whose name suggests a secret. */
export function maskNamed(name: string, value: string, spares = NOTHING): string {
  return isSecretParameter(name) && !spares(value) ? MASK : value
}

/**
 * Patterns for a field in JSON, XML, a URL-encoded form, GraphQL inside a JSON string, and plain GraphQL. Each has four
 * groups: the text before the value, the name of the field, the value, and the text after it.
 */
const BODY_FIELDS = [
  /("([^"\\]{1,100})"\s*:\s*")((?:[^"\\]|\\.)*)(")/g,
  /(<(?:\w{1,30}:)?([\w.-]{1,100})(?:\s[^<>]{0,300})?>)([^<]+)(<\/)/g,
  /((?:^|&)([\w.%[\]-]{1,100})=)([^&\r\n"<]+)()/g,
  /((?<=[({,\s]|\\n)(\w{1,100}) ?: ?\\")((?:[^"\\]|\\[^"\\]|\\\\(?:\\.|[^"\\]))*)(\\")/g,
  /((?<=[({,\s])(\w{1,100}) ?: ?")((?:[^"\\\r\n]|\\.)*)("(?=[\s,)}]))/g,
]
/** A JSON list of texts, which may be cut off. The groups are the text before its values, its name, and the values. */
const JSON_LIST = /("([^"\\]{1,100})"\s*:\s*\[)((?:\s*"(?:[^"\\]|\\.)*",?)+)/g
const JSON_TEXT = /"((?:[^"\\]|\\.)*)"/g

/** Replaces the values of the fields with a secret name. A value in a JSON list has the name of the list. */
function mapFields(body: string, isSecret: (name: string) => boolean, map: MapSecret): string {
  const inField = (whole: string, head: string, name: string, value: string, end: string): string =>
    isSecret(name) ? head + map(value, name) + end : whole
  const inList = (whole: string, head: string, name: string, values: string): string =>
    isSecret(name) ? head + values.replace(JSON_TEXT, (_, value: string) => `"${map(value, name)}"`) : whole
  return BODY_FIELDS.reduce((text, field) => text.replace(field, inField), body).replace(JSON_LIST, inList)
}

/** Masks fields such as `password` or `token` in a body that is JSON, XML, a URL-encoded form or a GraphQL query. */
export function maskBody(body: string, spares = NOTHING): string {
  const masked = (value: string): string => (spares(value) ? value : MASK)
  return mapFields(body, isSecretParameter, masked).replace(NUMERIC_FIELD, (whole, head: string, name: string) =>
    isSecretNumber(name) ? `${head}"${MASK}"` : whole,
  )
}

/** Replaces the values that {@link maskBody} masks, in a body that may end within one of them. */
export function mapBodySecrets(body: string, map: MapSecret): string {
  const mapped = mapFields(`${body}"`, isSecretParameter, map).slice(0, -1)
  return mapped.replace(NUMERIC_FIELD, (whole, head: string, name: string) =>
    isSecretNumber(name) ? head + map(whole.slice(head.length), name) : whole,
  )
}

/** Other numbers stay, such as `max_tokens`. */
function isSecretNumber(name: string): boolean {
  return isPasswordName(name) || /secret$/i.test(name)
}

const NUMERIC_FIELD = /("([^"\\]{1,100})"\s*:\s*)\d+(?=\s*[,}])/g

/** One word: a long one, or one of at least four ASCII characters. A short text in another script is a message. */
const SECRET_VALUE = /^(?:Bearer )?(?:\S{9,}|[!-~]{4,})$/
/** What servers say about a field in one short word. */
const MESSAGE_WORD =
  /^(?:required|invalid|expired|missing|revoked|wrong|blank|empty|weak|none|null|true|false|bearer)$/i

/** Masks secrets in the body of a response, which may be cut off. Messages such as `"password": "is too short"` stay. */
export function maskResponseBody(body: string): string {
  const masked = (value: string): string => (SECRET_VALUE.test(value) && !MESSAGE_WORD.test(value) ? MASK : value)
  // The added quote closes a JSON string that was cut off.
  return mapFields(`${body}"`, isSecretName, masked).slice(0, -1)
}

/** Returns the values that {@link maskBody} masks, as they are written in the body. */
export function secretsInBody(body: string): string[] {
  const secrets: string[] = []
  mapFields(body, isSecretParameter, (value) => {
    secrets.push(value)
    return value
  })
  return secrets
}

function maskField(line: string): string {
  const colon = line.indexOf(':')
  if (colon === -1) return line
  const name = line.slice(0, colon)
  if (name.toLowerCase() === 'location') return `${name}: ${maskUrl(line.slice(colon + 1).trim())}`
  return isSecretHeader(name.trim()) ? `${name}: ${MASK}` : line
}

/** Restores the mask where the URL serializer has percent-encoded it. */
function decodeMask(href: string): string {
  return href.replaceAll(encodeURIComponent(MASK), MASK)
}

/**
 * Replaces template variables by ordinary words while a text is processed by code that does not know them, for example
 * a URL parser.
 */

/** Text in quotes may contain anything, braces included. */
const CONTENT = `([^{}'"]*(?:(?:'[^']*'|"[^"]*")[^{}'"]*)*)`
/** Every variable in a text. The group is the text between the braces. */
export const EXPRESSIONS = new RegExp(`\\{\\{${CONTENT}\\}\\}`, 'g')

export interface MaskedText {
  text: string
  /** Puts the variables back into the processed text. */
  restore: (text: string) => string
}

/** Replaces each variable by a word of letters and digits that does not occur in the text. */
export function maskVariables(text: string): MaskedText {
  const variables: string[] = []
  let mark = 'xvx'
  while (text.toLowerCase().includes(mark)) mark += 'vx'
  const masked = text.replace(EXPRESSIONS, (variable) => `${mark}${variables.push(variable) - 1}${mark}`)
  const marks = new RegExp(`${mark}(\\d+)${mark}`, 'g')
  return {
    text: masked,
    restore: (read) =>
      variables.length === 0 ? read : read.replace(marks, (whole, index: string) => variables[Number(index)] ?? whole),
  }
}

/** Replaces each variable by the same word, to test whether the text is valid. */
export function replaceVariables(text: string, word: string): string {
  return text.replace(EXPRESSIONS, word)
}
