import { msg } from '../../../shared/messages/en/imports.ts'
import { isSecretVariable } from '../../../shared/task/secret-names.ts'
import { list, record, text, type Foreign } from '../common/foreign.ts'
import { refusal, type ImportOptions } from '../common/notes.ts'
import { DeclaredVariables } from '../postman/declared.ts'
import { isInsomnia, readInsomnia, type InsomniaFile } from './tree.ts'
import { IMPORT_LIMITS } from '../../../shared/input-limits.ts'

/** Variables by their path: `api.url`, `users.0`. */
export type Variables = ReadonlyMap<string, string>

export interface ChosenEnvironment {
  variables: Variables
  /** As scripts see them. Without a chosen environment, `base` has all of them. */
  base: Foreign
  chosen: Foreign | null
  name: string | undefined
  /** Names of the environments that were ignored. Only set if the user has not chosen one. */
  unused: readonly string[]
}

const MAX_DEPTH = 20

/**
 * Merges the variables of the base environment, the chosen environment and other files. Of several environments, none
 * is used until the user chooses, because it may be that of production.
 */
export async function chosenEnvironment(
  { base, others }: InsomniaFile,
  { environment, environments = [] }: Pick<ImportOptions, 'environment' | 'environments'>,
): Promise<ChosenEnvironment> {
  const only = others.length === 1 ? others[0]!.data : null
  const chosen = environment === undefined ? only : namedEnvironment(environment, others)
  const files = await Promise.all(environments.toReversed().map(variablesOfFile))
  const variables = new Map([base, chosen ?? {}].flatMap((data) => variablesIn(data)))
  for (const [path, value] of files.flatMap((data) => variablesIn(data))) variables.set(path, value)
  const merged = (...layers: Foreign[]): Foreign => Object.fromEntries(layers.flatMap((one) => Object.entries(one)))
  return {
    variables,
    base: chosen === null ? merged(base, ...files) : base,
    name: others.find(({ data }) => data === chosen)?.name,
    chosen: chosen && merged(chosen, ...files),
    unused: environment === undefined && others.length > 1 ? others.map(({ name }) => name) : [],
  }
}

/**
 * The variables as those of a Postman collection: the base environment is the collection's. Scripts read objects, and
 * requests the paths within them.
 * @param further those that only templates know, such as the variables of folders.
 */
export function declaredVariables(
  { variables, base, chosen, name: environmentName }: ChosenEnvironment,
  further: Variables,
): DeclaredVariables {
  const declared = new DeclaredVariables()
  declared.environmentName = environmentName
  const paths = (all: Iterable<readonly [string, string]>): object[] => [...all].map(([key, value]) => ({ key, value }))
  const entriesOf = (data: Foreign): object[] => [
    ...Object.entries(data).map(([key, value]) => {
      const isSecret = variablesIn({ [key]: value }).some(([path]) => isSecretVariable(path))
      return { key, value: value ?? '', ...(isSecret && { type: 'secret' }) }
    }),
    ...paths(
      variablesIn(data).map(([path, value]) => [
        path,
        data === base && chosen ? value : (variables.get(path) ?? value),
      ]),
    ),
  ]
  declared.add('environment', entriesOf(chosen ?? base))
  if (chosen !== null) declared.add('collection', entriesOf(base))
  // A path with a template stands for the text that it was translated to.
  for (const [name, value] of further)
    for (const scope of Object.values(declared.scopes))
      if (value.includes('{{') && scope.has(name)) scope.set(name, { ...scope.get(name)!, text: value, value })
  declared.add(chosen === null ? 'environment' : 'collection', paths(further))
  return declared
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
  const { parseYaml } = await import('../../../shared/task-text/yaml-document.ts')
  const parsed = parseYaml(content, IMPORT_LIMITS, { logLevel: 'silent', path: 'environments' })
  let document: Foreign = {}
  try {
    document = record(parsed.document.toJS({ maxAliasCount: 0 }))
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
