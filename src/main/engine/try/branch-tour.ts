import { blocksIn } from '../../../shared/task/steps/flow.ts'
import type { FlowPart } from '../../../shared/task/task.ts'
import type { FlowProgram } from '../iteration/flow/flow-program.ts'

/** A random choice of the flow. */
interface Choice {
  /** The branches that no iteration has taken yet. Empty ones have nothing to try. */
  untried: number[]
  /** The branches that led to it when it was first reached. Undefined until then. */
  route?: ReadonlyMap<Choice, number>
}

/**
 * Steers tried iterations through all branches of the random choices. Each is a whole iteration, because branches exclude
 * each other: one may pay the order that the next would cancel.
 */
export class BranchTour {
  readonly #choices: Choice[]
  /** The choice that the current iteration is to reach, and how many untried branches it had. */
  #goal: { choice: Choice; untried: number } | undefined
  /** The latest branch of each choice in the current iteration. */
  readonly #taken = new Map<Choice, number>()

  constructor(flow: readonly FlowPart[], program: FlowProgram) {
    this.#choices = blocksIn(flow)
      .filter((block) => 'choose' in block)
      .map(({ choose }) => ({ untried: choose.flatMap((branch, i) => (branch.do.length > 0 ? i : [])) }))
    for (const [i, instruction] of program.instructions.filter((one) => one.do === 'choose').entries())
      instruction.steer = ({ isCleaning }, drawn) => (isCleaning ? drawn : this.#branchAt(this.#choices[i]!, drawn))
  }

  /** Called after each iteration. Returns whether another one can take a new branch. */
  planNext(): boolean {
    // The same route has not led to it again, so further iterations would only repeat that.
    if (this.#goal !== undefined && this.#goal.choice.untried.length === this.#goal.untried)
      this.#goal.choice.untried = []
    const choice = this.#choices.find(({ untried, route }) => untried.length > 0 && route !== undefined)
    this.#goal = choice && { choice, untried: choice.untried.length }
    this.#taken.clear()
    return choice !== undefined
  }

  /** @param drawn counts if there is nothing to steer for, because a loop may need chance to come to its end. */
  #branchAt(choice: Choice, drawn: number): number {
    choice.route ??= new Map(this.#taken)
    const onRoute = this.#taken.has(choice) ? undefined : this.#goal?.choice.route!.get(choice)
    const branch = onRoute ?? choice.untried.shift() ?? drawn
    this.#taken.set(choice, branch)
    return branch
  }
}
