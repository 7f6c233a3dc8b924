import { BlockList, isIP, isIPv6 } from 'node:net'
import { msg } from '../../../shared/messages/en/lanes.ts'
import { LaneFailure } from '../transport/common/failure.ts'
import type { MayReach } from '../transport/common/lane.ts'

/**
 * Adds the k6 options `blockHostnames` and `blacklistIPs` to the permissions of a machine. The result rejects with a
 * LaneFailure for a host that the script blocks.
 */
export function withBlockedHosts(mayReach: MayReach, options: Readonly<Record<string, unknown>>): MayReach {
  const names = textsIn(options['blockHostnames']).map((name) => name.toLowerCase())
  const networks = textsIn(options['blacklistIPs'])
  if (names.length + networks.length === 0) return mayReach
  const blocked = new BlockList()
  for (const network of networks) {
    const [address = '', bits] = network.split('/')
    blocked.addSubnet(address, Number(bits), familyOf(address))
  }
  return async (host, resolve) => {
    if (names.some((name) => (name.startsWith('*') ? host.endsWith(name.slice(1)) : host === name)))
      throw new LaneFailure('other', msg('failure.hostBlocked', { host, option: 'blockHostnames' }))
    const addresses = networks.length === 0 ? [] : isIP(host) === 0 ? await resolve(host).catch(() => []) : [host]
    if (addresses.some((address) => blocked.check(address, familyOf(address))))
      throw new LaneFailure('other', msg('failure.hostBlocked', { host, option: 'blacklistIPs' }))
    return mayReach(host, resolve)
  }
}

function textsIn(list: unknown): string[] {
  return Array.isArray(list) ? list.map(String) : []
}

function familyOf(address: string): 'ipv4' | 'ipv6' {
  return isIPv6(address) ? 'ipv6' : 'ipv4'
}
