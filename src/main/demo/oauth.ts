import { createHash, createHmac, randomBytes } from 'node:crypto'
import type { ShopReply } from './shop-reply.ts'

/**
 * The authorization server of the demo shop: OAuth 2.0 with a password, with a code and PKCE (RFC 7636), and with refresh
 * tokens. Codes and tokens are signed instead of stored, so they can be used until they expire.
 */

/** An access token expires so soon that a short run shows refreshes. */
const LIFETIME_MS = { form: 600_000, code: 60_000, access: 5000, refresh: 3_600_000 }
const KEY = randomBytes(16)
const WRONG_PASSWORD = 'The password is the user name followed by -pass.'

type Kind = keyof typeof LIFETIME_MS
type Claims = Record<string, string>

/** @param fields those of the form, or else of the query. */
export function oauthReply(asked: string, fields: URLSearchParams, authorization = ''): ShopReply {
  const given: Claims = Object.fromEntries(fields)
  switch (asked) {
    case 'GET authorize':
      return loginForm(given)
    case 'POST authorize':
      return authorize(given)
    case 'POST token':
      return grant(given)
    case 'GET me': {
      const user = opened('access', authorization.replace(/^Bearer /i, ''))?.['user']
      return user === undefined
        ? error('invalid_token', 'Send a valid access token.', 401)
        : { status: 200, body: { user } }
    }
    default:
      return error('not_found', 'Under /shop/oauth/ there are authorize, token and me.', 404)
  }
}

function loginForm({ redirect_uri: to = '', state = '', code_challenge: challenge, ...given }: Claims): ShopReply {
  if (given['response_type'] !== 'code' || given['code_challenge_method'] !== 'S256' || !challenge || !URL.canParse(to))
    return error(
      'invalid_request',
      'Send response_type=code, redirect_uri, code_challenge and code_challenge_method=S256.',
    )
  const body = `<h1>Log in</h1>
<form method="post"><input type="hidden" name="request" value="${sealed('form', { to, state, challenge })}">
<label>Name <input name="username"></label> <label>Password <input name="password" type="password"></label>
<button>Log in</button></form>`
  return { status: 200, body }
}

function authorize(given: Claims): ShopReply {
  const { to, state = '', challenge = '' } = opened('form', given['request']) ?? {}
  if (to === undefined) return error('invalid_request', 'Open the form first, and send its field request.')
  const user = userOf(given)
  if (user === undefined) return error('access_denied', WRONG_PASSWORD, 401)
  const location = new URL(to)
  location.searchParams.set('code', sealed('code', { user, to, challenge }))
  location.searchParams.set('state', state)
  return { status: 302, body: '', location: location.href }
}

function grant(given: Claims): ShopReply {
  switch (given['grant_type']) {
    case 'password':
      return tokensFor(userOf(given), WRONG_PASSWORD)
    case 'refresh_token':
      return tokensFor(opened('refresh', given['refresh_token'])?.['user'], 'The refresh token is not valid.')
    case 'authorization_code': {
      const { user, to, challenge } = opened('code', given['code']) ?? {}
      const hash = createHash('sha256').update(given['code_verifier'] ?? '')
      const fits = to === given['redirect_uri'] && challenge === hash.digest('base64url')
      return tokensFor(fits ? user : undefined, 'The code, its redirect_uri or its code_verifier is not valid.')
    }
    default:
      return error('unsupported_grant_type', 'Use password, authorization_code or refresh_token.')
  }
}

function userOf({ username, password }: Claims): string | undefined {
  return username && password === `${username}-pass` ? username : undefined
}

function tokensFor(user: string | undefined, refusal: string): ShopReply {
  if (user === undefined) return error('invalid_grant', refusal)
  const tokens = { access_token: sealed('access', { user }), refresh_token: sealed('refresh', { user }) }
  return { status: 200, body: { ...tokens, token_type: 'Bearer', expires_in: LIFETIME_MS.access / 1000 } }
}

function sealed(kind: Kind, claims: Claims): string {
  const content = Buffer.from(JSON.stringify([Date.now() + LIFETIME_MS[kind], claims])).toString('base64url')
  return `${content}.${signatureOf(kind, content)}`
}

/** Undefined if the text is not of this kind, or has expired. */
function opened(kind: Kind, text = ''): Claims | undefined {
  const [content = '', signature] = text.split('.')
  if (signature !== signatureOf(kind, content)) return undefined
  const [expiresAt, claims] = JSON.parse(Buffer.from(content, 'base64url').toString()) as [number, Claims]
  return Date.now() < expiresAt ? claims : undefined
}

function signatureOf(kind: Kind, content: string): string {
  return createHmac('sha256', KEY).update(`${kind} ${content}`).digest('base64url')
}

function error(code: string, description: string, status = 400): ShopReply {
  return { status, body: { error: code, error_description: description } }
}
