/**
 * Builds HTML and SVG as text. Everything in `${…}` is escaped, unless it is markup itself, so names, headers and
 * bodies from outside can never become an element or an attribute.
 */
export class Markup {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }

  toString(): string {
    return this.text
  }
}

/** Null and false render nothing, for optional parts. */
export type Part = Markup | string | number | null | false | readonly Part[]

export function html(strings: TemplateStringsArray, ...parts: Part[]): Markup {
  return new Markup(strings.reduce((text, string, index) => text + textOf(parts[index - 1] ?? null) + string))
}

function textOf(part: Part): string {
  if (part === null || part === false) return ''
  if (part instanceof Markup) return part.text
  if (typeof part === 'number') return String(part)
  return typeof part === 'string' ? escapeText(part) : part.map(textOf).join('')
}

const ENTITIES: Record<string, string> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;', "'": '&#39;' }

/**
 * Escapes text for elements and quoted attributes. Characters that XML and HTML do not allow at all, such as NUL, are
 * replaced by U+FFFD.
 */
export function escapeText(text: string): string {
  return text
    .replace(/[&<>"']/g, (char) => ENTITIES[char] ?? char)
    .replace(
      /[\0-\x08\v\f\x0e-\x1f\ufffe\uffff]|[\ud800-\udbff](?![\udc00-\udfff])|(?<![\ud800-\udbff])[\udc00-\udfff]/g,
      '\ufffd',
    )
}

/** JSON for a script element. No text in it can end the element or start a comment. */
export function jsonIn(value: unknown): Markup {
  return new Markup(
    JSON.stringify(value).replace(
      /[<>&\u2028\u2029]/g,
      (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`,
    ),
  )
}

/** A cell: its content, and the value it is sorted by (the text itself by default). */
export type Cell = Part | { shown: Part; by: number | string | null }

/** A table whose columns the script can sort. The first column holds the headers of the rows. */
export function table(caption: string, heads: readonly string[], rows: readonly (readonly Cell[])[]): Markup {
  return html`<div class="scroll"><table data-sortable=""><caption class="sr-only">${caption}</caption>
    <thead><tr>${heads.map((name, i) => html`<th scope="col" data-column="${i}">${name}</th>`)}</tr></thead>
    <tbody>${rows.map((cells) => html`<tr>${cells.map((cell, i) => (i === 0 ? html`<th scope="row"${by(cell)}>${shown(cell)}</th>` : html`<td${by(cell)}>${shown(cell)}</td>`))}</tr>`)}</tbody>
  </table></div>`
}

/** A section in a box with a heading. */
export function card(id: string, title: string, content: Part, sub: string | null = null): Markup {
  return html`<section class="card" aria-labelledby="${id}"><h3 id="${id}">${title}${sub !== null && html` <small>${sub}</small>`}</h3>${content}</section>`
}

/** A part of the report that the reader can open. It is left out if it has no content. */
export function fold(id: string, title: Part, content: readonly Part[], isOpen = false): Markup | null {
  if (content.every((part) => part === null || part === false)) return null
  return html`<details class="fold" id="fold-${id}"${isOpen && html` open=""`}><summary><h2>${title}</h2></summary>${content}</details>`
}

function shown(cell: Cell): Part {
  return isSorted(cell) ? cell.shown : cell
}

function by(cell: Cell): Markup {
  return isSorted(cell) ? html` data-by="${cell.by}"` : html``
}

function isSorted(cell: Cell): cell is { shown: Part; by: number | string | null } {
  return typeof cell === 'object' && cell !== null && 'by' in cell
}
