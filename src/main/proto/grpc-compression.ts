import { unzipSync } from 'node:zlib'

/** The content of a compressed gRPC message. Its first bytes tell gzip from deflate, so `grpc-encoding` is not needed. */
export function decompressed(message: Buffer, maxBytes: number): Buffer | 'too-large' | 'invalid' {
  try {
    return unzipSync(message, { maxOutputLength: maxBytes })
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE' ? 'too-large' : 'invalid'
  }
}
