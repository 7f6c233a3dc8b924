import { MASK, maskBody } from '../../../shared/task/masking.ts'
import { list, member, number, percentEncoded, record, text, type Foreign } from '../../imports/common/foreign.ts'
import { contentOf, siteOf } from '../../imports/formats/har-entries.ts'
import { isSocket, type RecordedEntry, type RecordedRequest } from './recorded-request.ts'
import type { TypedValues } from './typed-values.ts'

/** Longest part of a message that is shown, in characters. */
const MAX_SHOWN = 100
const MIN_TEXT = 3
/** Sent by libraries to open a connection and to keep it open. */
const KEEP_ALIVE = /^\P{L}*(?:probe)?$|^.{0,80}\b(?:ping|pong|heartbeat|keep-?alive)\b.{0,40}$/iu
/** Messages that only subscribe or authenticate, and change no data. */
const SUBSCRIPTION = /^\P{L}*(?:(?:un)?subscribe|auth)\b/iu
/** The separator between Engine.IO packets, from version 4 on. */
const PACKETS = '\x1e'

interface Message {
  /** ms since the epoch. */
  at: number
  /** Null if it is not text. */
  text: string | null
  site: string
}

/**
 * The messages that the page sent over a WebSocket after the user first entered something, without passwords. A task
 * cannot send them. Messages with entered text come first, and similar ones are listed once.
 */
export function socketMessages(
  document: unknown,
  entries: readonly RecordedEntry[],
  requests: readonly RecordedRequest[],
  { user, password, texts }: TypedValues,
): string[] {
  const log = record(member(document, 'log'))
  const since = enteredAt(log)
  const secrets = secretsOf(log, password?.value ?? '')
  const sites = new Set(requests.map(({ url }) => siteOf(url)))
  const entered = [user, password, ...texts].flatMap((one) =>
    one === null || one.value.length < MIN_TEXT ? [] : [one.value, JSON.stringify(one.value).slice(1, -1)],
  )
  const messages = entries
    .flatMap(messagesOf)
    .filter(({ at }) => at >= since)
    .map((message) => ({ ...message, isEntered: entered.some((one) => message.text?.includes(one) === true) }))
    .filter(({ text: sent, site, isEntered }) => isEntered || (sites.has(site) && maySave(sent)))
  const shown = [...messages.filter(({ isEntered }) => isEntered), ...messages.filter(({ isEntered }) => !isEntered)]
  const similar = new Map<string, string>()
  for (const message of shown) {
    const line = shownText(message, secrets)
    const kind = line.replace(/\d+/g, '').slice(0, MAX_SHOWN / 2)
    if (!similar.has(kind)) similar.set(kind, line)
  }
  return [...similar.values()]
}

function maySave(message: string | null): boolean {
  return message === null || !(KEEP_ALIVE.test(message) || SUBSCRIPTION.test(message))
}

/** When the user first entered something; 0 for recordings of other programs, which do not contain this. */
function enteredAt(log: Foreign): number {
  if (log['_typed'] === undefined) return 0
  return Math.min(...list(log['_typed']).map((one) => number(record(one)['at']) ?? Infinity))
}

/** The password and its prefixes, because some pages send it after each keystroke. */
function secretsOf(log: Foreign, password: string): string[] {
  const typed = list(log['_typed'])
    .map(record)
    .flatMap(({ type, value }) => (type === 'password' ? [text(value) ?? ''] : []))
  return [...new Set([password, ...typed])]
    .filter((one) => one.length >= MIN_TEXT)
    .toSorted((one, other) => other.length - one.length)
    .flatMap((one) => [JSON.stringify(one).slice(1, -1), percentEncoded(one)])
}

/** Socket.IO sends messages as requests until its WebSocket is open, or if it cannot be opened. */
function messagesOf({ entry, messages }: RecordedEntry): Message[] {
  const site = siteOf(entry.url)
  if (isSocket(entry) && entry.method === 'POST' && entry.post !== null)
    return (contentOf(entry.post).written ?? '')
      .split(PACKETS)
      .map((packet) => ({ at: entry.startMs ?? 0, text: packet, site }))
  return messages
    .map(record)
    .filter(({ type }) => type === 'send')
    .map(({ time, opcode, data }) => ({
      at: (number(time) ?? 0) * 1000,
      text: opcode === 1 ? (text(data) ?? '') : null,
      site,
    }))
}

function shownText({ text: sent }: Message, secrets: readonly string[]): string {
  if (sent === null) return 'binary data'
  const masked = secrets.reduce((one, secret) => one.replaceAll(secret, MASK), maskBody(sent))
  const line = masked.replace(/\s+/g, ' ').trim()
  return line.length > MAX_SHOWN ? `${line.slice(0, MAX_SHOWN)}…` : line
}
