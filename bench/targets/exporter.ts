import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { gzipSync } from 'node:zlib'

/**
 * An exporter of 2,000 series that all change. The path, such as /256, says how many of them Stampede knows. The others are
 * gauges and time counters, so each is watched for whether it holds waiting requests.
 */
const SERIES = 2000
const MODES = ['idle', 'iowait', 'irq', 'nice', 'softirq', 'steal', 'system', 'user']

function linesOf(index: number, used: number): string {
  const [group, mode] = [Math.floor(index / MODES.length), index % MODES.length]
  const value = (index * 1000 + process.uptime() / MODES.length).toFixed(2)
  if (index < used) return `node_cpu_seconds_total{cpu="${group}",mode="${MODES[mode]}"} ${value}\n`
  const [name, type, shown] =
    group % 2 === 0
      ? [`shop_operation_${group}_seconds_total`, 'counter', value]
      : [`shop_operation_${group}_active`, 'gauge', (index + Math.floor(process.uptime())) % 9]
  const comments = mode === 0 ? `# HELP ${name} Operations of the shop.\n# TYPE ${name} ${type}\n` : ''
  return `${comments}${name}{method="GET",route="/api/products/${mode}",status="200"} ${shown}\n`
}

const server = createServer((request, response) => {
  const used = Number(request.url?.slice(1))
  const page = Array.from({ length: SERIES }, (_, index) => linesOf(index, used)).join('')
  response.writeHead(200, { 'content-type': 'text/plain', 'content-encoding': 'gzip' }).end(gzipSync(page))
})
server.listen(0, '127.0.0.1', () => process.send?.((server.address() as AddressInfo).port))
