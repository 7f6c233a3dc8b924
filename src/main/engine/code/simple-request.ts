import type * as Sdk from 'postman-collection'
import { URL_TEXTS } from '../../../shared/task/code/simple-uses.ts'
import { plainPairOf } from './libraries.ts'
import { postmanHeaders } from './postman-objects.ts'
import { enabledPairs, partsOfRequest, postmanRequest, type Pair, type RequestParts } from './request-parts.ts'

/**
 * Stands in for `pm.request` in a task whose scripts only read its texts and add headers, see `simple-uses.ts`. They
 * never hold one of Postman's objects, so all executions of a step can share these, and each keeps only its headers.
 */

/** What Postman's objects make of a written request. */
export interface SharedRequest {
  method: string
  url: Readonly<Record<string, () => string>>
  body: Readonly<Sdk.RequestBody> | undefined
  /** What is sent if scripts change nothing. */
  parts: RequestParts
}

export function sharedRequest(written: RequestParts): SharedRequest {
  const model = postmanRequest(written)
  const url = URL_TEXTS.map((name) => {
    let text: string | undefined
    return [name, () => (text ??= model.url[name]() as string)] as const
  })
  const { method, body } = model
  return { method, url: Object.fromEntries(url), body, parts: partsOfRequest(model, written.body) }
}

export class SimpleRequest {
  readonly method: string
  readonly url: SharedRequest['url']
  readonly body: SharedRequest['body']
  readonly headers: SimpleHeaders
  readonly #parts: RequestParts

  constructor({ method, url, body, parts }: SharedRequest) {
    this.method = method
    this.url = url
    this.body = body
    this.headers = new SimpleHeaders(parts.headers)
    this.#parts = parts
  }

  /** Equal to `partsOfRequest` for the request that it stands in for. */
  parts(): RequestParts {
    return { ...this.#parts, headers: this.headers.pairs() }
  }
}

class SimpleHeaders {
  readonly #pairs: Pair[]
  /** Postman's list, which takes over at the first unusual header. */
  #list: Sdk.HeaderList | null = null

  constructor(pairs: readonly Pair[]) {
    this.#pairs = pairs.slice()
  }

  add(...given: [unknown]): void {
    const pair = this.#usualPair(given[0])
    if (pair === null) this.#ofPostman().add(...(given as [never]))
    else this.#pairs.push(pair)
  }

  upsert(given: unknown): boolean | null {
    const pair = this.#usualPair(given)
    if (pair === null) return this.#ofPostman().upsert(given)
    const name = pair[0].toLowerCase()
    const at = this.#pairs.findLastIndex(([other]) => other.toLowerCase() === name)
    this.#pairs[at < 0 ? this.#pairs.length : at] = pair
    return at < 0
  }

  pairs(): Pair[] {
    return this.#list === null ? this.#pairs : enabledPairs(this.#list)
  }

  /** Postman's list has no index for an empty name, and finds `constructor` in every one. */
  #usualPair(given: unknown): Pair | null {
    const pair = this.#list === null ? plainPairOf(given) : null
    return pair === null || pair[0] === '' || pair[0].toLowerCase() in Object.prototype ? null : pair
  }

  #ofPostman(): Sdk.HeaderList {
    return (this.#list ??= postmanHeaders({}, this.#pairs))
  }
}
