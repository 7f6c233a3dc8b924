import type { IncomingMessage } from 'node:http'
import type { Api } from '../../../shared/contract/contract.ts'
import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/imports.ts'

/** Whether a request was sent on this machine, and not through a proxy. */
export function isFromThisMachine({ socket, headers }: Pick<IncomingMessage, 'socket' | 'headers'>): boolean {
  const isForwarded = ['forwarded', 'x-forwarded-for', 'via'].some((name) => headers[name] !== undefined)
  return !isForwarded && socket.remoteAddress === socket.localAddress
}

/** Whether a request was sent to the proxy's public URL. This also detects proxies that add no header. */
export function isForPublicUrl(
  { socket, headers }: Pick<IncomingMessage, 'socket' | 'headers'>,
  publicUrl: string | undefined,
): boolean {
  const host = URL.parse(`http://${headers.host ?? ''}`)
  return (
    publicUrl !== undefined && host?.hostname === new URL(publicUrl).hostname && Number(host.port) !== socket.localPort
  )
}

/** The API for remote users. It refuses commands that open a window on this machine, which they could not see. */
export function withoutWindows(api: Api): Api {
  return {
    ...api,
    'app.capabilities': async (input) => ({ ...(await api['app.capabilities'](input)), recording: false }),
    'record.start': async () => {
      throw new AppError('cannot-start', msg('record.otherMachine'), { hint: msg('record.useOwnMachine') })
    },
  }
}
