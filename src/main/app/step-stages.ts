import { randomInt } from 'node:crypto'
import { AppError, errorReason } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/task.ts'
import { english, messageOfField, type Text } from '../../shared/messages/message.ts'
import type { TryResult, TryStep } from '../../shared/contract/contract.ts'
import { parseExtraction } from '../../shared/task/expressions/extraction.ts'
import { scenarioTasks } from '../../shared/task/scenarios/scenarios.ts'
import { hasSteps, setupValues } from '../../shared/task/workload/steps.ts'
import type { StepSpec, TaskSpec } from '../../shared/task/task.ts'
import type { Scrub } from '../engine/request/scrubber.ts'
import type { NodeLog } from './request-log.ts'
import { typeNamesUsed } from '../../shared/task/workload/template-problems.ts'
import { warningPrinter } from '../config/print-warning.ts'

type StepTask = TaskSpec & { steps: StepSpec[] }

/** A setup or teardown that was executed. */
export interface ExecutedStage {
  stage: 'setup' | 'teardown'
  scenario: string | undefined
  /** Contains secrets. */
  result: TryResult
  /** Masks the secrets that are not written in the task. */
  scrub: Scrub
}

type StageListener = (executed: ExecutedStage) => void

interface Part {
  spec: StepTask
  runId: string
  /** Gives the setup and the teardown the same values in `draw`, so the teardown can delete what the setup created. */
  seed: number
  /** Undefined for a task without scenarios. */
  scenario: string | undefined
}

interface StartedRun {
  /** One part for the task, or one for each scenario. Contains only parts whose setup has succeeded. */
  parts: Part[]
  teardown: Promise<Text[]> | null
}

/**
 * Executes a task's setup steps before its run, and its teardown steps after it. This happens only on the node on which
 * the run was started. Their requests are not part of the results.
 */
export class StepStages {
  readonly #allowedHosts: () => Promise<readonly string[]>
  readonly #warn: (text: Text) => void
  readonly #listener: StageListener | undefined
  readonly #requestLog: NodeLog | undefined
  /** Runs that were started here. Those that have ended are kept until the next one starts. */
  readonly #runs = new Map<string, StartedRun>()

  /** @param allowedHosts public hosts that redirects may lead to. */
  constructor(
    allowedHosts: () => Promise<readonly string[]>,
    warn: (text: Text) => void,
    listener?: StageListener,
    requestLog?: NodeLog,
  ) {
    this.#requestLog = requestLog
    this.#listener = listener
    this.#allowedHosts = allowedHosts
    this.#warn = warn
  }

  /**
   * Runs the setup steps and returns the task with the values they extracted. If a step fails, tears down the scenarios
   * that are already set up, and throws AppError `cannot-start`.
   */
  async setUp(spec: TaskSpec, runId: string): Promise<TaskSpec> {
    for (const [id, { teardown }] of this.#runs) if (teardown !== null) this.#runs.delete(id)
    const parts: Part[] = []
    const ready = { ...spec }
    try {
      for (const { name, spec: own } of [{ name: undefined, spec }, ...scenarioTasks(spec)]) {
        if (!hasSteps(own)) continue
        const part = await this.#setUp({ spec: own, runId, seed: randomInt(2 ** 32), scenario: name })
        const { steps } = part.spec
        parts.push(part)
        if (name === undefined) ready.steps = steps
        else ready.scenarios = { ...ready.scenarios, [name]: { ...spec.scenarios![name]!, steps } }
      }
    } catch (error) {
      await this.#tearDown(parts)
      throw error
    }
    this.#runs.set(runId, { parts, teardown: null })
    return ready
  }

  /** To be called when the run has ended. Resolves with the errors of its teardown, which are also reported at once. */
  async tearDown(runId: string): Promise<Text[]> {
    const run = this.#runs.get(runId)
    return run === undefined ? [] : (run.teardown ??= this.#tearDown(run.parts))
  }

  async #setUp(part: Part): Promise<Part> {
    const results = await this.#execute(part, 'setup')
    const cookies = results.at(-1)?.cookieNames ?? []
    if (cookies.length > 0 && !part.spec.steps.some(extractsSetupCookie))
      this.#warn(msg('step.setupCookies', { names: cookies.join(', '), name: likelySession(cookies) }))
    const steps = part.spec.steps.map((step) => {
      const { values: _, ...own } = step
      const extracted = results.find(({ name }) => name === step.name)?.extracted
      return extracted === undefined ? own : { ...own, values: extracted }
    })
    return { ...part, spec: { ...part.spec, steps } }
  }

  async #tearDown(parts: readonly Part[]): Promise<Text[]> {
    const errors: Text[] = []
    for (const part of parts) {
      try {
        await this.#execute(part, 'teardown')
      } catch (error) {
        // If the run has never begun, there is no result to hold this, and the command line shows no notices yet.
        if (this.#listener === undefined) warningPrinter()(errorReason(error))
        else this.#warn(errorReason(error))
        errors.push(errorReason(error))
      }
    }
    return errors
  }

  async #execute({ spec, runId, seed, scenario }: Part, stage: 'setup' | 'teardown'): Promise<readonly TryStep[]> {
    const steps = spec.steps.flatMap(({ once, ...step }) => (once === stage ? [step] : []))
    if (steps.length === 0) return []
    const { stepOrder: _, flow: __, ...task } = spec
    const { executeOnce } = await import('../engine/try/try-once.ts')
    const log = this.#requestLog?.target({ run: runId, scenario: scenario ?? null, stage })
    const types = Object.fromEntries(typeNamesUsed(spec).map((name) => [name, null]))
    const known = { setupValues: stage === 'setup' ? types : setupValues(spec.steps) }
    const { scrub, ...result } = await executeOnce({ ...task, steps, ...known }, await this.#allowedHosts(), seed, log)
    this.#listener?.({ stage, scenario, result, scrub })
    const { steps: results = [] } = result
    const failed = results.find(
      ({ name, ok }) => !ok && steps.find((step) => step.name === name)?.onFailure !== 'continue',
    )
    if (failed === undefined) return results
    const name = scenario === undefined ? failed.name : `${failed.name} (${scenario})`
    throw new AppError('cannot-start', msg(`step.${stage}Failed`, { name, reason: reasonFor(failed) }))
  }
}

/** Whether a setup step extracts a cookie. Its author then needs no warning that cookies are not passed on. */
function extractsSetupCookie({ once, extract = {} }: StepSpec): boolean {
  if (once !== 'setup') return false
  return Object.values(extract).some((expression) => {
    const parsed = parseExtraction(expression)
    if (!parsed.ok) return false
    const { extraction } = parsed
    return extraction.source === 'cookie' || (extraction.source === 'header' && extraction.name === 'set-cookie')
  })
}

/** The cookie that most likely holds the session, as the example in the warning. */
function likelySession(names: readonly string[]): string {
  return names.find((name) => /sess|sid|auth/i.test(name)) ?? names.at(-1)!
}

/** The error of a failed step, or its first failed check with the value that it found. */
function reasonFor({ error, checks }: TryStep): Text {
  if (error !== null) return messageOfField(error, 'message')
  const check = checks.find(({ ok }) => !ok)
  if (check === undefined) return '–'
  const actual = english(messageOfField(check, 'actual'))
  return actual === '' ? check.expression : `${check.expression} (${actual})`
}
