/** The escape sequences that set a colour or a style. */
const COLOURS = /(\x1b\[[\d;:]*m)/

function replaced(text: string): string {
  return text.replace(/(?![\t\n]|\r\n)\p{Cc}/gu, '\ufffd')
}

/**
 * Replaces the control characters with which a response could move the cursor of a terminal. Lines and tabs stay.
 * Colours are dropped: scripts log them on purpose, but they could also hide the text that follows.
 */
export function visibleLines(text: string): string {
  return replaced(withoutColours(text))
}

/** Like {@link visibleLines}, for a text that is already painted. */
export function visibleWithColours(text: string): string {
  return text
    .split(COLOURS)
    .map((part, i) => (i % 2 === 0 ? replaced(part) : part))
    .join('')
}

/** For a text that is stored or shown in a report. Libraries of scripts paint their messages for a terminal. */
export function withoutColours(text: string): string {
  return text
    .split(COLOURS)
    .filter((_, i) => i % 2 === 0)
    .join('')
}
