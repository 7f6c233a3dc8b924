import { Comment, Document, Element, hasChildren, Text, type AnyNode } from 'domhandler'
import { parse } from 'parse5'
import { adapter } from 'parse5-htmlparser2-tree-adapter'
import type { PageOptions } from '../../../../src/main/content/html/parse-page.ts'

export const OF_SCRIPTS: PageOptions = { scriptingEnabled: true, templateFragments: false }
export const OF_TASKS: PageOptions = { scriptingEnabled: false, templateFragments: true }

/** The tree that parse5 builds with its own tokenizer and nodes. */
export function parse5Tree(page: string, { scriptingEnabled, templateFragments }: PageOptions): Document {
  const treeAdapter: typeof adapter = templateFragments
    ? adapter
    : { ...adapter, getTemplateContent: (template) => template as never, setTemplateContent() {} }
  return parse(page, { treeAdapter, scriptingEnabled })
}

/** A line for each node, with all that selectors and scripts can read of it. Throws if its links are wrong. */
export function outline(document: Document): string {
  const lines: string[] = []
  const waiting: [AnyNode, number][] = [[document, 0]]
  while (waiting.length > 0) {
    const [node, depth] = waiting.pop()!
    lines.push(JSON.stringify([depth, node.type, node.nodeType, ...contentOf(node)]))
    const children = hasChildren(node) ? node.children : []
    for (let i = children.length - 1; i >= 0; i--) {
      const { parent, prev, next } = children[i]!
      if (parent !== node || prev !== (children[i - 1] ?? null) || next !== (children[i + 1] ?? null))
        throw new Error(`Child ${i} of ${lines.at(-1)} has wrong links.`)
      waiting.push([children[i]!, depth + 1])
    }
  }
  return lines.join('\n')
}

function contentOf(node: AnyNode): unknown[] {
  if (node instanceof Element) return [node.name, node.namespace, Object.entries(node.attribs)]
  if (node instanceof Text || node instanceof Comment) return [node.data]
  if (node instanceof Document) return [node['x-mode']]
  return ['doctype', 'data' in node ? node.data : null]
}
