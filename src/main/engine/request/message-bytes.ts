import { msg } from '../../../shared/messages/en/sockets.ts'
import type { SentSpec } from '../../../shared/task/heartbeat.ts'
import { LaneFailure } from '../transport/common/failure.ts'

/** Returns what turns the filled-in text of a message into its bytes. That throws LaneFailure if the text gives none. */
export function decoderOf({ sendHex, sendBase64 }: SentSpec): (text: string) => Buffer {
  if (sendHex !== undefined) return fromHex
  return sendBase64 === undefined ? (text) => Buffer.from(text, 'latin1') : fromBase64
}

function fromHex(text: string): Buffer {
  const digits = text.replace(/[\s:]+|^0x/gi, '')
  const bytes = Buffer.from(digits, 'hex')
  if (2 * bytes.length !== digits.length) throw new LaneFailure('other', msg('message.notHex'))
  return bytes
}

/** Each value may end with its own padding. */
function fromBase64(text: string): Buffer {
  const pieces = text.replace(/\s+/g, '').split(/=+/)
  if (pieces.some((piece) => piece.length % 4 === 1 || /[^\w+/-]/.test(piece)))
    throw new LaneFailure('other', msg('message.notBase64'))
  return Buffer.concat(pieces.map((piece) => Buffer.from(piece, 'base64')))
}
