import type { Socket } from 'node:net'
import type { Upload } from '../common/upload.ts'

/** Writes a request with large files as fast as the server reads it. */
export class UploadWriter {
  readonly #socket: Socket
  readonly #blocks: Iterator<Buffer, undefined>
  #unsent: number

  constructor(socket: Socket, upload: Upload) {
    this.#socket = socket
    this.#blocks = upload.blocks()
    this.#unsent = upload.length
    this.#write()
  }

  /** Writes no more. Returns whether the whole request was written. */
  stop(): boolean {
    this.#blocks.return?.()
    return this.#unsent === 0
  }

  #write(): void {
    try {
      const { value: block } = this.#blocks.next()
      if (block === undefined || !this.#socket.writable) return
      this.#unsent -= block.length
      // One block per turn, so that the responses of other users are read in time.
      this.#socket.write(block, (error) => void (error ?? setImmediate(() => this.#write())))
    } catch (error) {
      this.#socket.destroy(error as Error)
    }
  }
}
