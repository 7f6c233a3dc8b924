import { AppError, type AppErrorCode } from './errors.ts'

/** A handler for `catch` that turns errors with these codes into null. */
export function nullIf(...codes: AppErrorCode[]): (error: unknown) => null {
  return (error) => {
    if (error instanceof AppError && codes.includes(error.code)) return null
    throw error
  }
}

/** For work that can do without a store. */
export const nullIfUnavailable: (error: unknown) => null = nullIf('store-unavailable')
