import { randomInt } from 'node:crypto'
import { isRpcCall } from '../../../shared/task/expressions/json-rpc.ts'
import { texts } from '../../../shared/messages/message.ts'
import type { TryResult } from '../../../shared/contract/contract.ts'
import { parseDuration } from '../../../shared/duration.ts'
import { checksOf } from '../../../shared/task/expressions/check.ts'
import { hasSteps, iterationSpec } from '../../../shared/task/steps/steps.ts'
import { openData } from '../../data/open-data.ts'
import { Checks } from '../measure/checks.ts'
import type { Exchange } from '../measure/checks.ts'
import { ContentDecoder } from '../measure/content-decoder.ts'
import { compileRequest } from '../request/compile-request.ts'
import { mayLoadFor, mayReachFor, mayStillReachFor } from '../request/destination.ts'
import { withDrawn, requestValues } from '../request/drawn-values.ts'
import { withDescriptor } from '../request/reflection.ts'
import { scrubTryResult, scrubberOf, secretsOfRows } from '../request/scrubber.ts'
import { cursorsOf, type ValueSources } from '../request/variables.ts'
import { withRedirects } from '../iteration/create-iteration-lane.ts'
import { decideLane } from '../transport/choose-lane.ts'
import type { LaneOptions } from '../transport/common/lane.ts'
import { exchangeOnce } from '../transport/exchange-once.ts'
import type { LaneName } from '../transport/common/lane-choice.ts'
import { loadChallengeLane, loadHttpLanes, loadLane, type CreateLane } from '../transport/load-lane.ts'
import type { SingleOutcome } from '../transport/exchange-once.ts'
import type { ExecutedOnce } from './once-messages.ts'
import type { CodeOfLifecycle } from './tried-code.ts'
import { describeSent, withReports } from './sent-request.ts'
import { shownValues, valuesOfRows } from './shown-values.ts'
import { added, judgeChecks, shownOutcome, shownResponseBody, PAGE_BYTES } from './try-report.ts'
import type { IterationOptions } from '../iteration/lane-parts.ts'
import type { LogTarget } from '../measure/log/request-log.ts'
import { turnsOfLifecycle } from '../schedule/request-turns.ts'
import { tracerOf } from '../transport/common/traceparent.ts'
import { rowsPerIteration } from '../../../shared/task/steps/loop-rows.ts'
import { keepsUsers } from '../../../shared/task/users/user-rows.ts'
import type { UserPlan } from '../schedule/user-pool.ts'
import { blocksIn, countersIn, MAX_LOOP_LIMIT } from '../../../shared/task/steps/flow.ts'
import type { TryStep } from '../../../shared/contract/try-event.ts'
import { WHOLE } from '../../../shared/cluster/share.ts'
import { compileLoad } from '../../../shared/task/load/load.ts'
import type { Iterations } from './try-steps.ts'
import type { TriedItems } from './tried-queues.ts'
import { secretsOfShared } from '../../../shared/task/values/shared-values.ts'
import type { Workload } from '../../../shared/task/workload.ts'

type Timings = TryResult['timings']

/** The number of the first iteration that is sent. It selects the data rows. */
const FIRST = 1

/** Values from outside the task. */
interface Values {
  /** The OAuth 2.0 access token; may be empty. */
  token: string
  data: ValueSources['data']
  /** See `trySteps`. */
  items?: TriedItems
  iterations?: Iterations
}

interface StageParts {
  logTo?: LogTarget | undefined
  code?: CodeOfLifecycle
  /** The `--max-rate` of the node. */
  maxRate?: number | null | undefined
}

/** The result of the iteration. */
interface Report {
  exchange: Exchange | null
  error: TryResult['error']
  firstByteMs: number | null
  totalMs: number
}

/**
 * Sends the request of a task once, or each of its steps once without think times, over the lanes that a run would use,
 * and returns all details. Nothing is recorded. A failed request is a normal result. Throws AppError only if the task
 * cannot be sent at all: `bad-input`, or `cannot-start` without an access token.
 * The setup and the teardown are left to the caller, see `app/try-task.ts`. Code needs `node-once.ts`.
 * @param allowedHosts public hosts that redirects may lead to, in addition to those in the task.
 */
export async function tryOnce(
  spec: Workload,
  allowedHosts: readonly string[] = [],
  items: TriedItems = [],
): Promise<Omit<ExecutedOnce, 'secrets'>> {
  const userPlan =
    keepsUsers(spec.load) && blocksIn(spec.flow).some((block) => 'choose' in block) ? oneUser() : undefined
  const { token, data } = await valuesFor(spec, userPlan?.userOfIteration)
  const result = await attempt(iterationSpec(spec), { token, data, items, iterations: { userPlan } }, allowedHosts)
  const numbers = new Set([FIRST, ...(result.steps ?? []).flatMap(({ iteration }) => iteration ?? [])])
  const ofRows = [...numbers].flatMap((n) => secretsOfAllRounds(spec, data, n))
  const secrets = [token, ...ofRows, ...items.flatMap(([, item]) => item.secrets ?? [])]
  secrets.push(...secretsOfShared(result.shared))
  const left = result.items?.map(([queue, item]): TriedItems[number] => [
    queue,
    { ...item, secrets: secrets.filter((secret) => secret !== '' && item.text.includes(secret)) },
  ])
  return { ...scrubTryResult(result, scrubberOf(spec, undefined, secrets)), ...(left && { items: left }) }
}

/**
 * Like {@link tryOnce}, for Stampede's own use: secrets are not removed from the result. Its `secrets` are those that
 * the caller cannot find in the task: the access token, and the secret columns of the rows that were used.
 * @param seed calls with the same seed get the same values in `draw`. Other random values are new each time.
 */
export async function executeOnce(
  spec: Workload,
  allowedHosts: readonly string[],
  seed: number = randomInt(2 ** 32),
  { logTo, code, maxRate }: StageParts = {},
): Promise<ExecutedOnce> {
  const { vars = {}, env = {} } = spec
  const { token, data: rows } = await valuesFor(spec, undefined, logTo)
  const { data } = withDrawn(spec, { vars, env, seed, data: rows })
  const tokens = [token]
  const log = logTo && (await import('../threads/thread-log.ts')).openThreadLog(logTo, spec, data, () => tokens)
  const ofLane = { watch: log?.steps, turns: turnsOfLifecycle(maxRate) }
  const result = await attempt(spec, { token, data }, allowedHosts, ofLane, code).finally(() => log?.close())
  return { ...result, secrets: [token, ...secretsOfRows(spec, data, FIRST), ...secretsOfShared(result.shared)] }
}

/**
 * The steps that one user sends in several iterations, without think times. For Stampede's own use, with a task that has
 * no code: secrets are not removed from the result.
 */
export async function executeIterations(spec: Workload, wanted: Omit<Iterations, 'userPlan'>): Promise<TryStep[]> {
  const userPlan = oneUser()
  const values = await valuesFor(spec, userPlan.userOfIteration)
  return (await attempt(spec, { ...values, iterations: { ...wanted, userPlan } }, [])).steps ?? []
}

/** The user stays logged in, and keeps its rows from one iteration to the next. */
function oneUser(): UserPlan {
  const load = compileLoad({ connections: 1, requests: 1 })
  return { load, share: WHOLE, userOfIteration: new Map(), staysConnected: true }
}

async function valuesFor(spec: Workload, userOfIteration?: Map<number, number>, logTo?: LogTarget): Promise<Values> {
  return { token: await tokenFor(spec, logTo), data: cursorsOf(await openData(spec), 0, userOfIteration) }
}

function secretsOfAllRounds(spec: Workload, rows: ValueSources['data'], n: number): string[] {
  return Object.entries(spec.data ?? {}).flatMap(([name, file]) =>
    Array.from(
      {
        length: Math.min(
          countersIn(spec.flow).some(({ rowOf }) => rowOf === name) ? (file.rows ?? 1) : rowsPerIteration(spec, name),
          MAX_LOOP_LIMIT,
        ),
      },
      (_, round) => secretsOfRows({ data: { [name]: file } }, rows, n, round),
    ).flat(),
  )
}

async function tokenFor(spec: Workload, logTo?: LogTarget): Promise<string> {
  if (spec.auth?.type !== 'oauth2') return ''
  const watch = logTo && (await import('../measure/log/logged-tokens.ts')).loggedTokens(logTo, spec)
  return (await (await import('../request/access-token.ts')).fetchToken(spec, spec.auth, watch)).text
}

async function attempt(
  given: Workload,
  { token, data, items, iterations }: Values,
  allowedHosts: readonly string[],
  ofLane: Pick<IterationOptions, 'watch' | 'turns'> = {},
  code?: CodeOfLifecycle,
): Promise<Omit<ExecutedOnce, 'secrets'>> {
  const [mayReach, mayStillReach] = [mayReachFor(given, allowedHosts), mayStillReachFor(allowedHosts)]
  const spec = await withDescriptor(given, token)
  if (hasSteps(spec))
    return (await import('./try-steps.ts')).trySteps(
      spec,
      data,
      token,
      { mayReach, mayStillReach, mayLoadFrom: mayLoadFor(given, allowedHosts), ...ofLane },
      code,
      items,
      iterations,
    )
  const values = requestValues(spec, randomInt(2 ** 32), data)
  const request = compileRequest(spec, { ...values, token: () => token })
  const choice = await decideLane(spec, request)
  const checks = new Checks(checksOf(spec), undefined, values, isRpcCall(spec.request, spec))
  const phases: Pick<Timings, 'dnsMs' | 'connectMs' | 'tlsMs'> = { dnsMs: null, connectMs: null, tlsMs: null }
  const options = { ...optionsOf(spec, checks), tracer: tracerOf(spec), mayStillReach }
  let sent: TryResult['sent']
  const loadReporting = async (lane: LaneName, logsIn = false): Promise<CreateLane> =>
    withReports(await (logsIn ? loadChallengeLane() : loadLane(lane)), (last) => {
      sent = describeSent({ ...last, body: last.message?.payload ?? last.body }, lane)
    })
  const createLane = await loadReporting(choice.lane, request.login !== undefined)
  const { exchange, error, firstByteMs, totalMs } = reportOf(
    await exchangeOnce(
      spec.transport.follow ? withRedirects(createLane, await loadHttpLanes(loadReporting)) : createLane,
      request,
      spec.transport.follow ? { ...options, mayReach } : options,
      (dnsMs, connectMs, tlsMs) => {
        // A redirect to another host opens a second connection, whose phases are added.
        phases.dnsMs = added(phases.dnsMs, dnsMs)
        phases.connectMs = added(phases.connectMs, connectMs)
        phases.tlsMs = added(phases.tlsMs, tlsMs)
      },
    ),
    { ...options, checks, isStream: request.stream !== undefined },
  )
  const judged = exchange === null ? [] : judgeChecks(checksOf(spec), exchange, checks.filled(FIRST))
  return {
    lane: choice,
    ok: error === null && judged.every((check) => check.ok),
    status: exchange === null || exchange.status === 0 ? null : exchange.status,
    ...shownOutcome(exchange),
    head: exchange?.head?.toString('latin1') ?? '',
    ...shownResponseBody(exchange),
    ...shownValues(valuesOfRows(values.data, FIRST), exchange),
    timings: { ...phases, firstByteMs, totalMs },
    checks: judged,
    error,
    ...(sent === undefined ? {} : { sent }),
  }
}

function optionsOf(
  { transport }: Workload,
  checks: Checks,
): Pick<LaneOptions, 'timeoutMs' | 'keepAlive' | 'maxBodyBytes'> {
  return {
    timeoutMs: parseDuration(transport.timeout) ?? 10_000,
    keepAlive: transport.keepAlive,
    maxBodyBytes: Math.max(PAGE_BYTES, checks.maxBodyBytes),
  }
}

/** A body that cannot be decoded is a failure if a check needs it. */
function reportOf(
  outcome: SingleOutcome,
  { checks, isStream, maxBodyBytes }: { checks: Checks; isStream: boolean; maxBodyBytes: number },
): Report {
  if (!outcome.ok) return { exchange: null, error: outcome.error, firstByteMs: null, totalMs: outcome.totalMs }
  const { firstByteMs, totalMs, chunks: _chunks, ...response } = outcome.response
  const exchange = { ...response, responseTimeMs: totalMs, isStream }
  const undecoded = new ContentDecoder(maxBodyBytes).decode(exchange)
  const [kind, message] =
    undecoded !== null && checks.readsBody ? ['protocol', undecoded] : ['check', checks.rpcErrorOf(exchange)]
  return { exchange, error: message === null ? null : { kind, ...texts({ message }) }, firstByteMs, totalMs }
}
