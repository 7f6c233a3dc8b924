import { isUtf8 } from 'node:buffer'
import { msg as engineMsg } from '../../../../shared/messages/en/engine.ts'
import { msg } from '../../../../shared/messages/en/lanes.ts'
import type { Text } from '../../../../shared/messages/message.ts'
import type { CompiledRequest } from '../common/compiled-request.ts'
import { codingsOf } from '../common/content-codings.ts'
import type { Failure } from '../common/failure.ts'
import { Decompressor } from './decompressor.ts'
import { EventSizes } from './model-events.ts'
import { streamPlans, StreamReader, type StreamSink } from './stream-reader.ts'

/** Returns a function that creates readers for the responses of a lane; null if none of them is a stream. */
export function streamReaders(request: CompiledRequest, sink: StreamSink): (() => DecodingReader) | null {
  const [planFor, sizes] = [streamPlans(request), new EventSizes()]
  return planFor === undefined ? null : () => new DecodingReader(planFor, sink, sizes)
}

/** A stream that grows more than this is a decompression bomb, which would stall its thread. */
const MAX_GROWTH = 1000
/** It may always reach this size. */
const FREE_BYTES = 2 ** 20

/** Undoes the Content-Encoding of a stream as it arrives. An event has the time of the read that completes it. */
export class DecodingReader extends StreamReader {
  /** The values of Content-Encoding so far; null once the content has begun. */
  #encoding: string | null = ''
  /** In the order in which they get the bytes. */
  readonly #stages: Decompressor[] = []
  #undecodable: Failure | null = null
  /** So many more decoded bytes are allowed. */
  #allowed = 0
  #now = 0
  #begins = false
  #isEnough = false

  override get failure(): Failure | null {
    return this.#undecodable ?? super.failure
  }

  override start(dueAt: number, sentAt: number, n: number): void {
    this.#close()
    this.#encoding = ''
    this.#stages.length = 0
    this.#undecodable = null
    super.start(dueAt, sentAt, n)
  }

  encodedAs(encoding: string): void {
    this.#encoding += encoding
  }

  override receive(bytes: Uint8Array, start: number, end: number, now: number, begins: boolean): boolean {
    if (this.#encoding !== null) this.#begin(this.#encoding, bytes, start, end)
    if (this.#undecodable !== null) return true
    if (this.#stages.length === 0) return super.receive(bytes, start, end, now, begins)
    this.#allowed += (end - start) * MAX_GROWTH
    this.#now = now
    this.#begins ||= begins
    this.#isEnough = false
    this.#stages[0]!.push(bytes, start, end)
    for (const { coding, error } of this.#stages)
      if (error !== null) this.#refuse(engineMsg('failure.encoding', { encoding: coding, reason: error }))
    return this.#isEnough || this.#undecodable !== null
  }

  override end(): Failure | null {
    this.#close()
    return this.#undecodable ?? super.end()
  }

  #begin(encoding: string, bytes: Uint8Array, start: number, end: number): void {
    this.#encoding = null
    if (encoding === '' || !this.isStream) return
    const codings = codingsOf(encoding)
    // Some servers name a character set as the coding of plain text.
    if (codings === null && !isUtf8(bytes.subarray(start, Math.min(end, start + 8))))
      return this.#refuse(
        msg('streamFailure.unknownCoding', { encoding: encoding.replace(/,$/, '').trim().slice(0, 40) }),
      )
    this.#allowed = FREE_BYTES
    for (const [i, coding] of codings?.entries() ?? [])
      this.#stages.push(new Decompressor(coding, i, (output, length) => this.#decoded(i, output, length)))
  }

  #decoded(stage: number, bytes: Buffer, length: number): void {
    this.#allowed -= length
    if (this.#allowed < 0) return this.#refuse(msg('streamFailure.bomb', { factor: MAX_GROWTH }))
    if (stage + 1 < this.#stages.length) return this.#stages[stage + 1]!.push(bytes, 0, length)
    const isEnough = super.receive(bytes, 0, length, this.#now, this.#begins)
    this.#begins = false
    this.#isEnough ||= isEnough
    if (isEnough && (this.holder === null || this.failure !== null)) this.#close()
  }

  #refuse(message: Text): void {
    this.#undecodable ??= { kind: 'protocol', message }
    this.#close()
  }

  #close(): void {
    for (const stage of this.#stages) stage.close()
  }
}
