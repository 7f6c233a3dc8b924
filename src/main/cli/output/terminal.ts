import { styleText } from 'node:util'

type Style = Parameters<typeof styleText>[0]

/** Colours the text for one stream, unless it is not a terminal, NO_COLOR is set, or colours are switched off. */
export function painter(stream: NodeJS.WriteStream, wanted: boolean): (style: Style, text: string) => string {
  return (style, text) => (wanted ? styleText(style, text, { stream, validateStream: true }) : text)
}

/** `━━━━━━───` of the given width. The bar is empty if the total is unknown. */
export function progressBar(done: number, whole: number | null, width: number): string {
  const filled = whole === null || whole <= 0 ? 0 : Math.round(Math.min(1, done / whole) * width)
  return '━'.repeat(filled) + '─'.repeat(width - filled)
}

/** An emoji with its modifiers, a flag, or a wide character (CJK, full-width). */
const WIDE =
  /\p{RI}{2}|(?:\p{EPres}|\p{Emoji}\uFE0F)(?:\p{EMod}|\u200D\p{ExtPict})*|[\u1100-\u115F\u2E80-\u3098\u309B-\uA4CF\uAC00-\uD7A3\uF900-\uFAFF\uFE30-\uFE6F\uFF00-\uFF60\uFFE0-\uFFE6\u{20000}-\u{3FFFD}]/gu
const NO_WIDTH = /[\p{Mn}\p{Me}\p{DI}\u1160-\u11FF]/gu

/** Width of a text on screen, in cells. Not string-width, which takes 60 ms to load: a sixth of the start of a command. */
export function displayWidth(text: string): number {
  return [...text.replace(WIDE, '  ').replace(NO_WIDTH, '')].length
}

/** Pads with spaces to a width on screen. */
export function pad(text: string, width: number): string {
  return text + ' '.repeat(Math.max(0, width - displayWidth(text)))
}

/** Cuts to a width on screen, with an ellipsis. */
export function fit(text: string, width: number): string {
  if (displayWidth(text) <= width) return text
  let cut = ''
  for (const character of text) {
    if (displayWidth(cut + character) > width - 1) break
    cut += character
  }
  return `${cut}…`
}

/** Cuts a name in the middle, because paths and names of machines often differ only at their end. */
export function fitName(name: string, width: number): string {
  if (displayWidth(name) <= width) return name
  let end = ''
  for (const character of Array.from(name).reverse()) {
    if (displayWidth(character + end) > width / 2) break
    end = character + end
  }
  return fit(name, width - displayWidth(end)) + end
}

/** Width of a column with these names, from 10 to 32. */
export function nameWidth(rows: readonly { name: string }[]): number {
  return Math.min(32, Math.max(10, ...rows.map(({ name }) => displayWidth(name))))
}

/** Width of a column of goals or checks. Very long ones are ignored, so that they do not widen every row. */
export function columnWidth(texts: readonly string[]): number {
  return Math.max(22, ...texts.map(displayWidth).filter((width) => width <= 44))
}

/** Replaces control characters, which could move the cursor. Result files and tags may come from anyone. */
export function visible(text: string): string {
  return text.replace(/\p{Cc}/gu, '\ufffd')
}

/** `2026-01-31 12:00:00`, in the time zone of this machine. */
export function localTime(time: number | string): string {
  return new Date(time).toLocaleString('sv-SE')
}
