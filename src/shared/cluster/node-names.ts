import type { NodeInfo } from './cluster.ts'

type NamedNode = Pick<NodeInfo, 'id' | 'name'>

/** `vm [7K2Q9X]`: the name with the end of the id, which commands such as `drain` accept. */
export function nameWithId({ id, name }: NamedNode): string {
  return `${name} [${id.slice(-6)}]`
}

/**
 * The names to show for these nodes, by id. Copies of a machine, and several workers on one machine, have the same name,
 * so their ids are added.
 */
export function distinctNames(nodes: readonly NamedNode[]): Map<string, string> {
  const counts = new Map<string, number>()
  for (const { name } of nodes) counts.set(name, (counts.get(name) ?? 0) + 1)
  return new Map(nodes.map((node) => [node.id, counts.get(node.name) === 1 ? node.name : nameWithId(node)]))
}

const MAX_NAMED = 5

/** The names of the first few nodes, such as `w1, w2, w3, w4, w5, +3`. */
export function namesText(nodes: readonly { name: string }[]): string {
  const more = nodes.length - MAX_NAMED
  return [...nodes.slice(0, MAX_NAMED).map(({ name }) => name), ...(more > 0 ? [`+${more}`] : [])].join(', ')
}
