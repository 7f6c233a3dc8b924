import { TranslatableError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/monitors.ts'
import { type Text, messageOfField } from '../../shared/messages/message.ts'
import { describeSocketError } from '../engine/transport/common/failure.ts'
import { TooLarge } from './limits.ts'

/** Why a read failed, as a sentence. Of Node's errors only the code is used, because their texts may quote a secret. */
export function failedReadReason(thrown: unknown, signal: AbortSignal): Text {
  // A timeout causes other errors, but is itself caused by a response that is too large.
  const error: unknown = signal.aborted && !(thrown instanceof TooLarge) ? signal.reason : thrown
  if (error instanceof TranslatableError) return messageOfField(error, 'message')
  const failure = error as NodeJS.ErrnoException
  const code = String(failure.code ?? failure.name)
  if (/^(?:Z_|HPE_)/.test(code)) return msg('scrape.damaged', { code })
  return msg('scrape.requestFailed', { failure: describeSocketError(failure, false).message })
}
