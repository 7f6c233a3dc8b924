import { canSave } from '../../shared/contract/recording.ts'
import { formatExtraction, parseExtraction } from '../../shared/task/expressions/extraction.ts'
import { namesLogout } from '../../shared/task/users/logout.ts'
import { sendsLogin, type PlaceValue, type Step } from './traffic/recorded-step.ts'
import type { Place } from './traffic/request-places.ts'

/** Which steps of a recording save something, and which ask for an object that only their own visit uses. */

const READING = /^(?:search|query|filter|find|list|get|read|fetch|load|count|lookup|preview|render|validate|check)$/
const OF_SESSION = /\b(?:token|refresh|oauth2?|heartbeat|ping|keep-?alive)\b/i
/** Fields that name the call, where the address does not. */
const OPERATION = /^(?:method|action|do|cmd|op|operationName)$/
const NAMES_OBJECT = /(?:id|slug|key|number|pk)s?\]?$|^(?:name|path|page|title|params|args)$/i

/** Many APIs also read with POST. */
export function isWrite({ request: { method, url, response }, places: { places } }: Step): boolean {
  if (!canSave({ request: `${method} ` }) || response.status >= 400) return false
  if (method !== 'POST') return true
  const query = places.filter(({ name, value }) => name === 'query' && /^\s*(?:\{|query\b|mutation\b)/.test(value))
  if (query.length > 0) return query.some(({ value }) => /^\s*mutation\b/.test(value))
  const operation = places
    .find(({ name }) => OPERATION.test(name))
    ?.value.split('.')
    .at(-1)
  const words = (operation ?? url.pathname.split('/').findLast(Boolean) ?? '').match(/[A-Z]?[a-z]+/g) ?? []
  // In `create_list` or `shopping-list`, the word is a noun.
  return !READING.test(words[0]?.toLowerCase() ?? '') && !words.some((word) => /^search$/i.test(word))
}

/** Whether an editor only keeps what has been typed so far. */
export function isDraft({ request: { url }, places: { places } }: Step): boolean {
  const operation = places.find(({ name }) => OPERATION.test(name))?.value
  return /draft|stash|auto[-_]?save/i.test(operation ?? url.pathname)
}

/** Whether a step begins, renews or ends the session. */
export function isOfSession(step: Step): boolean {
  const { pathname, search } = step.request.url
  return sendsLogin(step) || namesLogout(pathname + search) || OF_SESSION.test(pathname)
}

/** The names in `draw` that a value contains. */
export function drawnNames({ pieces = [] }: PlaceValue): string[] {
  return pieces.flatMap((piece) =>
    typeof piece !== 'string' && piece.variable.startsWith('draw.') ? [piece.variable.slice('draw.'.length)] : [],
  )
}

/** Tells the objects that an iteration has created from those that other virtual users change too. */
export class OwnObjects {
  /** For each step that asks for such an object: the writes that have created it. */
  readonly #creators = new Map<Step, Step[]>()
  readonly #ofValues = new Map<PlaceValue, Step>()

  constructor(steps: readonly Step[]) {
    const senders = Map.groupBy(
      steps.flatMap((step) => [...new Set(step.values.flatMap(drawnNames))].map((name) => ({ name, step }))),
      ({ name }) => name,
    )
    const writerOf = (name: string): Step | undefined => {
      const all = senders.get(name)?.map(({ step }) => step) ?? []
      // An id that the login sends names the device, and one that is sent only once names the request.
      return all.length < 2 || all.some(sendsLogin) ? undefined : all.find(isWrite)
    }
    for (const step of steps) {
      for (const value of step.values) {
        const creator = this.#findCreator(value, step, writerOf)
        if (creator !== undefined) this.#ofValues.set(value, creator)
      }
      this.#creators.set(
        step,
        step.values.flatMap((value) => this.#ofValues.get(value) ?? []),
      )
    }
  }

  /** Whether a step asks for an object that its iteration has created. */
  has(step: Step): boolean {
    return this.creatorsOf(step).length > 0
  }

  creatorsOf(step: Step): readonly Step[] {
    return this.#creators.get(step) ?? []
  }

  /** The write that has created the object, if a value identifies one. */
  creatorOf(value: PlaceValue): Step | undefined {
    return this.#ofValues.get(value)
  }

  #findCreator(value: PlaceValue, step: Step, writerOf: (name: string) => Step | undefined): Step | undefined {
    const { place, origin, from, live, isAssigned = false } = value
    const isSearched = origin === 'typed' && place.where !== 'header' && !isWrite(step)
    if (from === undefined) {
      const isName = origin === 'typed' ? isSearched || place.where === 'path' : namesObject(place)
      return isName ? drawnNames(value).map(writerOf).find(Boolean) : undefined
    }
    if (!namesObject(place) || (live === place.value && !isAssigned)) return undefined
    const [, title] = /\{\{draw\.([\w-]+)\}\}/.exec(from.expression) ?? []
    if (title !== undefined) return writerOf(title) ?? from.step
    // The first element of a shared list can be that of another user.
    const isCreated = isWrite(from.step) && !sendsLogin(from.step) && !/^\$.*\[\d+\]\./.test(from.expression)
    return isCreated ? from.step : this.creatorsOf(from.step)[0]
  }
}

function namesObject({ where, name }: Place): boolean {
  return where === 'path' || (where !== 'header' && NAMES_OBJECT.test(name))
}

/**
 * A value that other users may lack is extracted with the recorded one as its default. If the visit itself has saved the
 * value, that default would hide a lost write, so it is removed.
 */
export function requireSavedValues(steps: readonly Step[], own: OwnObjects): void {
  for (const { from, place } of steps.flatMap(({ values }) => values)) {
    const parsed = from?.expression.startsWith('$') === true ? parseExtraction(from.expression) : null
    if (from === undefined || parsed?.ok !== true || parsed.extraction.otherwise === undefined) continue
    const { step, expression } = from
    const isSaved = steps
      .slice(0, steps.indexOf(step) + 1)
      .filter((write) => own.has(step) || write.request.url.pathname === step.request.url.pathname)
      .some((write) => write.values.some((sent) => isInBody(sent.place, place) && isWrite(write)))
    if (!isSaved) continue
    const { otherwise: _, ...extraction } = parsed.extraction
    const required = formatExtraction(extraction)
    for (const [name, other] of step.extract) if (other === expression) step.extract.set(name, required)
    from.expression = required
  }
}

function isInBody({ where, name, value }: Place, other: Place): boolean {
  return value === other.value && name === other.name && /^(?:json|form|part)$/.test(where)
}
