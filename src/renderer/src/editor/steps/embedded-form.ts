import type { EmbeddedSpec, StepSpec } from '../../../../shared/task/task.ts'
import { filled } from '../fields/filled.ts'

/** How a step loads the images, scripts and style sheets of its page. The settings are kept while it is off. */
export interface EmbeddedForm {
  isOn: boolean
  match: string
  exclude: string
  parallel: string
  ignoresFailures: boolean
  cache: NonNullable<EmbeddedSpec['cache']> | 'off'
  revalidate: boolean
}

export function embeddedForm(embedded: StepSpec['embedded']): EmbeddedForm {
  const spec: EmbeddedSpec = typeof embedded === 'object' ? embedded : {}
  return {
    isOn: embedded !== undefined,
    match: spec.match ?? '',
    exclude: spec.exclude ?? '',
    parallel: String(spec.parallel ?? ''),
    ignoresFailures: spec.onFailure === 'ignore',
    cache: spec.cache ?? 'off',
    revalidate: spec.revalidate ?? false,
  }
}

export function embeddedInput(form: EmbeddedForm): { embedded?: object | true } {
  if (!form.isOn) return {}
  const { match, exclude, parallel, ignoresFailures, cache, revalidate } = form
  const settings = {
    ...filled({ match, exclude, parallel }),
    ...(ignoresFailures ? { onFailure: 'ignore' } : {}),
    ...(cache === 'off' ? {} : { cache }),
    ...(revalidate ? { revalidate } : {}),
  }
  return { embedded: Object.keys(settings).length === 0 ? true : settings }
}
