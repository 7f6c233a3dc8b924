import {
  Document,
  isCollection,
  isPair,
  isScalar,
  isSeq,
  Scalar,
  visit,
  type ParsedNode,
  type ToStringOptions,
} from 'yaml'
import { YAML_STYLE } from '../../../shared/task-text/task-yaml.ts'
import { MERGE_KEY, shifted, type Edit, type Entry, type Layout } from './layout.ts'
import { formerKey, partsIn, pathOf, type Part } from './origins.ts'

export type TextFormat = 'yaml' | 'json'

export interface Style {
  format: TextFormat
  /** Whether a text of several lines is written as a block (`|`). */
  blocks: boolean
  /** Whether a part that moves to another map or list takes its text along. */
  moves: boolean
}

const SCRIPT_KEYS: readonly unknown[] = ['code', 'shared', 'before', 'after']

/** What a collection must have: an entry that it has already, or a part that is new in it. A merge key has no part. */
type Wanted = { entry: Entry; part?: Part } | { entry: undefined; part: Part }

/**
 * Edits YAML or JSON by replacing ranges of its text. The yaml package can write a parsed document too, but it then
 * changes the spacing of lines that were not edited.
 */
export class TextWriter {
  readonly #layout: Layout
  readonly #style: Style
  readonly #indent: string

  constructor(layout: Layout, style: Style) {
    this.#layout = layout
    this.#style = style
    this.#indent = /^[ \t]+(?=[\w"'-])/m.exec(layout.text)?.[0] ?? '  '
  }

  /** @param whole the new value, matched with that of the text. */
  withValue(whole: Part): string {
    const layout = this.#layout
    const { contents } = layout.document
    const edits = this.#editsOf(contents, whole, false)
    if (edits !== null) return layout.edited(edits)
    const text = this.#style.format === 'json' ? this.#inline(whole.value, '') : this.#block(whole.value, 0)
    if (contents !== null) return layout.edited([{ from: contents.range[0], to: layout.end(contents), text }])
    return [layout.text.trimEnd(), text, ''].join(layout.lineEnd).trimStart()
  }

  /** Null if the node must be written again as a whole, with its key or dash. */
  #editsOf(node: ParsedNode | null, part: Part, isInFlow: boolean): Edit[] | null {
    const { value, match, children } = part
    if (JSON.stringify(match!.value) === JSON.stringify(value)) return []
    if (typeof value !== 'object') return this.#editsOfScalar(node, value, isInFlow)
    if (!isCollection(node) || isSeq(node) !== Array.isArray(value)) return null
    if (node.items.length === 0 || children.length === 0) return null
    if (node.flow === true && !isInFlow && this.#needsBlock(part)) return null
    const entries = this.#layout.entriesOf(node, pathOf(match!))
    const wanted = wantedIn(entries, part)
    if (wanted.length === entries.length && wanted.every(({ entry }, place) => entry === entries[place]))
      return wanted.flatMap((one) => this.#editsOfEntry(one.entry!, one.part))
    return [node.flow === true ? this.#rearrangedFlow(entries, wanted) : this.#rearrangedBlock(entries, wanted)]
  }

  /** Brackets cannot hold a block of text, and a script of several lines is unreadable without one. */
  #needsBlock(part: Part): boolean {
    const isEditedScript = ({ key, value, match }: Part): boolean =>
      SCRIPT_KEYS.includes(key) && typeof value === 'string' && value.includes('\n') && value !== match?.value
    const { format, blocks } = this.#style
    return format === 'yaml' && blocks && part.parent !== undefined && partsIn(part).some(isEditedScript)
  }

  #editsOfScalar(node: ParsedNode | null, value: unknown, isInFlow: boolean): Edit[] | null {
    if (!isScalar(node)) return null
    const [from, to] = node.range
    const isBlock = node.type === Scalar.BLOCK_LITERAL || node.type === Scalar.BLOCK_FOLDED
    if (from === to || isBlock || node.tag !== undefined || (!isInFlow && String(value).includes('\n'))) return null
    if (this.#style.format === 'json' || String(value).includes('\n'))
      return [{ from, to, text: JSON.stringify(value) }]
    const scalar = Object.assign(new Scalar(value), { type: node.type })
    return [{ from, to, text: isInFlow ? this.#inline(scalar) : this.#block([scalar], 0).slice(2) }]
  }

  #editsOfEntry({ name, node, holder, start, end }: Entry, part: Part | undefined): Edit[] {
    if (part === undefined) return []
    const layout = this.#layout
    const isInFlow = holder.flow === true
    const edits = this.#editsOf(node, part, isInFlow)
    if (edits !== null)
      return part.key === part.match!.key ? edits : [...(this.#editsOfScalar(name, part.key, isInFlow) ?? []), ...edits]
    if (isInFlow) return [{ from: start, to: end, text: this.#flowEntry(part, start) }]
    // A comment behind the value moves to the first line, where it cannot become part of a text.
    const to = layout.endOfLine(end)
    const text = this.#blockEntry(part, layout.column(start)).replace(/$/m, () => layout.text.slice(end, to))
    return [{ from: start, to, text }]
  }

  /**
   * Adds, removes and moves entries between brackets. Each keeps the separator before it. Comments between them are
   * left to `withLostComments`, which knows their entries.
   */
  #rearrangedFlow(entries: Entry[], wanted: Wanted[]): Edit {
    const layout = this.#layout
    const [first, last] = [entries[0]!, entries.at(-1)!]
    const indent = layout.indentBefore(last.start)
    const usual = indent === null ? ', ' : `,${layout.lineEnd}${indent}`
    const texts = wanted.flatMap(({ entry, part }) => {
      if (entry === undefined) return [usual, this.#flowEntry(part, last.start)]
      const { previous, start, end } = entry
      const separator = previous === undefined ? usual : layout.text.slice(previous.end, start)
      return [separator.includes('#') ? usual : separator, layout.edited(this.#editsOfEntry(entry, part), start, end)]
    })
    const [rest = '', comma = ''] = /^(,?)\s+#.*/.exec(layout.text.slice(last.end, layout.endOfLine(last.end))) ?? []
    const text = (layout.indentBefore(first.start) ?? '') + texts.slice(1).join('') + comma
    return { from: layout.startOfLines(first), to: last.end + rest.length, text }
  }

  /** Adds, removes and moves whole lines. */
  #rearrangedBlock(entries: Entry[], wanted: Wanted[]): Edit {
    const layout = this.#layout
    const first = entries[0]!
    const lines = wanted.map(({ entry, part }) =>
      entry === undefined ? this.#addedLines(part, layout.column(first.start)) : this.#lines(entry, part),
    )
    // The first field of a list item is on the line of the dash.
    const text = lines.join('').replace(layout.indentBefore(first.start) === null ? /^\s+/ : /^\s*\n/, '')
    return { from: layout.startOfLines(first), to: layout.endOfLines(entries.at(-1)!), text }
  }

  /** An entry of a block, with its comments and the empty lines above it. Each line begins with a line end. */
  #lines(entry: Entry, part: Part | undefined): string {
    const layout = this.#layout
    const from = layout.startOfLines(entry)
    const text = layout.edited(this.#editsOfEntry(entry, part), from, layout.endOfLines(entry))
    return entry.previous === undefined ? this.#newLine(layout.column(from)) + text : text
  }

  /** The lines of a part that is new in its block. What comes from elsewhere in the file keeps its text. */
  #addedLines(part: Part, column: number): string {
    const layout = this.#layout
    const [newLine, isItem] = [this.#newLine(column), typeof part.key === 'number']
    const entry = this.#formerEntry(part)
    if (entry?.holder.flow === true) {
      const text = layout.edited(this.#editsOfEntry(entry, part), entry.start, entry.end)
      return newLine + (isItem ? '- ' : '') + shifted(text, column)
    }
    if (entry !== undefined) return shifted(this.#lines(entry, part), column - layout.column(entry.start))
    if (!partsIn(part).some((one) => this.#formerEntry(one))) return newLine + this.#blockEntry(part, column)
    const inner = column + (isItem ? 2 : Math.max(2, this.#indent.length))
    const lines = part.children.map((child) => this.#addedLines(child, inner)).join('')
    return newLine + (isItem ? `- ${lines.trimStart()}` : `${this.#inline(part.key)}:${lines}`)
  }

  #formerEntry({ match }: Part): Entry | undefined {
    return this.#style.moves ? match && this.#layout.entryAt(pathOf(match)) : undefined
  }

  #newLine(column: number): string {
    return this.#layout.lineEnd + ' '.repeat(column)
  }

  #blockEntry({ key, value }: Part, column: number): string {
    return this.#block(typeof key === 'number' ? [value] : { [key]: value }, column)
  }

  #flowEntry({ key, value }: Part, at: number): string {
    return (
      (typeof key === 'number' ? '' : `${this.#inline(key)}: `) + this.#inline(value, this.#layout.indentBefore(at))
    )
  }

  #block(value: unknown, column: number): string {
    // A block that begins or ends with empty lines would depend on the lines around it.
    const quoted = this.#style.blocks ? /^\s.*\n|^\n|\n\s+$/s : /\n/
    const inScript = this.#style.blocks ? /\n\s+$/ : quoted
    const text = yamlOf(value, { quoted, inScript }, { indent: Math.max(2, this.#indent.length) })
    return shifted(text, column).replaceAll('\n', this.#layout.lineEnd)
  }

  /** @param indent lets JSON use several lines. */
  #inline(value: unknown, indent: string | null = null): string {
    if (this.#style.format === 'yaml') return inlineYaml(value)
    if (indent === null) return JSON.stringify(value)
    return JSON.stringify(value, null, this.#indent).replaceAll('\n', this.#layout.lineEnd + indent)
  }
}

function wantedIn(entries: readonly Entry[], { match, children }: Part): Wanted[] {
  const byKey = new Map(entries.map((entry) => [entry.path.at(-1), entry]))
  const wanted = children.map((part): Wanted => ({ part, entry: byKey.get(formerKey(part)) }))
  const merge = byKey.get(MERGE_KEY)
  if (merge === undefined) return wanted
  const merged = new Map(match!.children.filter(({ key }) => !byKey.has(key)).map(({ key, value }) => [key, value]))
  // A merge key cannot stay if one of the fields that it adds is removed.
  if ([...merged.keys()].some((name) => !children.some(({ key }) => key === name))) return wanted
  const placeOf = ({ entry }: Wanted): number => entry?.start ?? Number.MAX_SAFE_INTEGER
  return wanted
    .filter(({ part }) => JSON.stringify(merged.get(part!.key)) !== JSON.stringify(part!.value))
    .concat({ entry: merge })
    .sort((one, other) => placeOf(one) - placeOf(other))
}

export function inlineYaml(value: unknown): string {
  return yamlOf([value], { quoted: /\n/ }, { collectionStyle: 'flow' }).slice(2, -2)
}

/** The patterns match the texts, and the scripts, that are written in double quotes, on one line. */
function yamlOf(
  value: unknown,
  { quoted, inScript = quoted }: { quoted: RegExp; inScript?: RegExp },
  style: ToStringOptions,
): string {
  const document = new Document(value, { aliasDuplicateObjects: false })
  visit(document, {
    Scalar(_key, scalar, path) {
      const holder = path.at(-1)
      const isScript = isPair(holder) && SCRIPT_KEYS.includes(String(holder.key))
      if ((isScript ? inScript : quoted).test(String(scalar.value))) scalar.type = Scalar.QUOTE_DOUBLE
    },
  })
  return document.toString({ ...YAML_STYLE, ...style }).slice(0, -1)
}
