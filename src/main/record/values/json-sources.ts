import type { JsonPath } from '../../../shared/task/expressions/json-path.ts'
import { leafFieldName, type JsonKey, type JsonValues, type Leaf } from '../traffic/json-leaves.ts'
import type { Place } from '../traffic/request-places.ts'
import { source, type Searched, type Source } from './source.ts'
import { singular } from '../../imports/common/names.ts'
import { isWord } from '../traffic/text.ts'

/** Finds a value in JSON responses, and checks whether its field name matches the place where the request sends it. */

/** Names of fields with the id of the object itself, and with the id of another object. */
const OWN_ID = /^(?:_?id|slug|key|u?uid|uuid|guid|name|number|ref|code|bare_id|iid|pk)$/
const OTHERS_ID = /[a-z\d](?:_id|_key|_no|_number|Id|ID|Key|Number)$/
/** Fields that hold a count, a limit or a neighboring id, rather than an object's id. */
export const NO_ID = /max|min|last|next|prev|total|count/i
/** Fields with a text by which a user recognizes an element of a list. */
const TITLE = /name|title|label|caption|subject|summary|slug|code/i
const MAX_TITLE = 80
/** Fields that say what kind of object it is. An id such as `post-5` does so too. */
const KIND = /type|kind|^_?id$/i
/** Generic words that do not name a kind of object. */
const GENERAL = /^(?:id|ids|key|uid|uuid|ref|number|no|value|data|result|api|get|new|by|to|of|is|html|php|v\d)$/
const OF_USER =
  /^(?:user|username|people|person|author|owner|account|profile|member|customer|assign(?:ee|ed)?|creat(?:or|ed))$/

/** @param path the URL path of the request that got this response. */
export function jsonSources(
  place: Place,
  { text, isToken, isEntered }: Searched,
  json: JsonValues,
  path: string,
): Source[] {
  return json.with(text).flatMap((leaf) => {
    if (typeof leaf.value === 'boolean' || leaf.value === null) return []
    const isNamed = isNamedLike(leaf, json, place, path)
    if (!isNamed && !isToken) return []
    const at = leaf.path.findLastIndex((key) => typeof key === 'number')
    // A value that the user chose, such as a status, may also occur in a list element. Do not extract it from there.
    if (at >= 0 && !isToken && isChoice(place)) return []
    const rank = (isNamed ? 3 : 3.5) + leaf.path.length / 100
    const plain = { ...source(rank, { source: 'json', path: { steps: leaf.path }, which: 1 }), isInList: at >= 0 }
    const title = at < 0 ? undefined : titleIn(leaf, json, at)
    const isByPlace = json.isOneOfMany(leaf.path)
    // If the user entered the title, it differs in each iteration. A fixed path then cannot find the list element.
    if (title !== undefined && isEntered(title[1]))
      return [{ ...plain, isByPlace, beside: { path: [...leaf.path.slice(0, at + 1), title[0]], text: title[1] } }]
    if (!isByPlace) return [plain]
    // In a list of users, the name differs for each user, so select the element by its position.
    if (title === undefined || isOfUser(leaf.path.slice(0, at).join('/'))) return [{ ...plain, isByPlace }]
    const byTitle = source(rank - 0.005, { source: 'json', path: selected(leaf.path, at, title), which: 1 })
    return [
      { ...byTitle, isInList: true, isOfOther: !OWN_ID.test(leafFieldName(leaf)) },
      { ...plain, isByPlace },
    ]
  })
}

const NAMES = /id$|name|slug|key|code|path|title|user|owner/i

function isChoice({ where, name, value }: Place): boolean {
  return where === 'json' && isWord(value) && !NAMES.test(name)
}

/** A path that selects the list element by its title instead of its position. */
function selected(path: readonly JsonKey[], at: number, [key, value]: [string, string]): JsonPath {
  const filter = { where: [{ path: { steps: [key] }, operator: '==' as const, value }] }
  const isNested = path.slice(0, at).some((step) => typeof step === 'number')
  return { steps: [...(isNested ? [true as const] : path.slice(0, at)), filter, ...path.slice(at + 1)] }
}

/** Finds a title field whose text is unique to this list element. */
function titleIn({ path, value }: Leaf, json: JsonValues, at: number): [key: string, text: string] | undefined {
  const isTitle = (entry: [string, Leaf['value']]): entry is [string, string] => {
    const [key, text] = entry
    return (
      typeof text === 'string' &&
      text !== '' &&
      text !== value &&
      text.length <= MAX_TITLE &&
      TITLE.test(key) &&
      json.with(text).filter((leaf) => leaf.path.at(-1) === key).length === 1
    )
  }
  return json.valuesIn(path.slice(0, at + 1)).find(isTitle)
}

/**
 * Whether the JSON field matches the place in the request: by having the same name, or by being the id of that kind of
 * object. `postId`, `/posts/5` and `POST:5` all match the `id` of a post.
 */
export function isNamedLike({ path }: Leaf, json: JsonValues, place: Place, url: string): boolean {
  const key = leafFieldName({ path })
  if (place.where !== 'path' && place.within === undefined && key === place.name && key !== '') return true
  if (!(OWN_ID.test(key) || OTHERS_ID.test(key)) || NO_ID.test(key)) return false
  const things = thingsIn(place.where === 'path' ? place.before : place.name)
  if (things.length === 0) return false
  const kinds = json.valuesIn(path.slice(0, -1)).flatMap(([name, value]) => (KIND.test(name) ? [value] : []))
  const around = thingsIn([url, ...path, ...kinds].join('/'))
  return things.some((thing) => around.includes(thing))
}

/** Whether a name contains a word for a user, such as `author` or `owner`. */
export function isOfUser(name: string): boolean {
  return thingsIn(name).includes('user')
}

/**
 * The kinds of objects that a name refers to, in the singular: `orders`, `OrderID` and `orderid` all give `order`, but
 * `order[status_id]` gives only the status.
 */
export function thingsIn(text: string): string[] {
  const words =
    text
      .replace(/^.*\[(\w+_ids?)\](?:\[\d*\])?$/, '$1')
      .replace(/([a-z\d])([A-Z])/g, '$1 $2')
      .toLowerCase()
      .match(/[a-z]{2,}/g) ?? []
  return words
    .map((word) => word.replace(/(?<=^[a-z]{4,})ids?$/, ''))
    .map((word) => (OF_USER.test(word.replace(/s$/, '')) ? 'user' : singular(word)))
    .filter((word) => !GENERAL.test(word))
}
