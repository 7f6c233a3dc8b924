import { isMap, isNode, isSeq } from 'yaml'
import { joinPath } from '../../../../shared/plain-input.ts'
import { LimitError, TASK_LIMITS } from '../../../../shared/input-limits.ts'
import { parseYaml } from '../../../../shared/task-text/yaml-document.ts'

/**
 * Returns a function that finds the line of a problem in a YAML or JSON text, by its path such as `steps[1].request.url`
 * or `line 4`. A field that is missing gets the line of its nearest parent.
 */
export function lineFinder(text: string): (path: string) => number {
  try {
    const { document, lines } = parseYaml(text, TASK_LIMITS, { logLevel: 'silent' })
    return (path) =>
      Number(/\bline (\d+)$/.exec(path)?.[1] ?? lines.linePos(offsetOf(path, document.contents, '') ?? 0).line)
  } catch (error) {
    if (error instanceof LimitError) return () => 1
    throw error
  }
}

function offsetOf(wanted: string, node: unknown, path: string): number | undefined {
  for (const { key, start, value } of childrenOf(node)) {
    const own = joinPath(path, key)
    if (wanted === own || wanted.startsWith(`${own}.`) || wanted.startsWith(`${own}[`))
      return offsetOf(wanted, value, own) ?? (isNode(start) ? start.range?.[0] : undefined)
  }
  return undefined
}

function childrenOf(node: unknown): { key: string | number; start: unknown; value: unknown }[] {
  if (isMap(node)) return node.items.map(({ key, value }) => ({ key: String(key), start: key, value }))
  return isSeq(node) ? node.items.map((value, key) => ({ key, start: value, value })) : []
}
