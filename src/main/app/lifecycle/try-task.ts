import type { TryListener, TryResult, TryStep } from '../../../shared/contract/try-event.ts'
import { messageOfField, type Text } from '../../../shared/messages/message.ts'
import { MASK, maskHeader, maskNamed, maskResponseBody, maskUrl } from '../../../shared/task/masking.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { hasStepCode } from '../../../shared/task/code.ts'
import { hasScript, iterationSpec } from '../../../shared/task/steps/steps.ts'
import { stepNamesOf, withThrownPath } from '../../../shared/contract/thrown-paths.ts'
import {
  scrubberOf,
  scrubberOfScript,
  scrubberOfValues,
  secretStepValues,
  stepWithoutSecrets,
  type Scrub,
} from '../../engine/request/scrubber.ts'
import { isJwt, loginValues, namesLogin, tokensIn, tokensInHead } from '../../../shared/task/secrets/issued-tokens.ts'
import { maskLog } from '../../engine/measure/mask-log.ts'
import type { Inspection } from '../../engine/process/node-once.ts'
import { tryOnce } from '../../engine/try/try-once.ts'
import { inScriptProcess, type ScriptProcessOptions } from '../../task-files/scripts/script-process.ts'
import { ScriptLifecycle } from './script-lifecycle.ts'
import { FAILED_REQUESTS } from '../../../shared/task/thresholds/k6-metrics.ts'
import type { LifecycleResults } from '../../engine/script/call-script.ts'
import { StepLifecycle, type PassedValues } from './step-lifecycle.ts'
import { scrubbedEvent } from '../../engine/try/scrubbed-event.ts'
import { tryNotes } from '../../../shared/contract/try-notes.ts'
import type { PreparedTask } from '../../../shared/task/running/prepared-task.ts'
import { giversFirst } from '../../../shared/task/steps/with-others.ts'
import type { TriedItems } from '../../engine/try/tried-queues.ts'
import { withSharedValues } from '../../../shared/task/values/shared-values.ts'
import type { Workload } from '../../../shared/task/workload.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'

/** What the events do not say about a setup, an iteration or a teardown. */
export interface TriedPart extends Pick<
  TryResult,
  'lane' | 'ok' | 'visits' | 'stoppedAfter' | 'emptyQueue' | 'unreached'
> {
  stage: 'setup' | 'iteration' | 'teardown'
}

/** What tried scenarios leave for the next ones: the shared values, and what the queues hold. It is changed in place. */
export interface LeftByTries extends PassedValues {
  items: TriedItems
}

export interface TryOptions {
  /** Entry of the process that executes scripts and code. */
  entry: URL
  allowedHosts: readonly string[]
  /** Do not mask the tokens that steps extract. The secrets of the task itself are always masked. */
  showsTokens: boolean
  listener: TryListener
  /** Without a script: gets the result of the setup, of each iteration and of the teardown. */
  onResult?: (result: TriedPart) => void
  warn: (text: Text) => void
  onLog?: ScriptProcessOptions['onLog']
  /** Time limit for an iteration of a script. */
  limitMs?: number
  left?: LeftByTries
  /** For code in steps. Each stage waits for the debugger. */
  inspection?: Inspection | undefined
  beforeTeardown?: () => Promise<void>
}

const RUN_ID = 'try'
/** The default `maxDuration` of k6. */
const ITERATION_LIMIT_MS = 600_000

/**
 * Executes the setup of a task, one iteration of each scenario, and the teardown. Resolves with whether all of it has
 * passed. Throws AppError if the setup fails.
 */
export async function tryTask({ spec: task }: PreparedTask, options: TryOptions): Promise<boolean> {
  // Loaded only now, because the parser of HTML would slow down the start of the app.
  const withPage = (await import('../../engine/try/tried-page.ts')).pageReader(options.showsTokens)
  const listener = withoutSecrets(task, { ...options, listener: (event) => options.listener(withPage(event)) })
  const allowedHosts = async (): Promise<readonly string[]> => options.allowedHosts
  const { left = { items: [], entries: [] } } = options
  const steps = new StepLifecycle(allowedHosts, options.warn, {
    shared: left,
    entry: options.entry,
    inspection: options.inspection,
    listener: ({ stage, scenario, result, scrub }) => {
      listener({ type: 'stage', stage, scenario })
      showSteps(
        (result.steps ?? []).map((step) => stepWithoutSecrets(step, scrub)),
        { ...options, listener },
      )
      options.onResult?.({ stage, lane: result.lane, ok: result.ok })
    },
  })
  const scripts = new ScriptLifecycle({ entry: options.entry, allowedHosts, listener, onLog: options.onLog })
  const ready = await scripts.setUp(await steps.setUp(task, RUN_ID), RUN_ID)
  const passed: boolean[] = []
  try {
    for (const { name, spec } of giversFirst(workloadsIn(ready))) {
      listener({ type: 'stage', stage: 'iteration', scenario: name || undefined })
      passed.push(await tryIteration(spec, { ...options, listener }, left))
    }
    await options.beforeTeardown?.()
  } finally {
    passed.push((await steps.tearDown(RUN_ID)).length === 0, (await scripts.tearDown(RUN_ID)).error === null)
  }
  for (const text of steps.toleratedFailures(RUN_ID)) options.warn(text)
  return passed.every(Boolean)
}

async function tryIteration(spec: Workload, options: TryOptions, left: LeftByTries): Promise<boolean> {
  const { entry, allowedHosts, listener, onLog, limitMs = ITERATION_LIMIT_MS } = options
  if (!hasScript(spec)) return tryRequests(spec, options, left)
  // Stricter than a run, which leaves it to the script to judge a refused WebSocket.
  let requestsPassed = true
  const watch: TryListener = (event) => {
    if (event.type === 'request') requestsPassed &&= event.step.ok
    listener(event)
  }
  const { end } = await inScriptProcess(
    entry,
    { type: 'call', spec, name: null, allowedHosts, isWatched: true },
    'called',
    { limitMs, onLog, listener: watch },
  )
  const message = end?.abort ?? end?.error ?? end?.results.failure
  if (message !== undefined) listener({ type: 'error', message })
  return requestsPassed && message === undefined && (end === null || !hasFailures(end.results))
}

/** Whether the engine has counted a failed check or request, each of which fails the iteration of a script. */
function hasFailures({ checks, requests }: LifecycleResults): boolean {
  return checks.some(({ failed }) => failed > 0) || (requests?.counts[FAILED_REQUESTS] ?? 0) > 0
}

async function tryRequests(task: Workload, options: TryOptions, left: LeftByTries): Promise<boolean> {
  const { entry, allowedHosts, listener, onResult, inspection } = options
  const spec = task.steps ? { ...task, steps: withSharedValues(task.steps, left.entries) } : task
  const executed = iterationSpec(spec)
  const { items, shared, ...result } = hasStepCode(executed)
    ? await (
        await import('../../engine/process/node-once.ts')
      ).onceInProcess(entry, { spec, allowedHosts, items: left.items }, { inspection })
    : await tryOnce(spec, allowedHosts, left.items)
  left.items = items ?? left.items
  left.entries = shared ?? left.entries
  const { method, url } = result.sent ?? spec.request
  const steps = result.steps ?? [{ ...result, name: '', method, url: maskUrl(url), extracted: {} }]
  showSteps(
    steps.map((step) => withThrownPath(step, executed, stepNamesOf(spec))),
    options,
  )
  for (const message of tryNotes(result)) listener({ type: 'note', message })
  if (result.error !== null && result.error.message !== steps.at(-1)?.error?.message)
    listener({ type: 'error', message: messageOfField(result.error, 'message') })
  onResult?.({ ...result, stage: 'iteration' })
  return result.ok
}

function showSteps(steps: readonly TryStep[], { listener, showsTokens }: TryOptions): void {
  for (const [i, step] of (showsTokens ? steps : withoutTokensOfCode(steps)).entries()) {
    const { iteration } = step
    if (iteration !== undefined && iteration !== steps[i - 1]?.iteration)
      listener({ type: 'stage', stage: 'iteration', iteration })
    listener({ type: 'request', step })
  }
}

function withoutTokensOfCode(steps: readonly TryStep[]): TryStep[] {
  const scrub = scrubberOfValues(tokensOfCode(steps))
  return steps.map((step) => {
    if (step.code === undefined) return step
    const log = step.code.log.map((line) => ({ ...line, text: maskLog(line.text) }))
    return stepWithoutSecrets({ ...step, code: { ...step.code, log } }, scrub)
  })
}

/** Which values of code are tokens shows only now: in their names, in the fields they came from, or in later headers. */
function tokensOfCode(steps: readonly TryStep[]): string[] {
  const headers = steps.flatMap(({ sent }) => sent?.headers ?? [])
  const credentials = headers.flatMap(([name, value]) => (maskHeader(name, '') === MASK ? [value] : []))
  return steps.flatMap(({ code, extracted, body }) => {
    if (code === undefined) return []
    const shownBody = maskResponseBody(body)
    const isToken = ([name, value]: [string, string]): boolean =>
      maskNamed(name, '') === MASK ||
      (body.includes(value) && !shownBody.includes(value)) ||
      // The responses to the requests of code are not kept.
      (code.requests.length > 0 && tokensIn(JSON.stringify({ [name]: value }), true).length > 0) ||
      credentials.some((text) => text.includes(value))
    return Object.entries(extracted)
      .filter(isToken)
      .map(([, value]) => value)
  })
}

/** The secrets that the response of a step has given. */
function tokensOfStep({ name, url, head, body, extracted }: TryStep, specs: readonly Workload[]): string[] {
  const written = specs.flatMap(({ steps = [] }) => steps).find((step) => step.name === name)
  const ofLogin =
    written === undefined ? (namesLogin(`${name} ${URL.parse(url)?.pathname}`) ? [] : null) : loginValues(written)
  const values = (names: Iterable<string>): string[] => [...names].flatMap((one) => extracted[one] ?? [])
  return [
    ...specs.flatMap((spec) => values(secretStepValues(spec))),
    ...Object.values(extracted).filter(isJwt),
    ...values(ofLogin ?? []).flatMap((value) => tokensIn(value, true)),
    ...(/^\s*[[{]/.test(body) || ofLogin !== null ? tokensIn(body, ofLogin !== null) : []),
    ...(ofLogin === null ? [] : tokensInHead(head)),
  ]
}

/** Returns a listener that masks the secrets of the task, and the tokens that it has got so far. */
function withoutSecrets(task: TaskSpec, { listener, showsTokens }: TryOptions): TryListener {
  const specs = workloadsIn(task).map(({ spec }) => spec)
  const scrubbers = specs.map((spec) => (hasScript(spec) ? scrubberOfScript(spec.script) : scrubberOf(spec)))
  const scrub: Scrub = (text, isCut) => scrubbers.reduce((clean, next) => next(clean, isCut), text)
  return (event) => {
    const found = event.type === 'request' && !showsTokens ? tokensOfStep(event.step, specs) : []
    if (found.length > 0) scrubbers.push(scrubberOfValues(found))
    listener(scrubbedEvent(event, scrub))
  }
}
