import { createHash } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { defineConfig, type DefaultTheme, type Plugin } from 'vitepress'
import { anchorOf } from '../../src/main/cli/input/manual-topic.ts'
import { sharedSearch } from './search.ts'

/** The settings of VitePress. `scripts/manual/build.ts` runs it. */
export default defineConfig({
  title: 'Stampede',
  description: 'The manual of Stampede',
  // The desktop app opens the pages as files.
  base: './',
  markdown: {
    anchor: { slugify: anchorOf },
    attrs: false,
    // Shiki gives up a line after half a second, so a busy machine would build pages with wrong colours.
    codeTransformers: [{ preprocess: (_code, options) => void (options.tokenizeTimeLimit = 0) }],
    config(markdown) {
      markdown.set({ linkify: false })
      // Double braces are variables of tasks here, not expressions of Vue.
      for (const name of ['text', 'code_inline']) {
        const render = markdown.renderer.rules[name]!
        markdown.renderer.rules[name] = (...args) => render(...args).replaceAll('{{', '&#123;&#123;')
      }
    },
  },
  vite: {
    logLevel: 'warn',
    build: { chunkSizeWarningLimit: 2000, license: { fileName: 'licenses.txt' } },
    plugins: [keepingEscapes(), sharedSearch()],
  },
  themeConfig: { sidebar: sidebar(), outline: [2, 3], search: { provider: 'local', options: { detailedView: true } } },
  // The policy forbids inline scripts too.
  transformHtml: (html, _file, { page, siteConfig }) =>
    html.replace(/<script(?: id="[^"]*")?>([^]*?)<\/script>/g, (_, script: string) => {
      const path = `assets/${createHash('sha256').update(script).digest('hex').slice(0, 8)}.js`
      writeFileSync(join(siteConfig.outDir, path), script)
      return `<script src="${'../'.repeat(page.split('/').length - 1)}${path}"></script>`
    }),
})

/** VitePress decodes the folder of the site, and uses it in URLs again. In a folder such as `C#`, it would find no page. */
function keepingEscapes(): Plugin {
  const decode = `((path) => decodeURIComponent(path.replace(/%(23|25|3F)/gi, '%25$1')))(`
  return {
    name: 'keeping-escapes',
    transform(code, id) {
      if (!id.endsWith('/vitepress/dist/client/app/utils.js')) return null
      const parts = code.split('decodeURIComponent(')
      if (parts.length !== 3) throw new Error('VitePress decodes paths differently now. Check keepingEscapes().')
      return parts.join(decode)
    },
  }
}

/** The lists of pages in the index. */
function sidebar(): DefaultTheme.SidebarItem[] {
  return readFileSync(new URL('../index.md', import.meta.url), 'utf8')
    .split(/^#+ /m)
    .map((section) => ({
      text: /.*/.exec(section)![0],
      collapsed: !section.startsWith('Guide'),
      items: [...section.matchAll(/^(?:-|\d+\.) \[(.+?)\]\((.+?)\.md\)/gm)].map(([, text, page]) => ({
        text: text!,
        link: `/${page}`,
      })),
    }))
    .filter(({ items }) => items.length > 0)
}
