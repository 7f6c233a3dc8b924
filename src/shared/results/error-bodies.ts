import { findMessage, type Text } from '../messages/message.ts'
import { MASK } from '../task/masking.ts'
import type { ErrorSample } from './sample.ts'

export function isPage(body: string): boolean {
  return /^\s*<(?:!doctype html|html|head|body|!--)/i.test(body)
}

/** Each kind may lack its end, because the page may be cut. So no search fails, and the time grows only with the length. */
const MARKUP = /<(style|script|svg)\b[^]*?(?:<\/\1\s*>|$)|<!--[^]*?(?:-->|$)|<[a-z!/][^>]*>?/gi

/** The words of an HTML page, without tags, styles and scripts. No parser is used, because this runs beside the load. */
function pageWords(page: string): string {
  return page.replace(MARKUP, ' ').replace(/\s+/g, ' ').trim()
}

const MAX_TAGS = 10
/** A word of a tag, with its value if it is an attribute that has one. The value may be cut. */
const ATTRIBUTE = /([^\s=]+)(?:\s*=\s*(?:"([^"]*)"?|'([^']*)'?|(\S*)))?/g
/** The attributes that say what a tag is. Any other can hold a token or personal data. */
const NAMING = /^(?:name|id|class|type|property|rel|for|role)$/i
/** What differs by user even in a name: some forms have a token as the name of a field. */
const GENERATED = /@|\d{4}|\d[a-z]+\d|[a-z\d]{32}/i

/** A tag without the values that an extraction does not need to find it. */
function maskedTag(tag: string): string {
  const [element, ...attributes] = tag.slice(1, -1).matchAll(ATTRIBUTE)
  const shown = attributes.flatMap(([, name = '', ...values]) => {
    const value = values.find((one) => one !== undefined)
    if (value === undefined || GENERATED.test(name)) return []
    const kept = NAMING.test(name) ? value.replace(/\S+/g, (word) => (GENERATED.test(word) ? MASK : word)) : MASK
    return `${name}="${kept}"`
  })
  return `<${[element![1], ...shown].join(' ')}>`
}

/** The words of a page. If an extraction has found nothing in it, the tags that are most like that come first. */
function pageText(page: string, failure: Text): string {
  const missed = typeof failure === 'string' ? undefined : findMessage(failure, 'extract.notFound')
  const [, sought = ''] = /^(?:(?:body|css|xpath) |(?=input |meta ))(.*)/.exec(`${missed?.params['extraction']}`) ?? []
  const names = sought.toLowerCase().match(/[a-z]{3,}/g)
  if (names === null) return pageWords(page)
  const tags = page.matchAll(MARKUP).flatMap(([markup]) => /^<[a-z][^>]*>/i.exec(markup) ?? [])
  const byLikeness = Map.groupBy(
    new Set(tags),
    (tag) => names.filter((name) => tag.toLowerCase().includes(name)).length,
  )
  const nearest = byLikeness.get(Math.max(1, ...byLikeness.keys())) ?? []
  const shown = nearest.slice(0, MAX_TAGS).map(maskedTag)
  return [...shown, pageWords(page)].join(' ').replace(/\s+/g, ' ').trim()
}

/**
 * A body of at most `max` characters. A longer page is reduced to its text, because its message may follow much CSS.
 * @param failure why its request has failed.
 */
export function shortBody(
  body: string,
  max: number,
  failure: Text = '',
): Pick<ErrorSample, 'body' | 'isCut' | 'isPageText'> {
  const words = body.length > max && isPage(body) ? pageText(body, failure) : ''
  const text = words || body
  return {
    body: text.slice(0, max),
    ...(words !== '' && { isPageText: true }),
    ...(text.length > max && { isCut: true }),
  }
}

/** A body as one line of at most `max` characters, which ends with an ellipsis if there is more. Empty if it is binary. */
export function bodyLine(
  { body, isCut }: Pick<ErrorSample, 'body' | 'isCut'>,
  max: number,
  failure: Text = '',
): string {
  const text = body.includes('\0') ? '' : isPage(body) ? pageText(body, failure) : body.replace(/\s+/g, ' ').trim()
  return text.length > max || (isCut && text !== '') ? `${text.slice(0, max - 1)}…` : text
}

/** What differs between responses that mean the same. */
const IDS_AND_TIMES = new RegExp(
  [
    // The value of a field such as `requestId` or `trace`, which need not have a digit.
    /(?<=(?:["_-]id|Id|ID|"(?:uuid|guid|trace|span|session|nonce|ref))": ?")[\w+/=-]+(?=")/,
    // An email address.
    /(?<![\w.+-])[\w.+-]+@[\w-]+(?:\.[\w-]+)+/,
    // A word with a digit, or a masked one, and the numbers that follow it. The value of a field `code` is no id.
    /(?<![\w•-])(?=[\w•-]*[\d•])(?<!(?:[cC]ode|errno)"?: ?"?)[\w•-]+(?:[.:,+/ ]\d[\w-]*)*/,
    /\b(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun),/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'g',
)

/** What the first `max` characters of a body say, with `#` for each id and time. */
export function gistOf(body: string, max = Infinity): string {
  const text = (isPage(body) ? pageWords(body) : body).slice(0, max)
  // Escapes in JSON have digits, but stand for letters.
  const letters = text.replace(/\\u([\da-f]{4})/gi, (_, hex: string) => String.fromCharCode(parseInt(hex, 16)))
  return letters.replace(IDS_AND_TIMES, '#')
}

/** A line of at most `max` characters for each of several answers. What they all begin with is left out if room is short. */
export function answerLines(samples: readonly Pick<ErrorSample, 'body'>[], max: number): string[] {
  const gists = samples.map(({ body }) => gistOf(body).replace(/\s+/g, ' ').trim())
  const [first = '', ...others] = gists
  let common = 0
  while (common < first.length && others.length > 0 && others.every((one) => one[common] === first[common])) common++
  const from = common < max / 2 || gists.every(({ length }) => length <= max) ? 0 : common - Math.floor(max / 4)
  return gists.map((gist) => bodyLine({ body: from === 0 ? gist : `…${gist.slice(from)}` }, max))
}
