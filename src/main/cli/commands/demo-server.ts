import { isIPv6, type AddressInfo } from 'node:net'
import { listen } from '../../api/http/listen.ts'
import { createDemoServer } from '../../demo/server.ts'
import { parsePort } from '../input/port.ts'
import { EXIT } from '../output/exit-codes.ts'
import { firstSignal } from './signals.ts'

export interface DemoServerFlags {
  port: string
  host: string
}

/** `stampede demo-server`: runs the demo target without a test, until it is stopped. */
export async function demoServer({ host, port }: DemoServerFlags): Promise<number> {
  const server = createDemoServer()
  await listen(server, { host, port: parsePort(port, '--port', '7411') })
  const signalled = firstSignal()
  const shownHost = ['0.0.0.0', '::'].includes(host) ? '127.0.0.1' : isIPv6(host) ? `[${host}]` : host
  process.stdout.write(`Demo target: http://${shownHost}:${(server.address() as AddressInfo).port}
  GET  /shop/products        needs no login
  POST /shop/login           takes a form such as user=ada&password=ada-pass, and returns a token
  GET  /shop/orders          needs the header Authorization: Bearer TOKEN
  GET  /shop/contact         a form with a CSRF token
  POST /bottleneck/checkout  handles about 100 requests per second; /metrics shows why
  POST /v1/chat/completions  a language model that answers 8 requests at a time
  POST /mcp                  an MCP server with the tool add
For tasks to try, run stampede init --example. Press Ctrl-C to stop.
`)
  await signalled
  server.close().closeAllConnections()
  return EXIT.passed
}
