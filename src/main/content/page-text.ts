import { attributeOf, isErrorNote, isShowable, type PageElement, type PageNode } from './page-tree.ts'

const BLOCKS = new Set(
  `address article aside blockquote body br caption dd details dialog div dl dt fieldset figcaption figure footer form h1 h2
   h3 h4 h5 h6 header hr legend li main nav ol p pre section summary table title tr ul`.split(/\s+/),
)
/** Set apart from their neighbours in a line. */
const CELLS = new Set(['td', 'th', 'label', 'button', 'select', 'option', 'textarea'])
/** A longer text is a part of the page that contains a message, not the message. */
const LONGEST_ERROR = 400
const MAX_ERRORS = 10

/**
 * What a reader sees of a page, with a line for each block, and the messages in it that are marked as errors. The values
 * of input fields are left out: they hold tokens and passwords.
 */
export function pageText(nodes: readonly PageNode[]): { text: string; errors: string[] } {
  const lines: string[] = []
  const errors: string[] = []
  /** All text so far. A line is made of the pieces from `lineFrom` on. */
  const pieces: string[] = []
  let [lineFrom, length] = [0, 0]
  const endLine = (isPre: boolean): void => {
    const line = pieces.slice(lineFrom).join('')
    if (line.trim() !== '') lines.push(isPre ? line.trimEnd() : collapsed(line))
    lineFrom = pieces.push(' ')
  }
  const visit = (node: PageNode, inPre: boolean): void => {
    if (node.nodeName === '#text' && 'value' in node) {
      pieces.push(node.value)
      length += node.value.trim().length
    }
    if (!isShowable(node) || isHidden(node)) return
    const { tagName } = node
    const isPre = inPre || tagName === 'pre'
    if (BLOCKS.has(tagName)) endLine(inPre)
    const before = { pieces: pieces.length, errors: errors.length, length }
    if (CELLS.has(tagName)) pieces.push(' ')
    for (const child of tagName === 'select' ? chosenIn(node) : node.childNodes) visit(child, isPre)
    if (CELLS.has(tagName)) pieces.push(' ')
    const isShort = length > before.length && length - before.length <= LONGEST_ERROR
    // Of nested marks, the inner one is the message.
    if (isShort && errors.length === before.errors && isErrorNote(node))
      errors.push(collapsed(pieces.slice(before.pieces).join('')))
    if (BLOCKS.has(tagName)) endLine(isPre)
  }
  for (const node of nodes) visit(node, false)
  endLine(false)
  return { text: lines.join('\n'), errors: [...new Set(errors)].slice(0, MAX_ERRORS) }
}

function isHidden(element: PageElement): boolean {
  return (
    element.tagName === 'style' ||
    attributeOf(element, 'hidden') !== undefined ||
    /display\s*:\s*none/i.test(attributeOf(element, 'style') ?? '')
  )
}

/** A list can have thousands of options. A closed one shows the selected option, or else the first. */
function chosenIn(select: PageElement): PageElement[] {
  const options = select.childNodes
    .filter(isShowable)
    .flatMap((child) => (child.tagName === 'optgroup' ? child.childNodes.filter(isShowable) : child))
  const selected = options.filter((option) => attributeOf(option, 'selected') !== undefined)
  return selected.length > 0 ? selected : options.slice(0, 1)
}

function collapsed(text: string): string {
  return text.replace(/\s+/g, ' ').trim()
}
