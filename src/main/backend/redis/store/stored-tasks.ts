import { msg } from '../../../../shared/messages/en/store.ts'
import { createHash } from 'node:crypto'
import { AppError } from '../../../../shared/errors.ts'
import { isSame } from '../../../../shared/plain-input.ts'
import { hashesIn, lightSpec } from '../../../../shared/task/stored/large-texts.ts'
import type { Task, TaskSpec } from '../../../../shared/task/task.ts'
import { storedTask, upgradeSavedTask } from '../../../../shared/upgrade/task.ts'
import { VERSION } from '../../../../shared/version.ts'
import { isReadable, type Vault } from '../envelopes/envelopes.ts'
import { storedBytes } from '../envelopes/labels.ts'
import type { RedisLargeTexts } from './large-texts.ts'
import { script } from '../link/script.ts'
import { deletedShape, taskShape } from '../envelopes/shapes.ts'
import { pairsOf, replyList, replyText, type RedisSpace } from '../link/space.ts'
import type { Offered, StoredValues } from './stored-values.ts'
import type { Deleted, TaskHint } from '../../task-store.ts'
import { SerialQueue } from '../../../../shared/serial-queue.ts'
import { mapSpecs } from '../../../../shared/task/running/saved-task.ts'
import { isLive, settled } from '../../../../shared/task/running/transition.ts'

/**
 * Maximum number of attempts for a change that conflicts with writes of other processes. This many conflicts in a row
 * mean that something is wrong.
 */
const ATTEMPTS = 100
const TASKS = 'store:tasks'
const DELETED = 'store:deleted'
const PENDING: ReadonlySet<Task['status']> = new Set(['pending-run', 'pending-rate-change', 'pending-stop'])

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
  readonly #values: StoredValues
  /** The last list of all tasks, with the digest of their marks. Lists are read one at a time. */
  #listed = { digest: '', tasks: new Map<string, { mark: string; task: Task | null }>() }
  readonly #lists = new SerialQueue()

  constructor(space: RedisSpace, vault: Vault, texts: RedisLargeTexts, values: StoredValues) {
    this.#space = space
    this.#vault = vault
    this.#texts = texts
    this.#values = values
  }

  /** Without large texts. Only the tasks that have changed since the last call are fetched. */
  all(): Promise<Task[]> {
    return this.#lists.run(async () => {
      const [digest, marks] = replyList(await this.#space.aside.run(listTasks, [this.#listed.digest]))
      if (digest !== this.#listed.digest)
        this.#listed = { digest: replyText(digest), tasks: await this.#updated(marks) }
      return [...this.#listed.tasks.values()].flatMap(({ task }) => task ?? [])
    })
  }

  /** Without large texts. Redis looks for the tasks, so that the others are not sent. */
  async some(hint: TaskHint): Promise<Task[]> {
    const [name, value] = hint === 'live' ? ['status', 'running'] : ['runId', hint.runId]
    const found = await this.#offered(await this.#space.aside.run(findTasks, [name, value, JSON.stringify(value)]))
    return found.map(withoutTexts)
  }

  async one(id: string): Promise<Task | null> {
    const task = this.#open(id, await this.#values.one({ key: TASKS, name: id }))
    return task && mapSpecs(task, (spec) => this.#texts.whole(spec))
  }

  async isDeleted(id: string): Promise<boolean> {
    return this.#openDeleted(id, await this.#values.one({ key: DELETED, name: id })) !== null
  }

  async pending(): Promise<Task[]> {
    const tasks = (await this.#offered(await this.#space.run(findTasks))).filter(({ status }) => PENDING.has(status))
    if (!tasks.some(({ status }) => status === 'pending-run')) return tasks
    const ids = tasks.map(({ id }) => id)
    const writers = await this.#space.ask((redis) => redis.hmget(`${this.#space.prefix}store:pending`, ...ids))
    return tasks.map((task, i) => ((writers[i] ?? VERSION) === VERSION ? task : { ...task, isOfOtherRelease: true }))
  }

  /** `decide` may be called several times. If it throws, nothing is changed. */
  async change(id: string, decide: (now: TaskSlot) => TaskSlot): Promise<TaskSlot> {
    for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
      const read = await this.#values.one({ key: TASKS, name: id })
      const known = this.#openDeleted(id, await this.#values.one({ key: DELETED, name: id }))
      const before = { task: this.#open(id, read), deleted: known }
      const wanted = await this.#written(id, decide(before))
      if (!(await this.#swap(id, read, wanted, isReadable(read) && isOfSameRun(before.task, wanted.task)))) continue
      const needed = new Set(textsOf(wanted))
      await this.#texts.release(
        textsOf(before).filter((hash) => !needed.has(hash)),
        id,
      )
      return wanted
    }
    throw new AppError('conflict', msg('task.writeConflict'), { hint: msg('hint.tryAgain') })
  }

  /** Permanently removes the tasks that were deleted before this time. Stops after those that have `maxBytes`. */
  async purge(before: number, maxBytes: number = Number.MAX_SAFE_INTEGER): Promise<void> {
    const due = (await this.#deletedBefore(before, maxBytes)).filter(
      ({ deleted }) => (deleted?.deletedAt ?? 0) < before,
    )
    if (due.length > 0)
      await this.#space.aside.ask((redis) => redis.hdel(this.#space.prefix + DELETED, ...due.map(({ id }) => id)))
    for (const { id, deleted } of due) await this.#texts.release(textsOf({ task: null, deleted }), id)
  }

  /** Without large texts. */
  async deleted(): Promise<Deleted[]> {
    const all = await this.#deletedBefore(Infinity, Number.MAX_SAFE_INTEGER)
    return all.flatMap(({ deleted }) => (deleted === null ? [] : { ...deleted, task: withoutTexts(deleted.task) }))
  }

  async #deletedBefore(before: number, maxBytes: number): Promise<{ id: string; deleted: Deleted | null }[]> {
    const reply = await this.#space.aside.run(dueTasks, [Math.min(before, Number.MAX_SAFE_INTEGER), maxBytes])
    const fields = fieldsOf(DELETED, reply)
    const sealed = await this.#values.listed(fields)
    return fields.map(({ name }, index) => ({ id: name, deleted: this.#openDeleted(name, sealed[index]!) }))
  }

  /** Stores large texts separately. */
  async #written(id: string, { task, deleted }: TaskSlot): Promise<TaskSlot> {
    return {
      task: task && (await mapSpecs(task, (spec) => this.#texts.keep(spec, id))),
      deleted: deleted && {
        ...deleted,
        task: { ...deleted.task, spec: await this.#texts.keep(deleted.task.spec, id) },
      },
    }
  }

  async #swap(id: string, read: string, { task, deleted }: TaskSlot, staysReadable: boolean): Promise<boolean> {
    const sealed =
      task === null ? '' : this.#vault.seal('task', `store/task/${id}`, converted(task, storedTask), staysReadable)
    this.#values.remember(sealed)
    const outcome = await this.#space.aside.run(swapTask, [
      id,
      read === '' ? '' : createHash('sha1').update(storedBytes(read)).digest('hex'),
      storedBytes(sealed),
      task !== null && PENDING.has(task.status) ? VERSION : '',
      deleted === null
        ? ''
        : this.#vault.seal('task', `store/deleted/${id}`, { ...deleted, task: converted(deleted.task, storedTask) }),
    ])
    return outcome === 'done'
  }

  async #updated(marks: unknown): Promise<Map<string, { mark: string; task: Task | null }>> {
    const { tasks: known } = this.#listed
    const fields = fieldsOf(TASKS, marks)
    const changed = fields.filter(({ name, offer }) => known.get(name)?.mark !== offer)
    const fetched = new Map((await this.#values.listed(changed)).map((sealed, index) => [changed[index]!.name, sealed]))
    return new Map(
      fields.map(({ name, offer }) => {
        const sealed = fetched.get(name)
        if (sealed === undefined) return [name, known.get(name)!]
        const task = this.#open(name, sealed)
        return [name, { mark: offer, task: task && withoutTexts(task) }]
      }),
    )
  }

  async #offered(reply: unknown): Promise<Task[]> {
    const fields = fieldsOf(TASKS, reply)
    return (await this.#values.offered(fields)).flatMap(
      (sealed, index) => this.#open(fields[index]!.name, sealed) ?? [],
    )
  }

  #open(id: string, sealed: string): Task | null {
    const task = this.#vault.open<Task>('task', `store/task/${id}`, sealed, taskShape, (found) => found.id === id)
    return task && settled(upgraded(task))
  }

  #openDeleted(id: string, sealed: string): Deleted | null {
    const deleted = this.#vault.open<Deleted>(
      'task',
      `store/deleted/${id}`,
      sealed,
      deletedShape,
      ({ task }) => task.id === id,
    )
    return deleted && { ...deleted, task: upgraded(deleted.task) }
  }
}

/** A release without encryption that has started a task must be able to read how its run goes on and ends. */
function isOfSameRun(before: Task | null, after: Task | null): boolean {
  if (before === null || after === null) return false
  return isLive(before.status) || (before.runId === after.runId && isSame(before.spec, after.spec))
}

/** Up to release 0.5.0, tasks were stored without a version. */
function upgraded(task: Omit<Task, 'version'> & Partial<Task>): Task {
  return converted({ version: 'first', ...task }, upgradeSavedTask)
}

function converted(task: Task, convert: (spec: TaskSpec) => TaskSpec): Task {
  return { ...task, spec: convert(task.spec), ...(task.savedSpec && { savedSpec: convert(task.savedSpec) }) }
}

function textsOf({ task, deleted }: TaskSlot): string[] {
  return [task?.spec, task?.savedSpec, deleted?.task.spec].flatMap((spec) => hashesIn(spec ?? {}))
}

function withoutTexts(task: Task): Task {
  return { ...task, spec: lightSpec(task.spec, () => '') }
}

/** @param reply alternates between the id of a task and its envelope or mark. */
function fieldsOf(key: string, reply: unknown): Offered[] {
  return pairsOf(reply).map(([name, offer]) => ({ key, name, offer: replyText(offer) }))
}

/**
 * Returns the marks of all tasks, unless none has changed.
 *
 * KEYS 1 prefix
 * ARGV 1 digest of the list that the caller has
 * returns {digest, {task, mark, …}}, or {digest} if it is the same
 */
const listTasks = script(
  'list-tasks',
  `
local found = {}
for _, task in ipairs(redis.call('HKEYS', P .. 'store:tasks')) do
  found[#found + 1] = task
  found[#found + 1] = markOf(redis.call('HGET', P .. 'store:tasks', task))
end
local digest = redis.sha1hex(table.concat(found, ' '))
return digest == ARGV[1] and { digest } or { digest, found }
`,
)

/**
 * Returns the tasks with a pending command, and those with a certain value in a field.
 *
 * KEYS 1 prefix
 * ARGV none, or 1 field · 2 value · 3 the value as JSON
 * returns {task, envelope or mark, …}
 */
const findTasks = script(
  'find-tasks',
  `
local found = {}
for _, task in ipairs(redis.call('HKEYS', P .. (ARGV[1] and 'store:tasks' or 'store:pending'))) do
  local raw = redis.call('HGET', P .. 'store:tasks', task)
  if redis.call('HEXISTS', P .. 'store:pending', task) == 1 or hasField(raw, ARGV[1], ARGV[2], ARGV[3]) then
    found[#found + 1] = task
    found[#found + 1] = offerOf(raw)
  end
end
return found
`,
)

/**
 * Returns the deleted tasks that are due to be removed, and those whose time of deletion cannot be read.
 *
 * KEYS 1 prefix
 * ARGV 1 deleted before, ms since the epoch · 2 size after which no more are returned
 * returns {task, mark, …}
 */
const dueTasks = script(
  'due-tasks',
  `
local found, bytes = {}, 0
for _, task in ipairs(redis.call('HKEYS', P .. 'store:deleted')) do
  local raw = redis.call('HGET', P .. 'store:deleted', task)
  if whole(string.match(string.sub(raw, -40), '"deletedAt":(%d+)[%d.]*}$')) < tonumber(ARGV[1]) then
    found[#found + 1] = task
    found[#found + 1] = markOf(raw)
    bytes = bytes + #raw
    if bytes >= tonumber(ARGV[2]) then break end
  end
end
return found
`,
)

/**
 * Replaces a task if it has not changed since the caller read it, and updates the lists of pending and deleted tasks.
 *
 * KEYS 1 prefix
 * ARGV 1 task · 2 SHA-1 of what was read, '' for nothing · 3 envelope, '' to remove it · 4 the caller's release if
 *      it has a pending command, otherwise '' · 5 envelope for the list of deleted tasks, '' for none
 * returns 'done' or 'conflict'
 */
const swapTask = script(
  'swap-task',
  `
local tasks, pending, deleted = P .. 'store:tasks', P .. 'store:pending', P .. 'store:deleted'
local known = redis.call('HGET', tasks, ARGV[1])
if (known and redis.sha1hex(known) or '') ~= ARGV[2] then return 'conflict' end

if ARGV[3] == '' then redis.call('HDEL', tasks, ARGV[1]) else redis.call('HSET', tasks, ARGV[1], ARGV[3]) end
if ARGV[4] ~= '' then redis.call('HSET', pending, ARGV[1], ARGV[4]) else redis.call('HDEL', pending, ARGV[1]) end
if ARGV[5] == '' then redis.call('HDEL', deleted, ARGV[1]) else redis.call('HSET', deleted, ARGV[1], ARGV[5]) end
return 'done'
`,
)
