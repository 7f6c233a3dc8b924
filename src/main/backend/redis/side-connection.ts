import { COMMAND_TIMEOUT_MS, PAUSE_MS, type RedisClient } from './clients.ts'

/** Null if Redis accepts no further connection. */
type Opening = Promise<RedisClient | null>

/** The connection is closed when it has not been used for this long, ms. */
const IDLE_MS = 10_000

/**
 * A connection for everything but heartbeats and the master's rounds, which must not wait behind a large reply, and must
 * give up quickly. Its commands wait for a Redis that pauses, because a write that is given up may still be executed. It
 * is opened when needed, and never reconnects by itself.
 */
export class SideConnection {
  readonly #main: RedisClient
  readonly #open: () => Promise<RedisClient>
  #client: Opening | null = null
  #users = 0
  #idle: NodeJS.Timeout | undefined
  /** From the drop of a silent main connection until it works again. */
  #pause: PromiseWithResolvers<void> | null = null
  /** The connection of the commands that were sent before the last pause. */
  #former: Opening | null = null
  #pauseEnd: NodeJS.Timeout | undefined

  constructor(main: RedisClient, open: () => Promise<RedisClient>) {
    this.#main = main
    this.#open = open
    // After a failover, this connection could still lead to the former primary.
    main.on('close', () => this.#disconnect())
    main.on('ready', () => {
      if (this.#pause === null) return
      this.#pause.resolve()
      this.#pause = null
      // If Redis has only paused, the missing replies are on their way.
      this.#endPauseAfter(COMMAND_TIMEOUT_MS)
    })
  }

  async use<T>(command: (redis: RedisClient) => Promise<T>): Promise<T> {
    if (this.#pause !== null) await this.afterPause()
    // During an outage, this fails at once like every other command.
    if (this.#main.status !== 'ready') return command(this.#main)
    const opening = (this.#client ??= this.#connect())
    clearTimeout(this.#idle)
    this.#users += 1
    try {
      return await command((await opening) ?? this.#main)
    } catch (error) {
      // The reply to a command that has timed out could be taken for that of a later one.
      if (this.#client === opening && (error as Error).name !== 'ReplyError') this.#disconnect()
      throw error
    } finally {
      if (--this.#users === 0) this.#idle = setTimeout(() => this.#disconnect(), IDLE_MS).unref()
    }
  }

  /**
   * Drops the main connection, because Redis is silent. Commands that were sent keep waiting for their
   * replies. New ones wait until Redis responds again, but not beyond {@link PAUSE_MS} from now.
   */
  dropMain(): void {
    if (this.#main.status !== 'ready' || this.#pause !== null) return
    this.#endPause()
    this.#pause = Promise.withResolvers()
    this.#former = this.#client
    this.#client = null
    this.#endPauseAfter(PAUSE_MS)
    this.#main.disconnect(true)
  }

  /** Resolves at once, unless Redis is silent and may only be pausing. */
  async afterPause(): Promise<void> {
    await this.#pause?.promise
  }

  close(): void {
    this.#endPause()
    this.#disconnect()
  }

  #endPauseAfter(ms: number): void {
    clearTimeout(this.#pauseEnd)
    this.#pauseEnd = setTimeout(() => this.#endPause(), ms)
  }

  #endPause(): void {
    clearTimeout(this.#pauseEnd)
    this.#pause?.resolve()
    disconnect(this.#former)
    this.#former = null
  }

  #disconnect(): void {
    clearTimeout(this.#idle)
    disconnect(this.#client)
    this.#client = null
  }

  #connect(): Opening {
    const opening: Opening = this.#open().then(
      (client) => {
        client.on('end', () => this.#client === opening && this.#disconnect())
        return client
      },
      () => null,
    )
    return opening
  }
}

function disconnect(opening: Opening | null): void {
  void opening?.then((client) => client?.disconnect())
}
