import { once } from 'node:events'
import {
  addressAt,
  addressCount,
  parseAddressRanges,
  type AddressRange,
} from '../../shared/task/request/address-ranges.ts'
import { AppError } from '../../shared/errors.ts'

/**
 * The source addresses of connections to targets (`--local-ips`). They are a property of the machine, not of a task,
 * so each thread has one list for all of its connections.
 */

/** The addresses of one IP version. */
interface Sources {
  ranges: AddressRange[]
  count: bigint
  turn: bigint
}

/**
 * One address is skipped after so many rounds. Targets are used in turn too, so otherwise each could see the same
 * source forever.
 */
const ROUNDS = 100n

let given: string | undefined
let v4: Sources | null = null
let v6: Sources | null = null

/** Each of several threads starts at another place in the list. @param list undefined: the system chooses. */
export function useLocalIps(list: string | undefined, thread = 0, threads = 1): void {
  const all = rangesOf(list)
  const sourcesOf = (ranges: AddressRange[]): Sources | null => {
    const count = addressCount(ranges)
    return count === 0n ? null : { ranges, count, turn: (count * BigInt(thread)) / BigInt(threads) }
  }
  given = list
  v4 = sourcesOf(all.filter(({ isV6 }) => !isV6))
  v6 = sourcesOf(all.filter(({ isV6 }) => isV6))
}

/** The list in use, for another thread or process. */
export function localIps(): string | undefined {
  return given
}

/** The number of source addresses that a target can see. */
export function localIpCount(): number {
  return Math.max(Number(v4?.count ?? 1), Number(v6?.count ?? 1))
}

/**
 * The source of the next connection to an address. If none has its IP version, the connection fails rather than use a
 * source that is not listed.
 */
export function nextLocalIp(target: string): string | undefined {
  const sources = target.includes(':') ? (v6 ?? v4) : (v4 ?? v6)
  if (sources === null) return undefined
  const turn = sources.turn++
  return addressAt(sources.ranges, turn + turn / (sources.count * ROUNDS))
}

/** Throws AppError `bad-input` unless the first and the last address of each range belong to this machine. */
export async function checkLocalIps(list: string | undefined): Promise<void> {
  for (const range of rangesOf(list)) {
    const { createSocket } = await import('node:dgram')
    for (const index of new Set([0n, range.count - 1n])) {
      const address = addressAt([range], index)
      await using socket = createSocket(range.isV6 ? 'udp6' : 'udp4')
      try {
        await once(socket.bind(0, address), 'listening')
      } catch {
        throw new AppError('bad-input', `--local-ips: ${address} is not an address of this machine.`, {
          hint: 'Add it to a network interface, or remove it from the list.',
        })
      }
    }
  }
}

function rangesOf(list: string | undefined): AddressRange[] {
  return list === undefined ? [] : (parseAddressRanges(list) ?? [])
}
