import { english } from '../../../../../src/shared/messages/message.ts'
import { describe, it, expect, onTestFinished } from 'vitest'
import { describeSocketError } from '../../../../../src/main/engine/transport/common/failure.ts'
import type { ErrorKind } from '../../../../../src/shared/errors.ts'

function failure(code: string | undefined, connecting = false): { kind: ErrorKind; message: string } {
  const error = Object.assign(new Error('connect ECONNREFUSED 127.0.0.1:54321'), code === undefined ? {} : { code })
  const { kind, message } = describeSocketError(error, connecting)
  return { kind, message: english(message) }
}

describe('describeSocketError', () => {
  it.each<[string, ErrorKind]>([
    ['ENOTFOUND', 'dns'],
    ['EAI_AGAIN', 'dns'],
    ['ECONNREFUSED', 'refused'],
    ['ECONNRESET', 'reset'],
    ['EPIPE', 'reset'],
    ['EMFILE', 'too-many-files'],
    ['ENFILE', 'too-many-files'],
    ['EADDRNOTAVAIL', 'ports-exhausted'],
    ['ENOBUFS', 'ports-exhausted'],
    ['CERT_HAS_EXPIRED', 'tls'],
    ['DEPTH_ZERO_SELF_SIGNED_CERT', 'tls'],
    ['ERR_TLS_CERT_ALTNAME_INVALID', 'tls'],
    ['ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED', 'tls'],
    ['UNSPECIFIED', 'tls'],
    ['EPROTO', 'tls'],
    ['EHOSTUNREACH', 'other'],
    ['ESOMETHING', 'other'],
  ])('reports %s as "%s", with the code but without the port', (code, kind) => {
    expect(failure(code).kind).toBe(kind)
    expect(failure(code).message).toContain(`(${code})`)
    expect(failure(code).message).not.toMatch(/\d{4,}/)
  })

  it('distinguishes a timeout of the connection from one of the response', () => {
    expect(failure('ETIMEDOUT', true).kind).toBe('connect-timeout')
    expect(failure('ETIMEDOUT', false).kind).toBe('timeout')
  })

  it('accepts an error without a code', () => {
    expect(failure(undefined)).toEqual({ kind: 'other', message: 'socket failure (UNKNOWN)' })
  })
})

it('names the permission for the local network if macOS finds no route', async () => {
  const { platform } = process
  onTestFinished(() => void Object.defineProperty(process, 'platform', { value: platform }))
  Object.defineProperty(process, 'platform', { value: 'darwin' })
  const onMac = await import('../../../../../src/main/engine/transport/common/failure.ts?darwin')
  const { message } = onMac.describeSocketError(Object.assign(new Error('connect'), { code: 'EHOSTUNREACH' }), true)
  expect(english(message)).toContain('Privacy & Security, Local Network')
})
