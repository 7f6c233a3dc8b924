import { allNodes, type Node, type Statement } from './syntax.ts'

/** Some values differ from those in JMeter. That does no harm if a script only shows them. */

const SHOWS = /^(?:trace|debug|info|warn|error|print(?:ln)?|(?:set)?(?:Failure|Response)Message|setResultForFailure)$/

/** The nodes within a line for the log, or within the message of a failure. */
export function shownNodes(body: Statement[]): Set<Node> {
  return new Set(allNodes(body).filter(showsText).flatMap(allNodes))
}

function showsText(node: Node): boolean {
  const named = node.kind === 'assign' ? node.target : node
  return 'name' in named && SHOWS.test(named.name) && (node.kind === 'call' || named.name.endsWith('Message'))
}

/** Whether a script does more with the headers of a request than to show them, directly or through a variable. */
export function usesRequestHeaders(body: Statement[]): boolean {
  const nodes = allNodes(body)
  const reading = nodes.filter((node) => 'name' in node && /^(?:getR|[rR])equestHeaders$/.test(node.name))
  if (reading.length === 0) return false
  const shown = shownNodes(body)
  const assignments = nodes.flatMap((node): { name: string; parts: Node[] }[] => {
    if (node.kind === 'declare') return node.variables.map((one) => ({ name: one.name, parts: allNodes(one) }))
    return node.kind === 'assign' && node.target.kind === 'name'
      ? [{ name: node.target.name, parts: allNodes(node) }]
      : []
  })
  // Whether a text is empty does not depend on which headers it has.
  const tested = nodes.flatMap((node) => (node.kind === 'if' ? [node.test] : []))
  for (let known = -1; known < shown.size;) {
    known = shown.size
    for (const [name, own] of Map.groupBy(assignments, (one) => one.name)) {
      const parts = own.flatMap((one) => one.parts)
      const isHarmless = (use: Node): boolean =>
        shown.has(use) || parts.includes(use) || tested.some((one) => one === use)
      if (nodes.every((node) => node.kind !== 'name' || node.name !== name || isHarmless(node)))
        for (const part of parts) shown.add(part)
    }
  }
  return reading.some((node) => !shown.has(node))
}
