import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { MASK, maskProblems, maskSpec, shareableSpec, unmasked } from '../../../../src/shared/task/secrets/mask-spec.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import type { TaskSpec } from '../../../../src/shared/task/task.ts'

const KEY = '-----BEGIN PRIVATE KEY-----\ngeheim\n-----END PRIVATE KEY-----'

function task(more: object): TaskSpec {
  return requireTaskSpec({ load: { rate: 1, duration: '1s' }, request: { url: 'http://127.0.0.1/' }, ...more })
}

const FULL = task({
  env: { TOKEN: 'geheim', OTHER: 'geheim 2' },
  auth: { type: 'oauth2', tokenUrl: 'https://a.example/t', clientId: 'me', clientSecret: 'geheim {{env.TOKEN}}' },
  transport: {
    proxy: 'http://me:geheim@127.0.0.1:3128',
    cert: '-----BEGIN CERTIFICATE-----\nx\n-----END CERTIFICATE-----',
    key: KEY,
  },
})

describe('masking of secrets', () => {
  it('maskSpec masks all secrets, and returns a valid task', () => {
    const shown = maskSpec(FULL)
    expect(JSON.stringify(shown)).not.toContain('geheim')
    expect(shown).toMatchObject({
      env: { TOKEN: MASK, OTHER: MASK },
      auth: { clientId: 'me', clientSecret: MASK },
      transport: { proxy: `http://me:${MASK}@127.0.0.1:3128` },
    })
    expect(requireTaskSpec(shown)).toEqual(shown)
  })

  it('masks the secrets of scenarios, and replaces the masks by the stored values of the same scenario', () => {
    const { load, request, auth, transport } = FULL
    const stored = task({
      load: undefined,
      request: undefined,
      scenarios: {
        buy: { load, request, auth, transport: { ...transport, proxy: 'http://me:geheim@127.0.0.1:3129' } },
        'log in': { load, request, auth: { type: 'bearer', token: 'geheim 3' } },
      },
      env: { TOKEN: 'geheim' },
    })
    const shown = maskSpec(stored)
    expect(JSON.stringify(shown)).not.toContain('geheim')
    expect(requireTaskSpec(shown)).toEqual(shown)
    expect(requireTaskSpec(unmasked(shown, stored))).toEqual(stored)
    expect(maskProblems(stored)).toEqual([])
    expect(maskProblems(shown).map(({ path }) => path)).toEqual([
      'env.TOKEN',
      'scenarios.buy.auth.clientSecret',
      'scenarios.buy.transport.key',
      'scenarios.buy.transport.proxy',
      'scenarios["log in"].auth.token',
    ])
    expect(JSON.stringify(shareableSpec(stored))).not.toContain('geheim')
  })

  it('masks the secret columns of data, and replaces the masks also if the delimiter or the name has changed', () => {
    const users = {
      csv: 'users.csv',
      secret: ['password', 'pin'],
      content: 'name,password,pin\nada,"geheim, 1",\nbob,geheim 2,geheim\n',
    }
    const lines = { jsonl: 'a.jsonl', secret: ['pin'], content: '{"name":"ada","pin":"geheim"}\n' }
    const stored = task({ data: { users, lines } })
    const shown = maskSpec(stored)
    expect(shown.data!['users']!.content).toBe(`name,password,pin\nada,${MASK},\nbob,${MASK},${MASK}\n`)
    expect(JSON.stringify(shown)).not.toContain('geheim')
    expect(unmasked(shown, stored)).toEqual(stored)
    expect(maskProblems(shown).map(({ path }) => path)).toEqual(['data.users', 'data.lines'])

    const { users: masked } = shown.data!
    const changed = { ...masked, delimiter: ';', content: masked!.content!.replaceAll(',', ';') }
    const renamed = requireTaskSpec(unmasked({ ...shown, data: { people: changed } }, stored))
    expect(renamed.data!['people']!.content).toBe('name;password;pin\nada;geheim, 1;\nbob;geheim 2;geheim\n')
    expect(maskProblems(renamed)).toEqual([])

    const withRows = (content: string) =>
      requireTaskSpec(unmasked({ ...shown, data: { users: { ...masked, content } } }, stored))
    const edited = withRows(`name,password,pin\ncy,new,\nbob,${MASK},1234\n`)
    expect(edited.data!['users']!.content).toBe('name,password,pin\ncy,new,\nbob,geheim 2,1234\n')
    expect(maskProblems(withRows(`name,password,pin\ncy,${MASK},\n`)).map(({ path }) => path)).toEqual(['data.users'])
  })

  it('maskSpec masks a PKCS#12 file and its passphrase, unless the passphrase is a variable', () => {
    const stored = task({ transport: { pfx: 'MIIgeheim', passphrase: 'geheim' } })
    const shown = maskSpec(stored)
    expect(shown.transport).toMatchObject({ pfx: MASK, passphrase: MASK })
    expect(requireTaskSpec(shown)).toEqual(shown)
    expect(unmasked(shown, stored)).toEqual(stored)
    expect(maskProblems(shown).map(({ path }) => path)).toEqual(['transport.pfx', 'transport.passphrase'])
    expect(
      maskSpec(task({ env: { P: 'x' }, transport: { pfx: 'MIIgeheim', passphrase: '{{env.P}}' } })).transport
        .passphrase,
    ).toBe('{{env.P}}')
  })

  it('a private key in the text of a certificate is stored separately', () => {
    const cert = '-----BEGIN CERTIFICATE-----\nx\n-----END CERTIFICATE-----\n'
    const { transport } = task({ transport: { cert: `Bag Attributes\n${KEY}\n${cert}` } })
    expect(transport).toMatchObject({ cert: `Bag Attributes\n${cert}`, key: `${KEY}\n` })
  })

  it('maskSpec keeps the type and user name of the auth settings', () => {
    const auth = { type: 'bearer', token: '{{env.TOKEN}}' }
    expect(maskSpec(task({ auth, env: { TOKEN: 'geheim' } }))).toMatchObject({ auth, env: { TOKEN: MASK } })
    expect(maskSpec(task({ auth: { type: 'basic', username: 'ada', password: 'geheim' } })).auth).toEqual({
      type: 'basic',
      username: 'ada',
      password: MASK,
    })
    expect(maskSpec(task({ auth: { type: 'basic', username: 'ada' } })).auth).toEqual({
      type: 'basic',
      username: 'ada',
      password: '',
    })
    expect(maskSpec(task({ auth: { type: 'api-key', name: 'k', value: 'geheim' } })).auth).toMatchObject({
      name: 'k',
      value: MASK,
    })
    expect(maskSpec(task({ transport: { proxy: 'http://127.0.0.1:3128' } })).transport.proxy).toBe(
      'http://127.0.0.1:3128',
    )
  })

  it('unmasked restores the stored secrets of an unchanged task', async () => {
    expect(unmasked(maskSpec(FULL), FULL)).toEqual(FULL)
    expect(maskProblems(unmasked(maskSpec(FULL), FULL) as TaskSpec)).toEqual([])
    const text = fc.string({ unit: 'grapheme', maxLength: 20 })
    await fc.assert(
      fc.property(text, text, fc.dictionary(fc.stringMatching(/^[A-Z_]{1,8}$/), text), (username, password, env) => {
        const stored: TaskSpec = { ...FULL, env, auth: { type: 'basic', username, password } }
        expect(unmasked(maskSpec(stored), stored)).toEqual(stored)
      }),
    )
  })

  it('unmasked keeps new values, and does not copy secrets to other fields', () => {
    const shown = maskSpec(FULL)
    expect(unmasked({ ...shown, env: { TOKEN: 'new', OTHER: MASK } }, FULL)).toMatchObject({
      env: { TOKEN: 'new', OTHER: 'geheim 2' },
    })
    const moved = unmasked(
      {
        ...shown,
        env: { FRESH: MASK },
        auth: { type: 'bearer', token: MASK },
        transport: { ...shown.transport, proxy: `http://you:${MASK}@127.0.0.1:3128` },
      },
      FULL,
    ) as TaskSpec
    expect(maskProblems(moved).map(({ path }) => path)).toEqual(['env.FRESH', 'auth.token', 'transport.proxy'])
    expect(maskProblems(maskSpec(FULL)).map(({ path }) => path)).toEqual([
      'env.TOKEN',
      'env.OTHER',
      'auth.clientSecret',
      'transport.key',
      'transport.proxy',
    ])
  })

  it('unmasked accepts invalid tasks without throwing', () => {
    for (const input of [null, 1, 'x', [], { env: 1, auth: [], transport: null }, { env: null }])
      expect(() => unmasked(input, FULL)).not.toThrow()
  })
})
