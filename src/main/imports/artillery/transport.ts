import type { TransportSpec } from '../../../shared/task/task.ts'
import { accounted } from '../common/accounting.ts'
import { member, record, type Foreign } from '../common/foreign.ts'
import type { ImportNotes } from '../common/notes.ts'
import { secondsOf } from './durations.ts'

/** Converts the script's connection settings. @param requests the requests as written in the script. */
export function transportOf(config: Foreign, requests: readonly Foreign[], notes: ImportNotes): Partial<TransportSpec> {
  const tls = record(config['tls'])
  for (const name of Object.keys(tls)) if (name !== 'rejectUnauthorized') notes.skip(`tls: ${name}`, 'certificate')
  accounted(tls)
  const timeout = secondsOf(config['timeout'] ?? member(config['http'], 'timeout'))
  const follow = requests.some(followsRedirects)
  return {
    connectionScope: hasPool(config) ? 'shared' : 'iteration',
    ...(follow ? { follow } : {}),
    ...(timeout === null || timeout === 0 ? {} : { timeout: `${timeout}s` }),
    ...(tls['rejectUnauthorized'] === false ? { insecure: true } : {}),
  }
}

/** Without a pool, each virtual user opens one connection to each server. */
export function hasPool(config: Foreign): boolean {
  return member(config['http'], 'pool') !== undefined
}

export function followsRedirects(request: Foreign): boolean {
  return request['followRedirect'] !== false
}
