import type { ClusterSettings, Settings } from './contract.ts'
import { DEFAULT_SETTINGS } from './default-settings.ts'

/** The settings as the store has them. The password and the secret of the cluster are kept elsewhere. */
export type StoredSettings = Omit<Settings, 'cluster'> & {
  cluster: Omit<ClusterSettings, 'hasPassword' | 'hasSecret' | 'keptIn' | 'hasChanges'>
}

/** Converts the stored settings of any release to today's format. Those that it did not have get their defaults. */
export function upgradeSettings(stored: Partial<StoredSettings>): StoredSettings {
  const { hasPassword: _password, hasSecret: _secret, keptIn: _keptIn, ...cluster } = DEFAULT_SETTINGS.cluster
  return {
    ...DEFAULT_SETTINGS,
    ...stored,
    limits: { ...DEFAULT_SETTINGS.limits, ...stored.limits },
    retention: { ...DEFAULT_SETTINGS.retention, ...stored.retention },
    cluster: { ...cluster, ...stored.cluster },
  }
}
