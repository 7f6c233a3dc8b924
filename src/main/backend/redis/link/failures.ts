import { msg, type store } from '../../../../shared/messages/en/store.ts'
import type { Message } from '../../../../shared/messages/message.ts'
import { AppError, type AppErrorCode } from '../../../../shared/errors.ts'
import { commandsInLine } from './script.ts'

/** All known failures of Redis: the message keys that have a `.cure` text, which explains how to fix it. */
export type RedisFailure = keyof typeof store extends infer K
  ? K extends `redis.${infer Name}.cure`
    ? Name extends `step.${string}`
      ? never
      : Name
    : never
  : never

/** Maps errors of Redis, TLS or the network to failures. The patterns are matched against `<code> <message>`. */
const MEANINGS: readonly (readonly [said: RegExp, means: RedisFailure])[] = [
  [/sentinels are unreachable.*(WRONGPASS|NOAUTH|NOPERM|invalid password|Authentication required)/is, 'sentinel-login'],
  [/DB index is out of range|invalid DB index|SELECT is not allowed/i, 'no-database'],
  [/WRONGPASS|invalid password|invalid username-password/i, 'wrong-password'],
  [/NOAUTH|Authentication required/i, 'no-password'],
  [/KEYS array|not in KEYS|undeclared key/, 'script-keys'],
  [/can't run this command|no permissions to run|not allowed from script/i, 'refused-command'],
  [/(unknown|unsupported) (Redis |sub)?command|command .*not (support|allowed)(?! when)/i, 'refused-command'],
  [/NOPERM|ACL failure|user executing the script can't/, 'no-permission'],
  [/READONLY/, 'replica'],
  [/CERT_HAS_EXPIRED/, 'expired'],
  [/ALTNAME_INVALID/, 'other-host'],
  [/SELF_SIGNED|UNABLE_TO_VERIFY|UNABLE_TO_GET_ISSUER/, 'unknown-authority'],
  [/CERTIFICATE_REQUIRED/, 'no-certificate'],
  [/EPROTO|ERR_SSL|wrong version number|before secure TLS connection/i, 'no-tls'],
  [/ECONNREFUSED/, 'refused'],
  [/ENOTFOUND|EAI_AGAIN/, 'unknown-host'],
  [/ETIMEDOUT|EHOSTUNREACH|ENETUNREACH/, 'unreachable'],
  [/sentinels? .*(unreachable|knows)|master.*(unknown|not found)|No such master/i, 'no-primary'],
  [/Command timed out/, 'late'],
  [/OOM|maxmemory/, 'full'],
  [/MISCONF/, 'cannot-save'],
  [/LOADING/, 'loading'],
  [/MOVED|CROSSSLOT|CLUSTERDOWN/, 'cluster'],
  [/WRONGTYPE/, 'foreign-keys'],
  [/user_script:/, 'script-failed'],
]
const NOT_CONNECTED =
  /isn't writeable|max retries per request|Connection is closed|ECONNRESET|EPIPE|socket hang up|aborted due to connection close|None of startup nodes/i

/**
 * `starting`: there was no working connection before. A connection that is closed without a message is then
 * `closed-at-once` instead of `not-connected`.
 */
export function failureOf(error: unknown, starting: boolean): RedisFailure | null {
  const message = messageOf(error)
  const known = MEANINGS.find(([pattern]) => pattern.test(message))?.[1]
  if (known !== undefined) return known
  return NOT_CONNECTED.test(message) ? (starting ? 'closed-at-once' : 'not-connected') : null
}

/** Describes a failure and how to fix it. `label`: the address without the password. */
export function describeFailure(
  error: unknown,
  label: string,
  starting: boolean,
): { sentence: Message; cure: Message | null } {
  const failure = failureOf(error, starting)
  if (failure === null) return { sentence: msg('redis.failed', { label, what: messageOf(error).trim() }), cure: null }
  const cure = msg(`redis.${failure}.cure`)
  if (failure === 'refused-command' || failure === 'script-failed')
    return { sentence: msg(`redis.${failure}`, { label, command: commandOf(error), what: reasonIn(error) }), cure }
  return { sentence: msg(`redis.${failure}`, { label }), cure }
}

/** What ioredis attaches to an error of Redis. `inScript` replaces the arguments of a script when they are removed. */
interface Failed {
  command?: { name?: string; args?: unknown[]; inScript?: string[] }
  lastNodeError?: unknown
}

/** The name of the command that has failed. If a line of a script has several, all are named. */
function commandOf(error: unknown): string {
  const { command, lastNodeError } = error as Failed
  if (lastNodeError !== undefined && lastNodeError !== null) return commandOf(lastNodeError)
  const named = /to run the '([\w|]+)' command/.exec(messageOf(error))?.[1]?.replace('|', ' ')
  const inScript = scriptCommandsOf(error)
  return (named ?? (inScript.length > 0 ? inScript.join('/') : (command?.name ?? '?'))).toUpperCase()
}

function scriptCommandsOf(error: unknown): string[] {
  const { name = '', args, inScript = [] } = (error as Failed).command ?? {}
  const line = /user_script:(\d+)/.exec(messageOf(error))?.[1]
  if (args === undefined || line === undefined || !/^eval/i.test(name)) return inScript
  return commandsInLine(String(args[0]), Number(line))
}

/** The error of a script without its SHA-1 and line, which mean nothing to the user. */
function reasonIn(error: unknown): string {
  const place = /\bERR |Error running script \(call to \w+\): |@?user_script: ?\d+: | script: (\w+, )?on @.*/g
  return messageOf(error).replace(place, '').trim()
}

/** `label`: the address without the password. `starting`: there was no working connection before. */
export function explainRedis(error: unknown, label: string, starting = false): AppError {
  if (error instanceof AppError) return error
  forgetArguments(error)
  const { sentence, cure } = describeFailure(error, label, starting)
  const code: AppErrorCode = starting ? 'cannot-start' : 'store-unavailable'
  return new AppError(code, sentence, { ...(cure === null ? {} : { hint: cure }), cause: error })
}

/**
 * ioredis attaches the arguments of a command to its error. Those of a login are passwords, which must not get into
 * logs.
 */
function forgetArguments(error: unknown): void {
  const { command, lastNodeError } = (error ?? {}) as Failed
  if (command !== undefined) {
    command.inScript = scriptCommandsOf(error)
    delete command.args
  }
  if (lastNodeError !== undefined) forgetArguments(lastNodeError)
}

/** Whether the SELECT at the start of a connection has failed. */
export function isUnselected(error: unknown): boolean {
  return (error as Failed | null)?.command?.name === 'select'
}

/** The code and message of an error. For a Redis Cluster, they come from the error of the last node that was tried. */
function messageOf(error: unknown): string {
  const {
    code = '',
    message = String(error),
    lastNodeError,
  } = error as { code?: string; message?: string; lastNodeError?: unknown }
  return lastNodeError === undefined || lastNodeError === null ? `${code} ${message}` : messageOf(lastNodeError)
}
