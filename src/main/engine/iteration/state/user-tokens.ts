import { unescape } from 'node:querystring'
import { cached } from '../../../../shared/cached.ts'
import { secretsInBody } from '../../../../shared/task/masking.ts'
import { isSecretHeader, isSecretName } from '../../../../shared/task/secret-names.ts'
import { isJwt, tokensIn, tokensInHead } from '../../../../shared/task/secrets/issued-tokens.ts'
import { secretsOfHeaders, secretsOfValues } from '../../request/scrubber.ts'
import { CodeSecrets, SENT } from './code-secrets.ts'

/** Keeps the tokens that a user is given with its other secrets, where the masking finds them. */

interface Holder {
  codeSecrets: CodeSecrets | null
}

/** A larger response is a page or a list, bytes. */
const MAX_OF_LOGIN = 16_384
const MAX_OF_OTHERS = 4096
/** A larger response is searched at once, because it would have to be kept until then. */
const MAX_KEPT = 2048
/** The end of a name such as `access_token` or `idToken`. Looking for it is cheap enough for every response. */
const FIELD_END = 'oken"'
const TOKEN_FIELD = Buffer.from(FIELD_END)

/**
 * For a response that code can read. Code may keep a token anywhere, so only the response shows it.
 * @param source the step or request. A user keeps the last two responses of each, by the name of their token: with GraphQL,
 * the login and all lists have the same URL.
 */
export function keepResponseTokens(
  user: Holder,
  source: string,
  { status, head, body }: { status: number; head: Buffer | null; body: Buffer | null },
  isLogin: boolean,
): void {
  const isSearched = body !== null && body.length <= (isLogin ? MAX_OF_LOGIN : MAX_OF_OTHERS)
  if (status >= 400 || !(isLogin || (isSearched && body.includes(TOKEN_FIELD)))) return
  const [headText, text] = [(isLogin && head?.toString('latin1')) || '', isSearched ? body.toString() : '']
  // Copied, because a substring would keep the whole response in memory.
  const find = (): string[] =>
    [...tokensIn(text, isLogin), ...tokensInHead(headText)].map((token) => Buffer.from(token).toString())
  const kind = `response ${tokenFieldIn(text)}`
  ;(user.codeSecrets ??= new CodeSecrets()).set(`${kind} ${source}`, null, text.length > MAX_KEPT ? find() : find, kind)
}

/** The names under which credentials are kept; empty for other headers and parameters. */
const nameOfHeader = cached((name) => (isSecretHeader(name) ? `header ${name}` : ''))
const nameOfParameter = cached((name) => (isSecretName(name) ? `parameter ${name}` : ''))

/** For a request that code has made. The response that gave its credentials may be forgotten long before they expire. */
export function keepSentTokens(
  { codeSecrets }: Holder,
  path: string,
  { headers, body }: { headers: readonly (readonly [string, string])[]; body: unknown },
): void {
  if (codeSecrets === null) return
  for (const header of headers) {
    const name = nameOfHeader(header[0])
    if (name !== '') codeSecrets.set(name, header[1], () => secretsOfHeaders([header]), SENT)
  }
  for (let at = path.indexOf('?'); at >= 0; at = path.indexOf('&', at + 1)) {
    const start = path.indexOf('=', at) + 1
    const name = start === 0 ? '' : nameOfParameter(path.slice(at + 1, start - 1))
    if (name === '') continue
    const value = path.slice(start).split('&', 1)[0]!
    codeSecrets.set(name, value, () => secretsOfValues([unescape(value)]), SENT)
  }
  if ((typeof body === 'string' || Buffer.isBuffer(body)) && body.length <= MAX_KEPT && body.includes('oken')) {
    const text = body.toString()
    codeSecrets.set('body of request', text, () => secretsOfValues(secretsInBody(text)), SENT)
  }
}

/** The first letters of its name, which are too few to keep the response in memory. Empty if there is none. */
function tokenFieldIn(text: string): string {
  const end = text.indexOf(FIELD_END)
  const start = text.lastIndexOf('"', end) + 1
  return end < 0 ? '' : text.slice(start, Math.min(end, start + 12))
}

/** For a value that a step has extracted. */
export function keepValueTokens(user: Holder, name: string, value: string, isOfLogin: boolean): void {
  if (isOfLogin ? value.length >= 16 : isJwt(value))
    (user.codeSecrets ??= new CodeSecrets()).set(`extracted ${name}`, value, () => tokensIn(value, true))
}
