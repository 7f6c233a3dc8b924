import { join } from 'node:path'
import type { Summary } from '../../src/shared/results/summary.ts'
import type { Bench } from '../bench-context.ts'
import { inK6, inStampede, written } from '../k6/runs.ts'
import type { Feed } from '../targets/start-feed.ts'

export interface HeldLoad {
  connections: number
  /** The connections open evenly within this time. */
  rampSeconds: number
  seconds: number
}

/** A tool with its way to hold connections. */
export interface Holder {
  name: string
  /** @param file a name that no other run uses */
  command(bench: Bench, file: string, feed: Feed, load: HeldLoad): { argv: string[]; received(stdout: string): number }
}

const SOCKETS_PER_VU = 100

function task(name: string, requestOf: (feed: Feed) => object): Holder {
  return {
    name,
    command(bench, file, feed, { connections, rampSeconds, seconds }) {
      const path = written(bench, `${file}.json`, {
        load: { users: connections, ramp: `${rampSeconds}s`, duration: `${seconds}s` },
        request: { ...requestOf(feed), hold: 'end' },
      })
      const build = { ...bench.builds[0], dataFolder: join(bench.folder, file) }
      const { argv } = inStampede(bench, build, name, path)
      return { argv, received: (stdout) => (JSON.parse(stdout) as Summary).stream?.chunks ?? 0 }
    },
  }
}

/** In `code`, `opensIn` and `endsIn` return milliseconds. */
function script(name: string, socketsPerVu: number, code: string): Holder {
  return {
    name,
    command(bench, file, feed, { connections, rampSeconds, seconds }) {
      const scenario = {
        executor: 'per-vu-iterations',
        vus: connections / socketsPerVu,
        maxDuration: `${seconds + 60}s`,
      }
      const text = `import exec from 'k6/execution'
export const options = ${JSON.stringify({ scenarios: { hold: scenario } })}
const url = '${feed.webSocketUrl}'
const opensIn = (index) => (index * ${rampSeconds * 1000}) / ${connections}
const endsIn = () => exec.scenario.startTime + ${seconds * 1000} - Date.now()
${code}`
      const { argv, parse } = inK6(bench, written(bench, `${file}.js`, text))
      return { argv, received: (stdout) => parse(stdout).done }
    },
  }
}

export const TASK = task('task', (feed) => ({ url: feed.webSocketUrl }))
export const TASK_WITH_EVENTS = task('task with server-sent events', (feed) => ({ url: feed.eventsUrl, stream: 'sse' }))

export const K6 = script(
  'k6',
  1,
  `import { sleep } from 'k6'
import ws from 'k6/ws'
export default function () {
  sleep(opensIn(__VU - 1) / 1000)
  ws.connect(url, (socket) => socket.setTimeout(() => socket.close(), endsIn()))
}`,
)

export const K6_WITH_FEW_VUS = script(
  `k6 with ${SOCKETS_PER_VU} WebSockets per VU`,
  SOCKETS_PER_VU,
  `import { WebSocket } from 'k6/experimental/websockets'
function hold() {
  const socket = new WebSocket(url)
  setTimeout(() => socket.close(), endsIn())
}
export default function () {
  for (let own = 0; own < ${SOCKETS_PER_VU}; own++) setTimeout(hold, opensIn((__VU - 1) * ${SOCKETS_PER_VU} + own))
}`,
)
