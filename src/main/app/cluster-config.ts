import { AppError } from '../../shared/errors.ts'
import { CLUSTER_KEYS, dataDirOf, readConfigFile, type ClusterValues, type ValueSources } from '../config/sources.ts'
import { resolveCluster, type ClusterConfig } from '../config/cluster.ts'
import { GIVE_REDIS, type NodeFlags } from '../config/node-flags.ts'
import { checkLocalIps } from '../system/local-ips.ts'
import { warningPrinter } from '../config/print-warning.ts'

/** Finds the cluster by flags, environment and configuration file. `redis` is null if none is configured. */
export async function clusterOf(flags: NodeFlags, env: NodeJS.ProcessEnv = process.env): Promise<ClusterConfig> {
  const config = resolveCluster(await sourcesOf(flags, env))
  config.warnings.forEach(warningPrinter())
  await checkLocalIps(config.node.localIps)
  return config
}

/** Like {@link clusterOf}, for a command that needs a cluster: throws AppError `bad-input` if none is configured. */
export async function clusterRequired(
  flags: NodeFlags,
  what: string,
): Promise<ClusterConfig & { redis: NonNullable<ClusterConfig['redis']> }> {
  const config = await clusterOf(flags)
  const { redis } = config
  if (redis === null) throw new AppError('bad-input', `${what} needs a cluster.`, { hint: GIVE_REDIS })
  return { ...config, redis }
}

/** The cluster settings from the flags, the environment and the configuration file. */
export async function sourcesOf(
  { allowHost, ...flags }: NodeFlags,
  env: NodeJS.ProcessEnv = process.env,
): Promise<ValueSources> {
  const given: Record<string, unknown> = { ...flags, allowHosts: allowHost }
  const values: ClusterValues = Object.fromEntries(
    CLUSTER_KEYS.filter((key) => given[key] !== undefined).map((key) => [key, given[key]]),
  )
  return { flags: values, env, file: await readConfigFile(dataDirOf(flags.dataDir), env) }
}
