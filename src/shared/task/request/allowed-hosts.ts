import ipaddr from 'ipaddr.js'
import { cached } from '../../cached.ts'
import type { TransportSpec } from '../task.ts'
import { withoutBrackets, type Server } from './url-host.ts'

/** Decides which hosts may receive load without confirmation. The caller passes the function that looks up names. */

export type Resolve = (host: string) => Promise<readonly string[]>

/**
 * `*` allows every host, `*.example.com` every host below that domain.
 * @param host in lower case.
 */
export function isAllowed(host: string, allowed: readonly string[]): boolean {
  return allowed.some(
    (entry) =>
      entry === '*' ||
      entry.toLowerCase() === host ||
      (entry.startsWith('*.') && host.endsWith(entry.slice(1).toLowerCase())),
  )
}

/** Only private hosts need no permission. A name that has no address counts as public. */
export type HostKind = 'private' | 'public' | 'link-local'

/** The kind of a name is the strictest of its addresses. */
export async function kindOfHost(host: string, resolve: Resolve): Promise<HostKind> {
  const kinds = (await addressesOfHost(host, resolve)).map(kindOfAddress)
  if (kinds.includes('link-local')) return 'link-local'
  return kinds.length > 0 && !kinds.includes('public') ? 'private' : 'public'
}

/**
 * Whether a node that is limited to some private hosts must stay away from this one. Public hosts are not affected.
 * @param privateHosts names, `*.` with a domain, addresses and networks; empty: no limit.
 * @param isProxied a proxy may find a private address for a name that has none here.
 */
export async function isOutsideOf(
  privateHosts: readonly string[],
  host: string,
  resolve: Resolve,
  isProxied = false,
): Promise<boolean> {
  if (privateHosts.length === 0 || isAllowed(host, privateHosts)) return false
  const addresses = (await addressesOfHost(host, resolve)).map(plainAddress)
  const networks = privateHosts.map(plainAddress)
  const isListed = (address: string): boolean => networks.some((network) => isWithin(address, network))
  if (addresses.length === 0) return isProxied
  return addresses.some((address) => kindOfAddress(address) !== 'public' && !isListed(address))
}

/**
 * Windows, mDNS and systemd answer the name of a nearby machine with its fe80:: address too. Such an address is not used
 * if there is another, so that the name needs no permission.
 */
export function usedAddresses(found: readonly { address: string }[]): string[] {
  const all = found.map(({ address }) => address)
  const others = all.filter((address) => !isWithin(address, 'fe80::/10'))
  return others.length > 0 ? others : all
}

async function addressesOfHost(host: string, resolve: Resolve): Promise<readonly string[]> {
  if (host === 'localhost' || host.endsWith('.localhost')) return ['127.0.0.1', '::1']
  return isIpAddress(host) ? [host] : resolve(host).catch(() => [])
}

/** This machine, and networks that cannot be reached from the Internet: RFC 1918, 4193, 6598. */
const PRIVATE = [
  '0.0.0.0/8',
  '10.0.0.0/8',
  '100.64.0.0/10',
  '127.0.0.0/8',
  '172.16.0.0/12',
  '192.168.0.0/16',
  '::/127',
  'fc00::/7',
]

/**
 * Clouds hand the credentials of a machine or a container to any program on it, mostly at a link-local address (RFC
 * 3927, 4291). Their services at other addresses count as link-local too.
 */
const LINK_LOCAL = [
  '169.254.0.0/16',
  'fe80::/10',
  'fd00:ec2::/32', // AWS: instances and EKS
  'fd20:ce::254/128', // Google
  '168.63.129.16/32', // Azure
  '100.100.100.200/32', // Alibaba
  '192.0.0.192/32', // Oracle
  'fd00:c1::a9fe:a9fe/128', // Oracle
  'fd00:a9fe:a9fe::1/128', // Akamai
  'fd00:42::42/128', // Scaleway
]

export function kindOfAddress(written: string): HostKind {
  const address = plainAddress(written)
  const isIn = (networks: readonly string[]): boolean => networks.some((network) => isWithin(address, network))
  return isIn(LINK_LOCAL) ? 'link-local' : isIn(PRIVATE) ? 'private' : 'public'
}

/** For an IPv6 address that only wraps an IPv4 address (RFC 4291 §2.5.5.2, RFC 6052), the latter. */
function plainAddress(address: string): string {
  if (!isWithin(address, '::ffff:0:0/96') && !isWithin(address, '64:ff9b::/96')) return address
  return ipOf(address)!.toByteArray().slice(12).join('.')
}

/** Whether connections to this address stay on the machine that makes them. Also true for `0.0.0.0` and `::`. */
export function isLoopbackAddress(address: string): boolean {
  return ['127.0.0.0/8', '0.0.0.0/32', '::/127', '::ffff:127.0.0.0/104'].some((network) => isWithin(address, network))
}

/**
 * Whether an address is in a network such as `10.0.0.0/8` or `fd00::/8`, or equals another address. False if either of
 * them is malformed or a name.
 */
export function isWithin(address: string, network: string): boolean {
  const ip = ipOf(address)
  const range = ip && networkOf(network)
  return range !== null && ip!.kind() === range[0].kind() && ip!.match(range)
}

/** An address alone is a network with all its bits. Null if the text is neither. */
export function networkOf(text: string): [start: IpAddress, bits: number] | null {
  const [, written = '', bits] = /^([^/]*)(?:\/(\d{1,3}))?$/.exec(text) ?? []
  const start = ipOf(written)
  const most = start?.kind() === 'ipv4' ? 32 : 128
  return start === null || Number(bits) > most ? null : [start, Number(bits ?? most)]
}

export function isIpAddress(host: string): boolean {
  return ipOf(host) !== null
}

type IpAddress = ipaddr.IPv4 | ipaddr.IPv6

/**
 * An address without its zone. `URL` reads it first, as the system does, also a leading zero as octal. On its own,
 * ipaddr.js would take `1.2.3` for an address, `::1.2.3.4` for IPv4, and `fe80::1%br-0` for none.
 */
export const ipOf: (text: string) => IpAddress | null = cached((text) => {
  const [, v4, v6] = /^(?:(\d+\.\d+\.\d+\.\d+)|([\da-f]*:[\da-f:.]*)(?:%.*)?)$/i.exec(text) ?? []
  const url = (v4 ?? v6) === undefined ? null : URL.parse(`http://${v4 ?? `[${v6}]`}/`)
  return url && (v4 === undefined ? ipaddr.IPv6 : ipaddr.IPv4).parse(withoutBrackets(url.hostname))
})

/** The proxy for the connections to a server, whatever their protocol; null: connect directly. */
export function proxyTo({ proxy, noProxy }: Pick<TransportSpec, 'proxy' | 'noProxy'>, to: Server): string | null {
  return proxy === undefined || isExempt(exemptHosts(noProxy, to.secure), to.host, to.port) ? null : proxy
}

/** An entry that begins with `https://` applies only to connections with TLS, and one with `http://` only to the others. */
export function exemptHosts(noProxy: readonly string[] | undefined, secure: boolean): string[] {
  const own = secure ? /^https:\/\//i : /^http:\/\//i
  return (noProxy ?? []).map((entry) => entry.replace(own, '')).filter((entry) => !entry.includes('://'))
}

/**
 * Interprets NO_PROXY as curl and Go do. An entry is a domain, which includes its subdomains (a leading dot or `*.`
 * makes no difference), an address, a network such as `10.0.0.0/8`, or `*` for everything. With a port it applies to
 * that port only.
 */
export function isExempt(entries: readonly string[], host: string, port: number): boolean {
  const name = host.toLowerCase().replace(/\.$/, '')
  return entries.some((written) => {
    const [, entry = '', only] = /^(\[[^\]]*\]|[^:]*|.*:.*:.*?)(?::(\d+))?$/.exec(written.trim().toLowerCase()) ?? []
    if (entry === '' || (only !== undefined && Number(only) !== port)) return false
    const bare = withoutBrackets(entry).replace(/^\*?\./, '')
    return bare === '*' || bare === name || name.endsWith(`.${bare}`) || isWithin(name, bare)
  })
}
