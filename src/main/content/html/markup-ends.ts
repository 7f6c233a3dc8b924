/**
 * Where tags, attributes, comments and raw texts end, by the rules of the HTML standard. It does not import parse5, so
 * a task that only looks for tags need not load that.
 */

/** In place of a position: the page ends before the markup does. */
export const UNFINISHED = -1

const TAB = 0x09
const LINE_FEED = 0x0a
const FORM_FEED = 0x0c
const CARRIAGE_RETURN = 0x0d
const SPACE = 0x20
const QUOTE = 0x22
const APOSTROPHE = 0x27
const SLASH = 0x2f
const EQUALS = 0x3d
const GREATER_THAN = 0x3e

export function endOfTagName(page: string, from: number): number {
  return endOfName(page, from, GREATER_THAN)
}

type TakeAttribute = (nameFrom: number, nameTo: number, valueFrom: number, valueTo: number) => void

/**
 * Returns the position after a tag, or {@link UNFINISHED}.
 * @param from the position after its name.
 * @param tag learns whether it ends with `/>`.
 */
export function readAttributes(
  page: string,
  from: number,
  tag: { selfClosing: boolean },
  take: TakeAttribute | null,
): number {
  let at = from
  while (at < page.length) {
    const code = page.charCodeAt(at)
    if (code === GREATER_THAN) return at + 1
    if (code === SLASH || isSpace(code)) {
      at++
      tag.selfClosing = code === SLASH && codeAt(page, at) === GREATER_THAN
      continue
    }
    const nameFrom = at
    // The first character belongs to the name even if it is `=`.
    const nameTo = endOfName(page, at + 1, EQUALS)
    at = afterSpaces(page, nameTo)
    let valueFrom = at
    let valueTo = at
    if (codeAt(page, at) === EQUALS) {
      valueFrom = afterSpaces(page, at + 1)
      const first = codeAt(page, valueFrom)
      if (first === QUOTE || first === APOSTROPHE) {
        valueTo = page.indexOf(first === QUOTE ? '"' : "'", ++valueFrom)
        if (valueTo < 0) return UNFINISHED
        at = valueTo + 1
      } else at = valueTo = endOfBareValue(page, valueFrom)
    }
    take?.(nameFrom, nameTo, valueFrom, valueTo)
  }
  return UNFINISHED
}

/** Returns 0 after the end. A single read beyond it would make V8 compile slower code for all later ones. */
export function codeAt(page: string, at: number): number {
  return at < page.length ? page.charCodeAt(at) : 0
}

function isSpace(code: number): boolean {
  return (
    code <= SPACE &&
    (code === SPACE || code === LINE_FEED || code === TAB || code === FORM_FEED || code === CARRIAGE_RETURN)
  )
}

function afterSpaces(page: string, from: number): number {
  let at = from
  while (isSpace(codeAt(page, at))) at++
  return at
}

/** @param stop a character that ends the name, as a space, `/` and `>` do. */
function endOfName(page: string, from: number, stop: number): number {
  let at = from
  for (; at < page.length; at++) {
    const code = page.charCodeAt(at)
    if (code <= GREATER_THAN && (code === GREATER_THAN || code === stop || code === SLASH || isSpace(code))) break
  }
  return at
}

function endOfBareValue(page: string, from: number): number {
  let at = from
  while (at < page.length && page.charCodeAt(at) !== GREATER_THAN && !isSpace(page.charCodeAt(at))) at++
  return at
}

export function isLetter(code: number): boolean {
  const lower = code | 0x20
  return lower >= 0x61 && lower <= 0x7a
}

/** `<!-->` and `<!--->` are whole comments. */
const COMMENT_END_AT_ONCE = /-?>/y
const COMMENT_END = /--!?>/g

/** Returns the mark that ends a comment; null if it has none. @param from the position after `<!--`. */
export function closingOfComment(page: string, from: number): RegExpExecArray | null {
  return search(COMMENT_END_AT_ONCE, page, from) ?? search(COMMENT_END, page, from)
}

/** By name. Only a handful of elements have raw text. */
const END_TAGS: Record<string, RegExp> = {}

/** Returns the position of the end tag of an element that cannot contain tags. */
export function endOfRawText(page: string, from: number, name: string): number {
  if (name === 'script') return endOfScript(page, from)
  const endTag = (END_TAGS[name] ??= new RegExp(`</${name}[ \\n\\t\\f\\r/>]`, 'gi'))
  return search(endTag, page, from)?.index ?? UNFINISHED
}

/** What ends each state of a script. After `<!--`, a `<script>` hides the next `</script>`. */
const PLAIN = /<\/script[ \n\t\f\r/>]|<!(?=--)/gi
const ESCAPED = /<\/?script[ \n\t\f\r/>]|-->/gi
const DOUBLE_ESCAPED = /<\/script[ \n\t\f\r/>]|-->/gi

function endOfScript(page: string, from: number): number {
  let state = PLAIN
  for (let at = from; ;) {
    const found = search(state, page, at)
    if (found === null) return UNFINISHED
    const [mark] = found
    if (mark === '<!') state = ESCAPED
    else if (mark === '-->') state = PLAIN
    else if (!mark.startsWith('</')) state = DOUBLE_ESCAPED
    else if (state === DOUBLE_ESCAPED) state = ESCAPED
    else return found.index
    at = found.index + mark.length
  }
}

function search(pattern: RegExp, page: string, from: number): RegExpExecArray | null {
  pattern.lastIndex = from
  return pattern.exec(page)
}
