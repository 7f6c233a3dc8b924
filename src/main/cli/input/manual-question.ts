// What a question to the manual asks for, in the manual's words.
import { SYNONYMS } from './manual-synonyms.ts'
import { neighboursOf, stemOf, termsOf, wordsOf } from './manual-words.ts'

/** One way to say a part of the question. All its terms must be found. */
interface Wording {
  terms: string[]
  weight: number
}

/** A word, a pair of words or a known phrase. */
export interface Part {
  /** Its terms in the question. */
  words: string[]
  /** The ways in which the manual may say it. */
  wordings: Wording[]
}

export interface Question {
  parts: Part[]
  /** The other load testers and API clients that it names. */
  tools: string[]
  /** Whether it is about running or importing their files. */
  isAboutFiles: boolean
}

const TOOLS =
  /\b(?:k6|jmeter|gatling|locust|artillery|taurus|postman|newman|bruno|insomnia|vegeta|wrk2?|loadrunner|blazemeter|nbomber|tsung|autocannon|oha|ghz)\b/gi
/** What titles in forums say about themselves. */
const LABELS = /\b(?:feature request|help (?:needed|wanted)|discussion|proposal|suggestion|enhancement|bug)\b/gi
const ABOUT_FILES =
  /\b(?:import(?!ant)|conver|migrat|compatib|translat|jmx|collection|coming from|switch(?:ing)? from)/i
/** In a manual of load tests, these say little. */
const WEAK = new Set(
  termsOf(`load test task performance option configure configuration set run work not no all one only different new http api
  support example based handle take call send request generate create read too many simulate current common customize
  expected found define enable distributed pressure simple show display information improve instead more`),
)

export function isWeak(term: string): boolean {
  return WEAK.has(term) || /^\d+$/.test(term)
}

/** A phrase is a list of groups. The question must have one run of stems from each. */
const PHRASES = Object.entries(SYNONYMS).flatMap(([ours, theirs]) =>
  theirs
    .split(', ')
    .map((phrase) => ({
      groups: phrase.split(' + ').map((group) => group.split('/').map((words) => wordsOf(words).map(stemOf).join(' '))),
      meanings: ours.split(', ').map(termsOf),
    })),
)

/**
 * @param subjects the terms in headings and links of the manual.
 * @param spellingsOf the terms of the manual that a term may stand for, if it is mistyped or unfinished.
 */
export function readQuestion(
  text: string,
  subjects: ReadonlySet<string>,
  spellingsOf: (term: string) => string[],
): Question {
  // People name the tool that they know, whatever they ask. Its name counts only if they ask about its files.
  const tools = text.toLowerCase().match(TOOLS) ?? []
  const rest = text.replace(TOOLS, ' ').replace(LABELS, ' ')
  const isAboutFiles =
    ABOUT_FILES.test(rest) ||
    (tools.length > 0 && termsOf(rest).every((term) => WEAK.has(term) || /^(?:script|plan|file|exist)$/.test(term)))
  return { parts: partsOf(isAboutFiles ? text : rest, subjects, spellingsOf), tools, isAboutFiles }
}

function partsOf(text: string, subjects: ReadonlySet<string>, spellingsOf: (term: string) => string[]): Part[] {
  const terms = termsOf(text)
  const phrases = phrasesIn(text)
  const meaningsOf = ({ meanings }: { meanings: string[][] }, weight: number): Wording[] =>
    meanings.map((meaning) => ({ terms: meaning, weight }))
  const long = phrases.filter(({ stems }) => stems.length > 1 || !terms.includes(stems[0]!))
  const words = [...new Set(terms)].map((term) => {
    const synonyms = phrases.filter(({ stems }) => stems.join() === term).flatMap((phrase) => meaningsOf(phrase, 0.85))
    const isPart = long.some(({ stems }) => stems.includes(term))
    // A word that no heading has may be rare in the manual only because it is no subject of it.
    const weight = isWeak(term) ? 0.4 : isPart ? 0.5 : subjects.has(term) ? 1 : 0.6
    // In a sentence, an unknown word is more likely another word than a mistake.
    const spellings = terms.length > 2 || synonyms.length > 0 || isPart ? [term] : spellingsOf(term)
    return { words: [term], wordings: [...spellings.map((one) => ({ terms: [one], weight })), ...synonyms] }
  })
  const pairs = neighboursOf(terms).map((pair) => ({
    words: pair.split(' '),
    wordings: [{ terms: [pair], weight: pair.split(' ').some((term) => WEAK.has(term)) ? 0.2 : 0.4 }],
  }))
  // Several phrases for the same thing count once.
  const meant = new Map(
    long.map((phrase) => [phrase.meanings.join(), { words: phrase.stems, wordings: meaningsOf(phrase, 1.4) }]),
  )
  return [...words, ...pairs, ...meant.values()]
}

function phrasesIn(text: string): { stems: string[]; meanings: string[][] }[] {
  const said = ` ${wordsOf(text).map(stemOf).join(' ')} | ${termsOf(text).join(' ')} `
  const found = PHRASES.flatMap(({ groups, meanings }) => {
    const runs = groups.map((group) => group.find((run) => said.includes(` ${run} `)))
    return runs.includes(undefined) ? [] : [{ stems: runs.join(' ').split(' '), meanings }]
  })
  // "thread group" is no question about threads.
  return found.filter(
    ({ stems }) =>
      !found.some((other) => other.stems.length > stems.length && stems.every((stem) => other.stems.includes(stem))),
  )
}
