/** Removes the brackets around an IPv6 address: `[::1]` becomes `::1`. */
export function withoutBrackets(host: string): string {
  return host.replace(/^\[|\]$/g, '')
}

/** Host name or address of a URL, without brackets. */
export function urlHost(url: URL): string {
  return withoutBrackets(url.hostname)
}

/** Host and port of an http or https URL. */
export function endpointOf(url: URL): { host: string; port: number } {
  return { host: urlHost(url), port: url.port === '' ? (url.protocol === 'https:' ? 443 : 80) : Number(url.port) }
}

/** The beginning of a URL, up to its path. It can have variables. */
export function hostPart(url: string): string {
  return /^(?:(?:[a-z][a-z0-9+.-]*|\{\{[^{}]*\}\}):\/\/)?(?:\{\{[^{}]*\}\}|[^/?#{])*/i.exec(url)?.[0] ?? ''
}
