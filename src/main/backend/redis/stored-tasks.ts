import { msg } from '../../../shared/messages/en/store.ts'
import { createHash } from 'node:crypto'
import { AppError } from '../../../shared/errors.ts'
import { hashesIn, lightSpec } from '../../../shared/task/workload/large-texts.ts'
import type { Task } from '../../../shared/task/task.ts'
import type { Vault } from './envelopes.ts'
import type { RedisLargeTexts } from './large-texts.ts'
import { script } from './script.ts'
import { deletedShape, taskShape } from './shapes.ts'
import { pairsOf, replyText, type RedisSpace } from './space.ts'
import { mapSpecs } from '../../../shared/task/running/saved-task.ts'
import { settled } from '../../../shared/task/running/transition.ts'

/**
 * Maximum number of attempts for a change that conflicts with writes of other processes. This many conflicts in a row
 * mean that something is wrong.
 */
const ATTEMPTS = 100
const PENDING: ReadonlySet<Task['status']> = new Set(['pending-run', 'pending-rate-change', 'pending-stop'])

/** A deleted task that can still be restored. */
interface Deleted {
  task: Task
  deletedAt: number
}

/** The current state of a task id: a task, a deleted task, or neither. */
export interface TaskSlot {
  task: Task | null
  deleted: Deleted | null
}

/**
 * The tasks of a cluster in Redis. A change is decided here and written only if no other process has written meanwhile.
 */
export class StoredTasks {
  readonly #space: RedisSpace
  readonly #vault: Vault
  readonly #texts: RedisLargeTexts

  constructor(space: RedisSpace, vault: Vault, texts: RedisLargeTexts) {
    this.#space = space
    this.#vault = vault
    this.#texts = texts
  }

  /** Without large texts. */
  async all(): Promise<Task[]> {
    const all = pairsOf(await this.#space.ask((redis) => redis.call('HGETALL', this.#keyOf('tasks')))).flatMap(
      ([id, sealed]) => this.#open(id, replyText(sealed)) ?? [],
    )
    return all.map((task) => ({ ...task, spec: lightSpec(task.spec, () => '') }))
  }

  async one(id: string): Promise<Task | null> {
    const task = this.#open(id, replyText(await this.#space.ask((redis) => redis.hget(this.#keyOf('tasks'), id))))
    return task && mapSpecs(task, (spec) => this.#texts.whole(spec))
  }

  async isDeleted(id: string): Promise<boolean> {
    const sealed = replyText(await this.#space.ask((redis) => redis.hget(this.#keyOf('deleted'), id)))
    return this.#openDeleted(id, sealed) !== null
  }

  async pending(): Promise<Task[]> {
    return pairsOf(await this.#space.run(pendingTasks))
      .flatMap(([id, sealed]) => this.#open(id, replyText(sealed)) ?? [])
      .filter(({ status }) => PENDING.has(status))
  }

  /** `decide` may be called several times. If it throws, nothing is changed. */
  async change(id: string, decide: (now: TaskSlot) => TaskSlot): Promise<TaskSlot> {
    for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
      const read = replyText(await this.#space.ask((redis) => redis.hget(this.#keyOf('tasks'), id)))
      const known = this.#openDeleted(
        id,
        replyText(await this.#space.ask((redis) => redis.hget(this.#keyOf('deleted'), id))),
      )
      const before = { task: this.#open(id, read), deleted: known }
      const wanted = await this.#written(id, decide(before))
      if (!(await this.#swap(id, read, wanted))) continue
      const needed = new Set(textsOf(wanted))
      await this.#texts.release(
        textsOf(before).filter((hash) => !needed.has(hash)),
        id,
      )
      return wanted
    }
    throw new AppError('conflict', msg('task.writeConflict'), { hint: msg('hint.tryAgain') })
  }

  /** Permanently removes the tasks that were deleted before this time. */
  async purge(before: number): Promise<void> {
    const all = pairsOf(await this.#space.ask((redis) => redis.call('HGETALL', this.#keyOf('deleted'))))
    const due = all
      .map(([id, sealed]) => ({ id, deleted: this.#openDeleted(id, replyText(sealed)) }))
      .filter(({ deleted }) => (deleted?.deletedAt ?? 0) < before)
    if (due.length > 0) await this.#space.ask((redis) => redis.hdel(this.#keyOf('deleted'), ...due.map(({ id }) => id)))
    for (const { id, deleted } of due) await this.#texts.release(textsOf({ task: null, deleted }), id)
  }

  /** Stores large texts separately, unless the cluster has a node that is too old to read them that way. */
  async #written(id: string, { task, deleted }: TaskSlot): Promise<TaskSlot> {
    return {
      task: task && (await mapSpecs(task, (spec) => this.#texts.keep(spec, id))),
      deleted: deleted && {
        ...deleted,
        task: { ...deleted.task, spec: await this.#texts.keep(deleted.task.spec, id) },
      },
    }
  }

  async #swap(id: string, read: string, { task, deleted }: TaskSlot): Promise<boolean> {
    const outcome = await this.#space.run(swapTask, [
      id,
      read === '' ? '' : createHash('sha1').update(read).digest('hex'),
      task === null ? '' : this.#vault.seal('task', `store/task/${id}`, task),
      task !== null && PENDING.has(task.status) ? '1' : '',
      deleted === null ? '' : this.#vault.seal('task', `store/deleted/${id}`, deleted),
    ])
    return outcome === 'done'
  }

  #open(id: string, sealed: string): Task | null {
    const task = this.#vault.open<Task>('task', `store/task/${id}`, sealed, taskShape, (found) => found.id === id)
    return task && settled(task)
  }

  #openDeleted(id: string, sealed: string): Deleted | null {
    return this.#vault.open<Deleted>('task', `store/deleted/${id}`, sealed, deletedShape, ({ task }) => task.id === id)
  }

  #keyOf(name: 'tasks' | 'deleted'): string {
    return `${this.#space.prefix}store:${name}`
  }
}

function textsOf({ task, deleted }: TaskSlot): string[] {
  return [task?.spec, task?.savedSpec, deleted?.task.spec].flatMap((spec) => hashesIn(spec ?? {}))
}

/**
 * Returns tasks with a pending command.
 *
 * KEYS 1 prefix
 * returns {task, envelope, …}
 */
const pendingTasks = script(
  'pending-tasks',
  `
local found = {}
for _, task in ipairs(redis.call('HKEYS', P .. 'store:pending')) do
  found[#found + 1] = task
  found[#found + 1] = redis.call('HGET', P .. 'store:tasks', task) or ''
end
return found
`,
)

/**
 * Replaces a task if it has not changed since the caller read it, and updates the lists of pending and deleted tasks.
 *
 * KEYS 1 prefix
 * ARGV 1 task · 2 SHA-1 of what was read, '' for nothing · 3 envelope, '' to remove it · 4 '1' if it has a pending
 *      command · 5 envelope for the list of deleted tasks, '' for none
 * returns 'done' or 'conflict'
 */
const swapTask = script(
  'swap-task',
  `
local tasks, pending, deleted = P .. 'store:tasks', P .. 'store:pending', P .. 'store:deleted'
local known = redis.call('HGET', tasks, ARGV[1])
if (known and redis.sha1hex(known) or '') ~= ARGV[2] then return 'conflict' end

if ARGV[3] == '' then redis.call('HDEL', tasks, ARGV[1]) else redis.call('HSET', tasks, ARGV[1], ARGV[3]) end
if ARGV[4] == '1' then redis.call('HSET', pending, ARGV[1], '1') else redis.call('HDEL', pending, ARGV[1]) end
if ARGV[5] == '' then redis.call('HDEL', deleted, ARGV[1]) else redis.call('HSET', deleted, ARGV[1], ARGV[5]) end
return 'done'
`,
)
