import type * as Runtime from './coded-steps.ts'

/** Loads what executes the code of steps. It has Postman's libraries, so tasks without code never load it. */
export function loadCodeRuntime(): Promise<typeof Runtime> {
  return import('./coded-steps.ts')
}
