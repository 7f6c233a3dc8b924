import { describe, expect, it } from 'vitest'
import { requestsOf, skippedOf } from '../imported.ts'
import { element, group, http, importGroup, importPlan, plan, rawBody } from './plan-text.ts'

const script = (type: string, ...lines: string[]): string => element(type, 'Script', { script: lines.join('\n') })

describe('a script in a JMeter plan', () => {
  it('that sets plain values is translated', async () => {
    const before = script(
      'JSR223PreProcessor',
      'import org.apache.commons.lang3.RandomStringUtils',
      '// a new user',
      'def name = RandomStringUtils.randomAlphabetic(6)',
      'vars.put("email", "${name}@shop.test"); vars.put("pin", RandomStringUtils.randomNumeric(4))',
      "vars.put('kind', 'new')",
      'log.info("user: " + name)',
    )
    const result = await importGroup(
      http('Sign up', 'POST /users', rawBody('${email} ${pin} ${kind}'), before),
      http('Log in', 'POST /login', rawBody('${email}')),
    )
    expect(Object.values(requestsOf(result)).map(({ body }) => body)).toEqual([
      '{{draw.email}} {{draw.pin}} {{vars.kind}}',
      '{{draw.email}}',
    ])
    expect(result.spec.draw).toEqual({ email: '{{string 6 a-zA-Z}}@shop.test', pin: '{{digits 4}}' })
    expect(result.skipped).toEqual([])
  })

  it.each([
    ['', ['stopped<=0%']],
    ['// ', []],
  ])('with %ssetStopTest gives the thresholds %j', async (start, thresholds) => {
    const after = script('JSR223PostProcessor', `if (prev.getTime() > 9) {\n${start}prev.setStopTest(true)\n}`)
    const { spec } = await importGroup(http('Home', 'GET /', {}, after))
    expect([spec.thresholds, spec.abortOnFail === true]).toEqual([thresholds, start === ''])
  })

  it('that shares a GString becomes code', async () => {
    const after = script('JSR223PostProcessor', 'def id = vars.get("id")', 'props.put("id", "${id}")')
    const { spec } = await importGroup(http('Home', 'GET /${__P(id)}', {}, after))
    expect(JSON.stringify(spec)).toContain('putGString')
  })

  it('that takes values from the response becomes an extraction', async () => {
    const after = script(
      'JSR223PostProcessor',
      'import groovy.json.JsonSlurper',
      'def json = new JsonSlurper().parseText(prev.getResponseDataAsString())',
      'vars.put("token", json.data.token.toString())',
      'vars.put("first", json.items[0].id as String)',
    )
    const { spec, skipped } = await importGroup(
      http('Log in', 'POST /login', {}, after),
      http('Item', 'GET /items/${first}?token=${token}'),
    )
    expect(spec.steps![0]!.extract).toEqual({ token: '$.data.token or keep', first: '$.items[0].id or keep' })
    expect(skipped).toEqual([])
  })

  it.each([
    ['if (prev.getResponseCode() != "200") { AssertionResult.setFailure(true) }', 'status == 200'],
    ['if (!prev.getResponseCode().equals("201")) {\n  AssertionResult.setFailure(true);\n}', 'status == 201'],
    ['def text = prev.getResponseDataAsString()\nassert text.contains("ok")', 'body contains "ok"'],
    [
      'if (SampleResult.getResponseDataAsString().contains("error")) {\n  AssertionResult.setFailure(true)\n  AssertionResult.setFailureMessage("no")\n}',
      'body not contains "error"',
    ],
  ])('that checks the response becomes a check: %s', async (code, check) => {
    const { spec, skipped } = await importGroup(http('Home', 'GET /', {}, script('JSR223Assertion', code)))
    expect(spec.checks).toEqual([check])
    expect(skipped).toEqual([])
  })

  it.each([
    'vars.put("x", sign(vars.get("key")))',
    'vars.put("x", "1")\nnew File("a.txt").text = "b"',
    'vars.put("x", "1',
  ])('that has no translation is left out and reported: %s', async (code) => {
    const result = await importGroup(http('Send', 'POST /', rawBody('${x}'), script('JSR223PreProcessor', code)))
    expect(Object.values(requestsOf(result))[0]!.body).toBe('{{raw step.x}}')
    expect(skippedOf(result)).toEqual({ 'Send / Script': 'untranslated' })
  })

  it('that changes a variable applies to the requests in its scope', async () => {
    const send = (name: string, ...code: string[]): string =>
      http(name, 'POST /', rawBody('${x}'), ...code.map((one) => script('JSR223PreProcessor', one)))
    const text = (...requests: string[]): string => plan({ x: '1' }, group({}, ...requests))
    const fixed = send('Fixed', 'vars.put("x", "2")')
    const random = send('Random', 'vars.put("x", "3")', 'vars.put("x", new Random().nextInt(5) + "")')
    const result = await importPlan(text(fixed, random))
    const set = (value: string): object => ({ set: 'x', value })
    expect(result.spec.flow).toEqual([set('2'), 'Fixed', set('3'), set('{{int 0 4}}'), 'Random'])
    expect(result.skipped).toEqual([])
    expect(await importPlan(text(fixed, send('Other')))).toMatchObject({ spec: { vars: { x: '2' } }, skipped: [] })
  })
})
