import { setTimeout as sleep } from 'node:timers/promises'
import { msg } from '../../../shared/messages/en/imports.ts'
import type { Text } from '../../../shared/messages/message.ts'
import { list, record } from '../common/foreign.ts'
import { refusal, type ImportNotes } from '../common/notes.ts'
import { scalar } from '../openapi/parameters.ts'
import { describedAnswer, type Answer } from './answers.ts'
import { UNIQUE, type BodyWish } from './bodies.ts'
import { newValues, type Caller, type Values } from './caller.ts'
import type { Call, Resource } from './resources.ts'
import { plannedStep, type Planned, type StepParts } from './steps.ts'
import { plainName, refersTo } from './words.ts'

/** Provides a user with the records that a step needs, sends the step, and deletes the records that were created for it. */

/** A way to get a record of a resource: by creating one, or by taking one from a list. */
export interface Supply {
  resource: Resource
  isOwn: boolean
  planned: Planned
  /** The records that its step needs. */
  needs: Supply[]
  /** They hold its ids, one for each parameter of the resource. If none of these is its field `id`, that comes first. */
  variables: string[]
  /** The values of the variables. @param sample which item of a list, from 0 to 1. */
  idsIn: (answer: Answer, values: Values, sample: number) => unknown[]
  /** The steps that delete an own record. */
  removals: Planned[]
  /** Its id is unique beyond its resource, so it cannot name a record of another one by chance. */
  isUnmistakable: boolean
  /** Lists show which records belong to the task. */
  isMarked: boolean
  /** Why it does not work. */
  problem?: Text | undefined
}

/** The supplies with all that they need, each after its needs. */
export function withNeeds(supplies: readonly Supply[]): Supply[] {
  const all = new Set<Supply>()
  const add = (one: Supply): void => {
    if (all.has(one)) return
    one.needs.forEach(add)
    all.add(one)
  }
  supplies.forEach(add)
  return [...all]
}

export function supplyOf(resource: Resource, supplies: readonly Supply[]): Supply | undefined {
  const all = withNeeds(supplies)
  return all.find((one) => one.resource === resource) ?? all.find((one) => one.resource === resource.alias)
}

/** Adds the ids in the answer of a supply to the values, and returns these. @param sample as for `idsIn`. */
export function withIds(supply: Supply, answer: Answer, values: Values, sample = 0): Values {
  const ids = supply.idsIn(answer, values, sample)
  for (const [i, name] of supply.variables.entries()) values.set(name, ids[i])
  return values
}

/** The first supply that does not work. */
export function brokenIn(supplies: readonly Supply[]): Supply | undefined {
  return withNeeds(supplies).find(({ problem }) => problem !== undefined)
}

/** Whether a record goes with an own record around it. */
export function isWithinOwn({ parent }: Resource, needs: readonly Supply[]): boolean {
  return parent !== undefined && supplyOf(parent, needs)?.isOwn === true
}

export type Variant = Partial<Pick<BodyWish, 'optional' | 'asked'>>

/** How often a refused body gets the fields that the server has named. */
const MAX_REPAIRS = 4
/** Servers finish a new record in the background, and may fail if it is gone by then. A trial waits the least of this. */
const SETTLE_MS = 100
const AFTER_CREATION = `${SETTLE_MS}ms-500ms`

export class Records {
  readonly #parts: StepParts
  readonly #caller: Caller
  readonly #notes: ImportNotes
  readonly #signal: AbortSignal | undefined
  /** False: the description answers instead of the server. */
  readonly isTried: boolean

  constructor(
    parts: StepParts,
    caller: Caller,
    notes: ImportNotes,
    trial: { signal?: AbortSignal | undefined } | undefined,
  ) {
    this.#parts = parts
    this.#caller = caller
    this.#notes = notes
    this.#signal = trial?.signal
    this.isTried = trial !== undefined
  }

  /** A resource without a supply gets the id of the last one. @param creates the resource whose record the call creates. */
  plan(call: Call, supplies: readonly Supply[], variant: Variant = {}, creates?: Resource): Planned {
    const changed =
      creates === undefined && call.isOfRecord ? supplyOf(call.takes.at(-1)!.resource, supplies) : undefined
    const wish: BodyWish = {
      optional: call.isReading ? 'none' : 'usual',
      asked: new Set(),
      ...variant,
      noun: (creates ?? changed?.resource)?.noun ?? '',
      own: changed?.variables.at(-1),
      reference: (field, isId) => {
        const { resource, variables = [] } = withNeeds(supplies).find((one) => refersTo(field, one.resource.noun)) ?? {}
        return variables.at(isId && variables.length > (resource?.names.length ?? 0) ? 0 : -1)
      },
    }
    const variablesOf = (resource: Resource): string[] =>
      resource === creates
        ? [UNIQUE]
        : (supplyOf(resource, supplies) ?? supplies.at(-1)!).variables.slice(-resource.names.length)
    const planned = plannedStep(call, variablesOf, wish, this.#parts)
    return creates === undefined
      ? planned
      : { ...planned, isCreation: true, step: { ...planned.step, thinkTime: AFTER_CREATION } }
  }

  /** Why a step cannot be part of a task. */
  problemOf({ step }: Planned): string | undefined {
    return this.#caller.problemOf(step)
  }

  /** What the description says that a step gets. */
  described({ call, body }: Planned, values: Values): Answer {
    const unique = scalar(values.get(UNIQUE))
    return describedAnswer(call, this.#parts, new Map([...(body?.unique ?? [])].map((name) => [name, unique])))
  }

  /** Throws AppError `bad-input` if the server is gone. @param isBound the step must be sent although the user has ended the trial, so that no record is left. */
  async send(planned: Planned, values: Values, isBound = false): Promise<Answer> {
    if (!isBound) this.#signal?.throwIfAborted()
    if (!this.isTried) return this.described(planned, values)
    const answer = await this.#caller.send(planned.step, values)
    if (!isBound && answer.kind === 'refused')
      throw refusal(
        msg('chains.serverGone', { name: planned.call.name, why: answer.why }),
        msg('chains.checkServer'),
        'server',
      )
    const isCreated = planned.isCreation === true && (answer.ok || answer.status === 303)
    if (isCreated) await sleep(SETTLE_MS)
    return isCreated ? { ...answer, ok: true } : answer
  }

  /**
   * Sends a step. If its body is refused, tries it with the fields that the server names, then with more and with fewer
   * fields. Returns the attempt that has worked, or else the last that the server's reasons have led to.
   * @param isSaved whether an attempt has had its effect, although the server has failed.
   */
  async attempt(
    plan: (variant: Variant) => Planned,
    values: Values,
    isSaved?: () => Promise<boolean>,
  ): Promise<{ planned: Planned; answer: Answer }> {
    const seen = new Set<string>()
    let result: { planned: Planned; answer: Answer } | undefined
    for (const optional of [undefined, 'all', 'example', 'none', 'empty'] as const) {
      // Some servers fail on a made-up value that the description demands, although they need none.
      if (optional === 'empty' && (result!.answer.status !== 500 || result!.planned.body!.hasMadeUpId)) break
      const asked = new Set<string>()
      for (let n = 0; n <= (optional === undefined ? MAX_REPAIRS : 0); n += 1) {
        const planned = plan({ ...(optional && { optional }), asked })
        if (seen.size === seen.add(JSON.stringify(planned.step)).size || (result && planned.hasForeignId)) break
        const answer = await this.send(planned, values)
        if (answer.ok || optional === undefined) result = { planned, answer }
        if (answer.ok || planned.body === undefined || !mayBeOfBody(answer)) return result!
        if (answer.status >= 500 && (await isSaved?.()) === true) return { planned, answer }
        for (const word of wordsIn(answer)) if (planned.body.askable.has(word)) asked.add(word)
      }
    }
    return result!
  }

  /**
   * Does something with the records of some supplies. `result` is undefined if one of them could not be had, and
   * `kept` is the answer to a deletion that has failed.
   * @param sample which item to take from lists, from 0 to 1.
   */
  async within<T>(
    supplies: readonly Supply[],
    sample: number,
    work: (values: Values) => Promise<T>,
  ): Promise<{ result?: T; kept?: Answer }> {
    const values = newValues()
    const opened: Supply[] = []
    const outcome: { result?: T; kept?: Answer } = {}
    try {
      for (const supply of withNeeds(supplies)) {
        const answer = await this.send(supply.planned, values)
        if (!answer.ok) return outcome
        if (supply.idsIn(answer, values, sample).includes(undefined)) {
          if (supply.isOwn) this.noteLeft(supply, values)
          return outcome
        }
        withIds(supply, answer, values, sample)
        opened.push(supply)
      }
      outcome.result = await work(values)
      return outcome
    } finally {
      for (const supply of opened.toReversed()) {
        const answer = await this.remove(supply, values)
        if (answer !== undefined) outcome.kept = answer
      }
    }
  }

  /** Deletes an own record, and reports it if it stays. Returns the answer to a deletion that has failed. */
  async remove(supply: Supply, values: Values): Promise<Answer | undefined> {
    for (const removal of supply.removals) {
      const answer = await this.send(removal, values, true)
      if (answer.ok) continue
      if (answer.status !== 404 && answer.status !== 410) this.noteLeft(supply, values)
      return answer
    }
    return undefined
  }

  noteLeft(
    { resource, needs, planned, variables }: Pick<Supply, 'resource' | 'needs' | 'planned' | 'variables'>,
    values: Values,
    outlivesParent = false,
  ): void {
    if (!this.isTried || (isWithinOwn(resource, needs) && !outlivesParent)) return
    // An id may be a secret, such as that of a token.
    const unique = planned.body?.unique.size ? scalar(values.get(UNIQUE)) : ''
    const ids = variables.flatMap((name) => (values.has(name) ? [scalar(values.get(name))] : [])).join('/')
    const name = unique || ids || '?'
    this.#notes.skip(`${name} (${planned.call.name})`, 'left-behind')
  }
}

function mayBeOfBody({ status }: Answer): boolean {
  return status === 400 || status === 409 || status === 422 || status === 500
}

/** The words of a refusal, as {@link plainName} writes the names of fields. Some servers use the fields as keys. */
export function wordsIn({ why, json }: Answer): string[] {
  const keys = [json, ...Object.values(record(json))].flatMap((one) =>
    Object.entries(record(one)).flatMap(([name, value]) => (list(value).length > 0 ? [name] : [])),
  )
  const words = why.match(/[\p{L}\d_-]+/gu) ?? []
  return [...keys, ...words, ...words.slice(1).map((word, i) => words[i] + word)].map(plainName)
}
