import { CST, Lexer } from 'yaml'
import type { Edit, Entry, Layout } from './layout.ts'
import { partsIn, pathOf, type Key, type Part } from './origins.ts'

interface Comment {
  at: number
  text: string
}

/** The entry that a comment is about. A `loose` one only happens to stand above it. */
interface Subject {
  entry: Entry | undefined
  place: 'behind' | 'near' | 'loose'
}

/** A list item, or an indented line, that is commented out. */
const DISABLED_LINE = /^#(?:\s*- |\s{2})/

/**
 * Puts back the comments that an edit has dropped although their subject is still there: those of a level that is gone,
 * such as the last scenario, and those of entries that were written anew.
 * @param whole the edited value, matched with that of `former`.
 */
export function withLostComments(edited: Layout, former: Layout, whole: Part): string {
  const kept = Map.groupBy(commentsIn(edited.text), ({ text }) => text)
  const comments = Map.groupBy(commentsIn(former.text), ({ text }) => text)
  const fewer = [...comments].flatMap(([text, all]) => (all.length > (kept.get(text)?.length ?? 0) ? all : []))
  const entries = former.entries()
  const takenLines = new Set<number>()
  const edits = fewer
    .sort((one, other) => one.at - other.at)
    .flatMap(({ at, text }): Edit[] => {
      const subject = subjectOf({ at, text }, former, entries)
      const heir = heirOf(subject, whole.match!)
      if (heir === undefined || kept.get(text)?.pop() !== undefined) return []
      const entry = nearestEntry(edited, pathOf(heir))
      const from = entry === undefined ? edited.text.length : edited.startOfLine(entry.start)
      const to = edited.endOfLine(from)
      if (entry === undefined)
        return [{ from, to, text: edited.text.endsWith('\n') ? text + edited.lineEnd : edited.lineEnd + text }]
      const line = edited.text.slice(from, to)
      if (subject.place !== 'behind' || entry.end > to || line.includes('#') || takenLines.has(from))
        return [{ from, to: from, text: /^ */.exec(line)![0] + text + edited.lineEnd }]
      takenLines.add(from)
      return [{ from: to, to, text: ` ${text}` }]
    })
  return edited.edited(edits.sort((one, other) => one.from - other.from))
}

function commentsIn(text: string): Comment[] {
  const comments: Comment[] = []
  if (!text.includes('#')) return comments
  let [at, isScalar] = [0, false]
  for (const token of new Lexer().lex(text)) {
    if (!isScalar && token.startsWith('#')) comments.push({ at, text: token.trimEnd() })
    isScalar = token === CST.SCALAR
    // These are marks of the lexer, which the text does not contain.
    if (!isScalar && token !== CST.DOCUMENT && token !== CST.FLOW_END) at += token.length
  }
  return comments
}

function subjectOf({ at, text }: Comment, layout: Layout, entries: readonly Entry[]): Subject {
  const line = layout.startOfLine(at)
  if (layout.indentBefore(at) === null) {
    const entry = entries.find(({ start }) => start >= line && start < at)
    return { entry: entry ?? entries.find(({ end }) => end >= line && end <= at), place: 'behind' }
  }
  const next = entries.find(({ start }) => start > at)
  const [column, nextColumn] = [at - line, layout.column(next?.start ?? 0)]
  if (column > nextColumn)
    return { entry: entries.findLast(({ start }) => start < at && layout.column(start) < column), place: 'near' }
  const isLoose = column < nextColumn || DISABLED_LINE.test(text) || /\n\s*\n/.test(layout.text.slice(at, next?.start))
  return { entry: next, place: isLoose ? 'loose' : 'near' }
}

/** The part of the edited value that gets a comment. Undefined if the comment is removed with its subject. */
function heirOf({ entry, place }: Subject, old: Part): Part | undefined {
  const part = nearestPart(old, entry?.path ?? [])
  const firstLeft = (parts: Part[]): Part | undefined => parts.find(({ match }) => match !== undefined)?.match
  const heir = firstLeft(partsIn(part))
  if (heir !== undefined || place !== 'loose' || firstLeft(partsIn(part.parent!)) === undefined) return heir
  const all = partsIn(old)
  return firstLeft(all.slice(all.indexOf(part))) ?? old.match
}

/** What is written below a merge key counts as its map. */
function nearestPart(part: Part, [first, ...rest]: readonly Key[]): Part {
  const child = part.children.find(({ key }) => key === first)
  return child === undefined ? part : nearestPart(child, rest)
}

function nearestEntry(layout: Layout, path: readonly Key[]): Entry | undefined {
  return path.length === 0 ? undefined : (layout.entryAt(path) ?? nearestEntry(layout, path.slice(0, -1)))
}
