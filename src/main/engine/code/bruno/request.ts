import { encodeUrl } from '@usebruno/common/utils'
import { createHash, randomBytes } from 'node:crypto'
import type * as Sdk from 'postman-collection'
import { withPathParams } from '../../../../shared/imports/bruno-path.ts'
import type { BeforePlan } from '../../../../shared/task/bruno-plan.ts'
import { basicValue, headerIn, jsonOrText, writeLikeAxios, type AxiosRequest } from './axios.ts'
import type { BrunoVariables } from './variables.ts'
import { partsOfRequest, type PartsAuth } from '../request-parts.ts'
import { bytesIn } from '../sent-values.ts'

/** A request as Bruno's scripts see it: a configuration for axios, whose variables are filled in after them. */

type Fields = Record<string, unknown>

interface Field {
  name: string
  value: unknown
  type?: string | undefined
  contentType?: string | undefined
}

/** Stands for the body of a request that sends a file, which code cannot see into. */
const FILE = Object.freeze({})

export class BrunoRequest implements AxiosRequest {
  method: string
  url: string
  headers: Fields
  data: unknown
  onFail: ((error: Error) => unknown) | undefined
  parsesJson = true
  readonly #model: Sdk.Request
  readonly #name: string
  readonly #plan: BeforePlan
  readonly #auth: PartsAuth | null
  readonly #isGraphql: boolean
  readonly #omitted: string[]

  constructor(model: Sdk.Request, name: string, plan: BeforePlan) {
    const { method, url, headers, auth } = partsOfRequest(model)
    const mode = model.body?.mode
    this.method = method
    const { written = '', filled = '' } = plan.host ?? {}
    this.url = (url.startsWith(filled) ? written + url.slice(filled.length) : url) + (plan.fragment ?? '')
    this.headers = Object.fromEntries(headers)
    // Only `--header` can repeat a name.
    if (Object.keys(this.headers).length < headers.length)
      for (const [key, pairs] of Map.groupBy(headers, ([one]) => one))
        if (pairs.length > 1) this.headers[key] = pairs.map(([, one]) => one)
    const data = dataOf(model)
    this.data = plan.sendsFile && typeof data === 'string' ? Buffer.from(data) : data
    this.#model = model
    this.#name = name
    this.#plan = plan
    this.#auth = auth
    this.#isGraphql = mode === 'graphql'
    this.#omitted = [...(plan.omitHeaders ?? [])]
    const { token, key = '', value, in: place } = auth?.values ?? {}
    if (auth?.type === 'bearer') this.headers['Authorization'] = `Bearer ${token}`
    if (auth?.type === 'apikey' && place !== 'query') this.headers[key] = value
    // Null keeps axios from adding a type.
    if (headerIn(this.headers, 'content-type') === undefined)
      this.headers['content-type'] = mode === 'formdata' ? 'multipart/form-data' : null
  }

  /** Fills in the variables, and adds the authentication that needs no further request. */
  fill(variables: BrunoVariables): void {
    const { pathParams, wsse } = this.#plan
    const entries = Object.entries(this.headers).map((pair) => pair.map((one) => variables.filled(one)))
    this.headers = Object.fromEntries(entries) as Fields
    this.data = this.#filledData(variables)
    this.url = variables.filled(this.url).replace(/^(?![a-z][a-z\d+.-]*:\/\/)/i, 'http://')
    if (pathParams !== undefined) {
      const withValues = withPathParams(URL.parse(this.url)?.href.replace(/#.*/, '') ?? this.url, (name) =>
        variables.filled(pathParams[name]),
      )
      // Bruno normalises such a URL, and leaves out its empty segments.
      this.url = withValues.replace(/(?<=:\/\/)[^?]*/, (path) => path.replace(/\/{2,}/g, '/'))
    }
    if (this.#plan.encodeUrl) this.url = encodeUrl(this.url)
    const { username = '', password = '', key = '', value = '', in: place } = this.#filledAuth(variables)
    if (this.#auth?.type === 'basic') this.headers['Authorization'] = basicValue(username, password)
    if (this.#auth?.type === 'apikey' && place === 'query') this.setParameter(key, value)
    if (wsse) this.headers['X-WSSE'] = wsseValue(variables.filled(wsse.username), variables.filled(wsse.password))
  }

  setParameter(name: string, value: string): void {
    const url = URL.parse(this.url)
    url?.searchParams.set(name, value)
    this.url = url?.href ?? this.url
  }

  /** Makes Postman's request the one that Bruno would send. */
  written(variables: BrunoVariables): Sdk.Request {
    const model = this.#model
    const { body } = model
    const type = this.#auth?.type ?? 'noauth'
    const values = Object.entries(this.#filledAuth(variables)).map(([key, value]) => ({ key, value }))
    if (body === undefined && this.data != null && this.data !== '' && /^(?:GET|HEAD)$/i.test(this.method))
      throw new Error(`a script cannot add a body to a ${this.method} request; give the request a body`)
    if (typeof this.data !== 'string' && this.data !== FILE) this.#addBoundary()
    writeLikeAxios(model, this.data === FILE ? { ...this.#plain(), data: undefined } : this.#plain(), this.#omitted)
    const auth = /^(?:noauth|basic|bearer|apikey)$/.test(type) ? undefined : { type, [type]: values }
    return Object.assign(model, { auth }, this.data === FILE && { body })
  }

  /** The object `req`. */
  forScripts(): object {
    const { pathParams = {}, tags = [] } = this.#plan
    const params = Object.entries(pathParams).map(([name, value]) => ({ name, value, type: 'path' }))
    const parts = (): string[] => /^(?:[^/?#]*:\/\/)?(?:[^/?#]*@)?([^/?#]*)([^?#]*)\??([^#]*)/.exec(this.url)!
    const body = (): unknown => (this.#isJson() && typeof this.data === 'string' ? jsonOrText(this.data) : this.data)
    const deleteHeader = (name: string): void => {
      Reflect.deleteProperty(this.headers, name)
      this.#omitted.push(name)
    }
    const req = {
      url: this.url,
      method: this.method,
      headers: this.headers,
      body: this.#isJson() ? body() : undefined,
      name: this.#name,
      pathParams: params,
      tags,
      getUrl: () => this.url,
      setUrl: (url: unknown) => void (req.url = this.url = String(url)),
      getHost: () => parts()[1],
      getPath: () => parts()[2],
      getQueryString: () => parts()[3],
      getMethod: () => this.method,
      setMethod: (method: unknown) => void (req.method = this.method = String(method)),
      getHeaders: () => this.headers,
      setHeaders: (headers: Fields) => void (this.headers = { ...headers }),
      getHeader: (name: string) => this.headers[name],
      setHeader: (name: string, value: unknown) => void (this.headers[name] = value),
      deleteHeader,
      deleteHeaders: (names: string[]) => names.forEach(deleteHeader),
      getBody: (options?: { raw?: boolean }) => (options?.raw ? this.data : body()),
      setBody: (data: unknown) => {
        const isObject = typeof data === 'object' && data !== null && bytesIn(data) === undefined
        req.body = data
        this.data = isObject && this.#isJson() ? JSON.stringify(data) : data
      },
      getAuthMode: () => this.#authMode(),
      getName: () => this.#name,
      getPathParams: () => params,
      getTags: () => tags,
      getExecutionMode: () => 'cli',
      disableParsingResponseJson: () => void (this.parsesJson = false),
      onFail: (handler: BrunoRequest['onFail']) => void (this.onFail = handler),
      // The import applies these two where it can, and names them otherwise.
      setMaxRedirects: () => {},
      setTimeout: () => {},
      getTimeout: () => undefined,
    }
    return req
  }

  /** Bruno makes a form for any multipart type, even of nothing. */
  #addBoundary(): void {
    const name = Object.keys(this.headers).findLast((one) => one.toLowerCase() === 'content-type') ?? ''
    const type = headerIn(this.headers, 'content-type') ?? ''
    if (/^\s*multipart\/(?!.*boundary=)/is.test(type) && bytesIn(this.data) === undefined)
      this.headers[name] = `${type}; boundary=${'-'.repeat(26)}${randomBytes(12).toString('hex')}`
  }

  #plain(): AxiosRequest {
    return { method: this.method, url: this.url, headers: this.headers, data: this.data }
  }

  #isJson(): boolean {
    return /^[^;]*json/i.test(headerIn(this.headers, 'content-type') ?? '')
  }

  #authMode(): string {
    const scheme = /^(?:Bearer|Basic)/.exec(headerIn(this.headers, 'authorization') ?? '')?.[0].toLowerCase()
    const type = this.#plan.wsse ? 'wsse' : (this.#auth?.type ?? 'none')
    return this.#plan.oauth2 ? 'oauth2' : (scheme ?? (/^(?:apikey|digest|wsse)$/.test(type) ? type : 'none'))
  }

  #filledAuth(variables: BrunoVariables): Record<string, string> {
    return Object.fromEntries(
      Object.entries(this.#auth?.values ?? {}).map(([key, one]) => [key, variables.filled(one)]),
    )
  }

  #filledData(variables: BrunoVariables): unknown {
    const { data } = this
    if (typeof data !== 'object' || data === null) return variables.filled(data, this.#isJson())
    if (this.#isGraphql) {
      const { query, variables: given } = data as Fields
      const values: unknown = typeof given === 'string' ? JSON.parse(variables.filled(given, true)) : given
      return { ...data, query: variables.filled(query, true), variables: values }
    }
    if (!Array.isArray(data) || this.#isJson()) return data
    return (data as Field[]).map((field) => ({ ...field, value: variables.filled(field.value) }))
  }
}

function dataOf({ body }: Sdk.Request): unknown {
  const { mode, raw, urlencoded, formdata, graphql } = (body ?? {}) as Fields
  if (mode === 'file') return FILE
  if (mode === 'graphql')
    return { query: (graphql as Fields)['query'], variables: (graphql as Fields)['variables'] || '{}' }
  if (mode !== 'urlencoded' && mode !== 'formdata') return raw || undefined
  const { members = [] } = (urlencoded ?? formdata ?? {}) as { members?: (Omit<Field, 'name'> & Fields)[] }
  return members.map(({ key, value, type, src, contentType }) => ({
    name: key,
    value: type === 'file' ? [src] : value,
    enabled: true,
    ...(mode === 'formdata' && { type, contentType }),
  }))
}

/** Bruno encodes the hexadecimal text of the hash, not its bytes. */
function wsseValue(username: string, password: string): string {
  const [nonce, created] = [randomBytes(16).toString('hex'), new Date().toISOString()]
  const digest = btoa(createHash('sha1').update(`${nonce}${created}${password}`).digest('hex'))
  return `UsernameToken Username="${username}", PasswordDigest="${digest}", Nonce="${nonce}", Created="${created}"`
}
