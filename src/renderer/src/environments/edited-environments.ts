import { defineStore } from 'pinia'
import { onScopeDispose, watch } from 'vue'
import { EditedDocument } from '../stores/documents/document.ts'
import { useEnvironments } from '../stores/environments.ts'
import { formOf, type EnvironmentFields } from './environment-form.ts'
import { environmentKey, EnvironmentSource } from './environment-source.ts'

export interface EditedEnvironment {
  edited: EditedDocument<EnvironmentFields>
  source: EnvironmentSource
  /** Stays the same when it is renamed. */
  key: symbol
}

/** The environments that this window has opened. They stay open, so that Undo still works after a visit to another page. */
export const useEditedEnvironments = defineStore('edited environments', () => {
  const store = useEnvironments()
  const opened = new Set<EditedEnvironment>()
  // The page shows a broken file and a lost connection.
  const refresh = ({ edited }: EditedEnvironment): Promise<void> => edited.refresh().catch(() => undefined)

  /** Opens an environment of the loaded list with its draft, or a new one if the name is empty. */
  async function open(name: string): Promise<EditedEnvironment> {
    const known = opened.values().find(({ source }) => source.key() === environmentKey(store.list, name))
    if (known !== undefined) return known
    const source = new EnvironmentSource(store, name, store.takeListBeforeImport(name) ?? store.list)
    const edited = new EditedDocument(source, source.stored() ?? { value: formOf({ name: '' }), version: null })
    const one = { edited, source, key: Symbol(name) }
    opened.add(one)
    await edited.resumeDraft()
    await refresh(one)
    return one
  }

  /** Deletes the environment and its draft. */
  async function remove(one: EditedEnvironment): Promise<void> {
    await store.remove(one.source.name)
    one.edited.discard()
    close(one)
  }

  function close(one: EditedEnvironment): void {
    one.edited.close()
    opened.delete(one)
  }

  watch(
    () => store.list,
    (now, before) => opened.forEach(now.folder === before.folder ? (one) => void refresh(one) : close),
  )
  onScopeDispose(() => opened.forEach(close))
  return { open, remove }
})
