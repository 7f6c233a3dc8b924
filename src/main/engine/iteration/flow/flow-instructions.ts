import type { TypeOf } from '../../request/variable-types.ts'
import type { FlowBlock, Transaction } from '../../../../shared/task/task.ts'
import type { ThinkTime } from '../../../../shared/task/steps/steps.ts'
import type { Text } from '../../../../shared/messages/message.ts'
import { seededRandom } from '../../request/random-values.ts'
import type { Iteration } from '../state/iteration.ts'
import type { LoopTest } from './loops.ts'
import type { QueueItem } from '../../queues/queue-messages.ts'

/** Where an iteration is in the program. Reused, like the iteration itself. */
export class Position {
  at = 0
  /** Number of steps executed so far, including the current one. */
  steps = 0
  /** By instruction: how often this iteration has executed it; only for random choices and the current loops. */
  readonly executions: Uint32Array
  /** For each instruction, how many repetitions of its block are left. */
  readonly left: Uint32Array
  /** By value: how often this iteration has set or counted it. */
  readonly assignments: number[] = []
  hasPaused = false
  /** Set while the step is {@link WAITING}. */
  waitsFor: WaitInstruction | null = null

  constructor(instructions: number) {
    this.executions = new Uint32Array(instructions)
    this.left = new Uint32Array(instructions)
  }

  /** A random number in [0, 1), determined by the iteration, the instruction and its execution count. */
  random(seed: number, at: number, n: number): number {
    const execution = this.executions[at]!++
    return seededRandom(seed ^ Math.imul(at + 1, 0x9e3779b1) ^ Math.imul(execution, 0x85ebca6b), n)
  }
}

/** @param before how often the iteration has already set or counted this value. */
export type Assignment = (iteration: Iteration, before: number) => string | null

export interface Pause {
  /** With variables: as last read in this thread, which is also the guess for an iteration that has failed. */
  length: ThinkTime
  /** Only with variables: sets `length` for this iteration. Returns a problem if they give none. */
  read?: ((iteration: Iteration, seedNumber: number) => Text | null) | undefined
}

/** Stands for the step of an iteration that waits for a value, a moment or a turn, or for the end of its pause before a `put`. */
export const WAITING = 2 ** 20

/** The instructions that `FlowWaits` executes. Unlike others, they cannot be executed ahead of the pauses before them. */
export type WaitInstruction =
  | { do: 'put'; queue: string; value: Assignment; type: TypeOf }
  | { do: 'take'; queue: string; waitMs: number; name: string; store: (iteration: Iteration, item: QueueItem) => void }
  | { do: 'until'; atMs: number; everyMs: number }
  | { do: 'limit'; names: string[] }

/** Jump targets (`end`, `repeat`, `otherwise`, `starts`, `to`) are indexes in the program. */
export type Instruction =
  | { do: 'step'; step: number }
  | { do: 'wait'; for: WaitInstruction }
  | ({ do: 'pause'; seed: number } & Pause)
  /** `typeAt` is where the JSON type of an extracted value with the same name is kept, or −1. */
  | {
      do: 'assign'
      block: FlowBlock
      place: number
      typeAt: number
      type: TypeOf
      value: Assignment
      data: string | undefined
    }
  /** Determines how often the block up to `end` is executed, and skips it for 0. */
  | { do: 'repeat'; min: number; max: number; seed: number; end: number }
  /** Ends a repeated block. Jumps back to its start while repetitions are left. */
  | { do: 'again'; repeat: number }
  /** Begins each repetition of a loop, or leaves it. */
  | { do: 'loop'; block: FlowBlock; test: LoopTest; end: number; counts: BlockCounts }
  | {
      do: 'if'
      block: FlowBlock
      holds: (iteration: Iteration) => boolean
      otherwise: number
      end: number
      counts: BlockCounts
    }
  /** `ends` are the cumulated weights of the choices, `starts` their first instructions. Try once sets `steer`. */
  | {
      do: 'choose'
      ends: number[]
      starts: number[]
      seed: number
      steer?: (iteration: Iteration, drawn: number) => number
    }
  | { do: 'go'; to: number }
  /** Takes the next row of a data file. */
  | { do: 'row'; data: string; nextRound: ((n: number) => number) | undefined }
  | { do: 'begin'; transaction: number; block: Transaction }
  | { do: 'end' }

/** How often the iterations of this thread have passed a block, and how often they have executed its `do` in all. */
export interface BlockCounts {
  passed: number
  executed: number
}

/** The index of a random choice. @param ends cumulated weights. @param random in [0, 1). */
export function chosen(ends: readonly number[], random: number): number {
  const at = random * ends.at(-1)!
  const found = ends.findIndex((end) => at < end)
  return found < 0 ? ends.length - 1 : found
}
