/**
 * The HTTP/2 client of undici with as little overhead as possible: one Client, `dispatch`, and a fixed number of
 * concurrent streams.
 *
 *   node bench/peers/undici-http2.ts URL [streams = 50] [seconds = 2] [warm-up seconds = 1]
 *
 * SSL_CERT_FILE names the root certificate. Prints {"requests", "failed", "cpuUs"} after the warm-up.
 */
import { readFileSync } from 'node:fs'
import { Client } from 'undici'
import type { Dispatcher } from 'undici'
import { loop } from './peer-loop.ts'

const [url = '', streams = '50', seconds = '2', warmUp = '1'] = process.argv.slice(2)
const { origin, pathname } = new URL(url)
const client = new Client(origin, {
  allowH2: true,
  headersTimeout: 0,
  bodyTimeout: 0,
  connect: { ca: readFileSync(process.env.SSL_CERT_FILE!) },
  h2Options: { maxConcurrentStreams: 100, pingInterval: 0 },
})

await loop({ users: Number(streams), seconds: Number(seconds), warmUpSeconds: Number(warmUp) }, (done, failed) => {
  const handler: Dispatcher.DispatchHandler = {
    onRequestStart: () => {},
    onResponseStart: () => {},
    onResponseData: () => {},
    onResponseEnd: done,
    onResponseError: failed,
  }
  return () => void client.dispatch({ path: pathname, method: 'GET' }, handler)
})
