import { isUtf8 } from 'node:buffer'
import { decodedIfValid } from '../../../shared/if-valid.ts'
import type { PartSpec, RequestSpec } from '../../../shared/task/task.ts'
import { maskVariables } from '../../../shared/task/masking.ts'
import { boundaryOf, partsIn, readPartHead } from '../../content/multipart.ts'
import { decoded, encodeFormText, parseFormFields, formOf, urlEncodedForm } from '../../imports/common/bodies.ts'
import { list, percentEncoded, record } from '../../imports/common/foreign.ts'
import type { Encoding } from '../../imports/common/template-parts.ts'
import { jsonOf, leafFieldName, leavesIn, rewritten, type JsonKey, type Leaf } from './json-leaves.ts'
import type { RecordedBody, RecordedRequest } from './recorded-request.ts'
import { written, type Piece } from './text.ts'

/** A place in a request whose value can differ from one user to the next. */
export interface Place {
  /**
   * `key`: the name of a field in JSON, if it contains an id. `link`: the whole path and query. `body`: a body that is
   * neither a form nor JSON.
   */
  where: 'path' | 'query' | 'form' | 'part' | 'json' | 'key' | 'header' | 'link' | 'body'
  /** Name of the field; empty for a part of the path. */
  name: string
  value: string
  /** The text that precedes the value, such as `orders/` or `id=`. */
  before: string
  /** The value as recorded, with its encoding. */
  raw: string
  /** The value's path in a JSON body. */
  path?: readonly JsonKey[]
  /** For a part of a longer value: the place of that value, and where the part begins in it. */
  within?: Place
  at?: number
  /** Set if the recorded text is in Base64. `value` then holds the decoded text. */
  encoding?: Encoding
}

/** A part of a longer value. Its name is the word before it, such as `FEED` in `FEED:3`. */
export function partAt(place: Place, at: number, value: string): Place {
  const [before = '', word] = /([a-z\d]*)[^a-z\d]*$/i.exec(place.value.slice(Math.max(0, at - MAX_BEFORE), at)) ?? []
  // In decoded Base64 such as `ada:3`, the word before is another value and not a name.
  const isName = word !== undefined && /[a-z]/i.test(word) && (place.encoding === undefined || /["=]/.test(before))
  const name = isName ? word : place.name
  return { where: place.where, name, value, before, raw: value, within: place, at }
}

/** Set by the browser or the engine. */
const OF_BROWSER =
  /^(?::|sec-|proxy-(?:authorization|connection)$|host$|connection$|accept-(?:encoding|charset)$|content-length$|origin$|referer$|priority$|pragma$|cache-control$|upgrade-insecure|if-(?:none-match|modified-since)$|dnt$|te$)/i
/** A short form of the `Accept` header that browsers send for a page. Without it, some sites respond with JSON. */
const ANY_PAGE = 'text/html,*/*;q=0.8'
/** An object name followed by an id, such as `party,3`. */
const NAMES_THING = /^[a-z][\w.]*[,:/#]\d+$/i
/** Maximum number of characters before a part that are kept in `before`. */
const MAX_BEFORE = 40

/** Splits a request into its places, and writes it again with other values in them. */
export class RequestPlaces {
  readonly places: Place[] = []
  /** The path and the query, as a site writes them in a link. */
  readonly link: Place
  readonly #request: RecordedRequest
  readonly #headers: [string, string][]
  /** The text before each value of the query. */
  readonly #leads = new Map<Place, string>()
  readonly #body: Body

  constructor(request: RecordedRequest) {
    this.#request = request
    const { pathname, search } = request.url
    this.link = { where: 'link', name: 'link', value: `${pathname}${search}`, before: '', raw: '' }
    this.#readUrl(request.url)
    this.#headers = request.headers
      .filter(([name]) => !OF_BROWSER.test(name) && !/^content-type$/i.test(name))
      .map(([name, value]) => [name, request.isPage && /^accept$/i.test(name) ? ANY_PAGE : value])
    for (const [name, value] of this.#headers)
      if (!/^accept$/i.test(name)) this.#add({ where: 'header', name, value, before: '', raw: value })
    this.#body = bodyOf(request)
    for (const place of this.#body.places) this.#add(place)
  }

  /**
   * @param piecesOf returns the text for a place; undefined: as recorded.
   * @param namesPage whether to send `Origin` and `Referer`, as browsers do.
   */
  write(piecesOf: (place: Place) => readonly Piece[] | undefined, namesPage = false): RequestSpec {
    const { method, url } = this.#request
    const inUrl = (place: Place): string => {
      const pieces = piecesOf(place)
      return pieces === undefined ? written([place.raw]) : written(pieces, (text) => encodedLike(place.raw, text))
    }
    const of = (where: Place['where']): Place[] => this.places.filter((place) => place.where === where)
    const path = [...url.pathname.matchAll(/\/+|[^/]+/g)]
    const segments = of('path')
    const pathname = path.map(([part]) => (part.startsWith('/') ? part : inUrl(segments.shift()!))).join('')
    const query = of('query').map((place) => `${written([this.#leads.get(place)!])}${inUrl(place)}`)
    const link = piecesOf(this.link)
    const headers = this.#headers.flatMap(([name, value]) => {
      const place = of('header').find((one) => one.name === name && one.value === value)
      const pieces = (place === undefined ? undefined : piecesOf(place)) ?? [value]
      return pieces.length === 0 ? [] : [[name, written(pieces)] as const]
    })
    const type = this.#body.type === '' ? [] : [['content-type', this.#body.type] as const]
    return {
      method,
      url: `${url.origin}${link === undefined ? `${pathname}${query.join('')}` : `/${written(link)}`}`,
      headers: Object.fromEntries([...headers, ...type, ...(namesPage ? this.page : [])]),
      ...this.#body.write(piecesOf),
    }
  }

  /** The headers `Origin` and `Referer` without the query, which can contain tokens. */
  get page(): [name: string, value: string][] {
    return this.#request.headers.flatMap(([name, value]): [string, string][] =>
      /^(?:origin|referer)$/i.test(name) && URL.canParse(value) ? [[name, written([value.replace(/[?#].*/, '')])]] : [],
    )
  }

  #readUrl({ pathname, search }: URL): void {
    const segments = pathname.split('/').filter((segment) => segment !== '')
    for (const [i, raw] of segments.entries())
      this.#add({ where: 'path', name: '', value: decodedPart(raw), before: `${segments[i - 1] ?? ''}/`, raw })
    // Some sites separate fields by semicolons.
    for (const part of search.split(/(?=[?&])|(?=;[\w.%[\]-]+=)/).filter((one) => one.length > 1)) {
      const [, separator = '', before = '', raw = ''] = /^([?&;])([^=]*=)?([^]*)$/.exec(part) ?? []
      const place: Place = {
        where: 'query',
        name: decoded(before.slice(0, -1)) ?? '',
        value: decoded(raw) ?? raw,
        before,
        raw,
      }
      this.#leads.set(place, `${separator}${before}`)
      this.#add(place)
    }
  }

  #add(place: Place): void {
    this.places.push(place)
  }
}

/** Percent-encodes a text, except for characters that the recorded value has unencoded, such as `;` and `(`. */
function encodedLike(raw: string, text: string): string {
  return text.replace(/[^\w.~-]+/g, (signs) =>
    [...signs].map((sign) => (!'%+'.includes(sign) && raw.includes(sign) ? sign : percentEncoded(sign))).join(''),
  )
}

function decodedPart(raw: string): string {
  return decodedIfValid(raw) ?? raw
}

type BodySpec = Pick<RequestSpec, 'body' | 'bodyBase64' | 'form' | 'multipart'>

interface Body {
  places: Place[]
  /** The content type to set in the task; empty if the kind of body implies it. */
  type: string
  write(piecesOf: (place: Place) => readonly Piece[] | undefined): BodySpec
}

function bodyOf({ body }: RecordedRequest): Body {
  if (body === null) return { places: [], type: '', write: () => ({}) }
  const { type, text, isBinary } = body
  const fields = /^application\/x-www-form-urlencoded\b/i.test(type) ? parseFormFields(text) : null
  if (fields !== null) return formBody(fields)
  const boundary = /^multipart\/form-data\b/i.test(type) ? boundaryOf(type) : undefined
  const parts = boundary === undefined ? null : partsBody(body, boundary)
  if (parts !== null) return parts
  if (isBinary)
    return { places: [], type, write: () => ({ bodyBase64: Buffer.from(text, 'latin1').toString('base64') }) }
  if (/\bjson\b/i.test(type) || /^\s*[{[]/.test(text)) {
    const json = jsonOf(text)
    if (json !== undefined) return jsonBody(json, type)
  }
  const place: Place = { where: 'body', name: '', value: text, before: '', raw: text }
  return { places: [place], type, write: (piecesOf) => ({ body: written(piecesOf(place) ?? [text]) }) }
}

function formBody(fields: readonly (readonly [string, string])[]): Body {
  const places = fields.map(([name, value]): Place => ({ where: 'form', name, value, before: `${name}=`, raw: value }))
  return {
    places,
    type: formOf(fields) === null ? 'application/x-www-form-urlencoded' : '',
    write: (piecesOf) => {
      const texts = places.map((place) => [place.name, written(piecesOf(place) ?? [place.value])] as const)
      const form = formOf(texts)
      return form === null ? { body: urlEncodedForm(texts, encodeForTask) } : { form }
    },
  }
}

/** Form-encodes a field for a text body. Variables are skipped, because their values are encoded when inserted. */
function encodeForTask(text: string): string {
  const variables = maskVariables(text)
  return variables.restore(encodeFormText(variables.text))
}

/** Null if there are no parts. */
function partsBody({ text, isBinary }: RecordedBody, boundary: string): Body | null {
  const parts = partsIn(Buffer.from(text, isBinary ? 'latin1' : 'utf8'), boundary).flatMap(({ head, content }) => {
    const { name, ...around } = readPartHead(head.toString())
    if (name === undefined) return []
    const value = content.toString()
    const place: Place = { where: 'part', name, value, before: '', raw: value }
    return [{ place, file: isUtf8(content) ? null : content.toString('base64'), around }]
  })
  if (parts.length === 0) return null
  return {
    places: parts.flatMap(({ place, file }) => (file === null ? [place] : [])),
    type: '',
    write: (piecesOf) => ({
      multipart: parts.map(({ place, file, around }): PartSpec => ({
        name: place.name,
        ...(file === null ? { value: written(piecesOf(place) ?? [place.value]) } : { base64: file }),
        ...around,
      })),
    }),
  }
}

function jsonBody(json: unknown, type: string): Body {
  const leaves = leavesIn(json)
  const places = new Map(
    leaves.map(({ path, value }) => {
      const name = leafFieldName({ path })
      const place: Place = {
        where: 'json',
        name,
        value: String(value),
        before: `"${name}":`,
        raw: typeof value === 'string' ? JSON.stringify(value) : String(value),
        path,
      }
      return [path.join('\0'), place]
    }),
  )
  const names = namesIn(leaves)
  return {
    places: [
      ...leaves.flatMap(({ path }) => (isCallId(path, json) ? [] : [places.get(path.join('\0'))!])),
      ...names.values(),
    ],
    type,
    write: (piecesOf) => {
      const textOf = (place: Place): string => {
        const pieces = piecesOf(place)
        if (pieces === undefined) return written([place.raw])
        return place.raw.startsWith('"')
          ? `"${written(pieces, (text) => JSON.stringify(text).slice(1, -1))}"`
          : written(pieces)
      }
      const nameOf = (path: JsonKey[]): string => {
        const place = names.get(path.join('\0'))
        return place === undefined ? written([JSON.stringify(path.at(-1))]) : textOf(place)
      }
      return { body: rewritten(json, (path) => textOf(places.get(path.join('\0'))!), nameOf) }
    },
  }
}

/** The fields whose names contain an id, by their path. */
function namesIn(leaves: readonly Leaf[]): Map<string, Place> {
  return new Map(
    leaves.flatMap(({ path }) =>
      path.flatMap((key, i): [string, Place][] => {
        if (typeof key !== 'string' || !NAMES_THING.test(key)) return []
        const place: Place = { where: 'key', name: '', value: key, before: '', raw: JSON.stringify(key) }
        return [[path.slice(0, i + 1).join('\0'), place]]
      }),
    ),
  )
}

/** Whether a value is the id of a JSON-RPC call, also in a batch. Such an id does not refer to an object. */
function isCallId(path: readonly JsonKey[], json: unknown): boolean {
  const call = record(path.length === 2 ? list(json)[Number(path[0])] : json)
  return path.length <= 2 && path.at(-1) === 'id' && typeof call['method'] === 'string' && 'params' in call
}
