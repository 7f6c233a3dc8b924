import type { Translatable } from '../../../messages/message.ts'

/** Whether the error is the loss of a held connection, whose request did get its response. */
export function isLoss(error: Translatable): boolean {
  return hasMessage(error, 'hold.lost')
}

/** Whether a response had begun, but did not end within the timeout. */
export function isUnfinished(error: Translatable): boolean {
  return hasMessage(error, 'failure.incomplete')
}

/** Whether the server has reported the error in a response with a good status. */
export function isReported(error: Translatable): boolean {
  return ['streamFailure.error', 'streamFailure.givenUp', 'rpcFailure.error', 'rpcFailure.tool'].some((key) =>
    hasMessage(error, key),
  )
}

/** The text of an error may begin with the name of its step, so the message is searched in its parts too. */
function hasMessage({ messages = {} }: Translatable, key: string): boolean {
  return Object.values(messages).some((part) => part.key === key || hasMessage(part, key))
}
