import type { JoinCode } from '../../shared/cluster/join-code.ts'
import { changeSecret } from '../backend/redis/change-secret.ts'
import type { RedisLink } from '../backend/redis/link/connection.ts'
import { affectedLines, readContents } from './cluster-contents.ts'
import { freshCredentials } from './init-cluster.ts'
import type { HostFile } from './machine.ts'
import { REDIS_FILES, redisUsersFile } from './redis-files.ts'
import { RedisService } from './redis-service.ts'
import { resumable, type Host } from './setup.ts'
import { WorkerService } from './worker-service.ts'

/** Restarts Redis with this file of users, and connects with the code. */
type Restart = (code: JoinCode, users: HostFile) => Promise<RedisLink>

const FINISH = 'Mend that, and run "sudo stampede cluster code --replace" again. No stored task or run is lost.'

/**
 * Gives the cluster a new password and secret, and closes all connections. The certificate stays, because a code does
 * not contain its key. An interrupted replacement is continued. Resolves with the new code.
 */
export async function replaceCode({ machine, dialog }: Host): Promise<JoinCode> {
  const [redis, worker] = [new RedisService(machine), new WorkerService(machine)]
  const former = redis.code()
  const begun = redis.nextCode()
  const next = begun ?? { ...former, ...freshCredentials() }
  if (begun === null) {
    dialog.say(
      [
        'This replaces the password of Redis and the cluster secret. Stored tasks and runs stay.',
        'The present code stops working at once, so every other host and every tester must join again.',
        ...affectedLines(await readContents(redis.localCode(former), worker.name), 'Connected now'),
      ].join('\n'),
    )
    await dialog.confirm('Replace the code?', true)
  }
  await resumable(FINISH, async () => {
    machine.write(redis.codeFile(next, REDIS_FILES.nextCode))
    const restart: Restart = (code, users) => {
      redis.service.write([users])
      return redis.start(code)
    }
    await signAgain(restart, former, next)
    redis.service.write([redis.codeFile(next), redisUsersFile(next)])
    worker.service.write([worker.codeFile(redis.localCode(next))])
    ;(await redis.start(next)).close()
    machine.remove(REDIS_FILES.nextCode)
  })
  await resumable('The code is replaced. Mend that, and run "sudo stampede cluster init" to get it.', async () =>
    dialog.say(await worker.start()),
  )
  return next
}

/** Restarts Redis with a user that only this process knows, which shuts out everybody else. */
export async function signAgain(restart: Restart, former: JoinCode, next: JoinCode): Promise<void> {
  const administrator = { ...former, username: 'replacement', password: freshCredentials().password }
  const link = await restart(administrator, redisUsersFile(administrator, ['~*', '&*', '+@all']))
  try {
    // Until its next start, Redis has room for the copies, even if it is full.
    await link.commands.call('CONFIG', 'SET', 'maxmemory', '0')
    await changeSecret(link, { namespace: former.namespace, from: former.secret, to: next.secret })
  } finally {
    link.close()
  }
}
