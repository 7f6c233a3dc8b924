import { describe, expect, it } from 'vitest'
import { parsePostman } from '../../../../src/main/imports/postman/postman.ts'
import { withScript } from './collections.ts'
import { importWarnings } from '../../../../src/main/task-files/sources/left-out.ts'
import { bruFiles, bruRequest } from '../../../support/bruno-collections.ts'
import { importBruno } from '../../../support/bruno-import.ts'

const auth = (type: string, settings: object): object => ({ auth: { type, [type]: settings } })

describe.each([false, true])('with executed scripts: %s', (executes) => {
  it.each([
    auth('basic', { username: '{{u}}', password: '{{p}}' }),
    auth('basic', { username: 'ada', password: '{{outer}}' }),
    auth('digest', { username: 'ada', password: '{{p}}' }),
    { header: [{ key: 'authorization', value: 'Basic {{p}}' }] },
    { url: 'http://ada:{{p}}@shop.test/{{u}}' },
  ])('a password without a value is not sent as written: %j', (fields) => {
    const item = [{ name: 'a', request: { url: 'http://shop.test/{{u}}', ...fields } }]
    const variable = [{ key: 'outer', value: 'x{{p}}' }]
    const { defaults, spec } = parsePostman(withScript({ item, variable }, executes), {})
    expect(defaults).toEqual({ u: '{{u}}' })
    expect(spec.env).toMatchObject({ p: '' })
  })

  const reasonsOf = (fields: object) => {
    const item = [{ name: 'a', request: { url: 'http://shop.test/', ...fields } }]
    const { notes } = parsePostman(withScript({ item }, executes), {})
    return importWarnings(notes.skipped).map(({ changesResult = false }, i) => [
      notes.skipped[i].sentence.key,
      changesResult,
    ])
  }
  const header = (key: string, value: string): object => ({ header: [{ key, value }] })

  it.each([
    auth('bearer', { token: '{{p}}' }),
    auth('apikey', { key: 'X-Id', value: '{{p}}' }),
    header('Authorization', 'Bearer {{p}}'),
    header('X-Hook', '{{hookSecret}}'),
  ])('a token or key without a value is sent as written, and marks the result: %j', (fields) => {
    expect(reasonsOf(fields)).toEqual([['imports.skipped.secret-as-written', true]])
  })

  it.each(['adminPassword', 'pwd', 'client_secret'])('%s is a password wherever it stands', (name) => {
    expect(reasonsOf(auth('bearer', { token: `{{${name}}}` }))).toEqual([['imports.skipped.no-value', true]])
  })

  it('another variable without a value is only advice', () => {
    expect(reasonsOf(header('X-Bed', '{{bed}}'))).toEqual([])
  })
})

it('asks for the password of a login that the adapter of Bruno sends', async () => {
  const a = bruRequest('get /a auth: wsse', { 'auth:wsse': ['username: {{u}}', 'password: {{p}}'] })
  const { skipped } = await importBruno(bruFiles({ a })('http://shop.test'))
  expect(skipped.map(({ what, sentence }) => [what, sentence.key])).toEqual([
    ['{{u}}', 'imports.skipped.as-written'],
    ['{{p}}', 'imports.skipped.no-value'],
  ])
})
