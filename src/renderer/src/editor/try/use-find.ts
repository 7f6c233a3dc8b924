import { computed, onBeforeUnmount, ref, shallowRef, watch, type Ref } from 'vue'

/** The search stops after this many matches. */
const MOST = 1000

/**
 * Finds a text in an element, and highlights the matches without changing the element.
 * @param content changes when the element shows something else.
 */
export function useFind(box: Readonly<Ref<HTMLElement | null>>, content: () => unknown) {
  const text = ref('')
  const matches = shallowRef<Range[]>([])
  const index = ref(0)
  const current = computed(() => matches.value[index.value])

  watch(
    [text, content, box],
    () => {
      matches.value = box.value === null ? [] : rangesOf(box.value, text.value)
      index.value = 0
      show()
    },
    { flush: 'post' },
  )
  onBeforeUnmount(() => {
    matches.value = []
    show()
  })

  /** Goes to the next match, or with -1 to the previous one. */
  function go(by: 1 | -1): void {
    const { length } = matches.value
    if (length === 0) return
    index.value = (index.value + by + length) % length
    show()
  }

  function show(): void {
    if (current.value !== undefined && box.value !== null) scrollTo(current.value, box.value)
    // Older browsers have no highlights, but still scroll to the match.
    if (!('highlights' in CSS)) return
    CSS.highlights.set('found', new Highlight(...matches.value))
    CSS.highlights.set('found-current', new Highlight(...(current.value === undefined ? [] : [current.value])))
  }

  return { text, matches, index, current, go, show }
}

/** Brings a range to the middle of a scrolling element, unless it is in view. One text node can fill many pages. */
function scrollTo(range: Range, box: HTMLElement): void {
  const [place, view] = [range.getBoundingClientRect(), box.getBoundingClientRect()]
  if (place.top < view.top || place.bottom > view.bottom) box.scrollTop += place.top - view.top - view.height / 3
  if (place.left < view.left || place.right > view.right) box.scrollLeft += place.left - view.left - view.width / 3
}

/** Returns a range for each occurrence of the text in the element, ignoring case. */
function rangesOf(box: HTMLElement, text: string): Range[] {
  if (text === '') return []
  const nodes: { node: Node; start: number }[] = []
  const walker = document.createTreeWalker(box, NodeFilter.SHOW_TEXT)
  let whole = ''
  for (let node = walker.nextNode(); node !== null; node = walker.nextNode()) {
    nodes.push({ node, start: whole.length })
    whole += node.textContent ?? ''
  }
  const [content, wanted] = [whole.toLowerCase(), text.toLowerCase()]
  const ranges: Range[] = []
  let place = 0
  const pointAt = (offset: number): [Node, number] => {
    while ((nodes[place + 1]?.start ?? Infinity) <= offset) place++
    const { node, start } = nodes[place]!
    return [node, offset - start]
  }
  for (let at = content.indexOf(wanted); at !== -1 && ranges.length < MOST; at = content.indexOf(wanted, at + 1)) {
    const range = document.createRange()
    range.setStart(...pointAt(at))
    const from = place
    range.setEnd(...pointAt(at + wanted.length))
    place = from
    ranges.push(range)
  }
  return ranges
}
