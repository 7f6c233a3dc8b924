/** Protocol of a target, taken from the scheme of its URL. The version of HTTP is chosen by the transport. */
export type Protocol = 'http' | 'websocket' | 'tcp' | 'grpc'

/** URL schemes of each protocol: without TLS, with TLS. */
export const SCHEMES: Record<Protocol, readonly [plain: string, secure: string]> = {
  http: ['http', 'https'],
  websocket: ['ws', 'wss'],
  tcp: ['tcp', 'tls'],
  grpc: ['grpc', 'grpcs'],
}

const PROTOCOLS = Object.keys(SCHEMES) as Protocol[]

/** Protocol of a validated URL. An unknown or missing scheme counts as HTTP. */
export function protocolOf(url: string): Protocol {
  const scheme = schemeOf(url)
  return PROTOCOLS.find((protocol) => SCHEMES[protocol].includes(scheme)) ?? 'http'
}

/** Whether the request or a step of a task without scenarios is a gRPC call. */
export function callsGrpc(spec: {
  request: { url: string }
  steps?: readonly { request: { url: string } }[]
}): boolean {
  return (spec.steps ?? [spec]).some(({ request }) => protocolOf(request.url) === 'grpc')
}

/** Whether the URL uses TLS. */
export function isSecureUrl(url: string): boolean {
  return SCHEMES[protocolOf(url)][1] === schemeOf(url)
}

function schemeOf(url: string): string {
  return /^([a-z][a-z0-9+.-]*):/i.exec(url)?.[1]?.toLowerCase() ?? ''
}

/** Status codes of gRPC by number (github.com/grpc/grpc, doc/statuscodes.md). */
export const GRPC_STATUSES = [
  'OK',
  'CANCELLED',
  'UNKNOWN',
  'INVALID_ARGUMENT',
  'DEADLINE_EXCEEDED',
  'NOT_FOUND',
  'ALREADY_EXISTS',
  'PERMISSION_DENIED',
  'RESOURCE_EXHAUSTED',
  'FAILED_PRECONDITION',
  'ABORTED',
  'OUT_OF_RANGE',
  'UNIMPLEMENTED',
  'INTERNAL',
  'UNAVAILABLE',
  'DATA_LOSS',
  'UNAUTHENTICATED',
] as const

/** By gRPC status: the HTTP status with the same meaning (google/rpc/code.proto). */
const AS_HTTP = [200, 499, 500, 400, 504, 404, 409, 403, 429, 400, 409, 400, 501, 500, 503, 500, 401]

/** The HTTP status of a response. A gRPC call that fails has 200 too, so its own status is converted. */
export function statusMeantBy({
  status,
  grpc,
}: {
  status: number
  grpc?: { code: number } | null | undefined
}): number {
  return grpc == null || status !== 200 ? status : (AS_HTTP[grpc.code] ?? 500)
}

/** Converts a status name or number to its code; null if it is neither. */
export function grpcStatusOf(text: string): number | null {
  const code = /^\d{1,2}$/.test(text) ? Number(text) : GRPC_STATUSES.findIndex((name) => name === text.toUpperCase())
  return code >= 0 && code < GRPC_STATUSES.length ? code : null
}

/** For example `14 UNAVAILABLE`, or only the number if the code is unknown. */
export function grpcStatusText(code: number): string {
  const name = GRPC_STATUSES[code]
  return name === undefined ? String(code) : `${code} ${name}`
}

/** For example `GET https://shop.example/`. TCP has no methods. */
export function requestLine({ method, url }: { method: string; url: string }): string {
  return protocolOf(url) === 'tcp' ? url : `${method} ${url}`
}
