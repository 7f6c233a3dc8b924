import { hasStuckClient } from '../../backend/redis/link/keep-open.ts'

/**
 * Why this process needs a restart; null if it does not. An outage of Redis is no reason: a restart would not help, and
 * Kubernetes would restart all workers at once, which lose the results that they hold.
 */
export function whyBroken(): string | null {
  return hasStuckClient() ? 'has stopped trying to connect to Redis' : null
}
