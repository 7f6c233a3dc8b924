import { createHash } from 'node:crypto'
import { isOwnRelease } from '../../../shared/cluster/releases.ts'
import { decorated } from '../../../shared/decorated.ts'
import { isLive } from '../../../shared/task/running/transition.ts'
import { hashesIn } from '../../../shared/task/stored/large-texts.ts'
import type { Task } from '../../../shared/task/task.ts'
import type { ClusterState } from '../cluster-state.ts'
import { isReadable, type Envelopes, type Purpose } from './envelopes/envelopes.ts'
import { storedBytes } from './envelopes/labels.ts'
import { script } from './link/script.ts'
import { replyList, replyText, type RedisSpace } from './link/space.ts'
import { rewriteFile } from './rewrite-file.ts'

/** Where an envelope is stored, and what it is sealed for. */
type Entry = readonly [key: string, field: string, purpose: Purpose, place: string]

/** How often a master looks whether it can encrypt what is left, ms. */
const AGAIN_MS = 30_000

/**
 * Makes a master encrypt the tasks and runs that releases up to 0.5.0 have stored readably, with their large texts. It
 * waits until no node has another release, because that could no longer read them.
 * @param isManaged whether Stampede has set up this Redis. If so, the readable texts are also removed from its file.
 */
export function encryptingEarlier(
  cluster: ClusterState,
  space: RedisSpace,
  envelopes: Envelopes,
  isManaged: boolean,
): ClusterState {
  let dueAt = 0
  const attempt = async (): Promise<void> => {
    if (performance.now() < dueAt) return
    dueAt = Infinity
    const isDone = await encryptAll(cluster, space, envelopes, isManaged).catch(() => false)
    if (!isDone) dueAt = performance.now() + AGAIN_MS
  }
  return decorated(cluster, {
    renew: async (lease) => {
      const outcome = await cluster.renew(lease)
      if (outcome.ok) void attempt()
      return outcome
    },
  })
}

/** Resolves with whether nothing is left, which Redis then remembers. A running task is left for later. */
async function encryptAll(
  cluster: ClusterState,
  space: RedisSpace,
  envelopes: Envelopes,
  isManaged: boolean,
): Promise<boolean> {
  const [tasks, deleted, runs] = replyList(await space.run(storedIds)).map((ids) => replyList(ids).map(replyText))
  if (tasks === undefined) return true
  if (!(await cluster.nodes()).every(isOwnRelease)) return false
  const entries: Entry[] = [
    ...tasks.map((id): Entry => ['store:tasks', id, 'task', `store/task/${id}`]),
    ...deleted!.map((id): Entry => ['store:deleted', id, 'task', `store/deleted/${id}`]),
    ...runs!.flatMap((id) =>
      (['run', 'summary'] as const).map((name): Entry => [`store:run:${id}`, name, name, `store/${name}/${id}`]),
    ),
  ]
  const meta = `${space.prefix}meta`
  // Stored first, so that the next master can finish the work.
  if (isManaged && entries.length > 0) await space.ask((redis) => redis.hset(meta, 'readableFile', '1'))
  let isComplete = true
  for (const entry of entries) if (!(await encryptEntry(space, envelopes, entry))) isComplete = false
  if (!isComplete) return false
  if ((await space.ask((redis) => redis.hexists(meta, 'readableFile'))) === 1 && !(await rewriteFile(space)))
    return false
  await space.ask((redis) => redis.hset(meta, 'encrypted', '1'))
  return true
}

/** Resolves with false if the entry is still readable. Its texts come first, because only it leads to them. */
async function encryptEntry(space: RedisSpace, envelopes: Envelopes, entry: Entry): Promise<boolean> {
  const [key, field, purpose, place] = entry
  const read = purpose === 'text' ? 'transfer' : 'ask'
  const earlier = replyText(await space[read]((redis) => redis.hget(space.prefix + key, field)))
  if (!isReadable(earlier)) return true
  const opened = envelopes.open(purpose, place, earlier)
  if (!opened.ok) return true
  const { status, spec, savedSpec, task } = Object(opened.value) as Partial<Task> & { task?: Task }
  if (purpose === 'task' && status !== undefined && isLive(status)) return false
  for (const hash of [spec, savedSpec, task?.spec].flatMap((one) => hashesIn(one ?? {})))
    await encryptEntry(space, envelopes, [`store:text:${hash}`, 'text', 'text', `store/text/${hash}`])
  const digest = createHash('sha1').update(earlier).digest('hex')
  const args = [key, field, digest, storedBytes(envelopes.seal(purpose, place, opened.value))]
  return (await space.run(replaceField, args)) === 'done'
}

/**
 * Returns the ids of what is still readable.
 *
 * KEYS 1 prefix
 * returns {{task, …}, {deleted task, …}, {run, …}}, or {} if all are known to be encrypted
 */
const storedIds = script(
  'stored-ids',
  `
if redis.call('HEXISTS', P .. 'meta', 'encrypted') == 1 then return {} end
local function isReadable(key, field) return string.sub(redis.call('HGET', P .. key, field) or '', 1, 2) == '1.' end
local found = { {}, {}, {} }
for i, key in ipairs({ 'store:tasks', 'store:deleted' }) do
  for _, task in ipairs(redis.call('HKEYS', P .. key)) do
    if isReadable(key, task) then table.insert(found[i], task) end
  end
end
for _, run in ipairs(redis.call('ZREVRANGEBYSCORE', P .. 'store:runs', '+inf', '-inf')) do
  local key = 'store:run:' .. run
  if isReadable(key, 'run') or isReadable(key, 'summary') then table.insert(found[3], run) end
end
return found
`,
)

/**
 * Replaces a field if it has not changed since the caller read it.
 *
 * KEYS 1 prefix
 * ARGV 1 key · 2 field · 3 SHA-1 of what was read · 4 envelope
 * returns 'done' or 'conflict'
 */
const replaceField = script(
  'replace-field',
  `
if redis.sha1hex(redis.call('HGET', P .. ARGV[1], ARGV[2]) or '') ~= ARGV[3] then return 'conflict' end
redis.call('HSET', P .. ARGV[1], ARGV[2], ARGV[4])
return 'done'
`,
  'bulk',
)
