import type { User } from '../user/virtual-user.ts'
import { NamedUrl } from './address.ts'
import type { Response } from './response.ts'
import { send, type Params } from './send.ts'

interface BatchRequest {
  method: string
  address: unknown
  body: unknown
  params: Params
}

/**
 * Sends requests in parallel, up to the limits of the options `batch` and `batchPerHost`. Returns an array of responses
 * for an array of requests, and an object for an object.
 */
export async function sendBatch(user: User, requests: unknown): Promise<Response[] | Record<string, Response>> {
  if (typeof requests !== 'object' || requests === null) {
    throw new Error('http.batch() needs an array or an object with requests.')
  }
  const responses = await sendAll(user, Object.values(requests).map(readRequest))
  if (Array.isArray(requests)) return responses
  return Object.fromEntries(Object.keys(requests).map((name, i) => [name, responses[i]!]))
}

/** A request is a URL, `[method, url, body, params]` or `{ method, url, body, params }`. */
function readRequest(request: unknown): BatchRequest {
  if (Array.isArray(request)) {
    const [method, address, body, params] = request as [unknown, unknown, unknown, Params]
    return { method: String(method), address, body, params }
  }
  if (typeof request === 'object' && request !== null && 'url' in request && !(request instanceof NamedUrl)) {
    const { method, url, body, params } = request as Record<string, unknown>
    const name = typeof method === 'string' ? method.toUpperCase() : 'GET'
    // k6 ignores the body of a GET or HEAD only if the method is given explicitly.
    const hasBody = method === undefined || (name !== 'GET' && name !== 'HEAD')
    return { method: name, address: url, body: hasBody ? body : null, params: params as Params }
  }
  return { method: 'GET', address: request, body: null, params: null }
}

function sendAll(user: User, requests: BatchRequest[]): Promise<Response[]> {
  const { batch, batchPerHost } = user.http
  const responses: Response[] = []
  const waiting = requests.map((request, index) => ({ request, index, host: hostOf(request.address) }))
  const underWay = new Map<string, number>()
  let active = 0
  return new Promise((resolve, reject) => {
    const startNext = (): void => {
      if (active === 0 && waiting.length === 0) resolve(responses)
      while (active < batch) {
        const at = waiting.findIndex(({ host }) => (underWay.get(host) ?? 0) < batchPerHost)
        const [next] = at < 0 ? [] : waiting.splice(at, 1)
        if (next === undefined) return
        const { request, index, host } = next
        const change = (by: number): void => {
          active += by
          underWay.set(host, (underWay.get(host) ?? 0) + by)
        }
        change(1)
        send(user, false, request.method, request.address, request.body, request.params)
          .then((response) => {
            responses[index] = response
            change(-1)
            startNext()
          })
          .catch(reject)
      }
    }
    startNext()
  })
}

function hostOf(address: unknown): string {
  return /^\w+:\/\/([^/?#]*)/.exec(String(address))?.[1] ?? ''
}
