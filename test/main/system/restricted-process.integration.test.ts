import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { build } from 'vite'
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest'
import { ALLOW_NET } from '../../../src/main/system/electron-41.ts'
import { prepareForForeignCode } from '../../../src/main/system/foreign-code.ts'
import { programFolder } from '../../../src/main/system/rights.ts'
import { restrictedProcess } from '../../../src/main/system/restricted-process.ts'
import { english } from '../../../src/shared/messages/message.ts'
import { closing, portOf } from '../../support/closing.ts'

let entry
let folder
let file
const running = []
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'stampede-rights-'))
  // Built once, because a restricted process has no cache and would need most of a second to strip the types.
  const outDir = join(folder, 'program')
  const ssr = join(import.meta.dirname, '../../support/restricted-actions.ts')
  await build({ configFile: false, logLevel: 'error', ssr: { noExternal: true }, build: { ssr, outDir } })
  writeFileSync(join(outDir, 'package.json'), '{ "type": "module" }')
  entry = pathToFileURL(join(outDir, 'restricted-actions.js'))
  file = join(folder, 'private.txt')
  writeFileSync(file, 'private')
  process.env.STAMPEDE_TEST_SECRET = 'secret'
})
afterEach(() => running.splice(0).forEach((one) => one.kill()))
afterAll(() => {
  delete process.env.STAMPEDE_TEST_SECRET
  rmSync(folder, { recursive: true })
})

function start(options = {}) {
  const started = restrictedProcess({ entry, threads: true, ...options })
  running.push(started)
  return {
    ...started,
    pid: started.pid,
    ended: started.ended.then(english),
    kill: () => started.kill(),
    attempt: (action) =>
      new Promise((resolve) => {
        started.onMessage(resolve)
        started.send(action)
      }),
  }
}

describe.each([
  ['main thread', false],
  ['thread', true],
])('in the %s of a restricted process', (_, inThread) => {
  const attempt = (action, options) => start(options).attempt({ inThread, ...action })

  test('reading a file outside the program fails', async () => {
    expect(await attempt({ what: 'read', with: file })).toEqual({ refused: 'ERR_ACCESS_DENIED' })
  })

  test('writing a file fails', async () => {
    expect(await attempt({ what: 'write', with: file })).toEqual({ refused: 'ERR_ACCESS_DENIED' })
    expect(readFileSync(file, 'utf8')).toBe('private')
  })

  test('starting a program fails', async () => {
    expect(await attempt({ what: 'run', with: process.execPath })).toEqual({ refused: 'ERR_ACCESS_DENIED' })
  })

  test('loading a native addon fails', async () => {
    expect(await attempt({ what: 'addon', with: join(folder, 'addon.node') })).toEqual({
      refused: 'ERR_DLOPEN_DISABLED',
    })
  })

  test('environment variables are unset unless they are passed explicitly', async () => {
    const secret = { what: 'variable', with: 'STAMPEDE_TEST_SECRET' }
    expect(await attempt(secret)).toEqual({ result: 'unset' })
    expect(await attempt(secret, { env: { STAMPEDE_TEST_SECRET: 'given' } })).toEqual({ result: 'given' })
  })

  test('the network can be used', async () => {
    const server = createServer((socket) => socket.end('hello')).listen(0, '127.0.0.1')
    await new Promise((resolve) => server.once('listening', resolve))
    expect(await attempt({ what: 'connect', with: String(server.address().port) })).toEqual({ result: 'hello' })
    server.close()
  })
})

test('a restricted process reads a folder that it is given', async () => {
  expect(await start({ readable: [folder] }).attempt({ what: 'read', with: file })).toEqual({ result: 'private' })
})

// Electron 41 cannot deny it.
test('a process without the network is refused connections, and still talks to its parent', async () => {
  const port = await portOf(closing(createServer((socket) => socket.end('hello'))))
  const outcome = await start({ network: false }).attempt({ what: 'connect', with: String(port) })
  expect(outcome).toEqual(ALLOW_NET.length === 0 ? { result: 'hello' } : { refused: 'ERR_ACCESS_DENIED' })
})

test('a thread cannot start threads, nor can a process without that permission', async () => {
  const action = { what: 'thread', with: '0' }
  expect(await start().attempt({ ...action, inThread: true })).toEqual({ refused: 'ERR_ACCESS_DENIED' })
  expect(await start({ threads: false }).attempt(action)).toEqual({ refused: 'ERR_ACCESS_DENIED' })
})

test('in the packaged app, the program folder is the one that contains app.asar', () => {
  const archive = join(folder, 'resources', 'app.asar')
  expect(programFolder(pathToFileURL(join(archive, 'out', 'main', 'engine.js')))).toBe(join(folder, 'resources'))
})

describe('untrusted code', () => {
  test.each([
    ['Function("return process")().kill'],
    ['Function("return process")().getBuiltinModule'],
    ['Function("return process")()._linkedBinding'],
    ['globalThis.fetch'],
  ])('cannot use %s', async (code) => {
    const action = { what: 'evaluate', with: `return ${code}`, inThread: true }
    expect(await start().attempt(action)).toEqual({ result: 'undefined' })
  })

  test('cannot load modules', async () => {
    const code = 'return Function("return import(\'node:net\')")().then(() => "loaded", (error) => error.code)'
    expect(await start().attempt({ what: 'evaluate', with: code, inThread: true })).toEqual({
      result: 'ERR_VM_DYNAMIC_IMPORT_CALLBACK_MISSING',
    })
  })

  test.each([
    ['call(eval, text)'],
    ['call(Function, "return " + text)()'],
    ['call(eval, text + "\\n//# sourceURL=node:internal")'],
    ['Promise.resolve(text).then(eval)'],
  ])('cannot let the program load modules for it with %s', async (way) => {
    const code = `const text = 'import("node:net")'; return ${way}.then(() => 'loaded', () => 'refused')`
    expect(await start().attempt({ what: 'evaluate', with: code, inThread: true })).toEqual({ result: 'refused' })
  })

  test('is refused in a process whose permissions are not restricted', () => {
    expect(prepareForForeignCode).toThrow('has too many permissions')
    expect(fetch).toBeTypeOf('function')
  })
})

describe('a restricted process', () => {
  test('reports the signal that killed it', async () => {
    const one = start()
    await one.attempt({ what: 'variable', with: 'TZ' })
    process.kill(one.pid, 'SIGKILL')
    expect(await one.ended).toBe('was ended by the signal SIGKILL')
  })

  test('ignores the signals that a terminal sends to all its processes', async () => {
    const one = start()
    const variable = { what: 'variable', with: 'TEST', inThread: false }
    await one.attempt(variable)
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.kill(one.pid, signal)
    expect(await one.attempt(variable)).toEqual({ result: 'unset' })
  })

  test('reports the uncaught error that ended it', async () => {
    const one = start()
    await one.attempt({ what: 'throw', with: 'no such field' })
    expect(await one.ended).toBe('ended with exit code 1: TypeError: no such field')
  })

  test('ends when it exceeds its memory limit', async () => {
    const one = start({ threads: false, heapMb: 32 })
    void one.attempt({ what: 'exhaust memory', with: '' })
    expect(await one.ended).toBe('needed too much memory')
  })
})

test('relative paths of certificates are made absolute', async () => {
  vi.stubEnv('NODE_EXTRA_CA_CERTS', 'company.pem')
  const one = start()
  vi.unstubAllEnvs()
  const reply = await one.attempt({ what: 'variable', with: 'NODE_EXTRA_CA_CERTS' })
  expect(Object.values(reply)).toEqual([join(process.cwd(), 'company.pem')])
})

test('an addon can be loaded only by the main thread, which then refuses untrusted code', async () => {
  const one = start({ addon: file })
  expect(await one.attempt({ what: 'addon', with: file })).toEqual({ refused: 'ERR_DLOPEN_FAILED' })
  expect(await one.attempt({ what: 'addon', with: file, inThread: true })).toEqual({ refused: 'ERR_DLOPEN_DISABLED' })
  const script = { what: 'evaluate', with: 'return 1' }
  expect(await one.attempt({ ...script, inThread: true })).toEqual({ result: '1' })
  expect(await start({ addon: file, threads: false }).attempt(script)).toEqual({ refused: 'cannot-start' })
})
