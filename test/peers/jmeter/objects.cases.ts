// Scripts and functions see the same as in JMeter. Each plan sends what it has seen to the server.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { element, group, headers, http, rawBody } from '../../main/imports/jmeter/plan-text.ts'
import { during, get } from '../../main/imports/jmeter/thread-elements.ts'
import { runIn, STAMPEDE, writeFiles, type Case, type Cases } from '../programs.ts'
import { record, usualAnswer, type Answer, type Recorded } from '../recording-server.ts'
import { planFor, warmJMeter } from './real-plans.ts'

const pre = (script: string): string => element('BeanShellPreProcessor', 'pre', { script, parameters: 'a  b' })
const post = (script: string): string => element('BeanShellPostProcessor', 'post', { script })
const assertion = (script: string): string =>
  element('BeanShellAssertion', 'check', { 'BeanShellAssertion.query': script })
const sampler = (script: string): string => element('BeanShellSampler', 'script', { 'BeanShellSampler.query': script })
const show = (text: string, ...children: string[]): string =>
  http('show', 'POST /show?q=1', { ...rawBody(text), 'HTTPSampler.contentEncoding': 'UTF-8' }, ...children)
const note = (...values: string[]): string => `vars.put("seen", "" + ${values.join(' + "|" + ')});`
const SEEN = show('${seen} ${JMeterThread.last_sample_ok}')
const RESULT = note(
  ...'getResponseCode getResponseMessage getResponseDataAsString isSuccessful getSampleLabel getContentType getUrlAsString'
    .split(' ')
    .map((name) => `prev.${name}()`),
)
/** Steps of 27 days reach each month and each day of the week. */
const namesAt = (locale: string, step: number): string =>
  `\${__timeShift(MMM MMMM EEE EEEE,,P${step * 27}D,${locale},)}`
const IMPORTS = 'import org.apache.jmeter.protocol.http.control.*;'

const PLANS: Record<string, string[]> = {
  functions: [
    sampler('vars.put("n", "" + vars.getIteration()); vars.put("id_1", "a b,é"); vars.put("t", "$" + "{n}");'),
    show('${__V(id_${n})} ${__evalVar(t)} ${__intSum(${n},2147483647,sum)} ${sum} \\${n} \\d ${none}'),
    show('${__split(|a||${n}|,s,|)} ${s_n} ${s_1}${s_2}${s_3}${s_4} ${__property(no${n})}'),
    show('${__urlencode(${id_1}~*)} ${__escapeHtml(<${id_1})} ${__unescapeHtml(&apos;&lt;${n})} ${__char(6${n})}'),
    show('only \\${n}') + show('a\\\\${n}'),
    during('${__BeanShell(${__counter(TRUE,i)} % 6 != 0)}', show('${i}')),
  ],
  'names of months and days': 'de_DE es_ES fr_FR it_IT ja_JP ko_KR pl_PL pt_BR ru_RU sv_SE tr_TR zh_CN'
    .split(' ')
    .map((locale) => show(`${locale} ${Array.from({ length: 15 }, (_, i) => namesAt(locale, i)).join(' ')}`)),
  results: [
    get('/status/404', post(RESULT)) + SEEN,
    get('/status/302', post(RESULT)) + SEEN,
    get('/status/500', post('prev.setSuccessful(true);')) + SEEN,
    get('/a', post('prev.setSuccessful(false);')) + get('/b', pre(RESULT)) + SEEN,
    get('/c', assertion(`Failure = true; ${note('ResponseHeaders', 'ResponseData.length', 'Successful')}`)) + SEEN,
    sampler('ResponseCode = 503; IsSuccess = false; return 6 * 7;') + get('/d', pre(RESULT)) + SEEN,
    get('/e', pre('vars.get("none").trim();'), pre(note('bsh.args[1]', 'ctx.getThread().getThreadName()'))) + SEEN,
    get('/f', post('prev.setStartNextThreadLoop(vars.getIteration() == 1);')) + get('/g'),
  ],
  requests: [
    element('CookieManager', 'Cookies', { 'CookieManager.cookies': [] }),
    headers({ 'X-All': '1' }),
    show(
      'body ${__BeanShell(vars.getIteration())}',
      headers({ 'X-Own': '1' }),
      pre(`${IMPORTS} text = sampler.getMethod() + sampler.getUrl().getFile() + sampler.getArguments().getArgument(0).getValue();
        sampler.getHeaderManager().add(new Header("X-Sign", text));`),
    ),
    get(
      '/a',
      pre(`${IMPORTS} sampler.getCookieManager().add(new Cookie("id", "7", sampler.getDomain(), "/", false, 0));`),
    ),
    get('/b'),
  ],
}

function answer(request: Recorded): Answer {
  const usual = usualAnswer(request)
  return { ...usual, headers: { ...usual.headers, date: 'today', location: '/next#token=7' } }
}

function sameAsJMeter(elements: string[]): Case {
  return async (folder) => {
    const jmeter = await warmJMeter(folder)
    const sentBy = async (run: (file: string) => Promise<unknown>): Promise<string[]> => {
      const { requests } = await record((base) => {
        writeFiles(folder, { 'plan.jmx': planFor(base, group({ loops: 2 }, ...elements)) })
        return run(join(folder, 'plan.jmx'))
      }, answer)
      return requests.map(({ url, body, headers: sent }) =>
        [url, body.replace(sent.host, 'HOST'), sent['x-sign'], sent.cookie].join(' '),
      )
    }
    const theirs = await sentBy((file) => jmeter.run(file))
    assert(theirs.length > 0, `See ${jmeter.log}.`)
    assert.deepEqual(await sentBy((file) => runIn(folder, [...STAMPEDE, file])), theirs)
    return `${theirs.length} requests`
  }
}

export const cases: Cases = Object.fromEntries(Object.entries(PLANS).map(([name, one]) => [name, sameAsJMeter(one)]))
