import { createHash } from 'node:crypto'
import { readFileSync, readlinkSync } from 'node:fs'
import { hostname } from 'node:os'

let known: string | undefined

/**
 * An id that processes have in common if they share the loopback interface. Containers on one host have a loopback
 * interface each, and copied machines can have the same name, so on Linux the name is not used.
 */
export function machineId(): string {
  return (known ??= createHash('sha256').update(networkOfProcess()).digest('hex').slice(0, 16))
}

function networkOfProcess(): string {
  try {
    return `${readFileSync('/proc/sys/kernel/random/boot_id', 'utf8')} ${readlinkSync('/proc/self/ns/net')}`
  } catch {
    return hostname()
  }
}
