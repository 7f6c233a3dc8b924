import { posix } from 'node:path'
import { parseEnv } from 'node:util'
import stripJsonComments from 'strip-json-comments'
import { isRecord } from '../../../../shared/records.ts'
import type { CollectionFiles } from '../reader.ts'
import { member, record, type Foreign } from '../../common/foreign.ts'
import type { ImportNotes } from '../../common/notes.ts'
import { IMPORT_LIMITS } from '../../../../shared/input-limits.ts'
import { parseJson } from '../../../../shared/json-text.ts'

/** The environments around an .http file. Of each kind of file, the nearest one in its folder or above counts. */

export interface EnvironmentValue {
  value: unknown
  isSecret: boolean
}

export interface HttpEnvironment {
  /** Also by their paths, such as `user.id`. */
  values: ReadonlyMap<string, EnvironmentValue>
  dotenv: ReadonlyMap<string, string>
  /** `Security.Auth` of JetBrains: OAuth clients by name. */
  clients: Foreign
  /** These apply to all requests. */
  headers: Foreign
  isInsecure: boolean
  follows: boolean
}

const MAX_FOLDERS_UP = 8
const MAX_DEPTH = 5
const DOTENV = /^\.env\.(?!local$|example$|sample$|template$|dist$)([\w-]+)$|^([\w-]+)\.env$/
const SCRIPTED_CONFIG = ['httpyac.config.js', 'httpyac.config.cjs', '.httpyac.js', '.httpyac.cjs']

export class EnvironmentFiles {
  readonly #files: CollectionFiles
  readonly #folders: string[]
  readonly #unread: string[] = []
  readonly #settings: Foreign
  readonly #httpyac: Foreign
  /** Later ones replace the values of earlier ones. */
  readonly #sources: { environments: Foreign; isSecret: boolean }[]

  constructor(files: CollectionFiles, folder: string) {
    this.#files = files
    this.#folders = Array.from({ length: MAX_FOLDERS_UP }, (_, up) => posix.join(folder, '../'.repeat(up)))
    this.#settings = this.#json('.vscode/settings.json')
    this.#httpyac = { ...this.#json('httpyac.config.json'), ...this.#json('.httpyac.json') }
    this.#sources = [
      { environments: record(this.#settings['rest-client.environmentVariables']), isSecret: false },
      { environments: record(this.#settings['httpyac.environmentVariables']), isSecret: false },
      { environments: record(this.#httpyac['environments']), isSecret: false },
      { environments: this.#json('http-client.env.json'), isSecret: false },
      { environments: this.#json('http-client.private.env.json'), isSecret: true },
      { environments: this.#json('http-client.env.json.user'), isSecret: true },
    ]
  }

  get names(): string[] {
    const named = this.#sources.flatMap(({ environments }) =>
      Object.keys(environments).filter((name) => !name.startsWith('$') && isRecord(environments[name])),
    )
    const entries = ['', 'env'].flatMap((below) => this.#files.list(pathIn(this.#folders[0]!, below)))
    const ofDotenv = entries.flatMap(({ name, isFolder }) => (isFolder ? [] : (DOTENV.exec(name)?.slice(1) ?? [])))
    const names = [...new Set([...named, ...ofDotenv.filter(Boolean)])]
    // An only environment is used without being chosen. That must not happen to a lone `.env.production`.
    return named.length === 0 && names.length === 1 ? [...names, 'default'] : names
  }

  chosen(name: string | undefined, notes: ImportNotes): HttpEnvironment {
    const values = new Map<string, EnvironmentValue>()
    const shared = new Map<string, EnvironmentValue>()
    let clients: Foreign = {}
    let isInsecure = member(this.#httpyac['request'], 'rejectUnauthorized') === false
    for (const key of ['$shared', name ?? '$default'])
      for (const { environments, isSecret } of this.#sources) {
        const { Security, SSLConfiguration, ...own } = record(member(environments, key))
        for (const [path, value] of Object.entries(own).flatMap(([one, all]) => pathsOf(one, all)))
          values.set(path, { value, isSecret })
        if (key === '$shared') for (const [path, value] of values) shared.set(`$shared ${path}`, value)
        clients = withClients(clients, record(member(Security, 'Auth')))
        isInsecure ||= member(SSLConfiguration, 'verifyHostCertificate') === false
        if (member(SSLConfiguration, 'clientCertificate') !== undefined) notes.skip('SSLConfiguration', 'certificate')
      }
    this.#noteUnused(notes)
    const headers = [this.#settings['rest-client.defaultHeaders'], this.#httpyac['defaultHeaders']].map(record)
    const redirects = [this.#settings['rest-client.followredirect'], member(this.#httpyac['request'], 'followRedirect')]
    return {
      values: new Map([...values, ...shared]),
      dotenv: this.#dotenv(name),
      clients,
      headers: { ...headers[0], ...headers[1] },
      isInsecure: isInsecure || String(values.get('request_rejectUnauthorized')?.value) === 'false',
      follows: !redirects.includes(false),
    }
  }

  #noteUnused(notes: ImportNotes): void {
    for (const path of this.#unread) notes.skip(path, 'not-understood')
    for (const file of SCRIPTED_CONFIG) if (this.#nearest(file) !== null) notes.skip(file, 'code')
    const ofSettings = Object.keys(this.#settings).filter((key) =>
      /^rest-client\.(?:certificates|timeout|formParam|rememberCookies)/.test(key),
    )
    const ofRequest = Object.keys(record(this.#httpyac['request']))
    const ofHttpyac = [
      ...Object.keys(this.#httpyac).filter((key) => !/^(?:environments|defaultHeaders|request|log|\$.*)$/.test(key)),
      ...ofRequest.filter((key) => !/^(?:rejectUnauthorized|followRedirect)$/.test(key)),
    ]
    for (const key of [...ofSettings, ...ofHttpyac.map((one) => `httpyac: ${one}`)]) notes.skip(key, 'unread-setting')
  }

  #dotenv(name: string | undefined): Map<string, string> {
    const names = ['.env', '.env.local', ...(name === undefined ? [] : [`${name}.env`, `.env.${name}`])]
    const texts = names.map((file) => this.#nearest(file) ?? '')
    return new Map(texts.flatMap((text) => Object.entries(parseEnv(text) as Record<string, string>)))
  }

  /** httpyac also looks into the folder `env`. */
  #nearest(name: string): string | null {
    for (const folder of this.#folders) {
      const text = this.#files.text(pathIn(folder, name)) ?? this.#files.text(pathIn(folder, `env/${name}`))
      if (text !== null) return text
    }
    return null
  }

  #json(name: string): Foreign {
    try {
      return record(
        parseJson(stripJsonComments(this.#nearest(name)?.trim() || '{}', { trailingCommas: true }), IMPORT_LIMITS),
      )
    } catch {
      this.#unread.push(name)
      return {}
    }
  }
}

/** A path as `CollectionFiles` takes it. */
export function pathIn(folder: string, written: string): string {
  const path = written.replaceAll('\\', '/')
  return posix.isAbsolute(path) ? path : posix.join(folder, path).replace(/^\.(?:\/|$)|\/$/g, '')
}

/** The private file usually adds only the secret to a client. */
function withClients(known: Foreign, more: Foreign): Foreign {
  const merged = Object.entries(more).map(([id, one]) => [id, { ...record(member(known, id)), ...record(one) }])
  return { ...known, ...(Object.fromEntries(merged) as Foreign) }
}

/** An object with `provider` stands for a secret that only Visual Studio can fetch, and so has no value. */
function pathsOf(name: string, value: unknown, depth = 0): [path: string, value: unknown][] {
  if (/^(?:AspnetUserSecrets|AzureKeyVault|Encrypted)$/.test(String(member(value, 'provider')))) return []
  const members = depth < MAX_DEPTH && typeof value === 'object' && value !== null ? Object.entries(value) : []
  const inner = members.flatMap(([key, one]) =>
    pathsOf(Array.isArray(value) ? `${name}[${key}]` : `${name}.${key}`, one, depth + 1),
  )
  return [[name, value], ...inner]
}
