import { Document, isCollection, isMap, isPair, isScalar, isSeq, Scalar, visit } from 'yaml'
import type { Pair, ParsedNode, ToStringOptions, YAMLMap, YAMLSeq } from 'yaml'
import { isRecord } from '../records.ts'
import { formerNames, formerPlaces } from './merge-changes.ts'

export type TextFormat = 'yaml' | 'json'

type Collection = YAMLMap.Parsed | YAMLSeq.Parsed
type Item = ParsedNode | Pair<ParsedNode, ParsedNode | null>

/** Replaces a range of the text. */
interface Edit {
  from: number
  to: number
  text: string
}

/** A field or list item that a collection must have. `index` and `old` are its place and value so far. */
interface Entry {
  name?: string
  value: unknown
  index: number | undefined
  old: unknown
}

/** Long values stay on one line. */
export const YAML_STYLE: ToStringOptions = { lineWidth: 0, doubleQuotedMinMultiLineLength: Infinity }
const MERGE_KEY = '<<'

/**
 * Edits YAML or JSON by replacing ranges of its text. The yaml package can write a parsed document too, but it then
 * changes the spacing of lines that were not edited.
 */
export class TextWriter {
  readonly #text: string
  readonly #format: TextFormat
  readonly #lineEnd: string
  readonly #indent: string
  readonly #quoted: RegExp

  /** @param blocks whether a text of several lines is written as a block (`|`). */
  constructor(text: string, format: TextFormat, blocks = true) {
    // A block that begins or ends with empty lines would depend on the lines around it.
    this.#quoted = blocks ? /^\s.*\n|^\n|\n\s+$/s : /\n/
    this.#text = text
    this.#format = format
    this.#lineEnd = /\r?\n/.exec(text)?.[0] ?? '\n'
    this.#indent = /^[ \t]+(?=[\w"'-])/m.exec(text)?.[0] ?? '  '
  }

  withValue({ contents }: Document.Parsed, old: unknown, value: unknown): string {
    const { length } = this.#text
    const edits = this.#editsOf(contents, old, value, false)
    if (edits !== null) return this.#edited(0, length, edits)
    const text = this.#format === 'json' ? this.#inline(value, '') : this.#block(value, '')
    if (contents !== null) return this.#edited(0, length, [{ from: contents.range[0], to: this.#end(contents), text }])
    return [this.#text.trimEnd(), text, ''].join(this.#lineEnd).trimStart()
  }

  withoutAliases(document: Document.Parsed): string {
    const edits: Edit[] = []
    visit(document, {
      Alias: (_key, alias) => {
        const [from, to] = alias.range!
        edits.push({ from, to, text: this.#inline(alias.resolve(document)?.toJS(document)) })
      },
    })
    return this.#edited(0, this.#text.length, edits)
  }

  /** Null if the node must be written again as a whole, with its key or dash. */
  #editsOf(node: ParsedNode | null, old: unknown, value: unknown, isInFlow: boolean): Edit[] | null {
    if (JSON.stringify(old) === JSON.stringify(value)) return []
    if (isScalar(node) && typeof value !== 'object') return this.#editsOfScalar(node, value, isInFlow)
    if (!isCollection(node) || node.items.length === 0) return null
    const entries = entriesOf(node, old, value)
    if (entries.length === 0) return null
    if (entries.length === node.items.length && entries.every(({ index }, place) => index === place))
      return entries.flatMap((entry) => this.#editsOfEntry(node, entry))
    return [node.flow === true ? this.#rearrangedFlow(node, entries) : this.#rearrangedBlock(node, entries)]
  }

  #editsOfScalar(node: Scalar.Parsed, value: unknown, isInFlow: boolean): Edit[] | null {
    const [from, to] = node.range
    const isBlock = node.type === Scalar.BLOCK_LITERAL || node.type === Scalar.BLOCK_FOLDED
    if (from === to || isBlock || node.tag !== undefined || (!isInFlow && String(value).includes('\n'))) return null
    if (this.#format === 'json' || String(value).includes('\n')) return [{ from, to, text: JSON.stringify(value) }]
    const scalar = Object.assign(new Scalar(value), { type: node.type })
    return [{ from, to, text: isInFlow ? this.#inline(scalar) : this.#block([scalar], '').slice(2) }]
  }

  #editsOfEntry(parent: Collection, entry: Entry): Edit[] {
    const item: Item = parent.items[entry.index!]!
    const isInFlow = parent.flow === true
    const edits = this.#editsOf(isPair(item) ? item.value : item, entry.old, entry.value, isInFlow)
    if (edits !== null)
      return isPair(item) ? [...(this.#editsOf(item.key, nameOf(item), entry.name, isInFlow) ?? []), ...edits] : edits
    const from = startsOf(parent)[entry.index!]!
    const to = this.#end(item)
    if (isInFlow) return [{ from, to, text: this.#flowEntry(entry, from) }]
    // A comment behind the value moves to the first line, where it cannot become part of a text.
    const end = this.#endOfLine(to)
    const text = this.#blockEntry(entry, from).replace(/$/m, () => this.#text.slice(to, end))
    return [{ from, to: end, text }]
  }

  /** Adds, removes and moves entries between brackets. Each keeps the separator before it. */
  #rearrangedFlow(node: Collection, entries: Entry[]): Edit {
    const starts = startsOf(node)
    const ends = node.items.map((item) => this.#end(item))
    const indent = this.#indentBefore(starts.at(-1)!)
    const usual = indent === null ? ', ' : `,${this.#lineEnd}${indent}`
    const parts = entries.flatMap((entry) => {
      const { index } = entry
      if (index === undefined) return [usual, this.#flowEntry(entry, starts.at(-1)!)]
      const separator = index === 0 ? usual : this.#text.slice(ends[index - 1], starts[index])
      return [separator, this.#edited(starts[index]!, ends[index]!, this.#editsOfEntry(node, entry))]
    })
    return { from: starts[0]!, to: ends.at(-1)!, text: parts.slice(1).join('') }
  }

  /** Adds, removes and moves whole lines. Each entry keeps the comments and empty lines above it. */
  #rearrangedBlock(node: Collection, entries: Entry[]): Edit {
    const first = startsOf(node)[0]!
    const ends = node.items.map((item) => this.#endOfLine(this.#end(item)))
    const newLine = this.#lineEnd + ' '.repeat(this.#column(first))
    // The first field of a list item is on the line of the dash.
    const sharesLine = this.#indentBefore(first) === null
    const from = sharesLine ? first : this.#startOfLines(first, isSeq(node))
    const lines = entries.map((entry) => {
      const { index } = entry
      if (index === undefined) return newLine + this.#blockEntry(entry, first)
      const text = this.#edited(ends[index - 1] ?? from, ends[index]!, this.#editsOfEntry(node, entry))
      return index > 0 ? text : (sharesLine ? newLine : this.#lineEnd) + text
    })
    return { from, to: ends.at(-1)!, text: lines.join('').replace(sharesLine ? /^\s+/ : /^\s*\n/, '') }
  }

  #blockEntry({ name, value }: Entry, at: number): string {
    return this.#block(name === undefined ? [value] : { [name]: value }, ' '.repeat(this.#column(at)))
  }

  #flowEntry({ name, value }: Entry, at: number): string {
    return (name === undefined ? '' : `${this.#inline(name)}: `) + this.#inline(value, this.#indentBefore(at))
  }

  /** @param indent of all lines but the first. */
  #block(value: unknown, indent: string): string {
    const text = yamlOf(value, this.#quoted, { indent: Math.max(2, this.#indent.length) })
    return text.replace(/\n(?!\n)/g, `\n${indent}`).replaceAll('\n', this.#lineEnd)
  }

  /** @param indent lets JSON use several lines. */
  #inline(value: unknown, indent: string | null = null): string {
    if (this.#format === 'yaml') return yamlOf([value], /\n/, { collectionStyle: 'flow' }).slice(2, -2)
    if (indent === null) return JSON.stringify(value)
    return JSON.stringify(value, null, this.#indent).replaceAll('\n', this.#lineEnd + indent)
  }

  #edited(from: number, to: number, edits: readonly Edit[]): string {
    const parts = edits.map((edit, i) => this.#text.slice(edits[i - 1]?.to ?? from, edit.from) + edit.text)
    return parts.join('') + this.#text.slice(edits.at(-1)?.to ?? from, to)
  }

  /** The end of the last value, without the comments and the line end that follow it. */
  #end(item: Item): number {
    if (isPair(item)) return this.#end(item.value ?? item.key)
    if (isCollection(item) && item.flow !== true) return this.#end(item.items.at(-1)!)
    const [from, to] = item.range
    if (from === to) return this.#text.slice(0, to).trimEnd().length
    return to - (/\r?\n$/.exec(this.#text.slice(to - 2, to))?.[0].length ?? 0)
  }

  #endOfLine(at: number): number {
    const end = this.#text.indexOf('\n', at)
    return end < 0 ? this.#text.length : this.#text[end - 1] === '\r' ? end - 1 : end
  }

  #startOfLines(at: number, withCommentsAbove: boolean): number {
    const start = at - this.#column(at)
    if (!withCommentsAbove || start === 0) return start
    const above = this.#text.slice(start - 1 - this.#column(start - 1), start)
    return /^\s*#/.test(above) ? this.#startOfLines(start - 1, true) : start
  }

  #column(at: number): number {
    return at === 0 ? 0 : at - 1 - this.#text.lastIndexOf('\n', at - 1)
  }

  /** Null if something else precedes this position on its line. */
  #indentBefore(at: number): string | null {
    const before = this.#text.slice(at - this.#column(at), at)
    return before.trim() === '' ? before : null
  }
}

/** Empty if the value is not of the same kind as the collection. */
function entriesOf(node: Collection, old: unknown, value: unknown): Entry[] {
  if (Array.isArray(old) && Array.isArray(value))
    return formerPlaces(old, value).map((index, i): Entry => ({ index, old: old[index ?? -1], value: value[i] }))
  if (!isMap(node) || !isRecord(old) || !isRecord(value)) return []
  const places = new Map(node.items.map((pair, index) => [nameOf(pair), index]))
  const former = formerNames(old, value)
  const entries = Object.entries(value).map(([name, field]): Entry => {
    const was = former.get(name) ?? name
    return { name, index: places.get(was), old: old[was], value: field }
  })
  const merge = places.get(MERGE_KEY)
  // A merge key cannot stay if one of the fields that it adds is removed.
  if (merge === undefined || Object.keys(old).some((name) => !places.has(name) && !(name in value))) return entries
  return entries
    .filter((entry) => entry.index !== undefined || JSON.stringify(entry.old) !== JSON.stringify(entry.value))
    .concat({ name: MERGE_KEY, index: merge, old: null, value: null })
    .sort((one, other) => (one.index ?? places.size) - (other.index ?? places.size))
}

function nameOf({ key }: Pair<ParsedNode, unknown>): string {
  return isScalar(key) && typeof key.value === 'symbol' ? MERGE_KEY : String(key)
}

/** Where each entry begins: at its dash, anchor, tag, key or value. */
function startsOf(node: Collection): number[] {
  const tokens = node.srcToken!.items
  return node.items.map((item: Item, index) => {
    const mark = tokens[index]!.start.find(({ type }) => /^(seq-item-ind|explicit-key-ind|anchor|tag)$/.test(type))
    return mark?.offset ?? (isPair(item) ? item.key : item).range[0]
  })
}

/** @param quoted texts that are written in double quotes, on one line. */
function yamlOf(value: unknown, quoted: RegExp, style: ToStringOptions): string {
  const document = new Document(value, { aliasDuplicateObjects: false })
  visit(document, {
    Scalar(_key, scalar) {
      if (quoted.test(String(scalar.value))) scalar.type = Scalar.QUOTE_DOUBLE
    },
  })
  return document.toString({ ...YAML_STYLE, ...style }).slice(0, -1)
}
