import { decorated } from '../../../../shared/decorated.ts'
import { english, mapText, type Text } from '../../../../shared/messages/message.ts'
import { msg } from '../../../../shared/messages/en/engine.ts'
import { OTHER_NAMES, type FoundNames } from '../../../../shared/results/counting/totals/found-names.ts'
import { defaultCheckOf } from '../../../../shared/task/expressions/check.ts'
import { codePart, stepTasks } from '../../../../shared/task/steps/steps.ts'
import { countCodeTime } from '../../measure/code-time.ts'
import { LogMasking } from '../../measure/log/log-masking.ts'
import { maskTokens } from '../../measure/mask-log.ts'
import { recordTimes, type Recorder } from '../../measure/recorder.ts'
import { VaryingTexts } from '../../measure/varying-texts.ts'
import { originText } from '../../transport/common/compiled-request.ts'
import { secretsKeeper } from '../state/code-secrets.ts'
import { keepSentTokens } from '../state/user-tokens.ts'
import type { CompiledStep } from '../compile-steps.ts'
import { hasTime, type StepFailure } from '../state/step-failure.ts'
import type { Flight } from '../state/flight.ts'
import type { IterationSink } from '../state/iteration-sink.ts'
import type { Workload } from '../../../../shared/task/workload.ts'

/** For each step. Tests in a loop can rightly differ only in a number, so more of them stay apart than of the messages. */
const TEST_LIMITS = { alike: 10, most: 100 }
const MESSAGE_LIMITS = { alike: 3, most: 20 }
const MAX_NAME_CHARACTERS = 200
const MAX_WAITING = 100
const OTHER_FAILURES = msg('failure.others')

interface CodeRecorderParts {
  spec: Workload
  recorder: Recorder
  /** Those of the recorder. */
  names: FoundNames
  steps: readonly CompiledStep[]
}

/** What records the steps themselves. */
interface StepRecorder extends IterationSink {
  secretsOf(flight: Flight): string[]
  messageOfCode: ((flight: Flight, failure: StepFailure) => Text) | null
}

/** Returns a sink that also records what code does. */
export function recordCode(ofSteps: StepRecorder, parts: CodeRecorderParts): IterationSink {
  const code = new CodeRecorder(parts, (flight) => ofSteps.secretsOf(flight))
  ofSteps.messageOfCode = (flight, failure) => code.messageOf(flight, failure)
  return decorated<IterationSink>(ofSteps, { ...code.sink, variableSet: secretsKeeper(parts.spec) })
}

type CodeSink = Required<Pick<IterationSink, 'tested' | 'logged' | 'skipped' | 'codeSent' | 'codeEnded' | 'codeRan'>>

/**
 * Records what code in steps does: its tests, its requests and its time. It also learns the secrets that code sets, and
 * removes them from the texts that code makes. Only tasks with code load it.
 */
class CodeRecorder {
  readonly #parts: CodeRecorderParts
  readonly #secretsOf: StepRecorder['secretsOf']
  readonly #masking: LogMasking
  /** By step: the indexes of its tests among the found names, and its error messages. */
  readonly #tests: VaryingTexts<number>[]
  readonly #messages: VaryingTexts<Text>[]
  /** The master knows a default check by its name, so that is never masked or merged with those of tests. */
  readonly #defaultChecks: number[] = []
  readonly #defaultNames: (string | null)[]
  /** New texts wait until their script pauses, because it may log or test a token before it sets it. */
  readonly #waiting: (() => void)[] = []

  constructor(parts: CodeRecorderParts, secretsOf: StepRecorder['secretsOf']) {
    this.#secretsOf = secretsOf
    this.#parts = parts
    this.#defaultNames = stepTasks(parts.spec).map((task) => defaultCheckOf(task))
    this.#masking = new LogMasking(parts.recorder.scrub)
    this.#tests = parts.steps.map(() => new VaryingTexts(TEST_LIMITS))
    this.#messages = parts.steps.map(() => new VaryingTexts(MESSAGE_LIMITS))
    parts.recorder.beforeDrain = () => this.#flush()
  }

  readonly sink: CodeSink = {
    tested: (flight, name, problem) => this.#tested(flight, name, problem === null),
    logged: (flight, text, write) => this.#later(flight, (secrets) => write(this.#masking.text(text, secrets))),
    skipped: ({ dueAt }, isPlaceholder) => {
      if (!isPlaceholder) this.#parts.recorder.tallyFor(dueAt).skippedSteps++
    },
    codeSent: ({ user, own, redirect, dueAt }, sentAt, bytes) => {
      keepSentTokens(user, own!.path, own!)
      this.#parts.recorder.reached(originText(redirect ?? own!))
      this.#parts.recorder.sentFurther(dueAt, sentAt, bytes)
    },
    codeEnded: (request, now) => this.#requestEnded(request, now),
    codeRan: ({ step }, busyMs) => {
      countCodeTime(this.#parts.steps[step]?.name ?? '', busyMs)
      this.#flush()
    },
  }

  /** The message by which a failure is grouped: without secrets, and without values that differ each time. */
  messageOf(flight: Flight, { message }: StepFailure): Text {
    const { step, user, status } = flight
    const known = this.#messages[step]!.get(english(message))
    if (known !== undefined) return known
    const named = (problem: Text): Text => msg('step.failure', { step: this.#parts.steps[step]!.name, problem })
    const create = (kept: Text): Text => {
      const secrets = this.#secretsOf(flight)
      return named(mapText(kept, (text) => this.#masked(text, secrets)))
    }
    const { codeSecrets } = user
    const text = codeSecrets === null ? message : mapText(message, (part) => codeSecrets.maskIn(part))
    return this.#messages[step]!.add(text, create, status) ?? named(OTHER_FAILURES)
  }

  #tested(flight: Flight, name: string, passed: boolean): void {
    const { step, user, iteration, dueAt } = flight
    const { recorder, names, steps } = this.#parts
    // Shared code runs before the first step is due.
    const found = recorder.tallyFor(Math.max(iteration.dueAt, dueAt)).found!
    const isDefault = name === this.#defaultNames[step]
    const known = isDefault ? this.#defaultChecks[step] : this.#tests[step]!.get(name)
    if (known !== undefined) return found.check(known, passed)
    this.#later(flight, (secrets) => {
      const placeOf = (shown: string): number => names.placeOfCheck(`${steps[step]!.name}: ${shown}`)
      if (isDefault) return found.check((this.#defaultChecks[step] = placeOf(name)), passed)
      const create = (kept: Text): number => placeOf(this.#masked(english(kept), secrets))
      const text = shortened(user.codeSecrets?.maskIn(name) ?? name)
      found.check(this.#tests[step]!.add(text, create) ?? placeOf(OTHER_NAMES.checks), passed)
    })
  }

  #requestEnded({ step, status, received, failure, iteration, dueAt, sentAt }: Flight, now: number): void {
    const { recorder, names, steps } = this.#parts
    const tally = recorder.tallyFor(dueAt)
    const row = tally.found!.step(names.placeOfRequest(codePart(steps[step]!.name)))
    tally.bytesReceived += received
    row.requests++
    if (recorder.tallyFor(iteration.dueAt) !== tally) row.ofWarmup++
    if (failure === null) tally.statuses[status]!++
    // As for the files of a page, the row shows a bad status even if the step does not fail for it.
    if (failure !== null || status >= 400) row.failed++
    if (hasTime(failure)) recordTimes(row, dueAt, sentAt, now, status)
  }

  #later(flight: Flight, use: (secrets: readonly string[]) => void): void {
    const [{ user }, known] = [flight, this.#secretsOf(flight)]
    if (this.#waiting.push(() => use([...(user.codeSecrets?.all ?? []), ...known])) >= MAX_WAITING) this.#flush()
  }

  #flush(): void {
    if (this.#waiting.length > 0) for (const finish of this.#waiting.splice(0)) finish()
  }

  #masked(text: string, secrets: readonly string[]): string {
    return maskTokens(this.#masking.text(text, secrets))
  }
}

function shortened(name: string): string {
  const cut = name.length > MAX_NAME_CHARACTERS ? `${name.slice(0, MAX_NAME_CHARACTERS).toWellFormed()}…` : name
  // A line break or an escape sequence would break the table in a terminal.
  return cut.replace(/\p{Cc}+/gu, ' ')
}
