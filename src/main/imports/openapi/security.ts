import type { AuthSpec } from '../../../shared/task/task.ts'
import { awsScopeOf } from '../../../shared/task/request/aws-auth.ts'
import { secretVariableName } from '../../../shared/task/secrets/system-variables.ts'
import { list, member, record, text, type Foreign } from '../common/foreign.ts'
import type { ImportNotes } from '../common/notes.ts'
import type { OpenApiDocument } from './document.ts'

/** The authentication of an operation. Secrets come from the environment, because a document contains none. */
export interface Secured {
  auth: AuthSpec | null
  /** API keys that are added to the request directly, because they are cookies or because `auth` is already taken. */
  keys: Key[]
}

export interface Key {
  place: 'header' | 'query' | 'cookie'
  name: string
  value: string
}

export const OPEN: Secured = { auth: null, keys: [] }

export class Security {
  /** Environment variables for secrets. The user must set those that are empty. */
  readonly env: Record<string, string> = {}
  readonly #document: OpenApiDocument
  readonly #notes: ImportNotes

  constructor(document: OpenApiDocument, notes: ImportNotes) {
    this.#document = document
    this.#notes = notes
  }

  /** Uses the first alternative that is supported. An empty alternative means that no authentication is needed. */
  #of(operation: Foreign, server: () => string): Secured {
    const alternatives = list(operation['security'] ?? this.#document.root['security']).map((one) =>
      Object.entries(record(one)),
    )
    if (alternatives.length === 0 || alternatives.some((schemes) => schemes.length === 0)) return OPEN
    const met = alternatives.find((schemes) => schemes.every(([name]) => isSupported(this.#definitionOf(name))))
    if (met === undefined) {
      for (const [name] of alternatives[0] ?? []) this.#notes.skip(name, 'auth-kind')
      return OPEN
    }
    const isKey = ([name]: [string, unknown]): boolean =>
      this.#definitionOf(name)['type'] === 'apiKey' && !isAws(this.#definitionOf(name))
    const keys = met.filter(isKey).map(([name]) => this.#key(name))
    // All other schemes use the header Authorization, so only one of them can be sent.
    const [first, ...more] = met.filter((one) => !isKey(one))
    for (const [name] of more) this.#notes.skip(name, 'second-auth')
    if (first !== undefined) return { auth: this.#authorization(first[0], list(first[1]), server), keys }
    const key = keys.find(({ place }) => place !== 'cookie')
    if (key === undefined) return { auth: null, keys }
    return {
      auth: { type: 'api-key', name: key.name, in: key.place === 'query' ? 'query' : 'header', value: key.value },
      keys: keys.filter((one) => one !== key),
    }
  }

  /** The authentication of each operation. A task fetches only one OAuth token, so the scopes are combined. */
  ofAll<One extends { operation: Foreign }>(operations: readonly One[], serverOf: (one: One) => string): Secured[] {
    const all = operations.map((one) => this.#of(one.operation, () => serverOf(one)))
    const scopesFor = (tokenUrl: string): string[] =>
      all.flatMap(({ auth }) =>
        auth?.type === 'oauth2' && auth.tokenUrl === tokenUrl ? (auth.scope?.split(' ') ?? []) : [],
      )
    return all.map(({ auth, keys }) => {
      const scope = auth?.type === 'oauth2' ? [...new Set(scopesFor(auth.tokenUrl))].join(' ') : ''
      return { auth: auth?.type === 'oauth2' && scope !== '' ? { ...auth, scope } : auth, keys }
    })
  }

  /** Returns an environment variable for a secret that the document lists as a parameter. `value` is its default. */
  placeholder(parameter: string, value: string): string {
    const name = secretVariableName(variableFor(parameter))
    this.env[name] ??= value
    this.#notes.skip(`{{env.${name}}}`, 'made-up', { name })
    return `{{env.${name}}}`
  }

  get definitions(): Foreign[] {
    return Object.values(this.#schemes).map(this.#document.follow)
  }

  get #schemes(): Foreign {
    const { root, follow } = this.#document
    return follow(follow(root['components'])['securitySchemes'])
  }

  #definitionOf(name: string): Foreign {
    return this.#document.follow(member(this.#schemes, name))
  }

  #key(scheme: string): Key {
    const { in: place, name } = this.#definitionOf(scheme)
    const value = this.variable(variableFor(scheme))
    return { place: place === 'query' || place === 'cookie' ? place : 'header', name: text(name) ?? '', value }
  }

  #authorization(name: string, scopes: readonly unknown[], server: () => string): AuthSpec {
    const { type, scheme, flows } = this.#definitionOf(name)
    const variable = variableFor(name)
    if (isAws(this.#definitionOf(name))) return this.#aws(variable, server())
    if (type === 'oauth2') return this.#oauth2(variable, record(record(flows)['clientCredentials']), scopes)
    const withAccount = (['basic', 'digest', 'ntlm'] as const).find((one) => one === text(scheme)?.toLowerCase())
    return type === 'http' && withAccount !== undefined
      ? {
          type: withAccount,
          username: this.variable(`${variable}_USERNAME`),
          password: this.variable(`${variable}_PASSWORD`),
        }
      : { type: 'bearer', token: this.variable(`${variable}_TOKEN`) }
  }

  /** Only the client credentials flow can run without a person. For the others the user must provide the token. */
  #oauth2(variable: string, { tokenUrl }: Foreign, scopes: readonly unknown[]): AuthSpec {
    const url = text(tokenUrl)
    if (url === undefined || !/^https?:\/\//.test(url))
      return { type: 'bearer', token: this.variable(`${variable}_TOKEN`) }
    const scope = scopes.map((one) => text(one) ?? '').join(' ')
    return {
      type: 'oauth2',
      tokenUrl: url,
      clientId: this.variable(`${variable}_CLIENT_ID`),
      clientSecret: this.variable(`${variable}_CLIENT_SECRET`),
      credentialsIn: 'header',
      ...(scope === '' ? {} : { scope }),
    }
  }

  /** Only a host of AWS says its region and service. */
  #aws(variable: string, server: string): AuthSpec {
    // AWS_ACCESS_KEY_ID would sign with the keys that the user has set for other tools.
    const prefix = variable === 'AWS' ? 'TASK_AWS' : variable
    const keys = {
      accessKeyId: this.variable(`${prefix}_ACCESS_KEY_ID`),
      secretAccessKey: this.variable(`${prefix}_SECRET_ACCESS_KEY`),
    }
    const scope = awsScopeOf(URL.parse(server)?.hostname ?? '')
    return { type: 'aws', ...keys, ...(scope ?? { region: this.variable(`${prefix}_REGION`), service: 'execute-api' }) }
  }

  /** Returns an environment variable that the user must set. */
  variable(wanted: string): string {
    const name = secretVariableName(wanted)
    this.env[name] = ''
    this.#notes.skip(`{{env.${name}}}`, 'no-property', { name })
    return `{{env.${name}}}`
  }
}

/** API Gateway describes its signature as a key with an extension. */
function isAws(definition: Foreign): boolean {
  return text(definition['x-amazon-apigateway-authtype'])?.toLowerCase() === 'awssigv4'
}

function isSupported({ type, scheme }: Foreign): boolean {
  if (type === 'http') return /^(?:basic|bearer|digest|ntlm)$/i.test(text(scheme) ?? '')
  return type === 'apiKey' || type === 'oauth2' || type === 'openIdConnect'
}

/** `myAuth` → `MY_AUTH`. */
export function variableFor(name: string): string {
  return name
    .replace(/([a-z\d])([A-Z])/g, '$1_$2')
    .replace(/\W+/g, '_')
    .toUpperCase()
    .replace(/^(?=\d)/, '_')
    .slice(0, 50)
}
