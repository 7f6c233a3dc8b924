import { AppError } from '../../errors.ts'
import { msg } from '../../messages/en/cluster.ts'

/** The refusal to execute the code of another machine without the permission. */
export function foreignCodeError(): AppError {
  return new AppError('conflict', msg('admission.foreignCode'), { hint: msg('admission.readCode') })
}

/** The refusal of a console that other machines can open. It cannot tell on which of them its code was written. */
export function openConsoleError(): AppError {
  return new AppError('conflict', msg('admission.openConsole'), { hint: msg('admission.restartConsole') })
}
