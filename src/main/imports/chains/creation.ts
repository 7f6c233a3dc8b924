import { msg } from '../../../shared/messages/en/imports.ts'
import type { Text } from '../../../shared/messages/message.ts'
import { record } from '../common/foreign.ts'
import { isIdName } from '../openapi/made-up-ids.ts'
import { scalar } from '../openapi/parameters.ts'
import { failure, type Answer } from './answers.ts'
import { UNIQUE } from './bodies.ts'
import { newValues, type Values } from './caller.ts'
import { createdIds, recordIn, valueOfPath, type CreatedId } from './ids.ts'
import { isWithinOwn, supplyOf, withIds, withNeeds, type Records, type Supply } from './records.ts'
import type { Call, Resource, Source } from './resources.ts'
import type { Planned } from './steps.ts'

/**
 * Proves that an operation creates a record that can be deleted again. A wrong id would delete a record of somebody else,
 * so an id counts only if it leads to the text that was sent, or if its name leaves no doubt.
 */

export interface Creation {
  records: Records
  resource: Resource
  source: Source
  needs: Supply[]
  /** For the ids, if they have to be extracted. */
  variables: string[]
  isNumber: boolean
  /** The resources that may still have the record after its deletion. */
  purges: readonly Resource[]
}

/** Ids of this length are random. */
const MIN_UNMISTAKABLE = 16
/** The id in such an answer is often that of a job. */
const ACCEPTED = 202

/** Creates a record and deletes it again. @param values those of its needs. */
export async function provenSupply(creation: Creation, values: Values): Promise<{ supply: Supply; answer: Answer }> {
  const { records, resource, source, needs } = creation
  const { planned, answer } = await records.attempt(
    (variant) => records.plan(source.call, needs, variant, resource),
    values,
    () => isListed(creation, values),
  )
  const broken = (why: Text): { supply: Supply; answer: Answer } => ({
    supply: brokenSupply(creation, why, planned),
    answer,
  })
  if (!answer.ok && (answer.status >= 500 || answer.status === 0) && (await isListed(creation, values)))
    records.noteLeft({ resource, needs, planned, variables: [] }, values)
  if (!answer.ok) return broken(answer.why)
  if (!records.isTried && planned.body?.hasMadeUpId === true) return broken(msg('chains.madeUpId'))
  const maySayNew = source.by !== 'id' || Object.hasOwn(record(source.call.operation['responses']), '201')
  // Without a unique text, the server may answer with a record that it has, as a cart does for the same product.
  const isNew =
    source.by === 'id' ||
    source.by === 'link' ||
    uniqueOf(planned, values) !== undefined ||
    needs.some(({ isOwn }) => isOwn)
  if (!records.isTried && !(maySayNew && isNew)) return broken(msg('chains.mayNotCreate'))
  const supply = await verified(creation, planned, answer, values)
  if (supply === undefined) {
    records.noteLeft({ resource, needs, planned, variables: [] }, values)
    return broken(msg('chains.noId'))
  }
  const why = records.isTried ? await problemOfLife(creation, supply, values, answer) : undefined
  return { supply: { ...supply, problem: why }, answer }
}

/** A supply as the description suggests it, so that the user can mend and enable its steps. */
export function brokenSupply(creation: Creation, why: Text, tried?: Planned): Supply {
  const { records, resource, source, needs, isNumber } = creation
  const planned = tried ?? records.plan(source.call, needs, {}, resource)
  const values = newValues()
  const answer = records.described(planned, values)
  const unknown = resource.names.map((name) => ({ expression: `$[${JSON.stringify(name)}]`, valueIn: () => undefined }))
  const [id = { places: unknown, isSure: false }] = createdIds(
    answer,
    resource,
    source,
    isNumber,
    uniqueOf(planned, values),
  )
  return { ...supplyWith(creation, planned, id, answer, values), problem: why }
}

function uniqueOf({ body }: Planned, values: Values): string | undefined {
  return body?.unique.size ? scalar(values.get(UNIQUE)) : undefined
}

function supplyWith(
  creation: Creation,
  planned: Planned,
  { places: ofPath, plain }: CreatedId,
  answer: Answer,
  values: Values,
): Supply {
  const { records, resource, needs } = creation
  const places = plain === undefined ? ofPath : [plain, ...ofPath]
  const names = [...(plain === undefined ? [] : [`${creation.variables.at(-1)}_id`]), ...creation.variables]
  const variables = places.map(({ expression }, i) => (expression === undefined ? UNIQUE : names[i]!))
  const found = places.flatMap(({ expression }, i): [string, string][] =>
    expression === undefined ? [] : [[variables[i]!.slice('step.'.length), expression]],
  )
  const unique = scalar(values.get(UNIQUE))
  const idsIn = (one: Answer, known: Values): unknown[] =>
    places.map((place) => place.valueIn(one, scalar(known.get(UNIQUE))) ?? undefined)
  const id = scalar(idsIn(answer, values).at(-1))
  const fields = Object.values(record(valueOfPath(answer.json, recordIn(answer.json, resource.noun))))
  const supply: Supply = {
    resource,
    isOwn: true,
    planned:
      found.length === 0 ? planned : { ...planned, step: { ...planned.step, extract: Object.fromEntries(found) } },
    needs,
    variables,
    idsIn,
    removals: [],
    isUnmistakable: id.length >= MIN_UNMISTAKABLE,
    isMarked: [id, ...fields].some((value) => typeof value === 'string' && value.includes(unique)),
  }
  if (resource.remove !== undefined) supply.removals.push(records.plan(resource.remove, [supply]))
  return supply
}

/** The supply with the id that is proven, which is added to `values`. */
async function verified(
  creation: Creation,
  planned: Planned,
  answer: Answer,
  values: Values,
): Promise<Supply | undefined> {
  const { records, resource, source, needs, isNumber } = creation
  const unique = scalar(values.get(UNIQUE))
  const isSafe = isWithinOwn(resource, needs)
  let plausible: Supply | undefined
  for (const id of createdIds(answer, resource, source, isNumber, uniqueOf(planned, values))) {
    const supply = supplyWith(creation, planned, id, answer, values)
    const isUnique = scalar(supply.idsIn(answer, values, 0).at(-1)).includes(unique)
    // Without a trial, a name is only a guess for a parameter that asks for an id.
    const isName = isUnique && (records.isTried || !isIdName(resource.names.at(-1)!))
    const isSure = isSafe || isName || (id.isSure && source.by !== 'name' && answer.status !== ACCEPTED)
    const read =
      records.isTried && resource.read !== undefined
        ? await records.send(records.plan(resource.read, [supply]), withIds(supply, answer, new Map(values)), true)
        : failure('')
    const [shown, created] = [read, answer].map(({ json }) => record(valueOfPath(json, recordIn(json, resource.noun))))
    const named = [...(planned.body?.unique ?? [])].filter((name) => typeof shown![name] === 'string')
    const differs = named.length > 0 && !read.body.toLowerCase().includes(unique)
    const isSame = read.body.includes(unique) || (!answer.body.includes(unique) && isSameRecord(shown!, created!))
    if (read.ok && !differs && (isSame || isSure)) {
      plausible = supply
      break
    }
    if (!read.ok && isSure) plausible ??= supply
  }
  if (plausible !== undefined) withIds(plausible, answer, values)
  return plausible
}

/** For a record without a text of the user: its ids and names are those of the new one. */
function isSameRecord(shown: Record<string, unknown>, created: Record<string, unknown>): boolean {
  const names = ['id', 'uuid', 'name'].filter((name) => name in created)
  return names.length > 0 && names.every((name) => scalar(shown[name]) === scalar(created[name]))
}

/**
 * Creates a second record beside the first, as a second user would, and deletes both. If both have the same id, the
 * operation gives a record that may have been there before, so that stays, unless only the first answer says that it is new.
 */
async function problemOfLife(
  creation: Creation,
  supply: Supply,
  values: Values,
  first: Answer,
): Promise<Text | undefined> {
  const { records, resource, needs } = creation
  if (isWithinOwn(resource, needs)) {
    // The record goes with its parent anyway.
    const kept = await records.remove(supply, values)
    if (kept !== undefined) supply.removals = []
    return undefined
  }
  const others = new Map([...values, ...newValues()])
  const second = await records.send(supply.planned, others, true)
  const idsOf = (known: Values): string => JSON.stringify(supply.variables.map((name) => known.get(name)))
  if (second.ok && idsOf(withIds(supply, second, others)) === idsOf(values)) {
    if (first.status !== 201 || second.status === 201)
      return msg('chains.sameRecord', { id: scalar(values.get(supply.variables.at(-1)!)).slice(0, 8) })
    await records.remove(supply, values)
    return msg('chains.merges')
  }
  const kept = await records.remove(supply, values)
  if (kept === undefined) await addPurges(creation, supply, values)
  if (second.ok) await records.remove(supply, others)
  if (kept?.ok !== false && !(await isStillThere(creation, supply, values))) return second.ok ? undefined : second.why
  for (const known of second.ok ? [values, others] : [values]) records.noteLeft(supply, known)
  return msg('chains.notDeleted', { why: kept?.why ?? msg('chains.stillThere') })
}

/** Where a deletion only archives the record, another one must follow. Only a random id may be sent to another resource. */
async function addPurges({ records, purges }: Creation, supply: Supply, values: Values): Promise<void> {
  for (const { read, remove } of supply.isUnmistakable ? purges : []) {
    if (read !== undefined && !(await records.send(records.plan(read, [supply]), values, true)).ok) continue
    const purge = records.plan(remove!, [supply])
    if (!purge.hasForeignId && (await records.send(purge, values, true)).ok) supply.removals.push(purge)
  }
}

/** Some servers accept the deletion of an id that they do not know. A list decides, because an archived record can still be read. */
async function isStillThere(creation: Creation, supply: Supply, values: Values): Promise<boolean> {
  const { records, resource } = creation
  if (listOf(creation) !== undefined) return isListed(creation, values)
  const answer = resource.read && (await records.send(records.plan(resource.read, [supply]), values, true))
  return supply.planned.body?.unique.size !== 0 && showsUnique(answer, values)
}

async function isListed(creation: Creation, values: Values): Promise<boolean> {
  const [{ records, needs }, call] = [creation, listOf(creation)]
  return showsUnique(call && (await records.send(records.plan(call, needs), values, true)), values)
}

/** The own records that it needs have the same unique text, and a list may show them, so it then says nothing. */
function listOf({ resource, needs }: Creation): Call | undefined {
  const hasIds = ({ takes }: Call): boolean => takes.every((one) => supplyOf(one.resource, needs) !== undefined)
  return withNeeds(needs).some(({ isOwn }) => isOwn) ? undefined : resource.lists.map(({ call }) => call).find(hasIds)
}

function showsUnique(answer: Answer | undefined, values: Values): boolean {
  return answer?.ok === true && answer.body.includes(scalar(values.get(UNIQUE)))
}

/** Whether a record that could not be deleted is still there after the deletion of its parent. It is then reported. */
export async function outlivesParent(records: Records, supply: Supply, values: Values): Promise<boolean> {
  const { read } = supply.resource
  if (!records.isTried || read === undefined || supply.removals.length > 0 || supply.problem !== undefined) return false
  const { ok } = await records.send(records.plan(read, [supply]), values, true)
  if (ok) records.noteLeft(supply, values, true)
  return ok
}
