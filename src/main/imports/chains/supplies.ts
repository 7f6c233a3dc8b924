import { msg } from '../../../shared/messages/en/imports.ts'
import { formatJsonPath } from '../../../shared/task/expressions/json-path.ts'
import { list, record, text } from '../common/foreign.ts'
import { free } from '../common/names.ts'
import { parametersIn } from '../openapi/operations.ts'
import { isScalar, type Answer } from './answers.ts'
import { isOwnName, MARK } from './bodies.ts'
import type { Values } from './caller.ts'
import { brokenSupply, outlivesParent, provenSupply, type Creation } from './creation.ts'
import { listedIds, valueOfPath, type Items } from './ids.ts'
import { brokenIn, isWithinOwn, supplyOf, withIds, withNeeds, wordsIn, type Records, type Supply } from './records.ts'
import type { Call, Resource, Source } from './resources.ts'
import type { Planned, StepParts } from './steps.ts'
import { plainName, refersTo, segmentsOf, wordsOfName } from './words.ts'

/** Finds for each resource how a user creates a record, and how it takes one from a list. Each way is tried once. */

/** Which items of a list are tried: the first, the last and six between them. */
export const SAMPLES: readonly number[] = [0, 7, 3, 5, 1, 6, 2, 4].map((n) => n / 7)
/** Such an operation has effects that the deletion of its record does not undo. */
const ELSEWHERE =
  /^(?:fork|clone|copy|duplicate|generate|import|migrate|transfer|mirror|invite|invitation|(?:re)?send|e?mail|notify|dispatch|dispatche|deploy|publish|pay|payment|charge|refund|checkout|test)s?$/
const PURGE = /archive|trash|delete|purge|permanent|destroy|metadata/i

export function reachesElsewhere({ method, template }: Call): boolean {
  return method === 'POST' && wordsOfName(segmentsOf(template).at(-1) ?? '').some((word) => ELSEWHERE.test(word))
}

/** Whether a resource may keep what another has deleted: `/archive/{featureName}`, or `/metadata/{path}` beside `/data/{path}`. */
function mayKeep(other: Resource, resource: Resource): boolean {
  if (other === resource || other.remove === undefined || other.parent !== undefined || other.names.length > 1)
    return false
  const around = ({ key }: Resource): string => segmentsOf(key).slice(0, -1).join('/')
  const isBeside = other.names[0] === resource.names[0] && around(other) === around(resource)
  return (other.alias === resource || isBeside) && PURGE.test(segmentsOf(other.key).join('/'))
}

export class Supplies {
  /** All that were planned, also those that do not work. */
  readonly created: Supply[] = []
  readonly #own = new Map<Resource, Supply | undefined>()
  readonly #listed = new Map<Resource, Supply | undefined>()
  readonly #names = new Map<Resource, string>()
  readonly #records: Records
  readonly #parts: StepParts
  readonly #resources: readonly Resource[]

  constructor(records: Records, parts: StepParts, resources: readonly Resource[]) {
    this.#records = records
    this.#parts = parts
    this.#resources = resources
  }

  /**
   * The supplies for the records that a call takes. Undefined if one has none.
   * @param kind `own`: records are created where that is possible. @param except is left out.
   */
  async of(call: Call, kind: 'listed' | 'own', except?: Resource): Promise<Supply[] | undefined> {
    const chosen: Supply[] = []
    for (const { resource } of call.takes.toReversed()) {
      if (resource === except || supplyOf(resource, chosen) !== undefined) continue
      const supply = kind === 'listed' ? await this.listed(resource) : await this.#preferOwn(resource, call)
      if (supply === undefined) return undefined
      chosen.unshift(supply)
    }
    const isComplete = call.takes.every(
      ({ resource }) => resource === except || supplyOf(resource, chosen) !== undefined,
    )
    return isComplete ? chosen : undefined
  }

  /** A write goes into a listed record only if no operation creates one. */
  async #preferOwn(resource: Resource, call?: Call): Promise<Supply | undefined> {
    const own = await this.own(resource)
    if (own !== undefined && brokenIn([own]) === undefined) return own
    const mayList =
      call?.isReading !== false || own === undefined || own.resource.creators.every(({ by }) => by === 'id')
    return (mayList ? await this.listed(resource) : undefined) ?? own
  }

  async own(resource: Resource): Promise<Supply | undefined> {
    if (this.#own.has(resource)) return this.#own.get(resource)
    // Resources may refer to each other.
    this.#own.set(resource, undefined)
    const all: Supply[] = []
    for (const source of resource.creators) {
      const supply = await this.#create(resource, source)
      if (supply === undefined) continue
      all.push(supply)
      this.created.push(supply)
      if (brokenIn([supply]) !== undefined) continue
      this.#own.set(resource, this.#own.get(resource) ?? supply)
      // The other writes to this address change the record.
      if (source.by === 'id') break
    }
    const own = this.#own.get(resource) ?? all[0] ?? (resource.alias && (await this.own(resource.alias)))
    this.#own.set(resource, own)
    return own
  }

  async #create(resource: Resource, source: Source): Promise<Supply | undefined> {
    const records = this.#records
    const parents = await this.of(source.call, 'own', source.by === 'id' ? resource : undefined)
    if (parents === undefined || (source.by === 'id' && this.#isNumber(resource))) return undefined
    const mayStay = isWithinOwn(resource, parents)
    const first = records.plan(source.call, parents, {}, resource)
    if ((resource.remove === undefined && !mayStay) || first.hasForeignId || records.problemOf(first) !== undefined)
      return undefined
    const purges = this.#resources.filter((other) => mayKeep(other, resource))
    const variables = this.#variablesOf(resource, 'new_')
    const prove = async (needs: Supply[]): Promise<{ supply: Supply; answer?: Answer }> => {
      const creation: Creation = {
        records,
        resource,
        source,
        needs,
        variables,
        purges,
        isNumber: this.#isNumber(resource),
      }
      if (brokenIn(needs) !== undefined) return { supply: { ...brokenSupply(creation, ''), problem: undefined } }
      if (reachesElsewhere(source.call)) return { supply: brokenSupply(creation, msg('chains.elsewhere')) }
      const { result, kept } = await records.within(needs, 0, async (values) => ({
        ...(await provenSupply(creation, values)),
        values,
      }))
      if (result === undefined) return { supply: brokenSupply(creation, msg('chains.noRecord')) }
      if (await outlivesParent(records, result.supply, result.values))
        return { supply: { ...result.supply, problem: msg('chains.notDeleted', { why: msg('chains.stillThere') }) } }
      const problem = kept && msg('chains.notDeleted', { why: kept.why })
      return { ...result, supply: { ...result.supply, problem: result.supply.problem ?? problem } }
    }
    const references = first.body?.open.filter((name) => !isOwnName(name)) ?? []
    const required = [...parents, ...(await this.#referred(references, resource, parents))]
    const tried = await prove(required)
    // Within an own record, an operation without an id in its answer is an ordinary step.
    if (mayStay && tried.supply.problem !== undefined && tried.answer?.ok === true && records.isTried) return undefined
    // The server may ask for a reference that the description calls optional.
    const named = tried.answer?.ok === false ? wordsIn(tried.answer) : []
    const open = tried.supply.planned.body?.open.filter(
      (name) => named.includes(plainName(name)) || !first.body?.open.includes(name),
    )
    const more = named.length > 0 ? await this.#referred(open ?? [], resource, required) : []
    return more.length === 0 ? tried.supply : (await prove([...required, ...more])).supply
  }

  /** The supplies for fields such as `customerId`. */
  async #referred(fields: readonly string[], from: Resource, known: readonly Supply[]): Promise<Supply[]> {
    const found: Supply[] = []
    for (const field of fields) {
      const isNear = ({ parent }: Resource): boolean => parent === undefined || supplyOf(parent, known) !== undefined
      const fitting = this.#resources.filter((one) => one !== from && isNear(one) && refersTo(field, one.noun))
      const resource = fitting.find(({ creators }) => creators.length > 0) ?? fitting[0]
      const supply = resource && (await this.#preferOwn(resource))
      if (supply !== undefined && brokenIn([supply]) === undefined) found.push(supply)
    }
    return found
  }

  async listed(resource: Resource): Promise<Supply | undefined> {
    if (this.#listed.has(resource)) return this.#listed.get(resource)
    this.#listed.set(resource, undefined)
    const own = await this.own(resource)
    // Another user may delete its record between the list and the read, so lists must show which ones to avoid.
    const isHidden =
      own !== undefined && brokenIn([own]) === undefined && !own.isMarked && !isWithinOwn(own.resource, own.needs)
    let found: Supply | undefined
    for (const kind of ['listed', 'own'] as const)
      for (const source of isHidden ? [] : resource.lists) found ??= await this.#list(resource, source, kind)
    found ??= resource.alias && resource.lists.length === 0 ? await this.listed(resource.alias) : undefined
    this.#listed.set(resource, found)
    return found
  }

  async #list(resource: Resource, source: Source, kind: 'listed' | 'own'): Promise<Supply | undefined> {
    const needs = await this.of(source.call, kind)
    if (needs === undefined || brokenIn(needs) !== undefined) return undefined
    const hasOwn = withNeeds(needs).some(({ isOwn }) => isOwn)
    const planned = this.#records.plan(source.call, needs)
    if ((kind === 'own' && !hasOwn) || this.#records.problemOf(planned) !== undefined) return undefined
    for (const sample of needs.length === 0 || hasOwn ? [0] : SAMPLES) {
      const { result } = await this.#records.within(needs, sample, (values) =>
        this.#itemsOf({ resource, needs, planned }, source, values),
      )
      if (result !== undefined) return result
    }
    return undefined
  }

  /** The first field of the items with which the record can be read, or else the likeliest. */
  async #itemsOf(
    base: Pick<Supply, 'resource' | 'needs' | 'planned'>,
    source: Source,
    values: Values,
  ): Promise<Supply | undefined> {
    const [records, { resource, planned }] = [this.#records, base]
    const answer = await records.send(planned, values)
    const candidates = (answer.ok ? listedIds(answer, resource, source, this.#isNumber(resource)) : [])
      .map((items) => ({ ...base, ...this.#taking(items, resource, planned, answer) }))
      .filter((supply) => !supply.idsIn(answer, values, 0).includes(undefined))
    if (resource.read === undefined || !records.isTried) return candidates[0]
    for (const supply of candidates.slice(0, 3)) {
      const known = withIds(supply, answer, new Map(values))
      if ((await records.send(records.plan(resource.read, [supply]), known)).ok) return supply
    }
    return candidates[0]
  }

  /** A user takes a random item that has no mark of the task. */
  #taking(
    { path, fields, part }: Items,
    resource: Resource,
    planned: Planned,
    { json }: Answer,
  ): Omit<Supply, 'resource' | 'needs'> {
    const name = this.#nameOf(resource)
    const isWhole = fields.length > 1
    const named = part === undefined ? [] : [part]
    const search = `search(@, "${MARK}")`
    const isPlain = isScalar(path && valueOfPath(json, [...path, 0]))
    const mark = isPlain ? search : `${formatJsonPath({ steps: named }, '@')}[?${search}]`
    const filter = this.#resources.some(({ creators }) => creators.length > 0) ? `[?!${mark}]` : '[*]'
    const item = path === undefined ? '$' : formatJsonPath({ steps: path }) + filter
    const expression = `${formatJsonPath({ steps: isWhole ? [] : fields[0]! }, item)}${path === undefined ? '' : ' random'} or ""`
    const idsIn = (answer: Answer, _: Values, sample: number): unknown[] => {
      const isOwn = (one: unknown): boolean =>
        [one, ...Object.values(record(valueOfPath(one, named)))].some((value) => text(value)?.includes(MARK))
      const items =
        path === undefined ? [answer.json] : list(valueOfPath(answer.json, path)).filter((one) => !isOwn(one))
      const chosen = items[Math.round(sample * (items.length - 1))]
      return fields.map((field) => valueOfPath(chosen, field)).map((id) => (isScalar(id) ? id : undefined))
    }
    return {
      isOwn: false,
      planned: { ...planned, step: { ...planned.step, extract: { [name]: expression } } },
      variables: fields.map((field) => ['step', name, ...(isWhole ? field : [])].join('.')),
      idsIn,
      removals: [],
      isUnmistakable: false,
      isMarked: false,
    }
  }

  #isNumber({ read, remove, names }: Resource): boolean {
    const { document, samples } = this.#parts
    const call = read ?? remove
    const name = call?.takes.at(-1)!.names.at(-1) ?? names.at(-1)
    const parameter = call && parametersIn(call, document).find((one) => one['name'] === name)
    return /^(?:integer|number)$/.test(samples.schemaOf(parameter?.['schema']).type ?? '')
  }

  #variablesOf(resource: Resource, prefix: string): string[] {
    const name = `step.${prefix}${this.#nameOf(resource)}`
    return resource.names.map((one, i) =>
      i === resource.names.length - 1 ? name : `${name}_${one.replace(/\W/g, '')}`,
    )
  }

  #nameOf(resource: Resource): string {
    return this.#names.getOrInsertComputed(resource, () => {
      const taken = new Set(['token', ...this.#names.values()])
      const noun = resource.noun
        .replace(/[^a-z\d]/g, '')
        .replace(/^\d+/, '')
        .slice(0, 30)
      return free(noun || 'record', (name) => taken.has(name))
    })
  }
}
