export interface Credentials {
  name: string
  password: string
}

/** The value of the header `Authorization` for HTTP Basic (RFC 7617). */
export function basicHeader({ name, password }: Credentials): string {
  return `Basic ${Buffer.from(`${name}:${password}`, 'utf8').toString('base64')}`
}

/** The credentials in an `Authorization` header; null if it is not HTTP Basic. */
export function basicLogin(header: string): Credentials | null {
  const encoded = /^Basic (.+)$/.exec(header)?.[1] ?? ''
  const [, name, password] = /^([^:]+):(.+)$/s.exec(Buffer.from(encoded, 'base64').toString()) ?? []
  return name === undefined || password === undefined ? null : { name, password }
}
