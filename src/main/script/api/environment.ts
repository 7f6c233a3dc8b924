import { createHash, randomBytes } from 'node:crypto'
import type { User } from './user/virtual-user.ts'
import { withoutSourceSecrets } from '../../../shared/task/secret-sources.ts'

type Variables = Record<string, string>

/** Where the values of `__ENV` come from. `ScriptSpec` describes the fields. */
export interface EnvSource {
  env: Readonly<Variables>
  localEnv?: Readonly<Variables> | undefined
  withheldEnv?: string | undefined
  envWatcher?: EnvWatcher
}

export interface EnvWatcher {
  read(name: string, user: User): void
  /** The script has asked for all names, as `{ ...__ENV }` does. */
  listed(user: User): void
}

/** As in k6, `__ENV.ID = 5` stores the text `'5'`. */
const STORES_TEXTS: ProxyHandler<Variables> = {
  set: (env, name, value: string | number | null) => Reflect.set(env, name, String(value ?? '')),
}
/** Scripts can compute any number of names, such as one for each user. */
const MAX_CACHED_NAMES = 10_000
const unwatched = new WeakMap<Variables, Variables>()

/** Returns a function that creates the `__ENV` of a user. */
export function envFactory({ env, localEnv, withheldEnv, envWatcher }: EnvSource): (user: User) => Variables {
  const values = { ...localEnv, ...withoutSourceSecrets(env) }
  const isIncomplete = withheldEnv !== undefined && localEnv === undefined
  const watcher = isIncomplete ? withheldGuard(withheldEnv) : envWatcher
  return (user) => {
    const own = { ...values }
    const seen = new Proxy(own, watcher === undefined ? STORES_TEXTS : watching(watcher, user))
    unwatched.set(seen, own)
    return seen
  }
}

/** Gives a user the variables of its next scenario. As in k6, what it has stored in `__ENV` is gone. */
export function resetEnv(seen: Variables, { env, localEnv }: EnvSource): void {
  const own = unwatched.get(seen)!
  for (const name of Object.keys(own)) delete own[name]
  Object.assign(own, localEnv, withoutSourceSecrets(env))
}

function watching(watcher: EnvWatcher, user: User): ProxyHandler<Variables> {
  const written = new Set<string | symbol>()
  const seen = (name: string | symbol): string | symbol => {
    if (typeof name === 'string' && !written.has(name)) watcher.read(name, user)
    return name
  }
  return {
    get: (env, name) => Reflect.get(env, seen(name)) as unknown,
    has: (env, name) => Reflect.has(env, seen(name)),
    getOwnPropertyDescriptor: (env, name) => Reflect.getOwnPropertyDescriptor(env, seen(name)),
    set(env, name, value) {
      written.add(name)
      return STORES_TEXTS.set!(env, name, value, env)
    },
    ownKeys(env) {
      watcher.listed(user)
      return Reflect.ownKeys(env)
    },
  }
}

/** Returns `ScriptSpec.withheldEnv` for these names: a salt, followed by a hash of each name. */
export function withheldNames(names: readonly string[]): string {
  const salt = randomBytes(9).toString('base64url')
  return [salt, ...names.map((name) => hashOf(salt, name))].join('.')
}

function hashOf(salt: string, name: string): string {
  return createHash('sha256').update(salt).update(name).digest('base64url').slice(0, 8)
}

/** Aborts the run if the script reads a withheld variable. Its default value could send the load to the wrong system. */
function withheldGuard(withheld: string): EnvWatcher {
  const [salt = '', ...hashes] = withheld.split('.')
  const known = new Map<string, boolean>()
  let hasWarned = false
  return {
    read(name, user) {
      if (known.size > MAX_CACHED_NAMES) known.clear()
      if (
        Object.hasOwn(user.shared.env, name) ||
        !known.getOrInsertComputed(name, () => hashes.includes(hashOf(salt, name)))
      )
        return
      user.abort(
        `The variable ${name} was set when the task was created, but is not part of it. Pass it with -e ${name}=VALUE. In the app, add it under Variables.`,
      )
    },
    listed(user) {
      if (hasWarned) return
      hasWarned = true
      user.host.log(
        'warn',
        'The script copies or lists __ENV, which has only the variables of the task here. Pass others with -e. In the app, add them under Variables.',
      )
    },
  }
}
