import { isSecretHeader, isSecretName } from '../secret-names.ts'
import type { StepSpec } from '../task.ts'

/**
 * Finds the tokens that a server issues during a run. Their variables can have any name, so the field that they came from
 * decides, and in the response to a login also their shape.
 */

const LOGIN = /log-?[io]n|sign-?[io]n|auth(?!ors?\b)|token|session|\bsso\b|登录/i
/** Long, without spaces, and with digits and letters. Dates and addresses have other signs. */
const TOKEN = /^(?=.*\d)(?=.*[a-z])[\w.~+/=%-]{16,}$/i
const JWT = /^eyJ[\w-]{8,}\./
/** A login also tells who the user is. */
const ID = /(?:^|[^a-zA-Z])(?:id|ID|[ug]uid)$|[a-z](?:Id|ID|[UG]uid)$/
const MIN_NAMED = 8
/** The groups are the name and the text. */
const JSON_FIELD = /"([^"\\]{1,100})"\s*:\s*"([^"\s]{8,})"/g
/** In a form, a cookie, a URL or XML. */
const OTHER_FIELD = /(?:^|[?&#<\s])([\w.:-]{1,100})[=>]([^&;<"\s]{8,})/g
const MAX_TOKENS = 8

/** Whether the name of a request or its path suggests a login. */
export function namesLogin(text: string): boolean {
  return LOGIN.test(text)
}

/** The names of the values that a login extracts, without the ids of records. Null for other steps. */
export function loginValues({ once, name, request, extract = {} }: StepSpec): string[] | null {
  const path = request.url.replace(/^\w+:\/\/[^/]*|\?.*/g, '')
  if (once !== 'user' && once !== 'setup' && !namesLogin(`${name} ${path}`)) return null
  return Object.keys(extract).filter((value) => !ID.test(value) && !ID.test(wordsOf(extract[value]!).at(-1) ?? ''))
}

/** The names of a step's values that come from a field, a header or a cookie with a secret name. */
export function valuesOfSecretFields({ extract = {} }: Pick<StepSpec, 'extract'>): string[] {
  const isSecret = (word: string): boolean => isSecretName(word) || /^(?:authorization|(?:set-)?cookie)$/i.test(word)
  return Object.keys(extract).filter((name) => wordsOf(extract[name]!).some(isSecret))
}

function wordsOf(text: string): string[] {
  return text.match(/[\p{L}\d_-]+/gu) ?? []
}

export function isJwt(text: string): boolean {
  return text.startsWith('eyJ') && JWT.test(text)
}

/** The tokens in the body of a response, or in a value that was taken from it. */
export function tokensIn(text: string, isOfLogin: boolean): string[] {
  const isJson = /^\s*[[{]/.test(text)
  if (!isJson) {
    const whole = text.trim().replace(/^(?:"|Bearer )|"$/g, '')
    if (isJwt(whole) || (isOfLogin && TOKEN.test(whole))) return [whole]
  }
  const tokens: string[] = []
  for (const [, name = '', written = ''] of text.matchAll(isJson ? JSON_FIELD : OTHER_FIELD)) {
    const value = written.replaceAll('\\/', '/')
    const isNamed = value.length >= MIN_NAMED && isSecretName(name) && !value.includes('://')
    if (!isNamed && !isJwt(value) && !(isOfLogin && !ID.test(name) && TOKEN.test(value))) continue
    if (tokens.push(value) === MAX_TOKENS) break
  }
  return tokens
}

/** The tokens in the head of the response to a login: in its cookies, its redirect and headers such as `X-Auth-Token`. */
export function tokensInHead(head: string): string[] {
  return [...head.matchAll(/\n([\w-]+): *([^\r\n;]{16,})/g)].flatMap(([, name = '', value = '']) => {
    if (/^set-cookie$/i.test(name)) return tokensIn(value.slice(value.indexOf('=') + 1), true)
    return isSecretHeader(name) || /^location$/i.test(name) ? tokensIn(value, true) : []
  })
}
