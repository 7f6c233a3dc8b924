import type { Page } from 'playwright-core'

/**
 * Finds words of neighbouring elements that are shown without a gap, as `left|right`. This happens when a line break in
 * a template replaces a space, because Vue removes white space between elements if it contains a line break.
 */
export function touchingWords(page: Page): Promise<string[]> {
  return page.evaluate(() => {
    const boxOf = (text: Text, offset: number): DOMRect => {
      const range = document.createRange()
      range.setStart(text, offset)
      range.setEnd(text, offset + 1)
      return range.getBoundingClientRect()
    }
    const texts: Text[] = []
    const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT)
    while (walker.nextNode() !== null) {
      const text = walker.currentNode as Text
      // Highlighted code consists of many elements without gaps.
      const isProse = text.parentElement?.closest('pre, code, svg') === null
      if (text.length > 0 && isProse && text.parentElement!.checkVisibility()) texts.push(text)
    }
    return texts.slice(1).flatMap((right, index) => {
      const left = texts[index]!
      if (left.parentNode === right.parentNode || !/[\w.,:]$/.test(left.data) || !/^[\w(]/.test(right.data)) return []
      const [end, start] = [boxOf(left, left.length - 1), boxOf(right, 0)]
      const isSameLine = end.width > 0 && start.top < end.bottom && end.top < start.bottom
      return isSameLine && Math.abs(start.left - end.right) < 1 ? [`${left.data}|${right.data}`] : []
    })
  })
}
