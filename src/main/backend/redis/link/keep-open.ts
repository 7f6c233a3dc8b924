import type { RedisClient } from './clients.ts'

/** Time is counted in checks, so that a process that was paused or asleep does not take that for a fault. */
const CHECK_MS = 5000
/** An attempt to connect is abandoned after this many checks. */
const CHECKS_PER_ATTEMPT = 3
/** A client that has not even begun a new attempt for this many checks is stuck. */
const CHECKS_UNTIL_STUCK = 12

const stuck = new Set<RedisClient>()

/**
 * Whether a client of this process has stopped trying to connect, and cannot be made to. Only a restart helps then. An
 * outage of Redis never causes this, because each failed attempt is followed by another.
 */
export function hasStuckClient(): boolean {
  return stuck.size > 0
}

/**
 * Makes a client connect again until the returned function is called. The `retryStrategy` of ioredis is not enough:
 * - It is asked only when a socket closes. If an attempt fails before it has a socket, the client ends. That happens
 *   if a failover is announced during the look-up of the primary, or a Sentinel names an invalid address.
 * - Nothing ends the handshake of a client without a `commandTimeout`, if the server stays silent.
 * - The client of a Redis Cluster waits for its nodes to close, also if it has none.
 *
 * @param retry returns the delay before an attempt, ms.
 */
export function keepOpen(client: RedisClient, retry: (attempt: number) => number): () => void {
  let [attempts, checks] = [0, 0]
  let delayed: NodeJS.Timeout | undefined
  // The reason for a failure is in the `error` event.
  const connect = (): void => void client.connect().catch(() => undefined)
  const reopen = (): void => {
    clearTimeout(delayed)
    delayed = setTimeout(connect, retry(++attempts))
  }
  const progress = (): void => {
    checks = 0
    stuck.delete(client)
    if (client.status === 'ready') attempts = 0
  }
  const watch = setInterval(() => {
    if (client.status === 'ready' || ++checks < CHECKS_PER_ATTEMPT) return
    if (checks >= CHECKS_UNTIL_STUCK) stuck.add(client)
    if (client.status === 'connecting' || client.status === 'connect') client.disconnect(true)
    else reopen()
  }, CHECK_MS).unref()
  client.on('end', reopen).on('connecting', progress).on('ready', progress)
  if (client.status === 'end') reopen()
  return () => {
    clearInterval(watch)
    clearTimeout(delayed)
    stuck.delete(client)
    client.off('end', reopen).off('connecting', progress).off('ready', progress)
  }
}
