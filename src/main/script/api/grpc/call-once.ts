import type { GrpcChannel, GrpcEnd, GrpcRequest } from '../../host.ts'

const INTERNAL = 13

/** How a unary call ended, and its response. */
export interface UnaryEnd extends GrpcEnd {
  /** Null if the server sent no message. */
  response: Buffer | null
}

/** Sends one message and waits for one response. @param message must include the gRPC message prefix. */
export function callOnce(channel: GrpcChannel, request: GrpcRequest, message: Buffer): Promise<UnaryEnd> {
  return new Promise((resolve) => {
    let response: Buffer | null = null
    const call = channel.call(request, {
      message(bytes) {
        if (response === null) response = bytes
        else call.fail(INTERNAL, 'the response has more than one message')
      },
      ended(end) {
        const isEmpty = end.code === 0 && response === null
        resolve({ ...end, ...(isEmpty ? { code: INTERNAL, message: 'the response has no message' } : {}), response })
      },
    })
    call.send(message)
    call.end()
  })
}
