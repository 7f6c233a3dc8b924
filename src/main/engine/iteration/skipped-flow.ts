import { chosen, type Instruction, type Position } from './flow-instructions.ts'

/**
 * Adds up the pauses in the part of a flow that a failed iteration does not execute. Conditions cannot be tested without
 * the responses, so loops and branches count as they went on average in earlier iterations. Without any, the branch with
 * the longer pauses counts. A loop counts at least once.
 */
export class SkippedFlow {
  readonly #program: readonly Instruction[]
  readonly #position: Position
  readonly #n: number
  readonly #pauseOf: (step: number) => number

  /** @param n the number of the iteration. */
  constructor(program: readonly Instruction[], position: Position, n: number, pauseOf: (step: number) => number) {
    this.#program = program
    this.#position = position
    this.#n = n
    this.#pauseOf = pauseOf
  }

  pauseMs(): number {
    return this.#sum(this.#position.at + 1, this.#program.length, true)
  }

  /** @param isUnderway the iteration is at `from`, and may have done some repetitions of the loops around it. */
  #sum(from: number, end: number, isUnderway = false): number {
    let sum = 0
    for (let at = from; at < end;) {
      const [ms, next] = this.#passOver(at, isUnderway)
      sum += ms
      at = next
    }
    return sum
  }

  #passOver(at: number, isUnderway: boolean): [ms: number, next: number] {
    const instruction = this.#program[at]!
    const position = this.#position
    switch (instruction.do) {
      case 'step':
        return [this.#pauseOf(instruction.step), at + 1]
      case 'pause':
        return [(instruction.length.minMs + instruction.length.maxMs) / 2, at + 1]
      case 'repeat': {
        const { min, max, end } = instruction
        return [((min + max) / 2) * this.#sum(at + 1, end - 1), end]
      }
      case 'again':
        return [Math.max(0, position.left[instruction.repeat]! - 1) * this.#sum(instruction.repeat + 1, at), at + 1]
      case 'loop': {
        const { counts, end } = instruction
        const usual = Math.max(1, counts.executed / Math.max(1, counts.passed))
        const left = Math.max(0, usual - (isUnderway ? position.executions[at]! : 0))
        return [left * this.#sum(at + 1, end - 1), end]
      }
      case 'if': {
        const { counts, otherwise, end } = instruction
        const [ofDo, ofElse] = [this.#sum(at + 1, otherwise - 1), this.#sum(otherwise, end)]
        const share = counts.passed === 0 ? Number(ofDo > ofElse) : counts.executed / counts.passed
        return [share * ofDo + (1 - share) * ofElse, end]
      }
      case 'choose':
        return [0, instruction.starts[chosen(instruction.ends, position.random(instruction.seed, at, this.#n))]!]
      case 'go':
        return [0, instruction.to]
      case 'wait':
      case 'row':
      case 'begin':
      case 'assign':
      case 'end':
        return [0, at + 1]
    }
  }
}
