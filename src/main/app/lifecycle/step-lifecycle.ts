import { randomInt } from 'node:crypto'
import { AppError, errorReason } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/task.ts'
import { english, mapText, messageOfField, type Text } from '../../../shared/messages/message.ts'
import type { TryResult, TryStep } from '../../../shared/contract/contract.ts'
import { parseExtraction } from '../../../shared/task/expressions/extraction.ts'
import { valueNameOf } from '../../../shared/task/expressions/value-types.ts'
import { secretsOfSetup } from '../../../shared/task/secrets/script-secrets.ts'
import { hasSteps, setupValues } from '../../../shared/task/steps/steps.ts'
import type { StepSpec, TaskSpec } from '../../../shared/task/task.ts'
import { awaitingOfAuth } from '../../../shared/task/users/awaited-values.ts'
import { ownMetricsOf } from '../../../shared/task/thresholds/own-metrics.ts'
import { kindOfMetric, MetricTotals } from '../../../shared/results/counting/totals/metric-totals.ts'
import type { MetricTally } from '../../../shared/results/sample.ts'
import { hasStepCode } from '../../../shared/task/code.ts'
import type { Summary } from '../../../shared/results/summary.ts'
import { stepNamesOf, withThrownPath } from '../../../shared/contract/thrown-paths.ts'
import { LogBuffer } from '../../engine/measure/log-buffer.ts'
import { scrubberFor, scrubberOf, type Scrub } from '../../engine/request/scrubber.ts'
import type { ExecutedOnce } from '../../engine/try/once-messages.ts'
import { mergeLogs, type WithLog } from '../../../shared/results/run-log.ts'
import { NO_RESULTS, type LifecycleCalls } from './lifecycle-results.ts'
import type { NodeLog } from '../request-log/node-log.ts'
import { typeNamesUsed } from '../../../shared/task/values/template-problems.ts'
import { warningPrinter } from '../../config/print-warning.ts'
import { withSharedValues, type SharedEntries } from '../../../shared/task/values/shared-values.ts'
import type { Inspection } from '../../engine/process/node-once.ts'
import { RunValues } from '../../engine/shared-values/run-values.ts'
import type { Workload, StepsWorkload } from '../../../shared/task/workload.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'
import { mapScenariosOrTask } from '../../../shared/task/parts.ts'

/** A setup or teardown that was executed. */
export interface ExecutedLifecycle {
  stage: 'setup' | 'teardown'
  scenario: string | undefined
  /** Contains secrets. */
  result: TryResult
  /** Masks the secrets that are not written in the task. */
  scrub: Scrub
}

type ReadSummary = () => Promise<Summary | undefined>
type Stage = ExecutedLifecycle['stage']

export interface StepLifecycleOptions {
  /** Entry of the process that executes code: `child-main.ts`. Without it, steps with code are refused. */
  entry?: URL
  /** Sees all steps, with the log of their code, which is then not printed. */
  listener?: (executed: ExecutedLifecycle) => void
  requestLog?: NodeLog | undefined
  limits?: { readonly maxRate: number | null }
  /** Receives what the code of a setup has logged. */
  onSetup?: (runId: string, log: WithLog) => void
  /** For Try once, whose iterations change it too. A run has its own. */
  shared?: PassedValues
  inspection?: Inspection | undefined
}

/** The values of `pm.shared`, which each stage passes on to the next. */
export interface PassedValues {
  entries: SharedEntries
}

interface Part {
  spec: StepsWorkload
  runId: string
  /** Gives the setup and the teardown the same values in `draw`, so the teardown can delete what the setup created. */
  seed: number
  /** Undefined for a task without scenarios. */
  scenario: string | undefined
  /** The same object in all parts of a run. */
  shared: PassedValues
  /** What the code has logged. */
  logs: Partial<Record<Stage, WithLog>>
  /** The values of custom metrics. */
  metrics: Partial<Record<Stage, MetricTally[]>>
  /** The first failure of a step with `onFailure: continue`. */
  tolerated: Partial<Record<Stage, Text>>
}

interface StartedRun {
  /** One part for the task, or one for each scenario. Contains only parts whose setup has succeeded. */
  parts: Part[]
  teardown: Promise<Text[]> | null
  /** What the users of this process make of the shared values. Only for a run with code. */
  kept?: { values: RunValues; release: () => void }
}

/**
 * Executes a task's setup steps before its run, and its teardown steps after it. This happens only on the node on which
 * the run was started. Their requests are not part of the results.
 */
export class StepLifecycle {
  readonly #allowedHosts: () => Promise<readonly string[]>
  readonly #warn: (text: Text) => void
  readonly #options: StepLifecycleOptions
  /** Runs that were started here. Those that have ended are kept until the next one starts. */
  readonly #runs = new Map<string, StartedRun>()

  /** @param allowedHosts public hosts that redirects may lead to. */
  constructor(
    allowedHosts: () => Promise<readonly string[]>,
    warn: (text: Text) => void,
    options: StepLifecycleOptions = {},
  ) {
    this.#options = options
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
    const { shared = { entries: [] } } = this.#options
    try {
      for (const { name, spec: own } of workloadsIn(spec)) {
        if (!hasSteps(own)) continue
        parts.push(
          await this.#setUp({
            spec: own,
            runId,
            seed: randomInt(2 ** 32),
            scenario: name || undefined,
            shared,
            logs: {},
            metrics: {},
            tolerated: {},
          }),
        )
      }
    } catch (error) {
      await this.#tearDown(parts)
      throw error
    }
    const values = hasStepCode(spec) && this.#options.shared === undefined && RunValues.of(runId, shared.entries)
    this.#runs.set(runId, { parts, teardown: null, ...(values && { kept: { values, release: values.keep() } }) })
    this.#options.onSetup?.(runId, logOf(parts, 'setup'))
    return withValuesOf(parts, spec)
  }

  /**
   * To be called when the run has ended. Resolves with the errors of its teardown, which are also reported at once.
   * @param readSummary is called only for a teardown with code.
   */
  async tearDown(runId: string, readSummary?: ReadSummary): Promise<Text[]> {
    const run = this.#runs.get(runId)
    if (run === undefined) return []
    if (run.teardown === null && run.kept !== undefined) {
      for (const { shared } of run.parts) shared.entries = run.kept.values.entries
      run.kept.release()
    }
    return (run.teardown ??= this.#tearDown(run.parts, readSummary))
  }

  /** The failures after which a setup or a teardown went on. No figure of the run shows them. */
  toleratedFailures(runId: string): Text[] {
    return this.#runs.get(runId)?.parts.flatMap(({ tolerated }) => Object.values(tolerated)) ?? []
  }

  /** What the setup and the teardown have logged and recorded, in the form of a script's results; null if nothing. */
  resultsOf(runId: string): LifecycleCalls | null {
    const { parts = [] } = this.#runs.get(runId) ?? {}
    const resultsOf = (stage: Stage): LifecycleCalls[Stage] => ({
      ...NO_RESULTS,
      ...logOf(parts, stage),
      metrics: parts.flatMap(({ metrics }) => metrics[stage] ?? []),
    })
    const [setup, teardown] = [resultsOf('setup'), resultsOf('teardown')]
    const isEmpty = [setup, teardown].every(({ scriptLog, metrics }) => scriptLog === undefined && metrics.length === 0)
    return isEmpty ? null : { setup, teardown, ofScenario: [], ofScript: [] }
  }

  async #setUp(part: Part): Promise<Part> {
    const { results, values } = await this.#execute(part, 'setup')
    const last = part.spec.steps.findLast(({ once }) => once === 'setup')
    const cookies = results.at(-1)?.cookieNames ?? []
    if (cookies.length > 0 && !part.spec.steps.some(extractsSetupCookie))
      this.#warn(msg('step.setupCookies', { names: cookies.join(', '), name: likelySession(cookies) }))
    const steps = part.spec.steps.map((step) => {
      const { values: _, ...own } = step
      // Code can repeat steps and change earlier values, so only those at its end count.
      if (values !== undefined) return step === last ? { ...own, values } : own
      const extracted = results.find(({ name }) => name === step.name)?.extracted
      return extracted === undefined ? own : { ...own, values: extracted }
    })
    return { ...part, spec: { ...part.spec, steps } }
  }

  async #tearDown(parts: readonly Part[], readSummary?: ReadSummary): Promise<Text[]> {
    const errors: Text[] = []
    for (const part of parts) {
      try {
        await this.#execute(part, 'teardown', readSummary)
      } catch (error) {
        // If the run has never begun, there is no result to hold this, and the command line shows no notices yet.
        if (this.#options.listener === undefined) warningPrinter()(errorReason(error))
        else this.#warn(errorReason(error))
        errors.push(errorReason(error))
      }
    }
    return errors
  }

  async #execute(
    part: Part,
    stage: Stage,
    readSummary?: ReadSummary,
  ): Promise<{ results: readonly TryStep[]; values?: StepSpec['values'] }> {
    const { spec, scenario } = part
    const steps = spec.steps.flatMap(({ once, ...step }) => (once === stage ? [step] : []))
    if (steps.length === 0) return { results: [] }
    const { stepOrder: _, flow: __, auth, ...task } = spec
    // Only the whole task shows that `auth` waits for a value of users, which never comes here.
    const sendsAuth = awaitingOfAuth(spec).sendings.some((one, i) => one !== 'never' && spec.steps[i]!.once === stage)
    const types = Object.fromEntries(typeNamesUsed(spec).map((name) => [name, null]))
    const known = { setupValues: stage === 'setup' ? types : setupValues(spec) }
    const {
      secrets,
      passedOn: values,
      shared,
      ...result
    } = await this.#send(
      { ...task, ...(auth && sendsAuth && { auth }), steps: withSharedValues(steps, part.shared.entries), ...known },
      part,
      stage,
      readSummary,
    )
    if (shared !== undefined) part.shared.entries = shared
    const results = (result.steps ?? []).map((step) => withThrownPath(step, { steps }, stepNamesOf(spec)))
    const scrub = scrubberFor(() => secrets)
    this.#options.listener?.({ stage, scenario, result: { ...result, steps: results.map(withoutTypes) }, scrub })
    part.logs[stage] = keptLogOf(results, spec, secrets)
    part.metrics[stage] = recordedIn(results, spec, secrets)
    for (const failed of results.filter(({ ok }) => !ok)) {
      const name = scenario === undefined ? failed.name : `${failed.name} (${scenario})`
      const reason = mapText(reasonFor(failed), scrubberOf(spec, undefined, secrets))
      const text = msg(`step.${stage}Failed`, { name, reason })
      if (steps.find((step) => step.name === failed.name)?.onFailure !== 'continue')
        throw new AppError('cannot-start', text)
      part.tolerated[stage] ??= text
    }
    return { results, values }
  }

  async #send(spec: Workload, part: Part, stage: Stage, readSummary?: ReadSummary): Promise<ExecutedOnce> {
    const { runId, seed, scenario = null } = part
    const { entry, listener, requestLog, inspection } = this.#options
    const allowedHosts = await this.#allowedHosts()
    const maxRate = this.#options.limits?.maxRate
    const log = requestLog?.target({ run: runId, scenario, stage })
    if (entry === undefined || !hasStepCode(spec))
      return (await import('../../engine/try/try-once.ts')).executeOnce(spec, allowedHosts, seed, {
        logTo: log,
        maxRate,
      })
    const { onceInProcess } = await import('../../engine/process/node-once.ts')
    const given = {
      seed,
      maxRate,
      requestLog: log?.settings,
      summary: await readSummary?.(),
      printsLog: listener === undefined,
    }
    return onceInProcess(entry, { spec, allowedHosts, stage: given }, { onRequests: log?.write, inspection })
  }
}

function withValuesOf(parts: readonly Part[], task: TaskSpec): TaskSpec {
  return mapScenariosOrTask(task, (written, name) => {
    const part = parts.find(({ scenario = '' }) => scenario === name)
    if (part === undefined) return written
    const { spec, shared } = part
    return { ...written, steps: hasStepCode(spec) ? withSharedValues(spec.steps, shared.entries) : spec.steps }
  })
}

/** The types of its values are only passed on to the run, and not shown. */
function withoutTypes(step: TryStep): TryStep {
  const values = Object.entries(step.extracted).filter(([name]) => valueNameOf(name) === name)
  return { ...step, extracted: Object.fromEntries(values) }
}

/** The values of a setup were not known yet when its code logged them, so they are masked only now. */
function keptLogOf(results: readonly TryStep[], spec: Workload, secrets: readonly string[]): WithLog {
  const { certain } = secretsOfSetup(results.map(({ extracted }) => extracted))
  const kept = new LogBuffer(scrubberOf(spec, undefined, [...secrets, ...certain]))
  for (const { level, text } of results.flatMap(({ code }) => code?.log ?? []))
    if (level !== 'debug') kept.add(level, text)
  return kept.drain()
}

function recordedIn(results: readonly TryStep[], spec: Workload, secrets: readonly string[]): MetricTally[] {
  const values = results.flatMap(({ recorded = [] }) => recorded)
  if (values.length === 0) return []
  const [written, scrub] = [ownMetricsOf(spec).map(({ name }) => name), scrubberOf(spec, undefined, secrets)]
  const totals = new MetricTotals()
  for (const { value, ...metric } of values) {
    const computed = !written.includes(metric.name) && { name: scrub(metric.name), isComputed: true as const }
    totals.record({ ...kindOfMetric(metric), ...computed }, value, 0)
  }
  return totals.encoded().metrics ?? []
}

function logOf(parts: readonly Part[], stage: Stage): WithLog {
  return mergeLogs(parts.map(({ logs }) => logs[stage] ?? {}))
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
