/** What compiled code calls as `$support`. */

export { withOwnFields } from '../lazy-fields.ts'
export { awaiting } from '../waiting/callbacks.ts'
export { assigned, constructed, expectNoWait, inherited, isWaiting } from '../waiting/current-wait.ts'
export { Frame } from '../waiting/frame.ts'
export { listOf, Loop, WaitingGenerator } from '../waiting/iterators.ts'
export { ownerOf, repeatable } from './global-support.ts'

/** `export * from …` */
export function exportAll(target: object, source: Readonly<Record<string, unknown>>): void {
  for (const name in source) {
    if (name === 'default' || name in target) continue
    Object.defineProperty(target, name, { enumerable: true, get: () => source[name] })
  }
}

/** `import.meta` */
export function importMeta(url: string): { url: string; resolve(path: string): string } {
  return { url, resolve: (path) => new URL(path, url).href }
}

/** Returns `exec.vu` with its iterations counted from the first one on this thread. Other objects stay as they are. */
export function countedHere(vu: { iterationInInstance?: number } | undefined): object | undefined {
  return vu?.iterationInInstance === undefined ? vu : { iterationInScenario: vu.iterationInInstance }
}
