import { get } from '@usebruno/query'
import { axiosHeaders, jsonOrText, type AxiosResponse } from './axios.ts'
import type { CodeResponse } from '../code-response.ts'

/** Bruno's `res`. Its parts are made when they are read, which also tells whether a script has read the status. */
export interface BrunoResponse extends Omit<AxiosResponse, 'data'> {
  body: unknown
  responseTime: number
  url: string
}

const GETTERS = ['status', 'statusText', 'headers', 'body', 'responseTime', 'url'] as const

/** @param url that of the last redirect. */
export function brunoResponse(response: CodeResponse, url: () => string, parsesJson: boolean): BrunoResponse {
  const made = new Map<string, unknown>()
  const query = (path: string, ...filters: never[]): unknown => get(res.body, path, ...filters)
  const res = query as unknown as BrunoResponse
  const parts: Record<(typeof GETTERS)[number], () => unknown> = {
    status: () => response.code,
    statusText: () => response.status,
    headers: () => axiosHeaders(response),
    body: () => {
      const text = decodedText(response, String(res.headers['content-type']))
      return parsesJson ? jsonOrText(text) : text
    },
    responseTime: () => response.responseTime,
    // Bruno leaves out the port.
    url: () => url().replace(/^(\w+:\/\/[^/?]*?):\d+(?=[/?]|$)/, '$1'),
  }
  for (const name of GETTERS) {
    const isStatus = name.startsWith('status')
    const read = (): unknown =>
      made.has(name) ? made.get(name) : isStatus ? parts[name]() : made.set(name, parts[name]()).get(name)
    const write = (value: unknown): void => void made.set(name, value)
    Object.defineProperty(res, name, { get: read, set: write, enumerable: true })
    Reflect.set(res, `get${name[0]!.toUpperCase()}${name.slice(1)}`, read)
  }
  Object.defineProperty(res, 'headerList', { get: () => response.headers })
  return Object.assign(res, {
    getHeader: (name: unknown) => (typeof name === 'string' ? res.headers[name.toLowerCase()] : null),
    setBody: (body: unknown) => void (res.body = body),
    getDataBuffer: () => response.stream,
    getSize: () => {
      const lines = Object.entries(res.headers).flatMap(([name, all]) => [all].flat().map((one) => `${name}: ${one}`))
      const header = Buffer.byteLength([`HTTP/1.1 ${res.status} ${res.statusText}`, ...lines, '', ''].join('\r\n'))
      return { header, body: response.stream.length, total: header + response.stream.length }
    },
  })
}

function decodedText(response: CodeResponse, type: string): string {
  const charset = /charset=([\w-]+)/i.exec(type)?.[1] ?? 'utf-8'
  const { stream } = response
  try {
    if (!/^utf-?8$/i.test(charset)) return new TextDecoder(charset).decode(stream)
  } catch {
    // Bruno reads an unknown encoding as UTF-8 too.
  }
  return response.text().replace(/^\uFEFF/, '')
}
