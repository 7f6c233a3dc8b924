import { inject, type InjectionKey } from 'vue'

/** To be called for each change of a field that holds the name of a row of the form. */
export type Rename = (row: object, typed: string) => void

export const RENAME: InjectionKey<Rename> = Symbol('rename')

export function useRename(): Rename {
  return inject(RENAME)!
}
