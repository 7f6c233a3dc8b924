import { awsOfPostman, awsScopeOf, DEFAULT_AWS_REGION } from '../../../shared/task/request/aws-auth.ts'
import type { AuthSpec, AwsSpec } from '../../../shared/task/task.ts'
import { accounted, lazyObject } from '../common/accounting.ts'
import { list, member, record, text } from '../common/foreign.ts'
import type { ImportNotes, PlainReason } from '../common/notes.ts'

const KINDS = /^(?:apikey|asap|awsv4|basic|bearer|digest|edgegrid|hawk|jwt|noauth|ntlm|oauth[12])$/

type Settings = Readonly<Record<string, string | undefined>>

/**
 * Reads the authentication of a Postman request, folder or collection. Returns undefined if it is inherited from the
 * parent, and null if it is switched off or unsupported.
 */
export function postmanAuth(value: unknown, name: string, notes: ImportNotes): AuthSpec | null | undefined {
  const type = text(member(value, 'type')) ?? 'inherit'
  // Postman keeps the settings of the kinds that were chosen before.
  for (const kind of Object.keys(record(value))) if (kind !== type && KINDS.test(kind)) accounted(member(value, kind))
  const auth = type === 'inherit' ? undefined : authOf(type, settingsOf(member(value, type)), name, notes)
  if (auth === null) accounted(member(value, type))
  return auth
}

function authOf(type: string, settings: Settings, name: string, notes: ImportNotes): AuthSpec | null {
  switch (type) {
    case 'noauth':
      return null
    case 'basic':
      return { type, username: settings['username'] ?? '', password: settings['password'] ?? '' }
    // Postman sends nothing for an empty token or key either.
    case 'bearer':
      return settings['token'] ? { type, token: settings['token'] } : null
    case 'apikey': {
      const { key: header = '', value = '', in: place } = settings
      if (header === '') return value === '' ? null : leftOut(`${name}: apikey`, 'auth-value', notes)
      return { type: 'api-key', name: header, in: place === 'query' ? 'query' : 'header', value }
    }
    case 'oauth2':
      return oauth2(settings, name, notes)
    case 'digest':
    case 'ntlm':
      return challenge(type, settings, name, notes)
    case 'awsv4':
      return aws(settings, name, notes)
  }
  return leftOut(`${name}: ${type}`, 'auth-kind', notes)
}

function oauth2(settings: Settings, name: string, notes: ImportNotes): AuthSpec | null {
  if (settings['grant_type'] === 'client_credentials' && settings['accessTokenUrl']) {
    const { clientId = '', clientSecret = '', scope = '', audience = '' } = settings
    return {
      type: 'oauth2',
      tokenUrl: settings['accessTokenUrl'],
      clientId,
      clientSecret,
      credentialsIn: settings['client_authentication'] === 'body' ? 'body' : 'header',
      ...(scope === '' ? {} : { scope }),
      ...(audience === '' ? {} : { audience }),
    }
  }
  // The other settings say how a person gets the token.
  accounted(settings)
  const token = settings['accessToken'] ?? ''
  if (token === '') return leftOut(`${name}: oauth2`, 'interactive', notes)
  if (settings['addTokenTo'] === 'queryParams')
    return { type: 'api-key', name: 'access_token', in: 'query', value: token }
  const prefix = settings['headerPrefix']?.trim() ?? 'Bearer'
  return prefix === 'Bearer'
    ? { type: 'bearer', token }
    : { type: 'api-key', name: 'Authorization', in: 'header', value: `${prefix} ${token}`.trim() }
}

function challenge(type: 'digest' | 'ntlm', settings: Settings, name: string, notes: ImportNotes): AuthSpec | null {
  const { username, password = '', disableRetryRequest } = settings
  if (!username) return leftOut(`${name}: ${type}`, 'auth-value', notes)
  if (disableRetryRequest === 'true') notes.skip(`${name}: disableRetryRequest`, 'auth-challenge')
  if (type === 'ntlm') {
    const { domain, workstation } = settings
    return { type, username, password, ...(domain && { domain }), ...(workstation && { workstation }) }
  }
  // The other settings are those of an earlier challenge.
  accounted(settings)
  return { type, username, password }
}

/** `scopeFromHost` is set by readers of other tools, which take an empty region or service from the host. */
function aws(settings: Settings, name: string, notes: ImportNotes): AuthSpec | null {
  if (!settings['accessKey'] || !settings['secretKey']) return leftOut(`${name}: awsv4`, 'auth-value', notes)
  if (settings['addAuthDataToQuery'] === 'true') notes.skip(`${name}: addAuthDataToQuery`, 'aws-query')
  const auth = awsOfPostman(settings)
  return settings['scopeFromHost'] === 'true'
    ? { ...auth, region: settings['region'] ?? '', service: settings['service'] ?? '' }
    : auth
}

/** Fills in the region and the service that {@link aws} has left empty. @param origin that of the request, if known. */
export function withHostScope(auth: AwsSpec, origin: string | null, name: string, notes: ImportNotes): AwsSpec | null {
  const ofHost = awsScopeOf(URL.parse(origin ?? '')?.hostname ?? '')
  const service = auth.service || ofHost?.service
  if (service === undefined) return leftOut(`${name}: aws`, 'aws-scope', notes)
  return { ...auth, service, region: auth.region || (ofHost?.region ?? DEFAULT_AWS_REGION) }
}

function leftOut(what: string, why: PlainReason, notes: ImportNotes): null {
  notes.skip(what, why)
  return null
}

/** Reads authentication settings: a list of keys and values since version 2.1, and an object before that. */
function settingsOf(value: unknown): Settings {
  const getters = Array.isArray(value)
    ? list(value).map((one) => [text(member(one, 'key')) ?? '', () => text(member(one, 'value'))] as const)
    : Object.keys(record(value)).map((key) => [key, () => text(member(value, key))] as const)
  return lazyObject(getters) as Settings
}
