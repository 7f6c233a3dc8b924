import { decorated } from '../../shared/decorated.ts'
import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/store.ts'
import { firstSecretIn } from '../../shared/task/secrets/first-secret.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import type { TaskStore } from './task-store.ts'

/** Throws AppError `conflict` for a task with a secret. Without a secret of its own, a cluster has no key to protect it. */
export function requireNoSecret(spec: TaskSpec): void {
  const place = firstSecretIn(spec)
  if (place !== null)
    throw new AppError('conflict', msg('redis.secretInTask', { place }), { hint: msg('redis.setSecret') })
}

/** The store of a cluster for the commands of users. If the cluster has no secret, it takes no task that has one. */
export function guardedStore<Store extends TaskStore>(store: Store, secret: string): Store {
  if (secret !== '') return store
  const checked = (spec: TaskSpec): TaskSpec => (requireNoSecret(spec), spec)
  return decorated<TaskStore>(store, {
    create: async (spec) => store.create(checked(spec)),
    update: async (id, spec, versions) => store.update(id, checked(spec), versions),
    putBack: async (task) => store.putBack({ ...task, spec: checked(task.spec) }),
  }) as Store
}
