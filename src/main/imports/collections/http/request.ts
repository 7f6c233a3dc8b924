import { member, record, text, writtenOf } from '../../common/foreign.ts'
import { httpBody, type RequestPlace } from './body.ts'
import type { HttpEnvironment } from './environments.ts'
import { writtenHeader } from './sections.ts'

/** Converts the address, the headers and the login of a request to those of a Postman request. */

export function httpRequest(place: RequestPlace, environment: HttpEnvironment): object {
  const { request, converted, notes, name } = place
  const defaults = Object.entries(environment.headers).filter(
    ([key]) => writtenHeader(request, key.toLowerCase()) === undefined,
  )
  const written = [...request.headers, ...defaults.map(([key, value]) => [key, writtenOf(value)] as const)]
  const login = written.find(([key]) => /^authorization$/i.test(key))
  const auth = login && loginOf(login[1], place, environment)
  const isPath = request.url.startsWith('/')
  const headers = written.filter(
    (one) => !(one === login && auth) && !/^x-request-type$/i.test(one[0]) && !(isPath && /^host$/i.test(one[0])),
  )
  if (/^[23]/.test(request.version)) notes.skip(`HTTP/${request.version}`, 'http-version')
  const raw = converted(isPath ? serverOf(place) + request.url : request.url)
  if (request.method === 'GRAPHQL' && /^wss?:/i.test(place.expanded(request.url))) notes.skip(name, 'websocket')
  return {
    method: request.method === 'GRAPHQL' ? 'POST' : request.method || 'GET',
    // httpyac drops the question mark of an empty query.
    url: raw.replace(/^([^?]*)\?$/, '$1'),
    header: headers.map(([key, value]) => ({ key: converted(key), value: converted(value) })),
    body: httpBody(place),
    auth,
  }
}

/** For a URL that is only a path: the header `Host`, or in httpyac the variable `host`. */
function serverOf({ request, expanded }: RequestPlace): string {
  const host = writtenHeader(request, 'host')
  if (host === undefined) return '{{host}}'
  const known = expanded(host)
  return known.includes('://') ? host : `${/:8?443$/.test(known) ? 'https' : 'http'}://${host}`
}

/** A word, which may contain templates with spaces. */
const WORD = /(?:\{\{[^{}]*\}\}|\S)+/g
const USER_AND_PASSWORD = /^((?:\{\{[^{}]*\}\}|[^:\s])+)(?:\s*:|\s+)(.*)$/

/** The `auth` for a header that the tools do not send as it is written. */
function loginOf(header: string, place: RequestPlace, environment: HttpEnvironment): object | undefined {
  const { converted, expanded, notes, name } = place
  const whole = expanded(header, (value) => /^(?:basic|digest|aws|ntlm)\s/i.test(value))
  const [, scheme = '', rest = ''] = /^(\w+)\s*(.*)$/.exec(whole) ?? []
  const type = scheme.toLowerCase()
  const authOf = (kind: string, settings: Record<string, string | undefined>): object => ({
    type: kind,
    [kind]: Object.entries(settings).flatMap(([key, value]) => (value ? { key, value: converted(value) } : [])),
  })
  if (/^(?:basic|digest|ntlm)$/.test(type) && !/^\w+="/.test(rest)) {
    const [, username, password] = USER_AND_PASSWORD.exec(rest) ?? USER_AND_PASSWORD.exec(expanded(rest)) ?? []
    // Otherwise it is encoded already.
    return username === undefined ? undefined : authOf(type, { username, password })
  }
  if (type === 'aws' && (rest.match(WORD)?.length ?? 0) > 1) {
    const [accessKey, secretKey, ...others] = rest.replace(/\b(token|region|service):\s+/g, '$1:').match(WORD)!
    const named = (key: string): string | undefined =>
      others.find((one) => one.startsWith(`${key}:`))?.slice(key.length + 1)
    const where = { region: named('region'), service: named('service'), scopeFromHost: 'true' }
    return authOf('awsv4', { accessKey, secretKey, sessionToken: named('token'), ...where })
  }
  const client = /^(?:oauth2|openid)$/.test(type) ? httpyacClient(rest, place) : jetBrainsClient(header, environment)
  if (client !== undefined) return authOf('oauth2', client)
  if (type !== 'cognito') return undefined
  notes.skip(`${name}: ${scheme}`, 'auth-kind')
  return { type: 'noauth' }
}

type Client = Record<string, string | undefined>

/** `oauth2 client_credentials shop` has its settings in variables such as `shop_clientId`. */
function httpyacClient(written: string, { expanded }: RequestPlace): Client {
  const words = written.split(/\s+/).filter(Boolean)
  const hasGrant = /^(?:client|password|implicit|hybrid|device|code|authorization_code)(?:_\w+)?$/.test(words[0] ?? '')
  const [grant = '', prefix = 'oauth2'] = hasGrant ? words : ['client', ...words]
  const setting = (key: string): string | undefined =>
    [`{{${prefix}_${key}}}`, `{{${prefix}.${key}}}`, `{{oauth2_${key}}}`].find((one) => expanded(one) !== one)
  if (!grant.startsWith('client') || written.includes('token_exchange')) return {}
  return {
    grant_type: 'client_credentials',
    accessTokenUrl: setting('tokenEndpoint') ?? `{{${prefix}_tokenEndpoint}}`,
    clientId: setting('clientId') ?? `{{${prefix}_clientId}}`,
    clientSecret: setting('clientSecret') ?? `{{${prefix}_clientSecret}}`,
    scope: setting('scope'),
    audience: setting('audience'),
    client_authentication: expanded(setting('useAuthorizationHeader') ?? '') === 'false' ? 'body' : 'header',
  }
}

/** For the other grants, the run asks for the token. */
function jetBrainsClient(header: string, { clients }: HttpEnvironment): Client | undefined {
  const [, id = ''] = /^Bearer\s+\{\{\s*\$auth\.token\(["'](.+)["']\)\s*\}\}$/i.exec(header) ?? []
  const client = record(member(clients, id))
  if (client['Grant Type'] !== 'Client Credentials' || client['Custom Request Parameters'] !== undefined)
    return undefined
  return {
    grant_type: 'client_credentials',
    accessTokenUrl: text(client['Token URL']),
    clientId: text(client['Client ID']),
    clientSecret: text(client['Client Secret']),
    scope: text(client['Scope']),
    client_authentication: client['Client Credentials'] === 'in body' ? 'body' : 'header',
  }
}
