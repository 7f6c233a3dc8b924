import type { EnvironmentChange, EnvironmentList } from '../../../shared/contract/environments.ts'
import type { CopiedEnvironments } from '../../../shared/contract/project.ts'
import { documentOf, parseEnvironments } from '../../../shared/environments/environment-schema.ts'
import {
  ENVIRONMENTS_FILE,
  type Environment,
  type ResolvedEnvironment,
} from '../../../shared/environments/environment.ts'
import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/project.ts'
import { isSame } from '../../../shared/plain-input.ts'
import { SerialQueue } from '../../../shared/serial-queue.ts'
import type { EnvironmentStore } from '../../api/environment-commands.ts'
import type { ApiParts, SecretName } from '../../api/parts.ts'
import { dataDirOf } from '../../config/sources.ts'
import { readRecord } from '../../project/folder-record.ts'
import type { EnvironmentSource } from './environments-file.ts'

interface Parts extends Pick<ApiParts, 'settings' | 'secrets'> {
  /** The real path of the open project; null if there is none. */
  folder: () => string | null
  /** Undefined for the default one. */
  dataDir: string | undefined
  changed?: () => void
}

const SETTING = 'environments'
/** Users of a console can name any secret, so they reach only those variables of the process that are meant for them. */
const VARIABLE_PREFIX = 'STAMPEDE_VAR_'

/** The environments of a project or of this machine. They are read for each use, because others can change them. */
export class Environments implements EnvironmentStore {
  readonly #parts: Parts
  readonly #changes = new SerialQueue()

  constructor(parts: Parts) {
    this.#parts = parts
  }

  /** Throws AppError `bad-input` if the file is broken. */
  async all(): Promise<Environment[]> {
    return (await this.#read()).environments
  }

  async list(): Promise<EnvironmentList> {
    const file = this.#parts.folder() === null ? null : ENVIRONMENTS_FILE
    try {
      const environments = await this.all()
      const setSecrets: EnvironmentList['setSecrets'] = {}
      for (const one of environments) setSecrets[one.name] = Object.keys(await this.#secretValues(one))
      return { environments, setSecrets, file, error: null }
    } catch (error) {
      if (!(error instanceof AppError)) throw error
      return { environments: [], setSecrets: {}, file, error: error.toJSON() }
    }
  }

  /** Throws AppError `not-found` and `bad-input`. */
  async resolve(name: string): Promise<ResolvedEnvironment> {
    const environment = named(await this.all(), name)
    return { ...environment, secretValues: await this.#secretValues(environment) }
  }

  /** In a project, a new variable such as a password becomes a secret, because the file is shared. */
  save({ environment: given, replaces, secretValues }: EnvironmentChange): Promise<void> {
    return this.#change(async (source) => {
      const former = source.environments.find((one) => one.name === replaces?.name)
      const { environment, secretValues: moved } =
        this.#parts.folder() === null
          ? { environment: given, secretValues: {} }
          : (await import('../../project/plain-secrets.ts')).withoutPlainSecrets(given, former)
      const { name, secrets = [] } = environment
      if (replaces !== undefined && !isSame(former, replaces))
        throw new AppError('conflict', msg('environment.changed', { name: replaces.name }))
      if (source.environments.some((one) => one !== former && one.name === name))
        throw new AppError('conflict', msg('environment.nameTaken', { name }))
      const values = Object.entries({ ...(former && (await this.#stored(former.name))), ...secretValues, ...moved })
      await this.#store(
        name,
        values.filter(([secret]) => secrets.includes(secret)),
      )
      const others = source.environments
      await source.write(
        former === undefined ? [...others, environment] : others.with(others.indexOf(former), environment),
      )
      if (former !== undefined && former.name !== name) await this.#store(former.name, [])
    })
  }

  delete(name: string): Promise<void> {
    return this.#change(async (source) => {
      const deleted = named(source.environments, name)
      await source.write(source.environments.filter((one) => one !== deleted))
      await this.#store(name, [])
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
    for (const own of await machine.all()) {
      const { environment, secretValues } = withoutPlainSecrets(own)
      const former = (await this.all()).find(({ name }) => name === own.name)
      if (former === undefined) {
        await this.save({ environment, secretValues: { ...(await machine.#stored(own.name)), ...secretValues } })
        result.copiedEnvironments.push(own.name)
      } else if (!isSame(former, environment)) result.keptEnvironments.push(own.name)
    }
    return result
  }

  async #change(change: (source: EnvironmentSource) => Promise<void>): Promise<void> {
    await this.#changes.run(async () => change(await this.#read()))
    this.#parts.changed?.()
  }

  async #read(): Promise<EnvironmentSource> {
    const [{ settings }, folder] = [this.#parts, this.#parts.folder()]
    if (folder !== null) return (await import('./environments-file.ts')).readEnvironmentsFile(folder)
    const text = await settings.setting(SETTING)
    return {
      environments: text === null ? [] : parseEnvironments(JSON.parse(text), SETTING),
      write: (changed) => settings.setSetting(SETTING, JSON.stringify(documentOf(changed))),
    }
  }

  /** A stored value comes first, because it belongs to this one environment. */
  async #secretValues({ name, secrets = [] }: Environment): Promise<Record<string, string>> {
    const stored = new Map(Object.entries(secrets.length === 0 ? {} : await this.#stored(name)))
    const values = secrets.map((one) => [one, stored.get(one) || process.env[VARIABLE_PREFIX + one] || ''] as const)
    return Object.fromEntries(values.filter(([, value]) => value !== ''))
  }

  async #stored(name: string): Promise<Record<string, string>> {
    const values: Record<string, string> = {}
    for (const key of this.#keysOf(name).toReversed())
      Object.assign(values, JSON.parse((await this.#parts.secrets.get(key)) ?? '{}'))
    return values
  }

  async #store(name: string, values: readonly [string, string][]): Promise<void> {
    const text = values.length === 0 ? null : JSON.stringify(Object.fromEntries(values))
    const { secrets } = this.#parts
    for (const [i, key] of this.#keysOf(name).entries()) {
      const value = i === 0 ? text : null
      if (value !== (await secrets.get(key))) await secrets.set(key, value)
    }
  }

  /** They include the folder, so that no project gets the secrets of another. All but the first are from before a move. */
  #keysOf(name: string): SecretName[] {
    const folder = this.#parts.folder()
    const scopes = folder === null ? [null] : readRecord(dataDirOf(this.#parts.dataDir), folder).secretScopes
    return scopes.map((scope): SecretName => `environment:${JSON.stringify([scope, name])}`)
  }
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
