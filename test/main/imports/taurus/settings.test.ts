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
