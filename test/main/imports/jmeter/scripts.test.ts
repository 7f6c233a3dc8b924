import { describe, expect, it } from 'vitest'
import { requestsOf, skippedOf } from '../imported.ts'
import { element, http, importGroup, rawBody } from './plan-text.ts'
import { hasStepCode } from '../../../../src/shared/task/code.ts'
import { defined } from './thread-elements.ts'

const script = (type: string, ...lines: string[]): string => element(type, 'Script', { script: lines.join('\n') })

describe('a script in a JMeter plan', () => {
  it.each([
    ['JSR223PreProcessor', 'vars.put("kind", "new")'],
    ['JSR223PostProcessor', 'log.info("done")'],
    ['JSR223Assertion', 'assert prev.responseCode == "200"'],
  ])('is executed, however simple it is: %s', async (type, code) => {
    const { spec, skipped } = await importGroup(
      http('Home', 'GET /${kind}', {}, script(type, code), defined({ kind: 'old' })),
    )
    expect([hasStepCode(spec), skipped]).toEqual([true, []])
  })

  it.each([
    ['', ['stopped<=0%']],
    ['// ', []],
  ])('with %ssetStopTest gives the thresholds %j', async (start, thresholds) => {
    const after = script('JSR223PostProcessor', `if (prev.getTime() > 9) {\n${start}prev.setStopTest(true)\n}`)
    const { spec } = await importGroup(http('Home', 'GET /', {}, after))
    expect([spec.thresholds, spec.abortOnFail === true]).toEqual([thresholds, start === ''])
  })

  it.each([
    ['JSR223PostProcessor', 'new File("times.txt") << prev.getTime()', undefined],
    ['JSR223PostProcessor', 'vars.put("unused", new File("a").text)', undefined],
    ['JSR223Sampler', 'new File("times.txt").delete()', undefined],
    ['JSR223PostProcessor', 'prev.successful = new File("a").exists()', 'verdict'],
    ['JSR223PreProcessor', 'vars.put("key", new File("a").text)', 'write'],
    ['JSR223PreProcessor', 'props.put("shelf", new File("a").text)', 'write'],
    ['JSR223PreProcessor', 'sampler.addArgument("a", new File("a").text)', 'write'],
    ['JSR223Sampler', 'new Socket("shop.test", 9).close()', 'write'],
  ])('without a translation, a %s with %s is the gap %s', async (type, code, gap) => {
    const { skipped } = await importGroup(http('Send', 'POST /', rawBody('${key} ${__P(shelf,1)}')), script(type, code))
    expect(skipped.filter(({ what }) => what === 'Users / Script').map((one) => one.gap)).toEqual([gap])
  })

  it('that shares a GString becomes code', async () => {
    const after = script('JSR223PostProcessor', 'def id = vars.get("id")', 'props.put("id", "${id}")')
    const { spec } = await importGroup(http('Home', 'GET /${__P(id)}', {}, after))
    expect(JSON.stringify(spec)).toContain('putGString')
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
})
