import { describe, expect, test } from 'vitest'
import { scrubberOf } from '../../../../src/main/engine/request/scrubber.ts'
import * as file from '../../../../src/main/project/task-secrets.ts'
import * as draft from '../../../../src/renderer/src/editor/draft/form-secrets.ts'
import { emptyForm, taskForm } from '../../../../src/renderer/src/editor/draft/task-form.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import {
  archivedSpec,
  maskProblems,
  maskSpec,
  shareableSpec,
  unmasked,
} from '../../../../src/shared/task/secrets/mask-spec.ts'
import { SECRET_FIELDS } from '../../../../src/shared/task/secrets/secret-fields.ts'

const SECRET = 'MIIhunter2hunter'
const key = `-----BEGIN PRIVATE KEY-----\n${SECRET}\n-----END PRIVATE KEY-----\n`
const cert = '-----BEGIN CERTIFICATE-----\nx\n-----END CERTIFICATE-----\n'
const url = 'https://127.0.0.1:9/'
const [load, request] = [{ rate: 1, duration: '1s' }, { url }]
const aws = { type: 'aws', accessKeyId: 'ada', secretAccessKey: 'other', region: 'eu-west-1', service: 's3' }

/** A valid group for each field of the table. A field without one fails. */
const EXAMPLES: Record<string, Record<string, string>> = {
  'auth.password': { type: 'basic', username: 'ada', password: SECRET },
  'auth.token': { type: 'bearer', token: SECRET },
  'auth.value': { type: 'api-key', name: 'X-Id', value: SECRET },
  'auth.clientSecret': { type: 'oauth2', tokenUrl: url, clientId: 'me', clientSecret: SECRET },
  'auth.secretAccessKey': { ...aws, secretAccessKey: SECRET },
  'auth.sessionToken': { ...aws, sessionToken: SECRET },
  'transport.key': { cert, key },
  'transport.cert': { cert: cert + key },
  'transport.pfx': { pfx: SECRET },
  'transport.passphrase': { pfx: 'MIIA', passphrase: SECRET },
  'transport.proxy': { proxy: `ada:${SECRET}@127.0.0.1:9` },
  'monitor.key': { cert, key },
}

function tasksWith(group: string, fields: Record<string, string> = {}): Record<string, Record<string, unknown>> {
  const monitored = (more: object) => ({ monitor: { load, request, monitors: [{ url, ...more }] } })
  if (group === 'monitor') return monitored(fields)
  const own = { [group]: fields }
  return {
    task: { load, request, ...own },
    scenario: { scenarios: { a: { load, request, ...own }, b: { load, request } } },
    ...(group === 'auth' &&
      fields['type'] !== 'oauth2' && { step: { load, steps: [{ name: 'one', request, ...own }] } }),
    ...(/^(?:basic|bearer)$/.test(fields['type'] ?? '') && monitored(own)),
  }
}

const CASES = Object.entries(SECRET_FIELDS).flatMap(([group, kinds]) =>
  Object.entries(kinds).flatMap(([name, kind]) =>
    Object.entries(tasksWith(group, EXAMPLES[`${group}.${name}`])).map(([place, written]) => ({
      group,
      name,
      kind,
      place,
      written,
    })),
  ),
)
const leaks = (value: unknown): boolean => JSON.stringify(value).includes(SECRET)

describe.each(CASES)('$group $name of a $place', ({ kind, place, written }) => {
  const spec = requireTaskSpec(written)

  test('is masked for screens, reports and archives, and comes back for its mask', () => {
    expect([spec, maskSpec(spec), shareableSpec(spec), archivedSpec(spec)].map(leaks)).toEqual([
      true,
      false,
      false,
      false,
    ])
    expect(unmasked(maskSpec(spec), spec)).toEqual(spec)
    expect(maskProblems(maskSpec(spec))).not.toEqual([])
  })

  test('is kept apart from the file of a project', () => {
    const { task, secrets } = file.splitSecrets(written)
    expect(leaks(task)).toBe(false)
    expect(leaks(requireTaskSpec({ ...file.withStoredKeys(task, secrets), env: secrets.env }))).toBe(true)
  })

  test('is masked in the text of a file', () => {
    expect(leaks(file.withMasks(written))).toBe(false)
    expect(file.withoutMasks(file.withMasks(written), written)).toEqual(written)
  })

  test('is left out of a draft', () => {
    const form = taskForm(spec)
    expect(leaks(draft.formWithoutSecrets(form))).toBe(false)
    expect(draft.withSecrets(draft.formWithoutSecrets(form), form)).toEqual(form)
  })

  // The engine gets each scenario as a task, and reads no monitor.
  if (kind.echoes !== undefined && (place === 'task' || place === 'step'))
    test('is removed from responses', () => expect(scrubberOf(spec)(`bad: ${SECRET}`)).toBe('bad: •••'))
})

test.each(Object.keys(SECRET_FIELDS.transport))('%s is left out of a draft as it is typed', (name) => {
  const form = { ...emptyForm(), transport: { ...emptyForm().transport, ...EXAMPLES[`transport.${name}`] } }
  expect(leaks(draft.formWithoutSecrets(form))).toBe(false)
  expect(draft.withSecrets(draft.formWithoutSecrets(form), form)).toEqual(form)
})

test.each([
  { heartbeat: { every: 1, send: `{"token":"${SECRET}"}` } },
  { heartbeat: { reply: { to: 'contains ping', send: `{"token":"${SECRET}"}` } } },
  { socketio: { auth: { token: SECRET } } },
  { socketio: { emit: `["login",{"token":"${SECRET}"}]` } },
])('a token in %j stays out of the file of a project, and of a draft', (fields) => {
  const written = { load, steps: [{ request: { url: 'ws://127.0.0.1:9/', ...fields } }] }
  const { task, secrets } = file.splitSecrets(written)
  expect(JSON.stringify(task)).not.toContain(SECRET)
  expect(requireTaskSpec({ ...task, env: secrets.env }).env).toEqual({ TOKEN: SECRET })
  expect(JSON.stringify(draft.formWithoutSecrets(taskForm(requireTaskSpec(written))))).not.toContain(SECRET)
})
