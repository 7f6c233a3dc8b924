import type { RecordCorrelateInput } from '../../shared/contract/contract.ts'
import type { RecordingView, ReviewDraft, ValueChoice } from '../../shared/contract/recording.ts'
import { AppError } from '../../shared/errors.ts'
import { ACCOUNTS_FILE, withDataFiles } from '../../shared/imports/data-files.ts'
import { msg } from '../../shared/messages/en/imports.ts'
import { MAX_STEPS } from '../../shared/task/steps/steps.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import type { RecordedResponses } from '../../shared/task/upkeep/merge-types.ts'
import { NO_REPLAY, type Reloads } from '../../shared/task/upkeep/login-values.ts'
import { proposedTimes } from '../../shared/task/upkeep/test-plan.ts'
import { readAccounts, type Credentials } from './traffic/credentials.ts'
import type { Recorder } from './browser/recorder.ts'
import { withDependents, withSources } from './dropped-steps.ts'
import { MAX_SENT } from './fewer-steps.ts'
import { loginOutcome, replayFinished, type FinishedReplay } from './finished-replay.ts'
import { createPlayer } from './traffic/player.ts'
import { problemOf } from './problem.ts'
import { recordSite, type RecordedBrowser } from './record-site.ts'
import { recordedEntries, sentEntries } from './traffic/recorded-request.ts'
import {
  correlateRecording,
  readRecording,
  stepNeeds,
  taskOf,
  type Correlated,
  type Recording,
} from './recorded-task.ts'
import { siteName } from './site-name.ts'

/** How often the view shows new requests, ms. */
const LOOK_EVERY_MS = 250

export interface VisitOptions {
  /** Accept any certificate. */
  insecure: boolean
  /** Called at every change. */
  changed: () => void
}

/** A recorded visit while it is being turned into a task: the state behind the commands `record.*`. */
export class Visit {
  readonly #insecure: boolean
  readonly #changed: () => void
  #view: RecordingView
  #recording: Recording | null = null
  #correlated: Correlated | null = null
  #replay: FinishedReplay = NO_REPLAY
  #siteName: string | undefined
  #thinkTime = true
  readonly #choices = new Map<string, ValueChoice>()
  readonly #checksOff = new Set<string>()
  readonly #checksOn = new Set<string>()
  /** The indexes of the steps that the user has dropped, without those that go with them. */
  #dropped = new Set<number>()
  #accounts: Credentials[] = []
  readonly #closing = new AbortController()
  readonly #stop = Promise.withResolvers<void>()
  #recorded: Promise<void> = Promise.resolve()
  #correlating: Promise<void> = Promise.resolve()

  /** @param url the site to record. If it is empty, the URL of the first request in the HAR document is used. */
  constructor(url: string, { insecure, changed }: VisitOptions) {
    this.#insecure = insecure
    this.#changed = changed
    this.#view = { url, state: 'recording', requests: [], isFull: false, user: null, sent: 0 }
  }

  get view(): RecordingView {
    return this.#view
  }

  /** Addresses of the servers to which `correlate` sends requests. */
  get origins(): string[] {
    return [...new Set(this.#recording?.requests.map(({ url }) => url.origin))]
  }

  get reloads(): Reloads {
    return this.#replay
  }

  /**
   * Opens the site in a browser, and records it until `stop` or until the user closes the browser. Resolves when the
   * browser is open. Throws AppError `cannot-start` without a browser.
   */
  async record(open: () => Promise<RecordedBrowser>): Promise<void> {
    const opened = Promise.withResolvers<void>()
    let timer: NodeJS.Timeout | undefined
    this.#recorded = recordSite({
      url: this.#view.url,
      open,
      until: this.#stop.promise,
      opened: (browser, recorder) => {
        timer = setInterval(() => this.#showRequests(browser, recorder), LOOK_EVERY_MS)
        opened.resolve()
      },
    })
      .finally(() => clearInterval(timer))
      .then(
        (document) => {
          opened.resolve()
          this.read(document)
        },
        (error: unknown) => {
          opened.reject(error)
          this.#update({ state: 'failed', problem: problemOf(error) })
        },
      )
    await opened.promise
  }

  /** Ends the recording and closes the browser. */
  async stop(): Promise<void> {
    this.#stop.resolve()
    await this.#recorded
  }

  #showRequests(browser: RecordedBrowser, recorder: Recorder): void {
    const entries = sentEntries(recordedEntries(recorder.document()))
    if (entries.length === this.#view.requests.length) return
    browser.showSteps?.(Math.min(entries.length, MAX_SENT))
    this.#update({
      requests: entries
        .slice(0, MAX_SENT)
        .map(({ entry: { method, written, status } }) => ({ method, url: written, status })),
      isFull: entries.length > MAX_STEPS,
    })
  }

  /** Reads a HAR document. If it has no usable requests, the state is `failed`. */
  read(document: unknown): void {
    try {
      const recording = readRecording(document)
      const { requests, typed } = recording
      this.#recording = recording
      this.#siteName = siteName(requests, recording.hide)
      this.#update({
        state: 'recorded',
        url: this.#view.url === '' ? requests[0]!.url.href : this.#view.url,
        requests: requests.map(({ method, url, response }) => ({ method, url: url.href, status: response.status })),
        isFull: requests.length > MAX_STEPS,
        user: typed.password === null ? null : (typed.user?.value ?? ''),
      })
    } catch (error) {
      this.#update({ state: 'failed', problem: problemOf(error) })
    }
  }

  /** Starts sending the requests once more. The view will show the result or a problem. */
  correlate({ user, thinkTime = true }: RecordCorrelateInput): void {
    const recording = this.#recording
    if (recording === null || (this.#view.state !== 'recorded' && this.#view.state !== 'ready'))
      throw new AppError('conflict', msg('record.notRecorded'))
    const { problem: _, result: __, ...view } = this.#view
    this.#view = { ...view, state: 'correlating', sent: 0 }
    this.#changed()
    this.#thinkTime = thinkTime
    this.#checksOff.clear()
    this.#checksOn.clear()
    this.#choices.clear()
    this.#dropped.clear()
    this.#correlating = this.#send(recording, user ?? null)
  }

  async #send(recording: Recording, credentials: Credentials | null): Promise<void> {
    const { signal } = this.#closing
    try {
      const correlated = await correlateRecording(recording, {
        credentials,
        play: createPlayer({ insecure: this.#insecure }),
        onStep: (sent) => {
          signal.throwIfAborted()
          this.#update({ sent })
        },
      })
      this.#replay = await replayFinished(correlated, {
        insecure: this.#insecure,
        signal,
        onStart: () => this.#update({ sent: this.#view.requests.length, isReplayingTask: true }),
      }).finally(() => {
        const { isReplayingTask: _, ...view } = this.#view
        this.#view = view
      })
      this.#correlated = correlated
      this.#showResult()
    } catch (error) {
      if (!signal.aborted) this.#update({ state: 'recorded', problem: problemOf(error) })
    }
  }

  /** Throws AppError `not-found` for an unknown value, and `bad-input` if the choice is not possible. */
  choose(id: string, as: ValueChoice): void {
    const item = this.#view.result?.review.find((one) => one.id === id)
    if (item === undefined) throw new AppError('not-found', msg('record.valueUnknown', { id }))
    if (!item.choices.includes(as))
      throw new AppError('bad-input', msg('record.choiceInvalid', { name: item.name }), {
        hint: msg('record.choicesOf', { choices: item.choices.join(', ') }),
      })
    this.#choices.set(id, as)
    // A choice neither drops a step nor brings one back, except for the step that the value now comes from.
    const outline = this.#view.result!.outline!
    const needs = stepNeeds(this.#correlated!, this.#choices)
    const kept = withSources(
      outline.keys().filter((i) => !outline[i]!.isDropped),
      needs,
    )
    const dropped = this.#dropped.difference(kept)
    this.#dropped = dropped.union(new Set(outline.keys()).difference(kept).difference(withDependents(dropped, needs)))
    this.#showResult()
  }

  /**
   * Drops a step with those that need it, or brings it back with those that it needs. Throws AppError `not-found` for
   * an unknown step, and `bad-input` if no step would remain.
   * @param step counted from 1.
   */
  switchStep(step: number, isOn: boolean): void {
    if (this.#view.result?.outline?.[step - 1] === undefined)
      throw new AppError('not-found', msg('record.stepUnknown', { step }))
    const needs = stepNeeds(this.#correlated!, this.#choices)
    const dropped = isOn
      ? this.#dropped.difference(withSources([step - 1], needs))
      : new Set([...this.#dropped, step - 1])
    if (withDependents(dropped, needs).size === needs.length) throw new AppError('bad-input', msg('record.lastStep'))
    this.#dropped = dropped
    this.#showResult()
  }

  /** Keeps fields of the review for the next screen that opens it. Those that are open are not told. */
  keepDraft(change: ReviewDraft): void {
    const { draft } = this.#view
    this.#view = { ...this.#view, draft: { ...draft, ...change, plan: { ...draft?.plan, ...change.plan } } }
  }

  /** Throws AppError `not-found` for an unknown check. */
  switchCheck(id: string, isOn: boolean): void {
    if (this.#view.result?.outline?.some(({ checks }) => checks.some((check) => check.id === id)) !== true)
      throw new AppError('not-found', msg('record.checkUnknown', { id }))
    const [from, to] = isOn ? [this.#checksOff, this.#checksOn] : [this.#checksOn, this.#checksOff]
    from.delete(id)
    to.add(id)
    this.#showResult()
  }

  /** Throws AppError `bad-input` for invalid CSV, and `conflict` unless the recording is ready and has a login. */
  setAccounts(text: string): void {
    if (this.#view.state !== 'ready')
      throw new AppError('conflict', msg('record.notReady'), { hint: msg('record.waitForValues') })
    if (this.#view.user === null) throw new AppError('conflict', msg('record.noLogin'))
    this.#accounts = readAccounts(text)
    this.#showResult()
  }

  /** The finished task with its data. Throws AppError `conflict` before the recording is ready. */
  task(): TaskSpec {
    const { spec, data } = this.#task()
    return data === null ? spec : withDataFiles(spec, [{ name: ACCOUNTS_FILE, text: data }])
  }

  responses(): RecordedResponses {
    return this.#task().responses
  }

  /** Closes the browser, and sends nothing more. */
  async close(): Promise<void> {
    this.#closing.abort()
    await this.stop()
    await this.#correlating
  }

  #task(): ReturnType<typeof taskOf> {
    if (this.#correlated === null)
      throw new AppError('conflict', msg('record.notReady'), { hint: msg('record.waitForValues') })
    return taskOf(this.#correlated, {
      choices: this.#choices,
      checksOff: this.#checksOff,
      checksOn: this.#checksOn,
      dropped: this.#dropped,
      accounts: this.#accounts,
      thinkTime: this.#thinkTime,
      insecure: this.#insecure,
    })
  }

  #showResult(): void {
    const { spec, users, data: _, responses: __, ...result } = this.#task()
    const loginOnce = loginOutcome(spec, this.#replay)
    this.#update({
      state: 'ready',
      sent: this.#view.requests.length,
      result: {
        ...result,
        steps: spec.steps?.length ?? 0,
        users: users.map(({ name }) => name),
        canLogInOnce: loginOnce !== undefined,
        ...(loginOnce && { loginOnce }),
        proposedTimes: proposedTimes(spec),
        ...(this.#accounts.length > 0 && { hasOwnAccounts: true }),
        ...(this.#siteName !== undefined && { siteName: this.#siteName }),
      },
    })
  }

  #update(change: Partial<RecordingView>): void {
    this.#view = { ...this.#view, ...change }
    this.#changed()
  }
}
