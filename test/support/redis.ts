import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Redis } from 'ioredis'
import { endWithTests } from './end-with-tests.ts'
import { freePort } from './ports.ts'
import { otherProgram } from './programs.ts'

export { freePort }

export interface RedisServer {
  url: string
  port: number
  /** Id of the current process. */
  readonly pid: number
  /** Kills the process with SIGKILL. Its folder remains. */
  crash(): Promise<void>
  /** Restarts the server after a crash with the same port and folder. The options are added to the previous ones. */
  restart(options?: Record<string, string>): Promise<void>
  /** Stops the server and removes its folder. */
  stop(): Promise<void>
}

/**
 * Starts a Redis server on a free loopback port, without persistence.
 * @param options configuration of Redis
 */
export async function startRedis(options: Record<string, string> = {}): Promise<RedisServer> {
  return launch([], options, 'Ready to accept connections')
}

/**
 * Starts a Redis Sentinel that monitors `primary` with this name.
 * @param lines further lines of its configuration
 */
export async function startRedisSentinel(
  name: string,
  primary: Pick<RedisServer, 'port'>,
  lines: string[] = [],
): Promise<RedisServer> {
  const folder = mkdtempSync(join(tmpdir(), 'stampede-sentinel-'))
  const file = join(folder, 'sentinel.conf')
  writeFileSync(file, `sentinel monitor ${name} 127.0.0.1 ${primary.port} 1\n${lines.join('\n')}\n`)
  const server = await launch([file, '--sentinel'], {}, '+monitor master')
  return { ...server, stop: () => server.stop().then(() => rmSync(folder, { recursive: true, force: true })) }
}

/** Starts a Redis Cluster with a single node. */
export async function startRedisCluster(): Promise<RedisServer> {
  const node = await startRedis({
    'cluster-enabled': 'yes',
    'cluster-port': String(await freePort()),
    'cluster-announce-ip': '127.0.0.1',
  })
  const client = new Redis(node.port)
  await client.call('CLUSTER', 'ADDSLOTSRANGE', '0', '16383')
  while (!((await client.call('CLUSTER', 'INFO')) as string).includes('cluster_state:ok'))
    await new Promise((resolve) => setTimeout(resolve, 20))
  client.disconnect()
  return node
}

/** @param readyWord text in the log that shows that the server is ready */
async function launch(first: string[], options: Record<string, string>, readyWord: string): Promise<RedisServer> {
  const port = await freePort()
  const folder = mkdtempSync(join(tmpdir(), 'stampede-redis-'))
  const settings = {
    port: String(port),
    bind: '127.0.0.1',
    dir: folder,
    ...(first.length > 0 ? {} : { save: '', appendonly: 'no' }),
    ...options,
  }
  const begin = async (now: Record<string, string>): Promise<ChildProcess> => {
    const started = spawn(
      otherProgram('redis-server'),
      [...first, ...Object.entries(now).flatMap(([name, value]) => [`--${name}`, value])],
      { stdio: ['ignore', 'pipe', 'inherit'] },
    )
    await ready(endWithTests(started), readyWord)
    return started
  }
  let child = await begin(settings)
  const crash = async (): Promise<void> => {
    const gone = child.exitCode === null && child.signalCode === null ? once(child, 'exit') : null
    child.kill('SIGKILL')
    await gone
  }
  return {
    url: `redis://127.0.0.1:${port}`,
    port,
    get pid() {
      return child.pid ?? 0
    },
    crash,
    restart: async (over = {}) => void (child = await begin({ ...settings, ...over })),
    async stop() {
      await crash()
      rmSync(folder, { recursive: true, force: true })
    },
  }
}

async function ready(child: ChildProcess, word: string): Promise<void> {
  let log = ''
  await new Promise<void>((resolve, reject) => {
    child.once('error', () => reject(new Error('redis-server cannot be started; is it installed?')))
    child.once('exit', () => reject(new Error(`redis-server ended:\n${log}`)))
    child.stdout?.on('data', (chunk: Buffer) => {
      log += chunk.toString()
      if (log.includes(word)) resolve()
    })
  })
}

/** Starts a server that accepts connections and never responds. */
export async function startSilence(): Promise<{ port: number; stop(): Promise<void> }> {
  const sockets = new Set<Socket>()
  const server = createServer((socket) => sockets.add(socket.on('error', () => undefined))).listen(0, '127.0.0.1')
  await once(server, 'listening')
  return {
    port: (server.address() as AddressInfo).port,
    async stop() {
      for (const socket of sockets) socket.destroy()
      await new Promise((resolve) => server.close(resolve))
    },
  }
}
