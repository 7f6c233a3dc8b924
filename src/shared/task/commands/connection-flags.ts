import type { TransportSpec } from '../task.ts'

interface ConnectionFlag {
  /** As `--help` shows it. A flag without `<argument>` is a switch. */
  flags: string
  text: string
  field: Exclude<keyof TransportSpec, 'certificates' | 'userCertificate'>
  /** What a switch writes into its field, if that is not `true`. */
  sets?: string | false
  /** The default of the field, which a command leaves out. */
  usual?: string
  many?: true
  /** `--help` lists it under TLS. */
  isTls?: true
}

/** The flags that set a field of `transport`, by the name that commander gives to their value. */
const TABLE = {
  timeout: {
    flags: '--timeout <time>',
    text: 'longest time for one request (default: 10s)',
    field: 'timeout',
    usual: '10s',
  },
  follow: { flags: '--follow', text: 'follow redirects, at most 10', field: 'follow' },
  http2: { flags: '--http2', text: 'use HTTP/2', field: 'protocol', sets: 'http2' },
  http1: { flags: '--http1', text: 'use HTTP/1.1', field: 'protocol', sets: 'http1' },
  keepalive: {
    flags: '--no-keepalive',
    text: 'open a new connection for every request',
    field: 'keepAlive',
    sets: false,
  },
  connectionAge: {
    flags: '--connection-age <time>',
    text: 'replace connections older than this, with a new DNS lookup',
    field: 'connectionAge',
  },
  connectionScope: {
    flags: '--connection-scope <scope>',
    text: 'who owns a connection: shared, user or iteration',
    field: 'connectionScope',
  },
  tlsResumption: {
    flags: '--tls-resumption',
    text: 'new connections of a user resume its TLS session',
    field: 'tlsResumption',
  },
  proxy: { flags: '--proxy <url>', text: 'HTTP proxy; env uses HTTP_PROXY, HTTPS_PROXY or ALL_PROXY', field: 'proxy' },
  resolve: {
    flags: '--resolve <host:port:address>',
    text: 'use this address for a host instead of DNS; repeatable',
    field: 'resolve',
    many: true,
  },
  connectTo: {
    flags: '--connect-to <host:port:host2:port2>',
    text: 'connect to host2; TLS and headers still use host; repeatable',
    field: 'connectTo',
    many: true,
  },
  insecure: { flags: '-k, --insecure', text: 'accept any certificate', field: 'insecure', isTls: true },
  sni: { flags: '--sni <name>', text: 'server name for TLS', field: 'sni', isTls: true },
  keyExchange: {
    flags: '--key-exchange <group>',
    text: 'offer only this key exchange, such as X25519; repeatable',
    field: 'keyExchange',
    many: true,
    isTls: true,
  },
} as const satisfies Record<string, ConnectionFlag>

type Table = typeof TABLE
type ValueOf<Row> = Row extends { many: true } ? string[] : Row extends { flags: `${string}>` } ? string : boolean

/** The values as commander returns them. That of `--no-…` is false if the flag was given. */
export type ConnectionFlags = { -readonly [Key in keyof Table]?: ValueOf<Table[Key]> }

export const CONNECTION_FLAGS = Object.entries<ConnectionFlag>(TABLE).map(([key, row]) => ({
  ...row,
  key: key as keyof Table,
  name: row.flags.split(/[, ]/)[0]!,
  isSwitch: !row.flags.endsWith('>'),
}))

/** Which flag a problem at a path of the task names. A switch has no value that could be wrong. */
export const CONNECTION_FLAG_OF_PATH = CONNECTION_FLAGS.filter(({ isSwitch }) => !isSwitch).map(
  ({ field, key, name }): [prefix: string, flag: keyof ConnectionFlags, name: string] => [
    `transport.${field}`,
    key,
    name,
  ],
)

/** The fields of `transport` that these flags set, not validated yet. */
export function transportOfFlags(flags: ConnectionFlags): Record<string, unknown> {
  const given = CONNECTION_FLAGS.filter(({ key, name, sets }) =>
    sets === undefined ? flags[key] !== undefined : flags[key] === !name.startsWith('--no-'),
  )
  return Object.fromEntries(given.map(({ key, field, sets }) => [field, sets ?? flags[key]]))
}

/** The flags that express these settings, each with its argument. */
export function flagsOfTransport(transport: TransportSpec): string[][] {
  return CONNECTION_FLAGS.flatMap(({ name, field, isSwitch, sets = true, usual }) => {
    const value = transport[field]
    if (isSwitch) return value === sets ? [[name]] : []
    return value === undefined || value === usual ? [] : [value].flat().map((one) => [name, String(one)])
  })
}
