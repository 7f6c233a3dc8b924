import { msg } from '../messages/en/results.ts'
import type { Text } from '../messages/message.ts'
import { AppError } from '../errors.ts'
import { ByteReader, ByteWriter } from '../varint.ts'

/**
 * A histogram of durations in whole microseconds, with the layout of HdrHistogram: exact up to 2,047 µs, then 1,024
 * slots per octave. Percentiles deviate by less than 0.1 % (3 significant digits); count, sum, minimum and maximum are
 * exact. Durations above 10 minutes share the last slot, and a percentile among them is the maximum, so that it
 * never passes a limit which it has missed.
 *
 * Merging adds the counts, so it is exact and its order does not matter. Percentiles of several nodes or seconds are
 * never averaged; their histograms are merged.
 */

/** Upper end of the range, µs: 10 minutes. */
const HIGHEST = 600_000_000
const SLOTS = slotOf(HIGHEST) + 1
const UINT32_MAX = 0xffff_ffff
const VERSION = 1

const COUNT = 0
const SUM = 1
const MIN = 2
const MAX = 3
const EMPTY = [0, 0, Infinity, -1]

type Slots = Uint32Array | Float64Array

const NO_BYTES: Uint8Array = new Uint8Array(0)
const NO_SLOTS = new Uint32Array(0)
/** A sparse histogram with more non-empty slots than this would need as much memory as a dense one. */
const MAX_SPARSE_SLOTS = 4096
const MAX_GROWING_SLOTS = 256
/** A sparse histogram that records more values than this becomes dense, because recording is faster then. */
const MAX_SPARSE_RECORDS = 128

export class Histogram {
  /** Starts as Uint32. Becomes Float64 (exact up to 2^53) before a count overflows, which takes a very long run. */
  #slots: Slots
  /** Takes the place of `#slots` while the histogram is sparse. */
  #sparse: SparseSlots | null
  /**
   * Count, sum, minimum and maximum. A typed array, because doubles in fields would be boxed and record() would take
   * twice as long.
   */
  readonly #totals = new Float64Array(EMPTY)
  /** The slots of the ranks that were asked for at this count. A result asks for the same percentiles many times. */
  #found: { count: number; slots: Map<number, number> } | null = null
  /** The last result of {@link encode}, and the count at that time. */
  #encoded = { count: 0, bytes: NO_BYTES }
  readonly #mostSparseSlots: number

  /**
   * A dense histogram takes 80 KB. A sparse one grows with its values, for uses that need thousands of them. A growing
   * one is sparse only while that is faster, as for a scenario with a few requests in a second.
   */
  constructor(layout: 'dense' | 'sparse' | 'growing' = 'dense') {
    this.#mostSparseSlots = layout === 'growing' ? MAX_GROWING_SLOTS : MAX_SPARSE_SLOTS
    this.#slots = layout === 'dense' ? new Uint32Array(SLOTS) : NO_SLOTS
    this.#sparse = layout === 'dense' ? null : new SparseSlots()
  }

  /** @param us whole microseconds ≥ 0. Fractions are cut off; negative values and NaN count as 0. */
  record(us: number): void {
    const value = us > 0 ? Math.floor(us) : 0
    const totals = this.#totals
    totals[COUNT] = totals[COUNT]! + 1
    totals[SUM] = totals[SUM]! + value
    if (value < totals[MIN]!) totals[MIN] = value
    if (value > totals[MAX]!) totals[MAX] = value
    const slot = slotOf(value)
    if (this.#sparse !== null) return this.#recordSparse(slot)
    const count = this.#slots[slot]! + 1
    if (count > UINT32_MAX) this.#widen()
    this.#slots[slot] = count
  }

  /** Records the same value `count` times. */
  recordMany(us: number, count: number): void {
    if (count <= 0) return
    const value = us > 0 ? Math.floor(us) : 0
    this.#add(slotOf(value), count)
    this.#addTotals(count, value * count, value, value)
  }

  /** Number of recorded values above `us`. Values in the same slot as `us` are not included. */
  above(us: number): number {
    const first = slotOf(Math.max(0, Math.floor(us))) + 1
    return this.#sparse?.countFrom(first) ?? countIn(this.#slots, first, this.#lastSlot)
  }

  get count(): number {
    return this.#totals[COUNT]!
  }

  /** In µs; null if the histogram is empty. The same applies to `max` and `mean`. */
  get min(): number | null {
    return this.count === 0 ? null : this.#totals[MIN]!
  }

  get max(): number | null {
    return this.count === 0 ? null : this.#totals[MAX]!
  }

  get mean(): number | null {
    return this.count === 0 ? null : this.#totals[SUM]! / this.count
  }

  /**
   * Nearest-rank percentile in µs for `p` from 0 to 100, always between minimum and maximum. Null if the histogram is
   * empty.
   */
  percentile(p: number): number | null {
    const { count, min, max } = this
    if (min === null || max === null) return null
    // Slightly reduced, so that 99.9 % of 1,000 gives rank 999 in floating point too.
    const rank = Math.ceil(((count * p) / 100) * (1 - 1e-12))
    if (rank <= 1) return min
    if (rank >= count) return max
    const slot = this.#sparse?.slotOfRank(rank) ?? this.#denseSlotOf(rank)
    return slot === SLOTS - 1 ? max : Math.min(max, Math.max(min, middleOf(slot)))
  }

  /** Calls `visit` for each non-empty slot in ascending order, with the middle of the slot (µs) and its count. */
  forEach(visit: (us: number, count: number) => void): void {
    this.#forEachSlot((slot, count) => visit(middleOf(slot), count))
  }

  merge(other: Histogram): void {
    other.#forEachSlot((slot, count) => this.#add(slot, count))
    this.#addTotals(other.#totals[COUNT]!, other.#totals[SUM]!, other.#totals[MIN]!, other.#totals[MAX]!)
  }

  /**
   * Merges a histogram written by {@link encode}. Throws AppError `bad-input` for invalid bytes, without changing
   * anything.
   */
  mergeEncoded(bytes: Uint8Array): void {
    this.mergeCells(readCells(bytes))
  }

  /** Merges a histogram that {@link readCells} has decoded and verified. */
  mergeCells({ count, sum, min, max, slots, counts }: Cells): void {
    this.#addTotals(count, sum, min, max)
    if (this.#sparse !== null) return slots.forEach((slot, i) => this.#add(slot, counts[i]!))
    if (this.count > UINT32_MAX) this.#widen()
    addToSlots(this.#slots, slots, counts)
  }

  /**
   * Encodes the histogram as varints: version, count, sum, minimum, maximum, then for each non-empty slot the distance
   * to the previous one and the count. An empty histogram has no bytes.
   *
   * The bytes must not be changed: they are returned again until a value is added.
   */
  encode(): Uint8Array {
    const { count, min, max } = this
    if (min === null || max === null) return NO_BYTES
    if (count === this.#encoded.count) return this.#encoded.bytes
    const writer = new ByteWriter()
    for (const number of [VERSION, count, Math.min(this.#totals[SUM]!, Number.MAX_SAFE_INTEGER), min, max])
      writer.write(number)
    if (this.#sparse === null) writeSlots(writer, this.#slots, this.#firstSlot, this.#lastSlot)
    else writeSparse(writer, this.#sparse)
    this.#encoded = { count, bytes: writer.take() }
    return this.#encoded.bytes
  }

  /** Throws AppError `bad-input` for invalid bytes. */
  static decode(bytes: Uint8Array): Histogram {
    const histogram = new Histogram()
    histogram.mergeEncoded(bytes)
    return histogram
  }

  clear(): void {
    this.#sparse?.clear()
    this.#slots.fill(0, this.#firstSlot, this.#lastSlot + 1)
    this.#totals.set(EMPTY)
    this.#found = null
    this.#encoded.count = 0
  }

  #denseSlotOf(rank: number): number {
    if (this.#found?.count !== this.count) this.#found = { count: this.count, slots: new Map() }
    const { slots } = this.#found
    if (!slots.has(rank)) slots.set(rank, slotOfRank(this.#slots, this.#firstSlot, this.#lastSlot, rank))
    return slots.get(rank)!
  }

  /** The slots of the minimum and the maximum. In an empty histogram, the last is below the first. */
  get #firstSlot(): number {
    return this.count === 0 ? 0 : slotOf(this.#totals[MIN]!)
  }

  get #lastSlot(): number {
    return this.count === 0 ? -1 : slotOf(this.#totals[MAX]!)
  }

  #forEachSlot(visit: (slot: number, count: number) => void): void {
    const sparse = this.#sparse
    if (sparse !== null) return sparse.slots.forEach((slot, i) => visit(slot, sparse.counts[i]!))
    for (let slot = this.#firstSlot, last = this.#lastSlot; slot <= last; slot++) {
      const count = this.#slots[slot]!
      if (count > 0) visit(slot, count)
    }
  }

  #recordSparse(slot: number): void {
    if (this.count > MAX_SPARSE_RECORDS) this.#makeDense()
    this.#add(slot, 1)
  }

  #makeDense(): void {
    const { slots, counts } = this.#sparse!
    this.#sparse = null
    this.#slots = new Uint32Array(SLOTS)
    slots.forEach((slot, i) => this.#add(slot, counts[i]!))
  }

  #add(slot: number, count: number): void {
    if (this.#sparse?.slots.length === this.#mostSparseSlots) this.#makeDense()
    if (this.#sparse !== null) return this.#sparse.add(slot, count)
    const sum = this.#slots[slot]! + count
    if (sum > UINT32_MAX) this.#widen()
    this.#slots[slot] = sum
  }

  #addTotals(count: number, sum: number, min: number, max: number): void {
    const totals = this.#totals
    totals[COUNT] = totals[COUNT]! + count
    totals[SUM] = totals[SUM]! + sum
    if (min < totals[MIN]!) totals[MIN] = min
    if (max > totals[MAX]!) totals[MAX] = max
  }

  #widen(): void {
    if (this.#slots instanceof Uint32Array) this.#slots = Float64Array.from(this.#slots)
  }
}

// These loops are separate functions for speed. V8 needs much more CPU time to optimize them inside large methods.

function countIn(counts: ArrayLike<number>, first: number, last: number): number {
  let count = 0
  for (let i = first; i <= last; i++) count += counts[i]!
  return count
}

function slotOfRank(slots: Slots, first: number, last: number, rank: number): number {
  let slot = first
  for (let count = slots[slot]!; count < rank && slot < last; count += slots[slot]!) slot++
  return slot
}

function addToSlots(to: Slots, slots: readonly number[], counts: readonly number[]): void {
  for (let i = 0; i < slots.length; i++) to[slots[i]!]! += counts[i]!
}

function writeSlots(writer: ByteWriter, slots: Slots, first: number, last: number): void {
  for (let slot = first, previous = 0; slot <= last; slot++) {
    const count = slots[slot]!
    if (count === 0) continue
    writer.write(slot - previous)
    writer.write(count)
    previous = slot
  }
}

function writeSparse(writer: ByteWriter, { slots, counts }: SparseSlots): void {
  for (let i = 0, previous = 0; i < slots.length; previous = slots[i++]!) {
    writer.write(slots[i]! - previous)
    writer.write(counts[i]!)
  }
}

/** Below 2,048 every value has its own slot. Octave e ≥ 1 contains the values from 1,024 × 2^e to 2,047 × 2^e. */
function slotOf(us: number): number {
  const value = us > HIGHEST ? HIGHEST : us
  const octave = 21 - Math.clz32(value | 2047)
  return (octave << 10) + (value >>> octave)
}

function lowOf(slot: number): number {
  return slot < 2048 ? slot : ((slot & 1023) + 1024) * POWERS[(slot >> 10) - 1]!
}

/** A lookup table of powers of 2, for speed: `lowOf` is called for every slot of every received histogram. */
const POWERS = Float64Array.from({ length: 32 }, (_, exponent) => 2 ** exponent)

/** The value in the middle of a slot, which represents all values in it; at most 0.05 % off. */
function middleOf(slot: number): number {
  return slot < 2048 ? slot : Math.floor((lowOf(slot) + lowOf(slot + 1) - 1) / 2)
}

/** A decoded and verified histogram. */
export interface Cells {
  count: number
  sum: number
  min: number
  max: number
  slots: number[]
  counts: number[]
}

/** Decodes a histogram. Throws AppError `bad-input` for bytes that `encode` cannot have written. */
export function readCells(bytes: Uint8Array): Cells {
  if (bytes.length === 0) return { count: 0, sum: 0, min: Infinity, max: -1, slots: [], counts: [] }
  const reader = new ByteReader(bytes)
  const version = reader.read()
  if (version !== VERSION) throw corrupt(msg('histogram.version', { version, expected: VERSION }))
  const decoded: Cells = {
    count: reader.read(),
    sum: reader.read(),
    min: reader.read(),
    max: reader.read(),
    slots: [],
    counts: [],
  }
  readSlots(reader, decoded)
  verify(decoded)
  return decoded
}

function readSlots(reader: ByteReader, { slots, counts }: Cells): void {
  for (let slot = 0, previous = -1; !reader.ended; previous = slot) {
    slot += reader.read()
    const count = reader.read()
    if (!(slot > previous && slot < SLOTS && count > 0)) throw corrupt(msg('histogram.slotInvalid'))
    slots.push(slot)
    counts.push(count)
  }
}

/** The lowest possible sum of all values: each counts as the lower limit of its slot. */
function lowestSum(slots: readonly number[], counts: readonly number[]): number {
  let sum = 0
  for (let i = 0; i < slots.length; i++) sum += lowOf(slots[i]!) * counts[i]!
  return sum
}

/** Checks that the histogram is consistent. The comparisons are written so that they fail for NaN. */
function verify({ count, sum, min, max, slots, counts }: Cells): void {
  const minSum = lowestSum(slots, counts)
  if (!(count > 0 && countIn(counts, 0, counts.length - 1) === count)) throw corrupt(msg('histogram.countsInvalid'))
  if (!(min <= max && slotOf(min) === slots[0] && slotOf(max) === slots.at(-1)))
    throw corrupt(msg('histogram.rangeInvalid'))
  if (!(sum >= Math.min(minSum, Number.MAX_SAFE_INTEGER) && sum <= max * count))
    throw corrupt(msg('histogram.sumInvalid'))
}

function corrupt(what: Text): AppError {
  return new AppError('bad-input', msg('histogram.damaged', { reason: what }))
}

/** The non-empty slots of a histogram in ascending order, and their counts. */
class SparseSlots {
  readonly slots: number[] = []
  readonly counts: number[] = []

  add(slot: number, count: number): void {
    const at = this.#indexOf(slot)
    if (at === this.slots.length) {
      this.slots.push(slot)
      this.counts.push(count)
    } else if (this.slots[at] === slot) {
      this.counts[at]! += count
    } else {
      this.slots.splice(at, 0, slot)
      this.counts.splice(at, 0, count)
    }
  }

  /** Sum of the counts from this slot on. */
  countFrom(slot: number): number {
    let count = 0
    for (let i = this.#indexOf(slot); i < this.counts.length; i++) count += this.counts[i]!
    return count
  }

  /** @param rank from 1 to the sum of all counts. */
  slotOfRank(rank: number): number {
    let at = 0
    for (let count = this.counts[0]!; count < rank; count += this.counts[at]!) at++
    return this.slots[at]!
  }

  clear(): void {
    this.slots.length = this.counts.length = 0
  }

  /** Index of the first slot that is not below this one. */
  #indexOf(slot: number): number {
    let low = 0
    for (let high = this.slots.length; low < high;) {
      const middle = (low + high) >>> 1
      if (this.slots[middle]! < slot) low = middle + 1
      else high = middle
    }
    return low
  }
}
