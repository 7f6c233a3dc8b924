const UNKNOWN = 2

/** gRPC status for an HTTP status (github.com/grpc/grpc, doc/http-grpc-status-mapping.md). */
const BY_HTTP: Record<number, number> = { 400: 13, 401: 16, 403: 7, 404: 12, 429: 14, 502: 14, 503: 14, 504: 14 }

/** The gRPC status for a response that has only an HTTP status, because it does not come from a gRPC server. */
export function grpcStatusOfHttp(status: number): number {
  return BY_HTTP[status] ?? UNKNOWN
}

/** Decodes the percent-encoded UTF-8 of `grpc-message`; invalid escapes are kept. @param field one character per byte. */
export function grpcMessageOf(field: string): string {
  const bytes = field.replace(/%([0-9a-f]{2})/gi, (_, digits: string) => String.fromCharCode(parseInt(digits, 16)))
  return Buffer.from(bytes, 'latin1').toString('utf8')
}
