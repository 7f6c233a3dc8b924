import { expect, it } from 'vitest'
import { skippedOf } from '../imported.ts'
import { importCollection, recordingServer, runImported } from '../postman/collections.ts'

function exported(collection: object[], data: object, chosen?: object): object {
  const subEnvironments = chosen === undefined ? [] : [{ name: 'Staging', data: chosen }]
  return { type: 'collection.insomnia.rest/5.0', collection, environments: { data, subEnvironments } }
}

function request(name: string, path: string, scripts = {}, fields = {}): object {
  return { name, url: `{{ _.url }}${path}`, method: 'GET', meta: { id: name }, scripts, ...fields }
}

it('scripts of folders and requests are executed as they are, with the tags and templates', async () => {
  const { base, sent } = await recordingServer()
  const afterResponse = [
    "await insomnia.test('body', async () => insomnia.expect(JSON.parse(insomnia.response.body).id).to.eql(7))",
    "insomnia.environment.set('me', insomnia.response.json().user)",
    "insomnia.environment.set('me', null)",
  ].join('\n')
  const preRequest = "insomnia.request.addHeader({ key: 'X-Run', value: insomnia.info.iteration + '{{ _.api.v }}' })"
  const tags = "{% response 'body', 'login', '$.user' %} {% base64 'encode', 'normal', _.me.name ~ ':' ~ _.api.v %}"
  const children = [
    request('me', '/{{ _.me.name }}', {}, { method: 'POST', body: { text: tags } }),
    request('login', '/login', { afterResponse }),
  ]
  const result = await importCollection(
    exported([{ name: 'All', scripts: { preRequest }, children }], { url: base, api: { v: 2 } }),
  )
  expect(result.skipped).toEqual([])
  expect([result.spec.steps![0]!.after, result.spec.code!.groups!['All']]).toEqual([
    afterResponse,
    { before: preRequest },
  ])
  const { tests, iterations } = await runImported(result)
  expect([tests[0], iterations]).toEqual([['body', null], [true]])
  expect(sent).toEqual(['/login | x-run: 12', `/Ada | x-run: 12 | {"name":"Ada"} ${btoa('Ada:2')}`])
})

it.each([
  [undefined, '/base/new/new'],
  [{ a: 'chosen' }, '/chosen/chosen/new'],
])('the base environment is another one only if an environment is chosen: %j', async (chosen, path) => {
  const preRequest = [
    "insomnia.variables.set('first', insomnia.environment.get('a'))",
    "insomnia.baseEnvironment.set('a', 'new')",
    "insomnia.variables.set('base', insomnia.collectionVariables.get('a'))",
  ].join('\n')
  const { base, sent } = await recordingServer()
  const document = exported(
    [request('r', '/{{ _.first }}/{{ _.a }}/{{ _.base }}', { preRequest })],
    { url: base, a: 'base' },
    chosen,
  )
  await runImported(await importCollection(document))
  expect(sent).toEqual([path])
})

it('a secret within an object stays out of vars, and what scripts cannot see is named', async () => {
  const preRequest = "insomnia.variables.get('region'); insomnia.parentFolders.get('Us')"
  const folder = { name: 'Us', environment: { region: 'us' }, children: [request('r', '/', { preRequest })] }
  const result = await importCollection(
    exported([folder], { url: 'http://shop.test', region: 'eu', user: { password: 's3cret' } }),
  )
  expect(JSON.stringify(result.spec.vars)).not.toContain('s3cret')
  expect(skippedOf(result)).toEqual({
    'insomnia.parentFolders (Us / r: prerequest, line 1)': 'missing-api',
    'Us: _.region': 'missing-api',
  })
})
