import { TranslatableError } from '../../../../shared/errors.ts'
import { msg } from '../../../../shared/messages/en/compile.ts'
import type { ModuleFactory } from '../../user-context.ts'
import type { User } from '../user/virtual-user.ts'

/** `k6/browser`. Suites import it in files that their other tests share, so only its use is refused. */
export const createBrowser: ModuleFactory = (context) => {
  const user = context as User
  const refuse = (): never => user.abort(user.describe(new TranslatableError(msg('compile.noBrowser'))))
  const methods = ['closeContext', 'context', 'isConnected', 'newContext', 'newPage', 'userAgent', 'version']
  const browser = Object.fromEntries(methods.map((name) => [name, refuse]))
  const exports = { browser, devices: {}, networkProfiles: {} }
  return { ...exports, default: exports }
}
