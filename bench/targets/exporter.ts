import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { gzipSync } from 'node:zlib'

/** An exporter of 2,000 growing counters. The path, such as /256, says how many of them Stampede uses. */
const SERIES = 2000
const MODES = ['idle', 'iowait', 'irq', 'nice', 'softirq', 'steal', 'system', 'user']

function linesOf(index: number, used: number): string {
  const [group, mode] = [Math.floor(index / MODES.length), index % MODES.length]
  const value = (index * 1000 + process.uptime() / MODES.length).toFixed(2)
  if (index < used) return `node_cpu_seconds_total{cpu="${group}",mode="${MODES[mode]}"} ${value}\n`
  const name = `shop_operation_${group}_total`
  const comments = mode === 0 ? `# HELP ${name} Operations since the start.\n# TYPE ${name} counter\n` : ''
  return `${comments}${name}{method="GET",route="/api/products/${mode}",status="200"} ${value}\n`
}

const server = createServer((request, response) => {
  const used = Number(request.url?.slice(1))
  const page = Array.from({ length: SERIES }, (_, index) => linesOf(index, used)).join('')
  response.writeHead(200, { 'content-type': 'text/plain', 'content-encoding': 'gzip' }).end(gzipSync(page))
})
server.listen(0, '127.0.0.1', () => process.send?.((server.address() as AddressInfo).port))
