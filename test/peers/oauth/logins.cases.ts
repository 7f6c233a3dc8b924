// Ten users log in at real OAuth servers with their own accounts, and stay logged in with refresh tokens.
import { deepEqual, equal, ok } from 'node:assert/strict'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { runIn, STAMPEDE, writeFiles, type Cases } from '../programs.ts'
import { PASSWORDS, REDIRECT_URI, SHORT_SESSION, startOidcProvider, startPasswordServer } from './servers.ts'
import type { OAuthServer } from './servers.ts'

const TOKENS = { token: '$.access_token', refreshToken: '$.refresh_token' }
const OUTPUTS = ['-o', 'html=report.html', '-o', 'json=result.json', '--request-log', 'requests.jsonl']

function tokenStep(origin: string, name: string, once: string, form: object): object {
  return { name, once, request: { url: `${origin}/token`, form: { client_id: 'app', ...form } }, extract: TOKENS }
}

function passwordLogin(origin: string): object[] {
  const form = { grant_type: 'password', username: '{{accounts.name}}', password: '{{accounts.password}}' }
  return [tokenStep(origin, 'login', 'user', form)]
}

function pkceLogin(origin: string): object[] {
  const query =
    `client_id=app&response_type=code&scope=openid&redirect_uri=${encodeURIComponent(REDIRECT_URI)}` +
    '&state={{draw.state}}&code_challenge_method=S256&code_challenge={{sha256-base64url draw.verifier}}'
  const url = `${origin}/{{raw step.next}}`
  const action = { next: 'css "form" @action' }
  const form = { prompt: 'login', login: '{{accounts.name}}', password: '{{accounts.password}}' }
  const pages = [
    { name: 'login page', request: { url: `${origin}/auth?${query}` }, extract: action },
    { name: 'login', request: { url, form }, extract: action },
    {
      name: 'consent',
      request: { url, form: { prompt: 'consent' } },
      follow: false,
      extract: { next: 'header location' },
    },
    {
      name: 'code',
      request: { url },
      follow: false,
      checks: ['header location contains "state={{draw.state}}"'],
      extract: { code: 'header location "code=([^&]+)"' },
    },
  ]
  const exchange = { code: '{{step.code}}', code_verifier: '{{draw.verifier}}', redirect_uri: REDIRECT_URI }
  return [
    ...pages.map((step) => ({ ...step, once: 'user' })),
    tokenStep(origin, 'token', 'user', { grant_type: 'authorization_code', ...exchange }),
  ]
}

function taskFor(origin: string, login: object[]): object {
  return {
    load: { users: PASSWORDS.size, iterationsPerUser: 10 },
    data: { accounts: { csv: 'accounts.csv', secret: ['password'] } },
    draw: { verifier: '{{string 64}}', state: '{{uuid}}' },
    auth: { type: 'bearer', token: '{{step.token}}' },
    relogin: { status: 401 },
    transport: { follow: true },
    thresholds: ['failures < 1'],
    steps: [
      ...login,
      tokenStep(origin, 'refresh', 'refresh', { grant_type: 'refresh_token', refresh_token: '{{step.refreshToken}}' }),
      { name: 'me', request: { url: `${origin}/me` }, checks: ['$.sub == "{{accounts.name}}"'], thinkTime: '600ms' },
    ],
  }
}

/** Runs the task in a new folder, tries it, and throws if any output has a secret. */
async function run(folder: string, server: OAuthServer, task: object, passwords: Map<string, string>) {
  const accounts = ['name,password', ...[...passwords].map((row) => row.join())].join('\n')
  writeFiles(folder, { 'task.json': JSON.stringify(task), 'accounts.csv': accounts })
  const { code, output } = await runIn(folder, [...STAMPEDE, 'task.json', ...OUTPUTS])
  const granted = structuredClone(server.granted)
  const tried = await runIn(folder, [...STAMPEDE.slice(0, 2), 'try', 'task.json', '--full'])
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name !== 'accounts.csv' && statSync(join(folder, name)).isFile())
    .map((name) => [name, readFileSync(join(folder, name), 'utf8')] as const)
  ok(files.some(([name]) => name.endsWith('stampede.db')))
  // The middle of a password is the same in every encoding.
  const secrets = [...[...passwords.values()].map((one) => one.slice(2, -2)), ...server.verifiers, ...server.issued]
  // The stored task has its data file, or it could not be started again. Stored runs must not.
  const stored = JSON.stringify(accounts).slice(1, -1)
  for (const [name, text] of [['terminal', output], ['try', tried.output], ...files]) {
    const rest = name.startsWith('.data') ? text.replaceAll(stored, '') : text
    const found = secrets.find((secret) => rest.includes(secret))
    equal(found, undefined, `${name} has the secret ${found}`)
  }
  const result = JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8'))
  return { codes: [code, tried.code], result, granted, secrets: secrets.length, output: output + tried.output }
}

async function compare(folder: string, server: OAuthServer, grant: string, login: typeof pkceLogin): Promise<string> {
  try {
    const task = taskFor(server.origin, login(server.origin))
    const wrong = new Map([...PASSWORDS].map(([name]) => [name, `p&${crypto.randomUUID()}+ü`]))
    const refused = await run(
      join(folder, 'wrong'),
      server,
      { ...task, load: { users: 10, iterationsPerUser: 1 } },
      wrong,
    )
    deepEqual([refused.result.ledger.failed, server.granted], [10, {}], refused.output)
    ok(refused.codes.every((code) => code !== 0))

    const { codes, result, granted, secrets, output } = await run(join(folder, 'right'), server, task, PASSWORDS)
    deepEqual([codes, result.errors, result.ledger.completed], [[0, 0], [], 100], output)
    const { [grant]: logins = [], refresh_token: refreshes = [] } = granted
    const others = [...PASSWORDS.keys()].filter((name) => name !== SHORT_SESSION).sort()
    deepEqual(logins.filter((name) => name !== SHORT_SESSION).sort(), others)
    for (const name of others)
      ok(refreshes.filter((one) => one === name).length >= 2, `${name} has not refreshed twice`)
    const again = logins.length - PASSWORDS.size
    ok(again > 0)
    const { requests } = result
    deepEqual([requests.refreshes, requests.refusedRefreshes, requests.relogins], [refreshes.length, again, again])
    equal(new Set(server.verifiers).size, server.verifiers.length)
    return `10 logins, ${refreshes.length} refreshes, ${again} new logins after a refused one, no errors; 10 of 10 wrong passwords fail; none of ${secrets} secrets in any output`
  } finally {
    server.close()
  }
}

export const cases: Cases = {
  pkce: async (folder) => compare(folder, await startOidcProvider(), 'authorization_code', pkceLogin),
  password: async (folder) => compare(folder, await startPasswordServer(), 'password', passwordLogin),
}
