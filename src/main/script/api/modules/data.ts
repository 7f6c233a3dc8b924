import { createModule } from '../user/create-module.ts'
import type { User } from '../user/virtual-user.ts'

/** `k6/data`. */
export const createData = createModule<User>({
  // Not an arrow function, because scripts call it with `new`.
  SharedArray: function (user: User, name: string, load: unknown) {
    return sharedArray(user, String(name ?? ''), load)
  },
})

/** An array that is created once per thread. Its users share it, so nothing in it can be changed. */
function sharedArray(user: User, name: string, load: unknown): readonly unknown[] {
  const { arrays } = user.shared
  if (user.isStarted) throw new Error('A SharedArray must be created outside of functions.')
  if (name === '') throw new Error('A SharedArray needs a name.')
  if (typeof load !== 'function') throw new Error(`The SharedArray "${name}" needs a function that returns its values.`)
  const known = arrays.get(name)
  if (known !== undefined) return known
  const loaded = (load as () => unknown)()
  if (!Array.isArray(loaded)) throw new Error(`The function of the SharedArray "${name}" must return an array.`)
  // As in k6, the values are copied through JSON, so functions are left out and dates become strings.
  // The lines of a large file need no copies.
  const areTexts = loaded.findIndex((value) => typeof value !== 'string') < 0
  const values = areTexts ? Object.freeze(loaded.slice()) : frozenArray(JSON.stringify(loaded))
  arrays.set(name, values)
  return values
}

export function frozenArray(json: string): readonly unknown[] {
  const values = JSON.parse(json) as unknown[]
  freeze(values)
  return values
}

function freeze(value: unknown): void {
  if (typeof value !== 'object' || value === null) return
  Object.freeze(value)
  Object.values(value).forEach(freeze)
}
