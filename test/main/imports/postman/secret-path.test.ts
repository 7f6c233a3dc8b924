import { expect, it } from 'vitest'
import { importText } from '../../../../src/main/imports/import-text.ts'
import { parsePostman } from '../../../../src/main/imports/postman/postman.ts'
import { withScript } from './collections.ts'
import type { Imported } from '../../../../src/shared/contract/contract.ts'
import { maskUrl } from '../../../../src/shared/task/masking.ts'
import { shareableSpec } from '../../../../src/shared/task/secrets/mask-spec.ts'
import { spellingsOf } from '../../../../src/shared/task/secrets/secret-spellings.ts'
import { serve } from '../../../support/answering-server.ts'
import { bruFiles, bruRequest } from '../../../support/bruno-collections.ts'
import { runPrepared } from '../../../support/collection-run.ts'

function onMachine(requests: Parameters<typeof bruFiles>[0], values: Record<string, string>): Promise<Imported> {
  const files = Object.entries(bruFiles(requests)('http://shop.test')).map(([path, text]) => ({
    path: `c/${path}`,
    base64: Buffer.from(text).toString('base64'),
  }))
  return importText({ format: 'auto', text: '', files }, undefined, { machine: (name) => values[name] })
}

it('sends the path and the query in a variable of the machine, and does not show them', async () => {
  const { url, seen } = await serve('')
  const { origin } = new URL(url)
  const { spec } = await onMachine(
    {
      a: bruRequest('get {{process.env.HOOK}}'),
      b: bruRequest('get {{process.env.BOT}}/send'),
      c: bruRequest('get {{process.env.BASE}}/users'),
    },
    { HOOK: `${origin}/in/SEKRET123?sig=SEKRET%2B456`, BOT: `${origin}/bot1:SEKRET`, BASE: `${origin}/api/v2` },
  )
  expect(spec.steps!.map(({ request }) => request.url)).toEqual([
    `${origin}/{{raw env.HOOK_PATH}}?{{raw env.HOOK_QUERY}}`,
    `${origin}/{{raw env.BOT_PATH}}/send`,
    `${origin}/api/v2/users`,
  ])
  expect(JSON.stringify(shareableSpec(spec))).not.toContain('SEKRET')
  const logged = spellingsOf(Object.values(spec.env!)).reduce(
    (url, one) => one.maskIn(url, false),
    maskUrl(spec.env!['HOOK']!),
  )
  expect(logged).toBe(`${origin}/•••?sig=•••`)
  await runPrepared(spec)
  expect(seen.map(({ path }) => path)).toEqual(['/in/SEKRET123?sig=SEKRET%2B456', '/bot1:SEKRET/send', '/api/v2/users'])
})

it.each([false, true])('does the same for a secret of Postman (executed scripts: %s)', async (executes) => {
  const { url, seen } = await serve('')
  const { origin } = new URL(url)
  const item = ['{{hook}}', '{{open}}'].map((url) => ({ name: url.slice(2, -2), request: { url } }))
  const variable = [
    { key: 'hook', value: `${origin}/in/SEKRET 1?sig=SEKRET%2B2&a=b`, type: 'secret' },
    { key: 'open', value: `${origin}/in/A1B2` },
  ]
  const { spec } = parsePostman(withScript({ item, variable }, executes), {})
  expect(spec.steps!.map(({ request }) => request.url)).toEqual([
    `${origin}/{{raw env.hook_PATH}}?{{raw env.hook_QUERY}}&{{raw env.hook_QUERY_2}}`,
    `${origin}/in/A1B2`,
  ])
  await runPrepared(spec)
  expect(seen.map(({ path }) => path)).toEqual(['/in/SEKRET%201?sig=SEKRET%2B2&a=b', '/in/A1B2'])
})

it('leaves out a header whose name has a value of the machine, and says so', async () => {
  const a = bruRequest('get /a', { headers: ['X-{{process.env.HN}}: 1', 'X-{{process.env.OWN}}: 2'] })
  const { spec, skipped } = await onMachine({ a, '.env': 'OWN=Shop' }, { HN: 'SEKRET' })
  expect(skipped).toMatchObject([
    { what: 'X-{{process.env.HN}}', sentence: { key: 'imports.skipped.machine-name', params: { name: 'HN' } } },
  ])
  expect(spec.steps![0]!.request.headers).toMatchObject({ 'X-Shop': '2' })
  expect(JSON.stringify(shareableSpec(spec))).not.toContain('SEKRET')
})

it.each([false, true])('hides a secret path of plain words, which still selects (executed: %s)', async (executes) => {
  const { url, seen } = await serve('')
  const item = ['send', 'other'].map((name) => ({ name, request: { url: `{{hook}}/${name}` } }))
  const variable = [{ key: 'hook', value: `${url}hooks/some-plain-words`, type: 'secret' }]
  const select = ['GET /hooks/some-plain-words/send']
  const { spec, requests } = parsePostman(withScript({ item, variable }, executes), { select })
  expect(JSON.stringify([shareableSpec(spec), requests])).not.toContain('plain-words')
  await runPrepared(spec)
  expect(seen.map(({ path }) => path)).toEqual(['/hooks/some-plain-words/send'])
})

it.each([false, true])('warns that the address of a token shows it (executed: %s)', (executes) => {
  const settings = {
    grant_type: 'client_credentials',
    accessTokenUrl: '{{base}}/token',
    clientId: 'a',
    clientSecret: 'b',
  }
  const auth = { type: 'oauth2', oauth2: Object.entries(settings).map(([key, value]) => ({ key, value })) }
  const variable = [{ key: 'base', value: 'http://shop.test/plain-words', type: 'secret' }]
  const { spec, notes } = parsePostman(
    withScript({ item: [{ request: { url: '{{base}}/a' } }], auth, variable }, executes),
    {},
  )
  expect(spec.auth).toMatchObject({ tokenUrl: 'http://shop.test/plain-words/token' })
  expect(notes.skipped).toMatchObject([
    { what: 'tokenUrl: {{base}}', sentence: { key: 'imports.skipped.secret-shown' } },
  ])
})
