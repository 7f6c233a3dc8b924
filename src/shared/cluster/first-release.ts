import type { NodeInfo } from './cluster.ts'

/** Whether a node runs the first release of Stampede. Later builds can have the same version number. */
export function isFirstRelease({ protocol }: Pick<NodeInfo, 'protocol'>): boolean {
  return protocol.major === 1 && protocol.minor === 0
}

/** The version of a node, for the command line. */
export function versionText(node: Pick<NodeInfo, 'protocol' | 'version'>): string {
  return isFirstRelease(node) ? `${node.version} (first release)` : node.version
}
