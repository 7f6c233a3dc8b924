import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/store.ts'
import type { Message } from '../../../shared/messages/message.ts'
import { failureOf } from './link/failures.ts'

/**
 * Describes a failed connection for the user of a join code, who has no address, password or certificate to correct.
 * Null if the usual description fits.
 */
export function describeCodeFailure(error: unknown, label: string): { sentence: Message; cure: Message } | null {
  const { code } = (error ?? {}) as { code?: string }
  if (code === 'CERT_NOT_YET_VALID' || code === 'CERT_HAS_EXPIRED')
    return { sentence: msg('joinCode.notValidNow', { label }), cure: msg('joinCode.checkClock') }
  const failure = code === 'CERT_SIGNATURE_FAILURE' ? 'unknown-authority' : failureOf(error, true)
  if (failure === 'wrong-password' || failure === 'no-password')
    return { sentence: msg('joinCode.replaced', { label }), cure: msg('joinCode.joinAgain') }
  if (failure === 'unknown-authority')
    return { sentence: msg('joinCode.otherServer', { label }), cure: msg('joinCode.setUpAgain') }
  if (failure === 'refused' || failure === 'unreachable' || failure === 'unknown-host')
    return { sentence: msg(`redis.${failure}`, { label }), cure: msg('joinCode.checkHost') }
  if (failure === 'no-tls' || failure === 'closed-at-once')
    return { sentence: msg('redis.unreachable', { label }), cure: msg('joinCode.checkHost') }
  return null
}

/** Rewords an error of connecting with {@link describeCodeFailure}. */
export function explainCodeFailure(error: AppError, label: string): AppError {
  if (error.messages?.['message']?.key === 'redis.otherSecret')
    return new AppError(error.code, msg('joinCode.otherSecret', { label }), { hint: msg('joinCode.checkVariables') })
  const isLost = error.code !== 'cannot-start' && failureOf(error.cause, false) === 'not-connected'
  const found = error.cause === undefined || isLost ? null : describeCodeFailure(error.cause, label)
  return found === null ? error : new AppError(error.code, found.sentence, { hint: found.cure, cause: error.cause })
}
