import { statSync } from 'node:fs'
import { join } from 'node:path'
import type { Capabilities } from '../../../shared/contract/contract.ts'
import type { SecretStore } from '../../api/parts.ts'
import { readSettings } from '../../api/settings.ts'
import { SealedSecrets, SecretFile, type Cipher } from '../../backend/secrets.ts'
import { openSqliteTaskStore } from '../../backend/sqlite/task-store.ts'
import type { LocalTaskStore } from '../../backend/task-store.ts'
import { dataDirOf } from '../../config/sources.ts'
import type { StoredCluster } from '../../config/cluster.ts'

/** Storage for the password of Redis and the secret of the cluster. */
export function secretsIn({ dataDir, cipher }: { dataDir?: string; cipher?: Cipher }): SecretStore {
  return cipher === undefined
    ? new SecretFile(plainSecretsPathOf(dataDir))
    : new SealedSecrets(sealedFileIn(dataDir), cipher)
}

export function plainSecretsPathOf(dataDir: string | undefined): string {
  return join(dataDirOf(dataDir), 'secrets.json')
}

function sealedFileIn(dataDir: string | undefined): SecretFile {
  return new SecretFile(join(dataDirOf(dataDir), 'secrets.sealed.json'))
}

/** Whether the desktop app has stored a secret of the cluster with the keychain that this process cannot read. */
export async function hasUnreadableSecrets(options: { dataDir?: string; cipher?: Cipher }): Promise<boolean> {
  const [sealed, readable] = [sealedFileIn(options.dataDir), secretsIn(options)]
  for (const name of ['redis-password', 'cluster-secret'] as const)
    if ((await sealed.get(name)) !== null && (await readable.get(name)) === null) return true
  return false
}

export function storePathOf(dataDir: string | undefined): string {
  return join(dataDirOf(dataDir), 'stampede.db')
}

/**
 * Opens the stored tasks and runs without starting a node, for short commands. Runs of killed processes are closed
 * first, so that they are not shown as running. Throws `store-unavailable`.
 */
export async function openTasks(dataDir: string | undefined): Promise<LocalTaskStore> {
  const store = openSqliteTaskStore(storePathOf(dataDir))
  // If the store cannot be written, it can still be read.
  await store.closeOrphans().catch(() => undefined)
  return store
}

/**
 * Reads the cluster settings of this machine. `cluster` is null for a single machine. It is also null if the store
 * cannot be read; that error is reported when the store is next opened. `allowedHosts` are the public hosts that the
 * user has allowed as targets.
 */
export async function readStoredCluster(
  storePath: string,
  secrets: SecretStore,
): Promise<{ cluster: StoredCluster | null; allowedHosts: string[] }> {
  try {
    const store = openSqliteTaskStore(storePath)
    try {
      const { cluster, allowedHosts } = await readSettings({ settings: store, secrets })
      const isSet = cluster.mode === 'redis' && cluster.address !== ''
      return {
        cluster: isSet
          ? { ...cluster, password: await secrets.get('redis-password'), secret: await secrets.get('cluster-secret') }
          : null,
        allowedHosts,
      }
    } finally {
      await store.close()
    }
  } catch {
    return { cluster: null, allowedHosts: [] }
  }
}

/** SQLite keeps these files next to the database while it is open. */
const PARTS = ['', '-wal', '-shm']

/** The folder of the data and its size. */
export function storedIn(folder: string, storePath: string): NonNullable<Capabilities['data']> {
  return {
    folder,
    bytes: PARTS.reduce(
      (sum, part) => sum + (statSync(`${storePath}${part}`, { throwIfNoEntry: false })?.size ?? 0),
      0,
    ),
  }
}
