import { literally } from '../imports/common/foreign.ts'
import { requestLabels, type LabeledRequest } from '../imports/common/request-labels.ts'
import type { HideEntered } from './entered-texts.ts'
import type { Step } from './recorded-step.ts'

/** The method and the address of a request, such as `GET /orders/{id}`. */
export function labelOf({ method, url }: Pick<LabeledRequest, 'method' | 'url'>): string {
  return literally(requestLabels([{ method, url }])[0]!)
}

/** The labels of steps, without what was entered or differs each time. */
export function stepLabels(steps: readonly Step[], hide: HideEntered): string[] {
  return requestLabels(
    steps.map((step) => ({
      method: step.request.method,
      url: { pathname: pathOf(step), search: step.request.url.search },
      fields: step.places.places
        .filter(({ where, path }) => where === 'form' || where === 'part' || (where === 'json' && path?.length === 1))
        .map(({ name, value }) => [name, value] as const),
      isHidden: (value) =>
        hide(value) !== value || step.values.some(({ place, live }) => place.value === value && live !== value),
    })),
  ).map(literally)
}

function pathOf({ request: { url }, values }: Step): string {
  const inPath = values.filter(({ place }) => place.where === 'path' && place.within === undefined)
  return url.pathname.replace(/[^/]+/g, (segment) => {
    const { origin, isAssigned } = inPath.find(({ place }) => place.raw === segment) ?? {}
    if (origin === 'user' || origin === 'password') return `{${origin}}`
    return origin === 'typed' ? '{text}' : isAssigned === true ? '{name}' : segment
  })
}
