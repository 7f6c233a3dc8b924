/** Number of random bytes. It equals the length of the key that is derived from the secret. */
const SECRET_BYTES = 32

/** Generates a cluster secret in base64url, which is safe in shells, files and environment variables. */
export function newSecret(
  random: (bytes: Uint8Array<ArrayBuffer>) => Uint8Array = (bytes) => crypto.getRandomValues(bytes),
): string {
  return random(new Uint8Array(SECRET_BYTES)).toBase64({ alphabet: 'base64url', omitPadding: true })
}
