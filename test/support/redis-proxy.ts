import { once } from 'node:events'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { freePort } from './ports.ts'

/**
 * Decides about a command, whose name is in lower case. A text is sent back as an error instead of executing it. While
 * a promise is pending, the command and all later ones of its connection wait.
 */
export type Gate = (name: string, args: string[]) => string | null | Promise<string | null>

export interface RedisProxy {
  port: number
  url: string
  stop(): Promise<void>
}

/** Starts a proxy that understands commands, as those of managed services do. */
export async function startRedisProxy(targetPort: number, gate: Gate): Promise<RedisProxy> {
  const sockets = new Set<Socket>()
  const listener = createServer({ noDelay: true }, (client) => {
    const server = connect({ port: targetPort, host: '127.0.0.1', noDelay: true })
    let [unread, turn] = ['', Promise.resolve()]
    client.setEncoding('latin1').on('data', (chunk: string) => {
      unread += chunk
      for (let command = firstCommand(unread); command !== null; command = firstCommand(unread)) {
        const [name = '', ...args] = command.words
        unread = unread.slice(command.length)
        turn = turn.then(async () => {
          const error = await gate(name.toLowerCase(), args)
          // Redis itself sends the error, so that it keeps its place among the replies.
          const words = error === null ? [name, ...args] : ['EVAL', 'return redis.error_reply(ARGV[1])', '0', error]
          server.write(
            `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`,
            'latin1',
          )
        })
      }
    })
    server.pipe(client)
    for (const socket of [client, server]) {
      sockets.add(socket.on('error', () => undefined))
      socket.on('close', () => [client, server].forEach((one) => one.destroy()))
    }
  }).listen(await freePort(), '127.0.0.1')
  await once(listener, 'listening')
  const { port } = listener.address() as AddressInfo
  return {
    port,
    url: `redis://127.0.0.1:${port}`,
    async stop() {
      for (const socket of sockets) socket.destroy()
      await new Promise((resolve) => listener.close(resolve))
    },
  }
}

/** Null if the command is not complete yet. */
function firstCommand(text: string): { words: string[]; length: number } | null {
  const head = /^\*(\d+)\r\n/.exec(text)
  if (head === null) return null
  const words: string[] = []
  let at = head[0].length
  while (words.length < Number(head[1])) {
    const size = /^\$(\d+)\r\n/.exec(text.slice(at, at + 16))
    if (size === null) return null
    const end = at + size[0].length + Number(size[1])
    if (text.length < end + 2) return null
    words.push(text.slice(at + size[0].length, end))
    at = end + 2
  }
  return { words, length: at }
}
