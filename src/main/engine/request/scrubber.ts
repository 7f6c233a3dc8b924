import { unescape } from 'node:querystring'
import { mapText, textOf, texts } from '../../../shared/messages/message.ts'
import type { SentRequest, TryResult } from '../../../shared/contract/contract.ts'
import { authTexts, SECRET_FIELDS } from '../../../shared/task/auth-texts.ts'
import { MASK } from '../../../shared/task/mask-spec.ts'
import { maskNamed, maskHeader, secretsInBody } from '../../../shared/task/masking.ts'
import { secretValues } from '../../../shared/task/secret-columns.ts'
import type { TaskSpec, RequestSpec } from '../../../shared/task/task.ts'
import { basicOf } from '../transport/common/compiled-request.ts'
import { secretsOfScript, secretsOfSetup, SHORTEST_SECRET } from '../../../shared/task/script-secrets.ts'
import { constantText } from './variables.ts'

/**
 * Removes the secrets of a task from a text, including secrets that a target sent back. `isCut`: the text was truncated
 * and may end in the middle of a secret.
 */
export type Scrub = (text: string, isCut?: boolean) => string

type Sources = Pick<
  TaskSpec,
  'auth' | 'env' | 'vars' | 'transport' | 'request' | 'steps' | 'data' | 'script' | 'setupValues'
>

/** Minimum length of values that count as secrets only because of their name, such as a cookie. */
const MIN_NAMED = 8
/** At most this many secrets are taken from the data files, and from each request body. */
const MAX_OF_DATA = 100
/** Only the beginning of a body is searched for secrets, because this happens during the run. */
const SEARCHED_CHARACTERS = 16_384

/** @param token returns the current OAuth 2.0 access token. @param further secrets that are known to have been used. */
export function scrubberOf(spec: Sources, token: () => string = () => '', further: readonly string[] = []): Scrub {
  return scrubberFor(() => [...secretsOf(spec), ...further], token)
}

/** For what a script writes itself: names, messages and its log. Only values that are certainly secret are removed. */
export function scrubberOfScript(script: Parameters<typeof secretsOfScript>[0]): Scrub {
  return scrubberFor(() => secretsOfScript(script).certain)
}

/** Names of the extracted values that are secret, because of their own name or of the place where they are sent. */
export function secretStepValues({ auth, steps = [] }: Pick<Sources, 'auth' | 'steps'>): Set<string> {
  const places = [...authTexts(auth).map(({ text }) => text), ...steps.flatMap(({ request }) => namedIn(request))]
  const sent = places.flatMap((text) => [...text.matchAll(/\bstep\.([\w-]+)/g)].map(([, name]) => name!))
  const extracted = steps.flatMap(({ extract = {} }) => Object.keys(extract))
  return new Set([...sent, ...extracted.filter((name) => maskNamed(name, '') === MASK)])
}

/** For the secrets of one iteration. A text that was extracted `as json` is also found without its quotes. */
export function scrubberOfValues(values: readonly (string | null | undefined)[]): Scrub {
  return scrubberFor(() =>
    values.map((value) => value?.replace(/^"(.*)"$/s, '$1') ?? '').filter(({ length }) => length >= MIN_NAMED),
  )
}

function scrubberFor(secrets: () => string[], token: () => string = () => ''): Scrub {
  // Built on first use: most runs keep no sample.
  let known: Spellings[] | null = null
  let present = { text: '', spellings: [] as Spellings[] }
  return (text, isCut = false) => {
    known ??= spellingsOf(secrets())
    if (present.text !== token()) present = { text: token(), spellings: spellingsOf([token()]) }
    return [...known, ...present.spellings].reduce((clean, spellings) => spellings.maskIn(clean, isCut), text)
  }
}

/** Longest first, so that a secret that contains another one is removed whole. */
function spellingsOf(secrets: readonly string[]): Spellings[] {
  const texts = secrets
    .filter(({ length }) => length >= SHORTEST_SECRET)
    .flatMap((secret) => [secret, ...inBase64(secret)])
  return [...new Set(texts)].sort((a, b) => b.length - a.length).map((secret) => new Spellings(secret))
}

/** How a secret looks inside a longer base64 text, at each of the three possible offsets. Characters that also encode neighbouring bytes are left out. */
function inBase64(secret: string): string[] {
  const bytes = Buffer.from(secret)
  const shared = [0, 1, 2].map((before) => {
    const text = Buffer.concat([Buffer.alloc(before), bytes]).toString('base64')
    return text.slice(Math.ceil((before * 8) / 6), Math.floor(((before + bytes.length) * 8) / 6))
  })
  return [...shared, ...shared.map((text) => text.replaceAll('+', '-').replaceAll('/', '_'))].filter(
    ({ length }) => length >= MIN_NAMED,
  )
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
}: Sources): string[] {
  const constant = (text: string): string => constantText(text, { env, vars }) ?? ''
  const of = (name: string): string => constant(authTexts(auth).find(({ path }) => path === `auth.${name}`)?.text ?? '')
  const fields = auth === undefined ? [] : SECRET_FIELDS[auth.type].map(of)
  const basic = auth?.type === 'basic' ? [Buffer.from(`${of('username')}:${of('password')}`).toString('base64')] : []
  const named = [
    ...Object.entries(vars)
      .filter(([name, value]) => maskNamed(name, value) === MASK)
      .map(([, value]) => value),
    ...[request, ...steps.map((step) => step.request)].flatMap(namedIn).map(constant),
  ]
  const found = [secretsOfScript(script ?? {}), secretsOfSetup([setupValues, ...steps.map(({ values }) => values)])]
  return [
    ...Object.values(env),
    ...found.flatMap(({ certain, possible }) => [...certain, ...possible]),
    ...Object.values(data).flatMap(secretValues).slice(0, MAX_OF_DATA),
    constant(transport.passphrase ?? ''),
    ...fields,
    ...basic,
    ...proxySecrets(transport.proxy),
    ...named.filter(({ length }) => length >= MIN_NAMED),
  ]
}

/** Values in headers, URL and body whose names say that they are secret. */
function namedIn({ headers, url, form = {}, multipart = [], body, message, send }: RequestSpec): string[] {
  const fields = Object.entries(headers)
    .filter(([name]) => maskHeader(name, '') === MASK)
    .flatMap(([, value]) => value)
  const credentials = fields
    .flatMap((value) => value.split(/;\s*/))
    .map((value) => value.replace(/^(?:[\w-]+ |[^\s=]+=)(?=.)/, ''))
  const query = [
    ...new URLSearchParams(/\?([^#]*)/.exec(url)?.[1] ?? ''),
    ...Object.entries(form).flatMap(([name, value]) => [value].flat().map((one) => [name, one] as const)),
    ...multipart.map(({ name, value = '' }) => [name, value] as const),
  ]
  const inBody = secretsInBody((body ?? message ?? send ?? '').slice(0, SEARCHED_CHARACTERS))
  return [
    ...fields,
    ...credentials,
    ...inBody.slice(0, MAX_OF_DATA).flatMap((value) => [value, unescape(value.replaceAll('+', ' '))]),
    ...query.filter(([name]) => maskNamed(name, '') === MASK).map(([, value]) => value),
  ]
}

function proxySecrets(proxy: string | undefined): string[] {
  const url = proxy === undefined ? null : URL.parse(proxy)
  return url === null || url.password === ''
    ? []
    : [decodeURIComponent(url.password), basicOf(url).replace(/^Basic /, '')]
}

/** Removes the secrets of a task from the result of `tryOnce`, because the person who sees it may not know them. */
export function withoutSecrets(result: TryResult, scrub: Scrub): TryResult {
  const { steps } = result
  const cleaned = withoutSecretsIn(result, scrub)
  if (steps === undefined) return cleaned
  const scrubbed = steps.map((step) => ({
    ...withoutSecretsIn(step, scrub),
    url: scrub(step.url),
    extracted: Object.fromEntries(Object.entries(step.extracted).map(([name, value]) => [name, scrub(value)])),
  }))
  return { ...cleaned, steps: scrubbed }
}

function withoutSecretsIn<T extends Pick<TryResult, 'head' | 'body' | 'checks' | 'error' | 'sent'>>(
  result: T,
  scrub: Scrub,
): T {
  const { head, body, checks, error, sent } = result
  return {
    ...result,
    head: scrub(head, true),
    body: scrub(body, true),
    checks: checks.map((check) => ({
      ...check,
      ...texts({ actual: mapText(textOf(check, 'actual'), (text) => scrub(text, true)) }),
    })),
    error: error === null ? null : { ...error, ...texts({ message: mapText(textOf(error, 'message'), scrub) }) },
    ...(sent === undefined ? {} : { sent: sentWithoutSecrets(sent, scrub) }),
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

/** Characters that no encoding changes. */
const PLAIN = /^[\w.~-]$/
const NAMES: Record<string, string> = { '&': 'amp', '<': 'lt', '>': 'gt', '"': 'quot', "'": 'apos' }
/** The search for a secret starts with this many of its characters; a truncated secret must show at least these. */
const BEGINNING = 4
const LONGEST_ESCAPE = 20

/**
 * Finds one secret in text that a server echoed: unchanged, or with any of its characters escaped for HTML, XML, JSON or
 * a URL.
 */
class Spellings {
  readonly #secret: string
  readonly #characters: RegExp[]
  readonly #beginning: RegExp

  constructor(secret: string) {
    const patterns = [...secret].map(patternOf)
    this.#secret = secret
    this.#characters = patterns.map((pattern) => new RegExp(pattern, 'y'))
    this.#beginning = new RegExp(patterns.slice(0, BEGINNING).join(''), 'g')
  }

  /** @param isCut the text may end in the middle of the secret; the part that is there is masked then. */
  maskIn(text: string, isCut: boolean): string {
    const rest = text.includes(this.#secret) ? text.replaceAll(this.#secret, MASK) : text
    let clean = ''
    let from = 0
    this.#beginning.lastIndex = 0
    for (let found = this.#beginning.exec(rest); found !== null; found = this.#beginning.exec(rest)) {
      const end = this.#endIn(rest, found.index, isCut)
      this.#beginning.lastIndex = end ?? found.index + 1
      if (end === null) continue
      clean += rest.slice(from, found.index) + MASK
      from = end
    }
    return clean + rest.slice(from)
  }

  /** The end of the secret that begins at `start`; null if the text there is a different one. */
  #endIn(text: string, start: number, isCut: boolean): number | null {
    let [before, at] = [start, start]
    for (const character of this.#characters) {
      character.lastIndex = at
      // Also try one position earlier: the first character of a truncated escape sequence may have matched by itself.
      if (!character.test(text))
        return isCut && (isHalfCharacter(text, at) || isHalfCharacter(text, before)) ? text.length : null
      ;[before, at] = [at, character.lastIndex]
    }
    return at
  }
}

/** Whether the text ends at `from`, or in the middle of an escape sequence that begins there. */
function isHalfCharacter(text: string, from: number): boolean {
  return text.length - from < LONGEST_ESCAPE && /^([%&\\][\w#;&%\\]*|[\u0080-\u00ff\ufffd]*)$/.test(text.slice(from))
}

/** A pattern for all encodings of a character, also repeated ones. Escaped forms come first, because some begin with the character itself. */
function patternOf(character: string): string {
  const literal = character.replace(/[\\^$.*+?()[\]{}|/-]/g, '\\$&')
  if (PLAIN.test(character)) return literal
  const code = character.codePointAt(0)!
  const bytes = Buffer.from(character.toWellFormed())
  const name = NAMES[character]
  const ways = [
    [...bytes].map((byte) => `%(?:25){0,3}${hexPattern(byte, 2)}`).join(''),
    `\\\\{0,4}(?:&|u0026)(?:amp;){0,3}(?:#0{0,4}${code}|#[xX]0{0,4}${hexPattern(code, 1)}${name === undefined ? '' : `|${name}`});?`,
    [...Array(character.length).keys()]
      .map((index) => `\\\\{1,4}u${hexPattern(character.charCodeAt(index), 4)}`)
      .join(''),
    `\\\\{1,4}${literal}`,
    ...(character === ' ' ? ['\\+'] : []),
    ...(character === '\n' ? ['\\\\{1,4}n'] : []),
    ...(code > 0x7f ? [bytes.toString('latin1').replace(/[\\^$.*+?()[\]{}|/-]/g, '\\$&')] : []),
    literal,
  ]
  return `(?:${ways.join('|')})`
}

/** Matches a number in hexadecimal digits of either case. */
export function hexPattern(value: number, digits: number): string {
  return value
    .toString(16)
    .padStart(digits, '0')
    .replace(/[a-f]/g, (digit) => `[${digit}${digit.toUpperCase()}]`)
}
