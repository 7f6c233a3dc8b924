/** What the operating system allows the connections of a node. */
export interface SocketLimits {
  /** As in `process.platform`. */
  platform: string
  /** Of one process; null: unlimited or unknown. */
  openFiles: number | null
  /** The size of the range of ephemeral ports; null: unknown. */
  ports: number | null
  /** How long a port stays in use after this side has closed its connection first. */
  timeWaitMs: number
  /** Linux: towards which servers such a port can be used again after a second (`tcp_tw_reuse`). */
  reuse?: 'all' | 'loopback'
  /** Linux: further connections skip TIME_WAIT (`tcp_max_tw_buckets`). */
  maxTimeWait?: number
  /** The number of `--local-ips`, if they are set. */
  sources?: number
}

/** About as many files as a process has open beside its connections to the target. */
export const OWN_FILES = 40

/** The command that gives a machine more ephemeral ports. */
export function morePortsCommand(platform: string): string {
  if (platform === 'win32') return 'netsh int ipv4 set dynamicport tcp start=10000 num=55535'
  return platform === 'darwin'
    ? 'sysctl -w net.inet.ip.portrange.first=10000'
    : 'sysctl -w net.ipv4.ip_local_port_range="1024 65535"'
}
