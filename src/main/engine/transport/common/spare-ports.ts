/**
 * Linux gives a connection an even local port, and an odd one only after it has tried all even ones. So from half of the
 * range on, which is 14,116 connections to a server by default, each `connect` blocks its thread for a millisecond or more.
 *
 * To use both halves alike, every second connection asks for the neighbour of a port that the system has chosen. No other
 * thread or process is likely to use that port for the same server, and it lies in the configured range.
 */

/** A thread leaves this many choices to the system first, because asking for a port costs two more system calls. */
const PLAIN_CONNECTIONS = 500
/** With more pairs of addresses than this, none of them is short of ports. */
const MAX_PATHS = 64

export class SparePorts {
  #plainLeft: number
  readonly #ports = new Map<string, number[]>()

  constructor(plainConnections = process.platform === 'linux' ? PLAIN_CONNECTIONS : Infinity) {
    this.#plainLeft = plainConnections
  }

  /**
   * Returns undefined if the system has to choose.
   * @param path names the source address and the server.
   */
  take(path: string): number | undefined {
    return this.#ports.get(path)?.pop()
  }

  /** To be called for each open connection whose port the system has chosen. */
  noteChosen(path: string, socket: { readonly localPort?: number | undefined }): void {
    if (this.#plainLeft-- > 0 || socket.localPort === undefined) return
    if (this.#ports.size > MAX_PATHS) this.#ports.clear()
    if (!this.#ports.has(path)) this.#ports.set(path, [])
    this.#ports.get(path)!.push(socket.localPort ^ 1)
  }
}

/** Whether an attempt has failed only because of the port that it has asked for. */
export function isPortRefused({ code, syscall }: NodeJS.ErrnoException): boolean {
  return syscall === 'bind' || code === 'EADDRINUSE' || code === 'EADDRNOTAVAIL'
}
