import { ipOf } from './allowed-hosts.ts'

/** Consecutive IP addresses. They are never listed, because an IPv6 network has too many. */
export interface AddressRange {
  isV6: boolean
  first: bigint
  count: bigint
}

/** Reads addresses, ranges (`a-b`) and networks (CIDR) that are separated by commas. Null if one is invalid. */
export function parseAddressRanges(text: string): AddressRange[] | null {
  const ranges = text.split(',').map((part) => (part.includes('/') ? parseNetwork(part) : parseRange(part)))
  return ranges.every((range) => range !== null) ? ranges : null
}

export function addressCount(ranges: readonly AddressRange[]): bigint {
  return ranges.reduce((sum, { count }) => sum + count, 0n)
}

/** The address with this index. After the last address, the first one follows. */
export function addressAt(ranges: readonly AddressRange[], index: bigint): string {
  let rest = index % addressCount(ranges)
  let place = 0
  while (rest >= ranges[place]!.count) rest -= ranges[place++]!.count
  const { isV6, first } = ranges[place]!
  const value = first + rest
  if (isV6) return value.toString(16).padStart(32, '0').match(/.{4}/g)!.join(':')
  return [24n, 16n, 8n, 0n].map((shift) => (value >> shift) & 255n).join('.')
}

function parseRange(text: string): AddressRange | null {
  const [from, to = from, ...more] = text.split('-').map(parseAddress)
  if (!from || !to || more.length > 0 || from.isV6 !== to.isV6 || to.first < from.first) return null
  return { ...from, count: to.first - from.first + 1n }
}

function parseNetwork(text: string): AddressRange | null {
  const [, start = '', length] = /^(.*)\/(\d{1,3})\s*$/.exec(text) ?? []
  const address = parseAddress(start)
  if (address === null) return null
  const { isV6 } = address
  const freeBits = (isV6 ? 128 : 32) - Number(length)
  if (freeBits < 0) return null
  const count = 1n << BigInt(freeBits)
  const first = address.first - (address.first % count)
  // The network address and the broadcast address cannot send.
  return isV6 || count <= 2n ? { isV6, first, count } : { isV6, first: first + 1n, count: count - 2n }
}

function parseAddress(written: string): AddressRange | null {
  const text = written.trim()
  const [ip, isV6] = [ipOf(text), text.includes(':')]
  // A zone would be lost, and a leading zero may not be meant as octal.
  if (ip === null || (isV6 ? text.includes('%') : ip.toString() !== text)) return null
  return { isV6, first: BigInt(`0x${Uint8Array.from(ip.toByteArray()).toHex()}`), count: 1n }
}
