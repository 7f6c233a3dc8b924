import type { EnvironmentChange, EnvironmentList } from '../../../shared/contract/environments.ts'
import type { CopiedEnvironments } from '../../../shared/contract/project.ts'
import { documentOf, parseEnvironments } from '../../../shared/environments/environment-schema.ts'
import {
  ENVIRONMENTS_FILE,
  type Environment,
  type ResolvedEnvironment,
} from '../../../shared/environments/environment.ts'
import { AppError, inputError, problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/project.ts'
import { isSame } from '../../../shared/plain-input.ts'
import { SerialQueue } from '../../../shared/serial-queue.ts'
import type { EnvironmentStore } from '../../api/environment-commands.ts'
import type { ApiParts } from '../../api/parts.ts'
import { dataDirOf } from '../../config/sources.ts'
import { readRecord } from '../../project/folder-record.ts'
import { EnvironmentSecrets, newValue, type KeptValue, type KeptValues } from './environment-secrets.ts'
import type { EnvironmentSource } from './environments-file.ts'

interface Parts extends Pick<ApiParts, 'settings' | 'secrets'> {
  /** The real path of the open project; null if there is none. */
  folder: () => string | null
  /** Undefined for the default one. */
  dataDir: string | undefined
  changed?: () => void
}

export const ENVIRONMENTS_SETTING = 'environments'
/** How many values are remembered. */
const MAX_REMEMBERED = 1000
/** Users of a console can name any secret, so they reach only those variables of the process that are meant for them. */
const VARIABLE_PREFIX = 'STAMPEDE_VAR_'

/** The environments of a project or of this machine. They are read for each use, because others can change them. */
export class Environments implements EnvironmentStore {
  readonly #parts: Parts
  readonly #changes = new SerialQueue()
  /** The values that were seen, for Undo. They are only in memory, so that a replaced one leaves the disk at once. */
  #remembered: (KeptValue & { folder: string | null; environment: string })[] = []

  constructor(parts: Parts) {
    this.#parts = parts
  }

  /** Throws AppError `bad-input` if the file is broken. */
  async all(): Promise<Environment[]> {
    return (await this.#read()).environments
  }

  list(): Promise<EnvironmentList> {
    const folder = this.#parts.folder()
    const file = folder === null ? null : ENVIRONMENTS_FILE
    const list: EnvironmentList = { environments: [], setSecrets: {}, secretIds: {}, folder, file, error: null }
    return this.#changes.run(async () => {
      try {
        const { environments, secrets, values } = await this.#readWithSecrets()
        // If this fails, the values are still found, and the next change reports the cause.
        await secrets.write(environments, values).catch(() => undefined)
        for (const [name, own] of values) this.#remember(folder, name, name, [...own.values()])
        for (const one of environments) {
          list.setSecrets[one.name] = Object.keys(secretValuesOf(one, values.get(one.name)))
          list.secretIds[one.name] = idsOf(one, values.get(one.name))
        }
        return { ...list, environments }
      } catch (error) {
        if (!(error instanceof AppError)) throw error
        return { ...list, error: error.toJSON() }
      }
    })
  }

  /** Throws AppError `not-found` and `bad-input`. */
  resolve(name: string): Promise<ResolvedEnvironment> {
    return this.#changes.run(async () => {
      const folder = this.#parts.folder()
      const { environments } = await this.#read(folder)
      const environment = named(environments, name)
      // Only secrets need the data folder, which a pipeline may lack.
      const values = environment.secrets?.length ? await this.#secretsOf(folder).read(environments) : undefined
      return { ...environment, secretValues: secretValuesOf(environment, values?.get(name)) }
    })
  }

  /** In a project, a new variable such as a password becomes a secret, because the file is shared. */
  save(change: EnvironmentChange): Promise<void> {
    const { replaces, replacesSecrets } = change
    return this.#change(async ({ environments, write, secrets, values, folder }) => {
      const former = environments.find((one) => one.name === replaces?.name)
      const before: KeptValues = values.get(former?.name ?? '') ?? new Map()
      const { environment, secretValues: moved } =
        folder === null
          ? { environment: change.environment, secretValues: {} }
          : (await import('../../project/plain-secrets.ts')).withoutPlainSecrets(change.environment, former)
      const { name } = environment
      const hasOtherSecrets = replacesSecrets !== undefined && !isSame(replacesSecrets, idsOf(former, before))
      if (replaces !== undefined && (!isSame(former, replaces) || hasOtherSecrets))
        throw new AppError('conflict', msg('environment.changed', { name: replaces.name }))
      if (environments.some((one) => one !== former && one.name === name))
        throw new AppError('conflict', msg('environment.nameTaken', { name }))
      const known = [
        ...values.values().flatMap((one) => one.values()),
        ...this.#remembered.filter((one) => one.folder === folder),
      ]
      const after = valuesAfter(
        { ...change, environment, secretValues: { ...change.secretValues, ...moved } },
        before,
        known,
      )
      const all = former ? environments.with(environments.indexOf(former), environment) : [...environments, environment]
      // A value that is taken out of the file is stored first, so that a crash cannot lose it.
      if (Object.keys(moved).length > 0) await secrets.set(name, new Map([...after, ...before]))
      await write(all)
      this.#remember(folder, former?.name ?? name, name, [...before.values()])
      await secrets.set(name, after)
      if (former !== undefined && former.name !== name) {
        await secrets.set(former.name, new Map())
        values.delete(former.name)
      }
      await secrets.write(all, values.set(name, after))
    })
  }

  delete(name: string): Promise<void> {
    return this.#change(async ({ environments, write, secrets, values, folder }) => {
      const deleted = named(environments, name)
      const others = environments.filter((one) => one !== deleted)
      await write(others)
      await secrets.write(others, values.set(name, new Map()))
      await secrets.set(name, new Map())
      this.#remembered = this.#remembered.filter((one) => one.folder !== folder || one.environment !== name)
    })
  }

  async importPostman(text: string): Promise<string> {
    const { importEnvironment } = await import('../../imports/postman/import-environment.ts')
    const change = importEnvironment(text, await this.all())
    await this.save(change)
    return change.environment.name
  }

  /** The machine keeps its own, because other stored tasks may use them. */
  async copyToFolder(): Promise<CopiedEnvironments> {
    const { withoutPlainSecrets } = await import('../../project/plain-secrets.ts')
    const machine = new Environments({ ...this.#parts, folder: () => null })
    const result: CopiedEnvironments = { copiedEnvironments: [], keptEnvironments: [] }
    const { environments, values } = await machine.#readWithSecrets()
    for (const own of environments) {
      const { environment, secretValues } = withoutPlainSecrets(own)
      const former = (await this.all()).find(({ name }) => name === own.name)
      if (former === undefined) {
        const stored = [...(values.get(own.name) ?? [])].map(([name, { value }]) => [name, value] as const)
        await this.save({ environment, secretValues: { ...Object.fromEntries(stored), ...secretValues } })
        result.copiedEnvironments.push(own.name)
      } else if (!isSame(former, environment)) result.keptEnvironments.push(own.name)
    }
    return result
  }

  async #change(change: (stored: Stored) => Promise<void>): Promise<void> {
    await this.#changes.run(async () => change(await this.#readWithSecrets()))
    this.#parts.changed?.()
  }

  async #read(folder = this.#parts.folder()): Promise<EnvironmentSource> {
    const { settings } = this.#parts
    if (folder !== null) return (await import('./environments-file.ts')).readEnvironmentsFile(folder)
    const text = await settings.setting(ENVIRONMENTS_SETTING)
    return {
      environments: text === null ? [] : parseEnvironments(JSON.parse(text), ENVIRONMENTS_SETTING),
      async write(changed) {
        if ((await settings.setting(ENVIRONMENTS_SETTING)) !== text)
          throw new AppError('conflict', msg('environment.changedMeanwhile'))
        await settings.setSetting(ENVIRONMENTS_SETTING, JSON.stringify(documentOf(changed)))
      },
    }
  }

  async #readWithSecrets(): Promise<Stored> {
    const folder = this.#parts.folder()
    const source = await this.#read(folder)
    const secrets = this.#secretsOf(folder)
    return { ...source, folder, secrets, values: await secrets.read(source.environments) }
  }

  #secretsOf(folder: string | null): EnvironmentSecrets {
    const scopes = folder === null ? [null] : readRecord(dataDirOf(this.#parts.dataDir), folder).secretScopes
    return new EnvironmentSecrets(this.#parts.secrets, scopes)
  }

  /** @param from the former name of the environment. */
  #remember(folder: string | null, from: string, environment: string, values: readonly KeptValue[]): void {
    const earlier = this.#remembered
      .filter((one) => !values.some(({ id }) => id === one.id))
      .map((one) => (one.folder === folder && one.environment === from ? { ...one, environment } : one))
    this.#remembered = [...earlier, ...values.map((one) => ({ ...one, folder, environment }))].slice(-MAX_REMEMBERED)
  }
}

interface Stored extends EnvironmentSource {
  folder: string | null
  secrets: EnvironmentSecrets
  values: Map<string, KeptValues>
}

/** Throws AppError `bad-input` for an id that none of the `known` values has. */
function valuesAfter(
  { environment: { secrets = [] }, secretIds, secretValues = {} }: EnvironmentChange,
  before: KeptValues,
  known: readonly KeptValue[],
): KeptValues {
  const [typed, ids] = [new Map(Object.entries(secretValues)), new Map(Object.entries(secretIds ?? {}))]
  const valueOf = (name: string, index: number): KeptValue | undefined => {
    const [value, own] = [typed.get(name), before.get(name)]
    if (value !== undefined) return value === own?.value ? own : newValue(value)
    if (secretIds === undefined) return own
    const found = known.find(({ id }) => id === ids.get(name))
    if (found !== undefined || !ids.has(name)) return found
    throw inputError([problem(`environment.secrets[${index}]`, msg('environment.valueGone', { name }), '')])
  }
  return new Map(
    secrets.flatMap((name, index) => {
      const kept = valueOf(name, index)
      return kept === undefined || kept.value === '' ? [] : [[name, kept] as const]
    }),
  )
}

function idsOf(environment: Environment | undefined, values: KeptValues | undefined): Record<string, string> {
  const ids = (environment?.secrets ?? []).map((name) => [name, values?.get(name)?.id ?? ''] as const)
  return Object.fromEntries(ids.filter(([, id]) => id !== ''))
}

/** A stored value comes first, because it belongs to this one environment. */
function secretValuesOf({ secrets = [] }: Environment, stored: KeptValues | undefined): Record<string, string> {
  const values = secrets.map(
    (one) => [one, stored?.get(one)?.value || process.env[VARIABLE_PREFIX + one] || ''] as const,
  )
  return Object.fromEntries(values.filter(([, value]) => value !== ''))
}

function named(environments: readonly Environment[], name: string): Environment {
  const found = environments.find((one) => one.name === name)
  if (found !== undefined) return found
  const names = environments.map((one) => one.name).join(', ')
  throw new AppError('not-found', msg('environment.unknown', { name }), {
    hint:
      names === '' ? msg('environment.create', { file: ENVIRONMENTS_FILE }) : msg('environment.useOneOf', { names }),
  })
}
