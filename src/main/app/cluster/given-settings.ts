import type { RedisAccess } from '../../../shared/cluster/redis-access.ts'
import { parseRedisAddress } from '../../../shared/cluster/redis-address.ts'
import type { GivenSettings } from '../../../shared/contract/contract.ts'
import { defined } from '../../../shared/records.ts'
import type { ThisNode } from '../../api/cluster-watch.ts'
import type { ClusterConfig } from '../../config/cluster.ts'
import { givenValue, type ClusterKey, type ValueSources } from '../../config/sources.ts'

/** Tells the screens how this process was configured. */

/** The values of flags, variables and the configuration file that have a field in the settings. Undefined if none has. */
export function givenSettings(options: {
  sources?: ValueSources
  cluster?: Pick<ClusterConfig, 'node'>
}): GivenSettings | undefined {
  const [sources, node] = [options.sources, options.cluster?.node]
  if (sources === undefined || node === undefined) return undefined
  const of = <T>(key: ClusterKey, value: T | null): { value: T; by: string } | undefined => {
    const by = givenValue(key, sources)?.name
    return by === undefined || value === null ? undefined : { value, by }
  }
  const given = defined<GivenSettings>({
    maxRate: of('maxRate', node.maxRate),
    maxDurationMs: of('maxDuration', node.maxDurationMs),
    maxInFlight: of('nodeMaxInFlight', node.maxInFlight),
    stopAtErrors: of('stopAtErrors', node.stopAtErrors),
    priority: of('priority', node.priority),
    nodeName: of('nodeName', node.name),
    allowedHosts: of('allowHosts', node.allowHosts),
  })
  return Object.keys(given).length === 0 ? undefined : given
}

/** What a new node needs besides the address of the cluster. */
export function loginOfNodes(
  redis: RedisAccess | undefined,
): Pick<ThisNode, 'secured' | 'hasJoinCode' | 'loginVariables'> {
  if (redis === undefined) return { secured: false }
  const address = parseRedisAddress(redis.address)
  const values = {
    USERNAME: redis.username ?? address.username,
    PASSWORD: redis.password ?? redis.passwordFile ?? address.password,
    SENTINEL_USERNAME: redis.sentinelUsername ?? address.sentinelUsername,
    SENTINEL_PASSWORD: redis.sentinelPassword ?? redis.sentinelPasswordFile ?? address.sentinelPassword,
    CA: redis.ca,
    CERT: redis.cert,
    KEY: redis.key,
  }
  return {
    secured: redis.secret !== '',
    hasJoinCode: redis.fromJoinCode === true,
    loginVariables: Object.entries(values).flatMap(([name, value]) => (value ? `STAMPEDE_REDIS_${name}` : [])),
  }
}
