import { expect, it } from 'vitest'
import { importCollection, item, pairs, recordingServer, runImported } from './collections.ts'

/** A collection sends the same with and without a script. */

const post = (body: object, path = '/') => item(path, {}, { method: 'POST', body })
const auth = (type: string, values: object) => item('/?a=1', {}, { auth: { type, [type]: pairs(values) } })

const PLACES: Record<string, (text: string) => object> = {
  path: (text) => item(`/a${text}b`),
  query: (text) => item(`/?q=a${text}b`),
  header: (text) => item('/', {}, { header: pairs({ 'X-A': `a${text}b` }) }),
  cookie: (text) => item('/', {}, { header: pairs({ Cookie: `c=a${text}b` }) }),
  json: (text) => post({ mode: 'raw', raw: `["${text}",${text}]`, options: { raw: { language: 'json' } } }),
  form: (text) => post({ mode: 'urlencoded', urlencoded: pairs({ a: text }) }),
  'name in a form': (text) => post({ mode: 'urlencoded', urlencoded: pairs({ [`ä${text}`]: text }) }),
  part: (text) => post({ mode: 'formdata', formdata: pairs({ a: `{"b":"${text}"}` }) }),
  graphql: (text) => post({ mode: 'graphql', graphql: { query: `a${text}`, variables: '{"b":"{{v}}"}' } }),
  'API key': (text) => auth('apikey', { key: 'k', value: text, in: 'query' }),
  token: (text) => auth('bearer', { token: `a${text}b` }),
}
const USUAL = ['a@b.c:1,2', 'x y', 'é', 'a/b?c=d&e+f', '!()*$;', '%41', '"<>[]']
const RARE = ["'", '%', '#', '\\', '^|', '`', '{a}', '/../', '/*c*/', '', '{{none}}']

async function sentBy(request: object, v: string, executes: boolean): Promise<{ sent: string[]; isPlain: boolean }> {
  const { base, sent } = await recordingServer()
  const imported = await importCollection({ variable: pairs({ base, v }), item: [request] }, {}, executes)
  const { env, imported: record, code } = imported.spec
  await runImported({ ...imported, spec: { ...imported.spec, env: { ...env, ...record?.defaults } } })
  return { sent: sent.map((one) => one.replace(/stampede-\w+/g, '')), isPlain: code === undefined }
}

it.each(Object.entries(PLACES))('%s', async (place, requestWith) => {
  for (const text of [...USUAL, ...RARE])
    for (const request of [requestWith(text), requestWith('{{v}}')]) {
      const [without, executed] = [await sentBy(request, text, false), await sentBy(request, text, true)]
      expect.soft(without.sent, JSON.stringify([text, request])).toEqual(executed.sent)
      if (USUAL.includes(text) && !/cookie|API|part/.test(place)) expect.soft(without.isPlain, text).toBe(true)
    }
})

it('fields of a form have the order that newman gives them', async () => {
  const urlencoded = ['b', '1', 'b'].map((key, value) => ({ key, value }))
  for (const executes of [false, true])
    expect((await sentBy(post({ mode: 'urlencoded', urlencoded }), '', executes)).sent).toEqual(['/ | 1=1&b=0&b=2'])
})

it.each([
  [['/a', 'b'], '//a/b'],
  [['', 'a'], '//a'],
  ['/a/b', '/a/b'],
])('the path %j is sent as %s, as by newman', async (path, sent) => {
  const request = item('', {}, { url: { host: ['{{base}}'], path } })
  for (const executes of [false, true]) expect((await sentBy(request, '', executes)).sent).toEqual([sent])
})
