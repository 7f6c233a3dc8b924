// The index of the manual's search, and the text as which it is stored. It runs in the browser too.
import MiniSearch, { type AsPlainObject, type Options } from 'minisearch'
import { neighboursOf, termsOf } from './manual-words.ts'

/** Returns an index that has at least the wanted terms. */
export type PartOfIndex = (isWanted: (term: string) => boolean) => MiniSearch

export interface ManualIndex {
  bySection: PartOfIndex
  byPassage: PartOfIndex
  /** The number of sections that have a term. */
  counts: ReadonlyMap<string, number>
  /** The terms in headings and links. */
  subjects: ReadonlySet<string>
}

/** Its file in the built manual. */
export const INDEX_FILE = 'search-index.json'

/** Each line of `index` is a term, a tab, and the JSON of its places. A question needs few of them, so they stay text. */
type StoredPart = Omit<AsPlainObject, 'index'> & { index: string }

interface StoredIndex {
  bySection: StoredPart
  byPassage: StoredPart
  counts: [string, number][]
  subjects: string[]
}

const OPTIONS: Options = {
  fields: ['text'],
  tokenize(text) {
    const terms = termsOf(text)
    return [...terms, ...neighboursOf(terms)]
  },
  searchOptions: { tokenize: (term) => [term], bm25: { k: 1.4, b: 0.6, d: 0 } },
}

/** The id of a text is its position. */
export function indexOfTexts(texts: readonly string[]): MiniSearch {
  const index = new MiniSearch(OPTIONS)
  index.addAll(texts.map((text, id) => ({ id, text })))
  return index
}

export function textOfIndex({ bySection, byPassage, counts, subjects }: ManualIndex): string {
  const stored: StoredIndex = {
    bySection: storedPart(bySection),
    byPassage: storedPart(byPassage),
    counts: [...counts],
    subjects: [...subjects],
  }
  return JSON.stringify(stored)
}

export function readIndex(text: string): ManualIndex {
  const { bySection, byPassage, counts, subjects } = JSON.parse(text) as StoredIndex
  return {
    bySection: readPart(bySection),
    byPassage: readPart(byPassage),
    counts: new Map(counts),
    subjects: new Set(subjects),
  }
}

function storedPart(indexWith: PartOfIndex): StoredPart {
  const { index, ...rest } = indexWith(() => true).toJSON()
  return { ...rest, index: index.map(([term, places]) => `${term}\t${JSON.stringify(places)}\n`).join('') }
}

function readPart({ index: lines, ...rest }: StoredPart): PartOfIndex {
  return (isWanted) => {
    const index: AsPlainObject['index'] = []
    for (let from = 0, to = 0; from < lines.length; from = to + 1) {
      const tab = lines.indexOf('\t', from)
      to = lines.indexOf('\n', tab)
      const term = lines.slice(from, tab)
      if (isWanted(term)) index.push([term, JSON.parse(lines.slice(tab + 1, to)) as (typeof index)[number][1]])
    }
    return MiniSearch.loadJS({ ...rest, index }, OPTIONS)
  }
}
