// How the search of the manual cuts a text into words. Questions and pages are cut in the same way.
import { stemmer } from 'stemmer'

const FILLERS = new Set(
  `a able about across add allow also am an and another any anyone are as at be been being best between but by can cannot could did
  do does doesn don during e feature for from g get getting give has have help here how i if implement in into is isn issue it its
  just know like make me my need of on or our please possible problem provide question s should so some someone specific specify
  stampede such t than that the their them then there these they this those to use used using ve via want was way we were what when
  where whether which who why will with within would you your ability achieve properly correctly automatically`.split(
    /\s+/,
  ),
)

/** Forms that no rule on endings finds. */
const IRREGULAR: ReadonlyMap<string, string> = new Map([
  ['sent', 'send'],
  ['kept', 'keep'],
  ['took', 'take'],
  ['written', 'write'],
  ['chosen', 'choose'],
  ['failure', 'fail'],
  ['failures', 'fail'],
  ['slower', 'slow'],
  ['higher', 'high'],
  ['comparison', 'compare'],
  ['comparisons', 'compare'],
])

/** Their stems would mean something else: a container is not what a body contains. */
const WHOLE =
  /^(https|distribution|container|generator|listener|authority|important|concurrency|concurrently|periodically|iterate)s?$/

const stems = new Map<string, string>()

/** What the forms of a word have in common: `extracts`, `extracted` and `extraction` all give `extract`. */
export function stemOf(word: string): string {
  return stems.getOrInsertComputed(word, () => WHOLE.exec(word)?.[1] ?? stemmer(IRREGULAR.get(word) ?? word))
}

/** In lower case and in their order. A name such as `thinkTime` or `wait_time` counts as its parts. */
export function wordsOf(text: string): string[] {
  return (
    text
      .replace(/\b(?:WebSocket|JavaScript|TypeScript|Git[HL][au]b|OpenAPI|GraphQL|gRPC|mTLS|macOS|InfluxDB)/g, (name) =>
        name.toLowerCase(),
      )
      .replace(/(?<=[a-z])(?=[A-Z])/g, ' ')
      .toLowerCase()
      .replace(/\b(log|warm|set|tear|time)(?:s|ged)?[ -](in|up|down|out)\b(?! (?:an?|the)\b)/g, '$1$2')
      .replace(/\bhttp\/?([123])/g, 'http$1')
      .match(/\p{Script=Han}|[a-z\d]+/gu) ?? []
  )
}

/** The stems of the words that say what a text is about. */
export function termsOf(text: string): string[] {
  return wordsOf(text)
    .filter((word) => !FILLERS.has(word))
    .map(stemOf)
}

/** Each term with its neighbour, so that "response time" prefers the places where both stand together. */
export function neighboursOf(terms: readonly string[]): string[] {
  return terms.slice(1).map((term, i) => `${terms[i]} ${term}`)
}
