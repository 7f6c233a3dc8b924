import { limitsOf } from '../../../shared/task/steps/rate-limits.ts'
import { isRpcCall } from '../../../shared/task/expressions/json-rpc.ts'
import { AppError, type Problem } from '../../../shared/errors.ts'
import { checksOf } from '../../../shared/task/expressions/check.ts'
import { codeOfStep, flowCode, hasStepCode } from '../../../shared/task/code.ts'
import { habitsIn } from '../../../shared/task/code/habits.ts'
import { WHOLE_BODY_BYTES } from '../measure/unread-body.ts'
import { valuesOfAuth, fieldsUsed } from '../../../shared/task/values/used-values.ts'
import { findHeader } from '../../../shared/task/request/header-name.ts'
import { maskUrl } from '../../../shared/task/masking.ts'
import { lastingValues, stepTasks } from '../../../shared/task/steps/steps.ts'
import type { EmbeddedSpec, StepSpec } from '../../../shared/task/task.ts'
import { changingValues, placeNameOf, writtenValueAt } from '../../../shared/task/values/changing-values.ts'
import type { WrittenValue } from '../../../shared/task/values/changing-values.ts'
import { variablesNamed, variablesUsed, typeNamesUsed } from '../../../shared/task/values/template-problems.ts'
import { JsonReader } from '../json/json-reader.ts'
import { Checks } from '../measure/checks.ts'
import { loginValues } from '../../../shared/task/secrets/issued-tokens.ts'
import { compileRequest } from '../request/compile-request.ts'
import { DrawnRow, withDrawn } from '../request/drawn-values.ts'
import { seededRandom } from '../request/random-values.ts'
import { secretDrawnValues, secretsOfValues, secretStepValues } from '../request/scrubber.ts'
import { constantText, nameAmongValues, type ValueSources, type StepValues } from '../request/variables.ts'
import type { CompiledRequest } from '../transport/common/compiled-request.ts'
import { compilePattern, type Pattern } from '../transport/common/pattern.ts'
import { SEARCHED_BODY_BYTES } from '../transport/common/response-collector.ts'
import { compileExtractors, type Extractor } from './extraction/extractor.ts'
import { compilePause, type ValueNames } from './flow/flow-actions.ts'
import { chosen, type Pause } from './flow/flow-instructions.ts'
import { awaitedParts, compileVariants } from './state/optional-parts.ts'
import type { AwaitedParts, OptionalPart, RequestVariant } from './state/optional-parts.ts'
import {
  compilePacing,
  compileSkippedPauses,
  type Pacing,
  type SkippedPauses,
  compileSkippedTurns,
  type SkippedTurns,
} from './flow/iteration-pauses.ts'
import { FlowProgram } from './flow/flow-program.ts'
import type { Flight } from './state/flight.ts'
import type { Iteration } from './state/iteration.ts'
import type { Stop } from './state/parallel-steps.ts'
import { MAX_AT_ONCE } from '../../../shared/task/running/connection-scope.ts'
import { Relogin } from './relogin.ts'
import { Retries } from './retries.ts'
import { drawsByUser, UserDraws } from './state/user-draws.ts'
import { DRAWN } from '../../../shared/task/expressions/template-text.ts'
import type { Kept } from './state/virtual-user.ts'
import type { IterationValues } from './flow/conditions.ts'
import { extractedNames, valuesNeeded } from '../../../shared/task/values/expression-variables.ts'
import { valueNameOf, typeNameOf } from '../../../shared/task/expressions/value-types.ts'
import type { LeaveSteps } from './state/leaving-users.ts'
import { SEARCH_TAG } from '../../../shared/task/workload/task-load.ts'
import { valueLayout, type ValueLayout } from './state/user-values.ts'
import { isField, fieldOwner } from '../../../shared/task/expressions/field-names.ts'
import { assignedValues } from '../../../shared/task/steps/flow.ts'
import { followedValue } from '../../../shared/task/steps/followed-links.ts'
import { keepsUsers } from '../../../shared/task/users/user-rows.ts'
import { runServerOf, withServer } from '../../../shared/task/request/run-server.ts'
import { compileRunServer, NO_SERVER, type RunServer } from './targets/step-links.ts'
import type { Workload, StepsWorkload } from '../../../shared/task/workload.ts'

/** The steps of a task, compiled once per thread. */
export interface CompiledSteps {
  /** Those of the task, then the parts of its flow that have code. */
  steps: CompiledStep[]
  /** Names of the extracted values, each once; iterations store the values by index. */
  names: string[]
  /** Each iteration keeps cookies. */
  cookies: boolean
  /** Files of pages are cached. */
  cachesFiles: boolean
  kept: Kept
  layout: ValueLayout
  /** Some steps follow redirects, with the cookies set on the way. */
  follow: boolean
  /** Limit of a collected body, bytes. */
  maxBodyBytes: number
  /** The first step of an iteration that has just begun, or the first group of parallel steps, see `FlowProgram`. */
  first(iteration: Iteration): number
  /** Returns the next step, or −1 after the last step. */
  next(iteration: Iteration): number
  /** Whether another step can follow this one. */
  mayContinue(step: number): boolean
  /** Only for a task with a flow, which then determines the steps. */
  program?: FlowProgram
  /** To be called before the checks and extractions of a response. */
  enter?: IterationValues['enter']
  /** The data files and the drawn values. */
  rows: IterationValues['data']
  /** Only in a task with code. */
  values?: IterationValues | undefined
  pacing?: Pacing | undefined
  skippedPauses?: SkippedPauses | undefined
  skippedTurns?: SkippedTurns | undefined
  relogin?: Relogin | undefined
  leave?: LeaveSteps | undefined
}

export interface CompiledStep {
  name: string
  /** Code of the flow. Its request is never sent, and only gives its settings to those that the code sends. */
  isCode?: true
  request: CompiledRequest
  /** The request as binary text, if it is always the same. */
  text: string
  /** The host name in the step's own Host header, if it has one. */
  hostHeader?: string | undefined
  /** Only for a step whose `auth` or headers wait for values: its request as long as some are missing. */
  variantFor?: ReturnType<typeof compileVariants>
  checks: Checks
  /** What to extract from the response, and the index at which each value is stored. */
  extracts: { extractor: Extractor; place: number }[]
  /** Indexes of the extracted values that the request uses. */
  needs: number[]
  /** Those that its `auth` and headers wait for. */
  awaits: number[]
  /** The index of the value with which its path begins, if that may name another server. */
  link?: number | undefined
  movedServers?: StepSpec['servers']
  /** Only if its host or port comes from a value of the run. `request` then has no real server. */
  server?: RunServer | undefined
  /** A check or an extraction needs more than the status. */
  readsResponse: boolean
  /** A check or an extraction needs the body. */
  readsBody: boolean
  /** What a failure of the step does to its iteration. */
  stopsIteration: Stop | 'if-missing'
  failsIteration: boolean
  followsRedirects: boolean
  /** Files that are loaded with the page; null: none. */
  embedded: EmbeddedFiles | null
  /** For error samples, with secrets masked. */
  url: string
  /** Indexes of the extracted values that error samples must not show. */
  secrets: readonly number[]
  /** Null unless it is a login: the indexes of its other values that are secret if they look like a token. */
  login: readonly number[] | null
  /** The same for the values of `draw`, if any is secret. */
  drawnSecrets?: ((flight: Flight) => string[]) | undefined
  /** The rate limits at which the user waits before it. */
  limits?: readonly string[] | undefined
  retries?: Retries | undefined
  isCleanup?: boolean
  /** Think time after the step in iteration n, ms. */
  thinkMs(n: number): number
  /** Only for a think time with variables. Must be called before `thinkMs`. */
  readPause?: Pause['read']
}

/** Which files a step loads with its page, and how. */
export interface EmbeddedFiles {
  wants: (url: string) => boolean
  /** How many are requested at the same time. */
  parallel: number
  ignoresFailures: boolean
  cache: EmbeddedSpec['cache']
  /** Ask for each cached file whether it has changed. */
  revalidates: boolean
}

export interface StepSources extends Partial<
  Pick<ValueSources, 'seed' | 'data' | 'token' | 'seedNumber' | 'uuid' | 'now'>
> {
  /** Returns the due time of the current iteration, ms since 1970. Dates in `draw` are relative to it. */
  startedAt?: (flight?: Flight) => number
  enter?: IterationValues['enter']
  entered?: IterationValues['entered']
  /** For Try once: the steps with `once: refresh` follow the first login. */
  triesRefresh?: boolean
}

/**
 * The spec must come from parseTaskSpec and have steps. Throws AppError `bad-input` with all problems of the first
 * invalid step.
 * @param present returns an extracted value of the iteration whose request is being built, by its index.
 */
export function compileSteps(
  spec: StepsWorkload,
  sources: StepSources,
  present: (place: number) => string,
): CompiledSteps {
  const { setupValues = {} } = spec
  const extracted = [...Object.keys(setupValues), ...extractedNames(spec)]
  const fields = fieldsUsed(spec).filter((name) => extracted.includes(fieldOwner(name)))
  const changing = changingValues(spec)
  const ofChanging = changing.map(placeNameOf).flatMap((name) => [name, typeNameOf(name)])
  const names = [...new Set([...extracted, ...fields, ...typeNamesUsed(spec), ...ofChanging])]
  const placeOf = (name: string): number => names.indexOf(name)
  const values = iterationValues(spec, sources, names, present)
  const awaited = awaitedParts(spec)
  const steps = withFlowCode(compileEachStep(spec, sources, placeOf, values, awaited), spec)
  const cookies = spec.cookies !== false
  const stepsOf = (kind: StepSpec['once']): number[] => spec.steps.flatMap(({ once }, i) => (once === kind ? i : []))
  const [ofUser, ofRefresh, ofLeaving] = [stepsOf('user'), stepsOf('refresh'), stepsOf('leave')]
  const drawn = values.data.get(DRAWN)
  const keepsCookies = (spec.cookies ?? (ofUser.length > 0 ? 'user' : true)) === 'user'
  const order = orderOf(spec, values, placeOf)
  const hasCode = hasStepCode(spec)
  const readsBodies = steps.some(
    ({ extracts, embedded }) => embedded !== null || extracts.some(({ extractor }) => extractor.readsBody),
  )
  return {
    steps,
    names,
    enter: sources.enter,
    rows: values.data,
    values: hasCode ? { ...sources, ...values } : undefined,
    cookies,
    cachesFiles: steps.some(({ embedded }) => embedded?.cache !== undefined),
    kept: {
      login: keepsUsers(spec.load),
      cookies: keepsCookies,
      files: steps.some(({ embedded }) => embedded?.cache === 'user'),
      ...keptValues(spec, names, awaited.kept),
    },
    layout: valueLayout(names, { ...setupValues, ...valuesOfSetup(changing, setupValues) }),
    follow: spec.transport.follow,
    maxBodyBytes: Math.max(
      hasCode ? WHOLE_BODY_BYTES : readsBodies ? SEARCHED_BODY_BYTES : 0,
      ...steps.map(({ checks }) => checks.maxBodyBytes),
    ),
    pacing: spec.pacing === undefined ? undefined : compilePacing(spec.pacing, sources.seed ?? 0),
    relogin:
      spec.relogin === undefined || ofUser.length === 0
        ? undefined
        : new Relogin(spec.relogin, spec.steps, drawn instanceof UserDraws ? drawn : undefined),
    skippedPauses: compileSkippedPauses(spec, steps, order),
    skippedTurns: compileSkippedTurns(spec, steps, order),
    // A capacity search needs its users again at the next level.
    leave: ofLeaving.length === 0 ? undefined : { steps: ofLeaving, keepsUnused: SEARCH_TAG in spec.tags },
    ...afterFirst(
      sources.triesRefresh === true ? [...ofUser, ...ofRefresh] : ofUser,
      keepsCookies || ofLeaving.length + ofRefresh.length > 0,
      order,
    ),
  }
}

/** For a teardown without code: what the code of the setup has made of `vars` and `env`. */
function valuesOfSetup(
  changing: readonly WrittenValue[],
  values: Record<string, string | null>,
): Record<string, string | null> {
  return Object.fromEntries(
    changing.flatMap((one) => [
      [placeNameOf(one), values[one.name] ?? null],
      [typeNameOf(placeNameOf(one)), values[typeNameOf(one.name)] ?? null],
    ]),
  )
}

/** @param awaited see `AwaitedParts.kept`. */
function keptValues(
  spec: StepsWorkload,
  names: readonly string[],
  awaited: readonly string[],
): Omit<Kept, 'login' | 'cookies' | 'files'> {
  const lasting =
    hasStepCode(spec) && habitsIn(spec)().keepsVariables ? names : [...assignedValues(spec.flow), ...awaited]
  const among = (list: readonly string[]): boolean[] =>
    names.map((name) => list.includes(fieldOwner(valueNameOf(name))))
  const [values, atLogin] = [among(lastingValues(spec.steps)), among(keepsUsers(spec.load) ? lasting : [])]
  return { values, atLogin, inIterations: values.map((isOfLogin, place) => isOfLogin || atLogin[place]!) }
}

function iterationValues(
  spec: StepsWorkload,
  { seed = 0, data = new Map(), startedAt, enter, entered }: StepSources,
  stepNames: readonly string[],
  present: (place: number) => string,
): IterationValues & { step: StepValues } {
  const { vars = {}, env = {} } = spec
  const step: StepValues = (name) => {
    const place = stepNames.indexOf(name)
    return () => present(place)
  }
  const values = {
    ...withDrawn(spec, { vars, env, seed, data, ...(startedAt && { now: startedAt }) }),
    step,
    stepNames,
    changing: new Set(stepNames.filter((name) => writtenValueAt(name) !== null)),
    enter,
  }
  const row = values.data.get(DRAWN)
  if (!(row instanceof DrawnRow) || !drawsByUser(spec) || entered === undefined || startedAt === undefined)
    return values
  return {
    ...values,
    data: new Map([...values.data, [DRAWN, new UserDraws(spec, row, { present: entered, startedAt })]]),
  }
}

function compileDrawnSecrets(spec: Workload, { data, enter }: IterationValues): CompiledStep['drawnSecrets'] {
  const rows = data.get(DRAWN)
  const places = secretDrawnValues(spec).map((name) => rows?.columns.indexOf(name) ?? -1)
  if (rows === undefined || places.length === 0) return undefined
  return (flight) => {
    enter?.(flight)
    const row = rows.row(flight.n)
    return secretsOfValues(places.map((place) => row[place]))
  }
}

/** @param placeOf returns the index at which an iteration stores the extracted value with this name. */
function compileEachStep(
  spec: StepsWorkload,
  { seed = 0, ...others }: StepSources,
  placeOf: (name: string) => number,
  values: IterationValues & { step: StepValues },
  awaited: AwaitedParts,
): CompiledStep[] {
  const secrets = [...secretStepValues(spec)].map(placeOf)
  const drawnSecrets = compileDrawnSecrets(spec, values)
  const withAuth = awaited.auth
  const tasks = stepTasks(spec).map(withoutRunServer)
  const authNeeds = valuesOfAuth(spec.auth).map(placeOf)
  const sources = { ...others, data: values.data, changing: values.changing }
  return spec.steps.map((step, i): CompiledStep => {
    const { auth: _auth, ...anonymous } = tasks[i]!
    const task = withAuth[i] === 'never' && step.auth === undefined ? anonymous : tasks[i]!
    const own = seed ^ Math.imul(i, 0x85ebca6b)
    const json = new JsonReader()
    const optional = awaited.optionalIn(i, placeOf)
    const needed = [
      ...valuesSent(step, optional),
      ...valuesNeeded({ steps: [step], checks: spec.checks }),
      ...changingValuesOf(step, task, values),
    ]
    const compile = (leftOut: readonly (string | null)[]): RequestVariant => {
      const from = leftOut.includes(null) ? anonymous : task
      const request = compileRequest(from, { ...sources, seed: own, step: values.step }, leftOut)
      return { request, text: request.wire.toString('latin1') }
    }
    const { request, text, checks, extractors, embedded } = inStep(i, () => ({
      ...compile([]),
      checks: new Checks(checksOf(task), json, values, isRpcCall(task.request, spec)),
      extractors: compileExtractors(step.extract ?? {}, 'extract', json, own, values),
      embedded: embeddedFilesOf(step),
    }))
    return {
      name: step.name,
      request,
      text,
      hostHeader: hostHeaderOf(task),
      variantFor: compileVariants(optional, compile),
      checks,
      extracts: extractors.map((extractor) => ({ extractor, place: placeOf(extractor.name) })),
      needs: [...needed.map(placeOf), ...(withAuth[i] === 'always' ? authNeeds : [])],
      awaits: optional.flatMap(({ needs }) => needs),
      ...serversOf(step, task, { ...others, ...values, seed: own ^ 0x27d4eb2f }, placeOf),
      limits: step.rateLimit === undefined ? undefined : limitsOf(step),
      isCleanup: step.cleanup === true,
      retries: step.retry && new Retries(step.retry, own ^ 0x165667b1),
      ...partsRead(checks, extractors, embedded, codeOfStep(spec, i, 'after').length > 0),
      embedded,
      ...afterFailure(step),
      followsRedirects: task.transport.follow,
      url: maskUrl(step.request.url),
      ...secretPlaces(step, secrets, placeOf),
      drawnSecrets,
      ...pauseOf(step, own ^ 0x7f4a7c15, { values, placeOf }),
    }
  })
}

function secretPlaces(
  step: StepSpec,
  secrets: readonly number[],
  placeOf: (name: string) => number,
): Pick<CompiledStep, 'secrets' | 'login'> {
  const ofLogin = loginValues(step)?.map(placeOf)
  return { secrets, login: ofLogin?.filter((place) => !secrets.includes(place)) ?? null }
}

function withoutRunServer(task: Workload): Workload {
  const { url } = task.request
  return runServerOf(url) === null ? task : { ...task, request: { ...task.request, url: withServer(url, NO_SERVER) } }
}

function serversOf(
  { request, servers }: StepSpec,
  task: Workload,
  sources: ValueSources,
  placeOf: (name: string) => number,
): Pick<CompiledStep, 'link' | 'movedServers' | 'server'> {
  const [name, written] = [followedValue(request.url), runServerOf(request.url)]
  return {
    link: name === undefined ? undefined : placeOf(name),
    movedServers: servers,
    server: written === null ? undefined : compileRunServer(written, task, sources, servers),
  }
}

const STOPS: Record<NonNullable<StepSpec['onFailure']>, CompiledStep['stopsIteration']> = {
  stop: true,
  'next-iteration': 'at-once',
  'stop-user': 'user',
  'stop-if-missing': 'if-missing',
  'fail-at-end': false,
  continue: false,
}

function afterFailure({
  onFailure = 'stop',
}: Pick<StepSpec, 'onFailure'>): Pick<CompiledStep, 'stopsIteration' | 'failsIteration'> {
  return { stopsIteration: STOPS[onFailure], failsIteration: onFailure !== 'continue' }
}

function withFlowCode(steps: readonly CompiledStep[], spec: Workload): CompiledStep[] {
  const like: CompiledStep = {
    ...steps[0]!,
    isCode: true,
    extracts: [],
    embedded: null,
    hostHeader: undefined,
    link: undefined,
    limits: undefined,
    retries: undefined,
    server: undefined,
    thinkMs: () => 0,
  }
  return [...steps, ...flowCode(spec).map((action) => ({ ...like, name: action.name, ...afterFailure(action) }))]
}

function partsRead(
  checks: Checks,
  extractors: readonly Extractor[],
  embedded: EmbeddedFiles | null,
  hasCodeAfter: boolean,
): Pick<CompiledStep, 'readsResponse' | 'readsBody'> {
  return {
    readsResponse: checks.needsContent || extractors.length > 0 || embedded !== null,
    readsBody: hasCodeAfter || checks.readsBody || extractors.some(({ readsBody }) => readsBody) || embedded !== null,
  }
}

/** A field that is sent as JSON may be null. It then has a type, but no value. */
function valuesSent(step: StepSpec, waiting: readonly OptionalPart[]): string[] {
  const headers = Object.entries(step.request.headers).filter(([name]) => waiting.every((one) => one.header !== name))
  return variablesUsed({ ...step, request: { ...step.request, headers: Object.fromEntries(headers) } }).flatMap((one) =>
    one.kind !== 'step' ? [] : [one.json && isField(one.name) ? typeNameOf(one.name) : one.name],
  )
}

function changingValuesOf(step: StepSpec, { request, auth, checks }: Workload, values: ValueSources): string[] {
  if (step.postman !== undefined) return []
  const named = variablesNamed({ request, steps: [step], checks, ...(auth && { auth }) })
  return named.flatMap((one) => (one.kind === 'step' ? [] : (nameAmongValues(one, values) ?? [])))
}

type Order = Pick<CompiledSteps, 'first' | 'next' | 'mayContinue' | 'program'>

/** Each virtual user first executes `steps`, once. If one stops the iteration, the next iteration repeats them. */
function afterFirst(steps: readonly number[], keepsCookies: boolean, order: Order): Order {
  const { first, next, mayContinue } = order
  const begin = (iteration: Iteration): number => {
    const step = steps[iteration.prepared]
    if (step !== undefined && !iteration.user.isPrepared) return step
    iteration.user.isPrepared = true
    return first(iteration)
  }
  return {
    ...order,
    first: begin,
    next(iteration) {
      if (iteration.user.isPrepared) return next(iteration)
      iteration.prepared++
      return begin(iteration)
    },
    mayContinue: (step) => keepsCookies || steps.includes(step) || mayContinue(step),
  }
}

/** @param placeOf index of an extracted value. */
function orderOf(
  { steps, stepOrder, flow }: StepsWorkload,
  values: IterationValues,
  placeOf: (name: string) => number,
): Order {
  const { seed } = values
  if (flow !== undefined) {
    const program = new FlowProgram(
      flow,
      seed,
      steps.map(({ name }) => name),
      placeOf,
      values,
    )
    return {
      program,
      first: (iteration) => program.first(iteration),
      next: (iteration) => program.next(iteration),
      mayContinue: () => true,
    }
  }
  if (stepOrder !== 'weighted') return inSequence(steps.flatMap(({ once }, i) => (once === undefined ? [i] : [])))
  let sum = 0
  const ends = steps.map(({ weight = 1, once }) => (sum += once === undefined ? weight : 0))
  return {
    first: ({ n }) => chosen(ends, seededRandom(seed ^ 0x2545f491, n)),
    next: () => -1,
    mayContinue: () => false,
  }
}

/** Each iteration executes these steps, one after the other. */
export function inSequence(steps: readonly number[]): Order {
  const after = (step: number): number => steps[steps.indexOf(step) + 1] ?? -1
  return { first: () => steps[0]!, next: ({ step }) => after(step), mayContinue: (step) => after(step) >= 0 }
}

function hostHeaderOf(task: Workload): string | undefined {
  const written = findHeader(Object.entries(task.request.headers), 'host')
  return written === undefined ? undefined : constantText(String(written), task)?.replace(/:\d+$/, '').toLowerCase()
}

function embeddedFilesOf({ embedded }: StepSpec): EmbeddedFiles | null {
  if (embedded === undefined) return null
  const {
    match,
    exclude,
    parallel = MAX_AT_ONCE,
    onFailure,
    cache,
    revalidate,
  }: EmbeddedSpec = embedded === true ? {} : embedded
  const whole = (source: string | undefined, field: string): Pattern | null =>
    source === undefined ? null : compilePattern(`^(?:${source})$`, `embedded.${field}`)
  const [wanted, unwanted] = [whole(match, 'match'), whole(exclude, 'exclude')]
  return {
    wants: (url) => wanted?.test(url) !== false && unwanted?.test(url) !== true,
    parallel,
    ignoresFailures: onFailure === 'ignore',
    cache,
    revalidates: revalidate === true,
  }
}

/** Depends only on the iteration number, so the think time is the same on every node. */
function pauseOf(
  { thinkTime, once }: StepSpec,
  seed: number,
  names: ValueNames,
): Pick<CompiledStep, 'thinkMs' | 'readPause'> {
  if (once === 'leave' || thinkTime === undefined) return { thinkMs: () => 0 }
  const { length, read } = compilePause(thinkTime, seed, names)
  if (read === undefined && length.minMs === length.maxMs) return { thinkMs: () => length.minMs }
  return { thinkMs: (n) => length.minMs + seededRandom(seed, n) * (length.maxMs - length.minMs), readPause: read }
}

/** Adds the index of the step to the paths of problems. */
function inStep<T>(i: number, compile: () => T): T {
  try {
    return compile()
  } catch (error) {
    if (!(error instanceof AppError)) throw error
    const problems = ((error.problems ?? []) as Problem[]).map((problem) => ({
      ...problem,
      path: `steps[${i}].${problem.path}`,
    }))
    throw AppError.from({ ...error.toJSON(), problems })
  }
}
