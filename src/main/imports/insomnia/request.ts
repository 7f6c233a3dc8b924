import { accounted } from '../common/accounting.ts'
import { isJson, list, percentEncoded, record, text, type Foreign } from '../common/foreign.ts'

/** Converts an Insomnia request to a Postman request. */

/** Translates the templates in a text. */
export type Translate = (written: string) => string

/** @param folders the folders that contain the request, outermost first. */
export function postmanRequest(fields: Foreign, folders: readonly Foreign[], translate: Translate): object {
  const headers = [...folders, fields].flatMap((one) => pairsOf(one['headers'], translate))
  const { mimeType } = record(fields['body'])
  const type = text(mimeType)?.trim() ?? ''
  const hasType = headers.some(({ key, disabled }) => key.toLowerCase() === 'content-type' && !disabled)
  const isForm = /^(?:multipart\/form-data|application\/x-www-form-urlencoded)/.test(type)
  const added =
    type === '' || hasType || isForm ? [] : [{ key: 'Content-Type', value: sentType(type), disabled: false }]
  return {
    method: text(fields['method']) ?? 'GET',
    url: urlOf(fields, translate),
    header: [...headers, ...added],
    body: bodyOf(record(fields['body']), hasTemplatesInBody(fields) ? translate : asWritten),
    auth: authOf([fields, ...folders.toReversed()], translate),
  }
}

/** A request can switch templates off, to send `{{` to the server. Versions 4 and 5 name the setting differently. */
function hasTemplatesInBody({ settingDisableRenderRequestBody, settings }: Foreign): boolean {
  return settingDisableRenderRequestBody !== true && record(settings)['renderRequestBody'] !== false
}

const asWritten: Translate = (written) => written.replaceAll('{{', '{{$openingBraces}}')

interface Pair {
  key: string
  value: string
  disabled: boolean
}

function pairsOf(value: unknown, translate: Translate): Pair[] {
  return list(value)
    .map(record)
    .map((pair) => ({
      key: translate(text(pair['name']) ?? ''),
      value: translate(text(pair['value']) ?? ''),
      disabled: pair['disabled'] === true,
    }))
    .filter(({ key }) => key !== '')
}

/** The parameters are added to the query of the URL. */
function urlOf(fields: Foreign, translate: Translate): object {
  const url = translate(text(fields['url']) ?? '')
    .replace(/#.*$/s, '')
    .trim()
  const query = pairsOf(fields['parameters'], translate)
    .filter(({ disabled }) => !disabled)
    .map(({ key, value }) => `${encoded(key)}${value === '' ? '' : `=${encoded(value)}`}`)
    .join('&')
  const joint = query === '' ? '' : url.includes('?') ? '&' : '?'
  const variable = pairsOf(fields['pathParameters'], translate).map(({ key, value }) => ({ key, value }))
  return { raw: `${url}${joint}${query}`, variable }
}

/** Encodes a part of the query. Variables and existing percent escapes are kept. */
function encoded(written: string): string {
  return written
    .split(/(\{\{[^{}]*\}\}|%[0-9a-f]{2}|[,:@$+;=[\]])/i)
    .map((piece, i) => (i % 2 === 1 ? piece : percentEncoded(piece)))
    .join('')
}

/** Insomnia sends GraphQL as JSON. */
function sentType(type: string): string {
  return type === 'application/graphql' ? 'application/json' : type
}

function bodyOf(body: Foreign, translate: Translate): object | undefined {
  const type = text(body['mimeType']) ?? ''
  const written = text(body['text'])
  const file = text(body['fileName'])
  const fields = list(body['params']).map(record)
  if (/^multipart\/form-data/.test(type))
    return { mode: 'formdata', formdata: fields.map((one) => partOf(one, translate)) }
  if (/^application\/x-www-form-urlencoded/.test(type) && (fields.length > 0 || !written))
    return { mode: 'urlencoded', urlencoded: pairsOf(fields, translate) }
  // Insomnia keeps the fields of a form that was chosen before.
  accounted(fields)
  if (file) return { mode: 'file', file: { src: fileName(file) } }
  if (written === undefined || written === '') return undefined
  const raw = type === 'application/graphql' && !isJson(written) ? JSON.stringify({ query: written }) : written
  return { mode: 'raw', raw: translate(raw) }
}

function partOf(part: Foreign, translate: Translate): object {
  const [file, value = ''] = [text(part['fileName']), text(part['value'])]
  const common = { key: translate(text(part['name']) ?? ''), disabled: part['disabled'] === true }
  return text(part['type']) === 'file'
    ? { ...common, type: 'file', src: file ? fileName(file) : [] }
    : { ...common, type: 'text', value: translate(value) }
}

/** Exports contain the paths of the computer where the request was written. The files are looked for beside the export. */
function fileName(path: string): string {
  return path.replace(/^.*[\\/]/s, '')
}

/** The authentication of the request or of the nearest folder that has one. */
function authOf(nodes: readonly Foreign[], translate: Translate): object | undefined {
  const [found, ...replaced] = nodes
    .map((node) => record(node['authentication']))
    .filter(({ type, disabled }) => Boolean(text(type)) && disabled !== true)
  if (found === undefined) return undefined
  accounted(replaced)
  const type = text(found['type'])!
  const value = (name: string): string => translate(text(found[name]) ?? '')
  switch (type) {
    case 'none':
      return { type: 'noauth' }
    case 'basic':
    case 'digest':
    case 'ntlm':
      return { type, [type]: { username: value('username'), password: value('password') } }
    case 'bearer': {
      const prefix = value('prefix').trim()
      if (prefix === '' || prefix.toLowerCase() === 'bearer') return { type, bearer: { token: value('token') } }
      return headerAuth('Authorization', prefix === 'NO_PREFIX' ? value('token') : `${prefix} ${value('token')}`)
    }
    case 'apikey':
      if (found['addTo'] === 'cookie') return headerAuth('Cookie', `${value('key')}=${value('value')}`)
      return found['addTo'] === 'queryParams'
        ? { type, apikey: { key: value('key'), value: value('value'), in: 'query' } }
        : headerAuth(value('key'), value('value'))
    case 'iam':
      return {
        type: 'awsv4',
        awsv4: {
          accessKey: value('accessKeyId'),
          secretKey: value('secretAccessKey'),
          sessionToken: value('sessionToken'),
          region: value('region'),
          service: value('service'),
          scopeFromHost: 'true',
        },
      }
    case 'oauth2':
      // The other settings say how a person gets the token.
      if (found['grantType'] !== 'client_credentials') accounted(found)
      return {
        type,
        oauth2: {
          grant_type: text(found['grantType']) ?? '',
          accessTokenUrl: value('accessTokenUrl'),
          clientId: value('clientId'),
          clientSecret: value('clientSecret'),
          scope: value('scope'),
          audience: value('audience'),
          accessToken: value('accessToken'),
          client_authentication: found['credentialsInBody'] === true ? 'body' : 'header',
        },
      }
  }
  accounted(found)
  return { type }
}

function headerAuth(key: string, value: string): object {
  return { type: 'apikey', apikey: { key, value, in: 'header' } }
}
