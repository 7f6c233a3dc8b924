import { prepareForForeignCode } from '../../../system/foreign-code.ts'
import type { prepareCode as PrepareCode } from './coded-steps.ts'

/**
 * Loads what executes the code of steps, and then prepares the thread for it. Only tasks with code load Postman's
 * libraries. Throws AppError `cannot-start` unless the thread is restricted, so no caller can give code the rights of the app.
 */
export async function loadCodeRuntime(): Promise<typeof PrepareCode> {
  const { prepareCode } = await import('./coded-steps.ts')
  prepareForForeignCode()
  return prepareCode
}
