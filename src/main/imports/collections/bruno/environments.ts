import { resolveEnvironmentInheritance } from '@usebruno/common/utils'
import lang from '@usebruno/lang'
import { PROCESS_ENV } from '../../../../shared/task/bruno-plan.ts'
import type { ImportNotes } from '../../common/notes.ts'
import type { CollectionFiles, CollectionVariable, ReadOptions } from '../reader.ts'
import type { Environment, Format } from './model.ts'
import { parsedOrRefused } from './tree.ts'
import { YAML_FORMAT } from './yaml-format.ts'

/** The environments of a collection or of its workspace, and the variables of the machine that it names. */

const MAX_FOLDERS_UP = 4
const OF_PROCESS = /\{\{process\.env\.([^{}\s]+)\}\}|\bgetProcessEnv\(\s*\\?["'`]([^"'`$\\\s]+)/g

export class EnvironmentFolder {
  readonly names: string[]
  readonly #files: CollectionFiles
  readonly #folder: string
  readonly #format: Format

  constructor(files: CollectionFiles, folder: string, format: Format) {
    this.#files = files
    this.#folder = folder
    this.#format = format
    this.names = files
      .list(folder)
      .flatMap(({ name, isFolder }) =>
        !isFolder && name.endsWith(format.ending) ? name.slice(0, -format.ending.length) : [],
      )
  }

  /** With those that it inherits. A secret has no value in its file. */
  variablesOf(name: string | undefined, notes: ImportNotes): CollectionVariable[] {
    if (name === undefined || !this.names.includes(name)) return []
    const targetEnvironment = this.#read(name)
    const environments = targetEnvironment.extends ? this.names.map((one) => this.#read(one)) : []
    const resolved = resolveEnvironmentInheritance({ environments, targetEnvironment, merge: true } as never)
    const { variables, missingInheritedEnvironmentName: missing } = resolved as unknown as Environment &
      Record<string, unknown>
    if (typeof missing === 'string')
      notes.skip(`${name}: extends ${missing}`, 'unreadable', { why: 'there is no such file' })
    return variables
      .filter(({ enabled }) => enabled)
      .toReversed()
      .toSorted((a, b) => Number(b.secret) - Number(a.secret))
      .map(({ name: key, value, secret }) => ({ key, value, ...(secret && { type: 'secret' }) }))
  }

  #read(name: string): Environment {
    const path = `${this.#folder}/${name}${this.#format.ending}`
    const written = this.#files.text(path) ?? ''
    return { name, ...parsedOrRefused(path, () => this.#format.environment(written)) }
  }
}

/** The global environments, if the collection lies in a workspace. */
export function workspaceEnvironments(files: CollectionFiles): EnvironmentFolder | undefined {
  const above = Array.from({ length: MAX_FOLDERS_UP }, (_, i) => '../'.repeat(i + 1))
  const folder = above.find((one) => files.list(one).some(({ name }) => name === 'workspace.yml'))
  return folder === undefined ? undefined : new EnvironmentFolder(files, `${folder}environments`, YAML_FORMAT)
}

/**
 * Only those that `text` names are taken from `.env`. In a saved task, one without a value gets that of the machine when
 * the run starts.
 */
export function processVariables(
  text: string,
  files: CollectionFiles,
  { given, machine }: Pick<ReadOptions, 'given' | 'machine'>,
): CollectionVariable[] {
  const named = [...text.matchAll(OF_PROCESS)].map(([, inText, inScript]) => (inText ?? inScript)!)
  const isAny = /\bgetProcessEnv\((?!\s*\\?["'])/.test(text)
  const ofFile = new Map(
    named.length === 0 && !isAny ? [] : Object.entries(lang.dotenvToJson(files.text('.env') ?? '')),
  )
  return [...new Set([...named, ...(isAny ? [...ofFile.keys(), ...given.keys()] : [])])].map((name) => {
    const own = given.get(name) ?? ofFile.get(name)
    const value = own ?? machine?.(name) ?? ''
    return { key: PROCESS_ENV + name, value, type: 'secret', isOfMachine: own === undefined && value !== '' }
  })
}
