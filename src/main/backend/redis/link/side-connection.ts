import { COMMAND_TIMEOUT_MS, PAUSE_MS, type RedisClient } from './clients.ts'
import { failureOf } from './failures.ts'

const CHECK_MS = 1000
/** The connection is closed when it has not been used for this many checks. */
const IDLE_CHECKS = 10

export interface Opening {
  client: RedisClient
  /** Resolves with false if Redis accepts no further connection. */
  isOpen: Promise<boolean>
}

/**
 * A connection for everything but heartbeats and the master's rounds, which must not wait behind a large reply, and must
 * give up quickly. Its commands wait for a Redis that pauses, because a write that is given up may still be executed. It
 * is opened when needed, and never reconnects by itself.
 */
export class SideConnection {
  readonly #main: RedisClient
  readonly #open: () => Opening
  #current: Opening | null = null
  #users = 0
  #checks: NodeJS.Timeout | undefined
  #idleChecks = 0
  /** From the drop of a silent main connection until it works again. */
  #pause: PromiseWithResolvers<void> | null = null
  /** The connection of the commands that were sent before the last pause. */
  #former: Opening | null = null
  #pauseEnd: NodeJS.Timeout | undefined

  constructor(main: RedisClient, open: () => Opening) {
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
    const opening = (this.#current ??= this.#connect())
    this.#users += 1
    try {
      const isOpen = await opening.isOpen
      if (this.#pause !== null || (isOpen && this.#current !== opening)) return await this.use(command)
      return await command(isOpen ? opening.client : this.#main)
    } catch (error) {
      // The reply to a command that has timed out could be taken for that of a later one.
      if (this.#current === opening && (error as Error).name !== 'ReplyError') this.#disconnect()
      throw error
    } finally {
      this.#users -= 1
      this.#idleChecks = 0
    }
  }

  /**
   * Drops the main connection if this error of it says that Redis is silent. Commands that were sent keep waiting for
   * their replies. New ones wait until Redis responds again, or has been silent for {@link PAUSE_MS}.
   */
  dropMainAfter(error: unknown): void {
    if (failureOf(error, false) !== 'late' || this.#main.status !== 'ready' || this.#pause !== null) return
    this.#endPause()
    this.#pause = Promise.withResolvers()
    this.#former = this.#current
    this.#current = null
    this.#endPauseAfter(PAUSE_MS - COMMAND_TIMEOUT_MS)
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

  #connect(): Opening {
    const opening = this.#open()
    const forget = (): void => void (this.#current === opening && this.#disconnect())
    void opening.isOpen.then((isOpen) => isOpen && opening.client.on('end', forget))
    clearInterval(this.#checks)
    this.#checks = setInterval(() => this.#check(), CHECK_MS).unref()
    return opening
  }

  /** Only the main connection notices that Redis is silent, and a process that is no node sends nothing else there. */
  #check(): void {
    if (this.#users > 0 || this.#idleChecks++ === 0)
      this.#main.ping().catch((error: unknown) => this.dropMainAfter(error))
    else if (this.#idleChecks > IDLE_CHECKS) this.#disconnect()
  }

  #endPauseAfter(ms: number): void {
    clearTimeout(this.#pauseEnd)
    this.#pauseEnd = setTimeout(() => this.#endPause(), ms)
  }

  #endPause(): void {
    clearTimeout(this.#pauseEnd)
    this.#pause?.resolve()
    this.#former?.client.disconnect()
    this.#former = null
  }

  #disconnect(): void {
    const current = this.#current
    clearInterval(this.#checks)
    this.#current = null
    current?.client.disconnect()
  }
}
