import { hasVariables } from '../expressions/template-text.ts'
import { ROUTE_FIELD, urlPattern } from '../request/url-pattern.ts'
import type { StepSpec } from '../task.ts'
import { withoutNumber } from './placed-steps.ts'
import { urlParts, fieldsOf, plainValue } from './request-fields.ts'

/** What tells a step from others, whatever its server, its ids and its texts. */
export interface Traits {
  method: string
  label: string
  /** Null for a link of which nothing is known. */
  path: string[] | null
  routes: Map<string, string>
  shapes: Set<string>
  status: string | undefined
}

const ID = '#'
const ANY = '*'

export function traitsOf(step: StepSpec): Traits {
  const fields = fieldsOf(step.request).filter(({ kind }) => kind !== 'path' && kind !== 'header')
  const routes = fields.filter(({ name, value }) => ROUTE_FIELD.test(name) && !hasVariables(value))
  return {
    method: step.request.method,
    label: withoutNumber(step.name),
    path: pathPattern(step),
    routes: new Map(routes.map((field) => [field.name, urlPattern(plainValue(field))])),
    shapes: new Set(fields.map(({ shape }) => shape)),
    status: expectedStatus(step),
  }
}

export function expectedStatus({ checks = [] }: StepSpec): string | undefined {
  return checks.find((check) => /^status == \d+$/.test(check))?.slice('status == '.length)
}

/** The name of a recorded step, such as `GET /items/{id}`, still shows what a variable in its path stands for. */
function pathPattern({ name, request }: StepSpec): string[] | null {
  const { segments, isLink } = urlParts(request.url)
  const named = /^[A-Z]+ \/([^?\s…]*)(?:[?\s]|$)/.exec(name)?.[1]?.split('/')
  const plain = (segment: string): string => (urlPattern(segment).includes('{') ? ID : segment)
  if (isLink) return named?.map(plain) ?? null
  return (segments.length === 0 ? [''] : segments).map((segment, i) => {
    if (named?.length === segments.length && named[i]!.includes('{')) return ID
    return hasVariables(segment) ? ANY : plain(segment)
  })
}

/** From 0, for different requests, to 1. */
export function likeness(one: Traits, other: Traits): number {
  if (!isSameOperation(one, other)) return 0
  const path = pathLikeness(one.path, other.path)
  if (path === 0) return 0
  const rest = sharedFields(one, other) + Number(one.status === other.status) + Number(one.label === other.label) / 2
  return (path * (1 + rest)) / 3.5
}

/** Whether the site may have moved a request to another address. */
export function mayBeMoved(one: Traits, other: Traits): boolean {
  if (!isSameOperation(one, other) || one.path === null || other.path === null) return false
  if (one.method !== 'GET') return sharedFields(one, other) >= 0.5
  const common = one.path.filter((segment) => other.path!.includes(segment)).length
  return common > 0 && common >= Math.max(one.path.length, other.path.length) - 1
}

export function isSameOperation(one: Traits, other: Traits): boolean {
  if (one.method !== other.method) return false
  for (const [name, value] of one.routes) if ((other.routes.get(name) ?? value) !== value) return false
  return true
}

export function pathLikeness(one: Traits['path'], other: Traits['path']): number {
  if (one === null || other === null) return one === other ? 0.8 : 0.3
  if (one.length !== other.length) return 0
  let lowest = 1
  for (const [i, segment] of one.entries()) {
    if (segment === other[i]) continue
    if (segment !== ANY && other[i] !== ANY) return 0
    lowest = Math.min(lowest, segment === ID || other[i] === ID ? 0.95 : 0.6)
  }
  return lowest
}

function sharedFields({ shapes }: Traits, other: Traits): number {
  const all = shapes.size + other.shapes.size
  return all === 0 ? 1 : (2 * shapes.intersection(other.shapes).size) / all
}
