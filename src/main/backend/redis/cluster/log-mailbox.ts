import { z } from 'zod'
import { OMISSIONS } from '../../../../shared/results/logged-lines.ts'
import type {
  Delivery,
  LogConnection,
  LogMailbox,
  LogOrder,
  LogPiece,
  Receipt,
  SenderReport,
} from '../../log-mailbox.ts'
import type { RedisClient } from '../link/clients.ts'
import type { Vault } from '../envelopes/envelopes.ts'
import { explainRedis } from '../link/failures.ts'
import { endLog, sendLogPieces, sendLogReport, takeLog } from './log-scripts.ts'
import type { Script } from '../link/script.ts'
import { numberOf, replyList, replyText, type RedisSpace } from '../link/space.ts'

/** The mailbox is deleted this long after the reader's last call, ms. Longer than a transfer can hang. */
const LIVES_MS = 60_000
/** How long it then tells senders that the reader has finished, ms. */
const OVER_LIVES_MS = 10_000
const MAX_FILES = 100

const whole = z.number().int().min(0)
const orderShape = z.looseObject({
  files: z.array(z.looseObject({ format: z.string(), failedOnly: z.boolean(), isClosed: z.boolean() })).max(MAX_FILES),
  phase: z.enum(['open', 'ending', 'over']),
  isDiskSlow: z.boolean(),
})
const droppedShape = z.looseObject(Object.fromEntries(OMISSIONS.map((cause) => [cause, whole.optional()])))
const reportShape = z.looseObject({
  nodeId: z.string(),
  name: z.string(),
  revision: whole,
  state: z.enum(['sending', 'complete', 'left']),
  pieces: whole,
  files: z.array(z.looseObject({ lines: whole, dropped: droppedShape })).max(MAX_FILES),
  isHeldUp: z.boolean(),
})

export function redisLogMailbox(space: RedisSpace, vault: Vault): LogMailbox {
  return {
    order: async (runId) =>
      orderIn(vault, runId, await space.ask((redis) => redis.hget(`${space.prefix}log:${runId}`, 'order'))),
    connect: (runId) => new RedisLogConnection(space, vault, runId),
  }
}

function orderIn(vault: Vault, runId: string, reply: unknown): LogOrder | null {
  return vault.open<LogOrder>('log', `log/${runId}`, textOf(reply), orderShape)
}

class RedisLogConnection implements LogConnection {
  readonly #space: RedisSpace
  readonly #vault: Vault
  readonly #runId: string
  #open: { client: Promise<RedisClient>; release: () => void } | null = null
  #turn = 0

  constructor(space: RedisSpace, vault: Vault, runId: string) {
    this.#space = space
    this.#vault = vault
    this.#runId = runId
  }

  async send(sender: string, report: SenderReport, pieces: readonly LogPiece[]): Promise<Receipt | null> {
    const [sealed, ...numbers] = await this.#run(pieces.length === 0 ? sendLogReport : sendLogPieces, [
      sender,
      this.#vault.seal('log', this.#placeOf(sender), report),
      pieces[0]?.seq ?? 0,
      ...pieces.map((piece) => this.#pack(sender, piece)),
    ])
    const order = orderIn(this.#vault, this.#runId, sealed)
    const [confirmed = 0, stored = 0, freeBytes = 0, room = 0] = numbers.map((reply) => numberOf(textOf(reply)))
    return order && { order, confirmed, stored, freeBytes, isRedisFull: room === 0 }
  }

  async take(order: LogOrder, confirmed: ReadonlyMap<string, number>, maxBytes: number): Promise<Delivery> {
    const sealed = this.#vault.seal('log', `log/${this.#runId}`, order)
    const [reports, pieces, waiting] = await (order.phase === 'over'
      ? this.#run(endLog, [sealed, OVER_LIVES_MS])
      : this.#run(takeLog, [sealed, LIVES_MS, Math.ceil(maxBytes), this.#turn++, ...[...confirmed].flat()]))
    return {
      reports: bySender(reports, 2, (sender, [report]) =>
        this.#vault.open<SenderReport>('log', this.#placeOf(sender), textOf(report), reportShape),
      ),
      pieces: bySender(pieces, 3, (sender, [seq, packed]) => this.#unpack(sender, numberOf(textOf(seq)), packed)),
      waiting: replyList(waiting).map(textOf),
    }
  }

  close(): void {
    this.#open?.release()
    this.#open = null
  }

  /** The number of the file is one byte before the lines. */
  #pack(sender: string, { seq, file, bytes }: LogPiece): Buffer {
    return this.#vault.sealBytes('log', `${this.#placeOf(sender)}/${seq}`, Buffer.concat([Buffer.of(file), bytes]))
  }

  #unpack(sender: string, seq: number, packed: unknown): LogPiece | null {
    if (!Buffer.isBuffer(packed)) return null
    const opened = this.#vault.openBytes('log', `${this.#placeOf(sender)}/${seq}`, packed)
    return opened && { seq, file: opened[0]!, bytes: opened.subarray(1) }
  }

  #placeOf(sender: string): string {
    return `log/${this.#runId}/${sender}`
  }

  async #run(script: Script, args: readonly (string | number | Buffer)[]): Promise<unknown[]> {
    try {
      return replyList(await this.#space.runForBytes(await this.#client(), script, [this.#runId, ...args]))
    } catch (error) {
      this.close()
      throw explainRedis(error, this.#space.label)
    }
  }

  /** A transfer that lasts until it is released. */
  #client(): Promise<RedisClient> {
    if (this.#open !== null) return this.#open.client
    const [opened, released] = [Promise.withResolvers<RedisClient>(), Promise.withResolvers<void>()]
    this.#open = { client: opened.promise, release: released.resolve }
    this.#space.transfer((redis) => (opened.resolve(redis), released.promise)).catch(opened.reject)
    return opened.promise
  }
}

/** Reads a flat list whose rows begin with a sender. Rows that cannot be read are left out. */
function bySender<T>(
  reply: unknown,
  width: number,
  read: (sender: string, rest: unknown[]) => T | null,
): [string, T][] {
  const [flat, rows] = [replyList(reply), [] as [string, T][]]
  for (let at = 0; at < flat.length; at += width) {
    const sender = textOf(flat[at])
    const value = read(sender, flat.slice(at + 1, at + width))
    if (value !== null) rows.push([sender, value])
  }
  return rows
}

function textOf(reply: unknown): string {
  return Buffer.isBuffer(reply) ? reply.toString() : replyText(reply)
}
