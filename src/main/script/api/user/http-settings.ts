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
  /** The script copies or lists the fields of responses, so they must be ordinary properties. */
  copiesResponses: boolean
}

export type ResponseType = 'text' | 'binary' | 'none'

export const isExpectedByDefault: StatusTest = (status) => status >= 200 && status <= 399

/** A name that responses usually have, such as `res`, `loginResponse` or `r`, or the call that returns one. */
const RESPONSE = String.raw`\(*(?:await\s+)?(?:http\.|(?:\w*res(?:p|ponse|ult)?|r)\d*\b(?![.[(]))`
const COPIES_RESPONSE = new RegExp(
  String.raw`(?:\.\.\.|\bin\s|Object\.(?:keys|values|entries)\(|Object\.assign\([^()]{0,99},|\.\.\.\w+\s*\}\s*=)\s*${RESPONSE}`,
  'i',
)

/** Reads the options with the defaults of k6. Only the default User-Agent is our own. */
export function httpSettings(
  options: Readonly<Record<string, unknown>>,
  timeoutMs = 60_000,
  sources: readonly string[] = [],
): HttpSettings {
  const { userAgent, maxRedirects, discardResponseBodies, batch, batchPerHost } = options
  return {
    headers: userAgent === '' ? [] : [['User-Agent', typeof userAgent === 'string' ? userAgent : 'stampede']],
    maxRedirects: numberOr(maxRedirects, 10),
    timeoutMs,
    throws: options.throw === true,
    responseType: discardResponseBodies === true ? 'none' : 'text',
    batch: Math.max(1, numberOr(batch, 20)),
    batchPerHost: numberOr(batchPerHost, 6) || Infinity,
    copiesResponses: sources.some((code) => COPIES_RESPONSE.test(code)),
  }
}

function numberOr(value: unknown, otherwise: number): number {
  return typeof value === 'number' && value >= 0 ? value : otherwise
}
