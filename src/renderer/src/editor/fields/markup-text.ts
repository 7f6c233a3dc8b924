/** Elements without an end tag. */
const VOID = /^(area|base|br|col|embed|hr|img|input|link|meta|source|track|wbr)$/i
/** Elements whose text is shown as it is. */
const RAW = /^(pre|script|style|textarea)$/i
const TOKENS = /<!--[^]*?-->|<!\[CDATA\[[^]*?\]\]>|<(\/?)([a-z][\w:.-]*)(?:"[^"]*"|'[^']*'|[^"'>])*>|<[!?][^>]*>/gi

export function looksLikeMarkup(text: string): boolean {
  return /^\s*<[!?a-z]/i.test(text)
}

/**
 * Formats HTML or XML with each tag and each text on its own line, indented by two spaces. An element that contains
 * only text stays on one line. The tags and texts themselves are not changed.
 */
export function formatMarkup(source: string): string {
  const lines: string[] = []
  let depth = 0
  /** The element whose start tag ends the last line. Its text is appended to that line. */
  let open = ''
  const add = (text: string): void => void lines.push('  '.repeat(depth) + text)
  const addText = (text: string): void => {
    if (text.trim() === '') return
    if (open !== '' && !text.trim().includes('\n')) lines.push((lines.pop() ?? '') + text.trim())
    else add(text.trim())
  }

  TOKENS.lastIndex = 0
  let end = 0
  for (let match = TOKENS.exec(source); match !== null; match = TOKENS.exec(source)) {
    const [tag, slash, name = ''] = match
    addText(source.slice(end, match.index))
    end = TOKENS.lastIndex
    if (slash === '/') {
      depth = Math.max(depth - 1, 0)
      if (open.toLowerCase() === name.toLowerCase()) lines.push((lines.pop() ?? '') + tag)
      else add(tag)
      open = ''
      continue
    }
    add(tag)
    open = ''
    if (name === '' || VOID.test(name) || tag.endsWith('/>')) continue
    if (RAW.test(name)) {
      const close = source.toLowerCase().indexOf(`</${name.toLowerCase()}`, end)
      const stop = close === -1 ? source.length : close
      lines.push((lines.pop() ?? '') + source.slice(end, stop))
      end = stop
      TOKENS.lastIndex = stop
    }
    depth++
    open = name
  }
  addText(source.slice(end))
  return lines.join('\n')
}
