import type { ScriptName } from '../../../java/jmeter-names.ts'
import { JavaError, Unsupported } from '../../../java/runtime/errors.ts'
import { javaText } from '../../../java/runtime/text.ts'
import { arrayOf } from '../../../java/runtime/values.ts'
import { LEFT } from '../script-call.ts'
import { describeThrown } from '../step-run.ts'
import { textOfVariable } from '../variable-texts.ts'
import { CONTROLLERS } from './controllers.ts'
import { latestSample, previousResult, resultObject } from './sample-objects.ts'
import { Sample } from './sample.ts'
import { integerOrNull } from './thread-objects.ts'
import type { ElementRun, Thread } from './thread.ts'

/** Executes the scripts of elements and functions. An exception fails the step, but as in JMeter, all else goes on. */

type Body = () => unknown
type Outcome = { value: unknown } | { error: unknown }

/** Gives a promise only if the script does. */
function attempt<T>(thread: Thread, body: Body, end: (outcome: Outcome) => T): T | Promise<T> {
  const ended = (outcome: Outcome): T => {
    if ('error' in outcome && outcome.error === LEFT) throw LEFT
    try {
      thread.properties.writeBack()
      thread.vars.updateTexts()
    } catch (error) {
      outcome = { error }
    }
    if ('error' in outcome && outcome.error instanceof Unsupported) {
      // JMeter would go on with a value that we lack, so the rest of the iteration would be wrong.
      thread.context.stopOnException()
      throw outcome.error
    }
    return end(outcome)
  }
  let value: unknown
  try {
    value = body()
  } catch (error) {
    return ended({ error })
  }
  if (!(value instanceof Promise)) return ended({ value })
  return value.then(
    (result: unknown) => ended({ value: result }),
    (error: unknown) => ended({ error }),
  )
}

function begin(thread: Thread, label: string): ElementRun {
  thread.element = { label, assigned: {} }
  thread.takeResponse()
  return thread.element
}

/** Null after an exception, which is reported. */
function valueOf(thread: Thread, outcome: Outcome): unknown {
  if ('value' in outcome) return outcome.value ?? null
  thread.context.caught(outcome.error)
  return null
}

const isTrue = (value: unknown): boolean => javaText(value ?? null).toLowerCase() === 'true'

function preProcessor(thread: Thread, label: string, body: Body): unknown {
  begin(thread, label)
  return attempt(thread, body, (outcome) => void valueOf(thread, outcome))
}

function assertion(thread: Thread, label: string, body: Body): unknown {
  if (thread.isIgnoring) return undefined
  const { assigned } = begin(thread, label)
  const sample = latestSample(thread)
  sample.applyChecks()
  return attempt(thread, body, (outcome) => {
    const message = isTrue(assigned['Failure']) ? javaText(assigned['FailureMessage'] || 'failed') : null
    const problem = 'error' in outcome ? describeThrown(outcome.error, true) : message
    sample.hasFailedAssertion ||= problem !== null
    thread.context.tested(label, problem)
  })
}

/** @param finish gives the sample what the script has returned and assigned. */
function sampler(finish: (sample: Sample, value: unknown, run: ElementRun) => void) {
  return (thread: Thread, label: string, body: Body): unknown => {
    const run = begin(thread, label)
    const sample = (run.sample = new Sample(label))
    return attempt(thread, body, (outcome) => {
      delete run.sample
      sample.timeMs = Date.now() - sample.startedAt
      const value = valueOf(thread, outcome)
      if ('value' in outcome) finish(sample, value, run)
      else Object.assign(sample, { declared: false, code: '500', message: describeThrown(outcome.error, true) })
      thread.sampled(sample)
    })
  }
}

function timer(thread: Thread, label: string, body: Body): unknown {
  begin(thread, label)
  return attempt(thread, body, (outcome) => Math.max(0, Number(integerOrNull(javaText(valueOf(thread, outcome))) ?? 0)))
}

/** For `__groovy` and its kind. After an exception, the text is empty and the variable stays as it is. */
function scriptFunction(textOf: (value: unknown) => string) {
  return (thread: Thread, body: Body, variable = ''): unknown => {
    const evaluate = (): string => {
      const text = textOf(body())
      if (variable.trim() !== '') thread.vars.put(variable.trim(), text)
      return text
    }
    return attempt(thread, evaluate, (outcome) => valueOf(thread, outcome) ?? '')
  }
}

const javaFunction = scriptFunction((value) => (value == null ? '' : javaText(value)))
/** A condition means the same in all languages. */
const conditionText = scriptFunction((value) =>
  typeof value === 'boolean' || typeof value === 'string' ? String(value) : value == null ? '' : 'other',
)

/** The condition of a While controller. JMeter evaluates it at the end of a round, and again at the start of the next. */
function repeats(thread: Thread, key: string, condition: () => string): boolean {
  const holds = (isAtEnd: boolean): boolean => {
    const text = condition().trim().toLowerCase()
    return text === 'last' || (isAtEnd && text === '') ? thread.lastSampleOk : text !== 'false'
  }
  const { memory, user } = thread
  const goesOn = (memory.get(key) !== user.iterations || holds(true)) && holds(false)
  memory.set(key, goesOn ? user.iterations : -1)
  return goesOn
}

export const ELEMENTS = {
  preProcessor,
  postProcessor: (thread: Thread, label: string, body: Body) =>
    thread.isIgnoring ? undefined : preProcessor(thread, label, body),
  assertion,
  listener(thread: Thread, label: string, body: Body): unknown {
    if (thread.isIgnoring || latestSample(thread).isIgnored) return undefined
    latestSample(thread).applyChecks()
    return preProcessor(thread, label, body)
  },
  scriptSampler: sampler((sample, value) => {
    if (value !== null && sample.body.length === 0) sample.setResult(value)
  }),
  beanShellSampler: sampler((sample, value, { assigned }) => {
    const { ResponseCode = '200', ResponseMessage = 'OK', IsSuccess = true } = assigned
    if (value !== null) sample.setResult(value)
    sample.code = javaText(ResponseCode)
    sample.message = javaText(ResponseMessage)
    sample.declared = isTrue(IsSuccess)
  }),
  timer,
  groovyText: javaFunction,
  beanshellText: javaFunction,
  jexlText: javaFunction,
  javascriptText: scriptFunction((value) => (value == null ? '' : (value as { toString(): string }).toString())),
  isTrue: (_: Thread, text: string) => isTrue(text.trim()),
  repeats,
  decideIf: (thread: Thread, name: string, body: Body) =>
    CONTROLLERS.decide(thread, name, () => isTrue(String(conditionText(thread, body)).trim())),
  decideWhile: (thread: Thread, name: string, body: Body) =>
    CONTROLLERS.decide(thread, name, () => repeats(thread, name, () => String(conditionText(thread, body)))),
  lastSampleOk: (thread: Thread) => thread.lastSampleOk,
  /** JMeter fails a sample without sending it if Java refuses its URL, as it does one with an unset `${name}`. */
  checkUrlValues({ user, context }: Thread, ...names: string[]): void {
    for (const name of names) {
      const text = textOfVariable(user.variables.variables.get(name)) ?? ''
      const [found] = /\$\{|["<>\\^`{|}]/.exec(text) ?? []
      if (found === undefined) continue
      const problem = found === '${' ? 'is not set' : `has the character ${found}`
      return context.refuseRequest(`${name} in the URL ${problem}`)
    }
  },
  refuseUrl: ({ context }: Thread, parameter: string): void =>
    context.refuseRequest(`the parameter ${parameter} has a character that a URL cannot contain`),
  keepResult: (thread: Thread) => void begin(thread, ''),
  /** JMeter compiles a script once, with the values that its `${…}` had then. */
  firstValue: ({ memory }: Thread, key: string, text: string) => memory.get(key) ?? memory.set(key, text).get(key),
  threadGroup: (thread: Thread, name: string, number = 1, restarts = false) =>
    void (thread.group = { name, number, restarts }),
  sleep({ user }: Thread, ms: unknown): Promise<null> {
    if (typeof ms !== 'number' && typeof ms !== 'bigint') throw new Unsupported('sleep without a whole number')
    if (ms < 0) throw new JavaError('IllegalArgumentException', 'timeout value is negative')
    return new Promise((resolve) => user.running.call.setTimer(resolve, Number(ms), [null], false))
  },
}

/** `SampleResult`: that of the running script sampler, or else the latest. */
export function ownResult(thread: Thread): ReturnType<typeof resultObject> {
  return resultObject({ thread, sample: () => thread.element.sample ?? latestSample(thread) })
}

const argsOf = ({ element }: Thread): unknown =>
  arrayOf(
    'String',
    javaText(element.assigned['Parameters'] ?? '')
      .split(' ')
      .filter(Boolean),
  )

/** The values of the names of `script` until they are assigned. */
const INITIAL: Record<ScriptName, (thread: Thread) => unknown> = {
  Label: ({ element }) => element.label,
  Parameters: () => '',
  args: argsOf,
  bsh: (thread) => ({ getArgs: () => argsOf(thread) }),
  threadName: ({ name }) => name,
  prev: previousResult,
  data: (thread) => ownResult(thread).getResponseData(),
  ResponseData: (thread) => ownResult(thread).getResponseData(),
  ResponseCode: (thread) => ownResult(thread).getResponseCode(),
  ResponseMessage: (thread) => ownResult(thread).getResponseMessage(),
  ResponseHeaders: (thread) => ownResult(thread).getResponseHeaders(),
  RequestHeaders: (thread) => ownResult(thread).getRequestHeaders(),
  SampleLabel: (thread) => ownResult(thread).getSampleLabel(),
  Successful: (thread) => ownResult(thread).isSuccessful(),
  IsSuccess: () => true,
  Failure: () => false,
  FailureMessage: () => '',
}

export function scriptObject(thread: Thread): object {
  return new Proxy(INITIAL, {
    get(_, name: ScriptName) {
      const { assigned } = thread.element
      return name in assigned || !Object.hasOwn(INITIAL, name) ? assigned[name] : INITIAL[name](thread)
    },
    set: (_, name, value) => Reflect.set(thread.element.assigned, name, value),
  })
}
