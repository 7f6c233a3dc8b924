import { msg } from '../../../shared/messages/en/imports.ts'
import { list, record, text, type Foreign } from '../common/foreign.ts'
import { refusal, type ImportOptions } from '../common/notes.ts'
import { isInsomnia, readInsomnia, type InsomniaFile } from './tree.ts'

/** Variables by their path: `api.url`, `users.0`. */
export type Variables = ReadonlyMap<string, string>

export interface ChosenEnvironment {
  variables: Variables
  /** Names of the environments that were ignored. Only set if the user has not chosen one. */
  unused: readonly string[]
}

const MAX_DEPTH = 20

/**
 * Merges the variables of the base environment, the chosen environment and other files. If none is chosen, it is
 * unknown which one Insomnia used, so the environments only fill in variables that have no value yet.
 */
export async function chosenEnvironment(
  { base, others }: InsomniaFile,
  { environment, environments = [] }: Pick<ImportOptions, 'environment' | 'environments'>,
): Promise<ChosenEnvironment> {
  const variables = new Map(variablesIn(base))
  const add = (data: Foreign): void => {
    for (const [path, value] of variablesIn(data)) variables.set(path, value)
  }
  if (environment !== undefined) add(namedEnvironment(environment, others))
  else if (others.length === 1) add(others[0]!.data)
  else
    for (const { data } of others)
      for (const [path, value] of variablesIn(data)) if (!variables.get(path)) variables.set(path, value)
  for (const file of environments.toReversed()) add(await variablesOfFile(file))
  const isOpen = environment === undefined && others.length > 1
  return { variables, unused: isOpen ? others.map(({ name }) => name) : [] }
}

function namedEnvironment(chosen: string, others: InsomniaFile['others']): Foreign {
  const found = others.find(({ name }) => name.trim().toLowerCase() === chosen.trim().toLowerCase())
  if (found !== undefined) return found.data
  throw refusal(
    msg('insomnia.environmentUnknown', { name: chosen }),
    others.length === 0
      ? msg('insomnia.exportEnvironment')
      : msg('insomnia.environments', { names: others.map(({ name }) => name).join(', ') }),
    'environments',
  )
}

/** Reads variables from an Insomnia or Postman environment, or from a plain object. */
async function variablesOfFile(content: string): Promise<Foreign> {
  const { parse } = await import('yaml')
  let document: Foreign = {}
  try {
    document = record(parse(content, { maxAliasCount: 0, logLevel: 'silent' }))
  } catch {
    // The file is refused below.
  }
  if (Object.keys(document).length === 0)
    throw refusal(msg('insomnia.environmentInvalid'), msg('insomnia.exportEnvironment'), 'environments')
  if (isInsomnia(document)) {
    const { base, others } = readInsomnia(document)
    return Object.assign({}, base, ...others.map(({ data }) => data)) as Foreign
  }
  if (!Array.isArray(document['values'])) return document
  const values = list(document['values']).map(record)
  return Object.fromEntries(
    values.flatMap(({ key, value, enabled }) => (enabled === false ? [] : [[text(key) ?? '', value]])),
  )
}

/** Environments can contain objects and lists. A whole list is inserted with commas between its elements. */
export function variablesIn(data: unknown, above = '', depth = 0): [path: string, value: string][] {
  return Object.entries(data as object).flatMap(([name, value]): [string, string][] => {
    const path = `${above}${name}`
    if (typeof value !== 'object' || value === null) return [[path, text(value) ?? '']]
    const inner = depth < MAX_DEPTH ? variablesIn(value, `${path}.`, depth + 1) : []
    const isPlainList = Array.isArray(value) && value.every((element) => typeof element !== 'object')
    return isPlainList ? [[path, value.join(',')], ...inner] : inner
  })
}
