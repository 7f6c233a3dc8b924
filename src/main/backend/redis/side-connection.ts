import type { RedisClient } from './clients.ts'

/** The connection is closed when it has not been used for this long, ms. */
const IDLE_MS = 10_000

/**
 * A connection for reads whose size is not known, such as lists and results. On a slow link they would delay heartbeats
 * and the master's lease if they shared their connection. It is opened when needed, and never reconnects by itself.
 */
export class SideConnection {
  readonly #main: RedisClient
  readonly #open: () => Promise<RedisClient>
  #client: Promise<RedisClient | null> | null = null
  #users = 0
  #idle: NodeJS.Timeout | undefined

  constructor(main: RedisClient, open: () => Promise<RedisClient>) {
    this.#main = main
    this.#open = open
    // After a failover, this connection could still lead to the former primary.
    main.on('close', () => this.close())
  }

  async use<T>(command: (redis: RedisClient) => Promise<T>): Promise<T> {
    // During an outage, this fails at once like every other command.
    if (this.#main.status !== 'ready') return command(this.#main)
    const opening = (this.#client ??= this.#connect())
    clearTimeout(this.#idle)
    this.#users += 1
    try {
      return await command((await opening) ?? this.#main)
    } catch (error) {
      // The reply to a command that has timed out could be taken for that of a later one.
      if (this.#client === opening && (error as Error).name !== 'ReplyError') this.close()
      throw error
    } finally {
      if (--this.#users === 0) this.#idle = setTimeout(() => this.close(), IDLE_MS).unref()
    }
  }

  close(): void {
    clearTimeout(this.#idle)
    void this.#client?.then((client) => client?.disconnect())
    this.#client = null
  }

  /** Null if Redis accepts no further connection. The main one is then used. */
  #connect(): Promise<RedisClient | null> {
    const opening: Promise<RedisClient | null> = this.#open().then(
      (client) => {
        client.on('end', () => this.#client === opening && this.close())
        return client
      },
      () => null,
    )
    return opening
  }
}
