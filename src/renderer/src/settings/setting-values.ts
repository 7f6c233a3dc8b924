import { withoutBrackets } from '../../../shared/task/request/url-host.ts'

/**
 * Returns the host in a typed text, or null if there is none: `https://Api.Example.com/x` and `api.example.com:8080`
 * both give `api.example.com`.
 */
export function typedHost(text: string): string | null {
  const typed = text.trim()
  const url = /^[a-z][a-z0-9+.-]*:\/\//i.test(typed) ? typed : `http://${typed}`
  if (typed === '' || /\s/.test(typed) || !URL.canParse(url)) return null
  const host = withoutBrackets(new URL(url).hostname)
  return host === '' ? null : host
}

/** Number of random bytes. It equals the length of the key that is derived from the secret. */
const SECRET_BYTES = 32

/** Generates a cluster secret in base64url, which is safe in shells, files and environment variables. */
export function newSecret(
  random: (bytes: Uint8Array<ArrayBuffer>) => Uint8Array = (bytes) => crypto.getRandomValues(bytes),
): string {
  return random(new Uint8Array(SECRET_BYTES)).toBase64({ alphabet: 'base64url', omitPadding: true })
}
