import { protocolOf } from '../protocol.ts'
import { isRecord } from '../../records.ts'
import { EXPRESSIONS } from '../masking.ts'
import type { TaskSpec } from '../task.ts'
import { variableOf } from './filled-url.ts'
import { hostPart } from './url-host.ts'
import { joinPath } from '../../plain-input.ts'
import { mapWrittenParts } from '../parts.ts'

/**
 * URLs whose host or port comes from a value of the run, as in `http://{{shops.host}}:{{step.port}}/orders`. Such a
 * request goes the way of a link to another server, so its host is checked when it is sent.
 */

/** The host and port of such a URL as written; null for any other. `vars` and `env` must be filled in by now. */
export function runServerOf(url: string): string | null {
  const [, server = ''] = /^https?:\/\/(.*)$/is.exec(hostPart(url)) ?? []
  const variables = server.match(EXPRESSIONS) ?? []
  return variables.length > 0 && variables.every((one) => variableOf(one) === null) ? server : null
}

export function hasRunServers({ steps = [] }: Pick<TaskSpec, 'steps'>): boolean {
  return steps.some(({ request }) => runServerOf(request.url) !== null)
}

/** Gives such a URL another host and port. */
export function withServer(url: string, server: string): string {
  return `${url.slice(0, url.indexOf('://'))}://${server}${url.slice(hostPart(url).length)}`
}

/** A valid host and port in the form of the written ones, and whether the host is the real one. */
export function exampleOf(server: string): { server: string; isHostKnown: boolean } {
  const [, host = '', port = ''] = /^(.*?)(:[\d\0]*)?$/s.exec(server.replace(EXPRESSIONS, '\0')) ?? []
  return { server: host.replaceAll('\0', 'a') + port.replaceAll('\0', '1'), isHostKnown: !host.includes('\0') }
}

/** The URL as far as its server is known before the run: without a variable port, and null if the host is variable. */
export function knownUrl(url: string): string | null {
  const written = runServerOf(url)
  if (written === null) return url
  const { server, isHostKnown } = exampleOf(written)
  return isHostKnown ? withServer(url, server.replace(/:\d*$/, '')) : null
}

/** Only steps can change their server, hold a connection, or have the certificate of a user. All is as written. */
export function needsStep(request: unknown, transports: readonly unknown[]): boolean {
  const { url, hold } = isRecord(request) ? request : {}
  const hasCertificate = transports.some((one) => isRecord(one) && one['userCertificate'] !== undefined)
  if (hasCertificate && typeof url === 'string' && protocolOf(url.trim()) !== 'tcp') return true
  return hold !== undefined || (typeof url === 'string' && runServerOf(url.trim()) !== null)
}

/** Makes such a single request a step. @param task as written. */
export function withNeededSteps(task: unknown): unknown {
  return mapWrittenParts(task, (part) => {
    const { request, ...rest } = part
    const transports = [part['transport'], isRecord(task) ? task['transport'] : undefined]
    return part['steps'] === undefined && needsStep(request, transports) ? { ...rest, steps: [{ request }] } : part
  })
}

/** Where a field of the result of {@link withNeededSteps} is written in the task. */
export function pathInSingleRequest(path: string, task: unknown): string {
  const [, at, rest] = /^(.*?)steps\[0\]\.(request.*)$/s.exec(path) ?? []
  if (at === undefined || !isRecord(task)) return path
  const scenarios = Object.entries(isRecord(task['scenarios']) ? task['scenarios'] : {})
  const part = at === '' ? task : scenarios.find(([name]) => at === `${joinPath('scenarios', name)}.`)?.[1]
  return isRecord(part) && part['steps'] === undefined && part['request'] !== undefined ? at + rest! : path
}
