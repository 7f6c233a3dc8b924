import { findHeader } from '../../../shared/task/request/header-name.ts'
import { decoded } from '../../imports/common/bodies.ts'
import { record, text } from '../../imports/common/foreign.ts'
import { contentOf, isStatic, pairs, type HarEntry } from '../../imports/formats/har-entries.ts'
import { isComputedImage } from '../browser/computed-image.ts'
import { placesOfWord } from './text.ts'

/** Tells static files from calls of the page's API, whose addresses can look the same: `/api/contents/Plan.md`. */

interface Exchange {
  entry: HarEntry
  response: Readonly<Record<string, unknown>>
}

/** File extensions of server-side programs, whose responses are not static. */
const PROGRAM = /\.(?:php\d?|phtml|asp|aspx|ashx|asmx|jsp|jspx|jsf|do|action|cgi|fcgi|pl|py|rb|cfm|dll|exe)$/i
const JSON_ENDING = /\.(?:\w*json\w?|map|webmanifest|arb|gltf|lottie)$/i
const API_PATH = /\/(?:api|rest|graphql|odata|(?:web)?dav)\//i
/** Headers that the browser sends, or that libraries add to every request. */
const USUAL_HEADER =
  /^(?::|accept|sec-|if-|proxy-|upgrade-|x-browser-|(?:host|connection|cookie|user-agent|referer|origin|cache-control|pragma|priority|dnt|te|range|purpose|alt-used|save-data|content-length|x-client-data|x-requested-with|sentry-trace|baggage|traceparent|tracestate)$)/i
/** The browser sends these logins for all files of a site. */
const BROWSER_LOGIN = /^(?:basic|digest|ntlm|negotiate) /i

export class StaticFiles {
  readonly #typed: ReadonlySet<string>
  readonly #writes: readonly Exchange[]
  /** Names of the headers with which pages are loaded. A proxy or an extension may have added some. */
  readonly #ofPages: ReadonlySet<string>

  /** @param typed the texts that the user has entered. */
  constructor(exchanges: readonly Exchange[], typed: readonly string[]) {
    this.#typed = new Set(typed)
    this.#writes = exchanges.filter(({ entry }) => !/^(?:GET|HEAD|OPTIONS)$/.test(entry.method))
    const pages = exchanges.filter(({ entry }) => entry.resourceType === 'document')
    this.#ofPages = new Set(pages.flatMap(({ entry }) => entry.headers.map(([name]) => name.toLowerCase())))
  }

  has({ entry, response }: Exchange): boolean {
    const headers = pairs(response['headers'])
    if (isComputedImage(entry.resourceType, entry.url, entry.status, headers)) return false
    if (!isStatic(entry) && !looksLikeFile(entry, headers)) return false
    if (!isFromScript(entry)) return true
    const isCall =
      entry.method !== 'GET' || isComputedJson(entry) || this.#hasOwnHeader(entry) || this.#isNamedInVisit(entry)
    return !isCall
  }

  #hasOwnHeader({ headers }: HarEntry): boolean {
    return headers.some(([name, value]) =>
      /^authorization$/i.test(name)
        ? !BROWSER_LOGIN.test(value)
        : !USUAL_HEADER.test(name) && !this.#ofPages.has(name.toLowerCase()),
    )
  }

  /** Whether the user has typed a part of the path, or a write has sent or returned the name of the file. */
  #isNamedInVisit({ path, startMs }: HarEntry): boolean {
    const segments = path.split('/').map((segment) => decoded(segment.replaceAll('+', '%2B')) ?? segment)
    const name = segments.at(-1)!
    if (name === '') return false
    if ([...segments, name.replace(/\.\w+$/, '')].some((one) => one.length > 2 && this.#typed.has(one))) return true
    const writings = [name, path.slice(path.lastIndexOf('/') + 1)]
    return this.#writes.some(({ entry, response }) => {
      if (entry.path === path) return true
      if ((entry.startMs ?? 0) > (startMs ?? 0)) return false
      // A page names the files of the site too.
      const returned = /json/.test(entry.answerType) ? text(record(response['content'])['text']) : undefined
      return [contentOf(entry.post ?? {}).written, returned, entry.location].some(
        (held) => held !== undefined && writings.some((one) => placesOfWord(held, one).length > 0),
      )
    })
  }
}

/** Whether a script has sent the request. Not all programs record that. */
export function isFromScript({ resourceType, headers, answerType, path }: HarEntry): boolean {
  if (resourceType !== '') return resourceType === 'xhr' || resourceType === 'fetch'
  const purpose = findHeader(headers, 'sec-fetch-dest')
  if (purpose !== undefined) return purpose === 'empty'
  return findHeader(headers, 'x-requested-with') !== undefined || isComputedJson({ answerType, path })
}

/** Whether a script seems to have fetched a file of the site, such as translations. */
function looksLikeFile(entry: HarEntry, headers: readonly [string, string][]): boolean {
  const { method, path, resourceType } = entry
  return (
    method === 'GET' &&
    /^(?:xhr|fetch)$/.test(resourceType) &&
    /\.[a-z]\w{1,9}$/i.test(path) &&
    !PROGRAM.test(path) &&
    !API_PATH.test(path) &&
    findHeader(headers, 'last-modified') !== undefined &&
    findHeader(headers, 'set-cookie') === undefined &&
    !headers.some(([name, value]) => /^cache-control$/i.test(name) && /no-store|private/i.test(value))
  )
}

/** Whether the response is JSON about a file, and not the file itself. */
function isComputedJson({ answerType, path }: Pick<HarEntry, 'answerType' | 'path'>): boolean {
  return answerType === 'application/json' && !JSON_ENDING.test(path)
}
