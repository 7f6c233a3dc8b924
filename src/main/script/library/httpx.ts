import type { HttpResponse, ModuleFactory, UserContext } from '../user-context.ts'

/** `httpx`: sessions whose requests share a base URL, headers and tags. */
export const createHttpx: ModuleFactory = (user) => ({
  Httpx: class extends Session {
    constructor(options?: SessionOptions) {
      super(user, options)
    }
  },
  Request: PreparedRequest,
  ...REQUEST_CLASSES,
})

/** Parameters of a request in `k6/http`, e.g. `timeout`. */
interface Params {
  headers?: Record<string, string>
  tags?: Record<string, string>
  [name: string]: unknown
}

/** Created with `` http.url`…` ``: requests with different values are counted under one name. */
interface NamedUrl {
  url: string
  name: string
}

type Sending = 'request' | 'asyncRequest'
type Condition = (response: HttpResponse) => boolean

interface SessionOptions extends Params {
  baseURL?: string
  /** A metric that receives true for each failed request, and false for the others. */
  errorMetric?: { add(hasFailed: boolean): void } | null
  /** Whether a request has succeeded. Default: the status is 200 to 399. */
  errorMetricCondition?: Condition
}

class Session {
  readonly #user: UserContext
  readonly #errorMetric: SessionOptions['errorMetric']
  readonly #hasSucceeded: Condition
  baseURL: string
  /** Parameters of all requests. */
  k6params: Params & Required<Pick<Params, 'headers' | 'tags'>>
  lastRequestChainDuration: number | null = null

  constructor(user: UserContext, options: SessionOptions = {}) {
    const { baseURL = '', errorMetric = null, errorMetricCondition, headers = {}, tags = {}, ...others } = options
    this.#user = user
    this.#errorMetric = errorMetric
    this.#hasSucceeded = errorMetricCondition ?? (({ status }) => status >= 200 && status <= 399)
    this.baseURL = baseURL
    this.k6params = { headers, tags, ...others }
  }

  setBaseUrl(url: string): void {
    this.baseURL = url
  }

  addHeader(name: string, value: string): void {
    this.k6params.headers[name] = value
  }

  addHeaders(headers: Record<string, string>): void {
    Object.assign(this.k6params.headers, headers)
  }

  clearHeader(name: string): void {
    delete this.k6params.headers[name]
  }

  addTag(name: string, value: string): void {
    this.k6params.tags[name] = value
  }

  addTags(tags: Record<string, string>): void {
    Object.assign(this.k6params.tags, tags)
  }

  clearTag(name: string): void {
    delete this.k6params.tags[name]
  }

  request(method: string, url: string | NamedUrl, body?: unknown, params?: Params): Promise<HttpResponse> {
    return this.#send('request', method, url, body, params)
  }

  async #send(
    how: Sending,
    method: string,
    url: string | NamedUrl,
    body: unknown,
    params?: Params,
  ): Promise<HttpResponse> {
    const merged = merge(this.k6params, params)
    const start = Date.now()
    const response = await this.#user.use('k6/http')[how](method, this.#addressOf(url, merged), body, merged)
    // The script's own hook may send requests.
    await Promise.resolve(this.postRequestHook(response, merged, start, Date.now()))
    return response
  }

  /** Scripts override it to see each response. */
  postRequestHook(response: HttpResponse, params: Params, start: number, end: number): void {
    this.lastRequestChainDuration = end - start
    const hasSucceeded = (params['expect'] as Condition | undefined) ?? this.#hasSucceeded
    this.#errorMetric?.add(!hasSucceeded(response))
  }

  asyncRequest(method: string, url: string | NamedUrl, body?: unknown, params?: Params): Promise<HttpResponse> {
    return this.#send('asyncRequest', method, url, body, params)
  }

  execute({ method, url, body, params }: PreparedRequest): Promise<HttpResponse> {
    return this.request(method, url, body, params)
  }

  /** Sends requests at the same time: objects of the classes below, or `[method, url, body, params]`. */
  async batch(
    requests: readonly (PreparedRequest | [string, string, unknown?, Params?])[],
    common?: Params,
  ): Promise<unknown> {
    const all = requests.map((request) => {
      const [method, url, body, params] = Array.isArray(request)
        ? request
        : [request.method, request.url, request.body, request.params]
      const merged = merge(this.k6params, merge(common, params))
      return [method, this.#addressOf(url, merged), body ?? null, merged]
    })
    const start = Date.now()
    const responses = await this.#user.use('k6/http').batch(all)
    this.lastRequestChainDuration = Date.now() - start
    return responses
  }

  #addressOf(url: string | NamedUrl, params: Params): string {
    if (typeof url === 'object') params.tags = { ...params.tags, name: url.name }
    const text = typeof url === 'object' ? url.url : String(url)
    return text.startsWith('http') ? text : this.baseURL + text
  }
}

/** Merges two sets of parameters, including their nested headers and tags. */
function merge(first: Params = {}, second: Params = {}): Params {
  return {
    ...first,
    ...second,
    headers: { ...first.headers, ...second.headers },
    tags: { ...first.tags, ...second.tags },
  }
}

/** A request for `execute()` and `batch()`. */
class PreparedRequest {
  readonly method: string
  readonly url: string
  readonly body: unknown
  readonly params: Params

  constructor(method: string, url: string | NamedUrl, { body = null, ...params }: Params & { body?: unknown } = {}) {
    this.method = method
    this.url = typeof url === 'object' ? url.url : url
    this.body = body
    this.params = params
    if (typeof url === 'object') this.addTag('name', url.name)
  }

  addHeader(name: string, value: string): this {
    this.params.headers = { ...this.params.headers, [name]: value }
    return this
  }

  addTag(name: string, value: string): this {
    this.params.tags = { ...this.params.tags, [name]: value }
    return this
  }
}

const METHODS = ['Get', 'Head', 'Post', 'Put', 'Patch', 'Delete', 'Options', 'Connect', 'Trace']

/** `session.get(…)`, `session.asyncGet(…)` and so on. */
for (const name of METHODS) {
  const send = (how: Sending) =>
    function (this: Session, url: string | NamedUrl, body?: unknown, params?: Params) {
      return this[how](name.toUpperCase(), url, body, params)
    }
  Object.assign(Session.prototype, { [name.toLowerCase()]: send('request'), [`async${name}`]: send('asyncRequest') })
}

/** `new Get(url, params)` and so on. */
const REQUEST_CLASSES = Object.fromEntries(
  METHODS.map((name) => [
    name,
    class extends PreparedRequest {
      constructor(url: string | NamedUrl, params?: Params) {
        super(name.toUpperCase(), url, params)
      }
    },
  ]),
)
