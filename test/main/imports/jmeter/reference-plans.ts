import { argumentsOf, element, group, headers, http, rawBody } from './plan-text.ts'
import { counter, defined, during, extractor, forEach, get, loop, when } from './thread-elements.ts'

/**
 * Plans, and what JMeter 5.6.3 has sent for them. `npm run test:peers -- jmeter/reference` confirms each with the real
 * JMeter, so a new row must not be copied from what Stampede sends.
 */

export interface Reference {
  groups: string
  /** See {@link lineOf}. */
  sent: string[]
  /** How many requests fail. */
  failed?: number
  /** The reasons of the import's notes. */
  notes?: string[]
}

const DOCUMENT = `{"id":5,"big":12000000.0,"short":1.2E7,"price":1.50,"text":"1.50","whole":3,"round":5.0,"seats":[{"row":"3","at":"aisle"},{"row":"x","at":"door"}],
  "items":[{"n":1,"tag":"a"},{"n":2,"tag":"b"},{"n":3,"tag":"b"}]}`

/** `/moved/N` redirects with the status N, and has a body. */
export function answerTo(url: string): { status: number; headers: Record<string, string | string[]>; body: string } {
  const [, status] = /^\/moved\/(\d+)/.exec(url) ?? []
  if (status !== undefined) return { status: Number(status), headers: { location: '/there' }, body: '{"id":7,"n":1}' }
  const cookies = {
    'set-cookie': ['a="x y"', 'b="xy"', 'c=x y', 'd=1,2', 'e={"k":1}', ...(url.endsWith('?empty') ? ['f='] : [])],
  }
  const body = url === '/json' ? DOCUMENT : url === '/text' ? 'k=1;k=2;' : '{"n":2}'
  return { status: 200, headers: url.startsWith('/cookies') ? cookies : {}, body }
}

export function lineOf(request: { method?: string; url?: string; headers: object; body: string }): string {
  const { cookie, authorization, 'content-type': type } = request.headers as Record<string, string | undefined>
  const login = authorization && atob(authorization.replace('Basic ', ''))
  return [`${request.method} ${request.url}`, type, cookie, login, request.body].filter(Boolean).join(' | ')
}

const [TEXT, FORM] = ['text/plain', 'application/x-www-form-urlencoded'].map((type) => `${type}; charset=UTF-8`)
const [a, b] = [get('/a'), get('/b')]
const send = (line: string, settings = {}): string => http(line, line, settings)
const show = (text: string): string => send('POST /show', rawBody(text))
const shown = (text: string): string => `POST /show | ${TEXT} | ${text}`
const gets = (paths: string): string[] => paths.split(' ').map((path) => `GET /${path}`)
const groovy = (type: string, script: string): string =>
  element(`JSR223${type}`, 'Script', { scriptLanguage: 'groovy', cacheKey: 'true', script })
/** Makes any plan one with code. */
export const CODE = groovy('PreProcessor', 'if (vars.get("other") == null) vars.put("other", "1")')

const json = (names: string, paths: string, numbers: string, defaults: string, scope = 'parent'): string =>
  element('JSONPostProcessor', 'Extract', {
    'JSONPostProcessor.referenceNames': names,
    'JSONPostProcessor.jsonPathExprs': paths,
    'JSONPostProcessor.match_numbers': numbers,
    'JSONPostProcessor.defaultValues': defaults,
    'Sample.scope': scope,
  })
const regex = (name: string, pattern: string, match: number, scope: string, useHeaders = 'false'): string =>
  element('RegexExtractor', 'Extract', {
    'RegexExtractor.refname': name,
    'RegexExtractor.regex': pattern,
    'RegexExtractor.template': '$1$',
    'RegexExtractor.default': 'NONE',
    'RegexExtractor.match_number': String(match),
    'RegexExtractor.useHeaders': useHeaders,
    'Sample.scope': scope,
  })
const between = (name: string, lboundary: string, rboundary: string): string =>
  element('BoundaryExtractor', 'Extract', {
    'BoundaryExtractor.refname': name,
    'BoundaryExtractor.lboundary': lboundary,
    'BoundaryExtractor.rboundary': rboundary,
    'BoundaryExtractor.match_number': '-1',
  })
const contains = (text: string, scope: string): string =>
  element('ResponseAssertion', 'Has', {
    'Assertion.test_field': 'Assertion.response_data',
    'Assertion.test_type': 16,
    'Assertion.scope': scope,
    'Asserion.test_strings': [text],
  })
const matches = (path: string, pattern: string): string =>
  get('/json', element('JSONPathAssertion', 'Is', { JSON_PATH: path, EXPECTED_VALUE: pattern, JSONVALIDATION: true }))
const equals = (path: string, value: string, INVERT = false): string =>
  get(
    '/json',
    element('JSONPathAssertion', 'Is', {
      JSON_PATH: path,
      EXPECTED_VALUE: value,
      JSONVALIDATION: true,
      ISREGEX: false,
      INVERT,
    }),
  )
const login = (domain: string): string =>
  element('AuthManager', 'Logins', {
    'AuthManager.auth_list': [
      { 'Authorization.username': 'ada', 'Authorization.password': 'pw', 'Authorization.domain': domain },
    ],
  })
const cookies = (policy: string): string =>
  element('CookieManager', 'Cookies', { 'CookieManager.cookies': [], 'CookieManager.policy': policy })
const firstTime = (loops: number, ...children: string[]): string =>
  loop(loops, ...children).replace('continue_forever">true', 'continue_forever">false')
const flowControl = (action: number): string => element('TestAction', 'Leave', { 'ActionProcessor.action': action })
const [nextRound, breakLoop] = [flowControl(4), flowControl(5)]
const is = (name: string, value: number | string): string => `"\${${name}}" == "${value}"`
const form = { 'HTTPsampler.Arguments': argumentsOf({ name: 'é' }) }
const latin = { 'HTTPSampler.contentEncoding': 'ISO-8859-1', 'HTTPsampler.Arguments': argumentsOf({ q: '${city}' }) }
const JAVA = { 'HTTPSampler.implementation': 'Java' }
const AUTOMATIC = { 'HTTPSampler.auto_redirects': true, 'HTTPSampler.follow_redirects': false }

const OF_SUB_SAMPLES: Record<string, Reference> = {
  'a JSON extractor searches the redirects too': {
    groups: group({}, get('/moved/302', json('id', '$.id', '1', 'NONE', 'all')), get('/got/${id}')),
    sent: gets('moved/302 there got/7'),
  },
  'the last response is the main sample and the last sub-sample': {
    groups: group(
      {},
      get('/moved/302', json('n', '$.n', '-1', '', 'all'), regex('r', '"n":(\\d)', 1, 'children')),
      show('${n_matchNr}: ${n_1} ${n_2} ${n_3}, ${r}'),
    ),
    sent: [...gets('moved/302 there'), shown('3: 2 1 2, 1')],
  },
  'a header of a redirect': {
    groups: group({}, get('/moved/302', regex('to', 'ocation: /(\\w+)', 1, 'all', 'true')), get('/got/${to}')),
    sent: gets('moved/302 there got/there'),
  },
  'a response that is no redirect has no sub-samples': {
    groups: group({}, get('/a', regex('r', '(n)', 1, 'children'), contains('none', 'children')), get('/got/${r}')),
    sent: gets('a got/NONE'),
  },
  'an assertion must hold for each sub-sample': {
    groups: group({}, get('/moved/302', contains('"n"', 'all')), get('/moved/301', contains('"n":2', 'all'))),
    sent: gets('moved/302 there moved/301 there'),
    failed: 1,
  },
}

const OF_REQUESTS: Record<string, Reference> = {
  'a POST is not sent again after a 307': {
    groups: group({}, send('POST /moved/307', rawBody('x')), get('/moved/307')),
    sent: [`POST /moved/307 | ${TEXT} | x`, ...gets('moved/307 there')],
  },
  'every other redirect leads to a GET': {
    groups: group({}, ...['POST /moved/308', 'PUT /moved/302', 'GET /moved/301'].map((one) => send(one, rawBody('x')))),
    sent: ['POST /moved/308', 'PUT /moved/302', 'GET /moved/301'].flatMap((one) => [
      `${one} | ${TEXT} | x`,
      'GET /there',
    ]),
  },
  "the GET after a redirect keeps the plan's Content-Type, but not JMeter's own": {
    groups: group(
      {},
      http('json', 'POST /moved/302', rawBody('{}'), headers({ 'Content-Type': 'application/json' })),
      http('own', 'POST /moved/303', form, headers({ 'Content-Type': 'application/x-www-form-urlencoded' })),
      send('POST /moved/302', form),
    ),
    sent: [
      'POST /moved/302 | application/json | {}',
      'GET /there | application/json',
      'POST /moved/303 | application/x-www-form-urlencoded | name=%C3%A9',
      'GET /there | application/x-www-form-urlencoded',
      `POST /moved/302 | ${FORM} | name=%C3%A9`,
      'GET /there',
    ],
  },
  'Redirect Automatically posts again': {
    groups: group({}, send('POST /moved/307', { ...rawBody('x'), ...AUTOMATIC }), a),
    sent: [`POST /moved/307 | ${TEXT} | x`, `POST /there | ${TEXT} | x`, 'GET /a'],
  },
  'a Basic login has its domain': {
    groups: group({}, login('shop'), a, send('GET /java', JAVA)),
    sent: ['GET /a | SHOP\\ada:pw', 'GET /java | ada:pw'],
    notes: ['ntlm-domain'],
  },
  'the type of a body names its charset': {
    groups: group(
      {},
      send('POST /form', form),
      send('POST /latin', { ...form, 'HTTPSampler.contentEncoding': 'iso-8859-1' }),
      send('POST /java', { ...form, ...JAVA }),
      http('own', 'POST /own', form, headers({ 'Content-Type': 'application/x-www-form-urlencoded' })),
      send('POST /raw', rawBody('é')),
    ),
    sent: [
      `POST /form | ${FORM} | name=%C3%A9`,
      'POST /latin | application/x-www-form-urlencoded; charset=ISO-8859-1 | name=%E9',
      'POST /java | application/x-www-form-urlencoded | name=%C3%A9',
      'POST /own | application/x-www-form-urlencoded | name=%C3%A9',
      `POST /raw | ${TEXT} | é`,
    ],
  },
  'the charset of a sampler applies to its variables': {
    groups: group(
      {},
      defined({ city: 'Köln Süd' }),
      send('GET /find', latin),
      http('own', 'POST /own', latin, headers({ 'Content-Type': 'application/x-www-form-urlencoded' })),
    ),
    sent: ['GET /find?q=K%F6ln+S%FCd', 'POST /own | application/x-www-form-urlencoded | q=K%F6ln+S%FCd'],
  },
  'a URL that Java refuses is not sent': {
    groups: group(
      {},
      get('/orders/${nothing}'),
      send('GET /find', { 'HTTPsampler.Arguments': argumentsOf({ q: 'a b' }, false) }),
      a,
    ),
    sent: gets('a'),
    failed: 2,
    notes: ['unset-in-url', 'invalid-in-url'],
  },
  'a form is encoded as in Java': {
    groups: group(
      {},
      send('POST /plain', { 'HTTPsampler.Arguments': argumentsOf({ 'full name': "Ada L'*~" }) }),
      send('POST /signs', { 'HTTPsampler.Arguments': argumentsOf({ a: "('')" }) }),
      send('POST /encoded', { 'HTTPsampler.Arguments': argumentsOf({ q: 'a%20b+%2f%41%c3%a9' }, false) }),
    ),
    sent: [
      `POST /plain | ${FORM} | full+name=Ada+L%27*%7E`,
      `POST /signs | ${FORM} | a=%28%27%27%29`,
      `POST /encoded | ${FORM} | q=a+b+%2FA%C3%A9`,
    ],
  },
  'a question mark at the end of a path is sent': {
    groups: group({}, send('GET /a?'), send('POST /a?', form), send('GET /a?', form)),
    sent: ['GET /a?', `POST /a? | ${FORM} | name=%C3%A9`, 'GET /a?&name=%C3%A9'],
  },
  'an empty body has a type': {
    groups: group({}, send('POST /a'), send('DELETE /a'), send('PUT /a', rawBody('')), send('GET /a', rawBody(''))),
    sent: [`POST /a | ${FORM}`, `DELETE /a | ${FORM}`, `PUT /a | ${TEXT}`, `GET /a | ${TEXT}`],
  },
  'cookies with special characters are quoted': {
    groups: group({}, cookies('standard'), get('/cookies?empty'), a),
    sent: ['GET /cookies?empty', 'GET /a | a="x y"; b=xy; c="x y"; d="1,2"; e={k:1}'],
  },
  ...Object.fromEntries(
    ['netscape', 'compatibility', 'default'].map((policy) => [
      `the policy ${policy} returns cookies as they came, except for empty ones`,
      {
        groups: group({}, cookies(policy), get('/cookies?empty'), a),
        sent: ['GET /cookies?empty', 'GET /a | a="x y"; b="xy"; c=x y; d=1,2; e={"k":1}'],
      },
    ]),
  ),
}

const OF_VALUES: Record<string, Reference> = {
  'a JSON extractor whose lists differ in length sets nothing': {
    groups: group(
      {},
      defined({ a: '-', b: '-', c: '-', d: '-' }),
      get('/json', json('a;b', '$.id;$.whole', '', 'x;')),
      get('/json', json('c', '$.id', '1;1', 'x')),
      get('/json', json('d', '$.none', '', 'x;')),
      show('${a} ${b} ${c} ${d}'),
    ),
    sent: [...gets('json json json'), shown('- - - x')],
    notes: ['json-lists'],
  },
  'paths from the end, and filters': {
    groups: group(
      {},
      get(
        '/json',
        json(
          'a;b;c',
          '$.items[-1].n;$.items[?(@.n in [2,9])].tag;$.items[?(@.n > 2 && @.tag == "b")].n',
          '1;1;1',
          'x;x;x',
        ),
      ),
      get('/json', json('d', `$.items[?(@.tag nin ['a', 'x'])].n`, '1', 'x')),
      show('${a} ${b} ${c} ${d}'),
    ),
    sent: [...gets('json json'), shown('3 b 3 2')],
  },
  'in a filter, a number equals its text': {
    groups: group(
      {},
      get('/json', json('n;tag', '$.whole;$.items[0].tag', '1;1', 'x;x')),
      get(
        '/json',
        json('a;b', `$.items[?(@.n == '2')].n;$.seats[?(@.row == 3)].at`, '1;1', 'x;x'),
        json('c;d', `$.items[?(@.n == '\${n}')].n;$.items[?(@.tag == '\${tag}')].n`, '1;1', 'x;x'),
        json('e', `$.items[?(@.n != "1" && @.tag != '@.n == 1')].n`, '1', 'x'),
      ),
      matches(`$.items[?(@.n == '1')].tag`, 'a'),
      show('${a} ${b} ${c} ${d} ${e}'),
    ),
    sent: [...gets('json json json'), shown('2 aisle 3 1 2')],
  },
  'a pattern sees a number as Java writes it': {
    groups: group(
      {},
      matches('$.big', '12000000.0'),
      matches('$.short', '\\d+\\.0'),
      matches('$.price', '1.5'),
      matches('$.text', '1.50'),
    ),
    sent: gets('json json json json'),
  },
  'an extractor tells 5.0 from 5': {
    groups: group({}, get('/json', json('a;b', '$.round;$.id', '1;1', 'x;x')), show('${a} ${b}')),
    sent: ['GET /json', shown('5.0 5')],
  },
  'a whole number has no fraction': {
    groups: group({}, matches('$.whole', '3.0'), matches('$.price', '1.50')),
    sent: gets('json json'),
    failed: 2,
  },
  'an assertion tells 5.0 from 5, and a text from a number': {
    groups: group(
      {},
      equals('$.round', '5'),
      equals('$.id', '5.0'),
      matches('$.round', '\\d+'),
      equals('$.text', '1.50'),
      equals('$.id', '5', true),
    ),
    sent: gets('json json json json json'),
    failed: 5,
  },
  'an assertion holds for a number in any spelling of its kind': {
    groups: group(
      {},
      equals('$.round', '5.00'),
      equals('$.id', '5'),
      equals('$.price', '1.5'),
      equals('$.round', '5', true),
    ),
    sent: gets('json json json json'),
  },
  'an empty boundary gives one match': {
    groups: group(
      {},
      get('/text', between('l', '', ';'), between('r', 'k=', '')),
      show('${l_matchNr} ${l_1} ${r_matchNr} ${r_1}'),
    ),
    sent: ['GET /text', shown('1 k=1 1 1;k=2;')],
  },
  'a shift by months is ignored': {
    groups: group({}, a, show('${__timeShift(yyyy-MM-dd,2026-03-05,P1M,,)}')),
    sent: ['GET /a', shown('2026-03-05')],
  },
  'a shift from a month': {
    groups: group({}, a, show('${__timeShift(MM/yyyy,03/2026,P31D,,)}')),
    sent: ['GET /a', shown('04/2026')],
  },
  'a date in French': {
    groups: group({}, a, show('${__timeShift(d MMM yyyy,31 juil. 2026,P1D,fr_FR,)}')),
    sent: ['GET /a', shown('1 août 2026')],
  },
  'u is the year': {
    groups: group({}, a, show('${__time(u)}')),
    sent: ['GET /a', shown(String(new Date().getFullYear()))],
  },
  'functions of JMeter 5': {
    groups: group(
      {},
      a,
      show(
        '${__changeCase(ab cd,CAPITALIZE,)} ${__changeCase(Ab,LOWER,)} ${__dateTimeConvert(01022026,ddMMyyyy,yyyy-MM-dd,)}',
      ),
      show('${__escapeXml(<a>)} ${__V(none,else)} ${__groovy(1 !in [2])} ${__RandomDate(,2026-03-05,2026-03-06,,)}'),
    ),
    sent: ['GET /a', shown('Ab cd ab 2026-02-01'), shown('&lt;a&gt; else true 2026-03-05')],
  },
}

const OF_LOOPS: Record<string, Reference> = {
  'a loop that does not continue is executed in the first iteration': {
    groups: group({ loops: 3 }, a, firstTime(2, b)),
    sent: gets('a b b a a'),
  },
  'nor again in the next round of an outer loop': {
    groups: group({}, loop(2, a, firstTime(2, b))),
    sent: gets('a b b a'),
  },
  'a thread ends when it has nothing left': { groups: group({ loops: -1 }, firstTime(2, a, b)), sent: gets('a b a b') },
  'the index of a While controller': {
    groups: group({}, counter('n'), during('${__counter(TRUE,)} < 6', get('/${__jm__WhileController__idx}')), a),
    sent: gets('0 1 2 a'),
  },
  'breaking a loop': {
    groups: group({ loops: 2 }, loop(3, a, when(is('__jm__LoopController__idx', 1), breakLoop), b), get('/end')),
    sent: gets('a b a end a b a end'),
  },
  'the next round of a loop': {
    groups: group({}, loop(3, a, when(is('__jm__LoopController__idx', 1), nextRound, get('/never')), b)),
    sent: gets('a b a a b'),
  },
  'breaking endless loops, one in the other': {
    groups: group({}, loop(-1, during('true', a, breakLoop, get('/never')), b, breakLoop), get('/end')),
    sent: gets('a b end'),
  },
  'a ForEach controller that is left has its first value again': {
    groups: group(
      {},
      get('/json', extractor('n', '"n":(\\d)', -1)),
      forEach('n', 'one', when(is('one', 2), breakLoop), get('/${one}')),
      get('/end/${one}'),
    ),
    sent: gets('json 1 end/1'),
  },
  'the next round without a loop is the next iteration': {
    groups: group({ loops: 2 }, a, nextRound, b),
    sent: gets('a a'),
  },
}

const OF_SCRIPTS: Record<string, Reference> = {
  'an array without the items of a list': {
    groups: group(
      {},
      get(
        '/free/${seat}',
        groovy('PreProcessor', "def seats = '1,2,3'.split(',') - ['1']\nvars.put('seat', seats[0])"),
      ),
    ),
    sent: gets('free/2'),
  },
  'the headers of the request in the text of a failure': {
    groups: group(
      {},
      get(
        '/a',
        groovy(
          'Assertion',
          `def order = new groovy.json.JsonSlurper().parseText(prev.getResponseDataAsString())
          def why = ''
          if (order.keySet().size() < 2) why += 'too few fields'
          if (why) {
            why += '; sent ' + SampleResult.getRequestHeaders()
            AssertionResult.setFailure(true)
            AssertionResult.setFailureMessage(why)
          }`,
        ),
      ),
    ),
    sent: gets('a'),
    failed: 1,
  },
}

export const REFERENCE_PLANS = { ...OF_SUB_SAMPLES, ...OF_REQUESTS, ...OF_VALUES, ...OF_LOOPS, ...OF_SCRIPTS }
