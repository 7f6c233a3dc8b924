import { shallowRef, type ShallowRef } from 'vue'
import type { Settings, SettingsChange } from '../../../shared/contract/contract.ts'
import { DEFAULT_SETTINGS } from '../../../shared/contract/default-settings.ts'
import type { Bridge } from '../../../shared/contract/rpc.ts'
import { AppError } from '../../../shared/errors.ts'
import { isRecord } from '../../../shared/records.ts'
import { EditedDocument } from './documents/document.ts'
import { isEqual } from './documents/merge.ts'
import type { DocumentSource, Stored } from './documents/source.ts'

/** The settings as a document. */

/** By path, such as `theme` or `limits.maxRate`. */
export type SettingFields = Record<string, unknown>

export interface SettingsValue {
  fields: SettingFields
  /** Texts that the user has not confirmed, or that were refused. They are only a draft, and never in force. */
  typed: Record<string, string>
}

/** Secrets, and what the store only reports. */
const NOT_EDITED = /^(?:given\.|cluster\.(?:password|secret|has[A-Z]|keptIn))/

export function fieldsOf(settings: Settings | SettingsChange): SettingFields {
  const fields = Object.entries(settings).flatMap(([name, value]: [string, unknown]): [string, unknown][] =>
    isRecord(value) ? Object.entries(value).map(([part, one]) => [`${name}.${part}`, one]) : [[name, value]],
  )
  return Object.fromEntries(fields.filter(([path]) => !NOT_EDITED.test(path)))
}

export function withFields<T extends object>(settings: T, fields: SettingFields): T {
  const changed = { ...settings } as Record<string, unknown>
  for (const [path, value] of Object.entries(fields)) {
    const [name = '', part] = path.split('.')
    changed[name] = part === undefined ? value : { ...(changed[name] as object), [part]: value }
  }
  return changed as T
}

/** `saved` has the settings as the store last returned them. */
export function openSettings(bridge: Bridge): { edited: EditedDocument<SettingsValue>; saved: ShallowRef<Settings> } {
  const saved = shallowRef(DEFAULT_SETTINGS)
  const take = (settings: Settings): Stored<SettingsValue> => {
    saved.value = settings
    const fields = fieldsOf(settings)
    return { value: { fields, typed: {} }, version: JSON.stringify(fields) }
  }
  const read = async (): Promise<Stored<SettingsValue>> => take(await bridge.invoke('settings.get', {}))
  const source: DocumentSource<SettingsValue> = {
    key: () => 'settings',
    saveAfterMs: null,
    read,
    merge,
    async write(sent, { value, version }) {
      const changes = changedFields(value.fields, sent.fields)
      if (Object.keys(changes).length === 0)
        return { value, version: version!, written: value, amend: (now) => merge(sent, now, value) }
      // A list is written as a whole, so it needs what another window has added.
      if ((await read()).version !== version) throw new AppError('conflict', 'The settings were changed elsewhere.')
      const stored = take(await bridge.invoke('settings.set', withFields({}, changes)))
      return { ...stored, written: stored.value, amend: (now) => merge(sent, now, stored.value) }
    },
    resolve: () => Promise.reject(new TypeError('Changes of the settings always merge.')),
    // An address can be typed with its password.
    withoutSecrets: ({ fields, typed }) => ({ fields: withoutLogins(fields), typed: withoutLogins(typed) }),
  }
  return { edited: new EditedDocument(source, take(DEFAULT_SETTINGS)), saved }
}

function changedFields(base: SettingFields, now: SettingFields): SettingFields {
  return Object.fromEntries(Object.entries(now).filter(([path, value]) => !isEqual(value, base[path])))
}

/** The later choice of a field counts, and lists are sets. A typed text stays, and its field shows what is in force. */
function merge(base: SettingsValue, mine: SettingsValue, theirs: SettingsValue): SettingsValue {
  const fields = { ...theirs.fields }
  for (const [path, value] of Object.entries(changedFields(base.fields, mine.fields))) {
    if (!Array.isArray(value)) fields[path] = value
    else {
      const [before, own, other] = [base, mine, theirs].map((one) => new Set(one.fields[path] as string[]))
      fields[path] = [...other!.difference(before!.difference(own!)).union(own!.difference(before!))]
    }
  }
  return { fields, typed: mine.typed }
}

function withoutLogins<T>(values: Record<string, T>): Record<string, T> {
  const { 'cluster.address': address, ...others } = values
  return /@|password|:[^\d/]/i.test(String(address)) ? others : values
}
