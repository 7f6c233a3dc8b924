import type { RequestSpec } from '../../../../shared/task/task.ts'
import { inUrl } from '../../common/template-parts.ts'
import { samplerHeaders, noteNoHost } from './request.ts'
import type { RequestSource } from './request-source.ts'
import { connectionOf, isOpening, needsSteps } from '../document/socket-elements.ts'

/** Samplers for WebSockets, as steps or as the single request of a task. */

const NO_HOST = 'ws://127.0.0.1:8080'

export function socketUrlOf(source: RequestSource): string {
  const { element, values, place, server } = source
  const { properties } = connectionOf(element)
  // A sampler that uses an open connection does not use its own address.
  element.properties.ignore(
    'server',
    'port',
    'path',
    'TLS',
    'serverAddress',
    'serverPort',
    'protocol',
    'createNewConnection',
  )
  const setting = (...names: string[]): string =>
    names.map((name) => properties.text(name).trim()).find((text) => text !== '') ?? ''
  const written = setting('path', 'contextPath')
  const path = (needsSteps(element) ? inUrl(values.parts(written, place)) : values.settled(written)).replace(
    /^\/*/,
    '/',
  )
  if (server !== undefined) return `${server.replace(/^http/, 'ws').replace(/\/+$/, '')}${path}`
  const texts = [setting('server', 'serverAddress'), setting('port', 'serverPort')]
  const [host, port] = texts.map((text) => values.fixed(text)?.trim())
  if (!host || port === undefined) {
    noteNoHost(source, texts, NO_HOST)
    return `${NO_HOST}${path}`
  }
  const isSecure = properties.flag('TLS') || values.fixed(setting('protocol')) === 'wss'
  return `${isSecure ? 'wss' : 'ws'}://${host}${port === '' ? '' : `:${port}`}${path}`
}

/** Only the step that opens a WebSocket needs the query and the headers. */
function addressOf(source: RequestSource): Pick<RequestSpec, 'url' | 'headers'> {
  const { element } = source
  const url = socketUrlOf(source)
  if (!needsSteps(element)) return { url, headers: {} }
  if (connectionOf(element) !== element) return { url: url.replace(/\?.*$/s, ''), headers: {} }
  return { url, headers: samplerHeaders(source, url).toRecord() }
}

export function socketRequestOf(source: RequestSource): RequestSpec {
  const { element, values, place } = source
  const { type, properties } = element
  const request = { method: 'GET', ...addressOf(source) }
  if (isOpening(element)) return request
  if (type.startsWith('Close')) return { ...request, close: true }
  if (type.startsWith('SingleRead')) return { ...request, expect: 'any' }
  if (type.startsWith('PingPong')) return { ...request, expect: 'pong' }
  const text = properties.text(properties.has('requestData') ? 'requestData' : 'requestPayload')
  const awaited = values.fixed(properties.text('responsePattern')) ?? ''
  return {
    ...request,
    ...(properties.text('payloadType') === 'Binary'
      ? { sendHex: (values.fixed(text) ?? text).replace(/0x|\s/g, '') }
      : { send: values.template(text, place) }),
    ...(type.startsWith('SingleWrite') ? { expect: 'none' } : {}),
    ...(awaited === '' ? {} : { expect: `matches ${JSON.stringify(awaited)}` }),
  }
}
