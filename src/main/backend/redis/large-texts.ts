import { z } from 'zod'
import { hashesIn, lightSpec, wholeSpec } from '../../../shared/task/workload/large-texts.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { hashOf, RecentTexts } from '../large-texts.ts'
import type { Vault } from './envelopes.ts'
import { allNodesSpeak } from './node-list.ts'
import { script } from './script.ts'
import { replyText, type RedisSpace } from './space.ts'

/** The first minor version of the protocol in which nodes can read large texts that are stored separately. */
const FINDS_TEXTS = 1

/**
 * Stores each large text of a cluster's tasks and runs only once, and records which tasks and runs use it. While a node
 * runs the first release, tasks are written with their texts inline, because that node may become master or execute
 * them.
 */
export class RedisLargeTexts {
  readonly #space: RedisSpace
  readonly #vault: Vault
  readonly #recent = new RecentTexts()
  readonly #downloads = new Map<string, Promise<string | null>>()

  constructor(space: RedisSpace, vault: Vault) {
    this.#space = space
    this.#vault = vault
  }

  /**
   * Stores the task's large texts, and returns the task in the form to write.
   * @param owner id of the task or run.
   */
  async keep(given: TaskSpec, owner: string): Promise<TaskSpec> {
    const light = lightSpec(given, (text) => {
      const hash = hashOf(text)
      this.#recent.add(hash, text)
      return hash
    })
    const hashes = hashesIn(light)
    if (hashes.length > 0 && !(await allNodesSpeak(FINDS_TEXTS, this.#space, this.#vault))) return this.whole(light)
    for (const hash of hashes)
      if (!(await this.#isNoted(hash, owner)) && !(await this.#store(hash, owner, '')))
        await this.#store(hash, owner, this.#sealed(hash))
    return light
  }

  async whole(spec: TaskSpec): Promise<TaskSpec> {
    const texts = new Map<string, string | null>()
    for (const hash of hashesIn(spec)) texts.set(hash, this.#recent.get(hash) ?? (await this.#read(hash)))
    return wholeSpec(spec, (hash) => texts.get(hash) ?? null)
  }

  /** Records that a task or run no longer uses these parts. */
  async release(hashes: readonly string[], owner: string): Promise<void> {
    for (const hash of hashes) await this.#space.run(releaseText, [hash, owner])
  }

  /** Whether the text is stored for this owner. Only reads, so commands for a known task work even if Redis is full. */
  async #isNoted(hash: string, owner: string): Promise<boolean> {
    const key = `${this.#space.prefix}store:text:${hash}`
    return (
      (await this.#space.ask((redis) => redis.hexists(key, `of:${owner}`))) === 1 &&
      (await this.#space.ask((redis) => redis.hexists(key, 'text'))) === 1
    )
  }

  /** Resolves with whether the text is in Redis now. */
  async #store(hash: string, owner: string, sealed: string): Promise<boolean> {
    const space = this.#space
    if (sealed === '') return (await space.run(keepText, [hash, owner, ''])) === 1
    return (await space.transfer((redis) => redis.eval(keepText.source, 1, space.prefix, hash, owner, sealed))) === 1
  }

  /** Empty if this process does not have the text. */
  #sealed(hash: string): string {
    const text = this.#recent.get(hash)
    return text === null ? '' : this.#vault.seal('text', placeOf(hash), text)
  }

  /** Callers that need the same text at the same time share one download. */
  #read(hash: string): Promise<string | null> {
    const download = this.#downloads.get(hash) ?? this.#download(hash).finally(() => this.#downloads.delete(hash))
    this.#downloads.set(hash, download)
    return download
  }

  async #download(hash: string): Promise<string | null> {
    const sealed = replyText(
      await this.#space.transfer((redis) => redis.hget(`${this.#space.prefix}store:text:${hash}`, 'text')),
    )
    const text = this.#vault.open<string>('text', placeOf(hash), sealed, z.string())
    if (text !== null) this.#recent.add(hash, text)
    return text
  }
}

function placeOf(hash: string): string {
  return `store/text/${hash}`
}

/**
 * Records that a task or run uses a large text, and stores the text if it is given.
 *
 * KEYS 1 prefix
 * ARGV 1 hash · 2 task or run · 3 envelope, or '' to check first whether it is there
 * returns 1 if the text is there now, else 0
 */
const keepText = script(
  'keep-text',
  `
local text = P .. 'store:text:' .. ARGV[1]
redis.call('HSET', text, 'of:' .. ARGV[2], '1')
if ARGV[3] ~= '' then redis.call('HSET', text, 'text', ARGV[3]) end
return redis.call('HEXISTS', text, 'text')
`,
  'bulk',
)

/**
 * Records that a task or run no longer uses a large text, and deletes the text after the last one.
 *
 * KEYS 1 prefix
 * ARGV 1 hash · 2 task or run
 */
const releaseText = script(
  'release-text',
  `
local text = P .. 'store:text:' .. ARGV[1]
redis.call('HDEL', text, 'of:' .. ARGV[2])
if redis.call('HLEN', text) <= 1 then redis.call('DEL', text) end
return 'done'
`,
)
