import { describe, expect, it } from 'vitest'
import { parseCurl } from '../../../src/main/imports/curl/curl.ts'
import { toCurl } from '../../../src/shared/task/commands/to-curl.ts'
import { imported, skippedOf } from './imported.ts'
import { events, pairs } from './postman/collections.ts'

const ADA = { username: 'ada', password: 'pw' }

describe('curl', () => {
  it.each([
    ['--digest -u ada:pw', { type: 'digest', ...ADA }],
    ['--ntlm -u CORP/ada:pw', { type: 'ntlm', ...ADA, username: 'CORP\\ada' }],
  ])('reads %s, and writes it again', (words, auth) => {
    const { spec, skipped } = parseCurl(`curl ${words} http://a.test/`)
    expect([spec.auth, skipped]).toEqual([auth, []])
    expect(parseCurl(toCurl(spec)).spec).toEqual(spec)
  })

  it.each(['--ntlm -u :', '--ntlm'])('names %s, which has no account', (words) => {
    const found = parseCurl(`curl ${words} http://a.test/`)
    expect([found.spec.auth, skippedOf(found)]).toEqual([undefined, { '--ntlm': 'auth-value' }])
  })

  it('keeps the account of each command', () => {
    const { spec } = parseCurl('curl --digest -u ada:pw a.test/1\ncurl --ntlm -u ada:pw a.test/2\ncurl a.test/3')
    expect(spec.steps.map(({ auth = spec.auth }) => auth)).toEqual([
      { type: 'digest', ...ADA },
      { type: 'ntlm', ...ADA },
      'none',
    ])
  })
})

describe('Postman', () => {
  const info = { name: 'a', schema: 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json' }
  const item = (name: string, type?: string, settings?: object) => ({
    name,
    request: { url: `http://a.test/${name}`, auth: type && { type, [type]: pairs(settings) } },
  })
  const items = [
    item('a', 'digest', { ...ADA, algorithm: 'MD5', realm: 'old', nonce: 'old' }),
    item('b', 'ntlm', { ...ADA, domain: 'CORP', workstation: '', disableRetryRequest: true }),
    item('c'),
  ]

  it.each([[{}], [{ event: events({ prerequest: 'pm.variables.set("a", [1].map(String).join())' }) }]])(
    'gives each request its own login, with %j',
    async (more) => {
      const result = await imported({ info, item: items, ...more })
      const { steps, auth: ofTask = 'none' } = result.spec
      expect(steps.map(({ auth = ofTask }) => auth)).toEqual([
        { type: 'digest', ...ADA },
        { type: 'ntlm', ...ADA, domain: 'CORP' },
        'none',
      ])
      expect(skippedOf(result)).toEqual({ 'b: disableRetryRequest': 'auth-challenge' })
    },
  )
})

it.each(['digest', 'ntlm'])('reads %s from Insomnia and OpenAPI', async (type) => {
  const request = {
    _id: 'r',
    _type: 'request',
    name: 'r',
    method: 'GET',
    url: 'http://a.test/',
    authentication: { type, ...ADA },
  }
  const insomnia = await imported({ _type: 'export', __export_format: 4, resources: [request] })
  expect([insomnia.spec.auth, insomnia.skipped]).toEqual([{ type, ...ADA }, []])
  const { spec } = await imported({
    openapi: '3.0.0',
    servers: [{ url: 'http://a.test' }],
    paths: { '/a': { get: { security: [{ office: [] }] } } },
    components: { securitySchemes: { office: { type: 'http', scheme: type.toUpperCase() } } },
  })
  expect(spec.auth).toEqual({ type, username: '{{env.OFFICE_USERNAME}}', password: '{{env.OFFICE_PASSWORD}}' })
})
