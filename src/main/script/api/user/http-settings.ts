/** Whether a status counts as a success. */
export type StatusTest = (status: number) => boolean

/** The options of the run that concern requests. */
export interface HttpSettings {
  /** Shared by all requests without headers of their own. */
  headers: [name: string, value: string][]
  maxRedirects: number
  /** Timeout of requests that do not set one. */
  timeoutMs: number
  /** Failed requests throw an error, instead of returning a response with the status 0. */
  throws: boolean
  responseType: ResponseType
  /** How many requests `http.batch()` sends at the same time: in total and to one host. */
  batch: number
  batchPerHost: number
}

export type ResponseType = 'text' | 'binary' | 'none'

export const isExpectedByDefault: StatusTest = (status) => status >= 200 && status <= 399

/** Reads the options with the defaults of k6. Only the default User-Agent is our own. */
export function httpSettings(options: Readonly<Record<string, unknown>>, timeoutMs = 60_000): HttpSettings {
  const { userAgent, maxRedirects, discardResponseBodies, batch, batchPerHost } = options
  return {
    headers: userAgent === '' ? [] : [['User-Agent', typeof userAgent === 'string' ? userAgent : 'stampede']],
    maxRedirects: numberOr(maxRedirects, 10),
    timeoutMs,
    throws: options.throw === true,
    responseType: discardResponseBodies === true ? 'none' : 'text',
    batch: Math.max(1, numberOr(batch, 20)),
    batchPerHost: numberOr(batchPerHost, 6) || Infinity,
  }
}

function numberOr(value: unknown, otherwise: number): number {
  return typeof value === 'number' && value >= 0 ? value : otherwise
}
