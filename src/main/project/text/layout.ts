import { isCollection, isPair, isScalar, isSeq, visit } from 'yaml'
import type { Document, Pair, ParsedNode, YAMLMap, YAMLSeq } from 'yaml'
import { keepDigitsOfTask } from '../../../shared/imports/yaml-numbers.ts'
import type { Key } from './origins.ts'
import { LimitError, TASK_LIMITS } from '../../../shared/input-limits.ts'
import { parseYaml } from '../../../shared/task-text/yaml-document.ts'

export type Collection = YAMLMap.Parsed | YAMLSeq.Parsed
type Item = ParsedNode | Pair<ParsedNode, ParsedNode | null>

/** Replaces a range of the text. */
export interface Edit {
  from: number
  to: number
  text: string
}

/** A field or a list item in the text. */
export interface Entry {
  path: Key[]
  /** Null for a list item. */
  name: ParsedNode | null
  node: ParsedNode | null
  holder: Collection
  previous: Entry | undefined
  /** The position of its dash, anchor, tag, key or value. */
  start: number
  /** The end of its last value. */
  end: number
}

export const MERGE_KEY = '<<'

/** Where the fields and list items of a YAML or JSON text are. */
export class Layout {
  readonly text: string
  readonly document: Document.Parsed
  readonly lineEnd: string
  #entries: Map<string, Entry> | undefined

  /** Null if the syntax is wrong, or a limit is exceeded. Aliases may lack their anchors. */
  static of(text: string): Layout | null {
    let document: Document.Parsed
    try {
      document = parseYaml(text, TASK_LIMITS, { merge: true, keepSourceTokens: true }).document
    } catch (error) {
      if (error instanceof LimitError) return null
      throw error
    }
    if (document.errors.length > 0) return null
    keepDigitsOfTask(document, visit)
    return new Layout(text, document)
  }

  private constructor(text: string, document: Document.Parsed) {
    this.text = text
    this.document = document
    this.lineEnd = /\r?\n/.exec(text)?.[0] ?? '\n'
  }

  /** Undefined if an alias has no anchor. */
  value(): unknown {
    try {
      return this.document.toJS()
    } catch {
      return undefined
    }
  }

  /** In the order of the text. */
  entries(): Entry[] {
    return [...this.#byPath().values()]
  }

  /** Undefined for a value that comes from an alias or a merge key. */
  entryAt(path: readonly Key[]): Entry | undefined {
    return this.#byPath().get(JSON.stringify(path))
  }

  entriesOf(node: Collection, path: readonly Key[]): Entry[] {
    return node.items.map((item: Item, index) => this.entryAt([...path, keyOf(item, index)])!)
  }

  /** @param edits in the order of the text. */
  edited(edits: readonly Edit[], from = 0, to = this.text.length): string {
    const parts = edits.map((edit, i) => this.text.slice(edits[i - 1]?.to ?? from, edit.from) + edit.text)
    return parts.join('') + this.text.slice(edits.at(-1)?.to ?? from, to)
  }

  /** The end of the last value, without the comments and the line end that follow it. */
  end(item: Item): number {
    if (isPair(item)) return this.end(item.value ?? item.key)
    if (isCollection(item) && item.flow !== true) return this.end(item.items.at(-1)!)
    const [from, to] = item.range
    if (from === to) return this.text.slice(0, to).trimEnd().length
    return to - (/\r?\n$/.exec(this.text.slice(to - 2, to))?.[0].length ?? 0)
  }

  /** Where an entry of a block begins, with the comments above it. Those at the top of the file belong to no entry. */
  startOfLines({ start, previous, path, holder }: Entry): number {
    if (previous !== undefined) return this.endOfLines(previous)
    if (this.indentBefore(start) === null) return start
    let from = this.startOfLine(start)
    if (path.length === 1 && !isSeq(holder)) return from
    while (from > 0 && /^\s*#/.test(this.text.slice(this.startOfLine(from - 1), from)))
      from = this.startOfLine(from - 1)
    return from
  }

  /** Where an entry of a block ends, with the comments below it that are indented further. */
  endOfLines({ start, end }: Entry): number {
    const comments = new RegExp(`(?:\\r?\\n {${this.column(start) + 1},}#[^\\r\\n]*)*`, 'y')
    comments.lastIndex = this.endOfLine(end)
    comments.test(this.text)
    return comments.lastIndex
  }

  startOfLine(at: number): number {
    return at === 0 ? 0 : this.text.lastIndexOf('\n', at - 1) + 1
  }

  endOfLine(at: number): number {
    const end = this.text.indexOf('\n', at)
    return end < 0 ? this.text.length : this.text[end - 1] === '\r' ? end - 1 : end
  }

  column(at: number): number {
    return at - this.startOfLine(at)
  }

  /** Null if something else precedes this position on its line. */
  indentBefore(at: number): string | null {
    const before = this.text.slice(this.startOfLine(at), at)
    return before.trim() === '' ? before : null
  }

  #byPath(): Map<string, Entry> {
    this.#entries ??= new Map(this.#within(this.document.contents, []).map((one) => [JSON.stringify(one.path), one]))
    return this.#entries
  }

  #within(holder: ParsedNode | null, above: readonly Key[]): Entry[] {
    if (!isCollection(holder)) return []
    let previous: Entry | undefined
    return holder.items.flatMap((item: Item, index) => {
      const marks = holder.srcToken?.items[index]?.start ?? []
      const mark = marks.find(({ type }) => /^(seq-item-ind|explicit-key-ind|anchor|tag)$/.test(type))
      const [name, node] = isPair(item) ? [item.key, item.value] : [null, item]
      const path = [...above, keyOf(item, index)]
      const start = mark?.offset ?? (name ?? node).range[0]
      previous = { path, name, node, holder, previous, start, end: this.end(item) }
      return [previous, ...this.#within(node, path)]
    })
  }
}

/** Moves all lines but the first to the right, or to the left if `columns` is negative. */
export function shifted(text: string, columns: number): string {
  return text.replace(
    /\n(?![\r\n])( *)/g,
    (_, indent: string) => `\n${' '.repeat(Math.max(0, indent.length + columns))}`,
  )
}

function keyOf(item: Item, index: number): Key {
  if (!isPair(item)) return index
  return isScalar(item.key) && typeof item.key.value === 'symbol' ? MERGE_KEY : String(item.key)
}
