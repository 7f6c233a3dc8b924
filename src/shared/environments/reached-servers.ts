/** The servers to which a script, a redirect or a page has led, such as `https://shop.example`. */
export interface WithServers {
  servers?: string[] | undefined
}

/** A script can compute any number of host names. */
export const MAX_SERVERS = 20

export function mergeServers(parts: readonly WithServers[]): WithServers {
  const servers = [...new Set(parts.flatMap((part) => part.servers ?? []))].slice(0, MAX_SERVERS)
  return servers.length === 0 ? {} : { servers }
}

/** The servers of a run, unless its target already shows the only one. */
export function furtherServers({ run }: { run: WithServers & { target: string } }): string[] {
  const { servers = [], target } = run
  return servers.every((server) => `${target}/`.startsWith(`${server}/`)) ? [] : servers
}
