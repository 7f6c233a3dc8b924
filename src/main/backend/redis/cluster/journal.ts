import { randomBytes } from 'node:crypto'
import { deflateRawSync, inflateRawSync } from 'node:zlib'
import { afterChanges } from '../../../../shared/changes/apply-change.ts'
import { Edition, textOfState } from '../../../../shared/changes/edition.ts'
import type { RunView } from '../../../../shared/results/run.ts'
import type { Vault } from '../envelopes/envelopes.ts'
import { stateShape } from '../envelopes/shapes.ts'
import { replyList, replyText } from '../link/space.ts'

/**
 * A journal holds a value that changes each second, the state or the view of a run, in fields of the run's hash. Each
 * commit adds an entry with its change, and a piece of a new checkpoint that is as long as that change. When the last
 * piece is written, everything before that checkpoint is deleted. So all commits have about the same size however large
 * the value is, and a reader never needs more than about three times the compressed value.
 *
 * | field | holds |
 * |---|---|
 * | `<name>.head` | the {@link Head}, separated by spaces |
 * | `<name>.c<n>` | envelope of the change that leads to entry n |
 * | `<name>.p<n>` | piece of the envelope of a checkpoint |
 */
export type JournalName = 'state' | 'view'

interface Head {
  /** Random. A new journal has another one. */
  id: string
  /** The complete checkpoint has the value of entry `first`. Its pieces are in the entries up to `complete`. */
  first: number
  complete: number
  last: number
}

/** What the writer knows after an entry. */
export interface Written extends Head {
  editionId: symbol
  /** The checkpoint in progress, with what is left of its envelope. */
  next: { first: number; rest: string } | null
}

export interface Entry {
  fields: [field: string, value: string][]
  removed: string[]
  /** To be passed to the next call, once this entry is stored. */
  written: Written
}

/** A journal's value as far as it was read. */
export interface Replica extends Pick<Head, 'id' | 'last'> {
  value: unknown
}

/** Limits the number of entries of a value that hardly changes. */
const MIN_PIECE = 400

export class Journal {
  readonly #vault: Vault
  readonly #name: JournalName
  readonly #runId: string

  constructor(vault: Vault, name: JournalName, runId: string) {
    this.#vault = vault
    this.#name = name
    this.#runId = runId
  }

  /** The first entry of a new journal, with a whole checkpoint. */
  begin(edition: Edition): Entry {
    const id = randomBytes(6).toString('hex')
    const written = { id, first: 0, complete: 0, last: 0, editionId: edition.id, next: null }
    return this.#entry(written, [[this.#field('p', 0), this.#seal(id, 'p', 0, textOfState(edition))]], [])
  }

  /** The next entry. Null if this edition does not follow the one that was written last. */
  add(before: Written, edition: Edition): Entry | null {
    const text = edition.changeSince(before.editionId)
    if (text === null) return null
    const { id } = before
    const last = before.last + 1
    const change = this.#seal(id, 'c', last, text)
    const { first, rest } = before.next ?? { first: last, rest: this.#seal(id, 'p', last, textOfState(edition)) }
    const length = Math.max(MIN_PIECE, change.length)
    const fields: Entry['fields'] = [
      [this.#field('c', last), change],
      [this.#field('p', last), rest.slice(0, length)],
    ]
    const written = { ...before, last, editionId: edition.id, next: { first, rest: rest.slice(length) } }
    if (rest.length > length) return this.#entry(written, fields, [])
    const outdated = Array.from({ length: first - before.first }, (_, i) => before.first + i)
    const removed = outdated.flatMap((n) => [this.#field('c', n), this.#field('p', n)])
    return this.#entry({ ...written, first, complete: last, next: null }, fields, removed)
  }

  /**
   * Reads a reply of the script helper `journal`. Null if anything in it is missing or not signed for its place.
   * @param known what the reader had when it asked.
   */
  read(reply: unknown, known?: Replica): Replica | null {
    const [head, checkpoint, entries] = replyList(reply)
    const [id = '', first, , end] = replyText(head).split(' ')
    const changes = replyList(entries).map(replyText)
    const [from, last] = [Number(end) - changes.length, Number(end)]
    const start = id === known?.id && from === known.last ? known : this.#checkpoint(id, Number(first), checkpoint)
    if (start?.last !== from) return null
    const texts = changes.map((sealed, i) => this.#open(id, 'c', from + 1 + i, sealed))
    return texts.every((text) => text !== null) ? { id, last, value: afterChanges(start.value, texts) } : null
  }

  #checkpoint(id: string, first: number, sealed: unknown): Replica | null {
    const text = this.#open(id, 'p', first, replyText(sealed))
    return text === null ? null : { id, last: first, value: JSON.parse(text) }
  }

  #entry(written: Written, fields: Entry['fields'], removed: string[]): Entry {
    return { fields: [...fields, [`${this.#name}.head`, headOf(written)]], removed, written }
  }

  #field(kind: 'c' | 'p', entry: number): string {
    return `${this.#name}.${kind}${entry}`
  }

  #seal(id: string, kind: 'c' | 'p', entry: number, text: string): string {
    const packed = deflateRawSync(text, { level: 3 }).toString('base64')
    return this.#vault.seal(this.#name, this.#place(id, kind, entry), packed)
  }

  /** The data is not decompressed before its signature has been checked. */
  #open(id: string, kind: 'c' | 'p', entry: number, sealed: string): string | null {
    const packed = this.#vault.open<string>(this.#name, this.#place(id, kind, entry), sealed, stateShape)
    return packed === null ? null : inflateRawSync(Buffer.from(packed, 'base64')).toString()
  }

  #place(id: string, kind: 'c' | 'p', entry: number): string {
    return `${this.#name}/${this.#runId}/${id}/${kind}${entry}`
  }
}

function headOf({ id, first, complete, last }: Head): string {
  return `${id} ${first} ${complete} ${last}`
}

/** What a commit changes in the hash of its run. */
export interface HashUpdate {
  /** Whether all fields that the hash had are deleted first. */
  replaces: boolean
  fields: [field: string, value: string][]
  removed: string[]
}

/** The journals of a run, as its master has written them. */
export interface RunJournals {
  state: Written
  view: Written
  lastView: Edition<RunView>
}

/** Adds a state and a view to the journals of a run, or begins new ones. */
export function journalUpdate(
  vault: Vault,
  { runId, state, view }: { runId: string; state: Edition; view: RunView },
  before: RunJournals | undefined,
): HashUpdate & { journals: RunJournals } {
  const [states, views] = [new Journal(vault, 'state', runId), new Journal(vault, 'view', runId)]
  const lastView = new Edition(view, before?.lastView)
  const added = before && states.add(before.state, state)
  const stateEntry = added ?? states.begin(state)
  const viewEntry = (before && added && views.add(before.view, lastView)) ?? views.begin(lastView)
  return {
    replaces: added == null,
    fields: [...stateEntry.fields, ...viewEntry.fields],
    removed: [...stateEntry.removed, ...viewEntry.removed],
    journals: { state: stateEntry.written, view: viewEntry.written, lastView },
  }
}
