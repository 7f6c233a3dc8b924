import { unescape } from 'node:querystring'
import { mapText, messageOfField, texts } from '../../../shared/messages/message.ts'
import type { SentRequest, TryResult, TryStep } from '../../../shared/contract/contract.ts'
import { authTexts } from '../../../shared/task/request/auth-texts.ts'
import { MASK } from '../../../shared/task/secrets/mask-spec.ts'
import { maskNamed, maskHeader, secretsInBody } from '../../../shared/task/masking.ts'
import { spellingsOf, type Spellings } from '../../../shared/task/secrets/secret-spellings.ts'
import { scriptsIn, textOfCode } from '../../../shared/task/code-parts.ts'
import { textOfInitial } from '../../../shared/task/code.ts'
import { secretLiterals } from '../../../shared/task/secrets/code-secrets.ts'
import { valuesOfSecretFields } from '../../../shared/task/secrets/issued-tokens.ts'
import { echoesOf } from '../../../shared/task/secrets/secret-fields.ts'
import { secretValues, withNamedSecrets } from '../../../shared/task/secrets/secret-columns.ts'
import type { AuthSpec, StepSpec, RequestSpec } from '../../../shared/task/task.ts'
import { isSecretHeader } from '../../../shared/task/secret-names.ts'
import { basicOf } from '../transport/common/compiled-request.ts'
import { secretsOfScript, secretsOfSetup } from '../../../shared/task/secrets/script-secrets.ts'
import { constantText, type ValueSources } from './variables.ts'
import { heartbeatTexts } from '../../../shared/task/heartbeat.ts'
import { socketIoTexts } from '../../../shared/task/socket-io.ts'
import { fieldsUsed } from '../../../shared/task/values/used-values.ts'
import { assignedValues } from '../../../shared/task/steps/flow.ts'
import { secretsOfShared, SHARED_VALUES, sharedValuesIn } from '../../../shared/task/values/shared-values.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/**
 * Removes the secrets of a task from a text, including secrets that a target sent back. `isCut`: the text was truncated
 * and may end in the middle of a secret.
 */
export type Scrub = (text: string, isCut?: boolean) => string

type Sources = Pick<
  Workload,
  'auth' | 'env' | 'vars' | 'transport' | 'request' | 'steps' | 'data' | 'script' | 'setupValues' | 'code' | 'flow'
>

/** Minimum length of values that count as secrets only because of their name, such as a cookie. */
const MIN_NAMED = 8
/** At most this many secrets are taken from the data files, and from each request body. */
const MAX_OF_DATA = 100
/** Only the beginning of a body is searched for secrets, because this happens during the run. */
const SEARCHED_CHARACTERS = 16_384

const USED_VALUE = /\bstep\.([\w.-]+)|\{\{\s*pm\s+(?:"([^"]+)"|([^\s"}]+))/g

/** A variable of Postman or JMeter without a value is only its name, which warnings must be able to show. */
const ONLY_NAME = /^(?:\{\{\s*pm\s[^{}]*\}\}|\$\{[\w.-]+\})$/

/** S3 answers a wrong signature with the signed headers in hex, the session token among them. */
const ECHO_IN_HEX = /(<CanonicalRequestBytes>)[^<]+/
/** Not inside of a hash, which also covers values that are no secret. */
const DRAWN_VALUE = /\{\{\s*(?:raw\s+|json\s+)?draw\.([\w-]+)/g

const NO_TOKENS: readonly string[] = []

/**
 * @param tokens returns the recent OAuth 2.0 access tokens. @param further secrets that are known to have been used.
 */
export function scrubberOf(spec: Sources, tokens?: () => readonly string[], further: readonly string[] = []): Scrub {
  return scrubberFor(() => [...secretsOf(spec), ...further], tokens)
}

/** Scrubs text that a script produces: names, messages and its log. Removes only values that are certainly secret. */
export function scrubberOfScript(script: Parameters<typeof secretsOfScript>[0]): Scrub {
  return scrubberFor(() => secretsOfScript(script).certain)
}

/** Names of the extracted values and variables of code that are secret: by their name, their source, or where they are sent. */
export function secretStepValues({ auth, steps = [], flow }: Pick<Workload, 'auth' | 'steps' | 'flow'>): Set<string> {
  const sent = secretPlaces(auth, steps).flatMap(valuesUsedIn)
  const extracted = steps.flatMap(({ extract = {} }) => Object.keys(extract))
  const fields = steps[0] === undefined ? [] : fieldsUsed({ request: steps[0].request, steps })
  const isSecret = (name: string): boolean => maskNamed(name.split('.').at(-1)!, '') === MASK
  const named = [...extracted, ...fields, ...assignedValues(flow)].filter(isSecret)
  return new Set([...sent, ...named, ...steps.flatMap(valuesOfSecretFields)])
}

/** Names of the variables that are sent in `auth` or under a secret name. Code can also change those of `vars` and `env`. */
export function sentVariables({ auth, steps = [] }: Pick<Workload, 'auth' | 'steps'>): Set<string> {
  return new Set(secretPlaces(auth, steps).flatMap((text) => valuesUsedIn(text.replace(/\b(?:vars|env)\./g, 'step.'))))
}

function valuesUsedIn(text: string): string[] {
  return [...text.matchAll(USED_VALUE)].map(([, ...names]) => names.find(Boolean)!)
}

/** Names of the values of `draw` that are secret in the same ways, such as a password or the verifier of PKCE. */
export function secretDrawnValues({
  auth,
  steps = [],
  draw = {},
}: Pick<Workload, 'auth' | 'steps' | 'draw'>): string[] {
  const names = Object.keys(draw)
  if (names.length === 0) return []
  const sent = secretPlaces(auth, steps).flatMap((text) => [...text.matchAll(DRAWN_VALUE)].map(([, name]) => name))
  return names.filter((name) => sent.includes(name) || maskNamed(name, '') === MASK)
}

function secretPlaces(auth: AuthSpec | undefined, steps: readonly StepSpec[]): string[] {
  const ofAuth = authsOf(auth, steps).flatMap(authTexts)
  return [...ofAuth.map(({ text }) => text), ...steps.flatMap(({ request }) => namedIn(request))]
}

/** The values of secret columns in the rows that iteration `n` uses. `scrubberOf` covers only the first rows. */
export function secretsOfRows(
  { data = {} }: Pick<Sources, 'data'>,
  rows: ValueSources['data'],
  n: number,
  round: number = 0,
): string[] {
  return Object.entries(data).flatMap(([name, file]) => {
    const { secret = [] } = withNamedSecrets(file)
    const cursor = secret.length === 0 && file.jsonl === undefined ? undefined : rows.get(name)
    const nestedIn = (cell: string): string[] =>
      /^[[{]/.test(cell) ? secretsOfValues(secretsInBody(cell.slice(0, SEARCHED_CHARACTERS))) : []
    return (
      cursor?.row(n, round).flatMap((cell, i) => (secret.includes(cursor.columns[i]!) ? cell : nestedIn(cell))) ?? []
    )
  })
}

/** Scrubs the secrets of one iteration. A string extracted `as json` is also matched without its quotes. */
export function scrubberOfValues(values: readonly (string | null | undefined)[]): Scrub {
  return scrubberFor(() => secretsOfValues(values))
}

export function secretsOfValues(values: readonly (string | null | undefined)[]): string[] {
  return values.map((value) => value?.replace(/^"(.*)"$/s, '$1') ?? '').filter(({ length }) => length >= MIN_NAMED)
}

/** The credentials in a request that code has made. It may have kept them in no variable. */
export function secretsOfHeaders(headers: readonly (readonly [name: string, value: string])[] = []): string[] {
  return secretsOfValues(credentialsIn(headers.flatMap(([name, value]) => (isSecretHeader(name) ? value : []))))
}

export function scrubberFor(secrets: () => string[], tokens = (): readonly string[] => NO_TOKENS): Scrub {
  // Built on first use, because many scrubbers are never used.
  let known: Spellings[] | null = null
  let present = { texts: NO_TOKENS, spellings: [] as Spellings[] }
  return (text, isCut = false) => {
    known ??= spellingsOf(secrets())
    if (tokens().some((token, i) => token !== present.texts[i]))
      present = { texts: [...tokens()], spellings: spellingsOf(tokens()) }
    const readable = text.replace(ECHO_IN_HEX, `$1${MASK}`)
    const all = [...known, ...present.spellings]
    const masked = (part: string, mayBeCut: boolean): string =>
      all.reduce((clean, spellings) => spellings.maskIn(clean, mayBeCut), part)
    // Messages shorten long values, such as the text of a gRPC status.
    const parts = masked(readable, isCut).split('…')
    return parts.map((part, i) => (i < parts.length - 1 ? masked(part, true) : part)).join('…')
  }
}

function secretsOf({
  auth,
  env = {},
  vars = {},
  transport,
  request,
  steps = [],
  data = {},
  script,
  setupValues,
  code,
  flow,
}: Sources): string[] {
  const constant = (text: string): string => (ONLY_NAME.test(text) ? '' : (constantText(text, { env, vars }) ?? ''))
  const named = [
    ...Object.entries(vars)
      .filter(([name, value]) => maskNamed(name, value) === MASK)
      .map(([, value]) => value),
    ...[request, ...steps.map((step) => step.request)].flatMap(namedIn).map(constant),
    ...initialSecrets(code, auth, steps).map(constant),
    ...steps.flatMap((step) => (step.values ? valuesOfSecretFields(step).map((name) => step.values![name] ?? '') : [])),
    ...scriptsIn({ code, steps, flow }).flatMap((one) =>
      secretLiterals(textOfCode(one.code) ?? '').map(({ value }) => value),
    ),
  ]
  const found = [
    secretsOfScript(script ?? {}),
    secretsOfSetup([setupValues, ...steps.map(({ values }) => ({ ...values, [SHARED_VALUES]: null }))]),
  ]
  return [
    ...Object.values(env),
    ...secretsOfShared(sharedValuesIn({ steps })).slice(0, MAX_OF_DATA),
    ...found.flatMap(({ certain, possible }) => [...certain, ...possible]),
    ...Object.values(data).map(withNamedSecrets).flatMap(secretValues).slice(0, MAX_OF_DATA),
    ...echoesOf('transport', transport, constant),
    ...authsOf(auth, steps).flatMap((one) => secretsOfAuth(one, constant)),
    ...proxyCredentials(transport.proxy),
    ...named.filter(({ length }) => length >= MIN_NAMED),
  ]
}

/** The secrets among the variables with which code starts. */
function initialSecrets(code: Sources['code'], auth: AuthSpec | undefined, steps: StepSpec[]): string[] {
  if (code?.variables === undefined) return []
  const sent = secretStepValues({ steps, ...(auth && { auth }) })
  return Object.values(code.variables)
    .flatMap((scope) => Object.entries(scope))
    .filter(([name]) => sent.has(name) || maskNamed(name, '') === MASK)
    .map(([, initial]) => textOfInitial(initial))
}

function authsOf(ofTask: AuthSpec | undefined, steps: readonly StepSpec[]): AuthSpec[] {
  return [ofTask, ...steps.map(({ auth }) => auth)].filter((auth) => typeof auth === 'object')
}

function secretsOfAuth(auth: AuthSpec, constant: (text: string) => string): string[] {
  const basic =
    auth.type === 'basic'
      ? [Buffer.from(`${constant(auth.username)}:${constant(auth.password)}`).toString('base64')]
      : []
  return [...echoesOf('auth', auth, constant), ...basic]
}

/** Values in headers, URL and body whose names say that they are secret. */
function namedIn(request: RequestSpec): string[] {
  const { headers, url, form = {}, multipart = [], body, message, send, socketio, heartbeat } = request
  const fields = Object.entries(headers)
    .filter(([name]) => maskHeader(name, '') === MASK)
    .flatMap(([, value]) => value)
  const query = [
    ...new URLSearchParams(/\?([^#]*)/.exec(url)?.[1] ?? ''),
    ...Object.entries(form).flatMap(([name, value]) => [value].flat().map((one) => [name, one] as const)),
    ...multipart.map(({ name, value = '' }) => [name, value] as const),
  ]
  const ofSocket = [...socketIoTexts(socketio), ...heartbeatTexts(heartbeat)].map(([, text]) => text)
  const contents = [body ?? message ?? send ?? '', ...ofSocket]
  const inBody = contents.flatMap((text) => secretsInBody(text.slice(0, SEARCHED_CHARACTERS)))
  return [
    ...fields,
    ...credentialsIn(fields),
    ...inBody.slice(0, MAX_OF_DATA).flatMap((value) => [value, unescape(value.replaceAll('+', ' '))]),
    ...query.filter(([name]) => maskNamed(name, '') === MASK).map(([, value]) => value),
  ]
}

/** Without the scheme, or the name of a cookie. */
function credentialsIn(fields: readonly string[]): string[] {
  return fields.flatMap((value) => value.split(/;\s*/)).map((value) => value.replace(/^(?:[\w-]+ |[^\s=]+=)(?=.)/, ''))
}

/** The login of a proxy as it is sent. */
function proxyCredentials(proxy: string | undefined): string[] {
  const url = proxy === undefined ? null : URL.parse(proxy)
  return url === null || url.password === '' ? [] : [basicOf(url).replace(/^Basic /, '')]
}

/** Removes the secrets of a task from the result of `tryOnce`, because the person who sees it may not know them. */
export function scrubTryResult(result: TryResult, scrub: Scrub): TryResult {
  const { steps } = result
  const cleaned = withoutSecretsIn(result, scrub)
  if (steps === undefined) return cleaned
  return { ...cleaned, steps: steps.map((step) => stepWithoutSecrets(step, scrub)) }
}

export function stepWithoutSecrets(step: TryStep, scrub: Scrub): TryStep {
  return {
    ...withoutSecretsIn(step, scrub),
    url: scrub(step.url),
    ...(step.recorded && { recorded: step.recorded.map((one) => ({ ...one, name: scrub(one.name) })) }),
    extracted: Object.fromEntries(Object.entries(step.extracted).map(([name, value]) => [name, scrub(value)])),
    ...(step.code && {
      checks: withoutSecretsIn(step, scrub).checks.map((check) => ({ ...check, expression: scrub(check.expression) })),
      code: {
        ...step.code,
        log: step.code.log.map((line) => ({ ...line, text: scrub(line.text, true) })),
        requests: step.code.requests.map((request) => ({ ...request, url: scrub(request.url) })),
      },
    }),
  }
}

type Response = Pick<TryResult, 'head' | 'body' | 'longBody' | 'checks' | 'error' | 'sent' | 'values'>

function withoutSecretsIn<T extends Response>(result: T, scrub: Scrub): T {
  const { head, body, longBody, checks, error, sent, values } = result
  return {
    ...result,
    head: scrub(head, true),
    body: scrub(body, true),
    ...(longBody && { longBody: { ...longBody, body: scrub(longBody.body, true) } }),
    checks: checks.map((check) => ({
      ...check,
      ...texts({ actual: mapText(messageOfField(check, 'actual'), (text) => scrub(text, true)) }),
    })),
    error:
      error === null ? null : { ...error, ...texts({ message: mapText(messageOfField(error, 'message'), scrub) }) },
    ...(sent === undefined ? {} : { sent: sentWithoutSecrets(sent, scrub) }),
    ...(values && { values: Object.fromEntries(Object.entries(values).filter(([, text]) => scrub(text) === text)) }),
  }
}

/** Base64 hides a short password from the search, so the credentials are masked as a whole. */
const BASIC = /^(basic +)\S.*$/i

function sentWithoutSecrets(sent: SentRequest, scrub: Scrub): SentRequest {
  return {
    ...sent,
    url: scrub(sent.url),
    headers: sent.headers.map(([name, value]) => [name, scrub(value.replace(BASIC, `$1${MASK}`))]),
    body: scrub(sent.body, sent.truncated),
  }
}
