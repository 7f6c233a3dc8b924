import { prepareForForeignCode } from '../../../system/foreign-code.ts'
import type { prepareCode as PrepareCode } from './coded-steps.ts'

const loadFiles = (): Promise<{ prepareCode: typeof PrepareCode }> => import('./coded-steps.ts')

/**
 * Loads what executes the code of steps, and then prepares the thread for it. Only tasks with code load Postman's
 * libraries. Throws AppError `cannot-start` unless the thread is restricted, so no caller can give code the rights of the app.
 */
export async function loadCodeRuntime(): Promise<typeof PrepareCode> {
  const { prepareCode } = await loadFiles()
  prepareForForeignCode()
  return prepareCode
}

/** Loads the same files and all libraries, only to compile them. It returns nothing with which code could be executed. */
export async function compileCodeRuntime(): Promise<void> {
  await loadFiles()
  const { CODE_MODULES } = await import('../../../../shared/task/code-modules.ts')
  const { preloadLibraries, preloadRandomValues } = await import('../libraries.ts')
  preloadLibraries([...CODE_MODULES, '_.'])
  preloadRandomValues('$randomWord')
}
