import { english } from '../../../shared/messages/message.ts'
import type { GrpcEnd } from '../../script/host.ts'
import { grpcMessageOf, grpcStatusOfHttp } from '../transport/common/grpc-errors.ts'
import { statusText } from '../transport/common/response-head.ts'
import {
  CANCEL,
  ENHANCE_YOUR_CALM,
  errorName,
  FLOW_CONTROL_ERROR,
  REFUSED_STREAM,
} from '../transport/http2/http2-frames.ts'

type Fields = [name: string, value: string][]

/** Status codes of gRPC. */
export const CANCELLED = 1
export const UNKNOWN = 2
export const DEADLINE_EXCEEDED = 4
export const RESOURCE_EXHAUSTED = 8
export const INTERNAL = 13
export const UNAVAILABLE = 14

const BY_RESET: Record<number, number> = {
  [REFUSED_STREAM]: UNAVAILABLE,
  [CANCEL]: CANCELLED,
  [FLOW_CONTROL_ERROR]: RESOURCE_EXHAUSTED,
  [ENHANCE_YOUR_CALM]: RESOURCE_EXHAUSTED,
}

/** Fields that clients of gRPC do not show, because they belong to the protocol. */
const HIDDEN = /^(:.*|grpc-(status|message|status-details-bin|encoding|message-type))$/

export type GrpcStatus = Pick<GrpcEnd, 'code' | 'message' | 'details'>

/** Returns the status in the trailers. Null if there is none. */
export function statusIn(fields: Fields): GrpcStatus | null {
  const code = valueOf(fields, 'grpc-status')
  if (code === undefined) return null
  const details = valueOf(fields, 'grpc-status-details-bin')
  return {
    code: /^\d{1,3}$/.test(code) ? Number(code) : UNKNOWN,
    message: grpcMessageOf(valueOf(fields, 'grpc-message') ?? ''),
    details: details === undefined ? null : Buffer.from(details, 'base64'),
  }
}

/** The gRPC status for a response that has none. @param reset the code with which the server ended the stream. */
export function statusWithout(httpStatus: number, reset: number): GrpcStatus {
  if (httpStatus !== 0 && httpStatus !== 200) {
    const message = `unexpected HTTP status code received from server: ${statusText(httpStatus)}`
    return { code: grpcStatusOfHttp(httpStatus), message, details: null }
  }
  const message = `stream terminated by RST_STREAM with error code: ${english(errorName(reset))}`
  return { code: BY_RESET[reset] ?? INTERNAL, message, details: null }
}

/** The fields that a script sees. Values of names that end with `-bin` are decoded. */
export function metadataIn(fields: Fields): Fields {
  return fields.flatMap(([name, value]): Fields => {
    if (HIDDEN.test(name)) return []
    return [[name, name.endsWith('-bin') ? Buffer.from(value, 'base64').toString() : value]]
  })
}

function valueOf(fields: Fields, name: string): string | undefined {
  return fields.find(([one]) => one === name)?.[1]
}
