import { shallowRef, watch, type ShallowRef } from 'vue'
import type { Membership } from '../../../shared/contract/contract.ts'
import { useBridge } from '../stores/bridge.ts'
import { createReads } from '../stores/reads.ts'
import { useNow } from './use-now.ts'

/** A command in a terminal can join or leave at any time, and no event tells why a cluster cannot be joined. */
const READ_EVERY_MS = 2000

/** Whether this machine has joined a cluster with a code. Null until the first answer. */
export function useMembership(): {
  membership: ShallowRef<Membership | null>
  join: (code: string) => Promise<void>
  leave: () => Promise<void>
} {
  const [bridge, reads] = [useBridge(), createReads()]
  const membership = shallowRef<Membership | null>(null)
  const show = (now: Membership): void => {
    reads.outdate()
    membership.value = now
  }
  const read = (): void =>
    void reads.read(bridge.invoke('cluster.membership', {}), (now) => (membership.value = now)).catch(() => undefined)
  watch(useNow(READ_EVERY_MS), read, { immediate: true })
  return {
    membership,
    join: (code) => bridge.invoke('cluster.join', { code }).then(show),
    leave: () => bridge.invoke('cluster.leave', {}).then(show),
  }
}
