// Two OAuth servers of other projects. Only the list of accounts and the storage are ours.
import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { createRequire } from 'node:module'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { pathToFileURL } from 'node:url'
import { installPackages } from '../programs.ts'

export const PASSWORDS = new Map(Array.from({ length: 10 }, (_, i) => [`user${i + 1}`, `p&${crypto.randomUUID()}+ü`]))
/** Its refresh tokens expire before its access tokens. */
export const SHORT_SESSION = 'user10'
export const REDIRECT_URI = 'https://app.example/done'
const ACCESS_SECONDS = 2

export interface OAuthServer {
  origin: string
  /** The user of each grant, by its type. */
  granted: Record<string, string[]>
  verifiers: string[]
  /** The codes and tokens that it has issued. */
  issued: string[]
  close(): void
}

type Handler = (request: IncomingMessage, response: ServerResponse) => unknown

async function load(name: string) {
  const modules = installPackages(join(import.meta.dirname, 'oauth-servers'))
  return (await import(pathToFileURL(createRequire(join(modules, 'any.js')).resolve(name)).href)).default
}

async function serve(create: (seen: OAuthServer) => Handler): Promise<OAuthServer> {
  const server = createServer({ keepAliveTimeout: 60_000 })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const seen: OAuthServer = {
    origin,
    granted: {},
    verifiers: [],
    issued: [],
    close: () => server.close().closeAllConnections(),
  }
  server.on('request', create(seen))
  return seen
}

/** `oidc-provider` with its own login and consent pages. It demands PKCE, and accepts each refresh token once. */
export async function startOidcProvider(): Promise<OAuthServer> {
  const Provider = await load('oidc-provider')
  return serve((seen) => {
    const provider = new Provider(seen.origin, {
      clients: [
        {
          client_id: 'app',
          token_endpoint_auth_method: 'none',
          grant_types: ['authorization_code', 'refresh_token'],
          redirect_uris: [REDIRECT_URI],
        },
      ],
      findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub }) }),
      issueRefreshToken: () => true,
      rotateRefreshToken: true,
      clockTolerance: 0,
      ttl: {
        AccessToken: ACCESS_SECONDS,
        RefreshToken: (_, { accountId }) => (accountId === SHORT_SESSION ? 1 : 600),
        ...Object.fromEntries(['Interaction', 'Session', 'Grant', 'IdToken'].map((name) => [name, 600])),
      },
    })
    // Its login page leaves the check of the password to the application.
    const contexts = new WeakMap()
    const finish = provider.interactionFinished.bind(provider)
    provider.use((context, next) => contexts.set(context.req, context) && next())
    provider.interactionFinished = (request, response, result, options) => {
      const context = contexts.get(request)
      const { login, password } = context.oidc.body
      if (result.login !== undefined && PASSWORDS.get(login) !== password) context.throw(401, 'wrong password')
      return finish(request, response, result, options)
    }
    provider.on('grant.success', ({ oidc: { params, account }, body }) => {
      ;(seen.granted[params.grant_type] ??= []).push(account.accountId)
      if (params.code_verifier) seen.verifiers.push(params.code_verifier)
      seen.issued.push(...[params.code, body.access_token, body.refresh_token, body.id_token].filter(Boolean))
    })
    return provider.callback()
  })
}

/** `@node-oauth/oauth2-server`, which has the password grant. It also accepts each refresh token once. */
export async function startPasswordServer(): Promise<OAuthServer> {
  const Server = await load('@node-oauth/oauth2-server')
  return serve((seen) => {
    const tokens = new Map<string, object>()
    const model = {
      getClient: async (id) => id === 'app' && { id, grants: ['password', 'refresh_token'] },
      getUser: async (name, password) => PASSWORDS.get(name) === password && { name },
      getAccessToken: async (token) => tokens.get(token),
      getRefreshToken: async (token) => tokens.get(token),
      revokeToken: async ({ refreshToken }) => tokens.delete(refreshToken),
      async saveToken(token, client, user) {
        const saved = {
          ...token,
          client,
          user,
          ...(user.name === SHORT_SESSION && { refreshTokenExpiresAt: new Date() }),
        }
        tokens.set(token.accessToken, saved).set(token.refreshToken, saved)
        seen.issued.push(token.accessToken, token.refreshToken)
        return saved
      },
    }
    const requireClientAuthentication = { password: false, refresh_token: false }
    const server = new Server({ model, accessTokenLifetime: ACCESS_SECONDS, requireClientAuthentication })
    return async (incoming, outgoing) => {
      const { method, headers, url } = incoming
      const body = Object.fromEntries(new URLSearchParams(await text(incoming)))
      const [request, response] = [new Server.Request({ method, headers, query: {}, body }), new Server.Response()]
      try {
        const { user } = await (url === '/token'
          ? server.token(request, response)
          : server.authenticate(request, response))
        if (url === '/token') (seen.granted[body['grant_type']!] ??= []).push(user.name)
        else response.body = { sub: user.name }
      } catch (error) {
        Object.assign(response, { status: error.code, body: { error: error.name } })
      }
      outgoing.writeHead(response.status, { ...response.headers, 'content-type': 'application/json' })
      outgoing.end(JSON.stringify(response.body))
    }
  })
}
