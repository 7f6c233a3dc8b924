import { expect, it } from 'vitest'
import { importText } from '../../../../src/main/imports/import-text.ts'

async function taskWith(setting: string): Promise<string> {
  const text = `execution: [{ scenario: shop }]\nscenarios:\n  shop:\n    requests: ['http://127.0.0.1/']\n    ${setting}\n`
  return JSON.stringify((await importText({ format: 'auto', text })).spec)
}

it.each(['follow-redirects', 'retrieve-resources', 'keepalive'])('reads `%s: no` and `off` as false', async (name) => {
  const expected = await taskWith(`${name}: false`)
  expect([await taskWith(`${name}: no`), await taskWith(`${name}: off`)]).toEqual([expected, expected])
})

it('sends the cookies of a scenario', async () => {
  expect(await taskWith('cookies: [{ name: region, value: eu, domain: 127.0.0.1 }]')).toContain('"Cookie":"region=eu"')
})

it.each([
  ['a header', 'headers: { x-id: ID }'],
  ['a form', 'method: POST, body: { id: ID }'],
  ['JSON', 'method: POST, headers: { content-type: application/json }, body: { ids: [ID] }'],
])('keeps all digits of a long id in %s', async (_, fields) => {
  const id = '12345678901234567891'
  const text = `execution: [{ scenario: { requests: [{ url: 'http://127.0.0.1/', ${fields.replace('ID', id)} }] } }]`
  const { request } = (await importText({ format: 'auto', text })).spec
  expect([request.headers?.['x-id'], request.form?.['id'], request.body]).toContainEqual(
    expect.stringMatching(new RegExp(`^(?:${id}|\\{"ids":\\[${id}\\]\\})$`)),
  )
})
