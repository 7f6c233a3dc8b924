import { msg } from '../../../../shared/messages/en/flow.ts'
import type { Text } from '../../../../shared/messages/message.ts'
import { isAction, isLoop, repetitionsOf, transactionsIn } from '../../../../shared/task/steps/flow.ts'
import type { FlowBlock, FlowPart, Transaction } from '../../../../shared/task/task.ts'
import { numberInTurn } from '../../request/random-values.ts'
import type { FlowAction } from '../../../../shared/task/flow-action.ts'
import { compileAction, type ActionContext } from './flow-actions.ts'
import { defined } from '../../../../shared/records.ts'
import type { QueueItem } from '../../queues/queue-messages.ts'
import type { Iteration } from '../state/iteration.ts'
import { compileLoop } from './loops.ts'
import type { ParallelStep } from '../state/parallel-steps.ts'
import { compileCondition, type IterationValues } from './conditions.ts'
import { NO_VALUES } from '../../request/expression-values.ts'
import { chosen, Position, WAITING, type Instruction, type WaitInstruction } from './flow-instructions.ts'
import { SkippedFlow, type FlowMeasure } from './skipped-flow.ts'
import { nextRowsOf } from '../../../../shared/task/steps/loop-rows.ts'
import { flowCode } from '../../../../shared/task/code.ts'

/** Nested loops whose steps are all skipped would otherwise block the thread. */
const MAX_INSTRUCTIONS_PER_STEP = 1_000_000

/**
 * The flow of a task as a list of instructions, compiled once per thread. Iterations step through it from one request to
 * the next.
 */
export class FlowProgram {
  /** Names of the transactions, in the order of their numbers. */
  readonly transactions: readonly string[]
  /** Step indexes of each parallel group. The numbers of groups follow those of the steps and the parts with code. */
  readonly groups: readonly (readonly number[])[]
  /** Set before the first iteration; null if transactions are not recorded. */
  watcher: TransactionWatcher | null = null
  /** Set before the first iteration, if the flow has a `put`. */
  put: ((iteration: Iteration, queue: string, item: QueueItem) => void) | null = null
  readonly instructions: readonly Instruction[]
  /** Where each iteration is, by its slot. */
  readonly #positions: Position[] = []
  readonly #counters: ActionContext['counters'] = new Map()

  /** @param steps names of all steps. @param placeOf index of an extracted value. */
  constructor(
    flow: readonly FlowPart[],
    seed: number,
    steps: readonly string[],
    placeOf: (name: string) => number,
    values: IterationValues = NO_VALUES,
  ) {
    const instructions: Instruction[] = []
    const groups: number[][] = []
    const firstGroup = steps.length + flowCode({ flow }).length
    let nextCode = steps.length
    this.transactions = transactionsIn(flow)
    compile(flow, instructions, {
      stepOf: (name) => steps.indexOf(name),
      groupOf: (names) => firstGroup + groups.push(names.map((name) => steps.indexOf(name))) - 1,
      transactionOf: (name) => this.transactions.indexOf(name),
      placeOf,
      data: values.data,
      conditionOf: (text) => compileCondition(text, placeOf, values),
      seed: seed ^ 0x51ed270b,
      actionOf: (action) =>
        'code' in action
          ? { do: 'step', step: nextCode++ }
          : compileAction(action, seed ^ Math.imul(instructions.length + 1, 0x27d4eb2f), {
              flow,
              values,
              placeOf,
              counters: this.#counters,
            }),
    })
    this.groups = groups
    this.instructions = instructions
  }

  /** The first step of an iteration. */
  first(iteration: Iteration): number {
    const position = this.#atStart(iteration)
    if (this.#counters.size > 0) for (const numbers of this.#counters.values()) numbers.add(iteration)
    const step = this.#stepFrom(0, position, iteration)
    if (step >= 0 || iteration.loopFailure !== null) return step
    // Iterations that send nothing must not keep the thread busy.
    if (position.hasPaused) iteration.pauseMs = Math.max(1, iteration.pauseMs)
    else fail(iteration, msg('loop.empty'))
    return step
  }

  /** Returns the next step, or −1 after the last step. */
  next(iteration: Iteration): number {
    const position = this.#positions[iteration.slot]!
    return this.#stepFrom(position.at + 1, position, iteration)
  }

  positionOf({ slot }: Iteration): Position {
    return this.#positions[slot]!
  }

  /** Only while the step of the iteration is {@link WAITING}. */
  awaitedBy({ slot }: Iteration): WaitInstruction {
    return this.#positions[slot]!.waitsFor!
  }

  /** The steps of a group, each with the number that seeds its random values. */
  parallelSteps(group: readonly number[], { slot, n, interruption }: Iteration): ParallelStep[] {
    if (interruption !== null && interruption.refused.length > 0) return interruption.refused
    const position = this.#positions[slot]!
    return group.map((step) => ({ step, seedNumber: numberInTurn(n, position.steps++) }))
  }

  /** The waits after the current step of an iteration that has failed, or all if its flow has not begun. */
  skippedWaits(
    iteration: Iteration,
    hasBegun: boolean,
    ofStep: (step: number, seedNumber: number) => number,
    ofWait: FlowMeasure['ofWait'],
  ): number {
    const position = hasBegun ? this.#positions[iteration.slot]! : this.#atStart(iteration)
    const { n } = iteration
    return new SkippedFlow(this.instructions, position, n, {
      ofStep: (step) => ofStep(step, numberInTurn(n, position.steps++)),
      ofWait,
    }).total()
  }

  #atStart({ slot }: Iteration): Position {
    const position = (this.#positions[slot] ??= new Position(this.instructions.length))
    position.executions.fill(0)
    position.assignments.fill(0)
    position.hasPaused = false
    position.steps = 0
    position.at = -1
    return position
  }

  #stepFrom(start: number, position: Position, iteration: Iteration): number {
    const thinkMs = iteration.pauseMs
    for (let at = start, executed = 0; at < this.instructions.length; executed++) {
      const instruction = this.instructions[at]!
      if (instruction.do === 'step') {
        position.at = at
        iteration.seedNumber = numberInTurn(iteration.n, position.steps++)
        return instruction.step
      }
      if (instruction.do === 'wait') {
        const next = this.#reachWait(instruction.for, at, position, iteration)
        if (next !== undefined) return next
      }
      if (instruction.do === 'begin') this.watcher?.begin(iteration, instruction.transaction, instruction.block)
      if (instruction.do === 'end') this.watcher?.end(iteration, iteration.pauseMs > thinkMs)
      at =
        executed < MAX_INSTRUCTIONS_PER_STEP
          ? follow(instruction, at, position, iteration)
          : fail(iteration, msg('loop.sendsNothing'))
    }
    return -1
  }

  /** Returns the step of the iteration, or undefined if the flow goes on at once. */
  #reachWait(wait: WaitInstruction, at: number, position: Position, iteration: Iteration): number | undefined {
    position.hasPaused = true
    position.waitsFor = wait
    // A `put` that has to wait for a pause is reached again afterwards.
    position.at = wait.do === 'put' ? at - 1 : at
    if (wait.do !== 'put' || iteration.pauseMs > 0) return WAITING
    const text = wait.value(iteration, position.executions[at]!++)
    if (text !== null)
      return void this.put!(iteration, wait.queue, defined<QueueItem>({ text, type: wait.type(text, iteration.n) }))
    fail(iteration, msg('queue.lacksValue', { queue: wait.queue }))
    return -1
  }
}

/** Is notified when a transaction begins and ends. If the iteration stops or is cancelled, the end is not reported. */
export interface TransactionWatcher {
  begin(iteration: Iteration, transaction: number, block: Transaction): void
  /** @param hasPaused the flow has passed a `pause` since the last step. The iteration has not waited for it yet. */
  end(iteration: Iteration, hasPaused: boolean): void
}

/** Returns the next instruction. */
export function follow(
  instruction: Exclude<Instruction, { do: 'step' }>,
  at: number,
  position: Position,
  iteration: Iteration,
): number {
  const { n } = iteration
  switch (instruction.do) {
    case 'repeat': {
      const { min, max, seed, end } = instruction
      const times = min === max ? min : min + Math.floor(position.random(seed, at, n) * (max - min + 1))
      position.left[at] = times
      return times === 0 ? end : at + 1
    }
    case 'pause':
      return pause(instruction, at, position, iteration)
    case 'assign':
      assign(instruction, position, iteration)
      return at + 1
    case 'again':
      return --position.left[instruction.repeat]! > 0 ? instruction.repeat + 1 : at + 1
    case 'loop': {
      const done = position.executions[at]!
      const repeats = instruction.test(iteration, done)
      if (typeof repeats !== 'boolean') {
        // What the iteration skips begins with this loop.
        position.at = at - 1
        return fail(iteration, repeats)
      }
      position.executions[at] = repeats ? done + 1 : 0
      if (repeats) return at + 1
      instruction.counts.passed++
      instruction.counts.executed += done
      return instruction.end
    }
    case 'if':
      instruction.counts.passed++
      if (!instruction.holds(iteration)) return instruction.otherwise
      instruction.counts.executed++
      return at + 1
    case 'choose': {
      const { ends, starts, seed, steer } = instruction
      const drawn = chosen(ends, position.random(seed, at, n))
      return starts[steer?.(iteration, drawn) ?? drawn]!
    }
    case 'row':
      iteration.takeRow(instruction.data, instruction.nextRound?.(iteration.n))
      return at + 1
    case 'go':
      return instruction.to
    case 'wait':
    case 'begin':
    case 'end':
      return at + 1
  }
}

function pause(
  { length, read, seed }: Extract<Instruction, { do: 'pause' }>,
  at: number,
  position: Position,
  iteration: Iteration,
): number {
  const problem = read?.(iteration, iteration.seedNumber) ?? null
  if (problem !== null) {
    position.at = at - 1
    return fail(iteration, problem)
  }
  iteration.pauseMs += length.minMs + position.random(seed, at, iteration.n) * (length.maxMs - length.minMs)
  position.hasPaused = true
  return at + 1
}

function assign(instruction: Extract<Instruction, { do: 'assign' }>, position: Position, iteration: Iteration): void {
  const { place, typeAt, type, value, data } = instruction
  const before = position.assignments[place] ?? 0
  position.assignments[place] = before + 1
  const text = value(iteration, before)
  // It is read first, because a value may be set to a field of itself.
  const ofText = text === null ? undefined : type(text, iteration.n)
  iteration.values.set(place, text)
  iteration.ledger?.provided(place)
  if (data !== undefined) (iteration.user.countedRows ??= new Map()).set(data, Math.max(1, Number(text)))
  if (typeAt >= 0) iteration.values.set(typeAt, ofText ?? null)
}

/** Fails the iteration. Returns a position after the last instruction. */
function fail(iteration: Iteration, reason: Text): number {
  iteration.failed = true
  iteration.loopFailure = reason
  return Infinity
}

interface Names {
  stepOf(name: string): number
  /** The number of a new group of parallel steps. */
  groupOf(names: readonly string[]): number
  placeOf(name: string): number
  transactionOf(name: string): number
  conditionOf: (text: string) => (iteration: Iteration) => boolean
  data: IterationValues['data']
  seed: number
  actionOf(action: FlowAction): Instruction
}

/** Appends the instructions of some parts. Targets of jumps are filled in when they are known. */
function compile(parts: readonly FlowPart[], program: Instruction[], names: Names): void {
  for (const part of parts) {
    if (typeof part === 'string') {
      program.push({ do: 'step', step: names.stepOf(part) })
    } else if (isAction(part)) {
      program.push(names.actionOf(part))
    } else if ('repeat' in part) {
      const repeat = { do: 'repeat' as const, ...repetitionsOf(part.repeat), seed: names.seed, end: 0 }
      const at = program.push(repeat) - 1
      compileRound(part, program, names)
      repeat.end = program.push({ do: 'again', repeat: at })
    } else if (isLoop(part)) {
      const test = compileLoop(part, (name) => names.placeOf(name), names.conditionOf)
      const loop = { do: 'loop' as const, block: part, test, end: 0, counts: { passed: 0, executed: 0 } }
      const at = program.push(loop) - 1
      compileRound(part, program, names)
      loop.end = program.push({ do: 'go', to: at })
    } else if ('if' in part) {
      const branch = {
        do: 'if' as const,
        block: part,
        holds: names.conditionOf(part.if),
        otherwise: 0,
        end: 0,
        counts: { passed: 0, executed: 0 },
      }
      program.push(branch)
      compile(part.do, program, names)
      const skip = { do: 'go' as const, to: 0 }
      branch.otherwise = program.push(skip)
      compile(part.else ?? [], program, names)
      branch.end = skip.to = program.length
    } else if ('transaction' in part) {
      program.push({ do: 'begin', transaction: names.transactionOf(part.transaction), block: part })
      compile(part.do, program, names)
      program.push({ do: 'end' })
    } else if ('parallel' in part) {
      program.push({ do: 'step', step: names.groupOf(part.parallel) })
    } else {
      let sum = 0
      const ends = part.choose.map(({ weight = 1 }) => (sum += weight))
      const choose = { do: 'choose' as const, ends, starts: [] as number[], seed: names.seed }
      program.push(choose)
      const skips = part.choose.map((choice) => {
        choose.starts.push(program.length)
        compile(choice.do, program, names)
        const skip = { do: 'go' as const, to: 0 }
        program.push(skip)
        return skip
      })
      for (const skip of skips) skip.to = program.length
    }
  }
}

function compileRound(loop: FlowBlock & { do: FlowPart[] }, program: Instruction[], names: Names): void {
  for (const name of nextRowsOf(loop))
    program.push({ do: 'row', data: name, nextRound: names.data.get(name)?.nextRound })
  compile(loop.do, program, names)
}
