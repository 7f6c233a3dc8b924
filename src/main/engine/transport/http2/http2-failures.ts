import { msg } from '../../../../shared/messages/en/lanes.ts'
import type { Text } from '../../../../shared/messages/message.ts'
import { withServerReason } from '../common/failure.ts'
import type { Failure } from '../common/failure.ts'
import { errorName } from './http2-frames.ts'

/** A longer reason is left out. If it were shortened, a secret in it might not be recognised and masked. */
const MAX_REASON_LENGTH = 200
/** The reason in a GOAWAY frame can be binary data. It is shown only if it is text. */
const READABLE = /^[\s\x20-\x7e]*$/
/** Tomcat starts its reason with the connection and stream ids, which would put each error in its own group. */
const IDS = /^(?:(?:Connection|Stream) \[\w+\],? )+/

/** Caches one failure per error code, because a server may reset every stream. */
const resets = new Map<Text, Failure>()

/** The failure of a stream that the server has ended with RST_STREAM. */
export function resetFailure(code: number): Failure {
  const name = errorName(code)
  const failure = resets.get(name) ?? { kind: 'reset', message: msg('http2Failure.reset', { code: name }) }
  resets.set(name, failure)
  return failure
}

/** The failure of a stream whose connection the server has ended with GOAWAY. @param reason the frame's debug data. */
export function shutdownFailure(code: number, reason: string): Failure {
  const shown = reason.length <= MAX_REASON_LENGTH && READABLE.test(reason) ? reason.replace(IDS, '') : ''
  return { kind: 'reset', message: withServerReason(msg('http2Failure.goAway', { code: errorName(code) }), shown) }
}
