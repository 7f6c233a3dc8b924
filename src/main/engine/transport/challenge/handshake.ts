import type { Socket } from 'node:net'
import { msg } from '../../../../shared/messages/en/lanes.ts'
import { offeredSchemes, parseChallenges, type Challenge } from '../../../auth/challenges.ts'
import type { Failure } from '../common/failure.ts'
import { headerValues } from '../common/response-head.ts'

/** What a handshake needs of a connection. */
export interface HandshakeConnection {
  readonly channel: Socket
  /** The account that has begun to log in on it with NTLM; null if none has. */
  account: string | null
}

/** The attempts of one request, until the server has accepted or refused its login. */
export interface Handshake {
  /** The next attempt is only valid on the connection of the last one. */
  readonly needsConnection: boolean
  /** Returns what to send for the next attempt. @param request the whole HTTP/1.1 message, as binary text. */
  attempt(request: string, connection: HandshakeConnection): string
  /** Returns `again` if the response is a challenge to answer, and null if it is the response to the request. */
  read(status: number, head: string, connection: HandshakeConnection): 'again' | Failure | null
  /** The request has ended, in whatever way. */
  end?(): void
}

export function challengesIn(head: string): Challenge[] {
  return parseChallenges(headerValues(head, 'www-authenticate'))
}

/** A 401 without any challenge is an ordinary response. */
export function notOffered(wanted: string, challenges: readonly Challenge[]): Failure | null {
  if (challenges.length === 0) return null
  return { kind: 'protocol', message: msg('challenge.notOffered', { wanted, offered: offeredSchemes(challenges) }) }
}

/** Replaces the fields with a name in a whole HTTP/1.1 message. @param value null removes them. */
export function withField(message: string, name: string, value: string | null): string {
  const end = message.indexOf('\r\n\r\n')
  const others = message.slice(0, end).replace(new RegExp(`\r\n${name}:[^\r]*`, 'gi'), '')
  return others + (value === null ? '' : `\r\n${name}: ${value}`) + message.slice(end)
}

export function bodyStart(message: string): number {
  return message.indexOf('\r\n\r\n') + 4
}
