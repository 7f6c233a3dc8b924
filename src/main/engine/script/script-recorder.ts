import { cached } from '../../../shared/cached.ts'
import { namesLogin } from '../../../shared/task/secrets/issued-tokens.ts'
import { msg } from '../../../shared/messages/en/engine.ts'
import { english, mapText, type Text } from '../../../shared/messages/message.ts'
import type { FoundNames } from '../../../shared/results/counting/totals/found-names.ts'
import { errorCodeOf, errorTextOf } from '../../script/api/http/failures.ts'
import type { GoodRequest, IterationEnd, ScriptMetric, ScriptReply, ScriptTags } from '../../script/host.ts'
import { micros, recordTimes } from '../measure/recorder.ts'
import type { Recorder } from '../measure/recorder.ts'
import { isTimeout, type Failure } from '../transport/common/failure.ts'
import { statusText } from '../transport/common/response-head.ts'
import { nameOfRequest, shortName } from './request-name.ts'
import { connectionTags } from './script-reply.ts'
import type { ScriptExchange, ScriptRequestSink } from './script-requests.ts'
import type { OpenGroup, ScriptUser } from './script-user.ts'
import type { ThresholdMetrics } from './threshold-metrics.ts'
import type { LoggedMeasurements } from './logged-measurements.ts'
import type { LiveTally } from '../measure/tally.ts'
import { isRedirect } from '../iteration/targets/redirects.ts'
import { keepResponseTokens, keepSentTokens } from '../iteration/state/user-tokens.ts'

type Exchange = ScriptExchange<ScriptUser>

const HTTP_REQUESTS: ScriptMetric = { name: 'http_reqs', type: 'counter', isTime: false }

/** Is told about each request, for the request log. */
export interface ScriptWatcher extends Pick<ScriptRequestSink<ScriptUser>, 'sent' | 'resent'> {
  /** @param status 0 without a response. */
  ended(exchange: Exchange, status: number, failure: Failure | null, head?: Buffer | null): void
  measurements?: LoggedMeasurements | undefined
}

/**
 * Records the iterations of scripts. The totals count iterations, but the response and service times are those of single
 * requests, because an iteration also contains the pauses of the script. Requests are counted together by their names.
 */
export class ScriptRecorder implements ScriptRequestSink<ScriptUser> {
  watcher: ScriptWatcher | undefined
  readonly #recorder: Recorder
  readonly #names: FoundNames
  readonly #limited: ThresholdMetrics
  readonly #cancel: (user: ScriptUser) => void
  /**
   * The last failure message of each request name, without and with that name. Cached, because most failures repeat.
   */
  readonly #lastFailures: { problem: Text; message: Text }[] = []

  /** @param cancel cancels the iteration of a user. */
  constructor(recorder: Recorder, names: FoundNames, limited: ThresholdMetrics, cancel: (user: ScriptUser) => void) {
    this.#recorder = recorder
    this.#names = names
    this.#limited = limited
    this.#cancel = cancel
  }

  began(user: ScriptUser, n: number, dueAt: number, now: number): void {
    const tally = this.#recorder.tallyFor(dueAt)
    tally.started++
    user.begin(n, dueAt, now, tally)
  }

  sent(exchange: Exchange, bytes: number): void {
    const { user, dueAt, sentAt } = exchange
    keepSentTokens(user!.kept, exchange.path, exchange.request)
    this.watcher?.sent(exchange, bytes)
    const tally = this.#countAt(user!, exchange.plannedAt)
    tally.requests++
    if (exchange.isHttp) user!.inFlight++
    this.transferred(user!, bytes, 0)
    tally.lag.record(micros(sentAt - dueAt))
    this.#recorder.lastSentAt = sentAt
    if (exchange.target !== null) this.reached(exchange.target.origin)
  }

  reached(server: string): void {
    this.#recorder.reached(server)
  }

  resent(exchange: Exchange, bytes: number): void {
    this.watcher?.resent(exchange, bytes)
    const { user } = exchange
    const tally = this.#countAt(user!, exchange.plannedAt)
    tally.resent++
    tally.requests++
    this.transferred(user!, bytes, 0)
  }

  read({ user, name, request, path }: Exchange, status: number, head: Buffer | null, body: Buffer | null): void {
    const isLogin = isLoginName(name) || (request.name !== null && request.method === 'POST' && namesLogin(path))
    keepResponseTokens(user!.kept, name, { status, head, body }, isLogin)
  }

  responded(exchange: Exchange, status: number, head: Buffer | null, body: Buffer | null): void {
    const isExpected = exchange.request.isExpected(status)
    this.answered(exchange, status, isExpected ? null : { kind: 'check', message: statusText(status) }, head, body)
  }

  /** @param failure why the response is unexpected; null for an expected response. */
  answered(
    exchange: Exchange,
    status: number,
    failure: Failure | null,
    head: Buffer | null = null,
    body: Buffer | null = null,
  ): void {
    this.watcher?.ended(exchange, status, failure, head)
    const { user, sentAt, headAt } = exchange
    if (!user!.isActive) return
    const tally = this.#countAt(user!, exchange.plannedAt)
    tally.statuses[status]!++
    tally.firstByte.record(micros(headAt - sentAt))
    const place = this.#ended(exchange, status, failure, head)
    this.#recordTimes(exchange, place, status, failure !== null)
    if (failure !== null) this.#failure(exchange, place, failure, status, head, body)
  }

  failed(exchange: Exchange, failure: Failure): void {
    this.watcher?.ended(exchange, 0, failure)
    if (!exchange.user!.isActive) return
    this.#countAt(exchange.user!, exchange.plannedAt)
    const place = this.#ended(exchange, 0, failure, null)
    exchange.user!.isUnanswered = true
    if (isTimeout(failure) || failedAfterSending(exchange, failure)) this.#recordTimes(exchange, place, 0, true)
    this.#failure(exchange, place, failure, 0, null, null)
  }

  /** Counts the bytes that a user has sent and received, over any protocol. */
  transferred(user: ScriptUser, sent: number, received: number): void {
    this.watcher?.measurements?.transferred(user, sent, received)
    user.tally.bytesSent += sent
    user.tally.bytesReceived += received
    if (this.#limited.isEmpty) return
    // Counters ignore the timestamp of a value, so `dueAt` will do.
    this.#limit(user, 'data_sent', sent, user.dueAt)
    this.#limit(user, 'data_received', received, user.dueAt)
  }

  cancelled(user: ScriptUser): void {
    this.#cancel(user)
  }

  connected(dnsMs: number, connectMs: number, tlsMs: number): void {
    this.#recorder.connected(dnsMs, connectMs, tlsMs)
  }

  check(
    user: ScriptUser,
    name: string,
    passed: boolean,
    now: number,
    tags: ScriptTags | null,
    reply?: ScriptReply,
  ): void {
    this.#countMessagesAt(user, now)
    const { tally, groups } = user
    let path = name
    for (let i = groups.length - 1; i >= 0; i--) path = `${groups[i]!.name}: ${path}`
    const label = shortName(nameWithoutTokens(user, path))
    tally.found!.check(this.#names.placeOfCheck(label), passed)
    this.#limit(user, 'checks', passed ? 1 : 0, now, [{ check: name }, tags])
    if (passed) return
    user.fail()
    tally.errors.count('check', 0, this.#recorder.cleaned(label))
    this.#reject(reply === undefined ? user.latestGood : reply.good)
  }

  /** Takes a request out of the goodput. As in k6, it does not count as failed. */
  #reject(request: GoodRequest | null | undefined): void {
    if (request == null || request.isRejected) return
    request.isRejected = true
    this.#recorder.tallyFor(request.dueAt).found!.step(request.place).rejected++
  }

  metric(user: ScriptUser, metric: ScriptMetric, value: number, now: number, tags: ScriptTags | null): void {
    if (!Number.isFinite(value)) return
    this.#countMessagesAt(user, now)
    user.tally.metrics.record(metric, value, this.#recorder.runMs(now))
    this.#limit(user, metric.name, value, now, [tags], metric)
  }

  groupEnded(user: ScriptUser, group: OpenGroup, now: number): void {
    const { tally, pausedMs } = user
    const place = this.#names.placeOfGroup(shortName(group.name))
    this.#names.executedIn(place, innermostGroup(user))
    const step = tally.found!.step(place)
    const us = micros(now - group.enteredAt - (pausedMs - group.pausedMs))
    step.requests++
    if (group.failed) step.failed++
    step.response.record(us)
    step.service.record(us)
    const path = { group: `${pathOf(user)}::${group.name}` }
    // k6's `group_duration` includes pauses, unlike the transaction time recorded above.
    this.#limit(user, 'group_duration', now - group.enteredAt, now, [path, user.program?.tags ?? null])
  }

  ended(user: ScriptUser, { error: thrown, abort, failsRun }: IterationEnd, now: number): void {
    const tally = this.#recorder.tallyFor(user.dueAt)
    const error = abort === undefined ? thrown : msg('script.aborted', { reason: abort })
    if (abort !== undefined)
      this.#recorder.failure = { reason: this.#cleaned(user.withoutTokens(abort)), endsRun: true }
    else if (failsRun !== undefined) this.#failRun(user.withoutTokens(failsRun))
    this.#recorder.outstanding--
    tally.completed++
    if (user.failed || error !== null) tally.failed++
    if (thrown !== null && abort === undefined && !user.failed) this.#reject(user.latestGood)
    this.#recorder.endCarriedOver(user, error !== null)
    if (user.isCarriedOver) this.#countAt(user, now)
    if (error !== null)
      user.tally.errors.count('script', 0, this.#recorder.cleaned(mapText(error, (text) => user.withoutTokens(text))))
    this.#recorder.iterationEnded(user.dueAt, now, user.isUnanswered)
    this.#limit(user, 'iterations', 1, now)
    // The duration of an iteration that was carried over is partly that of the warm-up.
    user.tally = tally
    this.#limit(user, 'iteration_duration', now - user.dueAt, now)
  }

  iterationCancelled(user: ScriptUser): void {
    const { dueAt, program } = user
    if (program?.runFailure != null) this.#failRun(program.runFailure)
    this.#recorder.outstanding--
    this.#recorder.tallyFor(dueAt).cancelled++
    this.#recorder.cancelCarriedOver(user)
  }

  idle(now: number): void {
    this.#recorder.idle(now)
  }

  /** Chooses between the warm-up and the result, for a request that was due at this time. */
  #countAt(user: ScriptUser, dueAt: number): LiveTally {
    const { isActive, isCarriedOver } = user
    user.requestDueAt = Math.max(user.dueAt, dueAt)
    if (isActive) this.#recorder.carryOver(user, dueAt)
    if (user.isCarriedOver !== isCarriedOver) for (const group of user.groups) group.failed = false
    return (user.tally = this.#recorder.tallyFor(user.requestDueAt))
  }

  /** The messages of WebSockets and gRPC streams come long after the request that opened them. */
  #countMessagesAt(user: ScriptUser, now: number): void {
    if ((user.sockets?.size ?? 0) + (user.kept.channels?.size ?? 0) > 0) this.#countAt(user, now)
  }

  #failRun(reason: string): void {
    this.#recorder.failure ??= { reason: this.#cleaned(reason), endsRun: false }
  }

  #cleaned(reason: string): string {
    return english(this.#recorder.cleaned(reason))
  }

  /** Records a value for the request log and for thresholds. @param kind set for a script's own metric. */
  #limit(
    user: ScriptUser,
    metric: string,
    value: number,
    now: number,
    tags: readonly (ScriptTags | null)[] = [user.program?.tags ?? null],
    kind?: ScriptMetric,
  ): void {
    this.watcher?.measurements?.add(user, kind ?? metric, value, now, tags)
    if (!this.#limited.has(metric)) return
    const atMs = this.#recorder.runMs(now)
    this.#limited.forEach(metric, [{ group: pathOf(user) }, ...tags], (limited) =>
      user.tally.metrics.record(kind === undefined ? limited : { ...kind, name: limited.name }, value, atMs),
    )
  }

  #recordTimes(exchange: Exchange, place: number, status: number, failed: boolean): void {
    const { user, dueAt, sentAt, endedAt, details } = exchange
    const { tally } = user!
    const step = tally.found!.step(place)
    recordTimes(tally, dueAt, sentAt, endedAt, status)
    recordTimes(step, dueAt, sentAt, endedAt, status)
    const { name } = this.#names.steps[place]!
    if (!tally.tracing.record(place, name, endedAt - dueAt, details)) return
    const { headAt, grpcStatus, request: written } = exchange
    const atMs = this.#recorder.runMs(dueAt)
    const request = {
      atMs,
      dueAt,
      sentAt,
      headAt,
      endedAt,
      status,
      grpcStatus,
      failed,
      written,
      secrets: [...user!.tokens],
    }
    tally.tracing.keep(place, name, details, request)
  }

  /** @param status 0 without a response. */
  #limitRequest(exchange: Exchange, status: number, failure: Failure | null, head: Buffer | null): void {
    const { user, request, endedAt } = exchange
    const { method, url, name } = request
    // The counter shows that HTTP is measured separately, even if the script sends no such request.
    if (!exchange.isHttp) return user!.tally.metrics.record(HTTP_REQUESTS, 0, 0)
    if (!/^https?:/i.test(url)) return
    const code = errorCodeOf({ status, error: status === 0 ? failure : null })
    const measured = {
      method,
      url,
      name: name ?? url,
      status,
      expected_response: failure === null,
      error_code: code === 0 ? null : code,
      error: status === 0 ? errorTextOf({ error: failure }) : null,
    }
    const connection = head && connectionTags(head, exchange.target)
    const unsent = failure !== null && isTimeout(failure) ? { http_req_duration: endedAt - exchange.dueAt } : {}
    const times = status !== 0 || failedAfterSending(exchange, failure) ? timesOf(exchange) : unsent
    const values = { http_reqs: 1, http_req_failed: failure === null ? 0 : 1, ...times }
    for (const [metric, value] of Object.entries(values))
      this.#limit(user!, metric, value, endedAt, [measured, connection, request.tags])
  }

  /** Counts a request and returns the index of its name. */
  #ended(exchange: Exchange, status: number, failure: Failure | null, head: Buffer | null): number {
    const { user, name, received } = exchange
    const { tally } = user!
    if (!this.#limited.isEmpty) this.#limitRequest(exchange, status, failure, head)
    const place = this.#names.placeOfRequest(nameWithoutTokens(user!, name))
    this.#names.executedIn(place, innermostGroup(user!))
    const step = tally.found!.step(place)
    this.transferred(user!, 0, received)
    if (exchange.isHttp && exchange.sentAt > 0) user!.inFlight--
    if (exchange.request.redirectedFrom !== undefined && !isRedirect(status)) this.#redirected(exchange)
    step.requests++
    exchange.good = user!.latestGood = failure === null ? { place, dueAt: user!.requestDueAt, isRejected: false } : null
    if (failure !== null) {
      step.failed++
      user!.fail()
    }
    return place
  }

  #redirected({ user, request: { url, redirectedFrom } }: Exchange): void {
    const { name, method, url: first } = redirectedFrom!
    const { origin, pathname } = new URL(first)
    const place = this.#names.placeOfRequest(name === null ? nameOfRequest(method, pathname) : shortName(name))
    user!.tally.redirected.count(this.#names.steps[place]!.name, origin, url, () => [...user!.tokens])
  }

  #failure(
    { user, request, dueAt, endedAt }: Exchange,
    place: number,
    { kind, message: problem }: Failure,
    status: number,
    head: Buffer | null,
    body: Buffer | null,
  ): void {
    const last = (this.#lastFailures[place] ??= { problem: '', message: '' })
    if (last.problem !== problem) {
      last.problem = problem
      last.message = msg('step.failure', { step: this.#names.steps[place]!.name, problem })
    }
    const message = this.#recorder.cleaned(last.message)
    user!.tally.errors.count(kind, status, message)
    this.#recorder.sample(user!.tally, kind, status, message, endedAt, endedAt - dueAt, head, body, {
      written: request,
      secrets: () => [...user!.tokens],
    })
  }
}

/**
 * Whether a request was sent, and then timed out or lost its connection. As in k6, the time until the failure counts as
 * its response time. Otherwise a threshold could pass because the slowest requests failed.
 */
function failedAfterSending({ sentAt }: Exchange, failure: Failure | null): boolean {
  return sentAt > 0 && (failure?.kind === 'timeout' || failure?.kind === 'reset' || failure?.kind === 'eof')
}

const isLoginName = cached(namesLogin)
const mayHoldToken = cached((name) => name.split(/[\s/]/).some((word) => word.length >= 8 && /\d/.test(word)))

/** Names are made for every request and check, so the tokens of the user are searched only in those that may have one. */
function nameWithoutTokens(user: ScriptUser, name: string): string {
  return user.kept.codeSecrets !== null && mayHoldToken(name) ? user.withoutTokens(name) : name
}

function innermostGroup({ groups }: ScriptUser): string | null {
  return groups.length === 0 ? null : shortName(groups.at(-1)!.name)
}

/** The groups that the script is in, as k6 writes them: `::checkout::payment`. */
function pathOf({ groups }: ScriptUser): string {
  return groups.map(({ name }) => `::${name}`).join('')
}

/** The times of a request under the names of k6, ms. */
function timesOf({ dueAt, askedAt, sentAt, headAt, endedAt, opening }: Exchange): Record<string, number> {
  const { lookingUp, connecting, tlsHandshaking } = opening
  const waitedUntil = headAt === 0 ? endedAt : headAt
  return {
    http_req_duration: endedAt - dueAt,
    http_req_blocked: Math.max(0, sentAt - askedAt - lookingUp - connecting - tlsHandshaking),
    http_req_connecting: connecting,
    http_req_tls_handshaking: tlsHandshaking,
    http_req_sending: 0,
    http_req_waiting: waitedUntil - sentAt,
    http_req_receiving: endedAt - waitedUntil,
  }
}
