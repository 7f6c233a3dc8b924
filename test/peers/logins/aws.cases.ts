// AWS Signature Version 4 against MinIO, and beside aws4, curl, newman and k6.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { createHash, randomBytes } from 'node:crypto'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import * as fc from 'fast-check'
import { awsSignedHeaders } from '../../../src/main/engine/request/aws-signature.ts'
import { toCurl } from '../../../src/shared/task/commands/to-curl.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { endWithTests } from '../../support/end-with-tests.ts'
import { startRedis } from '../../support/redis.ts'
import { k6Run } from '../k6/tools.ts'
import { runNewman } from '../postman/newman.ts'
import { installPackages, installRedis, runIn, Skipped, STAMPEDE, writeFiles, type Cases } from '../programs.ts'
import { KEYS, minio } from './minio.ts'

const CLI = STAMPEDE.slice(0, 2)
const OUTPUTS = ['-o', 'out.json', '-o', 'out.html', '-o', 'md=out.md', '--request-log', 'out.csv']
const OBJECTS = ['a b', 'a+b=c&d', "it's (1)*!", 'größe/书.txt', '100%/50%25', 'q?#[x]', '~@:,;$']
const SCOPE = { type: 'aws', region: 'us-east-1', service: 's3' }
const OWN_KEYS = { ...SCOPE, accessKeyId: '{{u.id}}', secretAccessKey: '{{u.sk}}' }
/** The tasks name it, and an environment replaces it. */
const SERVER = 'https://s3.invalid'

/** Names that do not say what is secret. */
const usersFile = (keys = KEYS): string => ['id,sk', ...keys.map(({ id, secret }) => `${id},${secret}`)].join('\n')
const ok = (name: string, request: object, ...checks: string[]) => ({
  name,
  request,
  checks: ['status == 200', ...checks],
})

/** Gets temporary keys, and stores them where the case can read them. */
const LOGIN = [
  {
    name: 'login',
    once: 'user',
    auth: { ...OWN_KEYS, service: 'sts' },
    request: { method: 'POST', url: `${SERVER}/`, form: { Action: 'AssumeRole', Version: '2011-06-15' } },
    extract: { a: 'body "<AccessKeyId>(.*?)<"', b: 'body "<SecretAccessKey>(.*?)<"', c: 'body "<SessionToken>(.*?)<"' },
  },
  {
    ...ok('note', { method: 'PUT', url: `${SERVER}/load/{{u.id}}/notes/{{uuid}}`, body: '{{step.b}} {{step.c}} ' }),
    once: 'user',
  },
]
const TEMPORARY = { ...SCOPE, accessKeyId: '{{step.a}}', secretAccessKey: '{{step.b}}', sessionToken: '{{step.c}}' }

function objectSteps(folder: string): object[] {
  const at = `${SERVER}/load/{{u.id}}/${folder}`
  const ofKeys = OBJECTS.flatMap((_, i) => [
    ok(`put ${i}`, {
      method: 'PUT',
      url: `${at}/{{vars.k${i}}}`,
      body: `{{u.id}} ${i}`,
      headers: { 'x-amz-meta-n': 'a  b' },
    }),
    ok(`get ${i}`, { url: `${at}/{{vars.k${i}}}` }, `body contains "{{u.id}} ${i}"`),
    ok(
      `list ${i}`,
      { url: `${SERVER}/load?prefix={{u.id}}/${folder}/{{vars.k${i}}}&list-type=2&start-after=+!&fetch-owner=true` },
      'body contains "<KeyCount>1<"',
    ),
  ])
  return [
    ...ofKeys,
    ok('as written', { method: 'PUT', url: `${at}/raw/(1)+*'!,=@ä`, body: 'x' }),
    ok('large', { method: 'PUT', url: `${at}/large`, bodyFile: 'large.bin' }),
    ok('parts', {
      method: 'PUT',
      url: `${at}/parts`,
      multipart: [
        { name: 'a', value: '{{uuid}}' },
        { name: 'f', file: 'large.bin' },
      ],
    }),
    {
      ...ok('code', { method: 'PUT', url: `${at}/x`, body: 'x' }),
      before: `pm.request.url.path.push('é 1'); pm.request.body.raw = 'y'`,
    },
    {
      name: 'foreign',
      request: { url: `${SERVER}/load/nobody/a` },
      checks: ['status == 403', 'body contains "AccessDenied"'],
      thinkTime: '100ms',
    },
  ]
}

/** Two scenarios of five users: with their own keys over HTTP/1.1, and with those of a login over HTTP/2. */
async function writeTask(folder: string): Promise<Buffer> {
  const load = { users: 5, iterationsPerUser: 1 }
  const task = {
    name: 'S3',
    data: { u: { csv: 'u.csv', mode: 'user' } },
    vars: Object.fromEntries(OBJECTS.map((key, i) => [`k${i}`, key])),
    thresholds: ['errors < 0.1%'],
    scenarios: {
      own: {
        load,
        transport: { insecure: true, timeout: '1m', protocol: 'http1' },
        auth: OWN_KEYS,
        steps: objectSteps('own'),
      },
      temporary: {
        load,
        transport: { insecure: true, timeout: '1m', protocol: 'http2' },
        auth: TEMPORARY,
        steps: [...LOGIN, ...objectSteps('temporary')],
      },
    },
  }
  const environments = { schema: 'stampede.environments/1', environments: { local: { target: (await minio()).url } } }
  writeFiles(folder, {
    'task.json': JSON.stringify(task),
    'u.csv': usersFile(),
    'stampede.environments.yaml': JSON.stringify(environments),
  })
  const large = randomBytes(4_300_000)
  writeFileSync(join(folder, 'large.bin'), large)
  return large
}

async function objectsOn(pattern: RegExp): Promise<string[]> {
  const lines = (await minio()).mc('ls', '-r', '--json', 's3/load').split('\n').filter(Boolean)
  return lines.map((line) => JSON.parse(line).key).filter((key) => pattern.test(key))
}

/**
 * The stored runs, and the task as it is shown. The stored task itself keeps its secrets, to be started again. A cluster
 * keeps only the run of such a task.
 */
async function storedTexts(folder: string, flags: string[] = []): Promise<string[]> {
  const { id, taskId } = JSON.parse(readFileSync(join(folder, 'out.json'), 'utf8')).run
  const command = flags.length > 0 ? ['history', id] : ['task', 'show', taskId]
  const shown = await runIn(folder, [...CLI, ...command, '--json', ...flags])
  assert.equal(shown.code, 0, shown.output)
  if (flags.length > 0) return [shown.output]
  const database = new DatabaseSync(join(folder, '.data', 'stampede.db'), { readOnly: true })
  const rows = ['runs', 'points', 'events'].map((table) => database.prepare(`SELECT * FROM ${table}`).all())
  database.close()
  return [shown.output, JSON.stringify(rows)]
}

/** Searches these texts and the files that the commands have written. Returns the number of secrets. */
async function assertNoSecrets(folder: string, outputs: string[], more: string[] = []): Promise<number> {
  const notes = await objectsOn(/\/notes\//)
  const issued = notes.length === 0 ? '' : (await minio()).mc('cat', ...notes.map((key) => `s3/load/${key}`))
  const secrets = [...KEYS.map(({ secret }) => secret), ...issued.split(' ').filter(Boolean), ...more]
  const files = readdirSync(folder).filter((name) => name.startsWith('out.'))
  const texts = [...outputs, ...files.map((name) => readFileSync(join(folder, name), 'utf8'))]
  for (const [i, text] of texts.entries())
    for (const secret of secrets)
      assert(!text.includes(secret.slice(-16)), `Output ${i} of ${texts.length} has a secret: ${secret}`)
  return secrets.length
}

async function runTask(folder: string, flags: string[] = []): Promise<string> {
  const { mc } = await minio()
  mc('rm', '-r', '--force', 's3/load')
  const large = await writeTask(folder)
  const run = await runIn(folder, [...STAMPEDE, 'task.json', '--environment', 'local', ...OUTPUTS, ...flags])
  assert.equal(run.code, 0, run.output)
  const stored = (await objectsOn(/\/(?:own|temporary)\//)).map((key) => key.replace(/\/\w+\//, ' '))
  const names = [...OBJECTS, "raw/(1)+*'!,=@ä", 'large', 'parts', 'x/é 1']
  assert.deepEqual(stored.sort(), KEYS.flatMap(({ id }) => names.map((name) => `${id} ${name}`)).sort())
  const { etag } = JSON.parse(mc('stat', '--json', `s3/load/${(await objectsOn(/\/large$/))[0]}`))
  assert.equal(etag, createHash('md5').update(large).digest('hex'))
  const tried = await runIn(folder, [...CLI, 'try', 'task.json', '--environment', 'local', '--scenario', 'temporary'])
  assert.equal(tried.code, 0, tried.output)
  const secrets = await assertNoSecrets(folder, [
    run.output,
    tried.output,
    ...(await storedTexts(folder, flags.slice(0, 4))),
  ])
  const requests = readFileSync(join(folder, 'out.csv'), 'utf8').trim().split('\n').length - 1
  return `${requests} requests of 10 users, ${stored.length} objects in their own folders, none of ${secrets} secrets in an output`
}

/** The library of k6. Without access to the web, `K6_JSLIB_AWS` names a folder with its files. */
const JSLIB = process.env.K6_JSLIB_AWS ?? 'https://jslib.k6.io/aws/0.14.0'

const k6Script = (from: string): string => `
import http from 'k6/http'
import { check } from 'k6'
import { AWSConfig, S3Client } from '${from}/s3.js'
import { Endpoint, SignatureV4 } from '${from}/signature.js'
export const options = {
  insecureSkipTLSVerify: true,
  scenarios: { s3: { executor: 'per-vu-iterations', vus: 10, iterations: 1 } },
  thresholds: { checks: ['rate==1'] },
}
const rows = open('./u.csv').split('\\n').slice(1).map((line) => line.split(','))
export default async function () {
  const [accessKeyId, secretAccessKey] = rows[__VU - 1]
  const client = (secretAccessKey) => new S3Client(new AWSConfig({ region: 'us-east-1', accessKeyId, secretAccessKey, endpoint: __ENV.S3 }))
  const [s3, folder] = [client(secretAccessKey), accessKeyId + '/' + __ENV.TOOL + '/']
  for (const name of ['plain.txt', 'a b/größe']) {
    await s3.putObject('load', folder + name, 'Grüße ' + name, { contentType: 'text/plain' })
    check(await s3.getObject('load', folder + name), { text: ({ data }) => data === 'Grüße ' + name })
  }
  await s3.putObject('load', folder + 'bytes', new Uint8Array([0, 255, 128]).buffer)
  const { data } = await s3.getObject('load', folder + 'bytes', { Accept: 'application/octet-stream' })
  check(data, { bytes: () => new Uint8Array(data).join() === '0,255,128' })
  await s3.deleteObject('load', folder + 'bytes')
  const listed = await s3.listObjects('load', folder)
  check(listed, { list: () => listed.map(({ key, size }) => key.slice(folder.length) + size).join() === 'a b/größe19,plain.txt17' })
  const signer = new SignatureV4({ service: 's3', region: 'us-east-1', credentials: { accessKeyId, secretAccessKey }, uriEscapePath: false, applyChecksum: true })
  const request = () => ({ method: 'GET', endpoint: new Endpoint(__ENV.S3), path: '/load/' + folder + 'plain.txt', headers: {} })
  const signed = signer.sign(request())
  check(http.get(signed.url, { headers: signed.headers }), { sign: ({ status }) => status === 200 })
  const unsigned = { 'x-amz-content-sha256': 'UNSIGNED-PAYLOAD' }
  const presigned = signer.presign({ ...request(), headers: unsigned }, { expiresIn: 60 })
  check(http.get(presigned.url, { headers: presigned.headers }), { presign: ({ status }) => status === 200 })
  const refusal = await client('wrong-secret-of-a-user').getObject('load', folder + 'plain.txt').catch((error) => error)
  check(refusal, { wrong: ({ code }) => code === 'SignatureDoesNotMatch' })
}`

export const cases: Cases = {
  users: (folder) => runTask(folder),

  async cluster(folder) {
    installRedis()
    const redis = await startRedis()
    const secretFile = join(folder, 'cluster.secret')
    writeFileSync(secretFile, 'protects the keys', { mode: 0o600 })
    const cluster = ['--redis', redis.url, '--secret-file', secretFile]
    const workers = ['a', 'b'].map((name) => {
      const flags = ['worker', ...cluster, '--name', name, '--may-lead', '--allow-scripts', '--data-dir', name]
      return endWithTests(spawn(CLI[0], [CLI[1], ...flags], { cwd: folder, stdio: 'ignore' }), 'SIGTERM')
    })
    try {
      return await runTask(folder, [...cluster, '--workers', '2', '--no-local-load'])
    } finally {
      for (const worker of workers) worker.kill()
      await redis.stop()
    }
  },

  async 'wrong secret'(folder) {
    const wrong = KEYS.map(({ id, secret }) => ({ id, secret: `${secret}-but-wrong` }))
    const task = {
      load: { users: 10, iterationsPerUser: 2 },
      transport: { insecure: true },
      data: { u: { csv: 'u.csv', mode: 'user' } },
      auth: OWN_KEYS,
      request: { url: `${(await minio()).url}/load?prefix={{u.id}}` },
      thresholds: ['errors < 0.1%'],
    }
    writeFiles(folder, { 'task.json': JSON.stringify(task), 'u.csv': usersFile(wrong), 'right.csv': usersFile() })
    const right = await runIn(folder, [...STAMPEDE, 'task.json', '--csv', 'u=right.csv'])
    assert.equal(right.code, 0, right.output)
    const [run, tried] = [
      await runIn(folder, [...STAMPEDE, 'task.json', ...OUTPUTS]),
      await runIn(folder, [...CLI, 'try', 'task.json']),
    ]
    assert.equal(run.code, 99, run.output)
    assert.match(tried.output, /SignatureDoesNotMatch/)
    assert.equal(readFileSync(join(folder, 'out.csv'), 'utf8').match(/,403,/g).length, 20)
    await assertNoSecrets(
      folder,
      [run.output, tried.output, ...(await storedTexts(folder))],
      wrong.map(({ secret }) => secret),
    )
    return '20 of 20 requests refused, exit code 99; with the right keys none'
  },

  async curl(folder) {
    const [{ id, secret }, { url, mc }] = [KEYS[0], await minio()]
    const request = { method: 'PUT', url: `${url}/load/${id}/curl`, body: 'from curl' }
    const auth = { ...SCOPE, accessKeyId: id, secretAccessKey: secret }
    const command = toCurl(
      requireTaskSpec({ load: { rate: 1, duration: '1s' }, request, auth, transport: { insecure: true } }),
    )
    writeFiles(folder, { 'put.sh': command })
    const flags = [
      '--auth',
      'aws',
      '-u',
      id,
      '--aws-region',
      'us-east-1',
      '--aws-service',
      's3',
      '-k',
      '-X',
      'PUT',
      '-b',
      request.body,
    ]
    const once = ['--users', '1', '--iterations', '1']
    for (const line of [
      ['sh', 'put.sh'],
      [...STAMPEDE, 'put.sh', ...once],
      [...STAMPEDE, request.url, ...flags, ...once],
    ]) {
      const { output } = await runIn(folder, line, { STAMPEDE_AUTH_SECRET: secret })
      assert.equal((await objectsOn(/\/curl$/)).length, 1, output)
      mc('rm', `s3/load/${id}/curl`)
    }
    return 'the copied command, its import and the flags store the object'
  },

  async postman(folder) {
    const [{ id, secret }, { url }] = [KEYS[1], await minio()]
    const pairs = (values: object) => Object.entries(values).map(([key, value]) => ({ key, value }))
    const item = (method: string, path: string, test: string, more = {}) => ({
      name: `${method} ${path}`,
      request: { method, url: `{{base}}/load${path}`, ...more },
      event: [
        { listen: 'test', script: { exec: [`pm.test('ok', () => { pm.response.to.have.status(200); ${test} })`] } },
      ],
    })
    const collection = (before: string[]) => ({
      info: { name: 'S3', _postman_id: '1' },
      auth: { type: 'awsv4', awsv4: pairs({ accessKey: '{{id}}', secretKey: '{{secret}}', service: 's3' }) },
      variable: pairs({ base: url, id, secret: before.length === 0 ? secret : 'set by the script' }),
      event: [{ listen: 'prerequest', script: { exec: before } }],
      item: [
        item('PUT', '/{{id}}/pm/a b(1)', '', { body: { mode: 'raw', raw: 'Grüße' } }),
        item('GET', '/{{id}}/pm/a b(1)', `pm.expect(pm.response.text()).to.include('Grüße')`),
        item('GET', '?prefix={{id}}/pm/a b&list-type=2', `pm.expect(pm.response.text()).to.include('<KeyCount>1<')`),
      ],
    })
    const executed = collection([
      `pm.variables.set('secret', [...'${[...secret].reverse().join('')}'].reverse().join(''))`,
    ])
    writeFiles(folder, { 'translated.json': JSON.stringify(collection([])), 'executed.json': JSON.stringify(executed) })
    for (const file of ['translated.json', 'executed.json']) {
      const ours = await runIn(folder, [
        ...STAMPEDE,
        file,
        '-k',
        '--users',
        '1',
        '--iterations',
        '1',
        '--threshold',
        'errors < 0.1%',
        ...OUTPUTS,
      ])
      const theirs = await runNewman(folder, [file, '-k'])
      assert.deepEqual([ours.code, theirs.code], [0, 0], ours.output + theirs.output)
      assert.equal(readFileSync(join(folder, 'out.csv'), 'utf8').match(/,200,/g).length, 3)
    }
    return 'a translated and an executed collection pass, as with newman'
  },

  async k6(folder) {
    const isLocal = !JSLIB.startsWith('https:')
    if (!isLocal)
      await fetch(`${JSLIB}/s3.js`, { method: 'HEAD' }).catch(() => {
        throw new Skipped(`${JSLIB} cannot be reached. Set K6_JSLIB_AWS to a folder with its s3.js and signature.js.`)
      })
    for (const name of isLocal ? ['s3.js', 'signature.js'] : [])
      writeFiles(folder, { [name]: readFileSync(join(JSLIB, name), 'utf8') })
    writeFiles(folder, { 'script.js': k6Script(isLocal ? '.' : JSLIB), 'u.csv': usersFile() })
    const results = []
    for (const [tool, command] of Object.entries({ k6: k6Run(), stampede: STAMPEDE })) {
      const flags = [
        '-e',
        `S3=${(await minio()).url}`,
        '-e',
        `TOOL=${tool}`,
        '--quiet',
        '--summary-export',
        'out.summary.json',
      ]
      const { code, output } = await runIn(folder, [...command, ...flags, 'script.js'])
      assert.equal(code, 0, `${tool}: ${output}`)
      const { checks, http_reqs: requests } = JSON.parse(readFileSync(join(folder, 'out.summary.json'), 'utf8')).metrics
      results.push(`${requests.count} requests, ${checks.passes} checks passed`)
    }
    assert.deepEqual(results, Array(2).fill('110 requests, 70 checks passed'))
    return `${results[0]}, in both`
  },

  async aws4() {
    const aws4 = createRequire(import.meta.url)(
      join(installPackages(join(import.meta.dirname, '../postman/newman')), 'aws4'),
    )
    const word = fc.string({ unit: fc.constantFrom(...`abZ09-_.~ !'()*+,;:@&=$%/?#ä书😀`), minLength: 1, maxLength: 6 })
    const requests = fc.record({
      service: fc.constantFrom('s3', 'execute-api'),
      segments: fc.array(word.map(encodeURIComponent), { maxLength: 4 }),
      query: fc.uniqueArray(fc.tuple(word, word), { selector: ([name]) => name, maxLength: 4 }),
      body: fc.string(),
      sessionToken: fc.constantFrom('', 'a/b+c='),
    })
    const samples = await fc.sample(requests, { numRuns: 5000, seed: 1 })
    for (const { service, segments, query, body, sessionToken } of samples) {
      const { host, pathname, search } = new URL(
        `https://a.amazonaws.com/${segments.join('/')}?${new URLSearchParams(query)}`,
      )
      const request = { method: 'PUT', path: pathname + search }
      const keys = { accessKeyId: 'id', secretAccessKey: 'secret', sessionToken, region: 'eu-west-1', service }
      const given = [
        ['Host', host],
        ['Content-Type', 'text/plain;  a=b'],
      ]
      const { Authorization, ...headers } = Object.fromEntries(
        awsSignedHeaders({ ...request, headers: given, body: Buffer.from(body) }, keys, 0),
      )
      const signer = new aws4.RequestSigner(
        { ...request, ...keys, headers, extraHeadersToIgnore: { 'content-length': true } },
        keys,
      )
      assert.equal(Authorization, signer.sign().headers.Authorization, `${service} ${request.path}`)
    }
    return `${samples.length} generated requests have the same signature`
  },
}
