import { readFileSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { AppError } from '../../shared/errors.ts'
import { decodeText, markLength, roughText } from '../../shared/text-encoding.ts'
import { givenValue, type GivenValue, type ValueSources } from './sources.ts'

/**
 * Reads the secret of the cluster: from `--secret-file`, `STAMPEDE_SECRET`, or a file named in the environment or the
 * configuration. Never from an argument, which everybody on the machine could read. Empty if there is none.
 */
export function readSecret(sources: ValueSources, warnings: string[]): string {
  const file = givenValue('secretFile', sources)
  if (file?.source === 'flag') return secretIn(file, warnings)
  const secret = sources.env['STAMPEDE_SECRET']?.trim() ?? ''
  if (secret !== '') return secret
  return file === null ? '' : secretIn(file, warnings)
}

export function secretIn(file: GivenValue, warnings: string[]): string {
  const bytes = readBytes(file)
  // A secret is a key, not a text: any bytes will do. Another reading would lock a cluster out of what it has signed.
  const secret = bytes.toString('utf8').trim()
  if (markLength(bytes) === 2)
    warnings.push(
      `${file.value} is saved as UTF-16. Its secret differs from the same text in a UTF-8 file or in STAMPEDE_SECRET.`,
    )
  if (secret === '')
    throw new AppError('bad-input', `${file.name}: ${file.value} is empty.`, {
      hint: `Write a secret into it, e.g. openssl rand -hex 32 > ${file.value}`,
    })
  warnIfOpen(file, warnings)
  return secret
}

/**
 * Checks a password file and returns its path. The password is read later, when it is needed, but this check reports a
 * wrong path at once.
 */
export function passwordFile(file: GivenValue, warnings: string[]): string {
  if (readSecretText(file, warnings).trim() === '')
    throw new AppError('bad-input', `${file.name}: ${file.value} is empty.`, { hint: 'Write the password into it.' })
  return file.value
}

/** Reads a file that other users should not be able to read. */
export function readSecretText(file: GivenValue, warnings: string[]): string {
  const text = decodeText(readBytes(file), file.value)
  warnIfOpen(file, warnings)
  return text
}

function warnIfOpen(file: GivenValue, warnings: string[]): void {
  // systemd protects a credential with an ACL, which looks like a right of the group.
  if (dirname(file.value) === process.env['CREDENTIALS_DIRECTORY']) return
  if (process.platform !== 'win32' && (statSync(file.value).mode & 0o077) !== 0)
    warnings.push(`Other users of this machine can read ${file.value}. To prevent this: chmod 600 ${file.value}`)
}

/** A certificate in PEM. */
export function readPem(file: GivenValue): string {
  const pem = roughText(readBytes(file))
  if (!pem.includes('-----BEGIN CERTIFICATE-----'))
    throw new AppError('bad-input', `${file.name}: ${file.value} does not contain a certificate in PEM format.`, {
      hint: 'Use a file with the line -----BEGIN CERTIFICATE-----',
    })
  return pem
}

/** A private key in PEM. */
export function readKey(file: GivenValue): string {
  const pem = roughText(readBytes(file))
  if (!/-----BEGIN [A-Z ]*PRIVATE KEY-----/.test(pem))
    throw new AppError('bad-input', `${file.name}: ${file.value} does not contain a private key in PEM format.`, {
      hint: 'Use a file with the line -----BEGIN PRIVATE KEY-----',
    })
  return pem
}

/** Caches the content of pipes such as `<(command)` by path, because a pipe can be read only once. */
const pipes = new Map<string, Buffer>()

function readBytes({ name, value }: GivenValue): Buffer {
  try {
    const bytes = pipes.get(value) ?? readFileSync(value)
    if (!statSync(value).isFile()) pipes.set(value, bytes)
    return bytes
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException
    const why =
      code === 'ENOENT' ? 'there is no such file' : code === 'EACCES' ? 'no permission' : String(code ?? cause)
    throw new AppError('bad-input', `${name}: cannot read ${value}: ${why}.`, { hint: 'Check the path.', cause })
  }
}
