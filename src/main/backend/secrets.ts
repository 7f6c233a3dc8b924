import { msg } from '../../shared/messages/en/store.ts'
import { chmod, mkdir, readFile, rename, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { AppError } from '../../shared/errors.ts'
import { SerialQueue } from '../../shared/serial-queue.ts'

/** Each change rewrites its file, so it waits for the previous one. */
const changes = new SerialQueue()

/**
 * Keeps secrets in a file that only this user may read, for systems without a keychain. Throws AppError
 * `store-unavailable`.
 */
export class SecretFile {
  readonly place = 'file'
  readonly #path: string

  constructor(path: string) {
    this.#path = path
  }

  async get(name: string): Promise<string | null> {
    return (await this.#read())[name] ?? null
  }

  /** Null deletes the secret. */
  set(name: string, value: string | null): Promise<void> {
    return changes.run(async () => {
      const { [name]: _, ...others } = await this.#read()
      await this.#write(value === null ? others : { ...others, [name]: value })
    })
  }

  /** An unreadable file counts as empty, so the user is asked again. */
  async #read(): Promise<Record<string, string>> {
    try {
      return JSON.parse(await readFile(this.#path, 'utf8')) as Record<string, string>
    } catch {
      return {}
    }
  }

  /** The file is never readable by others, not even for a moment, and never half written. */
  async #write(secrets: Record<string, string>): Promise<void> {
    const fresh = `${this.#path}.new`
    try {
      await mkdir(dirname(this.#path), { recursive: true })
      await writeFile(fresh, JSON.stringify(secrets), { mode: 0o600 })
      await chmod(fresh, 0o600)
      await rename(fresh, this.#path)
    } catch (error) {
      throw new AppError('store-unavailable', msg('secret.fileFailed', { path: this.#path }), {
        hint: msg('secret.checkFolder'),
        cause: error,
      })
    }
  }
}

/**
 * The part of the system's keychain that is needed. Only the same user on the same machine can open what it has
 * encrypted.
 */
export interface Cipher {
  /** Encrypts a text. Throws if the keychain is locked or missing. */
  seal(text: string): Promise<string>
  /** Throws for a text that it has not encrypted. */
  open(sealed: string): Promise<string>
}

/**
 * Secrets in a file, encrypted with the system's keychain. Throws AppError `store-unavailable` if that cannot be used.
 */
export class SealedSecrets {
  readonly place = 'keychain'
  readonly #file: SecretFile
  readonly #cipher: Cipher

  constructor(file: SecretFile, cipher: Cipher) {
    this.#file = file
    this.#cipher = cipher
  }

  /** A secret that cannot be decrypted, e.g. on another machine, counts as missing, so the user is asked again. */
  async get(name: string): Promise<string | null> {
    const sealed = await this.#file.get(name)
    if (sealed === null) return null
    try {
      return await this.#cipher.open(sealed)
    } catch {
      return null
    }
  }

  async set(name: string, value: string | null): Promise<void> {
    await this.#file.set(name, value === null ? null : await this.#seal(value))
  }

  async #seal(value: string): Promise<string> {
    try {
      return await this.#cipher.seal(value)
    } catch (cause) {
      throw new AppError('store-unavailable', msg('secret.keychainFailed'), {
        hint: msg('secret.unlockKeychain'),
        cause,
      })
    }
  }
}
