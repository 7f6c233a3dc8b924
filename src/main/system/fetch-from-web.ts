import { isExempt } from '../../shared/task/request/allowed-hosts.ts'
import { endpointOf } from '../../shared/task/request/url-host.ts'
import { trustSystemAuthorities } from './tls.ts'

/** A proxy cannot reach these. */
const THIS_MACHINE = ['localhost', '127.0.0.0/8', '::1']

/**
 * `fetch()` as a company's network needs it: it trusts the authorities of the system, and uses the proxy of HTTP_PROXY or
 * HTTPS_PROXY, except for NO_PROXY and this machine. As with `fetch()`, the `cause` of an error says what went wrong.
 */
export async function fetchFromWeb(url: string, options?: RequestInit): Promise<Response> {
  trustSystemAuthorities()
  const target = new URL(url)
  const [variables, name] = [proxyVariables(target), `${target.protocol.slice(0, -1)}_proxy`]
  try {
    return await fetchWith(variables, url, options)
  } catch (error) {
    if (!variables[name]) throw error
    const { code, message } = reasonOf(error)
    const cause = new Error(`it goes through the proxy of ${name.toUpperCase()}, and fails with "${message || code}"`)
    throw Object.assign(error as Error, { cause: Object.assign(cause, { code }) })
  }
}

async function fetchWith(variables: Record<string, string>, url: string, options?: RequestInit): Promise<Response> {
  const { setGlobalProxyFromEnv } = await import('node:http')
  const restore = setGlobalProxyFromEnv(variables)
  try {
    // It takes its proxy at once. No other connection of this process may get it, nor those of a user of the library.
    return fetch(url, options)
  } finally {
    restore()
  }
}

/** Only the innermost error names the status with which a proxy has refused a tunnel. */
function reasonOf(error: unknown): { code: string | undefined; message: string } {
  const { cause, code, message } = error as NodeJS.ErrnoException
  if (code === 'ERR_PROXY_INVALID_CONFIG') return { code, message: 'Invalid URL' }
  return cause instanceof Error ? reasonOf(cause) : { code, message }
}

/** The variables as curl reads them. Node knows neither a proxy without `http://`, nor networks in NO_PROXY. */
function proxyVariables(url: URL): Record<string, string> {
  const read = (name: string): string => (process.env[name] ?? process.env[name.toUpperCase()] ?? '').trim()
  const proxy = (name: string): string => read(name).replace(/^(?!\w+:\/\/)(?=.)/, 'http://')
  const exempt = [...THIS_MACHINE, ...read('no_proxy').split(/[\s,]+/)]
  const { host, port } = endpointOf(url)
  if (isExempt(exempt, host, port)) return {}
  return { http_proxy: proxy('http_proxy'), https_proxy: proxy('https_proxy'), no_proxy: read('no_proxy') }
}
