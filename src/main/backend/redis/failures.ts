import { msg, type store } from '../../../shared/messages/en/store.ts'
import type { Message } from '../../../shared/messages/message.ts'
import { AppError, type AppErrorCode } from '../../../shared/errors.ts'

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
  [/NOPERM/, 'no-permission'],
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
  return { sentence: msg(`redis.${failure}`, { label }), cure: msg(`redis.${failure}.cure`) }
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
  const { command, lastNodeError } = (error ?? {}) as { command?: { args?: unknown }; lastNodeError?: unknown }
  if (command !== undefined) delete command.args
  if (lastNodeError !== undefined) forgetArguments(lastNodeError)
}

/** Whether the SELECT at the start of a connection has failed. */
export function isUnselected(error: unknown): boolean {
  return (error as { command?: { name?: string } } | null)?.command?.name === 'select'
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
