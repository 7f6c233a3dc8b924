import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { connectionOf } from '../../../../src/main/engine/request/destination.ts'
import type { RunFlags } from '../../../../src/main/task-files/sources/run-flags.ts'
import { workloadsIn } from '../../../../src/shared/task/scenarios/scenarios.ts'
import { serve } from '../../../support/answering-server.ts'
import { bruFiles, bruRequest } from '../../../support/bruno-collections.ts'
import { sentCertificates, SENT_CERTIFICATES } from '../../../support/certificate-sites.ts'
import { certificates } from '../../../support/certificates.ts'
import { preparedFile, runPrepared } from '../../../support/collection-run.ts'
import { temporaryFolder } from '../../../support/folder.ts'

const { client } = certificates()

function folderWith(files: Record<string, string>): string {
  const temporary = temporaryFolder()
  onTestFinished(() => temporary.remove())
  const folder = temporary.path
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
  return folder
}

async function runBruno(files: Record<string, string>, flagsOf: (folder: string) => Partial<RunFlags>): Promise<void> {
  const folder = folderWith(files)
  const { spec, warnings } = await preparedFile(folder, { cacert: join(folder, 'ca.pem'), ...flagsOf(folder) })
  expect(warnings.join('\n')).not.toMatch(/TLS_|passphrase/)
  await runPrepared(spec)
}

describe('--cert', () => {
  it('replaces the certificates of a Bruno collection', async () => {
    const sent = await sentCertificates((files) =>
      runBruno(files, (folder) => ({ cert: join(folder, 'a.pem'), key: join(folder, 'a.key') })),
    )
    expect(sent).toEqual(['/a client', '/b client', '/c client', '/script client'])
  })

  it('replaces those of scenarios', async () => {
    const transport = { certificates: [{ host: '127.0.0.1', pfx: '{{env.PFX}}' }] }
    const one = { load: { users: 1, duration: '1s' }, request: { url: 'https://127.0.0.1:1/' } }
    const task = { env: { PFX: 'MAAA' }, transport, scenarios: { one, two: { ...one, transport } } }
    const folder = folderWith({ 'task.json': JSON.stringify(task), 'a.pem': client.cert + client.key })
    const { spec } = await preparedFile(join(folder, 'task.json'), { users: undefined, cert: join(folder, 'a.pem') })
    for (const scenario of workloadsIn(spec))
      expect(connectionOf(scenario.spec, true, '127.0.0.1', 1).tls).toMatchObject({ key: client.key })
  })
})

describe('the passphrase of the task', () => {
  it.each([
    ['PP', { keyPassEnv: 'PP' }],
    ['STAMPEDE_KEY_PASSPHRASE', {}],
  ])('opens the key of a host that has none, from %s', async (name, flags) => {
    vi.stubEnv(name, 'open sesame')
    onTestFinished(() => void vi.unstubAllEnvs())
    const sent = await sentCertificates((files) =>
      runBruno({ ...files, 'bruno.json': files['bruno.json']!.replace('{{phrase}}', '') }, () => flags),
    )
    expect(sent).toEqual(SENT_CERTIFICATES)
  })

  it('does not replace that of a host', async () => {
    const sent = await sentCertificates((files) =>
      runBruno({ ...files, phrase: 'another' }, (folder) => ({ keyPassFile: join(folder, 'phrase') })),
    )
    expect(sent).toEqual(SENT_CERTIFICATES)
  })
})

describe('--header', () => {
  const basic = { type: 'basic', basic: [] }
  const settings = (values: object): object[] => Object.entries(values).map(([key, value]) => ({ key, value }))
  const apikey = { type: 'apikey', apikey: settings({ key: 'X-Key', value: 'written' }) }
  const given = ['authorization: Basic dTpw']

  it.each([
    [basic, { header: given }, ['Basic dTpw', undefined]],
    [basic, { header: given, user: 'other' }, ['Basic dTpw', undefined]],
    [basic, { header: ['X-Key: flag'] }, ['Basic Og==', 'flag']],
    [{ type: 'bearer', bearer: settings({ token: 'written' }) }, { header: given }, ['Basic dTpw', undefined]],
    [{ type: 'digest', digest: settings({ username: 'ada' }) }, { header: given }, ['Basic dTpw', undefined]],
    [apikey, { header: given }, ['Basic dTpw', 'written']],
    [apikey, { header: ['x-key: flag'] }, [undefined, 'flag']],
  ])('wins over the auth of an executed step that sets the same header (%#)', async (auth, flags, expected) => {
    const { url, seen } = await serve('')
    const request = { method: 'GET', url: `${url}a` }
    const event = [{ listen: 'test', script: { exec: ['for (let i = 0; i < 2; i++) Math.max(i, 1)'] } }]
    const info = { name: 'p', schema: 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json' }
    const folder = folderWith({ 'p.json': JSON.stringify({ info, auth, item: [{ name: 'a', request, event }] }) })
    const { spec } = await preparedFile(join(folder, 'p.json'), flags)
    expect(spec.steps![0]!.postman).toBeDefined()
    expect((await runPrepared(spec)).log).toEqual([])
    expect(seen.map(({ headers }) => [headers.authorization, headers['x-key']])).toEqual([expected])
  })

  const CHANGED = expect.stringContaining('The header authorization is not always sent as --header gives it') as string

  it.each([
    ["pm.request.headers.upsert({ key: 'authorization', value: 'own' })", 'own', [CHANGED]],
    ["pm.request.headers.remove('authorization')", undefined, [CHANGED]],
    ["pm.request.auth = { type: 'bearer', bearer: [{ key: 'token', value: 'own' }] }", 'Bearer own', [CHANGED]],
    ["pm.request.headers.upsert({ key: 'other', value: 'own' })", 'Basic dTpw', []],
  ])('gives way to a script, with one warning: %s', async (script, sent, log) => {
    const { url, seen } = await serve('')
    const task = { steps: [{ name: 'a', request: { url }, postman: {}, before: script }] }
    const folder = folderWith({ 'task.json': JSON.stringify(task) })
    const header = [...given, 'X-Id: a{{uuid}}', 'X-Guid: b{{pm $guid}}']
    const { spec } = await preparedFile(join(folder, 'task.json'), { header, duration: '1s' })
    expect((await runPrepared(spec, 2)).log).toEqual(log)
    expect(seen.map(({ headers }) => headers.authorization)).toEqual([sent, sent])
  })

  it('leaves the login to a stored task from which the header was deleted', async () => {
    const { url, seen } = await serve('')
    const step = { request: { url }, postman: { given: ['Authorization'] }, auth: { type: 'bearer', token: 'own' } }
    const folder = folderWith({ 'task.json': JSON.stringify({ steps: [{ ...step, before: 'pm.info' }] }) })
    await runPrepared((await preparedFile(join(folder, 'task.json'), { duration: '1s' })).spec)
    expect(seen.map(({ headers }) => headers.authorization)).toEqual(['Bearer own'])
  })

  const token = ['grant_type: client_credentials', 'access_token_url: {{base}}/token', 'client_id: a']

  it.each([
    ['oauth2', { 'auth:oauth2': token }, 'Basic dTpw', []],
    ['bearer', { 'auth:bearer': 'token: written' }, 'Basic dTpw', []],
    ['wsse', { 'auth:wsse': ['username: a', 'password: b'] }, 'Basic dTpw', []],
    ['none', { 'script:pre-request': "req.setHeader('Authorization', 'own')" }, 'own', [CHANGED]],
  ])('has the same rule in Bruno, with the auth %s', async (mode, blocks, sent, log) => {
    const { url, seen } = await serve('{"access_token":"fetched"}')
    const files = bruFiles({ a: bruRequest(`get /a auth: ${mode}`, blocks) })(url.slice(0, -1))
    const { spec } = await preparedFile(folderWith(files), { header: [...given, 'X-WSSE: 1', 'X-WSSE: 2'] })
    expect((await runPrepared(spec)).log).toEqual(log)
    expect(seen.map(({ path, headers }) => [path, headers.authorization, headers['x-wsse']])).toEqual([
      ['/a', sent, '1, 2'],
    ])
  })
})
