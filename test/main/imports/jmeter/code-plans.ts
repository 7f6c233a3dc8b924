import { element, group, http } from './plan-text.ts'
import {
  action,
  controller,
  counter,
  csv,
  defined,
  during,
  extractor,
  forEach,
  get,
  loop,
  once,
  parameter,
  timer,
  when,
} from './thread-elements.ts'

/**
 * Plans with code, and the paths that they send, in order. The server answers with the path. `test/peers` confirms them
 * with the real JMeter.
 */

export const pre = (script: string): string => element('BeanShellPreProcessor', 'Before', { script })
export const post = (script: string): string => element('BeanShellPostProcessor', 'After', { script })
export const sampler = (script: string, ...children: string[]): string =>
  element('BeanShellSampler', 'Script', { 'BeanShellSampler.query': script }, ...children)
export const stage = (type: 'Setup' | 'Post', users: number, ...children: string[]): string =>
  group({ users, name: type }, ...children).replace(/(?<=<\/?|class=")ThreadGroup/g, `${type}ThreadGroup`)

const add = (text: string): string => `vars.put("x", vars.get("x") + ${text});`
const [a, b, x, empty] = [get('/a'), get('/b'), get('/${x}'), defined({ x: '' })]
const next = sampler('vars.put("x", "" + (Integer.parseInt(vars.get("x")) + 1));')

export const CODE_PLANS: Record<string, [groups: string, sent: string]> = {
  'processors from the outside in': [
    group({}, empty, get('/${x}', post(add('"d"')), pre(add('"b"'))), x, pre(add('"a"')), post(add('"c"'))),
    'ab abcda',
  ],
  'a computed path that a script reads under another name': [
    group(
      {},
      defined({ x: '1' }),
      get('/${__intSum(${x},1)}', pre('s = ctx.getCurrentSampler(); vars.put("y", s.getUrl().getPath());')),
      get('/was${y}'),
    ),
    '2 was/2',
  ],
  'defaults of properties, which are no variables': [
    group(
      {},
      get('${__P(base,/a/b)}?${__P(query,c=%41&d=1)}${__P(token,)}'),
      sampler('vars.put("x", "" + (vars.get("base") == null));'),
      x,
    ),
    'a/b?c=%41&d=1 true',
  ],
  'extractors among scripts': [
    group({}, empty, get('/v7', post(add('vars.get("v")')), extractor('v', 'v(.)'), post(add('vars.get("v")'))), x),
    'v7 null7',
  ],
  'all variables of an extractor, also after fewer matches': [
    group(
      {},
      empty,
      extractor('v', 'v(.)', -1),
      post(add('vars.get("v_matchNr") + vars.get("v_" + 2 + "_g1")')),
      get('/v7v8'),
      get('/v9'),
      x,
    ),
    'v7v8 v9 281null',
  ],
  'a script sampler with its own processors': [
    group(
      {},
      empty,
      sampler('return "v" + vars.get("x");', pre(add('"1"')), extractor('v', '(v.)'), post(add('vars.get("v")'))),
      x,
    ),
    '1v1',
  ],
  'a row and a counter that scripts change': [
    group(
      { loops: 2 },
      csv('codes.txt', 'x'),
      counter('my.n'),
      sampler(`${add('vars.get("my.n")')} vars.put("my.n", "9");`),
      get('/${x}${my.n}'),
    ),
    'A19 B29',
  ],
  'a variable of Once Only': [group({ loops: 2 }, empty, once(sampler(add('"1"'))), x), '1 1'],
  'a removed variable': [
    group({}, defined({ x: '1' }), sampler('vars.remove("x");'), get('/${__urlencode(${x})}')),
    '%24%7Bx%7D',
  ],
  'a variable before and after the function that sets it': [
    group({ loops: 2 }, defined({ x: '1' }), get('/${x}-${__intSum(${x},1,x)}-${x}')),
    '1-2-2 2-3-3',
  ],
  'user parameters with a function': [
    group({ loops: 2 }, defined({ x: '1' }), get('/${x}', parameter('x', ['${__intSum(${x},${x},0)}']))),
    '2 4',
  ],
  'a While and an If': [
    group({}, defined({ x: '0' }), during('${x} < 4 && true', next, when('${x} == 1 || ${x} == 3', x)), a),
    '1 3 a',
  ],
  'a Switch and a Loop': [
    group(
      { loops: 2 },
      defined({ x: '0' }),
      next,
      controller('SwitchController', { value: '${x}' }, a, b),
      loop('${x}', x),
    ),
    'b 1 a 2 2',
  ],
  'a ForEach over computed names': [
    group({ loops: 2 }, sampler('for (int i = 1; i < 3; i++) vars.put("p_" + i, "p/" + i);'), forEach('p', 'x', x)),
    'p/1 p/2 p/1 p/2',
  ],
  'processors of timed samplers and of actions': [
    group({}, empty, pre(add('"1"')), post(add('"0"')), action(1), get('/${x}', timer('${x}'))),
    '11',
  ],
  'an action that starts the next loop': [
    group(
      { loops: 3 },
      counter('x'),
      when('${x} == 2', element('TestAction', 'Next', { 'ActionProcessor.action': 3, 'ActionProcessor.target': 0 })),
      x,
    ),
    '1 3',
  ],
  'a ForEach over columns, which sets its variable again': [
    group({}, csv('codes.txt', 'p_1'), forEach('p', 'x', sampler(add('1')), get('/${x}', pre(add('2'))), x)),
    'A2 A',
  ],
  'a property of an earlier iteration': [
    group({ loops: 2 }, counter('n'), get('/${__P(last,none)}', post('props.put("last", vars.get("n"));'))),
    'none 1',
  ],
}

/** These need a whole run. */
export const STAGE_PLANS: Record<string, [groups: string, sent: string]> = {
  'a setUp and a tearDown for two groups': [
    [
      defined({ x: 'own', sum: '${__BeanShell(1 + 2)}' }),
      stage(
        'Setup',
        1,
        csv('codes.txt', 'row'),
        get('/in${row}', extractor('x', '(in.)')),
        when('"${x}" == "no" || false', a),
        sampler('props.put("t", vars.get("x") + 1);'),
      ),
      group({}, get('/${__P(t)}-${x}-${sum}')),
      group({}, http('Other', 'GET /${__property(t)}-${x}-${sum}', {}, post('props.put("u", "done");'))),
      stage('Post', 1, get('/${__P(u)}-${x}')),
    ].join(''),
    'inA inA1-own-3 inA1-own-3 done-own',
  ],
  'a setUp of scripts with several users': [
    stage('Setup', 2, sampler('props.put("k" + ctx.getThreadNum(), "${__threadNum}");')) +
      group({}, get('/${__P(k0)}${__P(k1)}')),
    '12',
  ],
}
