import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { prepareTarget } from '../../../src/main/app/single-run/prepare-target.ts'
import type { RunFlags } from '../../../src/main/task-files/sources/run-flags.ts'
import type { AppError } from '../../../src/shared/errors.ts'
import type { TaskSpec } from '../../../src/shared/task/task.ts'

const folder = mkdtempSync(join(tmpdir(), 'stampede-task-input-'))
afterAll(() => rmSync(folder, { recursive: true }))
afterEach(() => void vi.unstubAllEnvs())

const URL = 'https://api.example.com/orders'

function file(name: string, content: string | Buffer): string {
  writeFileSync(join(folder, name), content)
  return join(folder, name)
}

async function read(flags: Partial<RunFlags>, target = URL): Promise<TaskSpec> {
  return (await prepareTarget(target, { keepalive: true, color: false, ...flags }, {})).spec
}

async function problems(flags: Partial<RunFlags>, target = URL): Promise<string[]> {
  const error = await read(flags, target).then(
    () => null,
    (caught: AppError) => caught,
  )
  return error?.problems.map(({ path, message, hint }) => `${path}: ${message} ${hint}`) ?? []
}

describe('auth flags', () => {
  it('read the secret from an environment variable', async () => {
    vi.stubEnv('TOKEN', 'gehe{{im')
    expect(await read({ auth: 'bearer', authSecretEnv: 'TOKEN' })).toMatchObject({
      auth: { type: 'bearer', token: '{{env.TOKEN}}' },
      env: { TOKEN: 'gehe{{im' },
    })
    expect(await read({ user: 'ada', authSecretEnv: 'TOKEN' })).toMatchObject({
      auth: { type: 'basic', username: 'ada', password: '{{env.TOKEN}}' },
    })
    vi.stubEnv('STAMPEDE_AUTH_SECRET', 'x')
    expect(await read({ auth: 'api-key' })).toMatchObject({
      auth: { type: 'api-key', name: 'X-API-Key', in: 'header', value: '{{env.STAMPEDE_AUTH_SECRET}}' },
      env: { STAMPEDE_AUTH_SECRET: 'x' },
    })
    expect(
      await read({
        auth: 'oauth2',
        user: 'me',
        tokenUrl: 'https://a.example/t',
        scope: 'read',
        audience: 'b',
        credentialsIn: 'body',
      }),
    ).toMatchObject({
      auth: {
        type: 'oauth2',
        clientId: 'me',
        clientSecret: '{{env.STAMPEDE_AUTH_SECRET}}',
        tokenUrl: 'https://a.example/t',
        scope: 'read',
        audience: 'b',
        credentialsIn: 'body',
      },
    })
    expect((await read({})).auth).toBeUndefined()
  })

  it('read the secret from a file, without the line break at its end and with braces escaped', async () => {
    expect(await read({ auth: 'bearer', authSecretFile: file('secret', 'a{{b}}\n') })).toMatchObject({
      auth: { type: 'bearer', token: "a{{'{{'}}b}}" },
    })
  })

  it('override the auth settings of the task file, and keep the rest', async () => {
    const path = file(
      'auth.yaml',
      `request: { url: '${URL}' }\nauth: { type: oauth2, tokenUrl: 'https://a.example/t', clientId: a, clientSecret: b, scope: all }\n`,
    )
    expect(await read({ scope: 'some' }, path)).toMatchObject({
      auth: { type: 'oauth2', clientId: 'a', clientSecret: 'b', scope: 'some' },
    })
    expect((await read({ auth: 'bearer', authSecretFile: file('token', 'c') }, path)).auth).toEqual({
      type: 'bearer',
      token: 'c',
    })
  })

  it('refuse a password on the command line, and report missing or wrong values', async () => {
    expect(await problems({ user: 'ada:geheim' })).toEqual([
      expect.stringMatching(/^--user: everybody on this machine can read a password.*--auth-secret-env/),
    ])
    expect(JSON.stringify(await problems({ user: 'ada:geheim' }))).not.toContain('geheim')
    expect(await problems({ auth: 'bearer' })).toEqual([
      expect.stringContaining('auth.token: auth of type bearer needs token.'),
    ])
    expect(await problems({ auth: 'bearer', authSecretEnv: 'NOT_THERE' })).toEqual(
      expect.arrayContaining([
        expect.stringContaining('--auth-secret-env: the environment variable NOT_THERE is not set.'),
      ]),
    )
    expect(await problems({ auth: 'bearer', authSecretEnv: 'my secret!' })).toEqual(
      expect.arrayContaining([
        expect.stringContaining('Write the name of the variable that contains the secret, not the secret itself'),
      ]),
    )
    expect(await problems({ auth: 'bearer', authSecretFile: '/nowhere' })).toEqual(
      expect.arrayContaining([
        expect.stringContaining('--auth-secret-file: cannot read /nowhere: there is no such file.'),
      ]),
    )
    expect(await problems({ auth: 'kerberos' })).toEqual([
      expect.stringMatching(/^--auth: Kerberos needs.*not supported/),
    ])
  })
})

describe('body flags and files', () => {
  it('read files relative to the task file, and include them in the task', async () => {
    file('order.json', '{"id":{{seq}}}')
    file('fixed.json', '{"id":1}')
    file('photo.png', Buffer.from([0x89, 0x50, 0xff]))
    expect(await read({}, file('body.yaml', `request: { url: '${URL}', bodyFile: order.json }\n`))).toMatchObject({
      request: { method: 'POST', body: '{"id":{{seq}}}' },
    })
    expect(await read({}, file('bytes.yaml', `request: { url: '${URL}', bodyFile: photo.png }\n`))).toMatchObject({
      request: { bodyBase64: 'iVD/' },
    })
    const parts = file(
      'parts.yaml',
      `request:\n  url: ${URL}\n  multipart: [{ name: title, value: hello }, { name: photo, file: photo.png }, { name: data, file: fixed.json, contentType: text/x, filename: o }]\n`,
    )
    expect((await read({}, parts)).request.multipart).toEqual([
      { name: 'title', value: 'hello' },
      { name: 'photo', base64: 'iVD/', filename: 'photo.png', contentType: 'image/png' },
      { name: 'data', base64: Buffer.from('{"id":1}').toString('base64'), filename: 'o', contentType: 'text/x' },
    ])
    const steps = file(
      'steps.yaml',
      `steps:\n  - request: { url: '${URL}', bodyFile: order.json }\n  - request: { url: '${URL}', multipart: [{ name: photo, file: photo.png }] }\n`,
    )
    expect((await read({}, steps)).steps?.map(({ request }) => request.body ?? request.multipart)).toEqual([
      '{"id":{{seq}}}',
      [expect.objectContaining({ base64: 'iVD/' })],
    ])
  })

  it('use the syntax of curl', async () => {
    const path = file('a b.txt', 'text')
    expect(
      (
        await read({
          form: [
            'k=v;type=text/x',
            'q="a;b"',
            `f=@${path}`,
            `g=@${path};type=image/x;filename="o.bin"`,
            `t=<${path}`,
            `u=@"${path}"`,
          ],
        })
      ).request.multipart,
    ).toEqual([
      { name: 'k', value: 'v', contentType: 'text/x' },
      { name: 'q', value: 'a;b' },
      { name: 'f', base64: 'dGV4dA==', filename: 'a b.txt', contentType: 'text/plain' },
      { name: 'g', base64: 'dGV4dA==', filename: 'o.bin', contentType: 'image/x' },
      { name: 't', value: 'text' },
      { name: 'u', base64: 'dGV4dA==', filename: 'a b.txt', contentType: 'text/plain' },
    ])
    expect((await read({ dataUrlencode: ['a=1', 'a=2', 'b=x&y'] })).request).toMatchObject({
      method: 'POST',
      form: { a: ['1', '2'], b: 'x&y' },
    })
    expect(
      (await read({ dataUrlencode: ['a=1'] }, file('over.yaml', `request: { url: '${URL}', body: x }\n`))).request,
    ).toMatchObject({ form: { a: '1' } })
  })

  it('report files that cannot be read, and leave large ones on the disk', async () => {
    const large = file('large.bin', Buffer.alloc(4 * 1024 * 1024 + 1))
    const upload = { path: large, bytes: 4 * 1024 * 1024 + 1 }
    expect((await read({ dataFile: large })).request).toMatchObject({ method: 'POST', upload })
    expect((await read({ form: [`f=@${large}`] })).request.multipart).toMatchObject([{ filename: 'large.bin', upload }])
    expect(await problems({ form: [`f=@${large}`, 'nothing', 'x=@/nowhere'] })).toEqual(
      expect.arrayContaining([
        expect.stringContaining('--form: cannot read /nowhere'),
        expect.stringContaining('--form: "nothing" is not a valid form field'),
      ]),
    )
    expect(await problems({}, file('gone.yaml', `request: { url: '${URL}', bodyFile: gone.json }\n`))).toEqual([
      expect.stringMatching(/^request.bodyFile: cannot read .*gone.json: there is no such file/),
    ])
    expect(await problems({ data: 'x', form: ['a=b'] })).toEqual([
      expect.stringContaining('--form: body and multipart cannot be used together.'),
    ])
  })
})

describe('load flags', () => {
  const task = (load: object): string => file('load.json', JSON.stringify({ request: { url: URL }, load }))
  const har = (...paths: string[]): string => {
    const entries = paths.map((path) => ({
      request: { method: 'GET', url: `${URL}${path}`, headers: [] },
      response: { status: 200 },
    }))
    return file('visit.har', JSON.stringify({ log: { entries } }))
  }

  it.each([[['/1']], [['/new', '/old']]])('-c sets the virtual users of a file that has no load: %j', async (paths) => {
    expect((await read({ connections: '50' }, har(...paths))).load).toEqual({ connections: 50, duration: '10s' })
    expect((await read({ connections: '1', requests: '2' }, har(...paths))).load).toEqual({
      connections: 1,
      requests: 2,
    })
  })

  it('-c limits the connections if the flags or the file have a rate', async () => {
    const limited = { rate: 20, connections: 5, duration: '10s' }
    expect((await read({ connections: '5', rate: '20' }, har('/new', '/old'))).load).toEqual(limited)
    expect((await read({ connections: '5' }, task({ rate: 20, duration: '10s' }))).load).toEqual(limited)
    const artillery = {
      config: { target: URL, phases: [{ duration: 10, arrivalRate: 20 }] },
      scenarios: [{ flow: [{ get: { url: '/' } }] }],
    }
    expect((await read({ connections: '5' }, file('plan.json', JSON.stringify(artillery)))).load).toEqual(limited)
  })

  it('a file that has no load runs at a low rate without flags', async () => {
    expect((await read({}, har('/new', '/old'))).load).toEqual({ rate: 10, duration: '30s' })
  })

  it.each([[{ duration: '1m', users: 50 }], ['1m:50users']])('-c replaces the stage %j', async (stage) => {
    const { load } = await read({ connections: '1', requests: '1' }, task({ stages: [stage] }))
    expect(load).toEqual({ connections: 1, requests: 1 })
  })

  it('--stage replaces the ramp of the file, but cannot be combined with --ramp', async () => {
    const ramped = task({ rate: 20, duration: '1m', ramp: '10s' })
    expect((await read({ stage: ['3s:5'] }, ramped)).load).toEqual({ stages: [{ duration: '3s', target: 5 }] })
    expect(await problems({ stage: ['3s:5'], ramp: '1s' }, ramped)).toEqual([
      expect.stringContaining('--ramp: Every stage is already a ramp.'),
    ])
  })
})

describe('-H', () => {
  const own = { url: URL, headers: { 'x-tenant': 'file', accept: 'text/html' } }
  const header = ['X-Tenant: flag']
  const load = { connections: 1, requests: 1 }
  const steps = [
    { name: 'a', request: own },
    { name: 'b', request: { url: URL } },
  ]
  const expected = [{ accept: 'text/html', 'X-Tenant': 'flag' }, { 'X-Tenant': 'flag' }]

  it('sets the header in all steps', async () => {
    const spec = await read({ header }, file('steps.json', JSON.stringify({ steps })))
    expect(spec.steps!.map(({ request }) => request.headers)).toEqual(expected)
  })

  it('sets it in all scenarios, except in those over TCP', async () => {
    const tcp = { load, request: { url: 'tcp://api.example.com:7' } }
    const task = { scenarios: { one: { load, request: own }, two: { load, steps }, tcp } }
    const scenarios = (await read({ header }, file('scenarios.json', JSON.stringify(task)))).scenarios!
    expect(scenarios['one']!.request!.headers).toEqual(expected[0])
    expect(scenarios['two']!.steps!.map(({ request }) => request.headers)).toEqual(expected)
    expect(scenarios['tcp']!.request!.headers).toEqual({})
  })
})

describe('flags that are also for files of other tools', () => {
  const task = (): string =>
    file('env.json', JSON.stringify({ request: { url: 'https://{{env.HOST}}/{{env.SHOP}}' }, env: { SHOP: 'file' } }))

  it('--env sets variables of a task, also those that the file has', async () => {
    const { request, env } = await read({ env: ['HOST=eu.example', 'SHOP=flag'] }, task())
    expect([request.url, env?.['SHOP']]).toEqual(['https://eu.example/{{env.SHOP}}', 'flag'])
    expect(await problems({ env: ['staging.json'] }, task())).toEqual([
      expect.stringContaining('--env: "staging.json" is not a valid variable.'),
    ])
  })

  it.each([
    ['a URL', () => URL],
    ['a task', task],
    ['a k6 script', () => file('script.js', 'export default () => {}')],
  ])('--server and --select are refused for %s, because they would be ignored', async (what, target) => {
    await expect(read({ server: 'https://staging.example' }, target())).rejects.toMatchObject({
      message: expect.stringMatching(new RegExp(`^--server applies to files from other tools, but .* is ${what}\\.$`)),
      hint: 'To send the requests to another server, use --target.',
    })
    await expect(read({ select: ['GET /'] }, target())).rejects.toThrow('--select applies to files from other tools')
  })
})

describe('an invalid flag', () => {
  it('is reported once', async () => {
    expect(await problems({ stage: ['5'], form: ['z'] })).toEqual([
      expect.stringContaining('--form: "z" is not a valid form field.'),
      expect.stringContaining('--stage: "5" is not a valid stage.'),
    ])
  })
})

describe('--resolve and --connect-to', () => {
  it('use the syntax of curl and report invalid values', async () => {
    expect(
      (await read({ resolve: ['API.example.com:443:127.0.0.1'], connectTo: ['::localhost:8443'] })).transport,
    ).toMatchObject({ resolve: ['api.example.com:443:127.0.0.1'], connectTo: ['::localhost:8443'] })
    expect(await problems({ resolve: ['a:b'], connectTo: ['x'] })).toEqual([
      expect.stringContaining('--resolve: "a:b" does not specify a host'),
      expect.stringContaining('--connect-to: "x" does not specify'),
    ])
  })
})

describe('a task file with scenarios', () => {
  const yaml = `
auth: { type: bearer, token: '{{env.SHOP_TOKEN}}' }
scenarios:
  browse: { load: { rate: 5, duration: 1s }, request: { url: 'http://127.0.0.1/{{base64 "/" env.SHOP_PAGE}}' } }
  log in:
    load: { rate: 5, duration: 1s, startAfter: 1m }
    steps: [{ request: { url: 'http://127.0.0.1/', method: POST, bodyFile: login.json } }]
`

  beforeEach(() => {
    vi.stubEnv('SHOP_PAGE', 'a')
    vi.stubEnv('SHOP_TOKEN', 'b')
    file('login.json', '{"a":1}')
  })

  it('is read with the files and environment variables of each scenario', async () => {
    const spec = await read({}, file('shop.yaml', yaml))
    expect(spec.env).toEqual({ SHOP_PAGE: 'a', SHOP_TOKEN: 'b' })
    expect(spec.scenarios?.['log in']?.steps?.[0]?.request.body).toBe('{"a":1}')
    expect(await problems({}, file('broken.yaml', yaml.replace('login.json', 'missing.json')))).toEqual([
      expect.stringContaining('scenarios["log in"].steps[0].request.bodyFile: cannot read'),
    ])
  })

  it('accepts flags for all scenarios, but none for a load or request', async () => {
    const path = file('shop.yaml', yaml)
    const spec = await read({ timeout: '3s', name: 'test', threshold: ['browse: p95<1s'] }, path)
    expect(spec).toMatchObject({ name: 'test', transport: { timeout: '3s' }, thresholds: ['browse: p95<1s'] })
    expect(await problems({ rate: '5', duration: '1s', method: 'PUT' }, path)).toEqual([
      expect.stringMatching(/^--method: .*has scenarios/),
      expect.stringMatching(/^--rate: .*has its own load/),
      expect.stringMatching(/^--duration: .*has its own load/),
    ])
  })

  it('runs a single scenario at once', async () => {
    const path = file('shop.yaml', yaml)
    const spec = await read({ scenario: 'log in' }, path)
    expect(spec).toMatchObject({ load: { rate: 5, duration: '1s' }, steps: [{ request: { method: 'POST' } }] })
    expect([spec.scenarios, spec.load.startAfter]).toEqual([undefined, undefined])
    await expect(read({ scenario: 'brows' }, path)).rejects.toMatchObject({ hint: 'Did you mean "browse"?' })
  })
})
