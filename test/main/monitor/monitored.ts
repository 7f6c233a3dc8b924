import { createServer, type RequestListener } from 'node:http'
import { createServer as createSecureServer, type ServerOptions } from 'node:https'
import { onTestFinished } from 'vitest'
import { Monitor } from '../../../src/main/monitor/monitor.ts'
import type { Reading } from '../../../src/main/monitor/readings.ts'
import type { MonitorSpec } from '../../../src/shared/task/monitor.ts'
import { closing, portOf } from '../../support/closing.ts'
import { TIMEOUT } from '../../support/until.ts'

/** A monitor for one test, which waits long enough for a busy machine. */
export function monitorOf(url: string, more: Partial<MonitorSpec> = {}, timeoutMs = TIMEOUT.timeout): Monitor {
  return closing(new Monitor({ name: 'shop', url, ...more }, timeoutMs))
}

export function valuesOf({ values }: Pick<Reading, 'values'>): Record<string, number | null> {
  return Object.fromEntries(values.map(({ name, value }) => [name, value]))
}

/** Starts a server for one test, and returns its origin. */
export async function listen(listener: RequestListener, tls?: ServerOptions): Promise<string> {
  const server = tls === undefined ? createServer(listener) : createSecureServer(tls, listener)
  onTestFinished(() => server.close().closeAllConnections())
  return `${tls === undefined ? 'http' : 'https'}://127.0.0.1:${await portOf(server)}`
}
