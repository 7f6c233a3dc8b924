import type { ErrorKind } from '../../../../shared/errors.ts'
import { english } from '../../../../shared/messages/message.ts'
import { charsetNamed, charsetOfType } from '../../../../shared/task/request/charset.ts'
import { Unsupported } from '../../../java/runtime/errors.ts'
import { javaText } from '../../../java/runtime/text.ts'
import type { Flight, PassedResponse } from '../../iteration/state/flight.ts'
import type { StepFailure } from '../../iteration/state/step-failure.ts'
import type { Exchange } from '../../measure/checks.ts'
import { originText, type CompiledRequest } from '../../transport/common/compiled-request.ts'
import { headerValues } from '../../transport/common/response-head.ts'
import { CodeResponse } from '../code-response.ts'
import type { ScriptContext } from '../pm.ts'

const NO_BYTES = Buffer.alloc(0)

/** What JMeter's HTTP client throws. */
const EXCEPTIONS: Partial<Record<ErrorKind, string>> = {
  script: 'java.net.URISyntaxException',
  dns: 'java.net.UnknownHostException',
  refused: 'org.apache.http.conn.HttpHostConnectException',
  'connect-timeout': 'org.apache.http.conn.ConnectTimeoutException',
  timeout: 'java.net.SocketTimeoutException',
  tls: 'javax.net.ssl.SSLHandshakeException',
  protocol: 'org.apache.http.client.ClientProtocolException',
  eof: 'org.apache.http.NoHttpResponseException',
  'ports-exhausted': 'java.net.BindException',
}

/** The result of a script sampler, and what that of a request has in common with it. */
export class Sample {
  label: string
  code = '200'
  message: string | null = 'OK'
  head = ''
  /** Null: that of the Content-Type. */
  encoding: string | null = null
  startedAt = Date.now()
  timeMs = 0
  latencyMs = 0
  /** What a script has said with `setSuccessful`. */
  declared: boolean | null = null
  hasFailedAssertion = false
  isIgnored = false
  /** What a script has said with `setStopTest` and its kind, by method. */
  readonly stops: Record<string, boolean> = {}
  /** Its step has ended, so changes no longer reach the results. */
  isCounted = false
  #result: unknown = ''
  #body: Buffer | null = null
  #text: string | null = null

  constructor(label: string) {
    this.label = label
  }

  get isSuccessful(): boolean {
    return !this.hasFailedAssertion && (this.declared ?? this.isGood)
  }

  /** Whether it is successful without scripts and assertions. */
  get isGood(): boolean {
    return true
  }

  get body(): Buffer {
    return this.#body ?? this.received()
  }

  set body(bytes: Buffer) {
    this.#body = bytes
    this.#text = null
  }

  get bytes(): number {
    return this.body.length
  }

  get contentType(): string {
    return headerValues(this.head, 'content-type').at(-1) ?? ''
  }

  get text(): string {
    if (this.#text !== null) return this.#text
    const charset = this.encoding === null ? charsetOfType(this.contentType) : charsetNamed(this.encoding)
    const { label = '', encoding = 'utf-8' } = charset ?? {}
    if (encoding === 'utf-8') return (this.#text = this.body.toString())
    // Decoders for the web read it as Windows-1252.
    return (this.#text =
      label === 'iso-8859-1' ? this.body.toString('latin1') : new TextDecoder(encoding).decode(this.body))
  }

  setText(text: string, encoding: string | null = null): void {
    if (!/^utf-?8$/i.test(encoding ?? 'utf8') && Buffer.byteLength(text) > text.length)
      throw new Unsupported(`setResponseData in ${encoding}`)
    this.body = Buffer.from(text)
    this.encoding = 'utf-8'
  }

  /** What the script of a sampler has returned. It may have no text, which matters only if another script reads it. */
  setResult(value: unknown): void {
    this.#result = value
    this.#body = this.#text = null
  }

  get url(): string {
    return ''
  }

  get requestHeaders(): string {
    return ''
  }

  /** After a redirect: each response on the way, with the last. */
  get subSamples(): Sample[] {
    return []
  }

  /** Called when the post-processors have ended. */
  applyChecks(): void {}

  protected received(): Buffer {
    return Buffer.from(javaText(this.#result))
  }

  protected readHead({ status, head }: Exchange): void {
    this.head = head?.toString('latin1') ?? ''
    this.code = String(status)
    this.message = /^\S+ \d+ ?(.*)/.exec(this.head)?.[1] ?? ''
  }
}

class RedirectSample extends Sample {
  readonly #url: string

  constructor(label: string, { url, exchange }: PassedResponse) {
    super(label)
    this.#url = url
    this.readHead(exchange)
    this.body = exchange.unconverted ?? exchange.body ?? NO_BYTES
  }

  override get url(): string {
    return this.#url
  }
}

export class RequestSample extends Sample {
  readonly #context: ScriptContext
  readonly #redirected: CompiledRequest | null
  readonly #passed: readonly PassedResponse[]
  readonly #failure: StepFailure | null
  readonly #checksStatus: boolean
  readonly #bytes: number
  #isGood = false

  /** @param checksStatus the step has its own check of the status. */
  constructor(label: string, context: ScriptContext, flight: Flight, checksStatus: boolean) {
    super(label)
    this.#context = context
    this.#redirected = flight.redirects > 0 ? flight.request : null
    this.#passed = flight.passed
    this.#failure = flight.failure
    this.#checksStatus = checksStatus
    this.#bytes = flight.received
    const { response } = context
    this.timeMs = response?.responseTime ?? Math.round(performance.now() - flight.dueAt)
    this.startedAt -= this.timeMs
    if (response === undefined) {
      this.code = `Non HTTP response code: ${EXCEPTIONS[flight.failure!.kind] ?? 'java.net.SocketException'}`
      this.message = `Non HTTP response message: ${english(flight.failure!.message)}`
      return
    }
    const exchange = CodeResponse.exchangeOf(response)
    this.readHead(exchange)
    this.latencyMs = Math.round(flight.headAt - flight.dueAt)
    this.#isGood = exchange.status < 400
  }

  override get isGood(): boolean {
    return this.#isGood
  }

  override get bytes(): number {
    return this.#bytes
  }

  override get url(): string {
    const last = this.#redirected
    return last === null ? this.#context.request!.url.toString() : originText(last) + last.path + (last.fragment ?? '')
  }

  override get subSamples(): Sample[] {
    return this.#passed.length === 0 ? [] : [...this.#passed.map((one) => new RedirectSample(this.label, one)), this]
  }

  /** JMeter lists the cookies elsewhere. */
  override get requestHeaders(): string {
    const headers = this.#context.request!.headers.all() as { key: string; value: string }[]
    return headers.map(({ key, value }) => (/^cookie$/i.test(key) ? '' : `${key}: ${value}\n`)).join('')
  }

  /** The checks of the step stand for assertions of the plan. */
  override applyChecks(): void {
    if (this.#context.response === undefined) return
    this.hasFailedAssertion ||= this.#failure !== null
    this.#isGood ||= this.#checksStatus
  }

  protected override received(): Buffer {
    const { response } = this.#context
    if (response === undefined) return NO_BYTES
    // It throws for a body that is too large.
    const { stream } = response
    return CodeResponse.exchangeOf(response).unconverted ?? stream
  }
}
