// The index of the manual's search, and the text as which it is stored. It runs in the browser too.
import MiniSearch, { type AsPlainObject, type Options } from 'minisearch'
import { neighboursOf } from './manual-words.ts'

/** What the search knows of the manual. Each section and passage is the list of its terms, joined by spaces. */
export interface ManualTerms {
  sections: string[]
  passages: string[]
  /** The number of sections that have a term. */
  counts: [string, number][]
  /** The terms in headings and links. */
  subjects: string[]
}

/** Returns an index that has at least the wanted terms. The id of a text is its position. */
export type PartOfIndex = (isWanted: (term: string) => boolean) => MiniSearch

export interface ManualIndex {
  bySection: PartOfIndex
  byPassage: PartOfIndex
  counts: ReadonlyMap<string, number>
  subjects: ReadonlySet<string>
}

/** Its file in the built manual, compressed with Brotli. */
export const INDEX_FILE = 'search-index.br'

/** A whole index is five times as large as the terms. So only the lengths of the texts are stored, in empty indexes. */
interface StoredIndex extends ManualTerms {
  ofSections: AsPlainObject
  ofPassages: AsPlainObject
}

const OPTIONS: Options = {
  fields: ['text'],
  tokenize: tokensOf,
  searchOptions: { tokenize: (term) => [term], bm25: { k: 1.4, b: 0.6, d: 0 } },
}

/** For many questions. */
export function wholeIndex({ sections, passages, counts, subjects }: ManualTerms): ManualIndex {
  const [bySection, byPassage] = [indexOf(sections), indexOf(passages)]
  return {
    bySection: () => bySection,
    byPassage: () => byPassage,
    counts: new Map(counts),
    subjects: new Set(subjects),
  }
}

export function textOfIndex(terms: ManualTerms): string {
  const empty = (texts: readonly string[]): AsPlainObject => indexOf(texts, { processTerm: () => null }).toJSON()
  const stored: StoredIndex = { ...terms, ofSections: empty(terms.sections), ofPassages: empty(terms.passages) }
  return JSON.stringify(stored)
}

/** For one question: it indexes only the terms that are asked for. */
export function readIndex(text: string): ManualIndex {
  const { sections, passages, ofSections, ofPassages, counts, subjects } = JSON.parse(text) as StoredIndex
  return {
    bySection: partOf(sections, ofSections),
    byPassage: partOf(passages, ofPassages),
    counts: new Map(counts),
    subjects: new Set(subjects),
  }
}

function tokensOf(text: string): string[] {
  const terms = text === '' ? [] : text.split(' ')
  return [...terms, ...neighboursOf(terms)]
}

function indexOf(texts: readonly string[], options: Partial<Options> = {}): MiniSearch {
  const index = new MiniSearch({ ...OPTIONS, ...options })
  index.addAll(texts.map((text, id) => ({ id, text })))
  return index
}

function partOf(texts: readonly string[], empty: AsPlainObject): PartOfIndex {
  return (isWanted) => {
    /** How often each text has a term. */
    const places = new Map<string, Record<number, number>>()
    const count = (term: string, id: number): void => {
      const counts = places.getOrInsert(term, {})
      counts[id] = (counts[id] ?? 0) + 1
    }
    for (const [id, text] of texts.entries()) {
      let before = ''
      for (const term of text.split(' ')) {
        const isAsked = isWanted(term)
        if (isAsked) count(term, id)
        // A pair is wanted only together with its terms.
        if (isAsked && before !== '' && isWanted(`${before} ${term}`)) count(`${before} ${term}`, id)
        before = isAsked ? term : ''
      }
    }
    return MiniSearch.loadJS({ ...empty, index: [...places].map(([term, counts]) => [term, { 0: counts }]) }, OPTIONS)
  }
}
