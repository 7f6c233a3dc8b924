import { describe, expect, it } from 'vitest'
import { requestsOf, skippedOf } from '../imported.ts'
import { importFlow } from './scripts.ts'

/** Imports a request with a JSON body, and returns the body. */
async function bodyOf(json: unknown, config: object = {}, files: Record<string, string> = {}) {
  const imported = await importFlow([{ post: { url: '/', json } }], config, files)
  return { ...imported, body: imported.spec.request.body }
}

describe('the variables of an Artillery script', () => {
  const variables = {
    region: 'eu',
    size: 5,
    colour: ['red', 'dark blue'],
    id: [1, 2],
    mixed: [1, 'a'],
    user: { name: 'Ada' },
    path: '/{{ region }}/x',
    key: '{{ $randomString(8) }}',
    people: [
      { name: 'Ada', age: 36 },
      { name: 'Ben', age: 40 },
    ],
  }

  it.each<[string, string, object]>([
    ['{{ region }}', '"{{vars.region}}"', { vars: { region: 'eu' } }],
    ['{{ size }}', '{{vars.size}}', { vars: { size: '5' } }],
    ['a {{size}}', '"a {{vars.size}}"', { vars: { size: '5' } }],
    ['{{ colour }}', '"{{draw.colour}}"', { draw: { colour: '{{pick red "dark blue"}}' } }],
    ['{{ id }}', '{{draw.id}}', { draw: { id: '{{pick 1 2}}' } }],
    ['{{ mixed }}', '{{json draw.mixed}}', { draw: { mixed: '{{pick 1 a}}' } }],
    ['{{ user.name }}', '"{{vars.user_name}}"', { vars: { user_name: 'Ada' } }],
    ['{{ path }}', '"{{vars.path}}"', { vars: { path: '/eu/x' } }],
    ['{{ key }}', '"{{draw.key}}"', { draw: { key: '{{string 8}}' } }],
    ['{{ $uuid }}', '"{{draw.uuid}}"', { draw: { uuid: '{{uuid}}' } }],
    ['{{ $processEnvironment.KEY }}', '"{{env.KEY}}"', { env: { KEY: '' } }],
    ["{{ $env.KEY || 'none' }}", '"{{env.KEY}}"', { env: { KEY: 'none' } }],
    ['{{ $randomNumber(1, 9) }}', '"{{int 1 9}}"', {}],
  ])('%s becomes %s', async (written, value, expected) => {
    const { spec, body, skipped } = await bodyOf({ v: written }, { variables })
    expect(body).toBe(`{"v":${value}}`)
    expect(spec).toMatchObject(expected)
    expect(skipped).toEqual([])
  })

  it('take all fields from the same randomly chosen object', async () => {
    const { spec, body } = await bodyOf({ name: '{{ people.name }}', age: '{{ people.age }}' }, { variables })
    expect(body).toBe('{"name":{{json people.name}},"age":{{json people.age}}}')
    expect(spec.data).toMatchObject({
      people: { mode: 'random', content: '{"name":"Ada","age":36}\n{"name":"Ben","age":40}\n' },
    })
  })

  it.each(['$pick(1, 2)', '$randomNumber(1, 100) | pad(3)', '$randomNumber(a, b)', '$randomString(0)'])(
    'are reported if Artillery does not have them: %s',
    async (expression) => {
      const imported = await bodyOf({ v: `{{ ${expression} }}` })
      expect(imported.body).toBe(`{"v":"{{'{{'}} ${expression} }}"}`)
      expect(skippedOf(imported)).toEqual({ [`{{ ${expression} }}`]: 'dynamic' })
    },
  )
})

describe('the data files of an Artillery script', () => {
  it('can have more columns than the script names', async () => {
    const payload = { path: 'users.csv', fields: ['name'] }
    const { spec } = await bodyOf(['{{ name }}'], { payload }, { 'users.csv': 'ada,1,x\n' })
    expect(spec.data!['users']!.columns).toEqual(['name', 'column_2', 'column_3'])
  })

  it.each([
    [{}, false],
    [{ trim: true }, true],
  ])('keep the spaces around their values, unless the options say otherwise: %j', async (options, trim) => {
    const payload = { path: 'users.csv', fields: ['name', 'pin'], options }
    const { spec, skipped } = await bodyOf(['{{ pin }}'], { payload }, { 'users.csv': 'ada, x\n' })
    expect([spec.data!['users']!.trim, skipped]).toEqual([trim, []])
  })

  it('get the names of their columns from the script', async () => {
    const payload = [
      { path: './data/users.csv', fields: ['name', 'pin'], order: 'sequence', skipHeader: true, delimiter: ';' },
      { path: 'words.csv', fields: ['word'], cast: false },
    ]
    const files = { 'data/users.csv': 'x;y\nada;1\n', 'words.csv': 'tea\n' }
    const { spec, body, skipped } = await bodyOf(['{{ name }}', '{{ pin }}', '{{ word }}'], { payload }, files)
    expect(body).toBe('[{{json users.name}},{{json users.pin}},"{{words.word}}"]')
    expect(spec.data).toEqual({
      users: { csv: 'data/users.csv', trim: false, cast: true, delimiter: ';', columns: ['name', 'pin'], header: true },
      words: { csv: 'words.csv', trim: false, mode: 'random', columns: ['word'], header: false },
    })
    expect(skipped).toEqual([])
  })
})

describe('the captures of an Artillery request', () => {
  it.each<[string, object, string]>([
    ['a JSON value', { json: '$.items.0.id' }, '$.items[0].id'],
    ['the last element', { json: '$.items[(@.length-1)].id' }, '$.items[-1].id'],
    ['a random element', { json: '$.items[*].id' }, '$.items[*].id random'],
    ['a chosen element', { json: '$.items[?(@.x==1)].id' }, '$.items[?(@.x == 1)].id random'],
    ['a value that may be missing', { json: '$.id', strict: false }, '$.id or "undefined"'],
    ['a whole match', { regexp: 'id=(\\d+)' }, 'body "id=(?:\\\\d+)"'],
    ['a group', { regexp: 'a(b)=(?<n>\\d+)', group: 'n', flags: 'i' }, 'body "(?i)a(?:b)=(\\\\d+)"'],
    ['a header', { header: 'Location' }, 'header location'],
    ['an input', { selector: 'input[name="csrf"]', attr: 'value' }, 'input csrf'],
    ['XML', { xpath: '//id' }, 'xpath "//id"'],
  ])('become extractions: %s', async (_, capture, expected) => {
    const imported = await importFlow([
      { get: { url: '/a', capture: { ...capture, as: 'id' } } },
      { get: '/b/{{ id }}' },
    ])
    expect(imported.spec.steps![0]!.extract).toEqual({ id: expected })
    expect(Object.values(requestsOf(imported))[1]!.url).toBe('http://shop.test/b/{{step.id}}')
    expect(skippedOf(imported)).toEqual({})
  })

  it('are required even if nothing uses them, and reported if they are not possible', async () => {
    const capture = [
      { json: '$.a', as: 'a' },
      { selector: 'ul > li:first', as: 'b' },
    ]
    const imported = await importFlow([{ get: { url: '/a', capture } }, { get: '/{{ b }}' }])
    expect(imported.spec.steps![0]!.extract).toEqual({ a: '$.a as json' })
    expect(skippedOf(imported)).toEqual({ 'scenario 1: GET /a: b': 'extraction', '{{ b }}': 'no-property' })
  })

  it('keep the type of a value in JSON', async () => {
    const { spec } = await importFlow([
      {
        get: {
          url: '/a',
          capture: [
            { json: '$.id', as: 'id' },
            { header: 'etag', as: 'tag' },
          ],
        },
      },
      { post: { url: '/b', json: { id: '{{ id }}', tag: '{{ tag }}' } } },
    ])
    expect(spec.steps![1]!.request.body).toBe('{"id":{{step.id_json}},"tag":"{{step.tag}}"}')
    expect(spec.steps![0]!.extract).toEqual({ id_json: '$.id as json', tag: 'header etag' })
  })

  it('are extracted both as JSON and as text if they are used in both ways', async () => {
    const { spec } = await importFlow([
      { get: { url: '/a', capture: { json: '$.id', as: 'id', strict: false } } },
      { post: { url: '/b/{{ id }}', json: ['{{ id }}'] } },
    ])
    expect(spec.steps![0]!.extract).toEqual({ id: '$.id or "undefined"', id_json: '$.id as json or "\\"\\""' })
  })
})
