import { authTexts } from '../../../shared/task/request/auth-texts.ts'
import { SENT, sentTexts } from '../../../shared/task/heartbeat.ts'
import { findHeader, writtenHeaderName } from '../../../shared/task/request/header-name.ts'
import type { RequestSpec, AuthSpec } from '../../../shared/task/task.ts'
import { templatesOf } from '../../../shared/task/values/template-problems.ts'
import { hasVariables, parseTemplate, variablesIn } from '../../../shared/task/expressions/template-text.ts'
import type { Variable } from '../../../shared/task/expressions/template-text.ts'
import { textEncoder } from '../../content/encode-text.ts'
import { wireOf } from '../transport/common/compiled-request.ts'
import type { RequestSource, CompiledRequest } from '../transport/common/compiled-request.ts'
import { inUrl, rawInUrl, placeInHeader, placeInBody, asIs, binary, recoding, utf8Of } from './variable-places.ts'
import type { Place } from './variable-places.ts'
import type { VariableValue } from './random-values.ts'
import { asJson } from './variable-types.ts'
import { constantOf, variableValue } from './variables.ts'
import type { AddedValue, ValueSources } from './variables.ts'
import { decoderOf } from './message-bytes.ts'
import { SignedValues } from './signing.ts'
import { sentLength } from '../transport/common/upload.ts'
import { uploadsOf } from '../../../shared/task/data/uploads.ts'
import { inputError, problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/data.ts'
import { withMarkedUploads } from './row-uploads.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/**
 * A request in which every variable is replaced by a unique placeholder, called a mark. It is compiled like any other
 * request, and the marks are then located in the result. This way one compiler formats all requests, and variables
 * cannot change their structure.
 */
export interface MarkedRequest {
  request: RequestSpec
  /** The variables, indexed by the number in their mark. */
  variables: (Variable | AddedValue)[]
  /** Matches a mark; the group is its number. */
  mark: RegExp
}

/** Returns null for a request without variables and without `auth`. */
export function markVariables(request: RequestSpec, auth?: AuthSpec, data?: Workload['data']): MarkedRequest | null {
  const texts = templatesOf(request).map(({ text }) => text)
  if (auth === undefined && !texts.some(hasVariables)) return null
  const word = unusedWord([
    ...texts,
    ...authTexts(auth).map(({ text }) => text),
    ...(request.multipart ?? []).map(({ base64 = '' }) => Buffer.from(base64, 'base64').toString('latin1')),
  ])
  const variables: MarkedRequest['variables'] = []
  const mark = (what: Variable | AddedValue): string => `${word}${variables.push(what) - 1}${word}`
  const marked = (text: string): string => {
    const parsed = parseTemplate(text)
    return parsed.ok ? parsed.parts.map((part) => (typeof part === 'string' ? part : mark(part))).join('') : text
  }
  const withMarks = withMarkedUploads(withTexts(request, marked), data, mark)
  return {
    request: auth === undefined ? withMarks : withAuth(withMarks, auth, marked, mark),
    variables,
    mark: new RegExp(`${word}(\\d+)${word}`),
  }
}

function unusedWord(texts: readonly string[]): string {
  let word = 'zvz'
  while (texts.some((text) => text.toLowerCase().includes(word))) word += 'vz'
  return word
}

/** Applies a change to every text that may contain variables. */
function withTexts(request: RequestSpec, change: (text: string) => string): RequestSpec {
  const each = (
    values: Record<string, string | string[]>,
    named = (name: string) => name,
  ): Record<string, string | string[]> =>
    Object.fromEntries(
      Object.entries(values).map(([name, value]) => [
        named(name),
        Array.isArray(value) ? value.map(change) : change(value),
      ]),
    )
  const texts = (['body', ...SENT, 'message'] as const).flatMap((name) =>
    request[name] === undefined ? [] : [[name, change(request[name])] as const],
  )
  return {
    ...request,
    url: change(request.url),
    headers: each(request.headers),
    ...Object.fromEntries(texts),
    ...(request.form === undefined ? {} : { form: each(request.form, change) }),
    ...(request.multipart === undefined
      ? {}
      : {
          multipart: request.multipart.map((part) => ({
            ...part,
            name: change(part.name),
            ...(part.value === undefined ? {} : { value: change(part.value) }),
            ...(part.filename === undefined ? {} : { filename: change(part.filename) }),
          })),
        }),
  }
}

/** Alternating literals and values, as binary text. */
class TemplateText {
  readonly #literals: string[] = ['']
  readonly #values: { value: VariableValue; place: Place }[] = []
  readonly #finish: Place

  /** @param finish converts the whole text. */
  constructor(finish: Place = asIs) {
    this.#finish = finish
  }

  get isFixed(): boolean {
    return this.#values.length === 0
  }

  addLiteral(text: string): void {
    this.#literals[this.#literals.length - 1] += text
  }

  addValue(value: VariableValue, place: Place): void {
    this.#values.push({ value, place })
    this.#literals.push('')
  }

  render(n: number): string {
    const literals = this.#literals
    const values = this.#values
    let text = literals[0]!
    for (let i = 0; i < values.length; i++) {
      const { value, place } = values[i]!
      text += place(value.text(n)) + literals[i + 1]!
    }
    return this.#finish(text)
  }
}

/** Builds the request of each iteration. It creates no closures, and no buffers except the request itself. */
export class RequestTemplate implements RequestSource {
  readonly fixedPath: string | undefined
  readonly #fixed: CompiledRequest
  readonly #path: TemplateText
  readonly #headers: { name: string; value: TemplateText; isLength: boolean }[]
  /** Null: the body is always the same. */
  readonly #body: TemplateText | null
  readonly #fixedBody: string
  readonly #payload: TemplateText
  readonly #decode: (text: string) => Buffer
  /** Null if the request contains no hash. */
  readonly #signed: SignedValues | null
  /** Cached once all headers are known to be constant. */
  #sameHeaders: CompiledRequest['headers'] | null = null
  /** The head before and after the value of Content-Length. */
  readonly #beforeLength = new TemplateText()
  readonly #afterLength = new TemplateText()

  /** @param fixed the request compiled with marks. */
  constructor(fixed: CompiledRequest, marked: MarkedRequest, given: ValueSources) {
    this.#signed = signedValuesOf(marked, {
      body: (n) => this.#body?.render(n) ?? this.#fixedBody,
      path: (n) => this.#path.render(n),
    })
    const sources = this.#signed === null ? given : { ...given, signed: this.#signed }
    const read = (text: string, place: (before: string) => Place, into = new TemplateText()): TemplateText =>
      fill(into, text, marked, sources, place)
    const writtenType = findHeader(fixed.headers, 'content-type') ?? ''
    const type = read(writtenType, () => binary)
    const contentType = type.isFixed ? type.render(1) : writtenType
    this.#fixed = fixed
    this.#path = read(fixed.path, () => inUrl)
    this.fixedPath = this.#path.isFixed ? this.#path.render(1) : undefined
    this.#headers = fixed.headers.map(([name, value]) => ({
      name,
      value: read(value, (before) => placeInHeader(name.toLowerCase(), before)),
      isLength: name.toLowerCase() === 'content-length',
    }))
    this.#fixedBody = fixed.body?.toString('latin1') ?? ''
    // A text in another charset is filled in as UTF-8, and then converted.
    const { body: text } = marked.request
    const encode = text === undefined ? null : textEncoder(contentType, text)
    const written = encode === null ? this.#fixedBody : binary(text!)
    const body = marked.mark.test(written)
      ? fill(
          new TemplateText(recoding(encode)),
          written,
          marked,
          sources,
          (before) => placeInBody(contentType, before),
          { literal: asIs, rawAfter: () => binary },
        )
      : null
    this.#body = body
    this.#payload = read(sentTexts(marked.request)[0]?.[1] ?? '', (before) => placeInBody('', before))
    this.#decode = decoderOf(marked.request)
    let into = this.#beforeLength
    const write = (text: string, place: (before: string) => Place): void => void read(text, place, into)
    into.addLiteral(`${fixed.method} `)
    write(fixed.path, () => inUrl)
    into.addLiteral(' HTTP/1.1\r\n')
    for (const [name, value] of fixed.headers) {
      into.addLiteral(`${name}: `)
      if (body !== null && name.toLowerCase() === 'content-length') into = this.#afterLength
      else write(value, (before) => placeInHeader(name.toLowerCase(), before))
      into.addLiteral('\r\n')
    }
    into.addLiteral('\r\n')
  }

  textFor(n: number): string {
    this.#signed?.next()
    if (this.#body === null) return this.#beforeLength.render(n) + this.#fixedBody
    const body = this.#body.render(n)
    return this.#beforeLength.render(n) + String(sentLength(body)) + this.#afterLength.render(n) + body
  }

  pathFor(n: number): string {
    return this.#path.render(n)
  }

  isHead(): boolean {
    return this.#fixed.method === 'HEAD'
  }

  payloadFor(n: number): Buffer {
    this.#signed?.next()
    return this.#decode(this.#payload.render(n))
  }

  /** Empty when there is no body. */
  bodyFor(n: number): Buffer {
    this.#signed?.next()
    return this.#body === null ? (this.#fixed.body ?? Buffer.alloc(0)) : Buffer.from(this.#body.render(n), 'latin1')
  }

  /** The headers for a message that has no Content-Length (gRPC). Returns the same list each time if none varies. */
  headersFor(n: number): CompiledRequest['headers'] {
    if (this.#sameHeaders !== null) return this.#sameHeaders
    const headers = this.#headers.map(({ name, value }): [string, string] => [name, utf8Of(value.render(n))])
    // Constant variables were filled in as well, so the original headers, which contain marks, cannot be used.
    if (this.#headers.every(({ value }) => value.isFixed)) this.#sameHeaders = headers
    return headers
  }

  requestFor(n: number): CompiledRequest {
    this.#signed?.next()
    const fixed = this.#fixed
    const body = this.#body === null ? fixed.body : Buffer.from(this.#body.render(n), 'latin1')
    const headers = this.#headers.map(({ name, value, isLength }): [string, string] => [
      name,
      isLength ? String(sentLength(body ?? '')) : utf8Of(value.render(n)),
    ])
    const path = this.#path.render(n)
    return { ...fixed, path, headers, body, wire: wireOf(fixed.method, path, headers, body) }
  }
}

function signedValuesOf({ variables, request }: MarkedRequest, sent: SignedValues['sent']): SignedValues | null {
  const digests = variables
    .flatMap((variable): (Variable | AddedValue | string)[] =>
      variable.kind === 'basic' ? variable.parts : [variable],
    )
    .filter((part) => typeof part === 'object' && 'algorithm' in part)
  const ofRows = variables.flatMap((one) => (one.kind === 'upload' ? Object.values(one.files) : []))
  const readsDisk = [...uploadsOf({ request }), ...ofRows].some((file) => typeof file !== 'string')
  if (readsDisk && variablesIn(digests).some(({ kind }) => kind === 'body'))
    throw inputError([problem('request', msg('upload.signed'), msg('upload.hashBefore'))])
  return digests.length === 0 ? null : new SignedValues(digests, sent)
}

/**
 * Splits a text at its marks and adds the parts. Variables with a constant value become part of the literals.
 * @param placeAfter returns how to encode a variable, given the text before it. @param literal encodes the text between
 * variables. @param rawAfter like `placeAfter`, for `{{raw …}}`.
 */
function fill(
  into: TemplateText,
  text: string,
  { mark, variables }: MarkedRequest,
  sources: ValueSources,
  placeAfter: (before: string) => Place,
  { literal = binary, rawAfter = rawInUrl }: { literal?: Place; rawAfter?: typeof placeAfter } = {},
): TemplateText {
  const pieces = text.split(mark)
  let before = ''
  pieces.forEach((piece, i) => {
    if (i % 2 === 0) {
      into.addLiteral(literal(piece))
      before += piece
      return
    }
    const number = Number(piece)
    const variable = variables[number]!
    const constant = constantOf(variable, sources)
    if ('json' in variable) {
      const [value, place] = asJson(variable, variableValue(variable, sources, number), before, sources)
      return constant === null ? into.addValue(value, place) : into.addLiteral(place(value.text(1)))
    }
    const place = isPlain(variable) ? asIs : 'raw' in variable ? rawAfter(before) : placeAfter(before)
    // A link may have a query of its own, which the written parameters then continue.
    const mayContinue = 'raw' in variable && before === '/' && rawAfter === rawInUrl && pieces[i + 1]!.startsWith('?')
    if (mayContinue) pieces[i + 1] = pieces[i + 1]!.slice(1)
    const placed = mayContinue ? (value: string) => withQueryOpen(place(value)) : place
    if (constant === null) into.addValue(variableValue(variable, sources, number), placed)
    else into.addLiteral(placed(constant))
    if (mayContinue) before += '?'
  })
  return into
}

function withQueryOpen(link: string): string {
  return link + (link.includes('?') ? '&' : '?')
}

/** True for values of letters, digits and hyphens, and for files, which need no encoding anywhere. */
function isPlain(variable: Variable | AddedValue): boolean {
  return (
    (variable.kind === 'upload' && variable.sends !== 'name') ||
    variable.kind === 'seq' ||
    variable.kind === 'int' ||
    (variable.kind === 'string' && variable.characters === undefined) ||
    variable.kind === 'digits' ||
    variable.kind === 'uuid' ||
    (variable.kind === 'now' && variable.format !== 'iso')
  )
}

/**
 * Returns the request with the header or parameter of its `auth`. A header that the request already has is kept.
 * @param marked replaces the variables of a text by marks. @param mark returns the mark for a credential.
 */
function withAuth(
  request: RequestSpec,
  auth: AuthSpec,
  marked: (text: string) => string,
  mark: (what: Variable | AddedValue) => string,
): RequestSpec {
  switch (auth.type) {
    case 'basic':
      return withHeader(request, 'Authorization', () => `Basic ${basicText(auth.username, auth.password, mark)}`)
    case 'bearer':
      return withHeader(request, 'Authorization', () => `Bearer ${marked(auth.token)}`)
    case 'oauth2':
      return withHeader(request, 'Authorization', () => `Bearer ${mark({ kind: 'token' })}`)
    case 'api-key':
      return auth.in === 'header'
        ? withHeader(request, auth.name, () => marked(auth.value))
        : withParameter(request, auth.name, marked(auth.value))
    // See `signed-request.ts` and `challenge-login.ts`.
    case 'aws':
    case 'digest':
    case 'ntlm':
      return request
    default:
      return auth satisfies never
  }
}

function withHeader(request: RequestSpec, name: string, value: () => string): RequestSpec {
  const has = writtenHeaderName(request.headers, name) !== undefined
  return has ? request : { ...request, headers: { ...request.headers, [name]: value() } }
}

function withParameter(request: RequestSpec, name: string, value: string): RequestSpec {
  return {
    ...request,
    url: `${request.url}${request.url.includes('?') ? '&' : '?'}${encodeURIComponent(name)}=${encodeURIComponent(value)}`,
  }
}

function basicText(username: string, password: string, mark: (what: AddedValue) => string): string {
  const text = `${username}:${password}`
  const parsed = hasVariables(text) ? parseTemplate(text) : null
  return parsed?.ok === true
    ? mark({ kind: 'basic', parts: parsed.parts })
    : Buffer.from(text, 'utf8').toString('base64')
}
