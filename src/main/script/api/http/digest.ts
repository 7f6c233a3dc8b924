import { createHash, randomBytes } from 'node:crypto'
import type { ScriptReply, ScriptRequest } from '../../host.ts'
import { requestPath } from '../../request-path.ts'

const ALGORITHMS: Readonly<Record<string, string>> = { MD5: 'md5', 'SHA-256': 'sha256' }

/**
 * Returns the Authorization header that answers the challenge in a 401 response (RFC 7616). Returns null if the server
 * does not ask for digest authentication.
 */
export function digestAuthorization(request: ScriptRequest, reply: ScriptReply, credentials: string): string | null {
  const challenge = reply.headers.find(([name, value]) => isChallenge(name, value))?.[1]
  if (challenge === undefined) return null
  const { realm = '', nonce = '', qop, opaque, algorithm = 'MD5' } = parametersOf(challenge)
  const [, base = '', session] = /^(.*?)(-sess)?$/i.exec(algorithm) ?? []
  const hashName = ALGORITHMS[base.toUpperCase()]
  if (hashName === undefined) return null
  const hash = (...parts: string[]): string => createHash(hashName).update(parts.join(':')).digest('hex')

  const at = credentials.indexOf(':')
  const [user, password] = at < 0 ? [credentials, ''] : [credentials.slice(0, at), credentials.slice(at + 1)]
  const uri = requestPath(request.url, new URL(request.url))
  const cnonce = randomBytes(8).toString('hex')
  const secret = session === undefined ? hash(user, realm, password) : hash(hash(user, realm, password), nonce, cnonce)
  const target = hash(request.method, uri)
  const hasQop = qop?.split(',').some((one) => one.trim() === 'auth') === true
  const response = hasQop ? hash(secret, nonce, '00000001', cnonce, 'auth', target) : hash(secret, nonce, target)

  const fields = { username: user, realm, nonce, uri, response, ...(opaque === undefined ? {} : { opaque }) }
  const quoted = Object.entries(fields).map(([name, value]) => `${name}="${value.replace(/["\\]/g, '\\$&')}"`)
  const plain = [`algorithm=${algorithm}`, ...(hasQop ? ['qop=auth', 'nc=00000001', `cnonce="${cnonce}"`] : [])]
  return `Digest ${[...quoted, ...plain].join(', ')}`
}

function isChallenge(name: string, value: string): boolean {
  return name.toLowerCase() === 'www-authenticate' && /^digest /i.test(value)
}

function parametersOf(challenge: string): Partial<Record<string, string>> {
  const pairs = challenge.slice('digest '.length).matchAll(/([\w-]+)\s*=\s*(?:"((?:[^"\\]|\\.)*)"|([^\s,]+))/g)
  return Object.fromEntries(
    [...pairs].map(([, name = '', quoted, plain = '']) => [
      name.toLowerCase(),
      quoted === undefined ? plain : quoted.replace(/\\(.)/g, '$1'),
    ]),
  )
}
