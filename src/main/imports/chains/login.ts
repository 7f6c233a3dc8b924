import type { ChainsInput } from '../../../shared/contract/contract.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import { mapStrings } from '../../../shared/records.ts'
import { formatJsonPath } from '../../../shared/task/expressions/json-path.ts'
import { literally } from '../../../shared/task/expressions/template-text.ts'
import { isPasswordName, isSecretHeader, isSecretName } from '../../../shared/task/secret-names.ts'
import type { RequestSpec, StepSpec } from '../../../shared/task/task.ts'
import { member, record, text } from '../common/foreign.ts'
import { refusal } from '../common/notes.ts'
import { preferredType } from '../openapi/body.ts'
import type { Operation } from '../openapi/operations.ts'
import type { RequestParts } from '../openapi/parameters.ts'
import { describedAnswer, answerHeader, scalarsIn, type Answer } from './answers.ts'
import { variable, withBraces } from './bodies.ts'
import type { Caller, Credentials } from './caller.ts'
import { valueOfPath } from './ids.ts'
import { templateOf } from './resources.ts'
import { plainName, segmentsOf } from './words.ts'

/** Finds how a user logs in with a name and a password, where the token is, and how the other requests send it. */

/** The variables with the name and the password. */
export interface Account {
  name: string
  password: string
}

export interface Login {
  /** Missing if each request sends the password. */
  step?: StepSpec
  credentials: Credentials
}

interface Candidate {
  step: StepSpec
  operation?: Operation
}

interface Token {
  /** For `extract`. */
  expression: string
  valueIn: (answer: Answer) => unknown
}

export interface LoginParts extends Pick<RequestParts, 'document' | 'samples' | 'security'> {
  operations: readonly Operation[]
  baseUrl: string
  input: ChainsInput
}

const TOKEN = 'step.token'
const LOGIN =
  /^(?:log_?[io]n|sign_?[io]n|auth(?:enticate|entication|withpassword)?|sessions?|\w*tokens?(?:auth|obtain)?|jwt|create)$/
const USER = [/^(?:user|login)(?:name)?$/, /mail/, /^(?:user|login|identi|account|name$|id$)/]
const OTHER_TOKEN = /refresh|type|expir|[cx]srf|accessor|^idtoken$/
const MAX_PROBES = 3
const MAX_TOKENS = 3

export function userFieldIn(names: readonly string[]): string | undefined {
  return USER.flatMap((kind) => names.filter((name) => !isPasswordName(name) && kind.test(plainName(name))))[0]
}

/** The login that the description suggests. Undefined if it has none. */
export function describedLogin(account: Account, parts: LoginParts): Login | undefined {
  const [candidate] = candidatesOf(account, parts)
  if (candidate === undefined) return undefined
  const { step, operation } = candidate
  const answer = operation && describedAnswer(operation, parts, new Map())
  const isCookie = parts.security.definitions.some((one) => one['in'] === 'cookie')
  const [token] = answer === undefined ? [] : tokensIn(answer)
  if (token === undefined && isCookie) return { step, credentials: {} }
  const extract = { token: token?.expression ?? '$.access_token' }
  return { step: { ...step, extract }, credentials: waysOf(parts)[0]! }
}

export function basicLogin({ name, password }: Account): Login {
  return { credentials: { auth: { type: 'basic', username: `{{${name}}}`, password: `{{${password}}}` } } }
}

/**
 * Logs the caller in. A login is proven by a request that is refused without it. Throws AppError `bad-input`.
 * @param probes requests that only read.
 */
export async function triedLogin(
  caller: Caller,
  account: Account,
  probes: readonly RequestSpec[],
  parts: LoginParts,
): Promise<Login> {
  const given = caller.credentials
  const guarded: RequestSpec[] = []
  for (const request of probes)
    if (guarded.length < MAX_PROBES && [302, 401, 403].includes((await caller.sendOnce({ request })).status))
      guarded.push(request)
  let why: string | undefined
  const works = async ({ credentials }: Login): Promise<boolean> => {
    caller.credentials = { ...credentials, headers: { ...given.headers, ...credentials.headers } }
    for (const request of guarded) {
      const answer = await caller.sendOnce({ request })
      if (answer.ok) return true
      why ??= answer.why
    }
    return guarded.length === 0
  }
  const candidates = candidatesOf(account, parts)
  const isOwn = ({ step }: Candidate): boolean =>
    parts.input.login !== undefined || step.request.url.startsWith(`${new URL(parts.baseUrl).origin}/`)
  const { url } = candidates[0]?.step.request ?? {}
  if (url !== undefined && !candidates.some(isOwn))
    throw refusal(msg('chains.loginElsewhere', { url }), msg('chains.nameLogin', { url }), 'login')
  for (const { step } of candidates.filter(isOwn)) {
    const logIn = async (token?: Token): Promise<Answer> => {
      const { credentials } = caller
      caller.credentials = given
      const answer = await caller.sendOnce(step).finally(() => (caller.credentials = credentials))
      if (token !== undefined && answer.ok) caller.ofUser.set(TOKEN, token.valueIn(answer))
      return answer
    }
    const answer = await logIn()
    if (!answer.ok && !(answer.status < 400 && answerHeader(answer, 'set-cookie') !== undefined)) why ??= answer.why
    else
      for (const [token, login] of loginsOf(step, answer, parts)) {
        caller.ofUser.set(TOKEN, token?.valueIn(answer))
        caller.renew = () => logIn(token)
        if (await works(login)) return login
      }
  }
  caller.renew = undefined
  if ((guarded.length > 0 || candidates.length === 0) && (await works(basicLogin(account)))) return basicLogin(account)
  const name = text(caller.ofUser.get(account.name)) ?? ''
  throw refusal(msg('chains.loginFailed', { name, why: why ?? '' }), msg('chains.checkLogin'), 'account')
}

/** Each token in each way, and at last the cookies alone. */
function loginsOf(step: StepSpec, answer: Answer, parts: LoginParts): [Token | undefined, Login][] {
  const withTokens = tokensIn(answer).flatMap((token) =>
    waysOf(parts).map((credentials): [Token, Login] => [
      token,
      { step: { ...step, extract: { token: token.expression } }, credentials },
    ]),
  )
  return [...withTokens, [undefined, { step, credentials: {} }]]
}

function tokensIn(answer: Answer): Token[] {
  const nameOf = (path: readonly unknown[]): string => plainName(text(path.at(-1)) ?? 'token')
  const rankOf = (path: readonly unknown[]): number => (/access|^token$/.test(nameOf(path)) ? 0 : 1)
  const inBody = scalarsIn(answer.json)
    .filter(
      ({ path, value }) =>
        typeof value === 'string' && !OTHER_TOKEN.test(nameOf(path)) && !isPasswordName(nameOf(path)),
    )
    .filter(({ path }) => isSecretName(nameOf(path)) || /^(?:access|key|sessionkey)$/.test(nameOf(path)))
    .toSorted((a, b) => rankOf(a.path) - rankOf(b.path))
    .map(({ path }): Token => ({
      expression: formatJsonPath({ steps: path }),
      valueIn: ({ json }) => valueOfPath(json, path),
    }))
  const inHeaders = answer.headers
    .filter(([name]) => isSecretHeader(name) && !/cookie/.test(name) && !OTHER_TOKEN.test(name))
    .map(([name]): Token => ({
      expression: String.raw`header ${name} "\S+$"`,
      valueIn: (one) => /\S+$/.exec(answerHeader(one, name) ?? '')?.[0],
    }))
  const isBare = answer.json === undefined && /^[\w.~+/=-]{16,}\s*$/.test(answer.body)
  const bare: Token = { expression: String.raw`body "\S+"`, valueIn: ({ body }) => body.trim() }
  return [...inBody, ...inHeaders, ...(isBare ? [bare] : [])].slice(0, MAX_TOKENS)
}

/** The ways to send a token, those of the description first. */
function waysOf({ security: { definitions } }: LoginParts): Credentials[] {
  const bearer: Credentials = { auth: { type: 'bearer', token: `{{${TOKEN}}}` } }
  const asKey = (name: string, prefix = ''): Credentials => ({
    auth: { type: 'api-key', in: 'header', name, value: `${prefix}{{${TOKEN}}}` },
  })
  const names = definitions.flatMap((one) =>
    one['type'] === 'apiKey' && one['in'] === 'header' ? (text(one['name']) ?? []) : [],
  )
  const own = names.filter((name) => !/^authorization$/i.test(name)).map((name) => asKey(name))
  const hasBearer = definitions.some(({ type, scheme }) => type === 'oauth2' || /^bearer$/i.test(text(scheme) ?? ''))
  return [
    ...(hasBearer ? [bearer, ...own] : [...own, bearer]),
    asKey('Authorization', 'Token '),
    asKey('Authorization'),
  ]
}

function candidatesOf(account: Account, parts: LoginParts): Candidate[] {
  const [name, password] = [variable(account.name), variable(account.password)]
  const urlOf = (written: string): string => URL.parse(written, `${parts.baseUrl}/`)?.href ?? written
  const form = { grant_type: 'password', username: name, password }
  const { login } = parts.input
  if (login !== undefined)
    return [
      { username: name, password },
      { email: name, password },
    ]
      .map((fields) => ({ step: loginStep(urlOf(login), fields, true) }))
      .concat({ step: loginStep(urlOf(login), form, false) })
  const described = parts.operations
    .flatMap((operation) => candidateOf(operation, name, password, parts) ?? [])
    .toSorted((a, b) => a.operation.path.length - b.operation.path.length)
  const ofOAuth = parts.security.definitions
    .flatMap(({ flows }) => text(member(member(flows, 'password'), 'tokenUrl')) ?? [])
    .map((url) => ({ step: loginStep(urlOf(url), form, false) }))
  return [...described, ...ofOAuth].slice(0, 4)
}

/** A login is a POST that is named like one, and takes a password and a user. */
function candidateOf(
  operation: Operation,
  name: string,
  password: string,
  parts: LoginParts,
): Required<Candidate> | undefined {
  const { document, samples, baseUrl } = parts
  const [last = '', before = ''] = segmentsOf(operation.path).map(plainName).toReversed()
  if (operation.method !== 'POST' || !LOGIN.test(last) || (last === 'create' && !LOGIN.test(before))) return undefined
  const { content } = document.follow(operation.operation['requestBody'])
  const type = preferredType(content) ?? ''
  const fieldsOf = (written: readonly unknown[], isInner: boolean): Record<string, unknown> | undefined => {
    const { properties, required } = samples.schemaOf(...written)
    const names = [...properties.keys()]
    if (names.length === 1 && !isInner && !isPasswordName(names[0]!)) {
      const inner = fieldsOf(properties.get(names[0]!)!, true)
      return inner && { [names[0]!]: inner }
    }
    const [secret, user] = [names.find(isPasswordName), userFieldIn(names)]
    if (secret === undefined || (user === undefined && !operation.path.includes('{'))) return undefined
    const others = [...required].map((one) => [one, samples.plainValue(samples.schemaOf(...properties.get(one)!), one)])
    const grant = properties.has('grant_type') && { grant_type: 'password' }
    return {
      ...Object.fromEntries(others),
      ...grant,
      ...(user !== undefined && { [user]: name }),
      [secret]: password,
    } as Record<string, unknown>
  }
  const fields = fieldsOf([document.follow(record(content)[type])['schema']], false)
  const pieces = templateOf(operation, parts).split(/\{([^{}]+)\}/)
  const isOfUser = pieces.length === 1 || (pieces.length === 3 && userFieldIn([pieces[1]!]) !== undefined)
  if (fields === undefined || !isOfUser) return undefined
  const url = baseUrl + pieces.map((piece, i) => (i === 1 ? name : piece)).join('')
  return { operation, step: loginStep(url, fields, !/form/i.test(type)) }
}

function loginStep(url: string, fields: Record<string, unknown>, isJson: boolean): StepSpec {
  const form = Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, text(value) ?? '']))
  const content = isJson
    ? { headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(fields) }
    : { headers: {}, form }
  const request = mapStrings({ method: 'POST', url, ...content }, (one) => withBraces(literally(one)))
  return { name: 'login', once: 'user', request }
}
