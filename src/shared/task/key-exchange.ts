/** The groups for the key exchange of TLS, with the names that both OpenSSL and BoringSSL accept. */
export const KEY_EXCHANGE_GROUPS = [
  'X25519MLKEM768',
  'SecP256r1MLKEM768',
  'SecP384r1MLKEM1024',
  'X25519',
  'X448',
  'P-256',
  'P-384',
  'P-521',
] as const

export type KeyExchangeGroup = (typeof KEY_EXCHANGE_GROUPS)[number]

/** The names of the NIST curves in the registry of TLS, and in configurations of OpenSSL. */
const OTHER_NAMES = new Map<string, KeyExchangeGroup>([
  ['secp256r1', 'P-256'],
  ['prime256v1', 'P-256'],
  ['secp384r1', 'P-384'],
  ['secp521r1', 'P-521'],
])

/** Ignores case. */
export function groupNamed(name: string): KeyExchangeGroup | undefined {
  const lower = name.toLowerCase()
  return OTHER_NAMES.get(lower) ?? KEY_EXCHANGE_GROUPS.find((group) => group.toLowerCase() === lower)
}
