import { chosen, type Instruction, type Position } from './flow-instructions.ts'

/** What the parts of a flow add to a sum: their pauses in ms, or their turns at a rate limit. */
export interface FlowMeasure {
  ofStep(step: number): number
  ofWait(instruction: Extract<Instruction, { do: 'pause' | 'wait' }>): number
}

/**
 * Adds up the waits in the part of a flow that a failed iteration does not execute. Conditions cannot be tested without
 * the responses, so loops and branches count as they went on average in earlier iterations. Without any, the branch with
 * the longer waits counts. A loop counts at least once.
 */
export class SkippedFlow {
  readonly #program: readonly Instruction[]
  readonly #position: Position
  readonly #n: number
  readonly #measure: FlowMeasure

  /** @param n the number of the iteration. */
  constructor(program: readonly Instruction[], position: Position, n: number, measure: FlowMeasure) {
    this.#program = program
    this.#position = position
    this.#n = n
    this.#measure = measure
  }

  total(): number {
    return this.#sum(this.#position.at + 1, this.#program.length, true)
  }

  /** @param isUnderway the iteration is at `from`, and may have done some repetitions of the loops around it. */
  #sum(from: number, end: number, isUnderway = false): number {
    let sum = 0
    for (let at = from; at < end;) {
      const [amount, next] = this.#passOver(at, isUnderway)
      sum += amount
      at = next
    }
    return sum
  }

  #passOver(at: number, isUnderway: boolean): [amount: number, next: number] {
    const instruction = this.#program[at]!
    const position = this.#position
    switch (instruction.do) {
      case 'step':
        return [this.#measure.ofStep(instruction.step), at + 1]
      case 'pause':
      case 'wait':
        return [this.#measure.ofWait(instruction), at + 1]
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
      case 'row':
      case 'begin':
      case 'assign':
      case 'end':
        return [0, at + 1]
    }
  }
}
