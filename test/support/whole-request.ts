// Describes a request with all of its headers, to compare Stampede with the tool of a collection.
import type { IncomingHttpHeaders } from 'node:http'

/** What differs on purpose, as the manual lists it. Each pattern matches the part of a value that is not compared. */
export const INTENDED_DIFFERENCES: Record<string, RegExp> = {
  'User-Agent': /^(?:stampede|PostmanRuntime|bruno-runtime|axios|httpyac).*/,
  'Postman-Token': /.+/,
  'request-start-time': /.+/,
  'Accept-Encoding': / compress,/,
  Referer: /^http:\/\/127\.0\.0\.1:\d+\/status\/30\d$/,
  Connection: /^keep-alive$/,
}

/** The value of a header without its intended difference. @param name in lower case. */
export function comparedPart(name: string, value: string): string {
  const [, ignored] = Object.entries(INTENDED_DIFFERENCES).find(([one]) => one.toLowerCase() === name) ?? []
  return ignored === undefined ? value : value.replace(ignored, '')
}

const COMPRESSED = { 'accept-encoding': 'gzip, deflate, br' }
/** What each tool sends with every request. A description has these only if they are missing or different. */
const USUAL = {
  newman: { accept: '*/*', 'cache-control': 'no-cache', ...COMPRESSED },
  bru: { accept: 'application/json, text/plain, */*', ...COMPRESSED },
  httpyac: { accept: '*/*', ...COMPRESSED },
}

interface Request {
  method: string
  url: string
  headers: IncomingHttpHeaders
  body: string
}

/** Boundaries of multipart bodies and the port are random. */
export function describeWhole({ method, url, headers, body }: Request, tool: keyof typeof USUAL, base: string): string {
  const { host, port } = new URL(base)
  const usual: Record<string, string> = { ...USUAL[tool], host }
  const shown = [...new Set([...Object.keys(usual), ...Object.keys(headers)])].flatMap((name) => {
    const sent = String(headers[name] ?? '(none)')
    const value = comparedPart(name, sent)
    // The body itself is compared.
    const isLength = name === 'content-length' && body !== ''
    return isLength || value === usual[name] || (value === '' && sent !== '') ? [] : [`${name}: ${value}`]
  })
  const [, boundary = 'BOUNDARY'] = /boundary=(.+)/.exec(headers['content-type'] ?? '') ?? []
  return [`${method} ${url}`, ...shown.sort(), body]
    .filter(Boolean)
    .join(' | ')
    .replaceAll(boundary, 'BOUNDARY')
    .replaceAll(port, 'PORT')
}
