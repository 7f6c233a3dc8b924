/**
 * The sequence of arrivals by position instead of time: arrival number n is at position x and is due when N(t) = x,
 * where N(t) is the planned number of arrivals until t. A change of rate only changes the instants of later positions;
 * the numbers and positions of earlier arrivals stay. Every thread of every node walks the same sequence and executes
 * the arrivals that belong to its share.
 */
export interface ArrivalStream {
  /** Number of the current arrival; 0 before the first. */
  readonly n: number
  readonly x: number
  /** Moves to the next arrival. Returns false, without moving, when there is none. */
  advance(): boolean
  /**
   * Changes the arrivals from position `fromX` on, so that the run has `total` of them. If the stream is already past
   * that position, it may move back.
   */
  replan(fromX: number, total: number): void
  /** Moves to arrival `n`, or to the last one if there are fewer. */
  seek(n: number): void
  /** Moves to the last arrival before position `x`. Afterwards, `this.x` may lie between that arrival and the next. */
  seekBefore(x: number): void
}

/** Arrival n is at x = n − 1 + phase: evenly spaced wherever the rate is constant. */
export class UniformArrivals implements ArrivalStream {
  n = 0
  x: number
  readonly #lead: number
  #total: number

  constructor(total: number, phase = 0.5) {
    this.#lead = 1 - phase
    this.x = -this.#lead
    this.#total = total
  }

  advance(): boolean {
    if (this.n >= this.#total) return false
    this.x = ++this.n - this.#lead
    return true
  }

  replan(_fromX: number, total: number): void {
    this.#total = total
  }

  seek(n: number): void {
    this.n = Math.min(n, this.#total)
    this.x = this.n - this.#lead
  }

  seekBefore(x: number): void {
    this.seek(Math.max(0, Math.ceil(x + this.#lead) - 1))
  }
}

/** Positions per block. A thread that joins late draws one number for each block it skips. */
const BLOCK = 4096

/** The positions between two changes of the total. Each segment has its own blocks. */
interface Segment {
  fromX: number
  /** Arrivals were drawn for all positions up to this one. */
  toX: number
  /** Number of arrivals before the segment. */
  before: number
  /** Number of arrivals drawn in it. */
  drawn: number
  /** Number of the drawn arrivals that are used: those before the next segment. */
  count: number
  /** Number of arrivals in the segment before each of its blocks, as far as known. */
  starts: number[]
}

/**
 * A Poisson process with an exact total: M uniform random points in (0, M), in order (docs/internals/adr/0003).
 *
 * The points are generated in blocks. A binomial draw decides how many of the remaining points fall into a block. Each
 * point then follows from the one before: x + (end − x)·(1 − (1 − U)^(1/left)). So skipping a block costs only one
 * draw. If a change of rate lowers M below the number of past arrivals, no more arrivals follow.
 */
export class PoissonArrivals implements ArrivalStream {
  n = 0
  x = 0
  readonly #seed: number
  #segments: Segment[]
  #segment!: Segment
  #block = 0
  /** State of the current block: its end, its remaining arrivals, and the state of the random generator. */
  #endX = 0
  #left = 0
  #state = 0

  /** @param toX the position up to which the arrivals are spread. */
  constructor(total: number, seed: number, toX: number = total) {
    this.#seed = seed >>> 0
    this.#segments = [{ ...segmentFrom(0, total, 0), toX }]
    this.#enter(this.#segments[0]!, 0)
  }

  advance(): boolean {
    while (this.#left === 0 || this.n >= this.#segment.before + this.#segment.count)
      if (!this.#enterNext()) return false
    this.x -= (this.#endX - this.x) * Math.expm1(Math.log1p(-this.#random()) / this.#left)
    this.#left--
    this.n++
    return true
  }

  replan(fromX: number, total: number): void {
    const { n, x } = this
    const kept = this.#segments.filter((segment) => segment.fromX < fromX)
    const last = kept.at(-1)
    if (last === undefined) this.#segments = [segmentFrom(0, total, 0)]
    else {
      last.count = last.drawn
      this.#segments = kept
      this.#walkTo(fromX, true)
      last.count = this.n - last.before
      this.#segments.push(segmentFrom(fromX, total, this.n))
    }
    this.seek(x > fromX ? this.#segments.at(-1)!.before : n)
  }

  seek(n: number): void {
    const segment = this.#segments.findLast(({ before }) => before < n) ?? this.#segments[0]!
    const goal = Math.min(n - segment.before, segment.count)
    let block = Math.max(
      0,
      segment.starts.findLastIndex((start) => start < goal),
    )
    while (this.#startOf(segment, block + 1) < goal) block++
    this.#enter(segment, block)
    while (this.n < segment.before + goal && this.advance());
  }

  seekBefore(x: number): void {
    this.#walkTo(x, false)
  }

  /** Moves to the last arrival before `x`, or at `x` if `including`. */
  #walkTo(x: number, including: boolean): void {
    const segment = this.#segments.findLast(({ fromX }) => fromX < x) ?? this.#segments[0]!
    const block = Math.floor((Math.min(x, segment.toX) - segment.fromX) / BLOCK)
    this.#enter(segment, Math.min(Math.max(0, block), blocksOf(segment) - 1))
    let last = this.#here()
    while (this.advance() && this.#segment === segment && (this.x < x || (including && this.x === x)))
      last = this.#here()
    this.#enter(segment, last.block)
    this.n = last.n
    this.x = last.x
    this.#left = last.left
    this.#state = last.state
  }

  #here(): { n: number; x: number; block: number; left: number; state: number } {
    return { n: this.n, x: this.x, block: this.#block, left: this.#left, state: this.#state }
  }

  #enterNext(): boolean {
    const [segment, block] = [this.#segment, this.#block + 1]
    if (block < blocksOf(segment) && this.n < segment.before + segment.count) return this.#enter(segment, block)
    const next = this.#segments[this.#segments.indexOf(segment) + 1]
    return next !== undefined && this.#enter(next, 0)
  }

  #enter(segment: Segment, block: number): true {
    const start = this.#startOf(segment, block)
    this.#segment = segment
    this.#block = block
    this.#left = this.#startOf(segment, block + 1) - start
    this.#endX = endOf(segment, block)
    this.#state = mixed(this.#seed, segment.fromX, 2 * block + 1)
    this.n = segment.before + start
    this.x = segment.fromX + block * BLOCK
    return true
  }

  /** Number of arrivals in the segment before a block. */
  #startOf(segment: Segment, block: number): number {
    const { starts, drawn, fromX, toX } = segment
    while (starts.length <= block) {
      const index = starts.length - 1
      const [start, from] = [starts[index]!, fromX + index * BLOCK]
      const part = index >= blocksOf(segment) - 1 ? 1 : BLOCK / (toX - from)
      this.#state = mixed(this.#seed, fromX, 2 * index)
      starts.push(start + binomial(drawn - start, part, () => this.#random()))
    }
    return starts[block]!
  }

  /** The mulberry32 generator: uniform in [0, 1). */
  #random(): number {
    this.#state = (this.#state + 0x6d2b79f5) >>> 0
    let t = Math.imul(this.#state ^ (this.#state >>> 15), this.#state | 1)
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61)
    return ((t ^ (t >>> 14)) >>> 0) / 4_294_967_296
  }
}

function segmentFrom(fromX: number, total: number, before: number): Segment {
  const drawn = Math.max(0, total - before)
  return { fromX, toX: Math.max(total, fromX), before, drawn, count: drawn, starts: [0] }
}

function blocksOf({ fromX, toX }: Segment): number {
  return Math.max(1, Math.ceil((toX - fromX) / BLOCK))
}

function endOf(segment: Segment, block: number): number {
  return block >= blocksOf(segment) - 1 ? segment.toX : segment.fromX + (block + 1) * BLOCK
}

/** Derives a separate generator state for each use (the finaliser of MurmurHash3). */
function mixed(seed: number, fromX: number, use: number): number {
  let h = seed ^ Math.imul(use + 1, 0x9e3779b1) ^ Math.imul(Math.round(fromX * 16) | 0, 0x85ebca6b)
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b)
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35)
  return (h ^ (h >>> 16)) >>> 0
}

/** Below this mean, inversion (counting up from 0) is faster than rejection sampling. */
const SMALL_MEAN = 10

/**
 * Draws how many of `n` independent trials succeed, each with probability `p`: exact, in a time that does not depend on
 * `n`.
 * @param random uniform in [0, 1).
 */
export function binomial(n: number, p: number, random: () => number): number {
  if (n <= 0 || p <= 0) return 0
  if (p >= 1) return n
  if (p > 0.5) return n - binomial(n, 1 - p, random)
  return n * p < SMALL_MEAN ? byInversion(n, p, random) : byRejection(n, p, random)
}

function byInversion(n: number, p: number, random: () => number): number {
  const odds = p / (1 - p)
  let chance = Math.exp(n * Math.log1p(-p))
  let left = random()
  for (let k = 0; k < n; k++) {
    if (left < chance) return k
    left -= chance
    chance *= (odds * (n - k)) / (k + 1)
  }
  return n
}

/** Transformed rejection with squeeze: BTRS of W. Hörmann, "The generation of binomial random variates" (1993). */
function byRejection(n: number, p: number, random: () => number): number {
  const deviation = Math.sqrt(n * p * (1 - p))
  const b = 1.15 + 2.53 * deviation
  const a = -0.0873 + 0.0248 * b + 0.01 * p
  const accepted = 0.92 - 4.2 / b
  for (;;) {
    const u = random() - 0.5
    const v = random()
    const us = 0.5 - Math.abs(u)
    const k = Math.floor(((2 * a) / us + b) * u + n * p + 0.5)
    if (us >= 0.07 && v <= accepted) return k
    if (k >= 0 && k <= n && Math.log((v * (2.83 + 5.1 / b) * deviation) / (a / (us * us) + b)) <= logRatio(k, n, p))
      return k
  }
}

/** Logarithm of the probability of `k`, relative to the most likely count. */
function logRatio(k: number, n: number, p: number): number {
  const odds = p / (1 - p)
  const m = Math.floor((n + 1) * p)
  return (
    (m + 0.5) * Math.log((m + 1) / (odds * (n - m + 1))) +
    (n + 1) * Math.log((n - m + 1) / (n - k + 1)) +
    (k + 0.5) * Math.log((odds * (n - k + 1)) / (k + 1)) +
    stirlingTail(m) +
    stirlingTail(n - m) -
    stirlingTail(k) -
    stirlingTail(n - k)
  )
}

const FIRST_TAILS = [
  0.0810614667953272, 0.0413406959554092, 0.0276779256849983, 0.020790672103765, 0.0166446911898211, 0.0138761288230707,
  0.0118967099458917, 0.010411265261972, 0.0092554621827127, 0.0083305634333631,
]

/** The error of Stirling's formula for the logarithm of `k` factorial. */
function stirlingTail(k: number): number {
  const next = k + 1
  return FIRST_TAILS[k] ?? (1 / 12 - (1 / 360 - 1 / 1260 / (next * next)) / (next * next)) / next
}
