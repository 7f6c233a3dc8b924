import { Ajv2020 } from 'ajv/dist/2020.js'
import { describe, expect, it } from 'vitest'
import { imported, skippedOf } from '../imported.ts'

const ref = (name: string): object => ({ $ref: `#/components/schemas/${name}` })
const object = (properties: object, required = Object.keys(properties)): object => ({
  type: 'object',
  properties,
  required,
})

const components = {
  schemas: {
    Tree: object({ name: { type: 'string' }, parent: ref('Tree'), children: { type: 'array', items: ref('Tree') } }, [
      'name',
      'children',
    ]),
    Link: object({ next: { anyOf: [ref('Link'), { type: 'null' }] } }),
    Audited: object({ note: { type: 'string' } }, []),
    Named: { ...object({ name: { type: 'string' } }), example: { name: 'Ada' } },
    Pet: {
      ...object({ kind: { type: 'string' } }),
      discriminator: { propertyName: 'kind', mapping: { cat: '#/components/schemas/Cat' } },
      oneOf: [ref('Cat')],
    },
    Cat: { allOf: [ref('Pet'), object({ lives: { type: 'integer' } })] },
  },
}

function importedWith(type: string, media: object) {
  const requestBody = { required: true, content: { [type]: media } }
  const paths = { '/a': { post: { requestBody } } }
  return imported({ openapi: '3.1.0', servers: [{ url: 'http://api.test' }], paths, components })
}

async function jsonFor(schema: object, media: object = {}): Promise<unknown> {
  const { request, vars } = (await importedWith('application/json', { schema, ...media })).spec
  return JSON.parse(request.body!.replace(/\{\{vars\.(\w+)\}\}/g, (_, name: string) => vars![name]!))
}

describe('a generated JSON body', () => {
  const ajv = new Ajv2020({ strict: false, validateFormats: false })
  const text = (pattern: string, more: object = {}): object => ({ type: 'string', pattern, ...more })

  it.each<[string, object]>([
    ['an id with a prefix', text('^DF[0-9a-fA-F]{32}$')],
    ['alternatives and groups', text('^(\\+49|0)\\d{3}-(?:[^\\s/]+\\.){2}\\w+$')],
    ['a pattern and a length', text('^[A-Z]+(-[A-Z]+)*$', { minLength: 12, maxLength: 12 })],
    ['a password', text('^(?=.*[a-z])(?=.*[A-Z])(?=.*\\d)(?=.*\\W).{8,}$', { format: 'password' })],
    ['Unicode classes', text('^\\p{Lu}[а-я]{2}$')],
    ['a repeated group', text('^(a|b)-\\1$')],
    ['exclusive limits', { type: 'number', exclusiveMinimum: 0, exclusiveMaximum: 1 }],
    ['a multiple', { type: 'integer', minimum: 1, multipleOf: 5 }],
    ['a negative number', { type: 'integer', exclusiveMaximum: -3 }],
    ['null as the first type', { type: ['null', 'string'], not: { const: null } }],
    ['null as the first alternative', { anyOf: [{ type: 'null' }, { type: 'integer' }], not: { const: null } }],
    ['a default that is not allowed', { type: 'string', enum: ['a', 'b'], default: 'none' }],
    ['unique items', { type: 'array', items: { type: 'string' }, minItems: 3, uniqueItems: true }],
    ['items without a type', { type: 'array', items: {}, minItems: 1, not: { contains: { const: null } } }],
    ['a tuple', { type: 'array', prefixItems: [{ type: 'number' }, { type: 'boolean' }], minItems: 2 }],
    ['recursion', ref('Tree')],
    [
      'a base that a property has too',
      { allOf: [object({ inner: { allOf: [object({ a: { type: 'integer' } }), ref('Audited')] } }), ref('Audited')] },
    ],
    ['a long vector', { type: 'array', items: { type: 'number' }, minItems: 1536 }],
    ['values that can only be null', object({ a: { type: 'null' }, b: { type: ['string', 'null'], const: null } })],
    ['recursion that ends with null', ref('Link')],
    ['a required property that is not described', { type: 'object', required: ['id'] }],
    ['an example in one of several parts', { allOf: [ref('Named'), object({ age: { type: 'integer' } })] }],
    [
      'properties that exclude each other',
      {
        ...object({ url: { type: 'string' }, html: { type: 'string' } }, []),
        oneOf: [{ required: ['url'] }, { required: ['html'] }],
      },
    ],
    [
      'examples of the wrong type',
      object({ a: { type: 'string', example: 7 }, b: { type: 'boolean', example: 'true' } }),
    ],
    [
      'required properties at a great depth',
      Array.from({ length: 12 }).reduce<object>((inner) => object({ inner }), { type: 'integer' }),
    ],
  ])('is valid for a schema with %s', async (_, value) => {
    const schema = object({ value })
    const validate = ajv.compile({ ...schema, components })
    const body = await jsonFor(schema)
    expect(validate(body) ? [] : [body, validate.errors]).toEqual([])
  })

  it('names the chosen alternative in its discriminator', async () => {
    expect(await jsonFor(ref('Pet'))).toEqual({ kind: 'cat', lives: 1 })
    expect(await jsonFor(ref('Cat'))).toEqual({ kind: 'cat', lives: 1 })
  })

  it('uses 1 for ids, and Base64 for bytes', async () => {
    const schema = object({ userId: { type: 'string' }, count: { type: 'integer' }, photo: { format: 'byte' } })
    expect(await jsonFor(schema)).toEqual({ userId: '1', count: 1, photo: 'c3RyaW5n' })
  })

  it('is not quoted again if its example is JSON in a text', async () => {
    expect(await jsonFor({ type: 'object' }, { example: '{"a":1}' })).toEqual({ a: 1 })
  })

  it.each(['((a{999}){999}){999}', '(){99999999999}', '(a\\1)', '[', '('.repeat(50_000)])(
    'ignores a pattern that is invalid or has no short match (%#)',
    async (pattern) => {
      expect(await jsonFor({ type: 'string', pattern })).toBe('string')
    },
  )
})

it.each([
  ['application/json', '{}', 'no-sample'],
  ['application/octet-stream', expect.stringContaining('real file'), 'placeholder-file'],
])(
  'a required body of the type %s without a schema is a placeholder, which is reported',
  async (type, body, reason) => {
    const result = await importedWith(type, {})
    expect(result.spec.request).toMatchObject({ headers: { 'Content-Type': type }, body })
    expect(skippedOf(result)).toEqual({ [`POST /a: ${type}`]: reason })
  },
)

describe('a generated form', () => {
  const ids = { type: 'array', example: [1, 2] }
  const address = { type: 'object', example: { city: 'Bern' } }

  it('repeats the field of a list, and writes an object in the style of its encoding', async () => {
    const { spec } = await importedWith('application/x-www-form-urlencoded', {
      schema: object({ ids, address, note: address }),
      encoding: { address: { style: 'deepObject' } },
    })
    expect(spec.request.form).toEqual({
      ids: ['{{vars.a_ids}}', '{{vars.a_ids_2}}'],
      'address[city]': 'Bern',
      note: '{"city":"Bern"}',
    })
  })

  it('has a part for each item, a type for JSON, and a placeholder for a required file', async () => {
    const file = { type: 'string', format: 'binary' }
    const schema = { allOf: [object({ ids, address }), object({ photo: file, extra: file }, ['photo'])] }
    const result = await importedWith('multipart/form-data', { schema })
    expect(result.spec.request.multipart).toEqual([
      { name: 'ids', value: '{{vars.a_ids}}' },
      { name: 'ids', value: '{{vars.a_ids_2}}' },
      { name: 'address', value: '{"city":"Bern"}', contentType: 'application/json' },
      { name: 'photo', value: expect.stringContaining('real file'), filename: 'file.txt', contentType: 'text/plain' },
    ])
    expect(skippedOf(result)).toMatchObject({ 'POST /a: photo': 'placeholder-file', 'POST /a: extra': 'optional' })
  })
})
