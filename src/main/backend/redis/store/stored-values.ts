import { SerialQueue } from '../../../../shared/serial-queue.ts'
import { RecentTexts } from '../../large-texts.ts'
import { MARK_FROM, MARK_TO, script } from '../link/script.ts'
import { replyList, replyText, type RedisSpace } from '../link/space.ts'

/** A field of a hash. `key` lacks the common prefix. */
export interface Field {
  key: string
  name: string
}

/** A field with what a script has returned for it: its envelope, its mark (`markOf` in `script.ts`), or ''. */
export interface Offered extends Field {
  offer: string
}

/** Where all connections share one queue, a page delays a heartbeat too: by half a second at 100 kB/s. */
const PAGE_BYTES = 50_000
/** The most fields in one read, however small they are. */
const MAX_FIELDS = 500

/**
 * Reads the envelopes of tasks, runs and results. Scripts return only the marks of those that are large or listed. Each of
 * them is then fetched once, and not over the connection of the heartbeats.
 */
export class StoredValues {
  readonly #space: RedisSpace
  /** By their marks. */
  readonly #recent = new RecentTexts()
  /** One page at a time, so that other reads never wait long. */
  readonly #pages = new SerialQueue()

  constructor(space: RedisSpace) {
    this.#space = space
  }

  /** Empty if the field does not exist. */
  async one(field: Field): Promise<string> {
    const [sealed = ''] = await this.offered([{ ...field, offer: await this.#offerOf(field) }])
    return sealed
  }

  /** The envelopes of a few fields, without waiting for lists. */
  async offered(fields: readonly Offered[]): Promise<string[]> {
    const found: string[] = []
    for (const page of pagesOf(fields)) found.push(...(await this.#page(page)))
    return found
  }

  /** The envelopes of a list. One that has changed since it was offered is returned in its new form. */
  async listed(fields: readonly Offered[]): Promise<string[]> {
    const found = fields.map((field) => this.#known(field))
    const fetched: string[] = []
    for (const page of pagesOf(fields.filter((_, index) => found[index] === null)))
      fetched.push(...(await this.#pages.run(() => this.#page(page))))
    let next = 0
    return found.map((sealed) => sealed ?? fetched[next++] ?? '')
  }

  /** Spares this process from fetching an envelope that it has written. */
  remember(sealed: string): void {
    if (sealed !== '') this.#recent.add(markOf(sealed), sealed)
  }

  async #offerOf({ key, name }: Field): Promise<string> {
    return replyText(await this.#space.run(offerField, [key, name]))
  }

  #known({ offer }: Offered): string | null {
    return offer.startsWith('#') ? this.#recent.get(offer) : offer
  }

  async #page(fields: readonly Offered[]): Promise<string[]> {
    const found = fields.map((field) => this.#known(field))
    const missing = fields.filter((_, index) => found[index] === null).flatMap(({ key, name }) => [key, name])
    const fetched = missing.length === 0 ? [] : replyList(await this.#space.run(readFields, missing)).map(replyText)
    for (const sealed of fetched) this.remember(sealed)
    return found.map((sealed) => sealed ?? fetched.shift() ?? '')
  }
}

/** The same as `markOf` in scripts. */
function markOf(sealed: string): string {
  return `#${Buffer.byteLength(sealed)}.${sealed.slice(MARK_FROM - 1, MARK_TO)}`
}

function pagesOf(fields: readonly Offered[]): Offered[][] {
  const pages: Offered[][] = []
  let bytes = Infinity
  for (const field of fields) {
    const size = field.offer.startsWith('#') ? Number.parseInt(field.offer.slice(1), 10) || 0 : 0
    bytes += size
    if (bytes > PAGE_BYTES || pages.at(-1)?.length === MAX_FIELDS) {
      pages.push([])
      bytes = size
    }
    pages.at(-1)!.push(field)
  }
  return pages
}

/**
 * KEYS 1 prefix
 * ARGV 1 key · 2 field
 * returns its envelope if that is small, otherwise its mark; '' if there is none
 */
const offerField = script('offer-field', `return offerOf(redis.call('HGET', P .. ARGV[1], ARGV[2]))`)

/**
 * KEYS 1 prefix
 * ARGV pairs: key · field
 * returns {envelope | '', …}
 */
const readFields = script(
  'read-fields',
  `
local found = {}
for i = 1, #ARGV, 2 do found[#found + 1] = redis.call('HGET', P .. ARGV[i], ARGV[i + 1]) or '' end
return found
`,
)
