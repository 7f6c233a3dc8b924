import type { IncomingMessage } from 'node:http'
import type { Api } from '../../../shared/contract/contract.ts'
import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/record.ts'

/** Whether a request was sent on this machine, and not through a proxy. */
export function isFromThisMachine({ socket, headers }: Pick<IncomingMessage, 'socket' | 'headers'>): boolean {
  const isForwarded = ['forwarded', 'x-forwarded-for', 'via'].some((name) => headers[name] !== undefined)
  return !isForwarded && socket.remoteAddress === socket.localAddress
}

/** Refuses commands that open a window on this machine. For users of other machines, who could not see that window. */
export function withoutWindows(api: Api): Api {
  return {
    ...api,
    'app.capabilities': async (input) => ({ ...(await api['app.capabilities'](input)), recording: false }),
    'record.start': async () => {
      throw new AppError('cannot-start', msg('record.otherMachine'), { hint: msg('record.useOwnMachine') })
    },
  }
}
