import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/engine.ts'
import type { RestrictedProcess } from '../../system/restricted-process.ts'
import { limitWork, type WorkLimit } from '../../system/work-clock.ts'
import { tookTooLong } from './init-limit.ts'
import type { EnginePlan } from '../run/plan.ts'
import type { ProcessCommand, ProcessInput, ProcessReport } from './process-messages.ts'
import { RunHandle } from './node-run-handle.ts'
import { CommonParts } from '../threads/common-parts.ts'
import type { OfRun } from '../threads/thread-messages.ts'
import { shareCompiled, type CompiledMessage } from './share-compiled.ts'
import { parentOfPart } from '../../../shared/task/scenarios/scenario-parts.ts'
import { RunValues } from '../shared-values/run-values.ts'
import type { SharedChanges } from '../shared-values/shared-store.ts'
import { sharedValuesIn } from '../../../shared/task/values/shared-values.ts'

type Process = RestrictedProcess<(ProcessCommand & OfRun) | CompiledMessage, ProcessReport & OfRun>

/** The restricted process that executes all scenarios of one run on this node. It ends with the last of them. */
export class ProcessHandle {
  readonly #process: Process
  readonly #limitMs: number
  readonly #onChange: () => void
  readonly #common = new CommonParts()
  readonly #runs: RunHandle[] = []
  readonly #listeners: ((report: ProcessReport) => void)[] = []
  #limit: WorkLimit | null = null
  #siblingsPercent = 0
  /** Only for steps with code. */
  #values: RunValues | undefined
  readonly #sendValues = (changes: SharedChanges): void => this.#process.send({ type: 'shared', changes })

  /** @param limitMs how long the preparation may take without creating a virtual user. */
  constructor(process: Process, limitMs: number, onChange: () => void) {
    this.#process = process
    this.#limitMs = limitMs
    this.#onChange = onChange
    process.onMessage((report) => this.#receive(report))
    void process.ended.then((problem) => {
      for (const run of this.#runs)
        run.fail(new AppError(run.phase === 'ready' ? 'internal' : 'cannot-start', msg('process.problem', { problem })))
    })
  }

  get isOver(): boolean {
    return this.#runs.every(({ phase }) => phase === 'over')
  }

  /** Once a load has begun, the init code of another scenario would delay its requests. */
  get takesRuns(): boolean {
    return !this.isOver && this.#runs.every(({ startAt }) => startAt === Infinity)
  }

  /** Expected CPU use, % of one core. Without a sample, the process is assumed to be busy. */
  get cpuPercent(): number {
    const begun = this.#runs.filter(({ phase, startAt }) => phase === 'ready' && startAt !== Infinity)
    return Math.max(0, ...begun.map((run) => run.cpuPercent ?? 100 * run.threads))
  }

  /** Tells the process the CPU use of the node's other processes, so that they are not "other programs". */
  setSiblings(cpuPercent: number): void {
    if (cpuPercent !== this.#siblingsPercent) this.#process.send({ type: 'siblings', cpuPercent })
    this.#siblingsPercent = cpuPercent
  }

  add(plan: EnginePlan, given: ProcessInput, listener: (report: ProcessReport) => void): RunHandle {
    const index = this.#runs.length
    if (index === 0 && plan.spec.script !== undefined) shareCompiled(this.#process, plan.spec.script)
    if (this.#values === undefined && plan.spec.steps !== undefined) {
      this.#values = RunValues.of(parentOfPart(plan.runId)?.id ?? plan.runId, sharedValuesIn(plan.spec))
      void this.#process.ended.then(this.#values.keep(this.#sendValues))
    }
    const send = (command: ProcessCommand): void => this.#process.send({ ...command, run: index })
    const run = new RunHandle({
      send,
      onChange: () => this.#update(),
      released: async () => this.isOver && this.#process.ended,
    })
    this.#runs.push(run)
    this.#listeners.push(listener)
    this.#limit ??= limitWork(this.#process.pid, this.#limitMs, () => this.#failAll(tookTooLong(this.#limitMs)))
    send({ type: 'plan', plan: this.#common.leaveOut(plan), given })
    return run
  }

  #receive(report: ProcessReport & OfRun): void {
    if (report.type === 'users' || report.type === 'ready') this.#limit?.restart()
    if (report.type === 'shared') return this.#values?.change(report.changes, this.#sendValues)
    if (typeof report.run === 'number') {
      this.#listeners[report.run]?.(report)
      this.#runs[report.run]?.receive(report)
    } else if (report.type === 'failed') this.#failAll(AppError.from(report.error))
  }

  #failAll(error: AppError): void {
    for (const run of this.#runs) run.readiness.reject(error)
    for (const run of this.#runs) run.fail(error)
  }

  #update(): void {
    // The scenarios share threads, so none is ready while another still creates its users.
    if (this.#limit !== null && this.#runs.every(({ phase }) => phase !== 'preparing')) {
      this.#limit.clear()
      this.#limit = null
      for (const run of this.#runs) run.readiness.resolve()
    }
    if (this.isOver) this.#process.kill()
    this.#onChange()
  }
}
