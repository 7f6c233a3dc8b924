import { MASK, maskHeader, maskUrl, type IsVisible } from '../masking.ts'
import type { MonitorSpec } from '../monitor.ts'
import { monitorUrl, type MonitorValues } from '../monitors/filled-monitors.ts'
import { hostPart } from '../request/url-host.ts'
import type { TaskSpec } from '../task.ts'
import { maskFields, unmaskedFields } from './secret-fields.ts'
import { ofEach } from '../../records.ts'
import { objectOf, type Plain } from './masked-values.ts'

export function maskMonitor(monitor: MonitorSpec): MonitorSpec {
  const { auth } = monitor
  return { ...maskFields('monitor', monitor), ...(auth && { auth: maskFields('auth', auth) }) }
}

/** Masks the headers and parameters whose names suggest a secret, as in the requests of a report. */
export function maskMonitorRequest(monitor: MonitorSpec, spares?: IsVisible): MonitorSpec {
  const { url, headers } = monitor
  const masked = maskUrl(url, spares)
  return {
    ...monitor,
    url: masked.includes(MASK) ? masked : url,
    ...(headers && { headers: ofEach(headers, (value, name) => maskHeader(name, value, spares)) }),
  }
}

/**
 * Replaces masks by the secrets of the stored monitor. They stay if the monitor has another server than before.
 * @param values the variables of the edited task, which can name the server.
 */
export function unmaskedMonitor(given: unknown, values: Plain, stored: TaskSpec): unknown {
  const monitor = objectOf(given)
  if (typeof monitor?.['url'] !== 'string') return given
  const texts = (kind: string): Record<string, string> => ofEach(objectOf(values[kind]) ?? {}, String)
  const server = serverOf(monitor['url'], { vars: texts('vars'), env: texts('env') })
  const same = (stored.monitors ?? []).filter(({ url }) => serverOf(url, stored) === server)
  const renamed = same.length === 1 ? same : same.filter(({ url }) => url === monitor['url'])
  const former = same.find(({ name }) => name === monitor['name']) ?? (renamed.length === 1 ? renamed[0] : undefined)
  const auth = objectOf(monitor['auth'])
  return {
    ...unmaskedFields('monitor', monitor, former ?? {}),
    ...(auth && former?.auth && { auth: unmaskedFields('auth', auth, former.auth) }),
  }
}

/** The scheme, host and port of a URL, which can come from variables. */
export function serverOf(url: string, values: MonitorValues): string {
  return hostPart(monitorUrl(hostPart(url.trim()), values))
}
