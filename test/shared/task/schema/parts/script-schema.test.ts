import { describe, expect, it, test } from 'vitest'
import { lightSpec, withLargeTexts } from '../../../../../src/shared/task/stored/large-texts.ts'
import {
  MASK,
  maskProblems,
  maskSpec,
  shareableSpec,
  unmasked,
} from '../../../../../src/shared/task/secrets/mask-spec.ts'
import { reachedHosts } from '../../../../../src/shared/task/running/route.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../../../src/shared/task/schema/task-schema.ts'

const load = { connections: 1, duration: '1s' }
const script = {
  file: 'checkout.js',
  modules: { 'checkout.js': 'export default function () {}' },
  files: { 'users.json': 'W10=' },
  env: { PASSWORD: 'secret' },
  setupData: '{"token":"secret"}',
}

/** The problems by path, each with its hint. */
function problemsOf(input) {
  const parsed = parseTaskSpec({ load, ...input })
  return Object.fromEntries(
    parsed.ok ? [] : parsed.problems.map(({ path, message, hint }) => [path, `${message} ${hint}`]),
  )
}

describe('a task with a script', () => {
  it('has a canonical form, which parses to itself', () => {
    const spec = requireTaskSpec({ load, script: { ...script, exec: 'default' } })
    expect(spec.script).toEqual(script)
    expect(spec).toMatchObject({ name: 'checkout.js', request: { method: 'SCRIPT', url: 'checkout.js', headers: {} } })
    expect(requireTaskSpec(spec)).toEqual(spec)
  })

  it('has no target that is known before the run', () => {
    expect(reachedHosts(requireTaskSpec({ load, script }))).toEqual([])
    expect(reachedHosts(requireTaskSpec({ load, script, transport: { proxy: 'http://127.0.0.1:3128' } }))).toEqual([
      { host: '127.0.0.1', path: 'transport.proxy' },
    ])
  })

  it('refuses fields that describe requests, with an alternative', () => {
    expect(
      problemsOf({
        script,
        request: { url: 'http://127.0.0.1/' },
        checks: ['status == 200'],
        data: { a: { csv: 'a' } },
      }),
    ).toEqual({
      request: 'A task with a script cannot have request. Remove it.',
      checks: 'A task with a script cannot have checks. Use check() in the script.',
      data: 'A task with a script cannot have data. Read a file with open() in the script.',
    })
  })

  it('accepts thresholds for requests and groups, whose names are only known during the run', () => {
    expect(problemsOf({ script, thresholds: ['login: p95<300ms'] })).toEqual({})
  })

  it.each([
    ['a path that was not read', 'checkout.js', 'script', 'The script "checkout.js" was not read.'],
    ['an unknown field', { ...script, modul: {} }, 'script.modul', 'script has no "modul".'],
    [
      'a script that is missing in its modules',
      { ...script, file: 'x.js' },
      'script.file',
      'There is no file "x.js" in modules.',
    ],
    [
      'a module that is not text',
      { ...script, modules: { 'checkout.js': 1 } },
      'script.modules["checkout.js"]',
      'text',
    ],
    ['a file that is not base64', { ...script, files: { 'a.txt': 'ä' } }, 'script.files["a.txt"]', 'not valid base64'],
    ['an invalid function name', { ...script, exec: 'a b' }, 'script.exec', '"a b" is not a valid function name'],
    ['data of setup() that is not JSON', { ...script, setupData: '{' }, 'script.setupData', 'must return JSON'],
    [
      'modules that are too large',
      { ...script, modules: { 'checkout.js': 'x'.repeat(20 * 2 ** 20 + 1) } },
      'script.modules',
      'add up to more than 20 MiB',
    ],
    ['files that are too large', { ...script, files: { a: 'AAAA'.repeat(2_097_153) } }, 'script.files', 'than 6 MiB'],
    ['a long value', { ...script, env: { A: 'x'.repeat(65_537) } }, 'script.env.A', 'longer than 65,536 characters'],
  ])('refuses %s', (_, wrong, path, message) => {
    expect(problemsOf({ script: wrong })).toEqual({ [path]: expect.stringContaining(message) })
  })
})

test('secrets of a script are masked, and restored when the task is saved', () => {
  const stored = requireTaskSpec({ load, script })
  const shown = maskSpec(stored)
  expect(JSON.stringify(shown)).not.toContain('secret')
  expect(shown.script.env).toEqual({ PASSWORD: MASK })
  expect(requireTaskSpec(unmasked(shown, stored)).script.env).toEqual(script.env)
  expect(maskProblems(shown)).toMatchObject([{ path: 'script.env.PASSWORD' }])
  expect(shareableSpec(stored).script).toEqual({ file: 'checkout.js', modules: {}, files: {}, env: { PASSWORD: MASK } })
})

test('a large script is stored separately, and restored', () => {
  const spec = requireTaskSpec({ load, script: { ...script, modules: { 'checkout.js': `//${'x'.repeat(100_000)}` } } })
  const texts = []
  const light = lightSpec(spec, (text) => `hash-${texts.push(text) - 1}`)
  expect(JSON.stringify(light).length).toBeLessThan(2000)
  expect(withLargeTexts(light, (hash) => texts[Number(hash.slice(5))])).toEqual(spec)
})

it('the generated arrays of a run are neither shown nor kept for the next run', () => {
  const task = requireTaskSpec({ load: { rate: 1, requests: 1 }, script })
  const started = { ...task, script: { ...task.script, sharedArrays: { users: '["password"]' } } }
  expect(maskSpec(started).script).not.toHaveProperty('sharedArrays')
  expect(requireTaskSpec(started)).toEqual(task)
})
