import { msg } from '../../../../shared/messages/en/lanes.ts'
import { routeTo } from '../../../../shared/task/running/route.ts'
import type { CompiledRequest } from './compiled-request.ts'
import { LaneFailure } from './failure.ts'
import type { LaneOptions } from './lane.ts'
import { addressesOf } from './resolver.ts'

/**
 * Rejects with a LaneFailure if this machine may not send load to a target. With a proxy the name of the target is
 * checked, because the proxy connects.
 * @param findAddresses returns the addresses that the connections will use. A second lookup is not safe,
 * because it could return other addresses.
 */
export async function checkPermission(
  { host, port, routes = {}, proxy }: Pick<CompiledRequest, 'host' | 'port' | 'routes' | 'proxy'>,
  { mayReach, forbidden = redirectForbidden }: Pick<LaneOptions, 'mayReach' | 'forbidden'>,
  findAddresses?: () => Promise<readonly string[]>,
): Promise<void> {
  if (mayReach === undefined) return
  const route = proxy === null ? routeTo(routes, host, port) : { host, addresses: null }
  const resolve = proxy === null && findAddresses !== undefined ? findAddresses : addressesOf
  for (const reached of route.addresses ?? [route.host])
    if (!(await mayReach(reached.toLowerCase(), resolve))) throw forbidden(reached)
}

/** The failure of a request that a script sends to a host that is not allowed. */
export function hostForbidden(host: string): LaneFailure {
  return new LaneFailure('other', msg('failure.hostForbidden', { host }))
}

function redirectForbidden(host: string): LaneFailure {
  return new LaneFailure('other', msg('failure.redirectForbidden', { host }))
}
