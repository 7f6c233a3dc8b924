import { isIP } from 'node:net'
import type { JoinCode } from '../../shared/cluster/join-code.ts'
import { isLoopbackAddress, isWithin } from '../../shared/task/request/allowed-hosts.ts'
import { endpointOfUrl, type Network } from './addresses.ts'
import type { HostFile, Machine } from './machine.ts'
import { REDIS_FILES } from './redis-files.ts'

/**
 * Whether the IP address in the join code still leads to the first host. Behind NAT it never is the host's own, so
 * `cluster init` notes which of the two it was. Clusters from 0.4.0 have no note.
 */

export interface AddressDoubt {
  /** `likely`: there is no note, but the machine has another address in the same subnet. */
  isLost: 'yes' | 'likely' | 'unknown'
  text: string
  cure: string
}

/** The note for this code; none for a name, or if a former note must stay. @param isGiven with `--address`. */
export function addressNote(code: JoinCode, { subnets }: Network, isGiven: boolean): HostFile[] {
  const { host } = endpointOfUrl(code.address)
  const isOwn = isAmong(host, subnets)
  if (isIP(host) === 0 || !(isOwn || isGiven)) return []
  const purpose = isOwn ? `${host} is an address of this machine` : `${host} is forwarded to this machine`
  return [{ path: REDIS_FILES.address, text: `${isOwn ? 'own' : 'forwarded'} ${host}\n`, purpose }]
}

/** Null if the code has a name, an address of this machine, or one that is forwarded to it on purpose. */
export function addressDoubt(
  machine: Machine,
  code: JoinCode,
  { ownAddresses, subnets }: Network,
): AddressDoubt | null {
  const { host, port } = endpointOfUrl(code.address)
  const note = machine.read(REDIS_FILES.address)?.trim()
  if (!isForeign(host, subnets) || note === `forwarded ${host}`) return null
  const now = ownAddresses.length === 0 ? 'It has none now.' : `It now has ${ownAddresses.join(', ')}.`
  const cure = `Give this machine its old address again. Or run "sudo stampede cluster init --address ${ownAddresses[0] ?? 'ADDRESS'}", better with a DNS name, and let all other machines join again with the new code.`
  if (note === `own ${host}`)
    return {
      isLost: 'yes',
      text: `The address in the join code, ${host}, is no longer one of this machine. ${now}`,
      cure,
    }
  const same = `${isIP(host) === 6 ? `[${host}]` : host}:${port}`
  return {
    isLost: subnets.some((subnet) => isWithin(host, subnet)) ? 'likely' : 'unknown',
    text: `${foreignText(host)} ${now}`,
    cure: `If it is forwarded to this machine, confirm that once: sudo stampede cluster init --address ${same}\nIf not: ${cure}`,
  }
}

/** The same for `cluster host`, which keeps no note. A new container often has another address than the first one. */
export function foregroundDoubt(code: JoinCode, ownAddresses: readonly string[]): string | null {
  const { host } = endpointOfUrl(code.address)
  if (!isForeign(host, ownAddresses) || isLoopbackAddress(host)) return null
  return `${foreignText(host)} If it is forwarded here, confirm it with --address. If not, give another one, better a DNS name, and let all machines join again.`
}

function isForeign(host: string, addresses: readonly string[]): boolean {
  return isIP(host) !== 0 && !isAmong(host, addresses)
}

function foreignText(host: string): string {
  return `The address in the join code, ${host}, is not one of this machine.`
}

/** @param addresses with or without a prefix, which does not count. */
function isAmong(address: string, addresses: readonly string[]): boolean {
  return addresses.some((one) => isWithin(address, one.split('/')[0]!))
}
