import { createModule } from '../user/create-module.ts'
import { inspectValue } from '../user/inspect-value.ts'
import type { User } from '../user/virtual-user.ts'

/** The global `console`. */
export const createConsole = createModule<User>({
  log: logAs('info'),
  info: logAs('info'),
  debug: logAs('debug'),
  warn: logAs('warn'),
  error: logAs('error'),
})

function logAs(level: 'debug' | 'info' | 'warn' | 'error'): (user: User, ...values: unknown[]) => void {
  return (user, ...values) => user.host.log(level, values.map(inspectValue).join(' '), 'console')
}
