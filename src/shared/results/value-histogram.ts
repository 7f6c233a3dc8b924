import { msg } from '../messages/en/results.ts'
import { AppError } from '../errors.ts'
import type { Histogram } from './histogram.ts'
import { ByteReader, ByteWriter } from '../varint.ts'

/** How many mantissa bits select the slot. With 10, the values in one slot differ by less than 0.1 %. */
const FRACTION_BITS = 10
const SLOTS = 2 ** (11 + FRACTION_BITS)
/** Sum, minimum and maximum as 64-bit numbers. */
const HEAD_BYTES = 24

const number = new Float64Array(1)
/** The same number as two words; the second one holds sign, exponent and the first 20 bits of the fraction. */
const words = new Uint32Array(number.buffer)

/**
 * A histogram of any numbers, for metrics of scripts. Values share a slot if the first bits of their binary form are the
 * same, so whole numbers up to 2,048 are exact and others deviate by less than 0.1 %. Sum, minimum and maximum are exact.
 * Merging adds the counts; its order does not matter.
 */
export class ValueHistogram {
  count = 0
  #sum = 0
  #min = Infinity
  #max = -Infinity
  /** Counts by slot. Negative values have negative slots. */
  readonly #slots = new Map<number, number>()
  /** Kept until the next change, because a result asks for many percentiles. */
  #inOrder: SortedSlots | null = null

  record(value: number): void {
    this.#add(slotOf(value), 1)
    this.#sum += value
    if (value < this.#min) this.#min = value
    if (value > this.#max) this.#max = value
  }

  /** Null if nothing was recorded. The same applies to the other statistics. */
  get min(): number | null {
    return this.count === 0 ? null : this.#min
  }

  get max(): number | null {
    return this.count === 0 ? null : this.#max
  }

  get mean(): number | null {
    return this.count === 0 ? null : this.#sum / this.count
  }

  /** Nearest-rank percentile for `p` from 0 to 100. */
  percentile(p: number): number | null {
    if (this.count === 0) return null
    // Slightly reduced, so that 99.9 % of 1,000 gives rank 999 in floating point too.
    let left = Math.ceil(((this.count * p) / 100) * (1 - 1e-12))
    if (left <= 1) return this.#min
    if (left >= this.count) return this.#max
    const { slots, counts } = this.#sorted()
    for (let i = 0; i < slots.length; i++) {
      left -= counts[i]!
      if (left <= 0) return Math.min(this.#max, Math.max(this.#min, valueOf(slots[i]!)))
    }
    return this.#max
  }

  /** Sum, minimum and maximum, then for each slot the distance to the previous one and the count. */
  encode(): Uint8Array {
    const writer = new ByteWriter()
    const { slots, counts } = this.#sorted()
    for (let i = 0, previous = -SLOTS; i < slots.length; previous = slots[i++]!) {
      writer.write(slots[i]! - previous)
      writer.write(counts[i]!)
    }
    const written = writer.take()
    const bytes = new Uint8Array(HEAD_BYTES + written.length)
    const head = new DataView(bytes.buffer)
    for (const [i, value] of [this.#sum, this.#min, this.#max].entries()) head.setFloat64(i * 8, value, true)
    bytes.set(written, HEAD_BYTES)
    return bytes
  }

  /** Adds a histogram written by {@link encode}. Throws AppError `bad-input` for invalid bytes, without adding any. */
  mergeEncoded(bytes: Uint8Array): void {
    const { sum, min, max, slots } = readValues(bytes)
    for (const [slot, count] of slots) this.#add(slot, count)
    this.#sum += sum
    this.#min = Math.min(this.#min, min)
    this.#max = Math.max(this.#max, max)
  }

  /** Adds the values of a time histogram, converted from µs to ms. */
  mergeTimes(times: Histogram): void {
    const { count, mean, min, max } = times
    if (mean === null || min === null || max === null) return
    times.forEach((us, inSlot) => this.#add(slotOf(us / 1000), inSlot))
    this.#sum += (mean * count) / 1000
    this.#min = Math.min(this.#min, min / 1000)
    this.#max = Math.max(this.#max, max / 1000)
  }

  clear(): void {
    this.count = this.#sum = 0
    this.#min = Infinity
    this.#max = -Infinity
    this.#slots.clear()
    this.#inOrder = null
  }

  #add(slot: number, count: number): void {
    this.count += count
    this.#inOrder = null
    this.#slots.set(slot, (this.#slots.get(slot) ?? 0) + count)
  }

  #sorted(): SortedSlots {
    return (this.#inOrder ??= sorted(this.#slots))
  }
}

interface SortedSlots {
  slots: Int32Array
  counts: Float64Array
}

/** A typed array is sorted natively, without a call for each comparison. */
function sorted(countOfSlot: ReadonlyMap<number, number>): SortedSlots {
  const slots = new Int32Array([...countOfSlot.keys()]).sort()
  const counts = new Float64Array(slots.length)
  for (let i = 0; i < slots.length; i++) counts[i] = countOfSlot.get(slots[i]!)!
  return { slots, counts }
}

/** Decodes and verifies a histogram. Throws AppError `bad-input`. */
export function readValues(bytes: Uint8Array): {
  sum: number
  min: number
  max: number
  slots: [slot: number, count: number][]
} {
  if (bytes.length < HEAD_BYTES) throw damaged()
  const head = new DataView(bytes.buffer, bytes.byteOffset, HEAD_BYTES)
  const [sum, min, max] = [head.getFloat64(0, true), head.getFloat64(8, true), head.getFloat64(16, true)]
  const reader = new ByteReader(bytes.subarray(HEAD_BYTES))
  const slots: [slot: number, count: number][] = []
  let slot = -SLOTS
  while (!reader.ended) {
    slot += reader.read()
    const count = reader.read()
    // Written so that it is also true for NaN.
    if (!(slot < SLOTS && count > 0)) throw damaged()
    slots.push([slot, count])
  }
  if (slots.length > 0 && !(min <= max)) throw damaged()
  return { sum, min, max, slots }
}

function damaged(): AppError {
  return new AppError('bad-input', msg('histogram.damaged', { reason: msg('histogram.slotInvalid') }))
}

function slotOf(value: number): number {
  number[0] = value
  const size = (words[1]! & 0x7fff_ffff) >>> (20 - FRACTION_BITS)
  return value < 0 ? -size : size
}

/** The value of a slot that is nearest to 0. */
function valueOf(slot: number): number {
  words[0] = 0
  words[1] = Math.abs(slot) << (20 - FRACTION_BITS)
  return slot < 0 ? -number[0]! : number[0]!
}
