import type { ScriptCases } from './script-case.ts'

export const MODULES: ScriptCases = {
  'modules in a cycle see what export * passes on': {
    files: {
      'lib/index.js': `export * from './paths.js'; export * from './cart.js'
        export function join(...parts) { return parts.join('/') }`,
      'lib/paths.js': `export const API = 'api'`,
      'lib/cart.js': `import { API, join } from './index.js'
        export const CART = join(API, 'cart')`,
    },
    init: `import { CART } from '../lib/index.js'`,
    body: `see(CART)`,
    seen: 'api/cart',
  },
  'function declarations exist before their module runs, also if it awaits': {
    files: {
      'a.js': `import { early } from './b.js'; export default function () { return 'a' }
        export var late = await Promise.resolve(early + '!')`,
      'b.js': `import a, { late } from './a.js'; export const early = a() + late`,
    },
    init: `import { late } from '../a.js'`,
    body: `see(late)`,
    seen: 'aundefined!',
  },
  'exports are live, an own name hides that of export *, and an ambiguous one is left out': {
    files: {
      'all.js': `export * from './a.js'; export * from './b.js'; export * as a from './a.js'; export const own = 0`,
      'a.js': `export * from './all.js'; export let n = 1, own = 1, both = 1; export const add = () => n++; export default 1`,
      'b.js': `export { n, n as again } from './a.js'; export const both = 2`,
    },
    init: `import * as all from '../all.js'; import { n, again, add } from '../all.js'`,
    body: `add(); see(n, again, all.a.n, all.own, Object.keys(all).sort())`,
    seen: '2 2 2 0 a,add,again,n,own',
  },
  'imports of CommonJS are live': {
    files: { 'a.js': `exports.n = 1; exports.add = () => exports.n++`, 'all.js': `export * from './a.js'` },
    init: `import whole, { n, none } from '../a.js'; import { add } from '../all.js'`,
    body: `add(); see(n, whole.n, none)`,
    seen: '2 2 undefined',
  },
  'types can be exported like values': {
    files: {
      'item.ts': `import type { Options } from 'k6/options'
        interface Item { id: number }
        type Id = number
        const first: Item = { id: 1 }
        export { Item, first, Id as Key, Options }
        export default Item`,
      'use.ts': `import { Item, first } from './item.ts'; export const item: Item = first`,
    },
    init: `import { item } from '../use.ts'`,
    body: `see(item.id)`,
    seen: '1',
  },
  'open() starts from the module that is being loaded': {
    files: {
      'lib/read.js': `export const read = (path) => open(path), own = (path) => open(import.meta.resolve(path))`,
      'users/a.js': `import { read } from '../lib/read.js'; export default read('./name.txt')`,
      'users/b.js': `module.exports = require('../lib/read.js').read('name.txt')`,
      ...Object.fromEntries(['lib', 'users', 'tests'].map((folder) => [`${folder}/name.txt`, folder])),
    },
    init: `import { SharedArray } from 'k6/data'; import { own, read } from '../lib/read.js'; import a from '../users/a.js'
      see(a, require('../users/b.js'), read('./name.txt'), new SharedArray('a', () => [read('name.txt')])[0])
      see(own('./name.txt'), open(import.meta.resolve('../users/name.txt')))
      attempt(() => read('./none.txt'))`,
    body: '',
    seen: 'users users tests tests lib users throws',
  },
  'require() loads computed names, relative to its own file': {
    files: {
      'lib/load.js': `export const load = (name) => require('./' + name + '.js')`,
      'lib/stage.js': `module.exports = { name: 'test', next: 'visit' }`,
      'lib/visit.js': `import http from 'k6/http'; export const visit = () => http.post(__ENV.BASE, 'visited').body`,
    },
    init: `import { load } from '../lib/load.js'
      let stage = { name: 'production' }
      try { stage = load('stage') } catch (_) {}
      const { visit } = load(stage.next)
      attempt(() => load('none'))
      see(require(['k6', 'encoding'].join('/')).b64encode('abc'))`,
    body: `see(stage.name, visit())`,
    seen: 'throws YWJj test visited',
  },
}
