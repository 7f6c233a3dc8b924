import type { TransportSpec } from '../task.ts'
import { withoutBrackets } from './url-host.ts'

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

/** Whether a host needs no confirmation: it is `localhost`, or it has addresses and all of them are private. */
export async function isPrivateTarget(host: string, resolve: Resolve): Promise<boolean> {
  if (host === 'localhost' || host.endsWith('.localhost')) return true
  if (isIpAddress(host)) return isPrivateAddress(host)
  const addresses = await resolve(host).catch(() => [])
  return addresses.length > 0 && addresses.every(isPrivateAddress)
}

/** Networks that cannot be reached from the Internet: RFC 1918, 3927, 4193, 4291, 6598. */
const PRIVATE: [network: string, bits: number][] = [
  ['0.0.0.0', 8],
  ['10.0.0.0', 8],
  ['100.64.0.0', 10],
  ['127.0.0.0', 8],
  ['169.254.0.0', 16],
  ['172.16.0.0', 12],
  ['192.168.0.0', 16],
]
const PRIVATE_GROUPS: [network: number, mask: number][] = [
  [0xfc00, 0xfe00],
  [0xfe80, 0xffc0],
]

/** Cloud metadata services. They hand a machine's credentials to any program on it, so they never count as private. */
const METADATA_SERVICES = ['169.254.169.254', '100.100.100.200', 'fd00:ec2::254']

export function isPrivateAddress(address: string): boolean {
  if (METADATA_SERVICES.some((service) => isWithin(address, `${service}/${service.includes(':') ? 128 : 32}`)))
    return false
  if (!address.includes(':')) {
    const number = numberOf(address)
    return PRIVATE.some(([network, bits]) => number >>> (32 - bits) === numberOf(network) >>> (32 - bits))
  }
  const groups = groupsOf(address)
  const head = groups.slice(0, 5).every((group) => group === 0)
  const [, , , , , sixth = 0, seventh = 0, eighth = 0] = groups
  if (head && sixth === 0xffff)
    return isPrivateAddress([seventh >> 8, seventh & 255, eighth >> 8, eighth & 255].join('.'))
  if (head && sixth === 0 && seventh === 0 && eighth <= 1) return true
  return PRIVATE_GROUPS.some(([network, mask]) => (groups[0]! & mask) === network)
}

/** Whether connections to this address stay on the machine that makes them. Also true for `0.0.0.0` and `::`. */
export function isLoopbackAddress(address: string): boolean {
  return ['127.0.0.0/8', '0.0.0.0/32', '::/127', '::ffff:127.0.0.0/104'].some((network) => isWithin(address, network))
}

/**
 * Whether an address is in a network such as `10.0.0.0/8` or `fd00::/8`. False if either of them is malformed or a
 * name.
 */
export function isWithin(address: string, network: string): boolean {
  const [, start = '', length = ''] = /^([\d.]+|[\da-f:.]*:[\da-f:.]*)\/(\d{1,3})$/i.exec(network) ?? []
  if (start === '' || !isIpAddress(address) || !isIpAddress(start) || address.includes(':') !== start.includes(':'))
    return false
  return bitsOf(address).slice(0, Number(length)) === bitsOf(start).slice(0, Number(length))
}

/** An IP address as 32 or 128 binary digits. */
export function bitsOf(address: string): string {
  return address.includes(':')
    ? groupsOf(address)
        .map((group) => group.toString(2).padStart(16, '0'))
        .join('')
    : numberOf(address).toString(2).padStart(32, '0')
}

export function isIpAddress(host: string): boolean {
  return host.includes(':') || /^\d+\.\d+\.\d+\.\d+$/.test(host)
}

function numberOf(address: string): number {
  return address.split('.').reduce((sum, part) => ((sum << 8) | Number(part)) >>> 0, 0)
}

/** The eight groups of an IPv6 address, without its zone. `URL` normalizes every notation of the address. */
function groupsOf(address: string): number[] {
  const written = new URL(`http://[${address.replace(/%.*$/, '')}]/`).hostname.slice(1, -1)
  const [before = '', after] = written.split('::')
  const numbers = (text: string): number[] => (text === '' ? [] : text.split(':').map((group) => parseInt(group, 16)))
  const [head, tail] = [numbers(before), numbers(after ?? '')]
  return [...head, ...Array<number>(8 - head.length - tail.length).fill(0), ...tail]
}

/**
 * The proxy for requests to a host; null: connect directly.
 * @param host without brackets.
 */
export function proxyTo(
  { proxy, noProxy = [] }: Pick<TransportSpec, 'proxy' | 'noProxy'>,
  host: string,
  port: number,
): string | null {
  return proxy === undefined || isExempt(noProxy, host, port) ? null : proxy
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
