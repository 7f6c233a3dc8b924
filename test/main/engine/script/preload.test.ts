import { expect, onTestFinished, test, vi } from 'vitest'
import { preload } from '../../../../src/main/engine/script/preload.ts'
import { loadTls } from '../../../../src/main/system/tls.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

/** A current OpenSSL has all groups that a task can name. */
function removeGroup(group: string): void {
  const { createSecureContext } = loadTls()
  const spy = vi.spyOn(loadTls(), 'createSecureContext').mockImplementation((options) => {
    if (options?.ecdhCurve?.includes(group)) throw new Error('Failed to set ECDH curve')
    return createSecureContext(options)
  })
  onTestFinished(() => spy.mockRestore())
}

const scriptWith = (keyExchange: string[]) =>
  requireTaskSpec({
    load: { connections: 1, requests: 1 },
    script: { file: 'a.js', modules: { 'a.js': 'export default () => {}' } },
    transport: { keyExchange },
  })

test('a script is refused before its first request if the TLS library lacks one of its key exchanges', async () => {
  removeGroup('P-384')
  await expect(preload(scriptWith(['X25519', 'P-384']))).rejects.toMatchObject({
    code: 'bad-input',
    message: expect.stringContaining('lacks the key exchange P-384'),
  })
  await expect(preload(scriptWith(['X25519', 'P-256']))).resolves.toBeUndefined()
})
