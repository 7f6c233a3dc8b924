import { describe, expect, it } from 'vitest'
import { parseCurl } from '../../../src/main/imports/curl/curl.ts'
import { toCurl } from '../../../src/shared/task/commands/to-curl.ts'
import { imported, skippedOf } from './imported.ts'
import { events, pairs } from './postman/collections.ts'

const KEYS = { type: 'aws', accessKeyId: 'id', secretAccessKey: 'a/b:c' }
const GATEWAY = 'https://a1.execute-api.eu-west-1.amazonaws.com'

describe('curl', () => {
  it('reads --aws-sigv4 with -u and the token, and writes them again', () => {
    const { spec, skipped } = parseCurl(
      `curl --aws-sigv4 aws:amz:eu-west-1:s3 -u id:a/b:c -H 'x-amz-security-token: t' http://s3.test/a`,
    )
    expect([spec.auth, spec.request.headers, skipped]).toEqual([
      { ...KEYS, sessionToken: 't', region: 'eu-west-1', service: 's3' },
      {},
      [],
    ])
    const copied = parseCurl(toCurl({ ...spec, request: { ...spec.request, body: 'x' } })).spec
    expect([copied.auth, copied.request.headers]).toEqual([
      spec.auth,
      { 'Content-Type': 'application/octet-stream', 'X-Amz-Content-Sha256': 'UNSIGNED-PAYLOAD' },
    ])
  })

  it('takes the service and the region from the host', () => {
    expect(parseCurl('curl --aws-sigv4 aws:amz -u id:a/b:c https://sqs.eu-west-1.amazonaws.com/').spec.auth).toEqual({
      ...KEYS,
      region: 'eu-west-1',
      service: 'sqs',
    })
  })

  it.each([
    ['--aws-sigv4 osc -u id:key http://api.eu.example/', { '--aws-sigv4 osc': 'auth-kind' }],
    ['--aws-sigv4 aws:amz -u id:key http://localhost/', { '--aws-sigv4 aws:amz': 'aws-scope' }],
    ['--aws-sigv4 aws:amz:eu:s3 http://localhost/', { '--aws-sigv4': 'auth-value' }],
  ])('names %s, and does not send the key as a password', (words, skipped) => {
    const found = parseCurl(`curl ${words}`)
    expect([found.spec.auth, skippedOf(found)]).toEqual([undefined, skipped])
  })
})

describe('Postman', () => {
  const awsv4 = (settings) => ({ type: 'awsv4', awsv4: pairs(settings) })
  const item = (name, auth, more) => ({ name, request: { url: `http://api.test/${name}`, auth }, ...more })
  const collection = (items, variables) => ({
    info: { _postman_id: '1' },
    auth: awsv4({ accessKey: '{{id}}', secretKey: '{{secret}}', sessionToken: '', addAuthDataToQuery: false }),
    variable: pairs(variables),
    item: items,
  })

  it('inherits awsv4 with its variables and defaults', async () => {
    const own = awsv4({ accessKey: 'b', secretKey: 'c', region: 'eu-west-1', service: 's3', addAuthDataToQuery: true })
    const items = [item('a'), item('b', own), item('c', { type: 'noauth' })]
    const found = await imported(collection(items, { id: 'ada', secret: 'open-sesame' }))
    expect([found.spec.auth, ...found.spec.steps.map(({ auth }) => auth)]).toEqual([
      {
        type: 'aws',
        accessKeyId: '{{vars.id}}',
        secretAccessKey: '{{env.secret}}',
        region: 'us-east-1',
        service: 'execute-api',
      },
      undefined,
      { type: 'aws', accessKeyId: 'b', secretAccessKey: 'c', region: 'eu-west-1', service: 's3' },
      'none',
    ])
    expect(skippedOf(found)).toEqual({ 'b: addAuthDataToQuery': 'aws-query' })
  })

  it('executes the scripts that set the keys', async () => {
    const test = `pm.collectionVariables.set('secret', pm.response.json().key)`
    const items = [item('login', { type: 'noauth' }, { event: events({ test }) }), item('a')]
    const { spec } = await imported(collection(items, { id: 'ada' }))
    expect(spec.steps[1].auth).toMatchObject({
      type: 'aws',
      accessKeyId: '{{pm id}}',
      secretAccessKey: '{{pm secret}}',
    })
  })
})

describe('Insomnia', () => {
  const exported = (base) => ({
    _type: 'export',
    __export_format: 4,
    resources: [
      { _type: 'workspace', _id: 'wrk', name: 'API' },
      { _type: 'environment', _id: 'env', parentId: 'wrk', data: { base } },
      {
        _type: 'request',
        _id: 'a',
        parentId: 'wrk',
        name: 'a',
        method: 'GET',
        url: '{{ _.base }}/a',
        authentication: { ...KEYS, type: 'iam' },
      },
    ],
  })

  it('reads iam, with the service and the region of the host', async () => {
    const found = await imported(exported(GATEWAY))
    expect([found.spec.auth, skippedOf(found)]).toEqual([{ ...KEYS, region: 'eu-west-1', service: 'execute-api' }, {}])
  })

  it('says if the host names no service', async () => {
    expect(skippedOf(await imported(exported('http://api.test')))).toEqual({ 'a: aws': 'aws-scope' })
  })
})

it.each([
  [GATEWAY, 'eu-west-1'],
  ['https://api.test', '{{env.SIGV4_REGION}}'],
])('OpenAPI: the scheme of API Gateway at %s', async (url, region) => {
  const sigv4 = { type: 'apiKey', name: 'Authorization', in: 'header', 'x-amazon-apigateway-authtype': 'awsSigv4' }
  const { spec } = await imported({
    openapi: '3.0.1',
    info: { title: 'API', version: '1' },
    servers: [{ url }],
    paths: { '/a': { get: { security: [{ sigv4: [] }], responses: {} } } },
    components: { securitySchemes: { sigv4 } },
  })
  expect(spec.auth).toEqual({
    type: 'aws',
    accessKeyId: '{{env.SIGV4_ACCESS_KEY_ID}}',
    secretAccessKey: '{{env.SIGV4_SECRET_ACCESS_KEY}}',
    region,
    service: 'execute-api',
  })
})
