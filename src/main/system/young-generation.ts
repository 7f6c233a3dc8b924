/** V8 starts with 1 MB for new objects, and doubles that whenever as much has survived. The start of a run needs about 20. */
const GROWTH = 32
/**
 * Together a little over 2 MB, so that two collections find them alive. A longer array would get a page of its own. They hold
 * fractions, because any other element has only half the size in Electron, which compresses pointers.
 */
const BALLAST = { arrays: 24, length: 12_000 }

/**
 * Lets this thread's young generation grow at once, so that the start needs no collection. Most of its objects survive, so
 * each step of growth would copy them, and after six V8 would also begin a full collection. That is a tenth of a short run.
 *
 * Only a flag of the command line sets the size itself. So the factor is raised, and arrays of numbers, which are quick to copy,
 * cause the growth now. The flag cannot stay, because V8 refuses cached code while it is set.
 */
export function growYoungGeneration(): void {
  const { setFlagsFromString } = process.getBuiltinModule('node:v8')
  setFlagsFromString(`--semi-space-growth-factor=${GROWTH}`)
  Array.from({ length: BALLAST.arrays }, () => new Array<number>(BALLAST.length).fill(0.5))
  setFlagsFromString('--semi-space-growth-factor=2')
}
