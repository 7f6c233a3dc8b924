import { parseTemplate } from '../../../shared/task/expressions/template-text.ts'
import type { AwsSpec } from '../../../shared/task/task.ts'
import { headerLines, wireOf } from '../transport/common/compiled-request.ts'
import type { CompiledRequest, RequestSource, Signer } from '../transport/common/compiled-request.ts'
import { awsSignedHeaders, withoutAwsSignature, type AwsCredentials } from './aws-signature.ts'
import { binary } from './variable-places.ts'
import { constantText, variableValue, type ValueSources } from './variables.ts'

/** Requests with `auth` of the type `aws`. Each is signed when a lane sends it, so a wait does not age its signature. */

const FIELDS = ['accessKeyId', 'secretAccessKey', 'sessionToken', 'region', 'service'] as const

/** @param fieldsFor returns the fields of `auth` in an iteration, with their variables filled in. */
export function awsSigner(fieldsFor: (n: number) => Omit<AwsSpec, 'type'>): Signer {
  return {
    headersFor(request, n) {
      const fields = fieldsFor(n)
      const credentials = {} as AwsCredentials
      // Values from files and responses must not break the header.
      for (const name of FIELDS) credentials[name] = (fields[name] ?? '').replace(/\p{Cc}/gu, ' ').trim()
      return awsSignedHeaders(request, credentials, Date.now())
    },
    unsigned: withoutAwsSignature,
  }
}

export function withAwsSignature(request: CompiledRequest, auth: AwsSpec, sources: ValueSources): CompiledRequest {
  const texts = FIELDS.map((name) => compileField(auth[name] ?? '', sources))
  const fields = { ...auth }
  const signer = awsSigner((n) => {
    for (let i = 0; i < FIELDS.length; i++) fields[FIELDS[i]!] = texts[i]!(n)
    return fields
  })
  const isConstant =
    request.source === undefined && FIELDS.every((name) => constantText(auth[name] ?? '', sources) !== null)
  return { ...request, signer, source: new SignedSource(request, signer, isConstant) }
}

function compileField(text: string, sources: ValueSources): (n: number) => string {
  const constant = constantText(text, sources)
  const parsed = parseTemplate(text)
  if (constant !== null || !parsed.ok) return () => constant ?? text
  const parts = parsed.parts.map((part, i) =>
    typeof part === 'string' ? { text: () => part } : variableValue(part, sources, i),
  )
  return (n) => parts.reduce((whole, part) => whole + part.text(n), '')
}

class SignedSource implements RequestSource {
  readonly #request: CompiledRequest
  readonly #signer: Signer
  /** The request and its keys are always the same, so its signature changes only once a second. */
  readonly #isConstant: boolean
  #lastText = { second: NaN, text: '' }
  #lastRequest: { second: number; request: CompiledRequest } | null = null
  #lastBody: { bytes: Buffer | null; text: string } = { bytes: null, text: '' }

  constructor(request: CompiledRequest, signer: Signer, isConstant: boolean) {
    this.#request = { ...request, signer }
    this.#signer = signer
    this.#isConstant = isConstant
  }

  unsignedFor(n: number): CompiledRequest {
    const built = this.#request.source?.requestFor(n)
    return built === undefined ? this.#request : Object.assign(built, { signer: this.#signer })
  }

  textFor(n: number): string {
    const second = Math.floor(Date.now() / 1000)
    if (this.#isConstant && this.#lastText.second === second) return this.#lastText.text
    const request = this.unsignedFor(n)
    const { method, path, body } = request
    if (body !== this.#lastBody.bytes) this.#lastBody = { bytes: body, text: body?.toString('latin1') ?? '' }
    const head = `${method} ${path} HTTP/1.1\r\n${headerLines(this.#signer.headersFor(request, n))}\r\n`
    this.#lastText = { second, text: binary(head) + this.#lastBody.text }
    return this.#lastText.text
  }

  requestFor(n: number): CompiledRequest {
    const second = Math.floor(Date.now() / 1000)
    if (this.#isConstant && this.#lastRequest?.second === second) return this.#lastRequest.request
    const request = this.unsignedFor(n)
    const headers = this.#signer.headersFor(request, n)
    const wire = wireOf(request.method, request.path, headers, request.body)
    this.#lastRequest = { second, request: { ...request, headers, wire } }
    return this.#lastRequest.request
  }

  pathFor(n: number): string {
    return this.#request.source?.pathFor?.(n) ?? this.#request.path
  }

  isHead(): boolean {
    return this.#request.method === 'HEAD'
  }

  payloadFor(n: number): Buffer {
    const { source, message } = this.#request
    return source?.payloadFor(n) ?? message?.payload ?? Buffer.alloc(0)
  }
}
