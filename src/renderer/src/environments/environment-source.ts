import { shallowRef } from 'vue'
import type { EnvironmentChange, EnvironmentList } from '../../../shared/contract/environments.ts'
import type { Environment } from '../../../shared/environments/environment.ts'
import { asAppError, AppError } from '../../../shared/errors.ts'
import { isSame } from '../../../shared/plain-input.ts'
import { mergeValues } from '../stores/documents/merge.ts'
import type { Base, DocumentSource, Resolved, Saved, Stored } from '../stores/documents/source.ts'
import type { useEnvironments } from '../stores/environments.ts'
import {
  changeOf,
  formOf,
  formProblems,
  withoutSecrets,
  withRenamedUses,
  withSecrets,
  type EnvironmentFields,
} from './environment-form.ts'

type Store = Pick<ReturnType<typeof useEnvironments>, 'list' | 'load' | 'save'>
type Version = Required<Pick<EnvironmentChange, 'replaces' | 'replacesSecrets'>>

/** Names the drafts of an environment; `name` is empty for a new one. */
export function environmentKey({ folder }: EnvironmentList, name: string): string {
  return `environment.${JSON.stringify([folder, name])}`
}

/** An environment as a document. It is saved only on request, because runs would go to a half-typed address. */
export class EnvironmentSource implements DocumentSource<EnvironmentFields> {
  readonly saveAfterMs = null
  readonly #store: Store
  readonly #name = shallowRef('')
  /** By a random name, because a variable can be a password, and drafts have the version. */
  readonly #versions = new Map<string, Version>()
  /** The list in which the environment was last found. */
  #list: EnvironmentList

  constructor(store: Store, name: string, list: EnvironmentList) {
    this.#store = store
    this.#name.value = name
    this.#list = list
  }

  /** The name under which it is stored; empty for a new one. It is reactive. */
  get name(): string {
    return this.#name.value
  }

  get otherNames(): string[] {
    return this.#store.list.environments.map(({ name }) => name).filter((name) => name !== this.name)
  }

  /** As it was last found. */
  stored(): Stored<EnvironmentFields> | null {
    const replaces = this.#list.environments.find(({ name }) => name === this.name)
    if (replaces === undefined) return null
    const found = { replaces, replacesSecrets: this.#list.secretIds[this.name] ?? {} }
    const version = this.#versions.entries().find(([, one]) => isSame(one, found))?.[0] ?? String(Math.random())
    this.#versions.set(version, found)
    return { value: formOf(replaces, found.replacesSecrets), version }
  }

  key = (): string => environmentKey(this.#list, this.name)
  isComplete = (form: EnvironmentFields): boolean => formProblems(form, this.otherNames).length === 0
  withSecrets = withSecrets
  withoutSecrets = (form: EnvironmentFields): EnvironmentFields =>
    withoutSecrets(form, this.stored()?.value ?? formOf({ name: '' }))

  /** A typed value of a secret overlaps with a new one of the store. */
  merge = (base: EnvironmentFields, mine: EnvironmentFields, theirs: EnvironmentFields): EnvironmentFields | null => {
    const idIn = ({ secrets }: EnvironmentFields, name: string) => secrets.find((one) => one.name === name)?.id
    const overlaps = mine.secrets.some(({ name, value }) => value !== '' && idIn(base, name) !== idIn(theirs, name))
    return overlaps ? null : mergeValues(base, mine, theirs)
  }

  /** Throws the error of a broken file. */
  read = async (): Promise<Stored<EnvironmentFields> | null> => {
    await this.#store.load()
    const { list } = this.#store
    if (list.folder !== this.#list.folder) return null
    if (list.error !== null) throw AppError.from(list.error)
    const now = list.environments.find(({ name }) => name === this.name) ?? renamedIn(list, this.#list, this.name)
    return now === undefined ? null : this.#find(list, now.name)
  }

  write = async (form: EnvironmentFields, base: Base<EnvironmentFields>): Promise<Saved<EnvironmentFields>> => {
    const stored = await this.#save(withRenamedUses(form, base.value), base.version)
    // What was typed meanwhile stays.
    return { ...stored, amend: (now) => mergeValues(form, now, stored.value) ?? now }
  }

  /** The copy is another environment, which has the values of its secrets. */
  resolve = async (
    keep: 'mine' | 'theirs',
    mine: EnvironmentFields,
    theirs: Stored<EnvironmentFields> | null,
  ): Promise<Resolved<EnvironmentFields>> => {
    if (theirs === null) return { ...(await this.#bringBack(mine)), copies: [] }
    const copy = keep === 'mine' ? theirs.value : mine
    const name = copyName(copy.name.trim(), [...this.otherNames, this.name, mine.name.trim()])
    await this.#store.save(changeOf({ ...copy, name }))
    return { ...(keep === 'mine' ? await this.#save(mine, theirs.version) : theirs), copies: [name] }
  }

  /** The values of its secrets may have been deleted with it. */
  async #bringBack(form: EnvironmentFields): Promise<Stored<EnvironmentFields>> {
    try {
      return await this.#save(form, null)
    } catch (error) {
      if (asAppError(error).problems[0]?.messages?.message?.key !== 'environment.valueGone') throw error
      return this.#save({ ...form, secrets: form.secrets.map(({ name, value }) => ({ name, value })) }, null)
    }
  }

  async #save(form: EnvironmentFields, version: string | null): Promise<Stored<EnvironmentFields>> {
    const change = { ...changeOf(form), ...this.#versions.get(version ?? '') }
    return this.#find(await this.#store.save(change), change.environment.name)
  }

  #find(list: EnvironmentList, name: string): Stored<EnvironmentFields> {
    this.#list = list
    this.#name.value = name
    return this.stored()!
  }
}

/** The only new environment that has the fields, the target or a stored secret of the one that is gone. */
function renamedIn(now: EnvironmentList, before: EnvironmentList, name: string): Environment | undefined {
  const gone = before.environments.find((one) => one.name === name)
  const ids = Object.values(before.secretIds[name] ?? {})
  const alike = now.environments.filter(
    (one) =>
      !before.environments.some((other) => other.name === one.name) &&
      (isSame({ ...one, name }, gone) ||
        (one.target !== undefined && one.target === gone?.target) ||
        Object.values(now.secretIds[one.name] ?? {}).some((id) => ids.includes(id))),
  )
  return alike.length === 1 ? alike[0] : undefined
}

function copyName(name: string, taken: readonly string[]): string {
  for (let count = 1; ; count++) {
    const copy = `${name.slice(0, 80)} (conflict${count === 1 ? '' : ` ${count}`})`
    if (!taken.includes(copy)) return copy
  }
}
