import type { TransportSpec } from '../../../shared/task/task.ts'
import type { ImportNotes } from '../common/notes.ts'
import type { Draft } from '../common/repair.ts'
import { isHttp } from './element-kinds.ts'
import type { Sampler } from './sampler.ts'
import type { GroupLoad } from './load.ts'
import type { PlanElement } from './plan.ts'

/** What a user keeps from one iteration to the next: its cookies and its connections. */

/** *Same user on each iteration*. The Open Model Thread Group starts a thread for each arrival. */
function isSameUser({ type, properties }: PlanElement): boolean {
  // Taurus writes the name without its prefix, which JMeter does not read.
  properties.ignore('same_user_on_next_iteration')
  return properties.flag('ThreadGroup.same_user_on_next_iteration', true) && type !== 'OpenModelThreadGroup'
}

/** Without a cookie manager, JMeter sends no cookies. @param hasUsers the same users execute several iterations. */
export function cookiesOf(
  group: PlanElement,
  samplers: readonly Sampler[],
  { hasUsers, isOnce, isOneLoop }: Record<'hasUsers' | 'isOnce' | 'isOneLoop', boolean>,
  notes: ImportNotes,
): Pick<Draft, 'cookies'> {
  const managerOf = ({ scope }: Sampler): PlanElement | undefined => scope.find(({ type }) => type === 'CookieManager')
  const isLasting = ({ properties }: PlanElement): boolean => {
    const isCleared = properties.flag('CookieManager.clearEachIteration')
    return properties.flag('CookieManager.controlledByThreadGroup') ? isSameUser(group) : !isCleared
  }
  const all = samplers.flatMap((one) => managerOf(one) ?? [])
  const lasting = all.filter(isLasting)
  const own = samplers.filter(({ element, once }) => isHttp(element) && once !== 'setup' && once !== 'teardown')
  const manager = own.map(managerOf).find((one) => one !== undefined) ?? all[0]
  if (manager === undefined) return { cookies: false }
  if (own.some((one) => managerOf(one) !== manager)) notes.skip(manager.place, 'one-jar')
  const isKept = (lasting.includes(manager) || isOneLoop) && !isOnce && group.type !== 'OpenModelThreadGroup'
  if (isKept && !hasUsers) notes.skip(manager.place, 'fresh-cookies')
  return hasUsers && isKept ? { cookies: 'user' } : {}
}

export function connectionsOf(
  group: PlanElement,
  samplers: readonly Sampler[],
  { load, isOnce, isOneLoop }: Pick<GroupLoad, 'load' | 'isOnce' | 'isOneLoop'>,
): Pick<TransportSpec, 'connectionScope'> {
  const reconnects = !isSameUser(group) && !isOnce && !isOneLoop
  if (!samplers.some(({ element }) => isHttp(element))) return {}
  if (reconnects) return { connectionScope: 'iteration' }
  // The users of a single request would take over the connections of those that are idle or have finished.
  const areApart = load.userPool !== undefined || (load.iterationsPerUser !== undefined && load.ramp !== undefined)
  return samplers.length === 1 && areApart ? { connectionScope: 'user' } : {}
}
