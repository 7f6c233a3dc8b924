import { problem, type Problem } from '../../errors.ts'
import { msg } from '../../messages/en/request.ts'
import type { Text } from '../../messages/message.ts'
import { parseExtraction } from '../expressions/extraction.ts'
import { formatJsonPath } from '../expressions/json-path.ts'
import type { TaskSpec } from '../task.ts'
import { hasRunServers } from '../request/run-server.ts'

/** Recognises the usual attempts to request a link that a step has extracted, and names the way that works. */

/** A value that differs between iterations, at the end of a URL that has no path. */
const AT_END = /^(\w+:\/\/[^/?#{}@]+|[^/?#{}@]*)\{\{\s*(?:raw\s+)?(?!(?:vars|env)\.)([\w-]+\.[\w.-]+)\s*\}\}(\?.*)?$/
const ENCODED = /\{\{\s*step\.([\w.-]+)\s*\}\}/g
const LINK_NAME = /(?:link|href|url|uri|location)$/i
/** A group that takes the whole value of such an attribute, or that begins with a slash. */
const LINK_PATTERN = /\b(?:href|action)=[\\"'[\]?]*\((?!\?:)|^[^(]*\(\\?\//

/** The name of the value with which the path of a URL begins, if that is a link from a response. */
export function followedValue(url: string): string | undefined {
  return /^[^/]*(?:\/\/[^/]*)?\/\{\{\s*raw\s+step\.([\w.-]+)\s*\}\}/.exec(url)?.[1]
}

export function followsLinks({ steps = [] }: Pick<TaskSpec, 'steps'>): boolean {
  return steps.some(({ request }) => followedValue(request.url) !== undefined)
}

/** Whether steps can go to servers that are not known before the run. */
export function findsServers(spec: Pick<TaskSpec, 'steps'>): boolean {
  return followsLinks(spec) || hasRunServers(spec)
}

/** Null unless a variable stands where only the server can. */
export function linkInHost(url: string): { message: Text; hint: Text } | null {
  const [, server, name] = AT_END.exec(url.trim()) ?? []
  // After a dot or a colon, it is meant as a part of the host, or as the port.
  if (server === undefined || /[.:-]$/.test(server)) return null
  return { message: msg('link.inHost', { variable: `{{${name!}}}` }), hint: howToFollow(server, name!) }
}

/** Warns of links that are inserted into a path with their slashes encoded. */
export function linkWarnings({ steps = [] }: TaskSpec): Problem[] {
  return steps.flatMap(({ request: { url } }, i) => {
    const [, server = '', path = ''] = /^(\w+:\/\/[^/]*)([^?#]*)/.exec(url) ?? []
    // Further back in a path, an encoded link can be what a proxy or an API expects.
    const [first] = path.matchAll(ENCODED)
    if (first?.index !== 1) return []
    const name = first[1]!
    const sources = steps.flatMap(({ extract = {} }) => (Object.hasOwn(extract, name) ? extract[name]! : []))
    if (!LINK_NAME.test(name) && !sources.some(takesLink)) return []
    const message = msg('link.encoded', { variable: first[0] })
    return problem(`steps[${i}].request.url`, message, howToFollow(server, `step.${name}`))
  })
}

function takesLink(expression: string): boolean {
  const parsed = parseExtraction(expression)
  if (!parsed.ok) return false
  const { extraction } = parsed
  if (extraction.source === 'json') return LINK_NAME.test(formatJsonPath(extraction.path))
  if (extraction.source === 'markup') return /@(?:href|action)\b"?(?:\s|$)/.test(expression)
  if (extraction.source !== 'body' && extraction.source !== 'header') return false
  return extraction.pattern === null ? /^header\s+location\b/i.test(expression) : LINK_PATTERN.test(extraction.pattern)
}

/** For a request that was sent and refused: the advice, if its path has encoded slashes. */
export function encodedLinkIn({ url, status, ok }: { url: string; status: number | null; ok: boolean }): Problem[] {
  const [, server] = /^(\w+:\/\/[^/]*)\/[^?#]*%2F/i.exec(url) ?? []
  if (ok || server === undefined || (status !== 400 && status !== 404)) return []
  return [problem('request.url', msg('link.sentEncoded'), howToFollow(server, 'step.link'))]
}

function howToFollow(server: string, name: string): Text {
  return msg('link.follow', { url: `${server || 'https://shop.example'}/{{raw ${name}}}` })
}
