import { msg } from '../../../../shared/messages/en/lanes.ts'
import type { Text } from '../../../../shared/messages/message.ts'
import {
  originKey,
  originText,
  wireOf,
  type CompiledRequest,
  type Origin,
} from '../../transport/common/compiled-request.ts'
import { isCredential, redirectedRequest } from './redirects.ts'
import { writtenHeaderName } from '../../../../shared/task/request/header-name.ts'
import { endpointOf } from '../../../../shared/task/request/url-host.ts'
import { connectionOf } from '../../request/destination.ts'
import { compileText } from '../../request/expression-values.ts'
import { LINKED_SERVER } from '../../request/variable-places.ts'
import type { ValueSources } from '../../request/variables.ts'
import type { Workload } from '../../../../shared/task/workload.ts'

/**
 * Steps whose server is only known when they are sent. One whose path begins with `{{raw step.link}}` goes to the server
 * that the link names, as after a redirect. One with variables in its host or port goes there with its credentials.
 */

/** Such a step is compiled with this host, which never gets a request. */
export const NO_SERVER = 'unknown.invalid'
/** No value can add a login or a path, and so cut off the written rest of the host. */
const HOST_AND_PORT = /^(?:\[[\da-f:.]+\]|[\p{L}\p{N}_.-]+)(?::\d*)?$/iu

export interface RunServer {
  /** The host and port in iteration `n`. */
  text(n: number): string
  /** Where a request of the step goes. Null if that text is no host and port. */
  originOf(request: CompiledRequest, n: number): Origin | null
  /** The request to that origin. */
  moved(request: CompiledRequest, n: number): CompiledRequest | null
}

/** @param written see `runServerOf`. @param replaced the servers that an environment has replaced. */
export function compileRunServer(
  written: string,
  task: Workload,
  sources: ValueSources,
  replaced: Record<string, string> = {},
): RunServer {
  const template = compileText(written.replace(/\{\{\s*raw\s+/g, '{{'), 'text', sources)
  const hasOwnHost = writtenHeaderName(task.request.headers, 'host') !== undefined
  const urlOf = ({ secure }: Origin, n: number): URL | null => {
    const server = template.text(n).trim()
    const named = HOST_AND_PORT.test(server) ? URL.parse(`${secure ? 'https' : 'http'}://${server}`) : null
    const url = named && Object.hasOwn(replaced, named.origin) ? URL.parse(replaced[named.origin]!) : named
    return url?.port === '0' ? null : url
  }
  const originAt = (url: URL, { http2, certificates }: CompiledRequest): Origin => {
    const [{ host, port }, secure] = [endpointOf(url), url.protocol === 'https:']
    return { host, port, secure, http2, ...connectionOf(task, secure, host, port, certificates) }
  }
  return {
    text: (n) => template.text(n),
    originOf(request, n) {
      const url = urlOf(request, n)
      return url && originAt(url, request)
    },
    moved({ source: _, ...request }, n) {
      const [url, { method, path, body }] = [urlOf(request, n), request]
      if (url === null) return null
      const headers = request.headers.map(([name, value]): [string, string] => [
        name,
        name === 'Host' && !hasOwnHost ? url.host : value,
      ])
      const wire = wireOf(method, path, headers, body)
      return { ...request, ...originAt(url, request), headers, wire }
    },
  }
}

/**
 * The server that a link names; null if it names none, or that of the step.
 * @param from the server of the step. @param moved the servers that an environment has replaced.
 */
export function otherServerOf(link: string | null, from: Origin, moved?: Record<string, string>): string | null {
  const [named] = LINKED_SERVER.exec(link ?? '') ?? []
  if (named === undefined) return null
  // The text is kept if it is no address, so that it is not sent to the server of the step instead.
  const origin = URL.parse(named.replace(/^ws/i, 'http'), originKey(from))?.origin ?? named
  const server = moved?.[origin] ?? origin
  return server === originText(from) ? null : server
}

/** Credentials stay with the server of the step. Null if the request cannot go to that server. */
export function linkedRequest(built: CompiledRequest, server: string): CompiledRequest | null {
  if (built.message !== null || !URL.canParse(server)) return null
  // The key of `auth` is the last parameter.
  const path = built.hasKeyInQuery === true ? built.path.replace(/[?&][^?&]*$/, '') : built.path
  const { source: _, ...request } = redirectedRequest(built, 307, server + path)
  return request
}

export function withoutCredentials(request: CompiledRequest): CompiledRequest {
  const headers = request.headers.filter(([name]) => !isCredential(name, request))
  return { ...request, headers, login: undefined, wire: wireOf(request.method, request.path, headers, request.body) }
}

export function linkFailure(server: string, from: Origin, problem: Text = msg('failure.linkUnusable')): Text {
  return msg('failure.link', { server, own: originText(from), problem })
}

export function serverFailure(server: string): Text {
  // The beginning of a secret would not be recognised and masked.
  return msg('failure.server', { server: server.length > 100 ? '…' : server })
}
