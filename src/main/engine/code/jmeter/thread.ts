import { msg } from '../../../../shared/messages/en/code.ts'
import { LAST_SAMPLE_OK } from '../../../java/jmeter-names.ts'
import { Unsupported } from '../../../java/runtime/errors.ts'
import type { CodeUser } from '../code-user.ts'
import type { ScriptContext } from '../pm.ts'
import { SharedProperties } from './properties.ts'
import { RequestSample, type Sample } from './sample.ts'
import { Vars } from './vars.ts'

/** What the threads of a group have in common. */
export interface GroupFacts {
  name: string
  /** Undefined at a rate. */
  users: number | undefined
  /** The values of `-e` and of the environment. They are properties, like those of JMeter's `-J`. */
  given: ReadonlyMap<string, string>
  /** Some script reads the result of an earlier step. */
  keepsResults: boolean
  /** By step: whether it has its own check of the status. */
  checksStatus: readonly boolean[]
}

/** One execution of an element. */
export interface ElementRun {
  label: string
  /** Only while the script of a sampler runs. */
  sample?: Sample
  /** What the script has assigned to the names of BeanShell, or told its `AssertionResult`. */
  assigned: Record<string, unknown>
}

/** What JMeter keeps for a thread, which is a virtual user here. */
export class Thread {
  readonly user: CodeUser
  readonly facts: GroupFacts
  readonly vars: Vars
  readonly properties: SharedProperties
  /** With `restarts`, a failed sampler starts the next loop. */
  group: { name: string; number: number; restarts: boolean }
  element: ElementRun = { label: '', assigned: {} }
  /** What calls remember for their next execution, by their keys. */
  readonly memory = new Map<string, string | number>()
  /** A script sampler has called `setIgnore`, so JMeter leaves out its post-processors and assertions. */
  isIgnoring = false
  #wasOk = true
  #startsNextLoop = false
  /** The last iteration that a script has ended, and that of the last sampler. */
  #leftIteration = -1
  #sampledIn = 0
  #previous: Sample | null = null
  /** The running scripts, if their response has become `previous`. */
  #responded: ScriptContext | null = null

  constructor(user: CodeUser, facts: GroupFacts) {
    this.user = user
    this.facts = facts
    this.vars = new Vars(user)
    this.properties = new SharedProperties(user, facts.given)
    this.group = { name: facts.name, number: 1, restarts: false }
  }

  get context(): ScriptContext {
    return this.user.running.context
  }

  /** From 1. */
  get number(): number {
    return this.context.info.userNumber
  }

  get name(): string {
    return `${this.group.name} ${this.group.number}-${this.number}`
  }

  get samplerName(): string {
    return (
      (this.element.assigned['SampleLabel'] as string | undefined) ??
      this.element.sample?.label ??
      this.context.info.requestName ??
      ''
    )
  }

  /** As in JMeter, post-processors and assertions still see that of the sampler before. */
  get lastSampleOk(): boolean {
    const wasRestarted = this.group.restarts || this.#leftIteration === this.#sampledIn
    return this.#wasOk || (wasRestarted && this.#sampledIn < this.user.iterations)
  }

  set lastSampleOk(isOk: boolean) {
    this.#wasOk = isOk
    this.#sampledIn = this.user.iterations
  }

  variable(name: string): string | null {
    return name === LAST_SAMPLE_OK ? String(this.lastSampleOk) : this.vars.get(name)
  }

  /** Null before the first sampler. */
  get previous(): Sample | null {
    this.takeResponse()
    if (this.#previous === null && !this.facts.keepsResults)
      throw new Unsupported('prev of an earlier step, without script.prev and keepResult() in code.after')
    return this.#previous
  }

  takeResponse(): void {
    const { context } = this
    if (this.#responded === context || context.info.eventName !== 'test') return
    const { flight } = this.user.variables
    const sample = new RequestSample(this.samplerName, context, flight, this.facts.checksStatus[flight.step]!)
    this.#responded = context
    this.#previous = sample
    context.atEnd(() => {
      this.#responded = null
      context.checksStatus = sample.declared !== true
      this.#end(sample, context)
      if (sample.declared === false && sample.isGood && !sample.hasFailedAssertion) context.fail(problemOf(sample))
    })
  }

  /** A script sampler has ended. It counts as a check, once its post-processors and assertions have ended too. */
  sampled(sample: Sample): void {
    const { context } = this
    this.takeResponse()
    this.isIgnoring = sample.isIgnored
    if (!sample.isIgnored) this.#previous = sample
    context.atEnd(() => {
      this.isIgnoring = false
      this.#end(sample, context)
      if (!sample.isIgnored) context.tested(sample.label, sample.declared === false ? problemOf(sample) : null)
    })
  }

  startNextLoop(starts: boolean): void {
    const { context } = this
    this.#startsNextLoop = starts
    context.atEnd(() => {
      if (!this.#startsNextLoop) return
      context.setNext(null)
      this.#leftIteration = this.user.iterations
    })
  }

  /** @param ofTest the method or the element that stops the test. Its failure makes a threshold stop the run. */
  stop(ofTest?: string, context: ScriptContext = this.context): void {
    this.user.variables.flight.user.isStopped = true
    if (ofTest === undefined) context.setNext(null)
    else context.abort(msg('code.stopAsked', { method: ofTest }))
  }

  #end(sample: Sample, context: ScriptContext): void {
    const methods = Object.keys(sample.stops).filter((name) => sample.stops[name])
    if (methods.length > 0)
      this.stop(
        methods.find((name) => name !== 'setStopThread'),
        context,
      )
    sample.applyChecks()
    sample.isCounted = true
    this.lastSampleOk = sample.isSuccessful
    if (!this.facts.keepsResults) this.#previous = null
  }
}

/** A good status alone would not explain a failure. */
function problemOf({ code, message }: Sample): string {
  return `${/^[45]/.test(code ?? '') ? '' : 'setSuccessful(false): '}${code} ${message ?? ''}`.slice(0, 500).trim()
}
