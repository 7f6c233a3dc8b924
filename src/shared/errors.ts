import { msg } from './messages/en/common.ts'
import { english, mapText, messageOfField, texts, type Text, type Translatable } from './messages/message.ts'

/**
 * There are two kinds of failure (see "Errors" in CONTRIBUTING.md).
 *
 * A *failed request* is a result of the test: it has an {@link ErrorKind} and is counted. A *failed call* of the
 * program throws an {@link AppError} with a code, a message that says what is wrong and a hint how to correct it.
 */

/** Why a request failed. The values are part of the result file, so they must not be renamed. */
export const ERROR_KINDS = [
  'dns',
  'refused',
  'reset',
  'connect-timeout',
  'timeout',
  'tls',
  'protocol',
  'eof',
  'too-many-files',
  'ports-exhausted',
  'check',
  'aborted',
  'script',
  'other',
] as const

export type ErrorKind = (typeof ERROR_KINDS)[number]

/** Failures caused by the generator's machine, not by the target. */
export const OWN_FAULTS: ReadonlySet<ErrorKind> = new Set(['too-many-files', 'ports-exhausted'])

export type AppErrorCode =
  | 'bad-input'
  | 'not-found'
  | 'conflict'
  | 'unauthorized'
  | 'target-not-allowed'
  | 'cannot-start'
  | 'script-failed'
  | 'script-aborted'
  | 'setup-timeout'
  | 'teardown-timeout'
  | 'store-unavailable'
  | 'fenced'
  | 'internal'

/** One problem with an input: where it is, what is wrong, and how to correct it. Created by {@link problem}. */
export interface Problem extends Translatable {
  /**
   * Path of the invalid value, e.g. `load.rate` or `request.headers["x y"]`; on the command line a flag such as
   * `--rate`.
   */
  path: string
  /** What is wrong, in one sentence. */
  message: string
  /** How to correct it, e.g. `Did you mean "duration"?` */
  hint?: string
  /** The invalid value. Set only if code acts on it, such as a screen that offers to allow a host. */
  value?: string
  /** For a warning: the run sends another load, or is judged otherwise, than the task says. */
  changesResult?: true
}

export function problem(path: string, message: Text, hint?: Text, value?: string): Problem {
  return { path, ...texts({ message, hint }), ...(value === undefined ? {} : { value }) }
}

/** Marks a warning that makes the headline of the run amber. Others are shown as advice. */
export function changingResult(warning: Problem): Problem {
  return { ...warning, changesResult: true }
}

/** The result of a parser for invalid text. The problem's path is empty, because only the caller knows it. */
export function refuse(message: Text, hint: Text): { ok: false; problem: Problem } {
  return { ok: false, problem: problem('', message, hint) }
}

/** An error in the form in which it is sent to another process. */
export interface WireError extends Translatable {
  code: AppErrorCode
  message: string
  hint?: string
  problems?: readonly Problem[]
}

/** An error whose message and hint can be translated. */
export class TranslatableError extends Error implements Translatable {
  /** How to correct it. */
  readonly hint: string | undefined
  declare readonly messages?: NonNullable<Translatable['messages']>

  constructor(message: Text, options: { hint?: Text; cause?: unknown } = {}) {
    super(english(message), options.cause === undefined ? undefined : { cause: options.cause })
    const { hint, messages } = texts({ message, hint: options.hint })
    this.hint = hint
    if (messages !== undefined) this.messages = messages
  }
}

export class AppError extends TranslatableError {
  readonly code: AppErrorCode
  readonly problems: readonly Problem[]

  constructor(
    code: AppErrorCode,
    message: Text,
    options: { hint?: Text; problems?: readonly Problem[]; cause?: unknown } = {},
  ) {
    super(message, options)
    this.name = 'AppError'
    this.code = code
    this.problems = options.problems ?? []
  }

  /** Restores an error that another process sent. */
  static from(error: WireError): AppError {
    const hint = messageOfField(error, 'hint')
    return new AppError(error.code, messageOfField(error, 'message'), {
      ...(hint === undefined ? {} : { hint }),
      ...(error.problems === undefined ? {} : { problems: error.problems }),
    })
  }

  /** Returns a copy with `change` applied to its message and to those of its problems. */
  mapMessages(change: (text: string) => string): AppError {
    const hint = messageOfField(this.toJSON(), 'hint')
    return new AppError(this.code, mapText(errorReason(this), change), {
      ...(hint === undefined ? {} : { hint }),
      problems: this.problems.map((each) =>
        problem(each.path, mapText(messageOfField(each, 'message'), change), messageOfField(each, 'hint'), each.value),
      ),
    })
  }

  /** The form in which the error is sent over IPC and HTTP. It never contains a stack trace. */
  toJSON(): WireError {
    return {
      code: this.code,
      message: this.message,
      ...(this.hint === undefined ? {} : { hint: this.hint }),
      ...(this.problems.length === 0 ? {} : { problems: this.problems }),
      ...(this.messages === undefined ? {} : { messages: this.messages }),
    }
  }
}

/** The error for an input with problems. It shows the first of them. */
export function inputError(problems: readonly [Problem, ...Problem[]]): AppError {
  const hint = messageOfField(problems[0], 'hint')
  return new AppError('bad-input', messageOfField(problems[0], 'message'), {
    problems,
    ...(hint === undefined ? {} : { hint }),
  })
}

/** The message of any thrown value, for quoting in another message. */
export function errorReason(error: unknown): Text {
  if (error instanceof TranslatableError) return messageOfField(error, 'message')
  return error instanceof Error ? error.message : String(error)
}

/**
 * Like {@link errorReason}, followed by the first problem of the error. Use it where a list of problems cannot be shown.
 * Nothing is added to an error with a hint, because its message and hint already explain the problem.
 */
export function detailedReasonOf(error: unknown): Text {
  const reason = errorReason(error)
  const first = error instanceof AppError && error.hint === undefined ? error.problems[0] : undefined
  if (first === undefined) return reason
  const details =
    first.path === '' ? explanationOf(first) : msg('text.placed', { place: first.path, problem: explanationOf(first) })
  return english(reason) === first.message ? details : msg('text.sentences', { first: reason, second: details })
}

/** The message of an error, followed by its hint. */
export function explanationOf(error: { message: string; hint?: string | undefined } & Translatable): Text {
  const [first, second] = [messageOfField(error, 'message'), messageOfField(error, 'hint')]
  return second === undefined ? first : msg('text.sentences', { first, second })
}

/** Turns anything that was thrown into an AppError, the only error type that stores and screens handle. */
export function asAppError(error: unknown): AppError {
  if (error instanceof AppError) return error
  if (isWireError(error)) return AppError.from(error)
  return new AppError('internal', error instanceof Error ? error.message : String(error))
}

/** Returns true for an error as plain data, as the preload script passes it. */
function isWireError(error: unknown): error is WireError {
  return (
    typeof error === 'object' && error !== null && !(error instanceof Error) && 'code' in error && 'message' in error
  )
}

/** Whether a code blames what the user has given. A command then ends with the exit code that says that nothing was sent. */
export function blamesInput(code: AppErrorCode): code is 'bad-input' | 'not-found' | 'conflict' {
  return code === 'bad-input' || code === 'not-found' || code === 'conflict'
}
