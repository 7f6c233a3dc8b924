import { existsSync } from 'node:fs'

/** The headless build of Chromium. It renders the same, and needs half of the CPU time. */
const HEADLESS_SHELL = '/usr/lib/chromium/chromium-headless-shell'

/** Path of the browser for the tests. */
export const CHROMIUM: string =
  process.env['CHROMIUM_PATH'] ?? (existsSync(HEADLESS_SHELL) ? HEADLESS_SHELL : '/usr/bin/chromium')
