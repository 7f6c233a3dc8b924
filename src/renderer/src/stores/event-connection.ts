/** The state of the connection. `signed-out` means that the server responds but no longer knows this browser. */
export type Connection = 'open' | 'lost' | 'signed-out'

/** The part of EventSource that is used. Tests pass their own implementation. */
export interface EventStream {
  readonly readyState: number
  addEventListener(name: string, listener: (message: MessageEvent<string>) => void): void
  close(): void
}

/** EventSource.CLOSED: the server refused the stream, so the browser does not try again. */
const CLOSED = 2
/** After this long without an event, the stream counts as dead. The server sends at least one every 2 s. */
const SILENT_MS = 6000
const CHECK_MS = 2000
const RETRY_MS = 1000

/**
 * Receives the server's events over one stream that all listeners share. After a short interruption, the browser
 * reconnects and resumes by itself. After a longer one, or if the server refuses the stream, this class opens a new
 * stream and emits `reset`.
 */
export class EventConnection {
  readonly #open: () => EventStream
  readonly #probe: () => Promise<number>
  readonly #listeners = new Map<string, Set<(data: string) => void>>()
  readonly #stateListeners = new Set<(state: Connection) => void>()
  #stream: EventStream | undefined
  #state: Connection = 'open'
  #receivedAt = 0
  #isPaused = false
  /** True while waiting for the server to respond, so that a new stream can be opened. */
  #isReplacing = false

  /** @param probe sends any command; resolves with the status of the response, rejects without a response. */
  constructor(open: () => EventStream, probe: () => Promise<number>) {
    this.#open = open
    this.#probe = probe
  }

  on(name: string, listener: (data: string) => void): () => void {
    const known = this.#listeners.get(name)
    const listeners = known ?? new Set()
    listeners.add(listener)
    this.#listeners.set(name, listeners)
    if (this.#stream === undefined) this.#start()
    else if (known === undefined) this.#forward(this.#stream, name)
    return () => listeners.delete(listener)
  }

  onState(listener: (state: Connection) => void): () => void {
    this.#stateListeners.add(listener)
    return () => this.#stateListeners.delete(listener)
  }

  /** Pausing closes the stream. Resuming opens a new one and emits `reset`. */
  setPaused(isPaused: boolean): void {
    if (isPaused === this.#isPaused) return
    this.#isPaused = isPaused
    if (this.#stream === undefined || this.#isReplacing) return
    if (isPaused) this.#stream.close()
    else this.#reconnect()
  }

  #start(): void {
    this.#connect()
    setInterval(() => {
      if (!this.#isPaused && this.#state === 'open' && Date.now() - this.#receivedAt > SILENT_MS) this.#replace()
    }, CHECK_MS)
  }

  #connect(): void {
    const stream = this.#open()
    this.#stream = stream
    this.#receivedAt = Date.now()
    stream.addEventListener('open', () => this.#setState('open'))
    stream.addEventListener('error', () => {
      if (stream !== this.#stream) return
      if (stream.readyState === CLOSED) this.#replace()
      else this.#setState('lost')
    })
    stream.addEventListener('alive', () => (this.#receivedAt = Date.now()))
    for (const name of this.#listeners.keys()) this.#forward(stream, name)
  }

  #reconnect(): void {
    this.#connect()
    this.#emit('reset', '{}')
  }

  #forward(stream: EventStream, name: string): void {
    stream.addEventListener(name, ({ data }) => {
      this.#receivedAt = Date.now()
      this.#emit(name, data)
    })
  }

  #emit(name: string, data: string): void {
    for (const listener of this.#listeners.get(name) ?? []) listener(data)
  }

  /** Opens another stream as soon as the server responds to this browser. */
  #replace(): void {
    this.#isReplacing = true
    this.#stream?.close()
    this.#setState(this.#state === 'signed-out' ? 'signed-out' : 'lost')
    void this.#probe().then(
      (status) => {
        if (status === 401) this.#setState('signed-out')
        if (status !== 200) return void setTimeout(() => this.#replace(), RETRY_MS)
        this.#isReplacing = false
        if (!this.#isPaused) this.#reconnect()
      },
      () => {
        this.#setState('lost')
        setTimeout(() => this.#replace(), RETRY_MS)
      },
    )
  }

  #setState(state: Connection): void {
    if (state === 'open') this.#receivedAt = Date.now()
    if (state === this.#state) return
    this.#state = state
    for (const listener of this.#stateListeners) listener(state)
  }
}
