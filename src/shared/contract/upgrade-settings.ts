import { typedHosts } from '../task/request/typed-hosts.ts'
import type { ClusterSettings, Settings } from './contract.ts'
import { DEFAULT_SETTINGS } from './default-settings.ts'

/** The settings as the store has them. The password and the secret of the cluster are kept elsewhere. */
export type StoredSettings = Omit<Settings, 'cluster' | 'given'> & {
  cluster: Omit<ClusterSettings, 'hasPassword' | 'hasSecret' | 'keptIn' | 'hasChanges'>
}

/** Converts the stored settings of any release to today's format. Those that it did not have get their defaults. */
export function upgradeSettings(stored: Partial<StoredSettings>): StoredSettings {
  const { hasPassword: _password, hasSecret: _secret, keptIn: _keptIn, ...cluster } = DEFAULT_SETTINGS.cluster
  return {
    ...DEFAULT_SETTINGS,
    ...stored,
    allowedHosts: [...new Set(stored.allowedHosts?.flatMap(mendedHosts))],
    limits: { ...DEFAULT_SETTINGS.limits, ...stored.limits },
    retention: { ...DEFAULT_SETTINGS.retention, ...stored.retention },
    cluster: { ...cluster, ...stored.cluster },
  }
}

/** Up to 0.5.0, the screens stored a wildcard as `%2A`, and a list as one host. */
function mendedHosts(stored: string): string[] {
  return typedHosts(stored.replaceAll(/%2a/gi, '*').replaceAll(/%2c/gi, ',')) ?? [stored]
}
