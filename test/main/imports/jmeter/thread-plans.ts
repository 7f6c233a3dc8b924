import { headers, group } from './plan-text.ts'
import {
  fragment,
  module,
  forEach,
  controller,
  counter,
  csv,
  defined,
  during,
  get,
  loop,
  once,
  parameter,
  percent,
  when,
} from './thread-elements.ts'

/** Plans with the paths that they send, sorted. `test/peers` confirms them with the real JMeter. */

export const FILES = { 'codes.txt': 'A\nB\nC\nD\n' }
const codes = (settings = {}): string => csv('codes.txt', 'x', settings)
const [a, b, x] = [get('/a'), get('/b'), get('/${x}')]

export const THREAD_PLANS: Record<string, [groups: string, sent: string]> = {
  'a data set in a loop': [group({}, a, loop(4, codes(), x)), 'A B C D a'],
  'a data set around a loop': [group({ loops: 2 }, codes(), loop(2, x)), 'A A B B'],
  'a data set for each thread': [group({ users: 2, loops: 2 }, codes({ shareMode: 'shareMode.thread' }), x), 'A A B B'],
  'a data set of two thread groups': [codes() + group({ loops: 2 }, x) + group({ users: 2 }, x), 'A B C D'],
  'a data set for each thread group': [codes({ shareMode: 'shareMode.group' }) + group({}, x) + group({}, x), 'A A'],
  'two data sets with one file': [group({ loops: 2 }, codes(), x, loop(1, codes(), x)), 'A B C D'],
  'threads that stop at the end of a file': [
    group({ users: 2, loops: 9 }, codes({ recycle: false, stopThread: true }), x),
    'A B C D',
  ],
  'a loop until the end of a file': [
    group({}, during('"${x}" != "<EOF>"', codes({ recycle: false }), when('"${x}" != "<EOF>"', x)), a),
    'A B C D a',
  ],
  'a counter that begins again in each iteration': [
    group({ loops: 2 }, loop(2, counter('x', { reset_on_tg_iteration: true, format: 'n00' }), x)),
    'n01 n01 n02 n02',
  ],
  'a shared counter in a loop': [
    group({ users: 2 }, a, loop(2, counter('x', { per_user: false, end: '3' }), x)),
    '1 1 2 3 a a',
  ],
  'every third count': [group({ loops: 7 }, counter('x'), when('${x} % 3 == 0', x)), '3 6'],
  'a value of the previous iteration': [
    group({ loops: 2 }, defined({ x: 'old' }), x, get('/a', parameter('x', ['new']))),
    'a a new old',
  ],
  'a variable that is defined twice': [
    group({}, defined({ x: '1' }), defined({ y: '${x}' }), defined({ x: '2' }), get('/${x}${y}')),
    '21',
  ],
  'shares of all users': [group({ users: 5 }, percent(60, false, a), percent(40, false, b)), 'a a a b b'],
  'a list of paths': [group({}, defined({ p_1: 'a/b', p_2: 'c?d=1' }), forEach('p', 'x', x)), 'a/b c?d=1'],
  'variables in a module': [fragment('Part', defined({ x: 'own' }), a) + group({}, x, module('Part')), 'a own'],
  'a counter in a header and in a path': [
    group({}, headers({ N: '${__counter(TRUE,)}' }), a, get('/${__counter(TRUE,)}')),
    '1 a',
  ],
  'children in turn': [group({ loops: 3 }, controller('InterleaveControl', { style: 1 }, a, b)), 'a a b'],
  'once in each loop': [group({ loops: 2 }, loop(2, once(a), b)), 'a a b b b b'],
  'as many rounds as a variable says': [group({ loops: 2 }, counter('x'), a, loop('${x}', x)), '1 2 2 a a'],
}
