import { msg } from '../../../shared/messages/en/code.ts'
import { english } from '../../../shared/messages/message.ts'
import type { TriedCode, TryStep } from '../../../shared/contract/try-event.ts'
import { typeNameOf, VALUE_TYPES } from '../../../shared/task/expressions/value-types.ts'
import { secretsOfSetup } from '../../../shared/task/secrets/script-secrets.ts'
import { DATE, REMOVED, scopedName } from '../../../shared/task/values/setup-variables.ts'
import { secretsKeeper } from '../iteration/state/code-secrets.ts'
import type { CodeLog } from '../code/code-user.ts'
import type { Flight } from '../iteration/state/flight.ts'
import type { IterationSink, VariableChange } from '../iteration/state/iteration-sink.ts'
import { scrubberFor } from '../request/scrubber.ts'
import { sentUrl } from './sent-request.ts'
import { SharedStore } from '../shared-values/shared-store.ts'
import { secretsOfShared, sharedValuesIn } from '../../../shared/task/values/shared-values.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/** What the code of a setup or teardown gets. */
export interface CodeOfLifecycle {
  summary: unknown
  log: CodeLog | undefined
}

/** What the code of one step has done. */
export interface CodeOfStep {
  code: TriedCode
  tests: TryStep['checks']
  /** Its values at the end of the step. */
  variables: Map<string, string>
}

/** Of each step, so many lines, requests and passed tests are shown. */
const MAX_OF_STEP = 200
const MAX_LINE_CHARACTERS = 16_384

/** Collects what code does while steps are executed once. */
export class CodeWatcher {
  /** The values that a setup passes on, see `setup-variables.ts`. */
  readonly values = new Map<string, string>()
  readonly store: SharedStore
  readonly log: CodeLog
  readonly sink: Partial<IterationSink>
  /** Of the steps that have not ended, by slot. */
  readonly #open = new Map<number, CodeOfStep>()
  /** Not yet in the log of a step. One that no script has written, such as a late error, goes to the next step. */
  readonly #lines: TriedCode['log'] = []
  /** They wait for the end of their step, because code may log a token before it sets it. */
  readonly #unprinted: TriedCode['log'] = []
  readonly #print: CodeLog | undefined
  /** Its variables go to other processes, as JSON. */
  readonly #passesValues: boolean

  /** @param stage its log receives the whole log, without the tokens that the steps have set so far. */
  constructor(spec: Workload, stage?: CodeOfLifecycle) {
    this.store = new SharedStore(sharedValuesIn(spec))
    const print = (this.#print = stage?.log)
    this.#passesValues = stage !== undefined && stage.summary === undefined
    this.log = (level, text) => {
      if (print !== undefined && this.#unprinted.push({ level, text }) > MAX_OF_STEP) this.#printLines()
      if (this.#lines.length <= MAX_OF_STEP) this.#lines.push({ level, text: text.slice(0, MAX_LINE_CHARACTERS) })
    }
    this.sink = {
      logged: (flight, text, write) => {
        write(text)
        this.#of(flight)
      },
      threw: (flight, path, line) => void (this.#of(flight).code.thrownAt ??= { path, line }),
      variableSet: secretsKeeper(spec),
      variableChanged: (flight, change) => this.#changed(flight, change),
      tested: (flight, name, problem) => {
        const { tests } = this.#of(flight)
        if (tests.length < (problem === null ? 1 : 2) * MAX_OF_STEP)
          tests.push({ expression: name, ok: problem === null, actual: problem ?? '', isTest: true })
      },
      codeEnded: ({ own, failure, status, dueAt }, now, ofStep) => {
        const { requests } = this.#of(ofStep).code
        const request = { method: own!.method, url: sentUrl(own!, own!.path), status: failure === null ? status : null }
        if (requests.length < MAX_OF_STEP) requests.push({ ...request, totalMs: now - dueAt })
      },
    }
  }

  skip(flight: Flight): void {
    this.#of(flight).code.isSkipped = true
  }

  /** Called when a step has ended. @param extracted its values, which code may have changed already. */
  take(flight: Flight, extracted: Record<string, string>): CodeOfStep {
    const taken = this.#of(flight)
    this.#open.delete(flight.slot)
    for (const entry of Object.entries(extracted)) this.values.set(...entry)
    this.#printLines()
    return taken
  }

  #printLines(): void {
    const scrub = scrubberFor(() => [
      ...secretsOfSetup(Object.fromEntries(this.values)).certain,
      ...secretsOfShared(this.store.values.entries()),
    ])
    for (const { level, text } of this.#unprinted.splice(0)) this.#print!(level, scrub(text))
  }

  #of({ slot, isMain, iteration }: Flight): CodeOfStep {
    // What the shared code has done counts for the first step, also if that is one of several parallel ones.
    const ofShared = isMain ? undefined : this.#open.get(iteration.slot)
    const step: CodeOfStep = this.#open.get(slot) ??
      ofShared ?? { code: { log: [], requests: [] }, tests: [], variables: new Map() }
    if (step === ofShared) this.#open.delete(iteration.slot)
    this.#open.set(slot, step)
    const { log } = step.code
    for (const line of this.#lines.splice(0))
      if (log.length <= MAX_OF_STEP) log.push(log.length < MAX_OF_STEP ? line : { level: 'warn', text: '…' })
    return step
  }

  #changed(flight: Flight, { scope, name, text, isJson, isDate, lostKind }: VariableChange): void {
    if (lostKind !== undefined && this.#passesValues)
      this.log('warn', english(msg('code.notPassedOn', { name, kind: lostKind })))
    const { variables } = this.#of(flight)
    this.values.set(
      scopedName(name, scope),
      text === null ? REMOVED : isJson ? text : (isDate ? DATE : '') + JSON.stringify(text),
    )
    if (text === null) {
      variables.delete(name)
      this.values.delete(name)
      this.values.delete(typeNameOf(name))
    } else {
      // A variable of JMeter stands for itself until it is set, which the flow may do before this step.
      if (/^\$\{[^{}]+\}$/.test(text)) variables.delete(name)
      else variables.set(name, text)
      this.values.set(name, text).set(typeNameOf(name), isJson ? VALUE_TYPES.json : VALUE_TYPES.string)
    }
  }
}
