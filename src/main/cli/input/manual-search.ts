// The search of the manual, for `stampede docs` and for the site. It runs in the browser too.
import { topicOf, type ManualLink } from '../../../shared/results/manual-links.ts'
import { sum } from '../../../shared/sum.ts'
import { wholeIndex, type ManualIndex, type ManualTerms, type PartOfIndex } from './manual-index.ts'
import { isWeak, readQuestion, type Part, type Question } from './manual-question.ts'
import { neighboursOf, stemOf, termsOf, wordsOf } from './manual-words.ts'

/** A page of the manual, whose anchor is empty, or a part of one. */
export interface Searched extends ManualLink {
  title: string
  /** Markdown up to the next heading. */
  ownText: string
}

export interface Match<S extends Searched> {
  section: S
  /** The paragraph, item of a list or row of a table that fits best, on one line. */
  passage: string
  /** The words of the section that were found. */
  words: string[]
  /** How much of the question it has, from 0 to 1. */
  cover: number
}

/** Pages and sections about the files of other tools. */
const OTHER_FORMATS =
  /k6|jmeter|postman|artillery|taurus|bruno|insomnia|^(?:scripts?|imports?|openapi|curl|har|http-files|url-lists)\b/
/** The pages that rank differently from the others in their folder. */
export const PAGES = {
  /** On one feature each. They use everyday words such as "request" or "user" about that feature alone. */
  special: [
    ...inFolder('guide', 'app record-and-import'),
    ...inFolder('reference', 'comparisons held-connections kubernetes library projects protocols recording secrets'),
    ...inFolder('reference', 'signals tracing'),
  ],
  /** They only list things, or few need them. */
  minor: inFolder('reference', 'editor examples findings http-api monitors redis versions warnings'),
  /** They have the details of subjects that other pages introduce. */
  detailed: inFolder('reference', 'cluster commands'),
}
const LINK = /\[([^[\]]+)\]\(([^)]*)\)/g

/** Cuts the manual into terms. That is slow, so its build stores them for `stampede docs`. */
export function termsOfManual(sections: readonly Searched[]): ManualTerms {
  const { labelsOf, titles, passages } = outlineOf(sections)
  const cut = (...lines: (string | undefined)[]): string => termsOf(lines.join('\n')).join(' ')
  const ofSections = sections.map((one) =>
    cut(one.title, one.title, titles.get(one.page), ...new Set(labelsOf(one)), one.ownText.replace(LINK, '$1')),
  )
  const ofPassages = passages.map(({ owner, text }) => cut(sections[owner]!.title, text))
  const counts = new Map<string, number>()
  for (const { ownText } of sections)
    for (const term of new Set(termsOf(ownText))) counts.set(term, (counts.get(term) ?? 0) + 1)
  const subjects = new Set(
    sections
      .filter(({ page }) => weightOf(page) > 0.5)
      .flatMap((one) => [one.title, ...labelsOf(one)].flatMap(termsOf)),
  )
  return { sections: ofSections, passages: ofPassages, counts: [...counts], subjects: [...subjects] }
}

interface Outline {
  labelsOf: (section: Searched) => string[]
  /** By page. */
  titles: Map<string, string>
  /** `owner` is the position of the section. */
  passages: { owner: number; text: string }[]
}

function outlineOf(sections: readonly Searched[]): Outline {
  const links = linksOf(sections)
  return {
    labelsOf: (section) => links.get(topicOf(section)) ?? [],
    titles: new Map(sections.filter(({ anchor }) => anchor === '').map(({ page, title }) => [page, title])),
    passages: sections.flatMap(({ ownText }, owner) => passagesOf(ownText).map((text) => ({ owner, text }))),
  }
}

/** The function finds the sections that answer a question, the best first. */
export function searchOf<S extends Searched>(
  sections: readonly S[],
  { bySection, byPassage, counts, subjects }: ManualIndex = wholeIndex(termsOfManual(sections)),
): (question: string) => Match<S>[] {
  const { labelsOf, titles, passages } = outlineOf(sections)
  const rarityOf = (term: string): number => Math.log(1 + sections.length / (counts.get(term) ?? 1))

  /** How much of a heading was asked for, from 0 to 1. Its rare words count most, as they say what it is about. */
  function shareOf(heading: string, asked: Asked): number {
    const terms = termsOf(heading)
    return sum(terms.map((term) => (asked.get(term) ?? 0) * rarityOf(term))) / (sum(terms.map(rarityOf)) || 1)
  }

  return (text) => {
    const question = readQuestion(text, subjects, (term) => (counts.has(term) ? [term] : nearTerms(bySection, term)))
    const asked = askedIn(question)
    const best = new Map<number, { score: number; text: string }>()
    for (const [id, { score }] of scoresOf(byPassage, question.parts)) {
      const { owner, text: passage } = passages[id]!
      if (score > (best.get(owner)?.score ?? 0)) best.set(owner, { score, text: passage })
    }
    const coverOf = coverIn(question, rarityOf)
    return [...scoresOf(bySection, question.parts)]
      .map(([id, { score: whole, parts }]) => {
        const section = sections[id]!
        const { score = 0, text: passage = '' } = best.get(id) ?? {}
        // The table of a nested field, such as monitors.auth, answers few of those who use its words.
        const ofNesting = /^\w+\.\w/.test(section.title) ? 0.65 : 1
        const ofPage = shareOf(titles.get(section.page) ?? '', asked)
        const ofSubject =
          PAGES.special.includes(section.page) && ofPage === 0 && shareOf(section.title, asked) < 0.5 ? 0.75 : 1
        // The start of a page, and what many links lead to, explain a subject that other sections only mention.
        const ofPlace = (section.anchor === '' ? 1.1 : 1) + 0.06 * Math.log(1 + labelsOf(section).length)
        const weight =
          weightOf(section.page) * ofNesting * ofSubject * ofPlace * weightOfFormat(section, question, asked)
        const isHeading = weightOf(section.page) > 0.5 && wordsOf(section.title).join() === wordsOf(text).join()
        const ofHeading = isHeading ? 10 : 1 + 0.6 * shareOf(section.title, asked) + 0.15 * ofPage
        return { section, passage, parts, score: (whole + 0.5 * score) * ofHeading * weight }
      })
      .sort((a, b) => b.score - a.score)
      .map(({ section, passage, parts }) => ({
        section,
        passage,
        cover: coverOf(parts),
        words: wordsOf(`${section.title} ${passage}`).filter((word) => asked.has(stemOf(word))),
      }))
  }
}

/** How much each term counts in a question, from 0 to 1. */
type Asked = ReadonlyMap<string, number>

function askedIn({ parts }: Question): Asked {
  const asked = new Map<string, number>()
  for (const { terms, weight } of parts.flatMap(({ wordings }) => wordings))
    for (const term of terms) asked.set(term, Math.min(1, Math.max(weight, asked.get(term) ?? 0)))
  return asked
}

/** The share of a question's words that some of its parts stand for. Rare words count most, as they are its subject. */
function coverIn({ parts }: Question, rarityOf: (term: string) => number): (found: readonly Part[]) => number {
  const weightOfParts = (some: readonly Part[]): number =>
    sum([...new Set(some.flatMap(({ words }) => words))].map((term) => (isWeak(term) ? 0.3 : 1) * rarityOf(term)))
  return (found) => weightOfParts(found) / weightOfParts(parts)
}

/** The pages on other tools' files mention every subject, but answer only those who have such a file. */
function weightOfFormat(section: Searched, { tools, isAboutFiles }: Question, asked: Asked): number {
  const format = OTHER_FORMATS.exec(topicOf(section).toLowerCase())?.[0]
  if (format === undefined) return 1
  if (isAboutFiles || (!format.startsWith('script') && termsOf(format).every((term) => asked.has(term)))) return 1.1
  return tools.includes(format.startsWith('script') ? 'k6' : format) ? 0.75 : 0.55
}

/** Most questions are answered by the guide. */
export function weightOf(page: string): number {
  if (page.endsWith('zh-CN')) return 0.3
  if (PAGES.minor.includes(page)) return 0.7
  if (PAGES.detailed.includes(page)) return 0.9
  return page.startsWith('guide/') ? 1.2 : page.startsWith('reference/') ? 1 : 0.1
}

function inFolder(folder: string, names: string): string[] {
  return names.split(' ').map((name) => `${folder}/${name}`)
}

/** The other pages would crowd out the answers that users search for. */
export function isForUsers({ page }: ManualLink): boolean {
  return !/^(?:internals|changelog)/.test(page)
}

/** The label of each link to a topic. They often have the words that its heading lacks. */
function linksOf(sections: readonly Searched[]): Map<string, string[]> {
  const labels = new Map<string, string[]>()
  for (const { page, ownText } of sections.filter(isForUsers))
    for (const [, label, target] of ownText.matchAll(LINK)) {
      const [path, anchor = ''] = target!.split('#')
      const topic = topicOf({ page: path!.replace(/\.md$/, '') || page, anchor })
      labels.set(topic, [...(labels.get(topic) ?? []), label!])
    }
  return labels
}

function passagesOf(markdown: string): string[] {
  return markdown
    .replace(/^#.*|^```[^]*?^```|^!\[.*|^<!--.*|^\|.*\n\|[-|]+$/gm, '')
    .replace(LINK, '$1')
    .replaceAll('<br>', ', ')
    .split(/\n(?=\n|\||- |\d+\. )/)
    .map((text) =>
      text
        .replace(/^\s*[|-] |\*\*| \|\s*$/g, '')
        .replaceAll(' | ', ': ')
        .replace(/\s+/g, ' ')
        .trim(),
    )
    .filter((text) => text !== '')
}

function nearTerms(indexWith: PartOfIndex, term: string): string[] {
  const index = indexWith((other) => !other.includes(' '))
  // With one letter changed, a short word is another word: MCP is no mistake for TCP.
  const near = index.search(term, { prefix: true, fuzzy: term.length > 4 && 0.2 }).flatMap(({ terms }) => terms)
  return [...new Set(near)].filter((other) => !other.includes(' '))
}

/** Each part counts once, with its best wording, so that many synonyms do not outweigh the other words. */
function scoresOf(indexWith: PartOfIndex, parts: readonly Part[]): Map<number, { score: number; parts: Part[] }> {
  const wanted = new Set(
    parts
      .flatMap(({ wordings }) => wordings)
      .flatMap(({ terms }) => [...terms, ...neighboursOf(terms)])
      .flatMap((term) => [term, ...term.split(' ')]),
  )
  const index = indexWith((term) => wanted.has(term))
  const totals = new Map<number, { score: number; parts: Part[] }>()
  const found = (term: string): Map<number, number> =>
    new Map(index.search(term).map(({ id, score }) => [id as number, score]))
  for (const part of parts) {
    const best = new Map<number, number>()
    for (const { terms, weight } of part.wordings) {
      const singles = terms.map(found)
      const all = [...singles, ...neighboursOf(terms).map(found)]
      for (const id of singles[0]?.keys() ?? []) {
        if (!singles.every((scores) => scores.has(id))) continue
        const score = (weight * sum(all.map((scores) => scores.get(id) ?? 0))) / terms.length
        best.set(id, Math.max(best.get(id) ?? 0, score))
      }
    }
    for (const [id, score] of best) {
      const total = totals.get(id) ?? { score: 0, parts: [] }
      totals.set(id, { score: total.score + score, parts: [...total.parts, part] })
    }
  }
  return totals
}
