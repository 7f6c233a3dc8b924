import type { BeforePlan, NamedValue, TokenPlan } from '../../../../shared/task/bruno-plan.ts'
import { text } from '../../common/foreign.ts'
import type { ImportNotes } from '../../common/notes.ts'
import type { Level, TokenParameter } from './model.ts'
import type { PlacedRequest } from './tree.ts'

/** The kinds that Postman has too become its `auth`. The adapter does the others. */
export interface ConvertedAuth extends Pick<BeforePlan, 'oauth2' | 'wsse'> {
  auth?: object
  /** Bruno sends it even without a value, which Postman does not. */
  header?: NamedValue
}

/** A folder without authentication passes on that of its parent, even if it says `none`. */
export function brunoAuth({ request, folders, collection }: PlacedRequest, notes: ImportNotes): ConvertedAuth {
  const inherited = folders.findLast(({ auth }) => auth.mode !== 'none' && auth.mode !== 'inherit') ?? collection
  const { auth, path } = request.auth.mode === 'inherit' ? inherited : request
  const { mode } = auth
  const of = (name: string): string => text(auth.settings[name]) ?? ''
  const postman = (values: Record<string, string>): ConvertedAuth => ({
    auth: { type: mode, [mode]: Object.entries(values).map(([key, value]) => ({ key, value })) },
  })
  const login = { username: of('username'), password: of('password') }
  switch (mode) {
    case 'none':
    case 'inherit':
      return {}
    case 'basic':
    case 'digest':
      return postman(login)
    case 'ntlm':
      return postman({ ...login, domain: of('domain') })
    case 'bearer':
      return of('token') === '' ? { header: ['Authorization', 'Bearer'] } : postman({ token: of('token') })
    case 'apikey':
      if (of('placement') !== 'header' && of('placement') !== 'queryparams') return {}
      return postman({ key: of('key'), value: of('value'), in: of('placement') === 'header' ? 'header' : 'query' })
    case 'awsv4':
      if (of('profileName') !== '') notes.skip(`${path}: profileName`, 'unsupported')
      return postman({
        accessKey: of('accessKeyId'),
        secretKey: of('secretAccessKey'),
        ...Object.fromEntries(['sessionToken', 'region', 'service'].map((name) => [name, of(name)])),
        scopeFromHost: 'true',
      })
    case 'wsse':
      return { wsse: login }
    case 'oauth2': {
      const isAutomatic = /^(?:client_credentials|password)$/.test(of('grantType')) && of('autoFetchToken') !== 'false'
      if (isAutomatic && of('accessTokenUrl') !== '') return { oauth2: tokenPlan(auth, of) }
      notes.skip(`${path}: oauth2`, 'interactive')
      return {}
    }
    default:
      notes.skip(`${path}: ${mode}`, 'auth-kind')
      return {}
  }
}

function tokenPlan({ tokenParameters = [] }: Level['auth'], of: (name: string) => string): TokenPlan {
  const added = (place: TokenParameter['place']): NamedValue[] =>
    tokenParameters.filter((one) => one.place === place && one.name !== '').map(({ name, value }) => [name, value])
  const isInHeader = of('credentialsPlacement') === 'basic_auth_header'
  return {
    id: of('credentialsId') || 'credentials',
    url: of('accessTokenUrl'),
    headers: Object.fromEntries(added('header')),
    query: added('query'),
    form: {
      grant_type: of('grantType'),
      ...(of('grantType') === 'password' && { username: of('username'), password: of('password') }),
      scope: of('scope'),
      ...(!isInHeader && { client_id: of('clientId'), client_secret: of('clientSecret') }),
      ...Object.fromEntries(added('body')),
    },
    ...(isInHeader && { basic: { username: of('clientId'), password: of('clientSecret') } }),
    source: of('tokenSource') || 'access_token',
    sentAs: of('tokenPlacement') === 'url' ? { parameter: of('tokenQueryKey') } : { prefix: of('tokenHeaderPrefix') },
  }
}
