import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { topicOf } from '../../../shared/results/manual-links.ts'
import type { ManualIndex } from './manual-index.ts'
import { searchOf, weightOf, type Searched } from './manual-search.ts'

export interface Section extends Searched {
  /** The Markdown with the subsections. */
  text: string
  /** Of a section that was found by words: its part that fits best. */
  passage?: string
  /** It has some words of the question, but too few to be an answer. */
  isFar?: boolean
}

/** A section that has less of a question does not answer it. */
const LEAST_COVER = 0.3

/** The anchor that GitHub gives a heading. The built manual uses the same, so that one link works in both. */
export function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\d _-]/gu, '')
    .replaceAll(' ', '-')
}

/** Topics that are no page or section: tools whose page has another name, and what has moved since a release. */
const OTHER_TOPICS: ReadonlyMap<string, string> = new Map([
  ['k6', 'scripts'],
  ['newman', 'postman'],
  ['swagger', 'openapi'],
  ['vegeta', 'url-lists'],
  ['.http', 'http-files'],
  ['httpyac', 'http-files'],
  ['jmx', 'jmeter'],
  ['jmeter-code', 'jmeter/groovy-and-beanshell-scripts'],
])

/** The sections of all Markdown files below a folder. Their order is the same on every system, as the index needs it. */
export function readSections(folder: string, below = ''): Section[] {
  const entries = readdirSync(join(folder, below), { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1))
  return entries.flatMap((entry) => {
    const path = below + entry.name
    if (entry.isDirectory()) return readSections(folder, `${path}/`)
    return path.endsWith('.md') ? sectionsOf(path.slice(0, -3), readFileSync(join(folder, path), 'utf8')) : []
  })
}

function sectionsOf(page: string, text: string): Section[] {
  // Code blocks are matched too, so that their comments do not count as headings.
  const headings = [...text.matchAll(/^```[^]*?^```|^(#+) (.*)/gm)].flatMap(({ 1: marks, 2: title = '', index }) =>
    marks === undefined ? [] : [{ level: marks.length, title, index }],
  )
  return headings.map(({ level, title, index }, i) => ({
    page,
    anchor: level === 1 ? '' : anchorOf(title),
    title,
    ownText: text.slice(index, headings[i + 1]?.index),
    text: text.slice(index, headings.slice(i + 1).find((next) => next.level <= level)?.index),
  }))
}

/**
 * The section that a topic names, such as `steps` or `steps/log-out`. Otherwise those with its words, the best first.
 * So a name from an earlier release, whose section has moved or gone, still gets an answer.
 * @param index gives that of these sections, if it is stored.
 */
export function findSections(sections: readonly Section[], topic: string, index?: () => ManualIndex): Section[] {
  const name = topic
    .toLowerCase()
    .replace('#', '/')
    .replace(/\.(?:md|html)\b/, '')
    .replace(/^(?:docs\/)?(?:guide|reference|internals)\//, '')
    .replaceAll(' ', '-')
  const named = sections.find((section) =>
    [name, `${name}s`, OTHER_TOPICS.get(name)].includes(topicOf(section).toLowerCase()),
  )
  if (named !== undefined) return [named]
  if (/^-\S+$/.test(topic)) return withFlag(sections, topic)
  const isPath = /^\S+[/#]\S+$/.test(topic)
  const found = searchOf(
    sections,
    index?.(),
  )(topic).map(({ section, passage, cover }) => ({ ...section, passage, isFar: !isPath && cover < LEAST_COVER }))
  return isPath ? likelyPlacesFirst(found, name) : found
}

/** A section that has moved often keeps its heading. Otherwise `imports/postman-scripts` is likely on `imports` or `postman`. */
function likelyPlacesFirst(found: readonly Section[], name: string): Section[] {
  const words = `-${name.replaceAll('/', '-')}-`
  const rank = ({ page, anchor }: Section): number =>
    name.endsWith(`/${anchor}`) ? 2 : Number(words.includes(`-${topicOf({ page, anchor: '' })}-`))
  return found.toSorted((a, b) => rank(b) - rank(a))
}

/** The table of flags comes first. */
function withFlag(sections: readonly Section[], flag: string): Section[] {
  const rank = ({ page }: Section): number => (page === 'reference/commands' ? 3 : weightOf(page))
  return sections.filter(({ ownText }) => ownText.split(/[^\w-]+/).includes(flag)).sort((a, b) => rank(b) - rank(a))
}
