import { msg } from '../../../messages/en/request.ts'
import type { Text } from '../../../messages/message.ts'
import { problem } from '../../../errors.ts'
import { writtenHeaderName } from '../../request/header-name.ts'
import { headerNameProblem, headerValueProblem } from '../../request/header-rules.ts'
import { joinPath } from '../../../plain-input.ts'
import { didYouMean, show } from '../../../suggest.ts'
import { field } from './task-fields.ts'
import { readTargetUrl } from '../../request/target-url.ts'
import type { Problem } from '../../../errors.ts'
import type { Refuse } from './task-fields.ts'
import type { AuthSpec, TaskSpec } from '../../task.ts'
import { isRecord } from '../../../records.ts'

/** Reads the `auth` of a task: how its requests authenticate. */

export const AUTH_TYPES = ['basic', 'bearer', 'api-key', 'oauth2', 'aws', 'digest', 'ntlm'] as const

const ALIASES: Record<string, AuthSpec['type']> = {
  apikey: 'api-key',
  api_key: 'api-key',
  key: 'api-key',
  token: 'bearer',
  oauth: 'oauth2',
  'client-credentials': 'oauth2',
  client_credentials: 'oauth2',
  'aws-sigv4': 'aws',
  awsv4: 'aws',
  sigv4: 'aws',
}
const UNSUPPORTED: Record<string, Text> = {
  negotiate: msg('auth.negotiate'),
  kerberos: msg('auth.kerberos'),
  hawk: msg('auth.hawk'),
  oauth1: msg('auth.oauth1'),
}
const EXAMPLE = msg('auth.example')
const MAX_SECRET = 16_384

type Read = (value: unknown, refuse: (message: Text, hint: Text) => undefined) => string | undefined
interface FieldRule {
  read: Read
  /** Value if the field is left out (null: none). Undefined: the field is required. */
  otherwise?: string | null
}

const ACCOUNT: Record<string, FieldRule> = {
  username: { read: readText(msg('auth.userName')) },
  password: { read: readText(msg('auth.password')), otherwise: '' },
}

const FIELDS: Record<AuthSpec['type'], Record<string, FieldRule>> = {
  basic: { username: { read: readUser }, password: { read: readText(msg('auth.password')), otherwise: '' } },
  bearer: { token: { read: readToken } },
  'api-key': {
    name: { read: readName },
    in: { read: readChoice('in', ['header', 'query']), otherwise: 'header' },
    value: { read: readHeaderText(msg('auth.value')) },
  },
  oauth2: {
    tokenUrl: { read: readTokenUrl },
    clientId: { read: readText(msg('auth.clientId')) },
    clientSecret: { read: readText(msg('auth.clientSecret')) },
    scope: { read: readText(msg('auth.scope')), otherwise: null },
    audience: { read: readText(msg('auth.audience')), otherwise: null },
    credentialsIn: { read: readChoice('credentialsIn', ['header', 'body']), otherwise: 'header' },
  },
  aws: {
    accessKeyId: { read: readAwsName(msg('auth.accessKeyId'), 'AKIAIOSFODNN7EXAMPLE') },
    secretAccessKey: { read: readText(msg('auth.secretAccessKey')) },
    sessionToken: { read: readHeaderText(msg('auth.sessionToken')), otherwise: null },
    region: { read: readAwsName(msg('auth.region'), 'us-east-1') },
    service: { read: readAwsName(msg('auth.service'), 's3') },
  },
  digest: ACCOUNT,
  ntlm: {
    ...ACCOUNT,
    domain: { read: readText(msg('auth.domain')), otherwise: null },
    workstation: { read: readText(msg('auth.workstation')), otherwise: null },
  },
}

const MEANINGS: Record<AuthSpec['type'], string> = {
  basic: 'HTTP Basic authentication.',
  bearer: 'A token in the header Authorization.',
  'api-key': 'A key in a header or in the URL.',
  oauth2: 'OAuth 2.0 with client credentials.',
  aws: 'AWS Signature Version 4.',
  digest: 'HTTP Digest authentication.',
  ntlm: 'NTLMv2, also if the server offers it as Negotiate.',
}

const text = (description: string): object => ({ type: 'string', description })
const variant = (type: AuthSpec['type'], properties: Record<string, object>, required: string[]): object => ({
  type: 'object',
  properties: { type: { const: type, description: MEANINGS[type] }, ...properties },
  required: ['type', ...required],
  additionalProperties: false,
})

export const BASIC_AND_BEARER: object[] = [
  variant('basic', { username: text('Name of the user.'), password: text('Password of the user.') }, ['username']),
  variant('bearer', { token: text('The token, without the word Bearer.') }, ['token']),
]

export const authField = field(readAuth, {
  description: "Authentication of the requests. Write secrets as '{{env.NAME}}'.",
  oneOf: [
    { const: 'none', description: 'In a scenario or step: do not use the authentication of the task.' },
    ...BASIC_AND_BEARER,
    variant(
      'api-key',
      {
        name: text('Name of the header or parameter.'),
        in: { enum: ['header', 'query'], description: 'Where the key is sent. Default: header.' },
        value: text('The key.'),
      },
      ['name', 'value'],
    ),
    variant(
      'oauth2',
      {
        tokenUrl: text('Address that issues tokens.'),
        clientId: text('Id of the client.'),
        clientSecret: text('Secret of the client.'),
        scope: text('Scopes to ask for, separated by spaces.'),
        audience: text('The API that the token is for.'),
        credentialsIn: { enum: ['header', 'body'], description: 'Where id and secret are sent. Default: header.' },
      },
      ['tokenUrl', 'clientId', 'clientSecret'],
    ),
    variant(
      'aws',
      {
        accessKeyId: text('Id of the access key.'),
        secretAccessKey: text('Secret of the access key.'),
        sessionToken: text('Token of temporary credentials.'),
        region: text('Region of the service, such as us-east-1.'),
        service: text('Name under which the service is signed, such as s3 or execute-api.'),
      },
      ['accessKeyId', 'secretAccessKey', 'region', 'service'],
    ),
    variant('digest', { username: text('Name of the user.'), password: text('Password of the user.') }, ['username']),
    variant(
      'ntlm',
      {
        username: text('Name of the user, also as DOMAIN\\name or name@domain.'),
        password: text('Password of the user.'),
        domain: text('Domain of the account, unless the name has one before a backslash.'),
        workstation: text('Name of the computer that the server is told.'),
      },
      ['username'],
    ),
  ],
})

/**
 * Reports a header that both the request and `auth` set. This is allowed in a task with steps, where a step may
 * override the header.
 */
export function authConflicts({ auth, request, steps }: Pick<TaskSpec, 'auth' | 'request' | 'steps'>): Problem[] {
  if (steps !== undefined) return []
  const name =
    auth === undefined || (auth.type === 'api-key' && auth.in === 'query')
      ? null
      : auth.type === 'api-key'
        ? auth.name
        : 'Authorization'
  const own = name === null ? undefined : writtenHeaderName(request.headers, name)
  return own === undefined
    ? []
    : [problem(joinPath('request.headers', own), msg('auth.headerTwice', { header: own }), msg('hint.removeOne'))]
}

export function readAuth(written: unknown, refuse: Refuse): AuthSpec | 'none' | undefined {
  if (written === 'none') return written
  if (!isRecord(written)) return refuse(msg('auth.notObject', { value: show(written) }), EXAMPLE)
  const type = readType(written['type'], refuse)
  if (type === undefined) return undefined
  const rules = FIELDS[type]
  const unknown = Object.keys(written).filter((name) => name !== 'type' && !Object.hasOwn(rules, name))
  for (const name of unknown)
    refuse(msg('auth.fieldUnknown', { name, type }), didYouMean(name, Object.keys(rules)), [name])
  const fields = Object.entries(rules).map(([name, { read, otherwise }]): [string, string | null | undefined] => {
    const given = Object.hasOwn(written, name) ? written[name] : undefined
    if (given === undefined && otherwise !== undefined) return [name, otherwise]
    if (given === undefined)
      return [name, refuse(msg('auth.fieldMissing', { type, name }), msg('auth.fieldExample', { name }), [name])]
    return [name, read(given, (message, hint) => refuse(message, hint, [name]))]
  })
  return { type, ...Object.fromEntries(fields.filter(([, text]) => typeof text === 'string')) } as AuthSpec
}

function readType(value: unknown, refuse: Refuse): AuthSpec['type'] | undefined {
  if (value === undefined) return refuse(msg('auth.typeMissing'), EXAMPLE)
  const written = typeof value === 'string' ? value.trim().toLowerCase() : ''
  const type =
    AUTH_TYPES.find((known) => known === written) ?? (Object.hasOwn(ALIASES, written) ? ALIASES[written] : undefined)
  if (type !== undefined) return type
  const unsupported = Object.hasOwn(UNSUPPORTED, written) ? UNSUPPORTED[written] : undefined
  if (unsupported !== undefined)
    return refuse(
      msg('auth.typeUnsupported', { reason: unsupported }),
      msg('auth.typesSupported', { types: AUTH_TYPES.join(', ') }),
      ['type'],
    )
  return refuse(msg('auth.typeUnknown', { value: show(value) }), didYouMean(written, AUTH_TYPES), ['type'])
}

function readText(what: Text): Read {
  return (value, refuse) => {
    if (typeof value !== 'string')
      return refuse(
        msg('field.notText', { name: what, value: typeof value === 'number' ? msg('value.number') : show(value) }),
        msg('hint.quote'),
      )
    if (/[\u0000-\u001f\u007f]/.test(value) || !value.isWellFormed())
      return refuse(msg('field.controlCharacter', { name: what }), msg('hint.removeLineBreak'))
    return value.length > MAX_SECRET
      ? refuse(msg('field.tooLong', { name: what, most: MAX_SECRET.toLocaleString('en') }), msg('hint.checkPasted'))
      : value
  }
}

function readHeaderText(what: Text): Read {
  return (value, refuse) => {
    const read = readText(what)(value, refuse)
    const wrong = read === undefined ? null : headerValueProblem(read)
    return wrong === null ? read?.trim() : refuse(wrong.message, wrong.hint)
  }
}

function readToken(value: unknown, refuse: Parameters<Read>[1]): string | undefined {
  const token = readHeaderText(msg('auth.token'))(value, refuse)?.replace(/^bearer +/i, '')
  return token === '' ? refuse(msg('auth.tokenEmpty'), EXAMPLE) : token
}

/** The user name cannot contain a colon, which separates it from the password (RFC 7617). */
function readUser(value: unknown, refuse: Parameters<Read>[1]): string | undefined {
  const name = readText(msg('auth.userName'))(value, refuse)
  return name?.includes(':') === true && !name.includes('{{')
    ? refuse(msg('auth.userNameColon'), msg('auth.passwordField'))
    : name
}

function readName(value: unknown, refuse: Parameters<Read>[1]): string | undefined {
  const name = typeof value === 'string' ? value.trim() : ''
  const wrong = headerNameProblem(name)
  return wrong === null ? name : refuse(wrong.message, wrong.hint)
}

/** A part of the credential in a signature, where slashes separate the parts. */
function readAwsName(what: Text, example: string): Read {
  return (value, refuse) => {
    const name = readText(what)(value, refuse)?.trim()
    return name === undefined || /^[^\s/,]+$|\{\{/.test(name)
      ? name
      : refuse(msg('auth.awsName', { name: what }), msg('auth.awsExample', { example }))
  }
}

function readChoice(what: string, choices: readonly string[]): Read {
  return (value, refuse) =>
    choices.find((choice) => choice === value) ??
    refuse(msg('field.invalid', { name: what, value: show(value) }), didYouMean(String(value), choices))
}

function readTokenUrl(value: unknown, refuse: Parameters<Read>[1]): string | undefined {
  const read = readTargetUrl(typeof value === 'string' ? value : '')
  return read.ok
    ? read.url
    : refuse(msg('auth.tokenUrlInvalid', { problem: read.message }), msg('auth.tokenUrlExample'))
}
