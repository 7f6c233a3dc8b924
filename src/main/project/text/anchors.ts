import { isAlias, visit } from 'yaml'
import { Layout, shifted, type Edit, type Entry } from './layout.ts'
import { inlineYaml } from './text-writer.ts'

/** A task file has no more anchors than this in practice. With more, `withoutAliases` still gives the right value. */
const MAX_MOVES = 200

/**
 * If an edit has removed an anchor, or has moved it behind an alias, the first alias takes over the anchor and its text.
 * Null if that is not possible.
 * @param former the text before the edit.
 */
export function withAnchorsFirst(text: string, former: Layout): Layout | null {
  let layout = Layout.of(text)
  for (let moves = 0; layout !== null && moves < MAX_MOVES; moves++) {
    const alias = firstWithoutAnchor(layout)
    if (alias === null) return layout
    const edits = movedAnchor(layout, former, alias.entry, alias.name)
    layout = edits && Layout.of(layout.edited(edits))
  }
  return null
}

/** Gives every alias a value of its own. */
export function withoutAliases(layout: Layout): Layout | null {
  const { document } = layout
  const edits: Edit[] = []
  visit(document, {
    Alias: (_key, alias) => {
      const [from, to] = alias.range!
      edits.push({ from, to, text: inlineYaml(alias.resolve(document)?.toJS(document)) })
    },
  })
  return Layout.of(layout.edited(edits))
}

function firstWithoutAnchor(layout: Layout): { entry: Entry; name: string } | null {
  const known = new Set<string | undefined>()
  for (const entry of layout.entries()) {
    const { name, node } = entry
    known.add(name?.anchor).add(node?.anchor)
    if (isAlias(node) && !known.has(node.source)) return { entry, name: node.source }
  }
  return null
}

function movedAnchor(layout: Layout, former: Layout, alias: Entry, name: string): Edit[] | null {
  const [later, original] = [layout, former].map((one) => one.entries().find(({ node }) => node?.anchor === name))
  if (original === undefined) return null
  const [source, anchor] = later === undefined ? [former, original] : [layout, later]
  const start = source.text.lastIndexOf(`&${name}`, anchor.node!.range[0])
  const hasLines = source.endOfLine(start) < anchor.end
  const [from] = alias.node!.range
  // A block cannot be written between brackets.
  if (hasLines && (alias.holder.flow === true || anchor.holder.flow === true))
    return [{ from, to: alias.end, text: inlineYaml(original.node!.toJS(former.document)) }]
  const end = hasLines ? source.endOfLine(anchor.end) : anchor.end
  const text = shifted(source.text.slice(start, end), layout.column(alias.start) - source.column(anchor.start))
  const moved = { from, to: hasLines ? layout.endOfLine(alias.end) : alias.end, text }
  return later === undefined ? [moved] : [moved, { from: start, to: end, text: `*${name}` }]
}
