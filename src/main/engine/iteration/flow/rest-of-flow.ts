import { valuesReadBy, valueWrittenBy } from '../../../../shared/task/values/cleanup-plan.ts'
import type { FlowBlock } from '../../../../shared/task/task.ts'
import type { Instruction } from './flow-instructions.ts'
import { follow, type FlowProgram } from './flow-program.ts'
import type { Iteration } from '../state/iteration.ts'

const reads = new WeakMap<FlowBlock, string[]>()

/**
 * Yields the steps and groups that an iteration would have reached after its early end. No loop begins another round,
 * except for the rest of a list. A block is left out if it depends on a value that a skipped step was to replace.
 * @param needed see `CleanupPlan`.
 * @param leftOut is told of the steps and groups in such a block.
 */
export function* restOfFlow(
  program: FlowProgram,
  iteration: Iteration,
  needed: ReadonlySet<string>,
  leftOut: (step: number) => void,
): Generator<number> {
  const [position, ledger] = [program.positionOf(iteration), iteration.ledger!]
  const readBy = (block: FlowBlock): string[] => reads.getOrInsertComputed(block, valuesReadBy)
  const isDecided = (block: FlowBlock): boolean => !readBy(block).some((name) => ledger.isOutdated(name))
  const skip = (instruction: Instruction): void => {
    if (instruction.do === 'step') leftOut(instruction.step)
    else if (instruction.do === 'wait' && instruction.for.do === 'take') ledger.outdate([instruction.for.name])
    // A list keeps the items that it has.
    else if (instruction.do === 'assign' && !('append' in instruction.block))
      ledger.outdate([valueWrittenBy(instruction.block)!])
  }
  const leaveOut = (from: number, end: number): number => {
    program.instructions.slice(from, end).forEach(skip)
    return end
  }
  const passOver = (instruction: Exclude<Instruction, { do: 'step' }>, at: number): number => {
    switch (instruction.do) {
      case 'if':
        if (!isDecided(instruction.block)) return leaveOut(at, instruction.end)
        return instruction.holds(iteration) ? at + 1 : instruction.otherwise
      case 'loop': {
        const { block, test, end } = instruction
        const done = position.executions[at]!
        const mayRepeat =
          'forEach' in block
            ? done > 0 || ledger.areOwn(readBy(block))
            : done === 0 && ('until' in block || isDecided(block))
        if (!mayRepeat && done === 0) return leaveOut(at, end)
        const repeats = mayRepeat && test(iteration, done) === true
        position.executions[at] = repeats ? done + 1 : 0
        return repeats ? at + 1 : end
      }
      case 'assign': {
        const { block } = instruction
        const isKnown = needed.has(valueWrittenBy(block)!) && ledger.areOwn(readBy(block))
        if (isKnown && instruction.value(iteration, 0) !== null) return follow(instruction, at, position, iteration)
        return leaveOut(at, at + 1)
      }
      case 'repeat':
      case 'choose':
      case 'go':
        return follow(instruction, at, position, iteration)
      default:
        return leaveOut(at, at + 1)
    }
  }
  for (let at = position.at + 1; at < program.instructions.length;) {
    const instruction = program.instructions[at]!
    if (instruction.do === 'step') {
      position.at = at++
      yield instruction.step
    } else at = passOver(instruction, at)
  }
}
