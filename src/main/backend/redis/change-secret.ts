import { hostname } from 'node:os'
import { msg } from '../../../shared/messages/en/store.ts'
import { texts } from '../../../shared/messages/message.ts'
import { resultSoFar } from '../../../shared/diagnosis/result-so-far.ts'
import { parseRunState, type RunState } from '../../../shared/results/verdict/run-state.ts'
import { isLive } from '../../../shared/task/running/transition.ts'
import type { TaskStore } from '../task-store.ts'
import type { RedisClient } from './link/clients.ts'
import type { RedisLink } from './link/connection.ts'
import { Envelopes, Vault, type Purpose } from './envelopes/envelopes.ts'
import { storedBytes } from './envelopes/labels.ts'
import { RedisSavedRun } from './cluster/saved-runs.ts'
import { idAfter, RedisSpace, streamEntries } from './link/space.ts'
import { openRedisTaskStore } from './store/task-store.ts'

/** What an envelope is signed for. */
type Signed = readonly [purpose: Purpose, place: string]

/**
 * The envelopes of the task store, by the name of their key (`store:NAME` or `store:NAME:ID`) and by their field. Null
 * for a field without an envelope.
 */
const PLACES = new Map<string, (id: string, field: string) => Signed | null>([
  ['tasks', (_, task) => ['task', `store/task/${task}`]],
  ['deleted', (_, task) => ['task', `store/deleted/${task}`]],
  ['settings', (_, key) => ['setting', `store/setting/${key}`]],
  ['text', (hash, field) => (field === 'text' ? ['text', `store/text/${hash}`] : null)],
  ['points', (run) => ['point', `store/point/${run}`]],
  ['events', (run) => ['event', `store/event/${run}`]],
  [
    'run',
    (run, field) => {
      if (field === 'run' || field === 'summary') return [field, `store/${field}/${run}`]
      return field.startsWith('block:') ? ['point', `store/block/${run}/${field.slice('block:'.length)}`] : null
    },
  ],
])

const PAGE = 500
const NEW_LINE = 0x0a

/** Seals an envelope with the new secret. Null if the old secret has not signed it. */
type Resign = (field: string, envelope: string) => string | null

/**
 * Moves a namespace to another secret. Stored tasks and runs are sealed again. All else is deleted, and running tests
 * are aborted, because whoever knew the old secret may have started them. If this is interrupted, it can be repeated.
 *
 * No node may be connected, and the Redis user needs more rights than a node. Throws AppError if Redis fails.
 */
export async function changeSecret(
  link: RedisLink,
  { namespace, from, to }: { namespace: string; from: string; to: string },
): Promise<void> {
  const space = new RedisSpace(link, namespace)
  const [former, next] = [new Envelopes(from, namespace), new Envelopes(to, namespace)]
  // First, because the counts of a running test are among what is deleted.
  await abortRunning(openRedisTaskStore(link, { namespace, secret: from }), space, new Vault(former, () => undefined))
  await space.transfer(async (redis) => {
    // In a script, which a Redis Cluster sends to the node that has the namespace.
    for (const key of (await redis.eval(`return redis.call('KEYS', KEYS[1] .. '*')`, 1, space.prefix)) as string[]) {
      const [area, name = '', ...id] = key.slice(space.prefix.length).split(':')
      const placeOf = PLACES.get(name)
      // A key that expires is only a copy, such as the pieces of a large text.
      const isStored = area === 'store' && (await redis.pttl(key)) === -1
      if (!isStored) await redis.unlink(key)
      if (!isStored || placeOf === undefined) continue
      const resign: Resign = (field, envelope) => {
        const signed = placeOf(id.join(':'), field)
        return signed && next.takeOver(former, ...signed, envelope)
      }
      const type = await redis.type(key)
      if (type === 'hash') await resignHash(redis, key, resign)
      if (type === 'stream') await resignStream(redis, key, `${space.prefix}resigned`, resign)
    }
  })
}

async function resignHash(redis: RedisClient, key: string, resign: Resign): Promise<void> {
  for (const field of await redis.hkeys(key)) {
    const value = (await redis.hgetBuffer(key, field)) ?? Buffer.alloc(0)
    // In a block of points, binary data follows the envelope.
    const end = value.includes(NEW_LINE) ? value.indexOf(NEW_LINE) : value.length
    const envelope = resign(field, value.subarray(0, end).toString())
    if (envelope !== null) await redis.hset(key, field, Buffer.concat([storedBytes(envelope), value.subarray(end)]))
  }
}

/** The entries of a stream cannot be changed, so it is replaced with a copy. */
async function resignStream(redis: RedisClient, key: string, copy: string, resign: Resign): Promise<void> {
  await redis.unlink(copy)
  for (let from = '-'; ;) {
    const page = streamEntries(await redis.xrange(key, from, '+', 'COUNT', PAGE))
    await Promise.all(
      page.map(({ id, fields }) => {
        const data = fields.get('data') ?? ''
        return redis.xadd(copy, id, 'data', resign('data', data) ?? data)
      }),
    )
    if (page.length < PAGE) break
    from = idAfter(page.at(-1)!.id)
  }
  if ((await redis.exists(copy)) === 1) await redis.rename(copy, key)
}

async function abortRunning(store: TaskStore, space: RedisSpace, vault: Vault): Promise<void> {
  for (const task of await store.tasks())
    if (isLive(task.status))
      await store.change(task.id, { type: 'aborted', ...texts({ reason: msg('run.secretChanged') }) })
  for (const { id, endedAt } of await store.runs({ limit: Number.MAX_SAFE_INTEGER })) {
    const run = endedAt === null ? await store.run(id) : null
    if (run === null) continue
    // Whoever has the old secret can damage a state, and must not be able to keep that secret in force by it.
    const state = await stateOf(new RedisSavedRun(space, vault, run)).catch(() => null)
    const [events, points] = [await store.events(id), await store.points(id)]
    const interruption = { cause: 'secret-replaced', machine: hostname() } as const
    await store.closeRun(id, resultSoFar(run, state && { ...state, events }, points, interruption))
  }
}

async function stateOf(saved: RedisSavedRun): Promise<RunState | null> {
  await saved.update()
  const text = saved.state()
  return text === null ? null : parseRunState(text)
}
