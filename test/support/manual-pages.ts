import { readdirSync } from 'node:fs'

/** The paths of all pages, from the root of the repository. */
export const MANUAL_PAGES = readdirSync(new URL('../../docs', import.meta.url), { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.md'))
  .map((name) => `docs/${name.replaceAll('\\', '/')}`)
