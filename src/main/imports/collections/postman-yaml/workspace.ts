import { posix } from 'node:path'
import { msg } from '../../../../shared/messages/en/imports.ts'
import { list, record, text, type Foreign } from '../../common/foreign.ts'
import { refusal } from '../../common/notes.ts'
import type { CollectionFiles, CollectionVariable, OpenedCollection } from '../reader.ts'
import { postmanDocument, requiredDocument } from './documents.ts'

/** What belongs to all collections of a repository: the environments and the globals in its folder `postman`. */

export interface Workspace {
  /** Postman's working folder. Undefined for a collection that lies outside of a workspace. */
  top: string | undefined
  /** Paths by the names of the environments. */
  environments: Map<string, string>
  globals: string[]
}

const ENDINGS = {
  environments: /\.(?:environment\.(?:ya?ml|json)|postman_environment\.json)$/i,
  globals: /\.(?:globals\.(?:ya?ml|json)|postman_globals\.json)$/i,
}
const MAX_LEVELS = 12

export function workspaceOf({ files, name }: OpenedCollection): Workspace {
  const isUsual = files.list('../../collections').some((one) => one.name === name)
  const top = isUsual ? '../../..' : registeringFolder(files, name)
  if (top === undefined) return { top, environments: new Map(), globals: [] }
  const pathsOf = (kind: keyof typeof ENDINGS): string[] => {
    const folder = isUsual ? `../../${kind}` : posix.join(top, 'postman', kind)
    const paths = [...files.list(folder).map((one) => `${folder}/${one.name}`), ...registered(files, top, kind)]
    const once = new Map(paths.map((path) => [posix.basename(path), path]))
    return [...once.values()].filter((path) => ENDINGS[kind].test(path) && files.text(path) !== null)
  }
  const environments = new Map<string, string>()
  for (const path of pathsOf('environments')) {
    const stem = posix.basename(path).replace(ENDINGS.environments, '')
    const names = [text(record(postmanDocument(files.text(path)!))['name']) || stem, stem, posix.basename(path)]
    environments.set(names.find((one) => !environments.has(one)) ?? path, path)
  }
  return { top, environments, globals: pathsOf('globals') }
}

/** The nearest folder whose manifest names a collection outside of `postman`. */
function registeringFolder(files: CollectionFiles, name: string): string | undefined {
  const folders = Array.from({ length: MAX_LEVELS }, (_, i) => '../'.repeat(i + 1))
  return folders.find((one) => registered(files, one, 'collections').some((path) => posix.basename(path) === name))
}

/** The paths in `.postman/resources.yaml`, which are relative to its folder. */
function registered(files: CollectionFiles, top: string, kind: string): string[] {
  const manifest = record(postmanDocument(files.text(posix.join(top, '.postman/resources.yaml')) ?? ''))
  const local = list(record(manifest['localResources'])[kind]).flatMap((one) => text(one) ?? [])
  const synced = Object.keys(record(record(manifest['cloudResources'])[kind]))
  return [...local, ...synced].map((path) => posix.join(top, '.postman', path))
}

/** Throws AppError `bad-input`. */
export function variablesAt(files: CollectionFiles, path: string): CollectionVariable[] {
  return valuesIn(requiredDocument(files.text(path) ?? '', path), path)
}

/** Converts an environment or the globals to the JSON that Postman exports. Throws AppError `bad-input`. */
export function exportedVariables(content: string, path: string): string {
  const document = requiredDocument(content.replace(/\r\n?/g, '\n'), path)
  const scope = ENDINGS.globals.test(path) ? 'globals' : 'environment'
  return JSON.stringify({ name: document['name'], values: valuesIn(document, path), _postman_variable_scope: scope })
}

/** Of two with one name, Postman takes the last. A secret from its vault has no value here. */
function valuesIn({ values = [] }: Foreign, path: string): CollectionVariable[] {
  if (values !== null && !Array.isArray(values))
    throw refusal(msg('collection.unreadable', { path, reason: 'its values are no list' }), msg('collection.mendFile'))
  return list(values)
    .map(record)
    .map(({ key, value, disabled, enabled, secret, type }) => ({
      key: text(key) ?? '',
      value: text(value) ?? '',
      enabled: typeof disabled === 'boolean' ? !disabled : enabled !== false,
      ...((secret === true || type === 'secret') && { type: 'secret' }),
    }))
    .toReversed()
}
