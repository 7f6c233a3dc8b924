import { defaultTreeAdapter, parse, type DefaultTreeAdapterTypes as Tree } from 'parse5'
import { MAX_PAGE_DEPTH } from '../../shared/input-limits.ts'

/** What the text and the inert copy of an HTML page have in common. */

export type PageNode = Tree.ChildNode
export type PageElement = Tree.Element

const HTML = 'http://www.w3.org/1999/xhtml'
/** Elements whose content a reader does not see, or which needs scripts or the network. */
const UNSEEN = new Set(
  'script template iframe frameset object embed audio video canvas datalist noembed noframes'.split(' '),
)

class TooDeep extends Error {}

/**
 * The tree that a browser without JavaScript builds. It ends where the page is nested too deeply.
 * @param hasPlaces whether nodes say where they stand in the source.
 */
export function pageTree(source: string, hasPlaces = false): { nodes: PageNode[]; isWhole: boolean } {
  const document = defaultTreeAdapter.createDocument()
  let depth = 0
  const treeAdapter: typeof defaultTreeAdapter = {
    ...defaultTreeAdapter,
    createDocument: () => document,
    onItemPush() {
      if (++depth > MAX_PAGE_DEPTH) throw new TooDeep()
    },
    onItemPop: () => void depth--,
  }
  try {
    parse(source, { treeAdapter, scriptingEnabled: false, sourceCodeLocationInfo: hasPlaces })
    return { nodes: document.childNodes, isWhole: true }
  } catch (error) {
    if (!(error instanceof TooDeep)) throw error
    return { nodes: document.childNodes, isWhole: false }
  }
}

/** Whether the node is an element of HTML, not of SVG or MathML, that can be shown without scripts and network. */
export function isShowable(node: PageNode): node is PageElement {
  return 'tagName' in node && (node.namespaceURI as string) === HTML && !UNSEEN.has(node.tagName)
}

export function attributeOf({ attrs }: PageElement, name: string): string | undefined {
  return attrs.find((attribute) => attribute.name === name)?.value
}

/** Whether the page marks the element as the message of an error, in one of the usual ways. */
export function isErrorNote(element: PageElement): boolean {
  if (element.tagName === 'html' || element.tagName === 'body') return false
  const names = `${attributeOf(element, 'class') ?? ''} ${attributeOf(element, 'id') ?? ''}`
  return (
    /(?<!\bno[-_])error|alert-danger|invalid-feedback/i.test(names) ||
    (attributeOf(element, 'role') === 'alert' && !/success|info/i.test(names))
  )
}
