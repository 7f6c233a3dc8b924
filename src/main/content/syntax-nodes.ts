/** All objects of a parsed expression, each once. The libraries for XPath and JSONPath have no visitors. */
export function syntaxNodes(root: object): Set<object> {
  const nodes = new Set([root])
  for (const node of nodes)
    for (const child of Object.values(node) as unknown[])
      if (typeof child === 'object' && child !== null) nodes.add(child)
  return nodes
}
