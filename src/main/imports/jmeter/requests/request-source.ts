import type { PlanNotes } from '../document/plan-notes.ts'
import type { PlanElement, Properties } from '../document/plan.ts'
import type { Place, PlanValues } from '../variables/values.ts'

export interface RequestEncoder {
  /** Returns the variable for a text that is percent-encoded in another charset than UTF-8. */
  urlEncoded(text: string, charset: string): string
  /** Has the body sent in a charset that its Content-Type does not name. */
  encodeBody(charset: string): void
  /** Fails the request without sending it, because Java refuses a parameter of its URL. */
  refuse(parameter: string): void
}

/** Everything that is needed to convert a sampler to a request. */
export interface RequestSource {
  /** The sampler and the defaults in its scope, the nearest first. */
  settings: readonly Properties[]
  element: PlanElement
  /** The elements that apply to it, the nearest first. */
  scope: readonly PlanElement[]
  place: Place
  values: PlanValues
  notes: PlanNotes
  /** Base URL instead of that in the plan. */
  server?: string | undefined
  /** Scheme, host and port of an earlier request, for a link in its response. */
  hostBefore: () => string | null
  /** Whether any request of the thread group extracts a variable. */
  isExtracted: (name: string) => boolean
  /** The column of a data file that a variable holds; null if it can have another value. */
  columnOf: (name: string) => string | null
  /** In a plan with code: writes the code for what the request cannot do by itself. */
  encoder: RequestEncoder | undefined
  /** A file of the plan; null if it is not available, which has been reported. */
  fileOf: (path: string) => Buffer | null
}

/** Returns a setting of the sampler. If it is empty there, it comes from the nearest *HTTP Request Defaults*. */
export function setting(settings: readonly Properties[], name: string): string {
  return settings.map((one) => one.text(name)).find((text) => text.trim() !== '') ?? ''
}

/** Whether the sampler uses Java's own client instead of HttpClient 4. */
export function usesJavaClient(settings: readonly Properties[]): boolean {
  return setting(settings, 'HTTPSampler.implementation').trim() === 'Java'
}
