import { createRequire } from 'node:module'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { build } from 'vite'

/** A small project with what makes bundles hard: classes, async functions, a Proxy, CommonJS and a large library. */
export const PROJECT = {
  'src/sign.cjs': `const crypto = require('k6/crypto')
    exports.sign = (text) => crypto.sha256(text, 'hex').slice(0, 8)`,
  'src/client.ts': `import http from 'k6/http'
    export class Client {
      send(path: string) { return http.get(__ENV.BASE + path) }
    }
    export class Shop extends Client {
      token: string
      constructor() { super(); this.token = this.send('/login').json('token') }
      get cart() { return this.send('/cart?t=' + this.token) }
      async pay() { return this.send('/paid/' + (await http.asyncRequest('POST', __ENV.BASE + '/pay', 'all')).status) }
    }
    export const at = (path: string): any =>
      new Proxy({}, { get: (_, name: string) => (name === 'get' ? () => new Client().send(path) : at(path + '/' + name)) })`,
  'src/main.ts': `import { check, group } from 'k6'
    import _ from 'lodash'
    import { at, Shop } from './client.ts'
    import { sign } from './sign.cjs'
    export const options = { iterations: 2, thresholds: { http_req_failed: ['rate<0.01'], checks: ['rate>0.5'] } }
    export const setup = () => at('').stock.get().json('items')
    export default async function (items: number[]) {
      const shop = new Shop()
      group('browse', () => {
        const statuses = _.map(items, (id) => shop.send('/item/' + sign(String(id))).status)
        check(statuses, { 'all found': (all) => _.sum(all) === 600 })
      })
      check(shop.cart, { cart: (r) => r.status === 200 })
      check(await shop.pay(), { paid: (r) => r.status === 200 })
      check(at('').status[503].get(), { available: (r) => r.status === 200 })
    }`,
}

/** Writes the bundle of the project in `folder` to `file` in the same folder. */
type Bundle = (folder: string, file: string) => Promise<unknown>

const installed = (folder: string, name: string) => createRequire(join(folder, 'package.json'))(name)

const webpack =
  (settings: object, ...presets: string[]): Bundle =>
  async (folder, filename) => {
    const options = { cwd: folder, presets: [...presets, '@babel/typescript'] }
    const stats = await promisify(installed(folder, 'webpack'))({
      mode: 'production',
      context: folder,
      entry: './src/main.ts',
      output: { path: folder, filename, libraryTarget: 'commonjs' },
      externals: /^k6/,
      module: { rules: [{ test: /\.ts$/, loader: 'babel-loader', options }] },
      ...settings,
    })
    if (stats.hasErrors()) throw new Error(stats.toString())
  }

const esbuild =
  (settings: object): Bundle =>
  (folder, outfile) =>
    installed(folder, 'esbuild').build({
      absWorkingDir: folder,
      entryPoints: ['src/main.ts'],
      outfile,
      bundle: true,
      external: ['k6*'],
      ...settings,
    })

const vite: Bundle = (folder, file) =>
  build({
    root: folder,
    configFile: false,
    logLevel: 'error',
    build: {
      outDir: '.',
      emptyOutDir: false,
      lib: { entry: 'src/main.ts', formats: ['cjs'], fileName: () => file },
      rolldownOptions: { external: /^k6/ },
    },
  })

const READABLE = { optimization: { minimize: false } }

export const BUNDLES: Record<string, Bundle> = {
  webpack: webpack(READABLE),
  'webpack-minified': webpack({}),
  'webpack-development': webpack({ mode: 'development', devtool: 'source-map' }),
  'babel-es5': webpack(READABLE, '@babel/env'),
  'babel-es5-minified': webpack({}, '@babel/env'),
  'esbuild-esm': esbuild({ format: 'esm' }),
  'esbuild-es2015-minified': esbuild({ format: 'cjs', target: 'es2015', minify: true }),
  vite,
}
