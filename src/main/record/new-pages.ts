import type { RecordedRequest } from './recorded-request.ts'
import { RequestPlaces } from './request-places.ts'

/**
 * In a wiki, users search for a page that does not exist yet, and follow the link that creates it. The new page's URL
 * contains the search text in another form.
 */

/** Words in a URL that open the editor of a page, as in `?do=edit` or `/page/create`. */
const WRITES = /^_?(?:edit|create|new|add)$/i
/** Words up to this length can be missing in an address. */
const SHORT_WORD = 3

/** Whether a text names a page that was created after `since`, as an empty edit form for it shows. */
export function namesNewPage(requests: readonly RecordedRequest[], text: string, since: number): boolean {
  return requests.some((request) => {
    if (request.at < since || request.method !== 'GET' || !isEmptyForm(request.response.body)) return false
    const values = new RequestPlaces(request).places.flatMap(({ where, value }) =>
      where === 'path' || where === 'query' ? [value] : [],
    )
    return values.some((value) => WRITES.test(value)) && values.some((value) => isAddressOf(value, text))
  })
}

function isEmptyForm(page: string): boolean {
  const texts = [...page.matchAll(/<textarea[^<>]*>([^<]*)/gi)]
  return texts.length > 0 && texts.every(([, text = '']) => text.trim() === '')
}

/** Whether a URL part stands for a title: `heather_on_the_slope` or `heather_slope` for `Heather on the slope`. */
function isAddressOf(value: string, text: string): boolean {
  const [inValue, inText] = [wordsOf(value), wordsOf(text)]
  const longWords = inText.filter(isLong).join(' ')
  return (
    longWords !== '' && inValue.filter(isLong).join(' ') === longWords && inValue.every((word) => inText.includes(word))
  )
}

function wordsOf(text: string): string[] {
  return text.toLowerCase().match(/[\p{L}\d]+/gu) ?? []
}

function isLong(word: string): boolean {
  return word.length > SHORT_WORD
}
