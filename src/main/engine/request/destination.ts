import { isIP } from 'node:net'
import { msg } from '../../../shared/messages/en/lanes.ts'
import { isAllowed, kindOfHost, proxyTo } from '../../../shared/task/request/allowed-hosts.ts'
import { reachedHosts } from '../../../shared/task/running/route.ts'
import { CERTIFICATE_SECRETS, certificateFor } from '../../../shared/task/request/host-certificates.ts'
import type { HostCertificate, TransportSpec } from '../../../shared/task/task.ts'
import type { CompiledRequest } from '../transport/common/compiled-request.ts'
import { LaneFailure } from '../transport/common/failure.ts'
import { secureContextOf } from '../transport/common/tls-context.ts'
import type { MayReach } from '../transport/common/lane.ts'
import { constantText } from './variables.ts'
import type { TlsLimits } from '../transport/common/tls-offer.ts'
import type { Workload } from '../../../shared/task/workload.ts'

/**
 * The TLS, proxy and routing settings for connections to a target of the task.
 * @param certificates those of an earlier result, which need not be prepared again.
 */
export function connectionOf(
  spec: Workload,
  secure: boolean,
  host: string,
  port: number,
  certificates: CompiledRequest['certificates'] = spec.transport.certificates?.map((one) => withSecrets(one, spec)),
): Pick<CompiledRequest, 'tls' | 'trust' | 'certificates' | 'proxy' | 'proxies' | 'routes'> {
  const { transport } = spec
  const { proxy, noProxy } = transport
  return {
    tls: secure ? withHostCertificate(tlsOf(spec, host), certificates, host, port) : null,
    trust: trustOf(transport),
    ...(certificates && { certificates }),
    proxy: proxyTo(transport, { secure, host, port }),
    ...(noProxy === undefined || proxy === undefined ? {} : { proxies: { proxy, noProxy } }),
    ...routesOf(transport),
  }
}

function withSecrets(certificate: HostCertificate, { transport, vars = {}, env = {} }: Workload): HostCertificate {
  const given = CERTIFICATE_SECRETS.filter((name) => certificate[name] !== undefined)
  const values = given.map((name) => [name, constantText(certificate[name]!, { vars, env }) ?? ''] as const)
  const own: HostCertificate = { ...certificate, ...Object.fromEntries(values) }
  if (own.passphrase || transport.passphrase === undefined) return own
  return { ...own, passphrase: constantText(transport.passphrase, { vars, env }) ?? '' }
}

/** The options of a script can limit TLS further. */
export type ScriptTransport = TransportSpec & { limits?: TlsLimits | undefined }

type Tls = NonNullable<CompiledRequest['tls']>

/** A certificate for this server replaces that of the task. */
export function withHostCertificate(
  tls: Tls,
  certificates: CompiledRequest['certificates'],
  host: string,
  port: number,
): Tls {
  const found = certificateFor(certificates, host, port)
  if (found === undefined) return tls
  const [{ pfx: _, passphrase: __, isOfUser: ___, ...others }, { host: _host, ...own }] = [tls, found]
  return { ...others, cert: undefined, key: undefined, ...own }
}

/** The settings that apply to every server, also after a redirect. */
function trustOf({ insecure, cacert, keyExchange, limits }: ScriptTransport): NonNullable<CompiledRequest['trust']> {
  return { rejectUnauthorized: !insecure, ca: cacert, ...(keyExchange && { keyExchange }), ...(limits && { limits }) }
}

function tlsOf({ transport, vars = {}, env = {} }: Workload, host: string): NonNullable<CompiledRequest['tls']> {
  return {
    servername: transport.sni ?? serverNameOf(host),
    ...trustOf(transport),
    cert: transport.cert,
    key: transport.key,
    ...(transport.userCertificate && { isOfUser: true }),
    ...(transport.pfx === undefined ? {} : { pfx: transport.pfx }),
    ...(transport.passphrase === undefined
      ? {}
      : { passphrase: constantText(transport.passphrase, { vars, env }) ?? '' }),
  }
}

/**
 * Loads the certificates in advance, for tasks that may first meet an HTTPS server during the run, as after a redirect.
 * Loading blocks the thread for up to 100 ms, which would otherwise be part of the response times.
 */
export function prepareTls(spec: Workload): void {
  try {
    secureContextOf({ tls: tlsOf(spec, '') })
  } catch {
    // If the certificate is unusable, the requests that need it fail with the reason.
  }
}

/** SNI allows only names (RFC 6066 §3), so there is none for an address. */
export function serverNameOf(host: string): string | undefined {
  return isIP(host) === 0 ? host : undefined
}

/** Rules that send connections to other addresses, if there are any. */
function routesOf({ resolve, connectTo }: TransportSpec): Pick<CompiledRequest, 'routes'> {
  return resolve === undefined && connectTo === undefined
    ? {}
    : { routes: { ...(resolve === undefined ? {} : { resolve }), ...(connectTo === undefined ? {} : { connectTo }) } }
}

/**
 * Returns a function that decides whether a redirect may be followed: to hosts named in the task, which were allowed
 * before the run, to hosts allowed on this machine, and to private networks.
 */
export function mayReachFor(spec: Workload, allowedHosts: readonly string[]): MayReach {
  return mayReachOf(
    allowedHosts,
    reachedHosts(spec).flatMap(({ host }) => sameSite(host)),
  )
}

/** Like {@link mayReachFor}, for the files of pages. Subdomains of the task's hosts are not allowed automatically. */
export function mayLoadFor(spec: Workload, allowedHosts: readonly string[]): MayReach {
  return mayReachOf(
    allowedHosts,
    reachedHosts(spec).map(({ host }) => host),
  )
}

/** For the task's own hosts: refuses only a name that has got a link-local address since it was admitted. */
export function mayStillReachFor(allowedHosts: readonly string[]): MayReach {
  return mayReachOf(allowedHosts, ['*'])
}

/** @param ofTask never permits a link-local address, because whoever writes a task can give its names any address. */
function mayReachOf(allowedHosts: readonly string[], ofTask: readonly string[]): MayReach {
  return async (host, resolve) => {
    if (isAllowed(host, allowedHosts)) return true
    const kind = await kindOfHost(host, resolve)
    if (kind === 'link-local') throw new LaneFailure('other', msg('failure.linkLocalForbidden', { host }))
    return kind === 'private' || isAllowed(host, ofTask)
  }
}

/**
 * Sites redirect between example.com and www.example.com, so permission for one covers the other, and all their
 * subdomains.
 */
function sameSite(host: string): string[] {
  const site = host.toLowerCase().replace(/^www\./, '')
  return [host, site, `*.${site}`]
}
