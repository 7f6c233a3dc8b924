/** Lists with one request per line: plain URLs, vegeta targets and access logs. */

/** A URL or a path. It may contain spaces, but no second URL, and none of what other tools write after it. */
const TARGET = /^(?:([A-Z]+)\s+)?((?:https?:\/\/\S|\/(?![/*]))[^\t]*)$/
const OTHER_COLUMN = /\s(?:https?:\/\/|HTTP\/\d|(?:GET|POST|PUT|PATCH|DELETE)\b|-{1,2}[a-zA-Z])/
/** The name of the column in a spreadsheet. */
const HEADING = /^"?\p{L}[\p{L}\d _()-]{0,60}"?$/u
/** The common and the combined log format of Apache and nginx, also with a virtual host in front. */
const LOG_ENTRY = /^(?:\S+ ){3,4}\[\d\d\/\w{3}\/\d{4}:[^\]]{1,30}\] "(?:([A-Z]+) (\/\S*) HTTP\/[\d.]+")?/

/** Reads `URL` or `METHOD URL`. */
export function targetIn(line: string): { method: string; url: string } | null {
  const [, method = 'GET', url] = TARGET.exec(line.replace(/\s#.*/, '').trimEnd()) ?? []
  return url === undefined || OTHER_COLUMN.test(url) ? null : { method, url: url.replaceAll(' ', '%20') }
}

/** Reads a line of an access log. Servers write some bytes as `\x22` or `\"`. */
export function loggedRequestIn(line: string): { method: string; path: string } | null {
  const [, method, path = ''] = LOG_ENTRY.exec(line) ?? []
  return method === undefined
    ? null
    : { method, path: path.replace(/\\x(?=[\da-f]{2})/gi, '%').replaceAll('\\"', '%22') }
}

export function isAccessLog(text: string): boolean {
  return LOG_ENTRY.test(firstLines(text)[0] ?? '')
}

export function isHeading(line: string): boolean {
  return HEADING.test(line)
}

export function isRequestList(text: string): boolean {
  const [first = '', second = ''] = firstLines(text)
  return targetIn(isHeading(first) ? second : first) !== null || isAccessLog(text)
}

/** A file of the HTTP clients of JetBrains and VS Code. One without variables, versions and bodies is also a list. */
export function isHttpFile(text: string): boolean {
  const first = firstLines(text).find((line) => !line.startsWith('//')) ?? ''
  return (
    /^(?:@[\w.-]+\s*=|[A-Z]+ +(?:https?:\/\/|\/|\{\{))/.test(first) &&
    /^(?:@[\w.-]+ *=|\/\/ |[A-Z]+ +\{\{|[A-Z]+ +\S+ HTTP\/\d|[{[<>]|[\w.-]+=)/m.test(text.slice(0, 65_536))
  )
}

function firstLines(text: string): string[] {
  const lines = text.slice(0, 65_536).split('\n')
  return lines.map((line) => line.trim()).filter((line) => line !== '' && !line.startsWith('#'))
}
