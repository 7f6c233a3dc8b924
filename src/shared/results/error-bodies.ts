import type { ErrorSample } from './sample.ts'

export function isPage(body: string): boolean {
  return /^\s*<(?:!doctype html|html|head|body|!--)/i.test(body)
}

/** Each kind may lack its end, because the page may be cut. So no search fails, and the time grows only with the length. */
const MARKUP = /<(style|script|svg)\b[^]*?(?:<\/\1\s*>|$)|<!--[^]*?(?:-->|$)|<[a-z!/][^>]*>?/gi

/** The words of an HTML page, without tags, styles and scripts. No parser is used, because this runs beside the load. */
export function pageWords(page: string): string {
  return page.replace(MARKUP, ' ').replace(/\s+/g, ' ').trim()
}

/** A body of at most `max` characters. A longer page is reduced to its words, because its message may follow much CSS. */
export function shortBody(body: string, max: number): Pick<ErrorSample, 'body' | 'isCut' | 'isPageText'> {
  const words = body.length > max && isPage(body) ? pageWords(body) : ''
  const text = words || body
  return {
    body: text.slice(0, max),
    ...(words !== '' && { isPageText: true }),
    ...(text.length > max && { isCut: true }),
  }
}

/** A body as one line of at most `max` characters, which ends with an ellipsis if there is more. Empty if it is binary. */
export function bodyLine({ body, isCut }: Pick<ErrorSample, 'body' | 'isCut'>, max: number): string {
  const text = body.includes('\0') ? '' : isPage(body) ? pageWords(body) : body.replace(/\s+/g, ' ').trim()
  return text.length > max || (isCut && text !== '') ? `${text.slice(0, max - 1)}…` : text
}
