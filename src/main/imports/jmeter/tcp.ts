import type { RequestSpec } from '../../../shared/task/task.ts'
import type { ImportNotes } from '../common/notes.ts'
import type { PlanElement } from './plan.ts'
import { noteNoHost } from './request.ts'
import { setting, type RequestSource } from './request-source.ts'

/** TCP samplers. A task can only have one, as its only request, because steps use HTTP. */

const NO_HOST = 'tcp://127.0.0.1:7777'

export function tcpUrlOf(source: RequestSource): string {
  const { settings, values, server } = source
  const texts = ['server', 'port'].map((name) => setting(settings, `TCPSampler.${name}`))
  const [host, port] = texts.map((text) => values.fixed(text)?.trim())
  if (server !== undefined) return server.replace(/^\w+:/, 'tcp:')
  if (host && port) return `tcp://${host}:${port}`
  noteNoHost(source, texts, NO_HOST)
  return NO_HOST
}

export function tcpRequestOf(source: RequestSource): RequestSpec {
  const { element, settings, values, place, notes } = source
  const text = setting(settings, 'TCPSampler.request')
  const client = setting(settings, 'TCPSampler.classname')
  const end = endOf(values.fixed(setting(settings, 'TCPSampler.EolByte')) ?? '')
  // Without an end byte, JMeter reads until the server closes the connection.
  if (end === null) notes.skip(element.place, 'first-bytes')
  return {
    method: 'GET',
    url: tcpUrlOf(source),
    headers: {},
    ...(/Binary/.test(client)
      ? { sendHex: withLength(client, (values.fixed(text) ?? text).replace(/\s/g, '')) }
      : { send: values.template(text, place) }),
    ...(end === null ? {} : { expect: `until ${JSON.stringify(end)}` }),
  }
}

/** A TCP response has neither a status nor headers. JMeter gives each the status 200. */
export function tcpChecks(checks: readonly string[], sampler: PlanElement, notes: ImportNotes): string[] {
  const ofHead = checks.filter((check) => /^(?:status|header) /.test(check))
  for (const check of ofHead)
    if (!['status == 200', 'status < 400'].includes(check)) notes.skip(`${sampler.place}: ${check}`, 'check')
  return checks.filter((check) => !ofHead.includes(check))
}

/** The character that ends a response, which the plan gives as a number; null if there is none. */
function endOf(written: string): string | null {
  const code = /^\d+$/.test(written.trim()) ? Number(written) : NaN
  return code <= 0x7f ? String.fromCharCode(code) : null
}

/** JMeter's `LengthPrefixedBinaryTCPClientImpl` sends the length in two bytes before the message. */
function withLength(client: string, hex: string): string {
  return client.includes('LengthPrefixed') ? (hex.length / 2).toString(16).padStart(4, '0') + hex : hex
}
