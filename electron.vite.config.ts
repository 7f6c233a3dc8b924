import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import vue from '@vitejs/plugin-vue'
import { defineConfig } from 'electron-vite'
import type { Plugin } from 'vite'
import { cachedChunks } from './scripts/cached-chunks.ts'
import { inlineScript } from './scripts/inline-script.mjs'
import { lazyPackages } from './scripts/lazy-packages.ts'
import { startChunks } from './scripts/start-chunks.ts'

/**
 * `scripts/ready.mjs` builds into another folder and then swaps it with `out`, so that running programs never see an
 * incomplete build.
 */
const out = resolve(process.env['STAMPEDE_OUT'] ?? 'out')

/** Turns off the bundler's warnings about slow plugins, build times, and the `eval` with which Peggy loads our grammar. */
const checks = { pluginTimings: false, bundlerTimings: false, eval: false }

/** Writes the licences of the bundled packages into a file that is shipped with each bundle. */
const license = { fileName: 'licenses.md' }

/**
 * Vite fails on the list of licences in the package.json of tv4, so that package is loaded as a virtual module. It is in
 * the public domain, and needs no notice.
 */
const withoutLicence: Plugin = {
  name: 'without-licence',
  enforce: 'pre',
  resolveId: { filter: { id: /^tv4$/ }, handler: () => '\0tv4.cjs' },
  load: { filter: { id: /^\0tv4\.cjs$/ }, handler: () => readFileSync('node_modules/tv4/tv4.js', 'utf8') },
}

/**
 * Gives out/main its own package.json, where Node looks up the module type. A process with restricted permissions may
 * read no other folder.
 */
const moduleType: Plugin = {
  name: 'module-type',
  generateBundle() {
    this.emitFile({ type: 'asset', fileName: 'package.json', source: '{ "type": "module" }\n' })
  },
}

/**
 * Everything is bundled into out/, so that the package needs no node_modules. Threads are separate entries, because the
 * bundler does not follow `new Worker(url)` and the composition root needs to know their paths in out/main. Dynamic
 * imports stay separate chunks, so that the command line reaches its first request without loading them.
 */
export default defineConfig({
  main: {
    plugins: [inlineScript(), moduleType, withoutLicence, lazyPackages(), cachedChunks()],
    // Bruno's parser requires it, and would get an ES module that has `grammar` only within its default export.
    resolve: { alias: [{ find: /^ohm-js$/, replacement: 'ohm-js/index.js' }] },
    build: {
      license,
      outDir: `${out}/main`,
      emptyOutDir: true,
      externalizeDeps: false,
      rollupOptions: {
        input: {
          index: resolve('src/main/index.ts'),
          cli: resolve('src/main/cli.ts'),
          kit: resolve('src/main/kit.ts'),
          engine: resolve('src/main/engine/engine-thread.ts'),
          ticker: resolve('src/main/engine/ticker-thread.ts'),
          'engine-process': resolve('src/main/engine/process/child-main.ts'),
          importer: resolve('src/main/task-files/import-thread.ts'),
          monitor: resolve('src/main/monitor/monitor-thread.ts'),
          'code-cache': resolve('src/main/system/code-cache.ts'),
        },
        external: ['electron'],
        checks,
        // V8 keeps the text of every loaded file, at two bytes per character if a single comment is not ASCII.
        output: { charset: 'ascii', comments: { jsdoc: false }, codeSplitting: { groups: [startChunks()] } },
      },
    },
  },
  preload: {
    build: {
      license,
      outDir: `${out}/preload`,
      emptyOutDir: true,
      externalizeDeps: false,
      // A sandboxed preload must be CommonJS.
      rollupOptions: {
        checks,
        input: Object.fromEntries(
          ['index', 'form', 'toolbar', 'site'].map((name) => [name, resolve(`src/preload/${name}.ts`)]),
        ),
        output: { format: 'cjs', entryFileNames: '[name].cjs' },
      },
    },
  },
  renderer: {
    root: 'src/renderer',
    plugins: [vue()],
    // The screens use only the Composition API of vue-i18n, and none of its components.
    define: { __VUE_I18N_LEGACY_API__: 'false', __VUE_I18N_FULL_INSTALL__: 'false' },
    build: {
      // electron-vite does not minify by default, but browsers load the console over the network.
      minify: true,
      chunkSizeWarningLimit: 2_850,
      license,
      outDir: `${out}/renderer`,
      emptyOutDir: true,
      rollupOptions: {
        checks,
        input: { index: resolve('src/renderer/index.html') },
        // Otherwise what the start shares with lazy parts is split off, and its styles come before `base.css`.
        output: { codeSplitting: { groups: [{ name: 'start', tags: ['$initial'] }] } },
      },
    },
  },
})
