import { ROUTE_FIELD, urlPattern } from '../../../shared/task/request/url-pattern.ts'
import { isSecretParameter } from '../../../shared/task/secret-names.ts'

/** Names requests by their method and the parts of their address that tell them apart. */

type Field = readonly [name: string, value: string]

export interface LabeledRequest {
  method: string
  url: Pick<URL, 'pathname' | 'search'>
  /** Fields of the body. */
  fields?: readonly Field[]
  /** Whether a value must not be in a name, because somebody entered it or it changes. */
  isHidden?: (value: string) => boolean
}

const WORDS = /^[\p{L}/][\p{L}\d/_.:-]{0,59}$/u
/** Leaves room for the number that makes the name of a step unique. */
const MAX_LABEL = 90
const KEPT_START = 30

/** Such as `GET /orders/{id}`, `POST /index.php?route=/sql` and `POST /graphql (addItem)`. */
export function requestLabels(requests: readonly LabeledRequest[]): string[] {
  const all = requests.map((request) => {
    const query = readable([...new URLSearchParams(request.url.search)], request)
    return { request, query, shown: [...query].filter(([name]) => ROUTE_FIELD.test(name)) }
  })
  const label = ({ request, shown }: (typeof all)[number]): string => labelWith(request, shown)
  for (const alike of Map.groupBy(all, label).values()) {
    let groups = [alike]
    for (const name of new Set(alike.flatMap(({ query }) => [...query.keys()])))
      groups = groups.flatMap((group) => {
        const byValue = Map.groupBy(group, ({ query }) => query.get(name))
        if (byValue.size > 1)
          for (const { query, shown } of group) if (query.has(name)) shown.push([name, query.get(name)!])
        return [...byValue.values()]
      })
  }
  return all.map(label).map(fitted)
}

/** The fields whose values are words, and neither ids nor secrets. */
function readable(fields: readonly Field[], { isHidden }: LabeledRequest): Map<string, string> {
  return new Map(
    fields.flatMap(([name, value]): Field[] => {
      if (!WORDS.test(value) || isSecretParameter(name) || isHidden?.(value) === true) return []
      const pattern = urlPattern(value)
      return ROUTE_FIELD.test(name) || !/[\d{]/.test(pattern) ? [[name, pattern]] : []
    }),
  )
}

function labelWith(request: LabeledRequest, shown: readonly Field[]): string {
  const { method, url, fields = [] } = request
  const address =
    shown.length === 0
      ? urlPattern(`${url.pathname}${url.search}`)
      : `${urlPattern(url.pathname)}?${shown.map((field) => field.join('=')).join('&')}`
  const routes = fields
    .map(ofButton)
    .filter((field) => ROUTE_FIELD.test(field[0]) && !shown.some((other) => other.join() === field.join()))
  const [operation] = readable(routes, request).values()
  return `${method} ${address}${operation === undefined ? '' : ` (${operation})`}`
}

/** Forms with several buttons put the operation into the name of the field: `do[save]=1`. */
function ofButton(field: Field): Field {
  const [, name, operation] = /^(do|action)\[(\w+)\]$/.exec(field[0]) ?? []
  return name === undefined ? field : [name, operation!]
}

/** Cuts out the middle, because long addresses usually differ at the end. */
function fitted(label: string): string {
  if (label.length <= MAX_LABEL) return label
  const short = label.replace(/\?\S*=\{\}\S*/, '?…')
  return short.length <= MAX_LABEL ? short : `${short.slice(0, KEPT_START)}…${short.slice(KEPT_START + 1 - MAX_LABEL)}`
}
