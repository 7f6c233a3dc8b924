import { safeStorage } from 'electron'
import type { Cipher } from '../app/app.ts'

/** On Linux without a keyring, Chromium encrypts with a publicly known key, and starts the result with this tag. */
const KNOWN_KEY_TAG = 'v10'

/**
 * The keychain of the system, or null if there is none. Call it only after the app is ready.
 * @param hasPlainSecrets some are stored without a keychain, perhaps because it was refused before.
 */
export async function keychain(hasPlainSecrets: boolean): Promise<Cipher | null> {
  // macOS always has one, and can ask for a password at its first use. That should wait until there is a secret.
  const isCertain = process.platform === 'darwin' && !hasPlainSecrets
  if (!isCertain && !(await hasKeychain())) return null
  return {
    seal: async (text) => (await safeStorage.encryptStringAsync(text)).toString('base64'),
    open: async (sealed) => (await safeStorage.decryptStringAsync(Buffer.from(sealed, 'base64'))).result,
  }
}

/** Encrypts a sample, because `isAsyncEncryptionAvailable` is true even without a keychain. */
async function hasKeychain(): Promise<boolean> {
  const isLinux = process.platform === 'linux'
  if (isLinux && safeStorage.getSelectedStorageBackend() === 'basic_text') return false
  const sample = await safeStorage.encryptStringAsync('sample').catch(() => null)
  return sample !== null && !(isLinux && sample.toString('latin1').startsWith(KNOWN_KEY_TAG))
}
