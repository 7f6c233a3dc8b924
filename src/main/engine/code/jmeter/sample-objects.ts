import type * as Sdk from 'postman-collection'
import { JavaError, Unsupported } from '../../../java/runtime/errors.ts'
import { toBuffer, toBytes } from '../../../java/runtime/values.ts'
import { headerValues } from '../../transport/common/response-head.ts'
import { cookieManagerOf } from './cookies.ts'
import { jmeterClass, type JavaObject } from './java-object.ts'
import { RequestSample, type Sample } from './sample.ts'
import type { Thread } from './thread.ts'

/** The objects for a sampler, its result and an assertion, as scripts see them. */

interface OfResult {
  thread: Thread
  sample: () => Sample
}

export const resultObject = jmeterClass<'SampleResult', OfResult>('SampleResult', {
  getResponseDataAsString: ({ sample }) => sample().text,
  getResponseData: ({ sample }) => toBytes(sample().body),
  getResponseCode: ({ sample }) => sample().code,
  isResponseCodeOK: ({ sample }) => sample().code === '200',
  getResponseMessage: ({ sample }) => sample().message,
  getResponseHeaders: ({ sample }) =>
    sample()
      .head.replaceAll('\r', '')
      .replace(/(?<=.)\n*$/, '\n'),
  getRequestHeaders: ({ sample }) => sample().requestHeaders,
  getRedirectLocation: ({ sample }) =>
    sample().code.startsWith('30') ? headerValues(sample().head, 'location').at(-1) : null,
  getContentType: ({ sample }) => sample().contentType,
  getUrlAsString: ({ sample }) => sample().url,
  getURL: ({ sample }) => (sample().url === '' ? null : urlObject(sample().url)),
  getSampleLabel: ({ thread, sample }) =>
    (thread.context.info.eventName === 'test' && thread.element.assigned['SampleLabel']) || sample().label,
  getThreadName: ({ thread }) => thread.name,
  getTime: ({ sample }) => BigInt(sample().timeMs),
  getLatency: ({ sample }) => BigInt(sample().latencyMs),
  getStartTime: ({ sample }) => BigInt(sample().startedAt),
  getTimeStamp: ({ sample }) => BigInt(sample().startedAt),
  getEndTime: ({ sample }) => BigInt(sample().startedAt + sample().timeMs),
  getBytesAsLong: ({ sample }) => BigInt(sample().bytes),
  getErrorCount: ({ sample }) => Number(!sample().isSuccessful),
  isSuccessful: ({ sample }) => sample().isSuccessful,
  setSuccessful: ({ sample }, isSuccessful: boolean) => declare(sample(), isSuccessful),
  setResponseCode: ({ sample }, code: string) => void (sample().code = code),
  setResponseCodeOK: ({ sample }) => void (sample().code = '200'),
  setResponseMessage: ({ sample }, message: string | null) => void (sample().message = message),
  setResponseMessageOK: ({ sample }) => void (sample().message = 'OK'),
  setResponseOK: ({ sample }) => declare(Object.assign(sample(), { code: '200', message: 'OK' }), true),
  setResponseData({ sample }, data: string | Int8Array, encoding?: string | null) {
    if (typeof data === 'string') sample().setText(data, encoding)
    else sample().body = toBuffer(data)
  },
  setDataEncoding: ({ sample }, name: string) => void (sample().encoding = name),
  // Only JMeter's listeners read it.
  setDataType: () => {},
  setIgnore({ sample }) {
    if (sample() instanceof RequestSample && !sample().isCounted) throw new Unsupported('setIgnore for a request')
    sample().isIgnored = true
  },
  setStopThread: stopper('setStopThread'),
  setStopTest: stopper('setStopTest'),
  setStopTestNow: stopper('setStopTestNow'),
  setStartNextThreadLoop: ({ thread, sample }, starts: boolean) =>
    sample().isCounted ? null : thread.startNextLoop(starts),
  setTestLogicalAction: ({ thread, sample }, action: string) =>
    sample().isCounted ? null : thread.startNextLoop(action !== 'CONTINUE'),
})

function stopper(method: string): (of: OfResult, stops: boolean) => void {
  return ({ sample }, stops) => void (sample().stops[method] = stops)
}

function declare(sample: Sample, isSuccessful: boolean): void {
  if (isSuccessful && sample.hasFailedAssertion) throw new Unsupported('setSuccessful(true) after a failed assertion')
  sample.declared = isSuccessful
}

/** It stays the result of this sampler, also when a script keeps it. */
export function previousResult(thread: Thread): JavaObject<'SampleResult'> | null {
  const { previous } = thread
  return previous && resultObject({ thread, sample: () => previous })
}

export function latestSample({ previous }: Thread): Sample {
  if (previous === null) throw new JavaError('NullPointerException', 'prev is null before the first sampler')
  return previous
}

export const assertionObject = jmeterClass<'AssertionResult', Thread>('AssertionResult', {
  setFailure: ({ element }, fails: boolean) => void (element.assigned['Failure'] = fails),
  isFailure: ({ element }) => element.assigned['Failure'] === true,
  setFailureMessage: ({ element }, message: string | null) => void (element.assigned['FailureMessage'] = message),
  getFailureMessage: ({ element }) => element.assigned['FailureMessage'],
  setResultForFailure: ({ element }, message: string | null) =>
    void Object.assign(element.assigned, { Failure: true, FailureMessage: message }),
})

const fileOf = (url: string): string => url.replace(/^\w+:\/\/[^/?]*|#.*/g, '')

const urlObject = jmeterClass<'URL', string>('URL', {
  toString: (url: string) => url,
  toExternalForm: (url) => url,
  getProtocol: (url) => url.split(':')[0],
  getHost: (url) => new URL(url).hostname,
  getPath: (url) => fileOf(url).split('?')[0],
  getQuery: (url) => /\?(.*)/.exec(fileOf(url))?.[1],
  getRef: (url) => /#(.*)/.exec(url)?.[1],
  getFile: fileOf,
})

function requestOf({ context: { request } }: Thread): Sdk.Request {
  if (request === undefined) throw new Unsupported('sampler outside of a request')
  return request
}

export const samplerObject = jmeterClass<'Sampler', Thread>('Sampler', {
  getName: (thread) => thread.samplerName,
  getMethod: (thread) => requestOf(thread).method,
  getUrl: (thread) => urlObject(requestOf(thread).url.toString()),
  getDomain: (thread) => requestOf(thread).url.getHost(),
  getArguments: (thread) => argumentsObject(requestOf(thread)),
  getCookieManager: cookieManagerOf,
  getHeaderManager: (thread) => headersObject(requestOf(thread)),
})

const argumentsObject = jmeterClass<'Arguments', Sdk.Request>('Arguments', {
  getArgument({ body, headers }, index: number) {
    const isForm = /x-www-form-urlencoded/i.test(String(headers.get('content-type')))
    if (body?.mode !== 'raw' || isForm) throw new Unsupported('getArgument, except for Body Data')
    return index === 0 ? argumentObject(body.raw ?? '') : null
  },
})

const argumentObject = jmeterClass<'Argument', string>('Argument', { getValue: (text) => text })

export class Header implements JavaObject<'Header'> {
  readonly #name: string
  readonly #value: string

  constructor(name: unknown, value: unknown) {
    if (typeof name !== 'string' || typeof value !== 'string') throw new Unsupported('new Header without two strings')
    this.#name = name
    this.#value = value
  }

  getName(): string {
    return this.#name
  }

  getValue(): string {
    return this.#value
  }
}

const headersObject = jmeterClass<'HeaderManager', Sdk.Request>('HeaderManager', {
  add({ headers }, header: unknown) {
    if (!(header instanceof Header)) throw new Unsupported('HeaderManager.add without a Header')
    headers.add({ key: header.getName(), value: header.getValue() })
  },
  removeHeaderNamed: ({ headers }, name: string) =>
    headers.remove(({ key }: Sdk.Header) => key.toLowerCase() === name.toLowerCase(), null),
})
