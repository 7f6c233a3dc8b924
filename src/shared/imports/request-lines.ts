/** Lists with one request per line: plain URLs, vegeta targets and access logs. */

const TARGET = /^(?:([A-Z]+)\s+)?(https?:\/\/\S+)$/
/** The common and the combined log format of Apache and nginx, also with a virtual host in front. */
const LOG_ENTRY = /^(?:\S+ ){3,4}\[\d\d\/\w{3}\/\d{4}:[^\]]{1,30}\] "(?:([A-Z]+) (\/\S*) HTTP\/[\d.]+")?/

/** Reads `URL` or `METHOD URL`. */
export function targetIn(line: string): { method: string; url: string } | null {
  const [, method = 'GET', url] = TARGET.exec(line) ?? []
  return url === undefined ? null : { method, url }
}

/** Reads a line of an access log. Servers write some bytes as `\x22` or `\"`. */
export function loggedRequestIn(line: string): { method: string; path: string } | null {
  const [, method, path = ''] = LOG_ENTRY.exec(line) ?? []
  return method === undefined
    ? null
    : { method, path: path.replace(/\\x(?=[\da-f]{2})/gi, '%').replaceAll('\\"', '%22') }
}

export function isAccessLog(text: string): boolean {
  return LOG_ENTRY.test(firstLine(text))
}

export function isRequestList(text: string): boolean {
  return TARGET.test(firstLine(text)) || isAccessLog(text)
}

function firstLine(text: string): string {
  const lines = text.slice(0, 65_536).split('\n')
  return lines.map((line) => line.trim()).find((line) => line !== '' && !line.startsWith('#')) ?? ''
}
