// Creates the icons from resources/icon.svg with Chromium: node scripts/icon.mjs. Run it after every change of the
// drawing.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { chromium } from 'playwright-core'
import { chromiumPath } from './chromium.mjs'
import { root } from './process.mjs'

/** Files and their sizes, px: the source of the icons for Windows and macOS, those for Linux, and those of the tray. */
const ICONS = {
  'resources/icon.png': 1024,
  ...Object.fromEntries([16, 24, 32, 48, 64, 128, 256, 512].map((px) => [`resources/icons/${px}x${px}.png`, px])),
  'src/renderer/public/tray.png': 16,
  'src/renderer/public/tray@2x.png': 32,
}

const svg = readFileSync(join(root, 'resources', 'icon.svg'), 'utf8')
const browser = await chromium.launch({ executablePath: chromiumPath(), args: ['--no-sandbox'] })
for (const [path, size] of Object.entries(ICONS)) {
  const page = await browser.newPage({ viewport: { width: size, height: size } })
  await page.setContent(
    `<style>html, body { margin: 0; background: transparent } svg { display: block; width: ${size}px; height: ${size}px }</style>${svg}`,
  )
  await page.screenshot({ path: join(root, path), omitBackground: true })
  await page.close()
}
await browser.close()
