import type { PlanNotes } from '../document/plan-notes.ts'
import type { PlanElement } from '../document/plan.ts'
import { isHttp } from '../document/element-kinds.ts'

/** Extractors and assertions can apply to sub-samples: the responses on the way of a redirect, and the files of a page. */

/** Whether the element needs the responses of redirects, which only code has. */
export function readsRedirects(element: PlanElement): boolean {
  const follows = (one: PlanElement): boolean =>
    one.type === 'ModuleController' || (isHttp(one) && isOn(one, 'follow_redirects') && !isOn(one, 'auto_redirects'))
  return hasSubSamples(element) && below(element).some(follows)
}

/** Whether it would also read the files of a page, which a task does not keep. */
export function readsFiles(element: PlanElement): boolean {
  if (!hasSubSamples(element)) return false
  const around = below(element)
  for (let one = element.parent; one !== null; one = one.parent)
    around.push(...one.children.filter(({ type, isEnabled }) => isEnabled && type === 'ConfigTestElement'))
  return around.some((one) => isOn(one, 'image_parser'))
}

export function noteFiles(extractor: PlanElement, notes: PlanNotes): void {
  if (readsFiles(extractor)) notes.skip(extractor.place, 'page-files')
}

/** The function of the adapter that lists the samples of an element. Null if that is the main sample alone. */
export function samplesCall(element: PlanElement): 'allSamples' | 'subSamples' | null {
  return scopeOf(element) === 'children' ? 'subSamples' : readsRedirects(element) ? 'allSamples' : null
}

function scopeOf({ type, properties }: PlanElement): string {
  return properties.text(type.endsWith('Assertion') ? 'Assertion.scope' : 'Sample.scope')
}

function hasSubSamples(element: PlanElement): boolean {
  return /^(?:all|children)$/.test(scopeOf(element))
}

function below({ parent }: PlanElement): PlanElement[] {
  return parent === null ? [] : [parent, ...parent.all()]
}

function isOn({ properties }: PlanElement, name: string): boolean {
  return properties.peek(`HTTPSampler.${name}`).trim().toLowerCase() === 'true'
}
