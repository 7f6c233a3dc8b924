import { describe, expect, it } from 'vitest'
import { importWarnings } from '../../../../src/main/task-files/sources/left-out.ts'
import { skippedOf } from '../imported.ts'
import { element, group, http, importGroup, importPlan, plan, rawBody } from './plan-text.ts'

const regex = (pattern: string, settings = {}, name = 'v'): string =>
  element('RegexExtractor', 'R', {
    'RegexExtractor.refname': name,
    'RegexExtractor.regex': pattern,
    'RegexExtractor.template': '$1$',
    'RegexExtractor.match_number': 1,
    ...settings,
  })
const assertion = (field: string, texts: string[], settings = {}): string =>
  element('ResponseAssertion', 'Is', {
    'Assertion.test_field': `Assertion.response_${field}`,
    'Assertion.test_type': 8,
    'Asserion.test_strings': texts,
    ...settings,
  })
const first = (...children: string[]): string => http('A', 'GET /a', {}, ...children)
const send = (body: string): string => http('B', 'POST /b', rawBody(body))
const OF_ALL = { 'Assertion.scope': 'all' }
const IGNORING = { 'Assertion.assume_success': true }

describe('failures in a JMeter plan', () => {
  it.each([
    ['an expected 404 still fails', [assertion('code', ['404'])], ['status < 400', 'status == 404']],
    ['unless the status is ignored', [assertion('code', ['404'], IGNORING)], ['status == 404']],
    ['which needs no text', [assertion('code', [], IGNORING)], ['status in 100-599']],
    [
      'and undoes earlier assertions',
      [assertion('data', ['x']), assertion('code', ['404'], IGNORING)],
      ['status == 404'],
    ],
    [
      'an assertion on a variable does not check the body',
      [assertion('data', ['x'], { 'Assertion.scope': 'variable' })],
      [],
    ],
  ])('%s', async (_, assertions, checks) => {
    expect((await importGroup(first(...assertions))).spec.checks).toEqual(checks)
  })

  it('follow the action of their own thread group in the setup', async () => {
    for (const [action, onFailure] of [
      ['continue', 'continue'],
      ['stoptest', undefined],
    ]) {
      const setup = element('SetupThreadGroup', 'Setup', { 'ThreadGroup.on_sample_error': action! }, first())
      const { spec } = await importPlan(plan({}, setup, group({}, send('x'))))
      expect(spec.steps!.map((step) => step.onFailure)).toEqual([onFailure, 'fail-at-end'])
    }
  })
})

describe('an assertion that is left out', () => {
  const script = (type: string): string => element(`JSR223${type}`, 'Script', { script: 'new File("a").text' })

  it.each([
    ['a script with the name of another', script('Assertion'), 'A / Script'],
    ['an unknown one', element('MD5HexAssertion', 'Hash'), 'A / Hash'],
  ])('is named with its consequence: %s', async (_, left, path) => {
    const { skipped } = await importGroup(element('JDBCSampler', 'Query'), first(script('PreProcessor'), left))
    expect(importWarnings(skipped)).toContainEqual(
      expect.objectContaining({
        path,
        changesResult: true,
        message: expect.stringContaining('can pass although JMeter would fail'),
      }),
    )
  })
})

describe('an extractor of a JMeter plan', () => {
  it('leaves its variable as it was if it finds nothing', async () => {
    const users = (loops: number): string => group({ loops }, first(regex('(a)')), send('${v}'))
    expect((await importPlan(plan({}, users(1)))).spec.steps![0]!.extract).toEqual({ v: 'body "(a)" or "${v}"' })
    for (const [text, value] of [
      [plan({}, users(2)), '${v}'],
      [plan({ v: 'none' }, users(1)), '{{vars.v}}'],
    ]) {
      const { spec } = await importPlan(text!)
      expect(spec.steps![0]!.extract).toEqual({ v: 'body "(a)" or keep' })
      expect(spec.flow![0]).toEqual({ if: 'step.v not exists', do: [{ set: 'v', value }] })
    }
  })

  it('takes all groups from the same random match', async () => {
    const { spec, skipped } = await importGroup(
      first(regex('(a+)(b+)', { 'RegexExtractor.match_number': '' })),
      send('${v} ${v_g2}'),
    )
    expect(skipped).toEqual([])
    expect(spec.steps).toMatchObject([
      { extract: { v_match: 'body "(a+)(b+)" random or "{}"', 'v_match.value': 'group 1', 'v_match.g2': 'group 2' } },
      { request: { body: '{{step.v_match.value}} {{step.v_match.g2}}' } },
    ])
  })

  it('can have a variable in its expression', async () => {
    const { spec } = await importGroup(first(regex('(a)', {}, 'id')), first(regex('${id}=(b)')), send('${v}'))
    expect(spec.steps![1]!.extract!['v']).toContain('body "{{step.id}}=(b)"')
  })

  it('needs code for sub-samples only if a redirect is followed', async () => {
    const all = regex('(a)', { 'Sample.scope': 'all' })
    const direct = http('A', 'GET /a', { 'HTTPSampler.follow_redirects': false }, all, assertion('data', ['x'], OF_ALL))
    const [plain, coded] = [await importGroup(direct, send('${v}')), await importGroup(first(all), send('${v}'))]
    expect([plain.spec.code, plain.skipped, coded.skipped]).toEqual([undefined, [], []])
    expect(coded.spec.steps![0]!.after).toContain('allSamples()')
  })

  it('is reported if it would search the files of a page', async () => {
    const page = http('A', 'GET /', { 'HTTPSampler.image_parser': true }, regex('(a)', { 'Sample.scope': 'all' }))
    expect(skippedOf(await importGroup(page, send('${v}')))).toEqual({ 'A / R': 'page-files' })
  })

  it('can be a JMESPath', async () => {
    const path = element('JMESPathExtractor', 'J', {
      'JMESExtractor.referenceName': 'v',
      'JMESExtractor.jmesPathExpr': 'user.id',
    })
    expect((await importGroup(first(path), send('${v}'))).spec.steps![0]!.extract).toEqual({ v: '$.user.id or ""' })
  })
})
