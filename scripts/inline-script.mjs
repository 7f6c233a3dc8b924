// `import text from './some.ts?script'` returns the module and all its imports as text, bundled and minified for
// browsers.
import { relative, resolve } from 'node:path'
import { build, normalizePath } from 'vite'

const MARK = '?script'

/** A Vite plugin. A report contains its script, so the main process needs it as text. */
export function inlineScript() {
  return {
    name: 'inline-script',
    enforce: 'pre',
    async resolveId(source, importer) {
      if (!source.endsWith(MARK)) return null
      const resolved = await this.resolve(source.slice(0, -MARK.length), importer, { skipSelf: true })
      // The id stands in a comment of the bundle, which must not depend on the folder of the checkout.
      return resolved === null ? null : `\0${normalizePath(relative('.', resolved.id))}${MARK}`
    },
    async load(id) {
      if (!id.startsWith('\0') || !id.endsWith(MARK)) return null
      const entry = resolve(id.slice(1, -MARK.length))
      const { code, modules } = await bundled(entry)
      for (const module of modules) this.addWatchFile(module)
      return `export default ${JSON.stringify(code)}`
    },
  }
}

/** The bundle is wrapped in a function, and contains nothing that could end a script element. */
async function bundled(entry) {
  const [{ output }] = [
    await build({
      configFile: false,
      logLevel: 'error',
      publicDir: false,
      build: {
        write: false,
        minify: true,
        target: 'es2023',
        lib: { entry, formats: ['iife'], name: 'report' },
        rollupOptions: { output: { extend: false } },
      },
    }),
  ].flat()
  const [chunk] = output
  return {
    code: chunk.code.trim().replaceAll('</script', '<\\/script').replaceAll('<!--', '<\\!--'),
    modules: chunk.moduleIds.filter((id) => !id.startsWith('\0')),
  }
}
