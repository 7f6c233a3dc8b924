import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/script.ts'

/** The init code has computed the name of a module, which must be compiled with the others. */
export interface NeededModule {
  needs: string
}

/** Ends a script that computes another name each time. */
const MAX_REQUIRED = 200

/** Reads a script again and again, until its init code has all modules that it asks for. */
export async function withRequiredModules<T extends object>(
  read: (required: readonly string[]) => Promise<T>,
): Promise<Exclude<T, NeededModule>> {
  const required: string[] = []
  for (;;) {
    const result = await read(required)
    const { needs } = result as Partial<NeededModule>
    if (needs === undefined) return result as Exclude<T, NeededModule>
    if (required.includes(needs) || required.push(needs) > MAX_REQUIRED)
      throw new AppError('bad-input', msg('script.requireByName', { most: MAX_REQUIRED }))
  }
}
